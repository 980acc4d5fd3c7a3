//! The named operators, with their API tokens, passwords and logins.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use parking_lot::RwLock;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use rumormq_gossip::Stamp;
use rumormq_machine::sensitive::Sensitive;
use serde::{Deserialize, Serialize};
use subtle::ConstantTimeEq;

use super::{OPERATOR_LOGIN_TTL_MS, OperatorLogin, OperatorRights, TeamEntry, entry};
use crate::password::file::{PasswordFile, UserVerifiers};
use crate::token_text::{digest, new_secret};

/// The beginning of the keys of operators.
pub const OPERATOR_KEY_PREFIX: &str = "operator/";
/// The beginning of the keys of operators' passwords.
pub const OPERATOR_PASSWORD_KEY_PREFIX: &str = "operator-password/";
/// The beginning of the keys of removed operators.
pub const OPERATOR_REMOVAL_KEY_PREFIX: &str = "operator-removal/";
/// The beginning of the keys of logouts.
pub const OPERATOR_LOGOUT_KEY_PREFIX: &str = "operator-logout/";
/// The beginning of an operator's API token. The name, a dot and the secret follow.
const OPERATOR_API_TOKEN_PREFIX: &str = "rumormq-operator.";

const OPERATORS_MAX: usize = 1000;
/// The longest name, in bytes.
const OPERATOR_NAME_LEN_MAX: usize = 200;
/// The characters of a name that are escaped in keys, API tokens and logins.
const OPERATOR_NAME_ESCAPED_CHARS: &AsciiSet =
    &NON_ALPHANUMERIC.remove(b'.').remove(b'_').remove(b'-').remove(b'+').remove(b'@');

/// The operators of a cluster. No other lock is taken under this one.
#[derive(Default)]
pub struct Operators(RwLock<OperatorRegistry>);

/// An operator, without its secrets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operator {
    /// The name, in lower case.
    pub name: String,
    /// A random text that tells the operator from earlier ones with this name.
    pub id: String,
    /// The rights.
    pub rights: OperatorRights,
    /// When the operator was added, in milliseconds since 1970.
    pub added_ms: u64,
    /// Whether the operator can log in with a password.
    pub has_password: bool,
}

/// The reason why the operators are not changed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum OperatorChangeError {
    /// The name is not valid.
    #[error(
        "an operator's name has 1 to {OPERATOR_NAME_LEN_MAX} bytes and no control character, is no credential, and does not begin with a parenthesis"
    )]
    Name,
    /// The hash of the password is not valid.
    #[error("the verifier is no hash of a password")]
    Verifier,
    /// The name is in use.
    #[error("there is such an operator: --replace gives it a new role and API token, and ends its password")]
    Exists,
    /// There is no such operator.
    #[error("there is no such operator: `rumormq operators list` has the names")]
    Unknown,
    /// The table is full.
    #[error("there can be {OPERATORS_MAX} operators: remove some, or use single sign-on")]
    Full,
    /// The machine has failed.
    #[error("{0}")]
    System(String),
}

/// All names in it are [`escape_operator_name`].
#[derive(Default)]
struct OperatorRegistry {
    records: BTreeMap<String, (OperatorRecord, Stamp)>,
    passwords: BTreeMap<String, OperatorPasswordRecord>,
    /// The name and the identifier of each removal.
    removals: BTreeSet<(String, String)>,
    logouts: BTreeSet<u64>,
}

#[derive(Clone, Serialize, Deserialize)]
struct OperatorRecord {
    id: String,
    #[serde(flatten)]
    rights: OperatorRights,
    token_digest: String,
    added_ms: u64,
    /// The removals of this name that the writing node has had.
    after: BTreeSet<String>,
}

/// A password has its own key. Otherwise its change on one side of a partition would undo a new role on the other side.
#[derive(Clone, Serialize, Deserialize)]
struct OperatorPasswordRecord {
    /// The identifier of the record to which it belongs.
    of: String,
    verifier: String,
    login_key: String,
}

/// An operator in a backup. It has no key for logins, so a backup lets nobody in.
#[derive(Serialize, Deserialize)]
struct BackedUpOperator {
    #[serde(flatten)]
    record: OperatorRecord,
    verifier: Option<String>,
}

