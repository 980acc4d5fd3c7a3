//! The default configuration file: every setting as a comment, with its default and its meaning.
//!
//! The texts are the documentation of the fields, which is read from the source code. So there is one place to write
//! them.

use std::fmt::Write;

use super::list::TABLE_ARRAY_SPECS;
use super::{Config, SETTINGS, Section, Setting};

/// The source files that declare the fields of the settings.
const SETTINGS_SOURCE_FILES: [&str; 5] = [
    include_str!("mod.rs"),
    include_str!("../broker/settings/limits.rs"),
    include_str!("../broker/settings/extras.rs"),
    include_str!("../broker/settings/capabilities.rs"),
    rumormq_session::LIMITS_SOURCE,
];

const DEFAULT_CONFIG_HEADER: [&str; 3] = [
    "The settings of a RumorMQ node, each with its default.",
    "Lines that begin with a # and a space are comments. To change a setting, remove the # in front of its name and write \
     another value; an empty string counts as not set. Each setting is also a flag (--max-packet-size) and an environment \
     variable (RUMORMQ_MAX_PACKET_SIZE): a flag overrides the environment, which overrides this file. `rumormq check --config FILE` \
     prints the resulting values.",
    "Sizes are written as 65536, \"64KiB\" or \"1MiB\", durations as \"500ms\", \"10s\", \"5m\", \"2h\" or \"7d\".",
];

const CONFIG_COMMENT_WIDTH: usize = 120;

/// Returns the text of the file.
pub fn default_file() -> String {
    let mut file = String::new();
    DEFAULT_CONFIG_HEADER.iter().for_each(|paragraph| append_wrapped_comment(&mut file, paragraph));
    let mut section = Section::Top;
    for setting in SETTINGS {
        if setting.section != section {
            section = setting.section;
            file += &format!("\n[{}]\n", section.name());
        }
        file += "\n";
        append_wrapped_comment(&mut file, &description(setting));
        // Writing to a string does not fail.
        let _ = writeln!(file, "#{} = {}", setting.name, value(setting));
    }
    file += "\n";
    append_wrapped_comment(
        &mut file,
        "Lists of tables follow below all sections. By default there are none: see docs/reference/clients.md, docs/reference/extensions.md, \
         docs/reference/bridges.md, docs/reference/rules.md and docs/reference/sinks.md.",
    );
    for list in TABLE_ARRAY_SPECS {
        append_wrapped_comment(
            &mut file,
            &format!("[[{}]] with the keys {}.", list.name, (list.keys)().join(", ")),
        );
        for line in list.example {
            file += &format!("#     {line}\n");
        }
    }
    file
}

/// Returns the description of a setting, with its range.
fn description(setting: &Setting) -> String {
    match setting.range() {
        Some((least, greatest)) => format!("{} From {least} to {greatest}.", documentation(setting.name)),
        None => documentation(setting.name),
    }
}

/// Returns the documentation of the field that the setting fills, adapted for readers of the file.
pub(super) fn documentation(setting: &str) -> String {
    let field = match setting {
        // These fields hold the content of the file.
        "cookie_file" => "cookies",
        "edge_token_file" => "edge_token",
        "http_token_file" => "http_token",
        "http_read_token_file" => "http_read_token",
        name => name,
    };
    let declaration = format!("    pub {field}: ");
    let lines = SETTINGS_SOURCE_FILES.iter().find_map(|source| {
        let (before, _) = source.split_once(&declaration)?;
        let above: Vec<&str> =
            before.lines().rev().map_while(|line| line.trim().strip_prefix("///")).collect();
        Some(above.into_iter().rev().map(str::trim).collect::<Vec<_>>().join(" "))
    });
    lines.unwrap_or_default().replace("[`", "`").replace("`]", "`").replace("None: ", "Not set: ")
}

/// Returns the default value in TOML.
fn value(setting: &Setting) -> String {
    let text = setting.show(&Config::default());
    let is_bare = text.parse::<f64>().is_ok() || text.parse::<bool>().is_ok();
    match () {
        () if setting.is_list() && text.is_empty() => "[]".to_owned(),
        () if is_bare => text,
        () => format!("{text:?}"),
    }
}

/// Adds a comment, wrapped to the width of the file.
fn append_wrapped_comment(file: &mut String, words: &str) {
    let mut line = "#".to_owned();
    for word in words.split_whitespace() {
        if line.len() + 1 + word.len() > CONFIG_COMMENT_WIDTH {
            *file += &line;
            *file += "\n";
            line = "#".to_owned();
        }
        line += " ";
        line += word;
    }
    *file += &line;
    *file += "\n";
}
