//! The password file: the users that may connect, and the verifiers of their passwords.

use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;

use super::PasswordVerifier;
use super::hash::InvalidVerifier;
use super::scram::{
    NEW_SCRAM_VERIFIER_ITERATIONS, SALT_LEN, SCRAM_KEY_LEN, ScramVerifier, hash, hmac_sha256,
};

/// The users that may connect. Each line is `NAME:VERIFIER`. The verifier is a hash (see
/// [`password_hash`](super::hash)) or a SCRAM verifier (see [`ScramVerifier`]); a user may have one of each.
/// Blank lines and lines that begin with `#` are ignored.
#[derive(Default)]
pub struct PasswordFile {
    users: HashMap<Arc<str>, Arc<UserVerifiers>>,
    /// The names of the users that have a password hash.
    with_password: Vec<Arc<str>>,
    /// The hash of the whole file. It is the same on all nodes that have the file, and unknown to others.
    hash: [u8; SCRAM_KEY_LEN],
    /// The hash of the file and of the users that were added since.
    fingerprint: [u8; SCRAM_KEY_LEN],
    /// The first SCRAM verifier. Decoys look like it.
    model: Option<ScramVerifier>,
}

/// The verifiers of a user, at least one. It is small, because a file may have millions of users.
#[derive(Debug, Default)]
pub struct UserVerifiers {
    /// For a user name and password.
    pub password: Option<PasswordVerifier>,
    /// For the exchange that does not reveal the password.
    pub scram: Option<Box<ScramVerifier>>,
}

/// An error in a password file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {fault}")]
pub struct PasswordFileError {
    /// The line, counted from 1.
    pub line: usize,
    /// The error in that line.
    pub fault: PasswordLineError,
}

/// An error in a line.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasswordLineError {
    /// The line is not an entry.
    #[error("a line is NAME:VERIFIER, as `rumormq passwd FILE NAME` writes it")]
    NoEntry,
    /// The user name is not valid.
    #[error(transparent)]
    Name(#[from] InvalidUserName),
    /// The verifier is of an unknown kind, or broken.
    #[error("user {name:?}: {error}; write it again with `rumormq passwd FILE {name}`")]
    Verifier {
        /// The name of the user.
        name: String,
        /// The error.
        error: InvalidVerifier,
    },
    /// A user has two verifiers of the same kind.
    #[error("user {0:?} has a password on an earlier line already")]
    Repeated(String),
}

/// The text is not a valid user name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "{0:?} is no user name: one has 1 to 255 bytes, none of them a colon or a control character, and does not begin with #, nor begin or end with a blank"
)]
pub struct InvalidUserName(String);

impl PasswordFile {
    /// Parses the content of a password file.
    pub fn parse(content: &str) -> Result<PasswordFile, PasswordFileError> {
        let mut users = HashMap::new();
        for (index, line) in content.lines().enumerate() {
            let line = line.trim();
            if !line.is_empty() && !line.starts_with('#') {
                add_user_from_line(&mut users, line)
                    .map_err(|fault| PasswordFileError { line: index + 1, fault })?;
            }
        }
        let hash = hash(content.as_bytes());
        let file = PasswordFile { users, hash, fingerprint: hash, ..PasswordFile::default() };
        Ok(file.with_users(std::iter::empty()))
    }

    /// Returns the users of this file together with others, which replace those with the same names. `version`
    /// distinguishes these others from former ones.
    pub fn joined_by(&self, others: &HashMap<Arc<str>, Arc<UserVerifiers>>, version: u64) -> PasswordFile {
        // The names and salts of decoys must be unknown to others, and an empty file has no secret.
        let first = others.iter().min_by_key(|(name, _)| *name).filter(|_| self.users.is_empty());
        let secret = first.map_or(self.hash, |(_, user)| hash(user.secret_from_verifiers().as_bytes()));
        let joined = PasswordFile {
            users: self.users.clone(),
            hash: secret,
            fingerprint: hmac_sha256(&self.hash, &version.to_le_bytes()),
            ..PasswordFile::default()
        };
        joined.with_users(others.iter().map(|(name, user)| (name.clone(), user.clone())))
    }