impl Operators {
    /// The user in the file of [`Operators::prepare_login`]. A password file cannot have every name.
    pub const LOGIN_USER: &str = "operator";

    /// Returns whether an operator can have this name, or sign on with it. In the audit log, a parenthesis begins a caller without one.
    pub fn is_name(name: &str) -> bool {
        (1..=OPERATOR_NAME_LEN_MAX).contains(&name.len())
            && !name.starts_with('(')
            && !name.contains(char::is_control)
            && Sensitive::new(name).without_credentials() == name
    }

    /// Returns the operators, by name.
    pub fn list(&self) -> Vec<Operator> {
        let register = self.0.read();
        register.records.keys().filter_map(|name| register.operator(name)).collect()
    }

    /// Returns the operator with this name, in any letter case.
    pub fn find(&self, name: &str) -> Option<Operator> {
        self.0.read().operator(&escape_operator_name(name))
    }

    /// Returns the name in a text that has the form of an operator's API token.
    pub fn name_in_token(token: &str) -> Option<String> {
        let rest = token.strip_prefix(OPERATOR_API_TOKEN_PREFIX)?;
        Some(unescape_operator_name(rest.rsplit_once('.').map_or("", |(name, _)| name)))
    }

    /// Returns whether an operator has this name, or has had it. Any other text in place of a name may be a secret.
    pub fn has_had(&self, name: &str) -> bool {
        let (name, register) = (&escape_operator_name(name), self.0.read());
        register.records.contains_key(name) || register.removals_of(name).next().is_some()
    }

    /// Returns whether the cluster has an operator, or has had one.
    pub fn has_had_any(&self) -> bool {
        let register = self.0.read();
        !register.records.is_empty() || !register.removals.is_empty()
    }

    /// Returns the operator with this API token.
    pub fn with_token(&self, token: &str) -> Option<Operator> {
        let (name, register) = (&escape_operator_name(&Operators::name_in_token(token)?), self.0.read());
        let is_right =
            register.record(name)?.token_digest.as_bytes().ct_eq(digest(token.as_bytes()).as_bytes());
        register.operator(name).filter(|_| is_right.into())
    }

    /// Returns the operator of a login that has not ended.
    pub fn find_by_active_login(&self, text: &str, now_ms: u64) -> Option<(Operator, OperatorLogin)> {
        let register = self.0.read();
        let login = OperatorLogin::verified(text, |name| Some(&register.password(name)?.login_key))?;
        let is_open = now_ms < login.expires_ms && !register.logouts.contains(&login.id);
        Some((register.operator(&login.name).filter(|_| is_open)?, login))
    }

    /// Returns a file against which to check a password for this name, and a login for the case that the password is
    /// right. For a name without a password, the file has another operator, so that the check takes as long.
    pub fn prepare_login(&self, name: &str, now_ms: u64, id: u64) -> (PasswordFile, Option<String>) {
        let register = self.0.read();
        let name = &escape_operator_name(name);
        let own = register.password(name);
        let file = match own.or_else(|| register.passwords.values().next()) {
            Some(password) if own.is_some() => format!("{}:{}", Operators::LOGIN_USER, password.verifier),
            Some(decoy) => format!("(decoy):{}", decoy.verifier),
            None => String::new(),
        };
        let login = OperatorLogin { name: name.to_owned(), expires_ms: now_ms + OPERATOR_LOGIN_TTL_MS, id };
        (
            PasswordFile::parse(&file).unwrap_or_default(),
            own.map(|password| login.signed(&password.login_key)),
        )
    }

