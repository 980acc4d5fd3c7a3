//! Finds the users and the access rules of a listener, in files and in plug-ins.

use std::collections::HashMap;
use std::path::Path;
use std::rc::Rc;

use rumormq_access::acl::Acl;
use rumormq_machine::text_file::TextFileKind;

use super::dynamic_security;
use super::files::{self, RewrittenFile};
use super::lines::{ConfLine, ConfLines};
use super::listeners::ListenerSkipReason;
use super::output::MosquittoImportOutput;
use super::parts::is_plugin_loaded_by;
use crate::cli::failure::CommandFailure;

/// The content of a password file or an ACL file, with the line that has named it.
pub(super) type ReferencedFile = (ConfLine, Rc<str>);

/// The means by which a listener decides about its clients.
#[derive(Clone, Default)]
pub(super) struct ListenerAuthConfig {
    pub users: Option<ReferencedFile>,
    pub acl: Option<ReferencedFile>,
    /// The line of a plug-in that may decide anything.
    pub unknown: Option<ConfLine>,
}

/// The plug-ins that come with Mosquitto and have a counterpart.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MosquittoPluginKind {
    DynamicSecurity,
    PasswordFile,
    AclFile,
    SparkplugAware,
    PersistSqlite,
}

/// All plug-ins, and the files that were read.
pub(super) struct AuthPluginsAndFiles {
    plugins: Vec<(ConfLine, ConfLines)>,
    /// By the places of their lines. Many listeners may have the same large file.
    read: HashMap<String, ListenerAuthConfig>,
}

impl MosquittoPluginKind {
    /// Returns the kind of the plug-in that a line loads, by the name of its file.
    pub fn of(load: &ConfLine) -> Option<MosquittoPluginKind> {
        let path = load.before_comment().unwrap_or(&load.value);
        let name = path.rsplit(['/', '\\', ' ']).next()?.split('.').next()?;
        match name.strip_prefix("mosquitto_")? {
            "dynamic_security" => Some(MosquittoPluginKind::DynamicSecurity),
            "password_file" => Some(MosquittoPluginKind::PasswordFile),
            "acl_file" => Some(MosquittoPluginKind::AclFile),
            "sparkplug_aware" => Some(MosquittoPluginKind::SparkplugAware),
            "persist_sqlite" => Some(MosquittoPluginKind::PersistSqlite),
            _ => None,
        }
    }
}

impl AuthPluginsAndFiles {
    pub fn new(plugins: Vec<(ConfLine, ConfLines)>) -> AuthPluginsAndFiles {
        AuthPluginsAndFiles { plugins, read: HashMap::new() }
    }

    /// Takes the lines of a listener that name files and plug-ins.
    pub fn take_listener_auth(
        &mut self,
        lines: &mut ConfLines,
        to: &mut MosquittoImportOutput,
    ) -> Result<ListenerAuthConfig, ListenerSkipReason> {
        let files = ["password_file", "acl_file"].map(|key| lines.take(key)).into_iter().flatten();
        let plugins =
            ["global_plugin", "plugin", "plugin_use"].map(|key| lines.take_all(key)).into_iter().flatten();
        let (mut all, mut has_roles) = (ListenerAuthConfig::default(), false);
        for line in plugins.chain(files) {
            // Mosquitto asks plug-ins first, and dynamic security decides about all that its users do.
            if has_roles && line.key.ends_with("_file") {
                to.note(&line, "it is left out beside dynamic security: add its users with `rumormq users add`, and give them rules");
                continue;
            }
            let ListenerAuthConfig { users, acl, unknown } = self.auth_of_line(&line, to)?;
            if all.users.is_some() && users.is_some() || all.acl.is_some() && acl.is_some() {
                return Err(ListenerSkipReason::Line(
                    Box::new(line),
                    "its users or rules cannot be combined with those of a plug-in: remove one of the two",
                ));
            }
            // The files for all listeners come before a plug-in that one listener uses, and may deny what that allows.
            has_roles |= users.is_some() && acl.is_some() && line.key != "plugin_use";
            all = ListenerAuthConfig {
                users: all.users.or(users),
                acl: all.acl.or(acl),
                unknown: all.unknown.or(unknown),
            };
        }
        Ok(all)
    }