    fn with_users(mut self, users: impl Iterator<Item = (Arc<str>, Arc<UserVerifiers>)>) -> PasswordFile {
        self.users.extend(users);
        // Nodes with the same users choose the same decoys.
        let mut names: Vec<&Arc<str>> = self.users.keys().collect();
        names.sort_unstable();
        let has_password = |name: &&&Arc<str>| self.users.get(**name).is_some_and(|it| it.password.is_some());
        self.with_password = names.iter().filter(has_password).map(|name| (*name).clone()).collect();
        let mut models = names.iter().filter_map(|name| self.users.get(*name)?.scram.as_deref());
        self.model = models.next().cloned();
        self
    }

    /// Returns whether there are no users.
    pub fn is_empty(&self) -> bool {
        self.users.is_empty()
    }

    /// Returns the name and the verifiers of a user.
    pub fn user(&self, name: &str) -> Option<(&Arc<str>, &Arc<UserVerifiers>)> {
        self.users.get_key_value(name)
    }

    /// Returns the names of the users, in no order.
    pub fn names(&self) -> impl Iterator<Item = &Arc<str>> {
        self.users.keys()
    }

    /// Returns what distinguishes these users from former ones. It is unknown outside of the cluster.
    pub fn fingerprint(&self) -> &[u8; SCRAM_KEY_LEN] {
        &self.fingerprint
    }

    /// Returns whether any user has a SCRAM verifier.
    pub fn has_scram(&self) -> bool {
        self.model.is_some()
    }

    /// Returns the password of some user, to be checked for a user that does not exist. Some hashes are more expensive
    /// than others, so each name always gets the same one. Then the time of the check does not reveal which users
    /// exist.
    pub fn decoy_password(&self, name: &str) -> Option<&PasswordVerifier> {
        let [a, b, c, d, ..] = hmac_sha256(&self.hash, name.as_bytes());
        let at = u32::from_le_bytes([a, b, c, d]) as usize % self.with_password.len().max(1);
        self.users.get(self.with_password.get(at)?)?.password.as_ref()
    }

    /// Returns a SCRAM verifier that no password fits, for a user that does not exist. Each name always gets the same
    /// one, so that the verifier does not reveal which users exist.
    pub fn decoy(&self, name: &str) -> ScramVerifier {
        let (iterations, salt_len) = self
            .model
            .as_ref()
            .map_or((NEW_SCRAM_VERIFIER_ITERATIONS, SALT_LEN), |model| (model.iterations, model.salt.len()));
        let mut salt = hmac_sha256(&self.hash, name.as_bytes()).to_vec();
        salt.resize(salt_len, 0);
        let key = hmac_sha256(&self.hash, &salt);
        ScramVerifier { iterations, salt, stored_key: key, server_key: key }
    }

    /// Copies the remembered digests of `former` for all users whose passwords are unchanged.
    pub(crate) fn remember(&self, former: &PasswordFile) {
        for (name, user) in &self.users {
            let former = former.users.get(name).and_then(|user| user.password.as_ref());
            if let (Some(password), Some(former)) = (&user.password, former) {
                password.remember(former);
            }
        }
    }
}

impl UserVerifiers {
    /// Returns the user with these verifiers.
    ///
    /// # Errors
    /// A name or a verifier would be refused in a password file.
    pub fn parse(name: &str, verifiers: &[String]) -> Result<UserVerifiers, PasswordLineError> {
        check_name(name)?;
        let mut users = HashMap::new();
        for verifier in verifiers {
            add_user_from_line(&mut users, &format!("{name}:{verifier}"))?;
        }
        users.remove(name).and_then(Arc::into_inner).ok_or(PasswordLineError::NoEntry)
    }

    /// Returns the verifiers as a password file has them.
    pub fn verifiers(&self) -> Vec<String> {
        let password = self.password.as_ref().map(PasswordVerifier::to_string);
        password.into_iter().chain(self.scram.as_deref().map(ScramVerifier::to_string)).collect()
    }

    /// Returns a text that nobody knows who has not seen the verifiers.
    fn secret_from_verifiers(&self) -> String {
        self.verifiers().into_iter().next().unwrap_or_default()
    }
}

