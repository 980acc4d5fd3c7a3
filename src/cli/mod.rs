//! The `rumormq` command. It runs nodes, and sends them requests over HTTP.
//!
//! The exit code is 0 after a clean end, 2 after wrong usage or configuration, and 1 after any other failure. Results
//! go to stdout, and everything else to stderr. The command is a program that embeds a node, and uses nothing that
//! other programs could not.

pub(crate) mod backup;
mod bench;
mod check;
mod client;
mod completions;
mod cookie;
mod dev;
mod failure;
mod fault;
mod flags;
#[cfg(any(test, fuzzing))]
pub mod fuzz;
mod given;
mod help;
pub(crate) mod import;
mod local_node;
mod logging;
mod man;
mod moment;
mod notify;
mod open_files;
mod passwd;
mod permissions;
mod reloading;
mod remote;
mod rules;
mod run;
mod table;
mod top;

use std::process::ExitCode;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use rumormq_network::protocol::{ProtocolRange, SUPPORTED_PROTOCOLS};
use rumormq_storage::store::{IDENTITY_FORMAT, STATE_FORMAT, STATE_FORMAT_WITH_URGENT};

/// Runs the command with the arguments and the environment of the process.
pub fn main() -> ExitCode {
    fault::guard(execute)
}

fn execute() -> ExitCode {
    let arguments = Arguments::from_arg_matches(&help::with_grouped_help(Arguments::command()).get_matches());
    let done = match arguments.unwrap_or_else(|error| error.exit()).command {
        Command::Run(run) => run.execute(),
        Command::Check(check) => check.execute(),
        Command::Dev(dev) => dev.execute(),
        Command::Status(status) => status.execute(),
        Command::Nodes(nodes) => nodes.execute(),
        Command::Top(top) => top.execute(),
        Command::Routes(routes) => routes.execute(),
        Command::Match(matches) => matches.execute(),
        Command::Clients(clients) => clients.execute(),
        Command::Subscriptions(subscriptions) => subscriptions.execute(),
        Command::Apply(apply) => apply.execute(),
        Command::Get(get) => get.execute(),
        Command::Revisions(revisions) => revisions.execute(),
        Command::Rollback(rollback) => rollback.execute(),
        Command::Operators(operators) => operators.execute(),
        Command::Audit(audit) => audit.execute(),
        Command::History(history) => history.execute(),
        Command::Sites(sites) => sites.execute(),
        Command::Edges(edges) => edges.execute(),
        Command::Queues(queues) => queues.execute(),
        Command::Backlogs(backlogs) => backlogs.execute(),
        Command::Sinks(sinks) => sinks.execute(),
        Command::Rules(rules) => rules.execute(),
        Command::Slow(slow) => slow.execute(),
        Command::Topics(topics) => topics.execute(),
        Command::Kick(kick) => kick.execute(),
        Command::Ban(ban) => ban.execute(),
        Command::Unban(unban) => unban.execute(),
        Command::Bans(bans) => bans.execute(),
        Command::Trace(trace) => trace.execute(),
        Command::Reload(reload) => reload.execute(),
        Command::Leave(leave) => leave.execute(),
        Command::Forget(forget) => forget.execute(),
        Command::Invite(invite) => invite.execute(),
        Command::RotateCookie(rotate) => rotate.execute(),
        Command::Cookie(cookie) => cookie.execute(),
        Command::Passwd(passwd) => passwd.execute(),
        Command::Users(users) => users.execute(),
        Command::Export(export) => export.execute(),
        Command::Import(import) => import.execute(),
        Command::Completions(completions) => completions.execute(),
        Command::Man(man) => man.execute(),
        Command::Bench(bench) => bench.execute(),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            for line in failure.to_string().lines() {
                remote::ask::print_to_stderr(&format!("rumormq: {line}"));
            }
            failure.exit_code()
        }
    }
}

