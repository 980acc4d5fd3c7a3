//! `rumormq users`: adds, removes and lists users on all nodes while these run.

mod spreadsheet;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use rumormq::admin::view::{
    ChangedUsersView, Confirmed, RemovedUserView, UserChange, UserDetailsPage, UserDetailsView, user_changes,
};
use rumormq_access::password::file::{PasswordFile, check_name};
use rumormq_machine::text_file::{self, TextFileKind};

use super::ask::print_to_stderr;
use crate::cli::client::{ApiClient, parse_api_response, percent_encoded, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::passwd::{verifiers, verifiers_of, warn_if_decomposed};
use crate::cli::table::TextTable;

/// The most users of one request.
const USERS_PER_REQUEST_MAX: usize = 10_000;
pub(in crate::cli) const USERS_API_PATH: &str = "/api/v1/users";

/// Arguments of `rumormq users`.
#[derive(Debug, Args)]
pub(in crate::cli) struct UsersArgs {
    #[command(subcommand)]
    action: UsersSubcommand,
}

#[derive(Debug, Subcommand)]
enum UsersSubcommand {
    /// Add a user, or give it another password, which is asked for or read from standard input
    Add(AddUserArgs),
    /// Set the roles or the connection limit of users, whichever way they authenticate
    Set(SetUserArgs),
    /// Disconnect the clients of users, and refuse new connections. Their sessions are kept
    Disable(UserNamesArgs),
    /// Allow the clients of disabled users to connect again
    Enable(UserNamesArgs),
    /// Remove a user that was added, with its roles and its limit
    Remove(RemoveUserArgs),
    /// List the users that were added, or were given rights
    List(ListUsersArgs),
}

#[derive(Debug, Args)]
struct AddUserArgs {
    /// The name of the user
    #[arg(required_unless_present = "file")]
    name: Option<String>,
    /// Add all users of a password file, or of a CSV file with the columns name, password, roles and max_connections
    #[arg(long, value_name = "FILE", conflicts_with_all = ["name", "scram"])]
    file: Option<PathBuf>,
    /// Also let the user log in with SCRAM-SHA-256, which does not reveal the password
    #[arg(long)]
    scram: bool,
    #[command(flatten)]
    rights: UserRightsArgs,
    #[command(flatten)]
    client: ApiClient,
}

#[derive(Debug, Args)]
struct UserRightsArgs {
    /// A role of the access rules; may be repeated. These roles replace the previous roles, and '' removes all roles
    #[arg(long, value_name = "NAME", value_delimiter = ',')]
    role: Option<Vec<String>>,
    /// The most connections that the user may have in the cluster; 0 for no limit
    #[arg(long, value_name = "N")]
    max_connections: Option<u32>,
}

#[derive(Debug, Args)]
#[command(mut_group("UserRightsArgs", |group| group.required(true)))]
struct SetUserArgs {
    #[command(flatten)]
    users: UserNamesArgs,
    #[command(flatten)]
    rights: UserRightsArgs,
}

#[derive(Debug, Args)]
struct UserNamesArgs {
    /// The names of the users
    #[arg(required = true, value_name = "NAME")]
    names: Vec<String>,
    #[command(flatten)]
    client: ApiClient,
}

#[derive(Debug, Args)]
struct RemoveUserArgs {
    /// The name of the user
    name: String,
    #[command(flatten)]
    client: ApiClient,
}

#[derive(Debug, Args)]
struct ListUsersArgs {
    #[command(flatten)]
    client: ApiClient,
}

impl UsersArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        match self.action {
            UsersSubcommand::Add(add) => add.execute(),
            UsersSubcommand::Set(SetUserArgs { users, rights }) => users.change(&rights.change(), "changed"),
            UsersSubcommand::Disable(users) => {
                users.change(&UserChange::default().with(|it| it.disabled = Some(true)), "disabled")
            }
            UsersSubcommand::Enable(users) => {
                users.change(&UserChange::default().with(|it| it.disabled = Some(false)), "enabled")
            }
            UsersSubcommand::Remove(remove) => remove.execute(),
            UsersSubcommand::List(list) => list.execute(),
        }
    }
}

impl AddUserArgs {
    /// Only hashes leave this machine.
    fn execute(self) -> Result<(), CommandFailure> {
        let change = self.rights.change();
        let Some(name) = self.name else {
            return send_user_changes(
                &self.client,
                read_users(&self.file.unwrap_or_default(), &change)?,
                "added",
            );
        };
        check_name(&name).map_err(|error| CommandFailure::Usage(error.to_string()))?;
        warn_if_decomposed("the name", &name);
        let verifiers = verifiers(self.scram)?;
        let body = self.client.target.post(
            USERS_API_PATH,
            &serialize_api_response(&change.with(|it| (it.name, it.verifiers) = (name, verifiers)))?,
        )?;
        self.client.report(&body, |it: UserDetailsView| {
            warn_of_unknown_roles(it.unknown_roles);
            let state = if it.disabled { "has the password, and stays disabled" } else { "can log in" };
            format!("{} {state}", it.user.name.escape_debug())
        })
    }
}

impl UserRightsArgs {
    fn change(&self) -> UserChange {
        let roles = self.role.as_ref().map(|roles| spreadsheet::roles_in(&roles.join(",")));
        UserChange::default().with(|it| (it.roles, it.max_connections) = (roles, self.max_connections))
    }
}

