//! The sources of values, and their precedence.

mod state_home;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use super::file::ConfigFile;
use super::{Config, ConfigError, ConfigErrors, Cookie, Origin, Place, SETTINGS, Setting};

/// The sources of a configuration: flags, environment and a file. The first of them that has a setting decides it.
pub struct Sources<'a> {
    /// The values of flags, by the name of the setting.
    pub flags: &'a BTreeMap<&'static str, String>,
    /// Returns an environment variable.
    pub environment: &'a dyn Fn(&str) -> Option<String>,
    /// The TOML file, if one is given.
    pub file: Option<&'a Path>,
}

/// The combined result of all sources.
pub struct Resolution {
    /// The configuration. Settings with errors have their defaults.
    pub config: Config,
    /// The source and the text of each setting that was given and could be read.
    pub given: BTreeMap<&'static str, (Origin, String)>,
    /// The positions of the tables in the file's lists, in order, with the names of the lists.
    pub lists: Vec<(&'static str, Place)>,
    /// All errors. If there are none, the configuration can be used.
    pub errors: Vec<ConfigError>,
}

impl Resolution {
    /// Returns the source of a setting's value.
    pub fn origin(&self, setting: &Setting) -> Origin {
        let default = || Origin::Default { key: setting.key() };
        self.given.get(setting.name).map_or_else(default, |(origin, _)| origin.clone())
    }

    /// Returns the settings that name a file with a secret, each with the path.
    #[doc(hidden)]
    pub fn secret_files(&self) -> Vec<(&'static Setting, String)> {
        let secret = SETTINGS.iter().filter(|setting| setting.is_secret_file());
        secret.filter_map(|setting| Some((setting, self.given.get(setting.name)?.1.clone()))).collect()
    }

    /// Returns the configuration, or all errors in it.
    pub fn into_result(self) -> Result<Config, ConfigErrors> {
        if self.errors.is_empty() { Ok(self.config) } else { Err(ConfigErrors(self.errors)) }
    }

    /// Adds the source of the wrong value to an error.
    fn add_value_source(&self, error: ConfigError) -> ConfigError {
        if let ConfigError::Table { number, .. } = error {
            let tables = self.lists.iter().filter(|(name, _)| *name == "listener");
            return match tables.map(|(_, place)| place.clone()).nth(number - 1) {
                Some(place) => ConfigError::InFile { place, error: Box::new(error) },
                None => error,
            };
        }
        let settings = error.settings();
        let setting = settings.first().and_then(|name| SETTINGS.iter().find(|it| it.name == *name));
        let Some(setting) = setting else { return error };
        match (self.origin(setting), error) {
            (origin, ConfigError::Value { reason, .. }) => ConfigError::Value { origin, reason },
            (Origin::File { place, .. }, error) => ConfigError::InFile { place, error: Box::new(error) },
            (_, error) => error,
        }
    }
}

impl Sources<'_> {
    /// The environment variable with the path of a configuration file.
    pub const FILE_VARIABLE: &'static str = "RUMORMQ_CONFIG";
    /// The environment variable with the cookie. It is not a setting and has no flag, because other users of the
    /// machine can read flags.
    pub const COOKIE_VARIABLE: &'static str = "RUMORMQ_COOKIE";

    /// Returns the validated configuration, or all errors in it.
    pub fn resolve(&self) -> Result<Config, ConfigErrors> {
        self.explain().into_result()
    }

    /// Returns the configuration with the source of each value and all errors.
    pub fn explain(&self) -> Resolution {
        let named = (self.environment)(Sources::FILE_VARIABLE);
        let named = named.as_deref().map(unquoted).filter(|name| !name.is_empty()).map(PathBuf::from);
        let mut config = Config::default();
        let path = self.file.or(named.as_deref());
        config.secret_files.extend(path.map(Path::to_owned));
        let file = match path {
            Some(path) => ConfigFile::read(path, &mut config),
            None => ConfigFile::default(),
        };
        let (mut given, mut errors, mut unreadable) = (BTreeMap::new(), Vec::new(), BTreeSet::new());
        for setting in SETTINGS {
            let Some((origin, text)) = self.value(setting, &file) else { continue };
            // An empty value in a file is as if the setting were not there.
            let is_blank = text.is_empty() && matches!(origin, Origin::File { .. });
            if is_blank && setting.show(&Config::default()).is_empty() {
                continue;
            }
            let read = strip_leftover_quotes(setting, &origin, text)
                .and_then(|text| setting.set(&mut config, &text).map(|()| text));
            match read {
                Ok(text) => {
                    config.secret_files.extend(setting.is_secret_file().then(|| PathBuf::from(&text)));
                    given.insert(setting.name, (origin, text));
                }
                Err(reason) => {
                    unreadable.insert(setting.name);
                    errors.push(ConfigError::Value { origin, reason });
                }
            }
        }
        if let Err(error) = self.load_cookie_into(&mut config) {
            unreadable.insert("cookie_file");
            errors.push(error);
        }
        config.secret_files.extend(config.invite_file.clone());
        let of_data_dir = config
            .choose_data_dir(|name| given.get(name).map(|(origin, _)| origin.clone()), self.environment)
            .and_then(|()| config.apply_stored_membership(|name| given.contains_key(name)))
            .err();
        let ConfigFile { lists, incomplete, errors: of_file, .. } = file;
        unreadable.extend(incomplete);
        // If the file could not be read, it may have the settings that would make the others valid.
        let is_readable = !of_file
            .iter()
            .any(|error| matches!(error, ConfigError::Unreadable { .. } | ConfigError::NotToml { .. }));
        let mut resolution = Resolution { config, given, lists, errors: of_file };
        resolution.errors.append(&mut errors);
        if is_readable {
            let mistakes = of_data_dir.map_or_else(|| resolution.config.mistakes(), |it| vec![it]);
            let follows = |error: &ConfigError| error.settings().iter().any(|name| unreadable.contains(name));
            let blamed = mistakes.into_iter().filter(|error| !follows(error));
            let blamed: Vec<ConfigError> = blamed.map(|error| resolution.add_value_source(error)).collect();
            resolution.errors.extend(blamed);
        }
        resolution
    }