    /// Returns the API token of a new operator, and the entries that add it. `verifier` is the hash of its password.
    ///
    /// # Errors
    /// The operator is not valid, or exists and is not to be replaced, or there are too many.
    pub fn add(
        &self,
        name: &str,
        (rights, verifier): (OperatorRights, Option<String>),
        replaces: bool,
        now_ms: u64,
    ) -> Result<(String, Vec<TeamEntry>), OperatorChangeError> {
        if !Operators::is_name(name) {
            return Err(OperatorChangeError::Name);
        }
        if !replaces && self.find(name).is_some() {
            return Err(OperatorChangeError::Exists);
        }
        let name = escape_operator_name(name);
        let token = format!("{OPERATOR_API_TOKEN_PREFIX}{name}.{}", generate_operator_secret()?);
        let (id, token_digest) = (new_id()?, digest(token.as_bytes()));
        let record = OperatorRecord { id, rights, token_digest, added_ms: now_ms, after: BTreeSet::new() };
        Ok((token, self.0.read().entries(&name, record, verifier)?))
    }

    /// Checks a password that an operator is to have.
    ///
    /// # Errors
    /// It is too short or too long.
    pub fn check_password_length(password: &str) -> Result<(), &'static str> {
        let fits = (8..=200).contains(&password.chars().count());
        if fits { Ok(()) } else { Err("an operator's password has 8 to 200 characters") }
    }

    /// Returns the entry that gives an operator another password, and so ends its logins.
    ///
    /// # Errors
    /// There is no such operator, or the hash is not valid.
    pub fn set_password(&self, name: &str, verifier: String) -> Result<TeamEntry, OperatorChangeError> {
        password_entry(
            &escape_operator_name(name),
            self.find(name).ok_or(OperatorChangeError::Unknown)?.id,
            verifier,
        )
    }

    /// Returns the entries that remove an operator.
    ///
    /// # Errors
    /// There is no such operator.
    pub fn remove(&self, name: &str) -> Result<Vec<TeamEntry>, OperatorChangeError> {
        let name = escape_operator_name(&self.find(name).ok_or(OperatorChangeError::Unknown)?.name);
        let withdrawn = [OPERATOR_KEY_PREFIX, OPERATOR_PASSWORD_KEY_PREFIX]
            .map(|prefix| (format!("{prefix}{name}"), Vec::new()));
        Ok([entry(format!("{OPERATOR_REMOVAL_KEY_PREFIX}{name}/{}", new_id()?), &true)]
            .into_iter()
            .chain(withdrawn)
            .collect())
    }

    /// Returns the entry that ends a login.
    pub fn log_out(login: &OperatorLogin) -> TeamEntry {
        entry(format!("{OPERATOR_LOGOUT_KEY_PREFIX}{:x}", login.id), &login.expires_ms)
    }

    /// Returns the value of the key `operator/NAME` for a backup.
    pub fn backup_json_of(&self, key: &str) -> Option<String> {
        let (name, register) = (key.strip_prefix(OPERATOR_KEY_PREFIX)?, self.0.read());
        let verifier = register.password(name).map(|password| password.verifier.clone());
        serde_json::to_string(&BackedUpOperator { record: register.record(name)?.clone(), verifier }).ok()
    }

    /// Returns the entries that take an operator back from a backup, or `None` for any other key. There are none if an
    /// operator has that name, or was removed after the backup.
    pub fn restore(&self, key: &str, value: &str) -> Option<Result<Vec<TeamEntry>, OperatorChangeError>> {
        let (name, BackedUpOperator { record, verifier }) =
            (key.strip_prefix(OPERATOR_KEY_PREFIX)?, serde_json::from_str(value).ok()?);
        let register = self.0.read();
        let is_outdated = register.records.contains_key(name)
            || register.removals_of(name).any(|it| !record.after.contains(it));
        Some(if is_outdated { Ok(Vec::new()) } else { register.entries(name, record, verifier) })
    }

    pub(super) fn show(&self, key: &str, value: &[u8], stamp: Stamp) -> Option<u64> {
        if let Some(name) = key.strip_prefix(OPERATOR_KEY_PREFIX) {
            let records = &mut self.0.write().records;
            records.remove(name);
            records.insert(name.to_owned(), (serde_json::from_slice(value).ok()?, stamp));
        } else if let Some(name) = key.strip_prefix(OPERATOR_PASSWORD_KEY_PREFIX) {
            let passwords = &mut self.0.write().passwords;
            passwords.remove(name);
            passwords.insert(name.to_owned(), serde_json::from_slice(value).ok()?);
        } else if let Some((name, id)) =
            key.strip_prefix(OPERATOR_REMOVAL_KEY_PREFIX).and_then(|rest| rest.split_once('/'))
        {
            let (removals, removal) = (&mut self.0.write().removals, (name.to_owned(), id.to_owned()));
            removals.remove(&removal);
            removals.extend((!value.is_empty()).then_some(removal));
        } else if let Some(id) = key.strip_prefix(OPERATOR_LOGOUT_KEY_PREFIX) {
            let (logouts, id) = (&mut self.0.write().logouts, u64::from_str_radix(id, 16).ok()?);
            logouts.remove(&id);
            return serde_json::from_slice(value).ok().inspect(|_| _ = logouts.insert(id));
        }
        None
    }

    /// Returns the records that a removal has voided.
    pub(super) fn records_voided_by_removal(&self) -> Vec<(String, Stamp)> {
        let register = self.0.read();
        let void = register.records.iter().filter(|(name, _)| register.record(name).is_none());
        void.map(|(name, (_, stamp))| (format!("{OPERATOR_KEY_PREFIX}{name}"), *stamp)).collect()
    }
}

