//! Reads the TOML file, which has settings in sections.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::{Path, PathBuf};

use rumormq_machine::text_file::{self, TextFileKind};
use toml::Spanned;
use toml::de::{DeString, DeTable, DeValue};

use super::element::{TomlElement, text_of};
use super::list::{TABLE_ARRAY_SPECS, TableArraySpec};
use super::not_toml::{find_other_broker_line, suggest_toml_fix};
use super::{Config, ConfigError, Origin, Place, SETTINGS, Section, Setting};

/// Most errors that are reported for a file that is not valid TOML.
const TOML_SYNTAX_ERRORS_MAX: usize = 20;
/// Number of wrong keys and tables after which the rest of a file is not read. Each costs a search for a similar name.
const WRONG_CONFIG_KEYS_MAX: usize = 100;

/// The values of a configuration file. Each is the text that a flag would have.
#[derive(Default)]
pub(super) struct ConfigFile {
    values: BTreeMap<&'static str, (Place, String)>,
    /// The positions of the tables in lists, with the names of the lists.
    pub(super) lists: Vec<(&'static str, Place)>,
    /// The names of the lists that lack a table, because it has an error.
    pub(super) incomplete: BTreeSet<&'static str>,
    /// All errors in the file.
    pub(super) errors: Vec<ConfigError>,
}

impl ConfigFile {
    /// Reads and parses the file. Adds the entries of its lists to those of `config`.
    pub(super) fn read(path: &Path, config: &mut Config) -> ConfigFile {
        match text_file::read(path, TextFileKind::CONFIGURATION) {
            Ok(content) => ConfigFile::parse(path, &content, config),
            Err(error) => {
                let unreadable = ConfigError::Unreadable { path: path.to_owned(), error };
                ConfigFile { errors: vec![unreadable], ..ConfigFile::default() }
            }
        }
    }

    /// Parses the content of the file at `path`.
    pub(super) fn parse(path: &Path, content: &str, config: &mut Config) -> ConfigFile {
        ConfigFile::parse_with_lists(path, content, config, |_| true)
    }

    /// Like [`ConfigFile::parse`], and reads the tables of only some lists. The others get only their places noted, so that
    /// no file is opened for them.
    pub(super) fn parse_with_lists(
        path: &Path,
        content: &str,
        config: &mut Config,
        reads_list: fn(&str) -> bool,
    ) -> ConfigFile {
        let line_ends = content.match_indices('\n').map(|(end, _)| end).collect();
        let parser =
            ConfigParser { path, content, line_ends, file: ConfigFile::default(), config, reads_list };
        parser.parse().detect_other_broker_format(path, content)
    }

    /// Replaces all errors by a single one if the file is a configuration of another broker.
    fn detect_other_broker_format(self, path: &Path, content: &str) -> ConfigFile {
        let other = if self.errors.is_empty() { None } else { find_other_broker_line(content) };
        let Some((index, broker)) = other else { return self };
        let place = Place { path: path.to_owned(), line: index + 1, column: 1 };
        let reason = format!(
            "it looks like a configuration of {broker}, whose settings have other names here: see docs/reference/coming-from.md"
        );
        ConfigFile { errors: vec![ConfigError::NotToml { place, reason }], ..ConfigFile::default() }
    }

    /// Returns the value and the position of a setting, if the file has it.
    pub(super) fn value(&self, setting: &Setting) -> Option<(Origin, String)> {
        let (place, value) = self.values.get(setting.name)?;
        Some((Origin::File { place: place.clone(), key: setting.key() }, value.clone()))
    }
}

/// The parser of the file at `path`.
struct ConfigParser<'a> {
    path: &'a Path,
    content: &'a str,
    /// The ends of the lines, so that a position is found without reading everything before it.
    line_ends: Vec<usize>,
    file: ConfigFile,
    config: &'a mut Config,
    reads_list: fn(&str) -> bool,
}

type TomlKey<'a> = Spanned<DeString<'a>>;

