//! `rumormq check`: says whether a configuration is valid, and lists its settings or its errors. It reads the data directory for damage. With a
//! topic, it explains the access rules.

use std::path::Path;

use clap::Args;
use rumormq::config::{Config, LogFormat, Origin, Resolution, SETTINGS, Setting, Sources, default_file};
use rumormq::node::unusable_files;
use rumormq::sink;
use rumormq_storage::store::{self, StoreError};
use serde::Serialize;
use tracing::level_filters::LevelFilter;

use super::client::runtime;
use super::failure::CommandFailure;
use super::given::NodeConfigArgs;
use super::logging;
use super::permissions::{self, PermissionQuestion};
use super::remote::ask::print;
use super::table::{TextTable, printable};
use futures_util::future::join_all;

/// The source that is shown for a setting that was not given.
const DEFAULT_ORIGIN: &str = "default";

/// Arguments of `rumormq check`: the same settings as those of `rumormq run`.
#[derive(Debug, Args)]
pub(super) struct CheckArgs {
    /// Print the result in JSON
    #[arg(long)]
    json: bool,
    /// Also list the settings that have their defaults
    #[arg(long)]
    all: bool,
    /// Print a configuration file with every setting as a comment, with its default and its meaning
    #[arg(long)]
    print_default: bool,
    /// Also connect to the targets of the sinks; no row is written
    #[arg(long)]
    sinks: bool,
    #[command(flatten)]
    question: PermissionQuestion,
    #[command(flatten)]
    given: NodeConfigArgs,
}

/// The result in JSON.
#[derive(Serialize)]
struct ConfigCheckReport {
    /// Whether a node would start with this configuration and each rule can give a row, as far as that can be known.
    valid: bool,
    settings: Vec<SettingRow>,
    errors: Vec<String>,
}

/// A setting.
#[derive(Serialize)]
struct SettingRow {
    setting: String,
    /// The value; `None` if there is none. For a secret, the path of its file.
    value: Option<String>,
    from: String,
}

impl CheckArgs {
    pub(super) fn execute(self) -> Result<(), CommandFailure> {
        if self.print_default {
            return print(&default_file());
        }
        let _log = logging::init(&LevelFilter::WARN.into(), LogFormat::Text);
        self.given.warn_of_misspelled_env_vars();
        let resolution = self.given.explain();
        let mut errors: Vec<String> = resolution.errors.iter().map(ToString::to_string).collect();
        if errors.is_empty() {
            errors.extend(unusable_files(&resolution.config).iter().map(ToString::to_string));
        }
        if errors.is_empty()
            && let Some(permissions) = self.question.answer(&resolution)?
        {
            let verdict = self.question.verdict(&permissions);
            match self.json {
                true => print(&serde_json::to_string(&permissions).unwrap_or_default())?,
                false => print(&permissions::table(permissions))?,
            }
            return verdict;
        }
        if errors.is_empty() {
            errors.extend(resolution.config.data_dir.iter().flat_map(|path| find_data_dir_damage(path)));
        }
        if resolution.errors.is_empty() {
            errors.extend(resolution.config.never_matching_rule_warnings(&resolution.config));
        }
        if errors.is_empty() && self.sinks {
            errors.extend(probe_sink_targets(&resolution.config)?);
        }
        let warnings = if resolution.errors.is_empty() { resolution.config.doubts() } else { Vec::new() };
        warnings.iter().for_each(|advice| tracing::warn!("{advice}"));
        let report = ConfigCheckReport { valid: errors.is_empty(), settings: rows(&resolution), errors };
        if self.json {
            // The report has only texts, so it can always be written.
            print(&serde_json::to_string(&report).unwrap_or_default())?;
        } else if report.valid {
            print_verdict(report.settings, self.all, warnings.len())?;
        }
        if report.valid { Ok(()) } else { Err(CommandFailure::Usage(report.errors.join("\n"))) }
    }
}