/// A masterless MQTT broker cluster.
#[derive(Debug, Parser)]
#[command(name = "rumormq", version, long_version = long_version())]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Run a node
    #[command(after_help = run::AFTER_HELP)]
    Run(run::RunArgs),
    /// Check a configuration, and print each setting with its value and its source
    Check(check::CheckArgs),
    /// Run a cluster of nodes on this machine, to try things out
    Dev(dev::DevArgs),
    /// Show the state of a node and its cluster
    Status(remote::ask::StatusArgs),
    /// List the members of the cluster
    Nodes(remote::ask::NodesArgs),
    /// Watch the cluster in the terminal
    Top(top::TopCommandArgs),
    /// List the topic filters of the cluster, each with the nodes that have subscribers
    Routes(remote::lists::RoutesArgs),
    /// Show the filters that match a topic, and the nodes that would get a publish to it
    Match(remote::lists::MatchArgs),
    /// List the clients with a session
    Clients(remote::lists::ClientsArgs),
    /// List the clients' subscriptions
    Subscriptions(remote::lists::SubscriptionsArgs),
    /// Set access rules, SQL rules, sinks, bridges, queues, grants and limits for all nodes
    Apply(remote::configuration::ApplyConfigArgs),
    /// Print the cluster's configuration, as set by `apply`
    Get(remote::configuration::GetConfigArgs),
    /// List the latest revisions of the cluster's configuration, or compare two
    Revisions(remote::revisions::RevisionsArgs),
    /// Undo the last apply, or restore an earlier revision
    Rollback(remote::revisions::RollbackArgs),
    /// Add, remove and list the people and programs that operate the cluster
    Operators(remote::operators::OperatorsArgs),
    /// Print the audit log: changes, publishes, traces, exports, logins and refused requests
    Audit(remote::audit::AuditArgs),
    /// List the histories, or print the messages that a history has recorded
    History(remote::history::HistoryArgs),
    /// List the other sites, and the WAN links to them
    Sites(remote::sites::SitesArgs),
    /// List, add and revoke the edges of this cluster
    Edges(remote::edges::EdgesArgs),
    /// List the queues, show their jobs and dead letters, or purge a queue
    Queues(remote::queues::QueuesArgs),
    /// List a node's backlogs: the messages that wait for each client, group, node or sink
    Backlogs(remote::backlogs::BacklogsArgs),
    /// List the sinks and the SQL rules; show, retry or drop dead letters
    Sinks(remote::sinks::SinksArgs),
    /// Test the statement of an SQL rule
    Rules(rules::RulesArgs),
    /// List the clients that are slow to acknowledge messages
    Slow(remote::slow::SlowClientsArgs),
    /// Count publishes by topic
    Topics(remote::topics::TopicsArgs),
    /// Disconnect a client and delete its session
    Kick(remote::kick::KickArgs),
    /// Ban a client, a user or an address on all nodes
    Ban(remote::ban::BanArgs),
    /// Lift a ban
    Unban(remote::ban::UnbanArgs),
    /// List the bans
    Bans(remote::ban::BansArgs),
    /// Show a live trace of a client, or of the publishes to a topic
    Trace(remote::trace::TraceArgs),
    /// Reload a node's settings and files, as SIGHUP does
    Reload(remote::reload::ReloadArgs),
    /// Remove a node from its cluster permanently, and stop it
    Leave(remote::leave::LeaveArgs),
    /// Remove a node that will not come back; its sessions are restored from their replica
    Forget(remote::forget::ForgetNodeArgs),
    /// Print an invitation with which a new node joins; list and revoke invitations
    Invite(remote::invite::InviteArgs),
    /// Change the cookie on all nodes; nodes that are down then need a new invitation
    RotateCookie(remote::invite::RotateCookieArgs),
    /// Create a cookie, the secret that the nodes of a cluster share
    Cookie(cookie::CookieArgs),
    /// Add a user and its password to a password file, or remove a user
    Passwd(passwd::PasswdArgs),
    /// Add, remove and list users on all nodes, give them roles, or disable them
    Users(remote::users::UsersArgs),
    /// Save sessions and retained messages to a file
    Export(backup::ExportBackupArgs),
    /// Restore a backup from `export`, or convert the files of another broker
    Import(import::ImportArgs),
    /// Print a shell completion script
    Completions(completions::ShellCompletionsArgs),
    /// Write the manual as man pages
    #[command(hide = true)]
    Man(man::ManPageArgs),
    /// Put load on a broker, and measure the result
    #[command(after_help = bench::BENCH_HELP_FOOTER)]
    Bench(Box<bench::BenchArgs>),
}

/// Returns the version with what an upgrade depends on. It is one line, so scripts still find the version as its second word.
fn long_version() -> String {
    let (version, ProtocolRange { min, max }) = (env!("CARGO_PKG_VERSION"), SUPPORTED_PROTOCOLS);
    let formats = format!(
        "identity {IDENTITY_FORMAT}, state {STATE_FORMAT} to {STATE_FORMAT_WITH_URGENT}, backup {} to {}",
        backup::BACKUP_VERSION_BASE,
        backup::BACKUP_VERSION_WITH_REVOCATIONS
    );
    format!("{version} (formats: {formats}; link protocols: {min} to {max})")
}
