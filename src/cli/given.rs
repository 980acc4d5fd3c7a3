//! The configuration of a node from flags, the environment and a file.

use std::path::PathBuf;

use clap::Args;
use rumormq::config::{ConfigError, Origin, Resolution, Sources};

use super::flags::SettingFlags;

/// Arguments of the subcommands that run or check a node.
#[derive(Debug, Args)]
pub(super) struct NodeConfigArgs {
    /// Read settings from this TOML file [environment: RUMORMQ_CONFIG]
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    #[command(flatten)]
    flags: SettingFlags,
}

impl NodeConfigArgs {
    /// Logs a warning for each misspelt environment variable.
    pub(super) fn warn_of_misspelled_env_vars(&self) {
        let names = std::env::vars_os().filter_map(|(name, _)| name.into_string().ok());
        for (name, meant) in Sources::misspelled(names) {
            tracing::warn!(
                "the environment variable {name} is not a setting: check its name; did you mean {meant}?"
            );
        }
    }

    /// Resolves the configuration. Files are read each time, because they may have changed.
    pub(super) fn explain(&self) -> Resolution {
        let sources =
            Sources { flags: &self.flags.0, environment: &environment, file: self.config.as_deref() };
        let mut resolution = sources.explain();
        if resolution.config.data_dir.is_none() && !resolution.config.in_memory {
            let reason = "the account has no home directory for the node's state: give --data-dir DIR, or --in-memory to keep nothing";
            let origin = Origin::Default { key: "data_dir".to_owned() };
            resolution.errors.push(ConfigError::Value { origin, reason: reason.to_owned() });
        }
        resolution
    }
}

/// Returns a variable of this process. If `HOME` is not set, it is the home directory of the account.
pub(super) fn environment(name: &str) -> Option<String> {
    let value = if name == "HOME" { std::env::home_dir()?.into() } else { std::env::var_os(name)? };
    Some(value.to_string_lossy().into_owned())
}