impl UserNamesArgs {
    fn change(self, change: &UserChange, state: &str) -> Result<(), CommandFailure> {
        self.names.iter().for_each(|name| warn_if_decomposed(&format!("the name {name}"), name));
        send_user_changes(
            &self.client,
            self.names.into_iter().map(|name| change.clone().with(|it| it.name = name)).collect(),
            state,
        )
    }
}

/// Returns the users in a file, with the hashes of their passwords. `given` has the rights of those for which the file has none.
fn read_users(path: &Path, given: &UserChange) -> Result<Vec<UserChange>, CommandFailure> {
    let text = text_file::read(path, TextFileKind::PASSWORDS)
        .map_err(|error| CommandFailure::File { path: path.to_owned(), error })?;
    let wrong = |error: String| CommandFailure::Usage(format!("{}: {error}", path.display()));
    if let Some(line) = text_file::first_decomposed_line(&text) {
        let what = format!("line {line} of {}", path.display());
        print_to_stderr(&format!("rumormq: {}", text_file::decomposed_warning(&what)));
    }
    if spreadsheet::is_user_csv(&text) {
        let (mut users, unused) = spreadsheet::parse_user_csv(&text, given).map_err(wrong)?;
        unused
            .iter()
            .for_each(|column| print_to_stderr(&format!("rumormq: the column {column:?} is not used")));
        for user in &mut users {
            user.verifiers = user.password.take().map_or(Ok(Vec::new()), |it| verifiers_of(&it, false))?;
        }
        return Ok(users);
    }
    let file = PasswordFile::parse(&text).map_err(|error| wrong(error.to_string()))?;
    let users = file.names().filter_map(|name| {
        let verifiers = file.user(name)?.1.verifiers();
        Some(given.clone().with(|it| (it.name, it.verifiers) = (name.to_string(), verifiers)))
    });
    (!file.is_empty())
        .then(|| users.collect())
        .ok_or_else(|| CommandFailure::Usage(format!("{} has no user", path.display())))
}

/// Sends changes in batches, and reports them together.
fn send_user_changes(client: &ApiClient, users: Vec<UserChange>, state: &str) -> Result<(), CommandFailure> {
    let (mut done, mut unknown_roles, mut missing) = (0, BTreeSet::new(), Vec::new());
    let mut unknown_users = Vec::new();
    for batch in users.chunks(USERS_PER_REQUEST_MAX) {
        let answer =
            client.target.patch(USERS_API_PATH, &serialize_api_response(&user_changes(batch.to_vec()))?);
        let answer = answer.inspect_err(|_| {
            if done > 0 {
                print_to_stderr(&format!("rumormq: the first {done} users are {state}"));
            }
        });
        let confirmed: Confirmed<ChangedUsersView> = parse_api_response(&answer?)?;
        (done, missing) = (done + confirmed.change.users, confirmed.missing);
        unknown_roles.extend(confirmed.change.unknown_roles);
        unknown_users.extend(confirmed.change.unknown_users);
    }
    let mut change = ChangedUsersView::default();
    (change.users, change.unknown_roles, change.unknown_users) =
        (done, unknown_roles.into_iter().collect(), unknown_users);
    client.report(&serialize_api_response(&Confirmed { change, missing })?, |it: ChangedUsersView| {
        warn_of_unknown_roles(it.unknown_roles);
        if let [first, others @ ..] = &it.unknown_users[..] {
            let others = if others.is_empty() { String::new() } else { format!(" and {} others", others.len()) };
            print_to_stderr(&format!(
                "rumormq: there is no password for {first:?}{others}: check the name, unless it is one from a certificate or a JWT"
            ));
        }
        match &users[..] {
            [user] => format!("{} is {state}", user.name.escape_debug()),
            _ => format!("{done} users are {state}"),
        }
    })
}

fn warn_of_unknown_roles(roles: Vec<String>) {
    for role in roles {
        print_to_stderr(&format!(
            "rumormq: the access rules have no `role {role}` with rules, so that role allows nothing yet"
        ));
    }
}

impl RemoveUserArgs {
    fn execute(self) -> Result<(), CommandFailure> {
        let body =
            self.client.target.delete(&format!("{USERS_API_PATH}/{}", percent_encoded(&self.name)), &[])?;
        self.client.report(&body, |user: RemovedUserView| format!("{} is removed", user.name.escape_debug()))
    }
}

impl ListUsersArgs {
    fn execute(self) -> Result<(), CommandFailure> {
        self.client.print_list::<UserDetailsPage>(USERS_API_PATH, &[], table)
    }
}

fn table(users: &[UserDetailsView]) -> TextTable {
    let has_rights =
        |it: &UserDetailsView| it.disabled || it.max_connections.is_some() || !it.roles.is_empty();
    let columns = if users.iter().any(has_rights) { 6 } else { 3 };
    let mut table =
        TextTable::new(&["USER", "PASSWORD", "SCRAM", "DISABLED", "CONNECTIONS", "ROLES"][..columns]);
    let word = |is: bool| if is { "yes".to_owned() } else { "-".to_owned() };
    for UserDetailsView { user, roles, disabled, max_connections, .. } in users {
        let limit = max_connections.map_or("-".to_owned(), |limit| limit.to_string());
        let roles = if roles.is_empty() { "-".to_owned() } else { roles.join(",") };
        let cells = [user.name.clone(), word(user.password), word(user.scram), word(*disabled), limit, roles];
        table.push(cells[..columns].to_vec());
    }
    table
}
