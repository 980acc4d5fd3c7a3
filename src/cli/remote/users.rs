//! `rumormq users`: adds, removes and lists users on all nodes while these run.

use clap::{Args, Subcommand};

use crate::access::password::file::check_name;
use crate::admin::view::{RemovedUserView, UserRequest, UserView, UsersPage};
use crate::cli::client::{ApiClient, percent_encoded, unparse};
use crate::cli::failure::Failure;
use crate::cli::passwd::verifiers;
use crate::cli::table::TextTable;

const USERS: &str = "/api/v1/users";

/// Arguments of `rumormq users`.
#[derive(Debug, Args)]
pub(in crate::cli) struct Users {
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Add a user, or give it another password, which is asked for or read from standard input
    Add(Add),
    /// Remove a user that was added
    Remove(Remove),
    /// List the users that were added
    List(List),
}

#[derive(Debug, Args)]
struct Add {
    /// The name of the user
    name: String,
    /// Also let the user log in with SCRAM-SHA-256, which does not reveal the password
    #[arg(long)]
    scram: bool,
    #[command(flatten)]
    client: ApiClient,
}

#[derive(Debug, Args)]
struct Remove {
    /// The name of the user
    name: String,
    #[command(flatten)]
    client: ApiClient,
}

#[derive(Debug, Args)]
struct List {
    #[command(flatten)]
    client: ApiClient,
}

impl Users {
    pub(in crate::cli) fn execute(self) -> Result<(), Failure> {
        match self.action {
            Action::Add(add) => add.execute(),
            Action::Remove(remove) => remove.execute(),
            Action::List(list) => list.execute(),
        }
    }
}

impl Add {
    /// Only hashes leave this machine.
    fn execute(self) -> Result<(), Failure> {
        check_name(&self.name).map_err(|error| Failure::Usage(error.to_string()))?;
        let request = UserRequest { name: self.name, password: None, verifiers: verifiers(self.scram)? };
        let body = self.client.target.post(USERS, &unparse(&request)?)?;
        self.client.report(&body, |user: UserView| format!("{} can log in", user.name.escape_debug()))
    }
}

impl Remove {
    fn execute(self) -> Result<(), Failure> {
        let body = self.client.target.delete(&format!("{USERS}/{}", percent_encoded(&self.name)), &[])?;
        self.client.report(&body, |user: RemovedUserView| format!("{} is removed", user.name.escape_debug()))
    }
}

impl List {
    fn execute(self) -> Result<(), Failure> {
        self.client.print_list::<UsersPage>(USERS, &[], table)
    }
}

fn table(users: &[UserView]) -> TextTable {
    let mut table = TextTable::new(&["USER", "PASSWORD", "SCRAM"]);
    for user in users {
        let word = |is: bool| if is { "yes".to_owned() } else { "-".to_owned() };
        table.push(vec![user.name.clone(), word(user.password), word(user.scram)]);
    }
    table
}