fn add_user_from_line(
    users: &mut HashMap<Arc<str>, Arc<UserVerifiers>>,
    line: &str,
) -> Result<(), PasswordLineError> {
    let (name, verifier) = line.split_once(':').ok_or(PasswordLineError::NoEntry)?;
    check_name(name)?;
    let broken = |error| PasswordLineError::Verifier { name: name.to_owned(), error };
    // A user is shared only after the whole file is read.
    let user = Arc::get_mut(users.entry(name.into()).or_default()).ok_or(PasswordLineError::NoEntry)?;
    let taken = if ScramVerifier::is_meant(verifier) {
        user.scram.replace(Box::new(verifier.parse().map_err(broken)?)).is_some()
    } else {
        user.password.replace(verifier.parse().map_err(broken)?).is_some()
    };
    if taken { Err(PasswordLineError::Repeated(name.to_owned())) } else { Ok(()) }
}

/// Replaces the lines of a user in a password file by these verifiers, at the position of the first line, or at the end
/// for a new user. Without verifiers the user is removed. Everything else stays unchanged. Returns `None` if there is
/// no such user to remove.
pub fn replace_user_verifiers(
    content: &str,
    name: &str,
    verifiers: &[String],
) -> Result<Option<String>, InvalidUserName> {
    check_name(name)?;
    let end = if content.lines().next().is_some_and(|line| content[line.len()..].starts_with('\r')) {
        "\r\n"
    } else {
        "\n"
    };
    let mut new: String = verifiers.iter().map(|verifier| format!("{name}:{verifier}{end}")).collect();
    let mut edited = String::with_capacity(content.len() + new.len() + end.len());
    let mut is_known = false;
    for line in content.split_inclusive('\n') {
        if line.trim().split_once(':').is_some_and(|(other, _)| other == name) {
            is_known = true;
            edited.push_str(&std::mem::take(&mut new));
        } else {
            edited.push_str(line);
        }
    }
    if verifiers.is_empty() && !is_known {
        return Ok(None);
    }
    if !new.is_empty() && !edited.is_empty() && !edited.ends_with('\n') {
        edited.push_str(end);
    }
    edited.push_str(&new);
    Ok(Some(edited))
}

/// Checks whether this can be a password file, even if some of its passwords are not usable: each line is
/// `NAME:VERIFIER` without further fields, unlike `/etc/passwd`.
pub fn check_password_file_format(content: &str) -> Result<(), PasswordFileError> {
    for (index, line) in content.lines().enumerate() {
        let line = line.trim();
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let checked = match line.split_once(':') {
            Some((name, verifier)) if ScramVerifier::is_meant(verifier) || !verifier.contains(':') => {
                check_name(name).map_err(PasswordLineError::from)
            }
            _ => Err(PasswordLineError::NoEntry),
        };
        checked.map_err(|fault| PasswordFileError { line: index + 1, fault })?;
    }
    Ok(())
}

/// Checks a user name for [`PasswordFile`]. No valid name can look like another part of the file.
pub fn check_name(name: &str) -> Result<(), InvalidUserName> {
    let fits = (1..=255).contains(&name.len())
        && !name.starts_with('#')
        && name.trim() == name
        && !name.chars().any(|c| c == ':' || c.is_control());
    if fits { Ok(()) } else { Err(InvalidUserName(name.to_owned())) }
}

/// Two files are equal if they were read from the same text. Remembered digests do not matter.
impl PartialEq for PasswordFile {
    fn eq(&self, other: &Self) -> bool {
        self.fingerprint == other.fingerprint
    }
}

