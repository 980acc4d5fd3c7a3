//! A setting: a field of [`Config`] that operators can read and change as text.

use std::ops::RangeInclusive;

use rumormq_machine::sensitive::Sensitive;
use rumormq_machine::unit::{UNLIMITED, Unit};
use strum::IntoStaticStr;

use super::Config;
use super::value::{NumericSettingValue, TextSettingValue};

/// A field of [`Config`] that an operator can set.
pub struct Setting {
    /// Its name in the file.
    pub name: &'static str,
    /// Its section in the file.
    pub section: Section,
    /// The placeholder for the value in help; empty for a switch, which needs no value.
    pub value_name: &'static str,
    /// A short description.
    pub help: &'static str,
    pub(super) field: SettingField,
}

/// A table in the TOML file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum Section {
    /// The part above all tables.
    #[strum(serialize = "")]
    Top,
    /// `[listen]`
    Listen,
    /// `[tls]`
    Tls,
    /// `[access]`
    Access,
    /// `[cluster]`
    Cluster,
    /// `[limits]`
    Limits,
    /// `[broker]`
    Broker,
}

/// The field of [`Config`], and how its value is written.
pub(super) enum SettingField {
    Text(fn(&mut Config) -> &mut dyn TextSettingValue),
    Number(fn(&mut Config) -> &mut dyn NumericSettingValue, Unit, RangeInclusive<u64>),
}

impl Setting {
    /// Returns the flag, with its dashes.
    pub fn flag(&self) -> String {
        format!("--{}", self.name.replace('_', "-"))
    }

    /// Returns the name of the environment variable.
    pub fn variable(&self) -> String {
        format!("RUMORMQ_{}", self.name.to_uppercase())
    }

    /// Returns the key with its section, in the words of operators.
    pub fn key(&self) -> String {
        self.section.key(self.name)
    }

    /// Returns whether it has several values, separated by commas.
    pub fn is_list(&self) -> bool {
        matches!(
            self.name,
            "join"
                | "trusted_proxies"
                | "ws_origins"
                | "authenticators"
                | "local_topics"
                | "preferred_networks"
                | "urgent"
                | "latest_only"
                | "secret_sources"
                | "http_trusted_proxies"
                | "http_roles"
        )
    }

    /// Returns whether its text is the path of a file with secrets, of which [`Config`] has only the content.
    pub(super) fn is_secret_file(&self) -> bool {
        matches!(self.name, "cookie_file" | "password_file" | "jwt_key_file" | "http_jwt_key_file")
            || self.name.ends_with("_token_file")
            || self.name.ends_with("_header_file")
    }

    /// Sets the field to the value of `text`. The error says what is wrong with the text.
    pub fn set(&self, config: &mut Config, text: &str) -> Result<(), String> {
        if self.name.ends_with("_file")
            && !text.contains('/')
            && Sensitive::new(text).without_credentials() != text
        {
            return Err("this is the secret itself, which other users could see here: save it in a file, and give that file's name".to_owned());
        }
        match &self.field {
            SettingField::Text(field) => field(config).read(text),
            SettingField::Number(field, unit, range) => {
                let value = unit
                    .parse(text)
                    .ok_or_else(|| format!("{text:?} is not {}", unit.expected_format_hint()))?;
                in_range(value, *unit, range)?;
                field(config).set(value);
                Ok(())
            }
        }
    }

    /// Returns the text that would set the field to its current value; empty if it has no value.
    pub fn show(&self, config: &Config) -> String {
        let mut config = config.clone();
        match &self.field {
            SettingField::Text(field) => field(&mut config).show(),
            SettingField::Number(field, unit, _) => unit.show(field(&mut config).value()),
        }
    }

    /// Returns whether two configurations agree on this setting. For a file, its content is compared.
    pub(super) fn is_same(&self, one: &Config, other: &Config) -> bool {
        let (mut one, mut other) = (one.clone(), other.clone());
        match &self.field {
            SettingField::Text(field) => field(&mut one).is_same(field(&mut other)),
            SettingField::Number(field, ..) => field(&mut one).is_same(field(&mut other)),
        }
    }

    /// Copies the setting from one configuration to another.
    pub(super) fn copy(&self, from: &Config, to: &mut Config) {
        let mut from = from.clone();
        match &self.field {
            SettingField::Text(field) => field(to).copy(field(&mut from)),
            SettingField::Number(field, ..) => field(to).copy(field(&mut from)),
        }
    }

    /// Returns the least and the greatest value of a number.
    pub(super) fn range(&self) -> Option<(String, String)> {
        match &self.field {
            SettingField::Text(_) => None,
            SettingField::Number(_, unit, range) => {
                Some((unit.show(*range.start()), unit.show(*range.end())))
            }
        }
    }

    /// Checks whether the field's number is in its range.
    pub(super) fn check(&self, config: &mut Config) -> Result<(), String> {
        match &self.field {
            SettingField::Text(_) => Ok(()),
            SettingField::Number(field, unit, range) => in_range(field(config).value(), *unit, range),
        }
    }
}

impl Section {
    /// All sections that are tables.
    pub(super) const TABLES: [Section; 6] =
        [Section::Listen, Section::Tls, Section::Access, Section::Cluster, Section::Limits, Section::Broker];

    /// Returns the section with this name.
    pub(super) fn named(name: &str) -> Option<Section> {
        Section::TABLES.into_iter().find(|section| section.name() == name)
    }

    /// Returns the name of the table; empty for the top.
    pub fn name(self) -> &'static str {
        self.into()
    }

    pub(super) fn key(self, name: &str) -> String {
        match self {
            Section::Top => name.to_owned(),
            _ => format!("[{}] {name}", self.name()),
        }
    }
}

fn in_range(value: u64, unit: Unit, range: &RangeInclusive<u64>) -> Result<(), String> {
    match range.contains(&value) {
        true => Ok(()),
        false if value > *range.end() && *range.end() == UNLIMITED as u64 => {
            Err(format!("{} is too large: for no limit, write \"unlimited\"", unit.show(value)))
        }
        false => Err(format!(
            "{} is not between {} and {}",
            unit.show(value),
            unit.show(*range.start()),
            unit.show(*range.end())
        )),
    }
}