    /// Names the plug-ins and options that no listener has taken.
    pub fn leave_out(self, to: &mut MosquittoImportOutput) {
        for (load, options) in self.plugins {
            match (self.read.contains_key(&load.to_string()), MosquittoPluginKind::of(&load)) {
                (_, Some(MosquittoPluginKind::PersistSqlite)) | (true, None) => {}
                (true, Some(_)) => to.leave_out(options),
                (false, _) => to.note(&load, "it is left out with its options: no listener here uses it"),
            }
        }
    }

    fn auth_of_line(
        &mut self,
        line: &ConfLine,
        to: &mut MosquittoImportOutput,
    ) -> Result<ListenerAuthConfig, CommandFailure> {
        let plugin = self.plugins.iter_mut().find(|(load, _)| is_plugin_loaded_by(line, load));
        let place = plugin.as_ref().map_or(line, |(load, _)| load).to_string();
        if let Some(guards) = self.read.get(&place) {
            return Ok(guards.clone());
        }
        let guards = match (plugin, &*line.key) {
            (Some((load, options)), _) => import_auth_plugin(load, options, to)?,
            (None, "password_file") => import_password_file(line.clone(), to)?,
            (None, "acl_file") => import_acl_file(line.clone(), to)?,
            (None, _) => return Err(line.error("no plugin_load has this name")),
        };
        Ok(self.read.entry(place).or_insert(guards).clone())
    }
}

fn import_auth_plugin(
    load: &ConfLine,
    options: &mut ConfLines,
    to: &mut MosquittoImportOutput,
) -> Result<ListenerAuthConfig, CommandFailure> {
    let mut option = |key: &str| options.take(key).ok_or_else(|| load.error(&format!("it needs {key}")));
    match MosquittoPluginKind::of(load) {
        Some(MosquittoPluginKind::PasswordFile) => {
            import_password_file(option("plugin_opt_password_file")?, to)
        }
        Some(MosquittoPluginKind::AclFile) => import_acl_file(option("plugin_opt_acl_file")?, to),
        Some(MosquittoPluginKind::DynamicSecurity) => {
            let line = option("plugin_opt_config_file")?;
            let (path, text) = to.read(&line, TextFileKind::DYNAMIC_SECURITY)?;
            let translated = dynamic_security::translate_dynamic_security(&text)
                .map_err(|reason| line.error(&format!("{}: {reason}", path.display())))?;
            translated.notes.iter().for_each(|note| to.note(&line, note));
            Ok(ListenerAuthConfig {
                users: Some((line.clone(), translated.users.into())),
                acl: Some((line, translated.acl.into())),
                unknown: None,
            })
        }
        Some(MosquittoPluginKind::SparkplugAware) => {
            to.set("broker", "sparkplug_aware", true);
            Ok(ListenerAuthConfig::default())
        }
        Some(MosquittoPluginKind::PersistSqlite) => Ok(ListenerAuthConfig::default()),
        None => Ok(ListenerAuthConfig { unknown: Some(load.clone()), ..ListenerAuthConfig::default() }),
    }
}

fn import_password_file(
    line: ConfLine,
    to: &mut MosquittoImportOutput,
) -> Result<ListenerAuthConfig, CommandFailure> {
    let (path, text) = to.read(&line, TextFileKind::PASSWORDS)?;
    let text = report_notes_and_take_text(files::rewrite_password_file(&text), &path, to);
    if text.is_empty() {
        to.note(&line, "it has no user that can connect: `rumormq users add NAME` adds one");
    }
    Ok(ListenerAuthConfig { users: Some((line, text.into())), ..ListenerAuthConfig::default() })
}

fn import_acl_file(
    line: ConfLine,
    to: &mut MosquittoImportOutput,
) -> Result<ListenerAuthConfig, CommandFailure> {
    let (path, text) = to.read(&line, TextFileKind::ACL)?;
    let text = report_notes_and_take_text(files::acl(&text), &path, to);
    Acl::parse(&text).map_err(|error| line.error(&format!("{}: {error}", path.display())))?;
    let ordered = files::reorder_acl_like_mosquitto(&text).inspect(|_| {
        to.note(&line, "the rules are sorted for `order first-match`, so that a user's own rule still beats a pattern that denies");
    });
    Ok(ListenerAuthConfig {
        acl: Some((line, ordered.unwrap_or(text).into())),
        ..ListenerAuthConfig::default()
    })
}

fn report_notes_and_take_text(file: RewrittenFile, path: &Path, to: &mut MosquittoImportOutput) -> String {
    file.notes.iter().for_each(|(number, note)| to.say(format_args!("{}:{number}: {note}", path.display())));
    file.text
}
