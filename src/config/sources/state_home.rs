//! The data directory of a node that is given none.
//!
//! The directory's name follows from the node's settings alone, never from the directories that exist or are in use. So
//! each node of a machine finds its own directory again, whatever the order of their starts.

use std::net::{Ipv4Addr, Ipv6Addr};
use std::path::{Path, PathBuf};

use crate::config::validate::invalid_field_error;
use crate::config::{Config, ConfigError, Origin};

impl Config {
    /// Returns the directory that `rumormq run` uses for these settings if it is given none. It is in `$STATE_DIRECTORY`, else in
    /// `$XDG_STATE_HOME/rumormq`, else in `$HOME/.local/state/rumormq`. Returns `None` if `environment` has none of these.
    ///
    /// ```
    /// # use rumormq::config::Config;
    /// let mut config = Config::default();
    /// config.data_dir = config.default_data_dir(&|name| std::env::var(name).ok());
    /// ```
    pub fn default_data_dir(&self, environment: &dyn Fn(&str) -> Option<String>) -> Option<PathBuf> {
        // The XDG Base Directory Specification has relative paths ignored.
        let absolute = |path: &str| Some(PathBuf::from(path)).filter(|path| path.is_absolute());
        // systemd joins the directories of a service with colons.
        let of_service = || absolute(environment("STATE_DIRECTORY")?.split(':').next()?);
        let of_user = || absolute(&environment("XDG_STATE_HOME")?);
        let in_home = || Some(absolute(&environment("HOME")?)?.join(".local/state"));
        let home = of_service().or_else(|| Some(of_user().or_else(in_home)?.join("rumormq")))?;
        Some(home.join(self.default_data_dir_name()))
    }

    /// Returns the node's name. Without one, returns the address that sets the node apart from the others of its machine.
    fn default_data_dir_name(&self) -> PathBuf {
        if let Some(name) = &self.node {
            return name.as_str().replace('%', "%25").replace('/', "%2F").into();
        }
        let (listener, address) = match self.cluster.port() {
            0 => ("mqtt", self.mqtt),
            _ => ("cluster", self.cluster),
        };
        let (ip, port) = (address.ip(), address.port());
        // A node keeps its directory when it begins to listen on all addresses.
        match ip.is_unspecified() || ip == Ipv4Addr::LOCALHOST || ip == Ipv6Addr::LOCALHOST {
            true => format!("{listener}-{port}").into(),
            false => format!("{listener}-{ip}-{port}").into(),
        }
    }

    /// Decides between `data_dir`, `in_memory` and the default directory. If both settings are given, the source with the higher
    /// precedence wins, so `--in-memory` works in an image that sets `RUMORMQ_DATA_DIR`.
    pub(super) fn choose_data_dir(
        &mut self,
        origin_of: impl Fn(&str) -> Option<Origin>,
        environment: &dyn Fn(&str) -> Option<String>,
    ) -> Result<(), ConfigError> {
        let precedence = |name| match origin_of(name) {
            Some(Origin::Flag(_)) => 2,
            Some(Origin::Environment(_)) => 1,
            _ => 0,
        };
        match (self.data_dir.as_deref().map(Path::display), self.in_memory) {
            (None, false) => self.data_dir = self.default_data_dir(environment),
            (Some(dir), true) if precedence("data_dir") == precedence("in_memory") => {
                let reason =
                    format!("the data directory {dir} is given, too: remove one of the two settings");
                return Err(invalid_field_error("in_memory", reason));
            }
            (Some(_), true) if precedence("data_dir") > precedence("in_memory") => self.in_memory = false,
            (Some(_), true) => self.data_dir = None,
            (Some(_), false) | (None, true) => {}
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::config::Sources;

    fn data_dir(
        flags: &[(&'static str, &str)],
        variables: &[(&str, &str)],
    ) -> Result<Option<PathBuf>, String> {
        let flags = BTreeMap::from_iter(flags.iter().map(|(name, value)| (*name, (*value).to_owned())));
        let environment = |name: &str| Some(variables.iter().find(|it| it.0 == name)?.1.to_owned());
        let config = Sources { flags: &flags, environment: &environment, file: None }.resolve();
        config.map(|it| it.data_dir).map_err(|it| it.to_string())
    }

    #[test]
    fn the_first_absolute_place_for_state_is_used() {
        let all =
            [("STATE_DIRECTORY", "/no/service:/other"), ("XDG_STATE_HOME", "/no/xdg"), ("HOME", "/no/home")];
        let in_home = "/no/home/.local/state/rumormq/cluster-7883";
        for (variables, expected) in [
            (&all[..], "/no/service/cluster-7883"),
            (&all[1..], "/no/xdg/rumormq/cluster-7883"),
            (&all[2..], in_home),
            (&[("STATE_DIRECTORY", ""), ("XDG_STATE_HOME", "relative"), all[2]], in_home),
        ] {
            assert_eq!(data_dir(&[], variables), Ok(Some(expected.into())));
        }
    }

    #[test]
    fn the_name_or_the_address_tells_nodes_apart() {
        for (flags, expected) in [
            (&[("new_cluster", "true")][..], "cluster-7883"),
            (&[("mqtt", "127.0.0.1:1884")], "cluster-7883"),
            (&[("cluster", "127.0.0.1:7884")], "cluster-7884"),
            (&[("cluster", "127.0.0.2:7883")], "cluster-127.0.0.2-7883"),
            (&[("cluster", "127.0.0.1:0"), ("mqtt", "127.0.0.1:1884")], "mqtt-1884"),
            (&[("cluster", "127.0.0.1:7884"), ("node", "a@127.0.0.1")], "a@127.0.0.1"),
        ] {
            assert_eq!(
                data_dir(flags, &[("STATE_DIRECTORY", "/no")]),
                Ok(Some(Path::new("/no").join(expected)))
            );
        }
    }

    #[test]
    fn the_higher_source_decides_between_memory_and_a_directory() {
        let (in_memory, dir) = (("in_memory", "true"), ("data_dir", "/no/given"));
        assert_eq!(data_dir(&[in_memory], &[("HOME", "/no")]), Ok(None));
        assert_eq!(data_dir(&[in_memory], &[("RUMORMQ_DATA_DIR", dir.1)]), Ok(None));
        assert_eq!(data_dir(&[dir], &[("RUMORMQ_IN_MEMORY", "true")]), Ok(Some(dir.1.into())));
        assert!(data_dir(&[dir, in_memory], &[]).is_err_and(|it| it.contains("remove one of the two")));
    }
}
