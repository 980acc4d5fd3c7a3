//! The flags for all settings. They are made from the list of settings.

use std::collections::BTreeMap;

use clap::{Arg, ArgAction, ArgMatches, Args, Command, FromArgMatches};
use rumormq::config::{Config, SETTINGS, Section, Setting};

/// The values of settings that were given as flags, by name. If a flag is repeated, its values are separated by commas.
#[derive(Clone, Debug, Default)]
pub(super) struct SettingFlags(pub(super) BTreeMap<&'static str, String>);

impl Args for SettingFlags {
    fn augment_args(command: Command) -> Command {
        let defaults = Config::default();
        command.args(SETTINGS.iter().map(|setting| arg(setting, &defaults)))
    }

    fn augment_args_for_update(command: Command) -> Command {
        SettingFlags::augment_args(command)
    }
}

impl FromArgMatches for SettingFlags {
    fn from_arg_matches(matches: &ArgMatches) -> Result<SettingFlags, clap::Error> {
        let value = |setting: &Setting| {
            let values: Vec<&str> = matches.get_many::<String>(setting.name)?.map(String::as_str).collect();
            Some((setting.name, values.join(",")))
        };
        Ok(SettingFlags(SETTINGS.iter().filter_map(value).collect()))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        *self = SettingFlags::from_arg_matches(matches)?;
        Ok(())
    }
}

fn arg(setting: &'static Setting, defaults: &Config) -> Arg {
    let default = setting.show(defaults);
    let help = match default.is_empty() || setting.value_name.is_empty() {
        true => setting.help.to_owned(),
        false => format!("{} [default: {default}]", setting.help),
    };
    let arg = Arg::new(setting.name)
        .long(setting.name.replace('_', "-"))
        .help(help)
        .help_heading(heading(setting.section));
    match setting.value_name {
        // Commands with settings have no positional arguments, so a word after a switch is its value.
        "" => {
            arg.action(ArgAction::Set).num_args(0..=1).default_missing_value("true").value_name("true|false")
        }
        name if setting.is_list() => arg.action(ArgAction::Append).value_name(name),
        name => arg.action(ArgAction::Set).value_name(name),
    }
}

fn heading(section: Section) -> &'static str {
    match section {
        Section::Top => "Node",
        Section::Listen => "Listeners",
        Section::Tls => "TLS for clients",
        Section::Access => "Access",
        Section::Cluster => "Cluster",
        Section::Limits => "Limits",
        Section::Broker => "Broker",
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::cli::Arguments;

    #[test]
    fn every_switch_takes_its_value_in_either_form_or_none() {
        let switches: Vec<_> = SETTINGS.iter().filter(|setting| setting.value_name.is_empty()).collect();
        assert!(switches.iter().any(|switch| switch.name == "retain_available"));
        let mut command = Arguments::command();
        for (name, switch) in switches.iter().flat_map(|switch| [("run", switch), ("check", switch)]) {
            for (rest, value) in [(" false", "false"), ("=false", "false"), (" true", "true"), ("", "true")] {
                let line = format!("rumormq {name} {}{rest} --node n1", switch.flag());
                let matches = command.try_get_matches_from_mut(line.split(' ')).expect(&line);
                let flags =
                    SettingFlags::from_arg_matches(matches.subcommand_matches(name).unwrap()).unwrap();
                assert_eq!((&*flags.0[switch.name], &*flags.0["node"]), (value, "n1"), "{line}");
            }
        }
    }

    /// A flag whose value may be left out would take a positional argument for its value.
    #[test]
    fn no_flag_needs_an_equals_sign_or_takes_a_positional_argument() {
        let mut commands = vec![Arguments::command()];
        while let Some(command) = commands.pop() {
            for flag in command.get_arguments().filter(|arg| !arg.is_positional()) {
                assert!(!flag.is_require_equals_set(), "{command} {}", flag.get_id());
                let is_optional = flag.get_num_args() == Some((0..=1).into());
                assert!(
                    !is_optional || command.get_positionals().count() == 0,
                    "{command} {}",
                    flag.get_id()
                );
            }
            commands.extend(command.get_subcommands().cloned());
        }
    }
}
