//! The events that are logged, and the format of the log.

use std::fmt;
use std::str::FromStr;

use tracing::level_filters::LevelFilter;

/// The log level, with other levels for some modules.
#[derive(Clone, PartialEq, Eq)]
pub struct LogFilter {
    /// The least severe level that is logged.
    pub level: LevelFilter,
    /// The levels of modules, by the beginning of the module's path, such as `rumormq::cluster`. The longest match
    /// applies.
    pub modules: Vec<(String, LevelFilter)>,
}

/// The text is not a valid [`LogFilter`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not one of off, error, warn, info, debug and trace, or a list such as info,rumormq::cluster=debug")]
pub struct InvalidLogFilter;

impl From<LevelFilter> for LogFilter {
    fn from(level: LevelFilter) -> LogFilter {
        LogFilter { level, modules: Vec::new() }
    }
}

impl FromStr for LogFilter {
    type Err = InvalidLogFilter;

    fn from_str(text: &str) -> Result<LogFilter, InvalidLogFilter> {
        let (mut level, mut modules) = (None, Vec::new());
        for part in text.split(',').map(str::trim) {
            match part.split_once('=') {
                Some((module, level)) if !module.is_empty() => {
                    modules.push((module.to_owned(), named(level)?))
                }
                None if level.is_none() => level = Some(named(part)?),
                _ => return Err(InvalidLogFilter),
            }
        }
        Ok(LogFilter { level: level.unwrap_or(LevelFilter::INFO), modules })
    }
}

/// Parses the name of a level. The library also accepts numbers, which readers would not understand.
fn named(level: &str) -> Result<LevelFilter, InvalidLogFilter> {
    let is_name = level.bytes().all(|byte| byte.is_ascii_alphabetic()) && !level.is_empty();
    level.parse().ok().filter(|_| is_name).ok_or(InvalidLogFilter)
}

impl fmt::Debug for LogFilter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "LogFilter({self})")
    }
}

impl fmt::Display for LogFilter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.level)?;
        self.modules.iter().try_for_each(|(module, level)| write!(f, ",{module}={level}"))
    }
}

/// The format of log events.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, strum::Display, strum::EnumString)]
#[strum(serialize_all = "snake_case")]
pub enum LogFormat {
    /// For people: time, level, module, message, and the details as `name=value`.
    #[default]
    Text,
    /// For programs: an object in each line with `timestamp`, `level`, `target`, `message` and the details under their
    /// names.
    Json,
}
