//! `rumormq operators`: adds, removes and lists the people and programs that operate the cluster.

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, Subcommand};
use rumormq::admin::view::{
    AddedOperatorView, Confirmed, LoginView, OperatorsView, RemovedOperatorView, Role, operator_request,
    password_request,
};
use rumormq_access::team;
use rumormq_machine::clock;

use super::ask::{print, print_to_stderr};
use super::slow::format_duration_ms;
use crate::cli::client::{ApiClient, parse_api_response, percent_encoded, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::passwd::{ask_password, verifiers_of};
use crate::cli::table::{TextTable, terminal_width};

const OPERATORS_API_PATH: &str = "/api/v1/operators";

/// Arguments of `rumormq operators`.
#[derive(Debug, Args)]
pub(in crate::cli) struct OperatorsArgs {
    #[command(subcommand)]
    action: OperatorsSubcommand,
}

#[derive(Debug, Subcommand)]
enum OperatorsSubcommand {
    /// Add an operator, and print its API token
    Add(AddOperatorArgs),
    /// Remove an operator, and revoke its API token and logins
    Remove {
        /// The name of the operator
        name: String,
        #[command(flatten)]
        client: ApiClient,
    },
    /// List the operators
    List(ApiClient),
    /// Set your own password for the console; give your API token with --http-token-file
    Password(ApiClient),
}

#[derive(Debug, Args)]
struct AddOperatorArgs {
    /// The name of the operator, such as ada or ada@example.org
    name: String,
    /// A viewer sees the cluster, a publisher also publishes, and an admin may do everything
    #[arg(long, ignore_case = true, value_parser = PossibleValuesParser::new(Role::ALL.map(Role::name)).try_map(|name| Role::named(&name).ok_or("no role")))]
    role: Role,
    /// Let a viewer or a publisher see payloads and trace
    #[arg(long)]
    payloads: bool,
    /// Also set a password for the console, which is asked for or read from standard input
    #[arg(long)]
    password: bool,
    /// Replace an operator with this name. Its API token, password and logins are revoked
    #[arg(long)]
    replace: bool,
    #[command(flatten)]
    client: ApiClient,
}

impl OperatorsArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        match self.action {
            OperatorsSubcommand::Add(add) => add.execute(),
            OperatorsSubcommand::Remove { name, client } => {
                let body =
                    client.target.delete(&format!("{OPERATORS_API_PATH}/{}", percent_encoded(&name)), &[])?;
                client
                    .report(&body, |it: RemovedOperatorView| format!("{} is removed", it.name.escape_debug()))
            }
            OperatorsSubcommand::List(client) => list(&client),
            OperatorsSubcommand::Password(client) => {
                let request = password_request(ask_password()?.to_string(), None);
                let body = client.target.post("/api/v1/password", &serialize_api_response(&request)?)?;
                client.report(&body, |it: LoginView| format!("{} has the new password", it.name))
            }
        }
    }
}

impl AddOperatorArgs {
    /// Only the hash of the password leaves this machine.
    fn execute(self) -> Result<(), CommandFailure> {
        let AddOperatorArgs { name, role, payloads, password, replace, client } = self;
        let hash = || {
            let password = ask_password()?;
            team::Operators::check_password_length(&password)
                .map_err(|why| CommandFailure::Usage(why.to_owned()))?;
            Ok::<_, CommandFailure>(verifiers_of(&password, false)?.remove(0))
        };
        let request = operator_request(name, role, payloads, None, password.then(hash).transpose()?, replace);
        let body = client.target.post(OPERATORS_API_PATH, &serialize_api_response(&request)?)?;
        if client.json {
            return print(&body);
        }
        let Confirmed { change: AddedOperatorView { name, token, .. }, missing } = parse_api_response(&body)?;
        print(&token)?;
        print_to_stderr(&format!(
            "{name} has the role {}. This API token is shown only once: use it in the console, or in a file with --http-token-file",
            role.name()
        ));
        super::confirmed::print_unconfirmed_nodes(&missing);
        Ok(())
    }
}

fn list(client: &ApiClient) -> Result<(), CommandFailure> {
    let body = client.ask(OPERATORS_API_PATH, &[])?;
    if client.json {
        return print(&body);
    }
    let mut table = TextTable::new(&["OPERATOR", "ROLE", "PAYLOADS", "PASSWORD", "ADDED"]);
    let word = |is: bool| if is { "yes" } else { "-" }.to_owned();
    for it in parse_api_response::<OperatorsView>(&body)?.operators {
        let added = format!("{} ago", format_duration_ms(clock::cluster_ms().saturating_sub(it.added_ms)));
        table.push(vec![it.name, it.role.name().to_owned(), word(it.payloads), word(it.password), added]);
    }
    print(&table.within(terminal_width()).to_string())
}