impl OperatorRegistry {
    fn removals_of<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a String> {
        self.removals
            .range((name.to_owned(), String::new())..)
            .map_while(move |(of, id)| (of == name).then_some(id))
    }

    /// Returns the record of a name, unless it is void.
    fn record(&self, name: &str) -> Option<&OperatorRecord> {
        let (record, _) = self.records.get(name)?;
        self.removals_of(name).all(|removal| record.after.contains(removal)).then_some(record)
    }

    fn password(&self, name: &str) -> Option<&OperatorPasswordRecord> {
        let record = self.record(name)?;
        self.passwords.get(name).filter(|password| password.of == record.id)
    }

    fn operator(&self, name: &str) -> Option<Operator> {
        let OperatorRecord { id, rights, added_ms, .. } = self.record(name)?.clone();
        Some(Operator {
            name: unescape_operator_name(name),
            id,
            rights,
            added_ms,
            has_password: self.password(name).is_some(),
        })
    }

    fn entries(
        &self,
        name: &str,
        record: OperatorRecord,
        verifier: Option<String>,
    ) -> Result<Vec<TeamEntry>, OperatorChangeError> {
        if name.is_empty() || escape_operator_name(&unescape_operator_name(name)) != name {
            return Err(OperatorChangeError::Name);
        }
        if self.records.len() >= OPERATORS_MAX && !self.records.contains_key(name) {
            return Err(OperatorChangeError::Full);
        }
        let password =
            verifier.map(|verifier| password_entry(name, record.id.clone(), verifier)).transpose()?;
        let record = OperatorRecord {
            after: self.removals_of(name).chain(&record.after).cloned().collect(),
            ..record
        };
        Ok(password.into_iter().chain([entry(format!("{OPERATOR_KEY_PREFIX}{name}"), &record)]).collect())
    }
}

fn password_entry(name: &str, of: String, verifier: String) -> Result<TeamEntry, OperatorChangeError> {
    let user = UserVerifiers::parse(name, std::slice::from_ref(&verifier));
    user.ok().and_then(|user| user.password).ok_or(OperatorChangeError::Verifier)?;
    Ok(entry(
        format!("{OPERATOR_PASSWORD_KEY_PREFIX}{name}"),
        &OperatorPasswordRecord { of, verifier, login_key: generate_operator_secret()? },
    ))
}

/// Returns a name as keys, API tokens and logins have it: `CORP\Ann` is `corp%5Cann`.
fn escape_operator_name(name: &str) -> String {
    utf8_percent_encode(&name.to_ascii_lowercase(), OPERATOR_NAME_ESCAPED_CHARS).to_string()
}

fn unescape_operator_name(name: &str) -> String {
    percent_decode_str(name).decode_utf8_lossy().into_owned()
}

fn generate_operator_secret() -> Result<String, OperatorChangeError> {
    new_secret().map_err(OperatorChangeError::System)
}

fn new_id() -> Result<String, OperatorChangeError> {
    Ok(generate_operator_secret()?[..11].to_owned())
}

impl fmt::Debug for Operators {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Operators").finish_non_exhaustive()
    }
}
