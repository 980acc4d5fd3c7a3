//! Groups the commands in `rumormq --help` by task.

use std::fmt::Write;

use clap::Command;

/// Each task with its commands.
const HELP_COMMAND_GROUPS: [(&str, &str); 8] = [
    ("Run a node", "run dev check reload"),
    ("Watch the cluster", "status top nodes sites backlogs"),
    ("Add and remove nodes", "invite leave forget edges cookie rotate-cookie"),
    ("Look at clients and topics", "clients subscriptions routes match topics slow trace"),
    ("Control access", "users passwd kick ban unban bans operators audit"),
    ("Configure all nodes", "apply get revisions rollback"),
    ("Work with stored messages", "queues history sinks rules export import"),
    ("Other commands", "bench completions"),
];

/// Returns the command with a help text that lists its subcommands by task.
pub(super) fn with_grouped_help(command: Command) -> Command {
    let mut groups = String::new();
    for (task, names) in HELP_COMMAND_GROUPS {
        let subcommands = names.split(' ').filter_map(|name| command.find_subcommand(name));
        // The padding gives all groups the same columns.
        let rows = subcommands.map(|it| {
            Command::new(format!("{:13}", it.get_name())).about(it.get_about().cloned().unwrap_or_default())
        });
        let mut list =
            Command::new("").subcommands(rows).disable_help_subcommand(true).help_template("{subcommands}");
        let _ = writeln!(groups, "{task}:\n{}", list.render_help());
    }
    command.help_template(format!("{{about}}\n\n{{usage-heading}} {{usage}}\n\n{groups}Options:\n{{options}}\n\n`rumormq help COMMAND` explains a command."))
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    #[test]
    fn each_command_is_listed_once() {
        let command = crate::cli::Arguments::command();
        let help = super::with_grouped_help(command.clone()).render_help().to_string();
        for name in command.get_subcommands().filter(|it| !it.is_hide_set()).map(|it| it.get_name()) {
            assert_eq!(help.matches(&format!("\n  {name} ")).count(), 1, "{name} in {help}");
        }
    }
}