impl ConfigParser<'_> {
    fn parse(mut self) -> ConfigFile {
        let (table, errors) = DeTable::parse_recoverable(self.content);
        // The parser guesses after an error, and that would only cause more errors.
        if !errors.is_empty() {
            let mut blamed = BTreeSet::new();
            for error in errors.into_iter().take(TOML_SYNTAX_ERRORS_MAX) {
                let place = self.place(error.span().unwrap_or_default());
                // One mistake may break several rules.
                if blamed.insert(place.line) {
                    let line = self.content.lines().nth(place.line - 1).unwrap_or_default();
                    let reason = suggest_toml_fix(line).unwrap_or_else(|| one_line(error.message()));
                    self.file.errors.push(ConfigError::NotToml { place, reason });
                }
            }
            return self.file;
        }
        let mut entries: Vec<(TomlKey<'_>, TomlElement<'_>)> = table.into_inner().into_iter().collect();
        entries.sort_by_key(|(key, _)| key.span().start);
        for (key, value) in entries {
            if self.has_too_many_errors() {
                break;
            }
            self.read_entry(&key, value);
        }
        self.file
    }

    fn has_too_many_errors(&self) -> bool {
        self.file.errors.len() >= WRONG_CONFIG_KEYS_MAX
    }

    fn read_entry(&mut self, key: &TomlKey<'_>, value: TomlElement<'_>) {
        let name = key.get_ref().as_ref();
        let is_list =
            value.get_ref().as_array().is_some_and(|all| all.iter().any(|it| it.get_ref().is_table()));
        match (value.get_ref().as_table(), Section::named(name)) {
            (Some(table), Some(section)) => {
                for (key, value) in entries_in_file_order(table) {
                    if self.has_too_many_errors() {
                        break;
                    }
                    self.read_setting(section, key, value);
                }
            }
            (Some(_), None) => self.unknown_section(key),
            (None, _) if is_list => self.read_list(key, value),
            (None, _) => self.read_setting(Section::Top, key, &value),
        }
    }

    fn read_list(&mut self, key: &TomlKey<'_>, value: TomlElement<'_>) {
        let Some(list) = TABLE_ARRAY_SPECS.iter().find(|list| *list.name == **key.get_ref()) else {
            return self.unknown_section(key);
        };
        let DeValue::Array(tables) = value.into_inner() else { return };
        for (number, table) in (1..).zip(tables) {
            if self.has_too_many_errors() {
                break;
            }
            if !(self.reads_list)(list.name) {
                self.file.lists.push((list.name, self.place(table.span())));
                continue;
            }
            let unknown = self.unknown_keys(list, &table);
            if !unknown.is_empty() {
                self.file.incomplete.insert(list.name);
                self.file.errors.extend(unknown);
                continue;
            }
            let place = self.place(table.span());
            match (list.read)(self.config, table) {
                Ok(()) => self.file.lists.push((list.name, place)),
                Err(mistake) => {
                    let place = mistake.span.map_or(place, |span| self.place(span));
                    let origin = Origin::File { place, key: format!("[[{}]] number {number}", list.name) };
                    let reason = one_line(&mistake.reason);
                    self.file.incomplete.insert(list.name);
                    self.file.errors.push(ConfigError::Value { origin, reason });
                }
            }
        }
    }

    fn unknown_keys(&self, list: &TableArraySpec, table: &TomlElement<'_>) -> Vec<ConfigError> {
        let known = (list.keys)();
        let Some(table) = table.get_ref().as_table() else { return Vec::new() };
        let unknown = entries_in_file_order(table)
            .into_iter()
            .filter(|(key, _)| !known.contains(&key.get_ref().as_ref()));
        let blame = |(key, _): (&TomlKey<'_>, _)| {
            let nearest = known.iter().max_by_key(|known| similarity(key.get_ref(), known)).unwrap_or(&"");
            ConfigError::UnknownKey {
                place: self.place(key.span()),
                key: format!("[[{}]] {}", list.name, key.get_ref()),
                nearest: format!("[[{}]] {nearest}", list.name),
            }
        };
        unknown.take(WRONG_CONFIG_KEYS_MAX.saturating_sub(self.file.errors.len())).map(blame).collect()
    }

    fn read_setting(&mut self, section: Section, key: &TomlKey<'_>, value: &TomlElement<'_>) {
        let (name, place) = (key.get_ref().as_ref(), self.place(key.span()));
        let given = section.key(name);
        let Some(setting) = SETTINGS.iter().find(|setting| setting.name == name) else {
            let nearest = SETTINGS.iter().max_by_key(|setting| similarity(name, setting.name));
            let nearest = nearest.map(Setting::key).unwrap_or_default();
            return self.file.errors.push(ConfigError::UnknownKey { place, key: given, nearest });
        };
        if setting.section != section {
            let home = match setting.section {
                Section::Top => "at the top of the file, above all sections".to_owned(),
                section => format!("in section [{}]", section.name()),
            };
            return self.file.errors.push(ConfigError::WrongSection { place, key: given, home });
        }
        let place = self.place(value.span());
        match text_of(value) {
            Some(text) => {
                self.file.values.insert(setting.name, (place, text));
            }
            None => self.file.errors.push(ConfigError::Value {
                origin: Origin::File { place, key: setting.key() },
                reason: "a string, a number, a boolean or a list of strings is expected".to_owned(),
            }),
        }
    }

    fn unknown_section(&mut self, key: &TomlKey<'_>) {
        let name = key.get_ref().as_ref();
        let sections =
            Section::TABLES.iter().map(|section| (section.name(), format!("[{}]", section.name())));
        let lists = TABLE_ARRAY_SPECS.iter().map(|list| (list.name, format!("[[{}]]", list.name)));
        let nearest = sections.chain(lists).max_by_key(|(known, _)| similarity(name, known));
        self.file.errors.push(ConfigError::UnknownSection {
            place: self.place(key.span()),
            name: name.to_owned(),
            nearest: nearest.map(|(_, nearest)| nearest).unwrap_or_default(),
        });
    }

    fn place(&self, span: Range<usize>) -> Place {
        let lines_before = self.line_ends.partition_point(|&end| end < span.start);
        let start = lines_before.checked_sub(1).map_or(0, |last| self.line_ends[last] + 1);
        let before = self.content.get(start..span.start).or(self.content.get(start..)).unwrap_or_default();
        Place { path: PathBuf::from(self.path), line: lines_before + 1, column: before.chars().count() + 1 }
    }
}

/// Returns the entries in the order of the file. A table is sorted by its keys.
fn entries_in_file_order<'a, 'i>(table: &'a DeTable<'i>) -> Vec<(&'a TomlKey<'i>, &'a TomlElement<'i>)> {
    let mut entries: Vec<_> = table.iter().collect();
    entries.sort_by_key(|(key, _)| key.span().start);
    entries
}

fn one_line(message: &str) -> String {
    message.trim().replace('\n', "; ")
}

/// Returns the similarity of two names in millionths.
fn similarity(given: &str, known: &str) -> u32 {
    (strsim::jaro_winkler(given, known) * 1e6) as u32
}