/// Prints the settings that were given, or all, and then that a node can start with them.
fn print_verdict(mut settings: Vec<SettingRow>, all: bool, warnings: usize) -> Result<(), CommandFailure> {
    // The default directory follows from the other settings, so it is shown with them.
    settings
        .retain(|row| all || row.from != DEFAULT_ORIGIN || row.setting == "data_dir" && row.value.is_some());
    if !settings.is_empty() {
        let mut table = TextTable::new(&["SETTING", "VALUE", "FROM"]);
        for row in settings {
            table.push(vec![row.setting, row.value.unwrap_or_else(|| "-".to_owned()), row.from]);
        }
        print(&table.to_string())?;
    }
    let warned = match warnings {
        0 => String::new(),
        1 => ", with 1 warning".to_owned(),
        count => format!(", with {count} warnings"),
    };
    print(&format!(
        "The configuration is valid{warned}.{}",
        if all { "" } else { " --all also lists the defaults." }
    ))
}

/// Connects to the targets that the node would write to. Returns their failures.
fn probe_sink_targets(config: &Config) -> Result<Vec<String>, CommandFailure> {
    let own = config.sink.iter().filter(|sink| sink.is_written_directly_from(&config.site));
    let results = runtime()?.block_on(async { join_all(own.map(sink::test_target_connection)).await });
    Ok(results.into_iter().filter_map(Result::err).map(|failure| printable(&failure)).collect())
}

/// Reads all of a data directory, if it exists and no node uses it. Returns the damage that it has.
fn find_data_dir_damage(path: &Path) -> Vec<String> {
    match path.exists().then(|| store::check(path)) {
        None => Vec::new(),
        Some(Ok(checked)) if checked.damage.is_empty() => {
            tracing::info!(path = %path.display(), "the data directory has no damage");
            Vec::new()
        }
        Some(Ok(checked)) => checked.damage.iter().map(ToString::to_string).collect(),
        Some(Err(error @ (StoreError::InUse { .. } | StoreError::Io { .. }))) => {
            tracing::warn!(%error, "the data directory is not checked");
            Vec::new()
        }
        Some(Err(error)) => vec![error.to_string()],
    }
}

fn rows(resolution: &Resolution) -> Vec<SettingRow> {
    let of_setting = |setting: &Setting| SettingRow {
        setting: setting.key(),
        value: value(resolution, setting),
        from: name(&resolution.origin(setting)),
    };
    let mut rows: Vec<SettingRow> = SETTINGS.iter().map(of_setting).collect();
    if !resolution.config.cookies.is_empty() && !resolution.given.contains_key("cookie_file") {
        rows.push(SettingRow {
            setting: "cookie".to_owned(),
            value: Some(format!("{} of them, not shown", resolution.config.cookies.len())),
            from: format!("environment {}", Sources::COOKIE_VARIABLE),
        });
    }
    if resolution.config.stores_name_and_cookie() && resolution.config.cookies.is_empty() {
        let (setting, from) = ("cookie".to_owned(), "data directory".to_owned());
        rows.push(SettingRow { setting, value: Some("not shown".to_owned()), from });
    }
    if let Some(keys) = &resolution.config.jwt_key_file {
        let (setting, from) = ("keys for JWTs".to_owned(), "jwt_key_file".to_owned());
        rows.push(SettingRow { setting, value: Some(keys.to_string()), from });
    }
    rows.extend(resolution.lists.iter().map(|(name, place)| SettingRow {
        setting: format!("[[{name}]]"),
        value: Some("as the file says".to_owned()),
        from: place.to_string(),
    }));
    rows
}

fn value(resolution: &Resolution, setting: &Setting) -> Option<String> {
    let shown = match (setting.name, resolution.given.get(setting.name)) {
        ("node", _) if resolution.config.has_generated_name && resolution.config.node.is_none() => {
            "generated at the first start".to_owned()
        }
        ("node", _) => resolution.config.node_name().map(|name| name.to_string()).unwrap_or_default(),
        // The content of a file is not shown.
        (_, Some((_, text))) if setting.show(&resolution.config).is_empty() => text.clone(),
        _ => setting.show(&resolution.config),
    };
    (!shown.is_empty()).then_some(shown)
}

fn name(origin: &Origin) -> String {
    match origin {
        Origin::Flag(name) => format!("flag {name}"),
        Origin::Environment(name) => format!("environment {name}"),
        Origin::File { place, .. } => place.to_string(),
        Origin::Default { .. } => DEFAULT_ORIGIN.to_owned(),
        Origin::Field(name) => format!("field {name}"),
    }
}