    /// Returns the environment variables that are not used and look like a misspelt setting, each with the intended
    /// name. Other variables that begin with the same prefix are ignored: container platforms create some.
    pub fn misspelled(names: impl Iterator<Item = String>) -> Vec<(String, String)> {
        let known: Vec<String> = SETTINGS.iter().map(Setting::variable).collect();
        let others = [Sources::FILE_VARIABLE, Sources::COOKIE_VARIABLE];
        let is_read = |name: &str| others.contains(&name) || known.iter().any(|known| known == name);
        let meant = |name: &str| {
            let rest = name.strip_prefix("RUMORMQ_")?;
            let all = known.iter().map(String::as_str).chain(others);
            let alike = |known: &&str| strsim::damerau_levenshtein(rest, &known["RUMORMQ_".len()..]);
            // One or two letters may differ, but never most of a short name.
            all.min_by_key(alike).filter(|known| alike(known) <= (rest.len() / 4).clamp(1, 2))
        };
        let strays = names.filter(|name| !is_read(name));
        strays.filter_map(|name| meant(&name).map(str::to_owned).map(|meant| (name, meant))).collect()
    }

    fn load_cookie_into(&self, config: &mut Config) -> Result<(), ConfigError> {
        let Some(cookie) = (self.environment)(Sources::COOKIE_VARIABLE) else { return Ok(()) };
        let plain = unquoted(&cookie);
        if plain.is_empty() {
            return Ok(());
        }
        if !config.cookies.is_empty() {
            return Err(ConfigError::TwoCookies);
        }
        let blame = |reason| ConfigError::Value {
            origin: Origin::Environment(Sources::COOKIE_VARIABLE.to_owned()),
            reason,
        };
        if cookie.contains(char::REPLACEMENT_CHARACTER) {
            return Err(blame("it is not UTF-8".to_owned()));
        }
        let mut cookies = Cookie::parse_file(plain.as_bytes());
        if plain != cookie.trim() && !plain.contains('\n') {
            // An existing cluster may use the quotes as part of its cookie. Nodes without the quotes are accepted, too.
            cookies = Cookie::new(cookie.trim().as_bytes())
                .map(|quoted| std::iter::once(quoted).chain(cookies.into_iter().flatten()).collect());
        }
        config.cookies = cookies.map_err(|error| blame(error.to_string()))?;
        Ok(())
    }

    fn value(&self, setting: &Setting, file: &ConfigFile) -> Option<(Origin, String)> {
        let flag = || {
            let value = self.flags.get(setting.name)?;
            Some((Origin::Flag(setting.flag()), value.clone()))
        };
        let environment = || {
            let value = (self.environment)(&setting.variable())?;
            let is_set = !unquoted(&value).is_empty();
            is_set.then(|| (Origin::Environment(setting.variable()), value))
        };
        flag().or_else(environment).or_else(|| file.value(setting))
    }
}

/// Removes the quotes that `docker run --env-file` and lists in YAML leave around the text of a flag or a variable.
fn strip_leftover_quotes(setting: &Setting, origin: &Origin, text: String) -> Result<String, String> {
    let plain = unquoted(&text);
    let has_quotes = plain != text.trim();
    match origin {
        Origin::Flag(_) | Origin::Environment(_) if setting.is_list() => Ok(text.replace(['"', '\''], "")),
        Origin::Flag(_) if plain.is_empty() => {
            Err("it is empty: give a value, or leave the flag out".to_owned())
        }
        // An existing cluster may have quotes in its name, and a node without them would belong to another cluster.
        Origin::Flag(_) if setting.name == "cluster_name" => Ok(text),
        Origin::Environment(_) if setting.name == "cluster_name" && has_quotes => Err(format!(
            "{text} has quotes around it, which `docker run --env-file` does not remove: write {plain}; if the cluster \
             already runs by the name with the quotes, keep that with --cluster-name '{text}'"
        )),
        Origin::Flag(_) | Origin::Environment(_) => Ok(plain.to_owned()),
        Origin::File { .. } | Origin::Default { .. } | Origin::Field(_) => Ok(text),
    }
}

/// Returns the text without surrounding blanks and a pair of quotes.
pub fn unquoted(text: &str) -> &str {
    let text = text.trim();
    let between = |quote: char| text.strip_prefix(quote)?.strip_suffix(quote);
    between('"').or_else(|| between('\'')).unwrap_or(text)
}