/// Shows the number of users and nothing of their secrets.
impl fmt::Debug for PasswordFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "PasswordFile({} users)", self.users.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HASH: &str = "$argon2id$v=19$m=8,t=1,p=1$c29tZXNhbHQxMjM$FHbg11hZxV5vd6C5JDpfFg";
    const SCRAM: &str = "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=";

    #[test]
    fn lines_become_users() {
        let content = format!("# people\n\n  alice:{HASH}  \nbob:{SCRAM}\nalice:{SCRAM}\r\n");
        let file = PasswordFile::parse(&content).expect("a password file");
        let (_, alice) = file.user("alice").expect("alice");
        assert!(alice.password.is_some() && alice.scram.is_some());
        let (_, bob) = file.user("bob").expect("bob");
        assert!(bob.password.is_none() && bob.scram.is_some());
        assert!(file.user("Alice").is_none());
        assert_eq!(format!("{file:?}"), "PasswordFile(2 users)");
    }

    /// The limit of password files rests on this size.
    #[test]
    fn a_user_is_small() {
        assert!(size_of::<UserVerifiers>() <= 80, "{} bytes", size_of::<UserVerifiers>());
    }

    #[test]
    fn faults_are_told_with_their_line() {
        let repeated = format!("a:{HASH}\na:{HASH}");
        for (content, expected) in [
            ("alice", "line 1: a line is NAME:VERIFIER, as `rumormq passwd FILE NAME` writes it"),
            ("#x\n:$argon2id$", "line 2: \"\" is no user name: one has 1 to 255 bytes"),
            (&repeated, "line 2: user \"a\" has a password on an earlier line already"),
            (
                "\n\na:secret",
                "line 3: user \"a\": what follows the name is no hash, but perhaps the password itself; write it again",
            ),
            (
                "a:$1$salt$hash",
                "line 1: user \"a\": the hash is none of argon2, bcrypt, PBKDF2 and salted SHA",
            ),
            ("a:$argon2id$v=19$m=8,t=1,p=1$c29tZXNhbHQxMjM", "line 1: user \"a\": the hash is broken"),
            ("a:SCRAM-SHA-256$4096:x", "line 1: user \"a\": the SCRAM verifier is broken"),
        ] {
            let error = PasswordFile::parse(content).expect_err(content).to_string();
            assert!(error.starts_with(expected), "{error}");
        }
    }

    #[test]
    fn a_file_with_bad_passwords_can_be_mended_and_others_are_left_alone() {
        assert_eq!(
            check_password_file_format(&format!("# people\n\nalice:secret\nbob:{SCRAM}\nbob:$1$x$y\n")),
            Ok(())
        );
        let wrong = |content| check_password_file_format(content).expect_err(content).line;
        assert_eq!(
            (wrong("#\nroot:x:0:0:root:/root:/bin/sh"), wrong("[listeners]"), wrong("a:x\n:x")),
            (2, 1, 2)
        );
    }

    /// For a user that does not exist, a check always costs as much as one for the same existing user.
    #[test]
    fn decoys_are_passwords_of_users() {
        let file = PasswordFile::parse(&format!("alice:{HASH}\nbob:{SCRAM}")).expect("a password file");
        let (_, alice) = file.user("alice").expect("alice");
        for name in ["carol", "dave", "bob"] {
            let decoy = file.decoy_password(name).expect("there is a password");
            assert!(std::ptr::eq(decoy, alice.password.as_ref().expect("hers")));
        }
        assert!(PasswordFile::parse("").expect("nobody").decoy_password("a").is_none());
    }

    #[test]
    fn an_edit_touches_one_user_only() {
        let content = format!("# people\nalice:{SCRAM}\nbob:{HASH}\nalice:{HASH}\nalice2:{HASH}");
        let edited = replace_user_verifiers(&content, "alice", &["new".to_owned()]).expect("a name");
        assert_eq!(edited, Some(format!("# people\nalice:new\nbob:{HASH}\nalice2:{HASH}")));
        let added =
            replace_user_verifiers(&content, "carol", &["x".to_owned(), "y".to_owned()]).expect("a name");
        assert_eq!(added, Some(format!("{content}\ncarol:x\ncarol:y\n")));
        let removed = replace_user_verifiers(&content, "bob", &[]).expect("a name").expect("bob");
        assert_eq!(removed, format!("# people\nalice:{SCRAM}\nalice:{HASH}\nalice2:{HASH}"));
        let windows =
            replace_user_verifiers("# people\r\n\r\nbob:x\r\nc:x", "bob", &["y".to_owned()]).expect("a name");
        assert_eq!(windows.as_deref(), Some("# people\r\n\r\nbob:y\r\nc:x"));
        assert_eq!(replace_user_verifiers("", "bob", &["y".to_owned()]), Ok(Some("bob:y\n".to_owned())));
        assert_eq!(replace_user_verifiers(&content, "carol", &[]), Ok(None));
        assert!(replace_user_verifiers(&content, "a:b", &[]).is_err());
        assert!(replace_user_verifiers(&content, "#a", &["x".to_owned()]).is_err());
    }
}
