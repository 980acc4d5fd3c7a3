//! The users of EMQX's built-in database, in the format of its import and export files: CSV with a header, or JSON.

use std::fmt;
use std::num::NonZeroU32;
use std::str::FromStr;

use rumormq_access::password::PasswordVerifier;
use rumormq_access::password::file::check_name;
use rumormq_access::password::hash::{PasswordHash, Sha};
use rumormq_machine::text_file::TextFileKind;
use serde::Deserializer as _;
use serde::de::{Error as _, SeqAccess, Visitor};
use serde_json::Value;
use serde_json::value::RawValue;
use zeroize::Zeroizing;

/// Most bytes of one user in a file.
const USER_RECORD_BYTES_MAX: usize = 1 << 20;

/// A user in such a file.
#[derive(Debug, Default)]
pub(super) struct ImportedUser {
    /// The position of the user in the file, for messages.
    pub place: String,
    pub name: String,
    pub password: Option<Zeroizing<String>>,
    pub hash: String,
    pub salt: String,
    /// `None` if the value is neither true nor false.
    pub is_superuser: Option<bool>,
}

/// The algorithm of the hashes, if they do not state it themselves.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ImportedHashAlgorithm {
    /// The hash is the password itself.
    Plain,
    /// PBKDF2 with this number of iterations.
    Pbkdf2(Sha, NonZeroU32),
}

/// The verifier of a password.
#[derive(Debug)]
pub(super) struct ImportedPasswordVerifier {
    /// The text for the password file.
    pub text: String,
    /// Whether an attacker who has the file can try many passwords in a short time.
    pub is_cheap: bool,
}

impl FromStr for ImportedHashAlgorithm {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<ImportedHashAlgorithm, &'static str> {
        const FORM: &str =
            "must be `plain` or `pbkdf2:MAC:ITERATIONS`, where MAC is sha, sha256, sha384 or sha512";
        if text == "plain" {
            return Ok(ImportedHashAlgorithm::Plain);
        }
        let (mac, iterations) =
            text.strip_prefix("pbkdf2:").and_then(|rest| rest.split_once(':')).ok_or(FORM)?;
        Ok(ImportedHashAlgorithm::Pbkdf2(Sha::named(mac).ok_or(FORM)?, iterations.parse().map_err(|_| FORM)?))
    }
}

/// Reads a table whose header names the columns, in any order. Skips titles above the header and empty rows.
/// Gives each user to `add`, which may end the reading with an error.
pub(super) fn read_csv(
    text: &str,
    mut add: impl FnMut(ImportedUser) -> Result<(), String>,
) -> Result<(), String> {
    const NO_HEADER: &str = "this is neither acl.conf nor a file with users, whose header names the columns user_id and \
                             password_hash or password";
    TextFileKind::PASSWORDS.check(text).map_err(|error| error.to_string())?;
    let is_header = |line: &&str| line.to_ascii_lowercase().contains("user_id");
    let header = text.lines().find(is_header).ok_or(NO_HEADER)?;
    // Spreadsheets use semicolons where the comma is in numbers, and tabs for "Unicode text".
    let delimiter = [',', ';', '\t'].into_iter().find(|&sign| header.contains(sign)).ok_or(NO_HEADER)?;
    let mut reader = csv::ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(delimiter as u8)
        .from_reader(text.as_bytes());
    let mut columns: Option<[Option<usize>; 5]> = None;
    let mut record = csv::StringRecord::new();
    while reader.read_record(&mut record).map_err(|error| error.to_string())? {
        let line = record.position().map_or(0, |position| line_of(text, position));
        if record.as_slice().len() + record.len() > USER_RECORD_BYTES_MAX {
            return Err(format!("line {line}: the row has more than 1 MiB: is a closing quote missing?"));
        }
        record.trim();
        let Some([name, password, hash, salt, superuser]) = columns else {
            columns = find_columns(&record);
            continue;
        };
        if record.iter().all(str::is_empty) {
            continue;
        }
        let field = |column: Option<usize>| {
            column.and_then(|column| record.get(column)).unwrap_or_default().to_owned()
        };
        add(ImportedUser {
            place: format!("line {line}"),
            name: field(name),
            password: Some(field(password)).filter(|password| !password.is_empty()).map(Zeroizing::new),
            hash: field(hash),
            salt: field(salt),
            is_superuser: read_flag(&field(superuser)),
        })?;
    }
    columns.ok_or(NO_HEADER)?;
    Ok(())
}

/// Returns where the header has user_id, password, password_hash, salt and is_superuser, if this is the header.
fn find_columns(record: &csv::StringRecord) -> Option<[Option<usize>; 5]> {
    let column = |name: &str| record.iter().position(|column| column.eq_ignore_ascii_case(name));
    let columns = ["user_id", "password", "password_hash", "salt", "is_superuser"].map(column);
    (columns[0].is_some() && (columns[1].is_some() || columns[2].is_some())).then_some(columns)
}

/// Reads a truth value. Spreadsheets write `TRUE`, or a word of their language, which gives `None`.
fn read_flag(text: &str) -> Option<bool> {
    match text.to_ascii_lowercase().as_str() {
        "true" | "1" => Some(true),
        "" | "false" | "0" => Some(false),
        _ => None,
    }
}

/// Returns the line of a record. The reader's position may be before empty lines.
fn line_of(text: &str, position: &csv::Position) -> u64 {
    let from = text.as_bytes().get(position.byte() as usize..).unwrap_or_default();
    let passed_over = from.iter().take_while(|byte| b"\r\n".contains(byte)).filter(|byte| **byte == b'\n');
    position.line() + passed_over.count() as u64
}

/// Like [`read_csv`], for a JSON list of objects.
pub(super) fn read_json(
    text: &str,
    add: impl FnMut(ImportedUser) -> Result<(), String>,
) -> Result<(), String> {
    let mut json = serde_json::Deserializer::from_str(text);
    json.deserialize_seq(UserListVisitor(add)).and_then(|()| json.end()).map_err(|error| error.to_string())
}

/// Parses one user at a time. As values, all of them would take ten times the memory of their text.
struct UserListVisitor<F>(F);

impl<'de, F: FnMut(ImportedUser) -> Result<(), String>> Visitor<'de> for UserListVisitor<F> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a list of users")
    }

    fn visit_seq<A: SeqAccess<'de>>(mut self, mut users: A) -> Result<(), A::Error> {
        let mut number = 0;
        while let Some(text) = users.next_element::<&RawValue>()? {
            number += 1;
            if text.get().len() > USER_RECORD_BYTES_MAX {
                return Err(A::Error::custom(format!("user {number} has more than 1 MiB")));
            }
            let user = serde_json::from_str(text.get())
                .map_err(|_| A::Error::custom(format!("user {number} cannot be read")))?;
            (self.0)(json_record(number, &user)).map_err(A::Error::custom)?;
        }
        Ok(())
    }
}

fn json_record(number: usize, user: &Value) -> ImportedUser {
    let field = |name: &str| user[name].as_str().unwrap_or_default().to_owned();
    ImportedUser {
        place: format!("user {number}"),
        name: field("user_id"),
        password: user["password"].as_str().map(|password| Zeroizing::new(password.to_owned())),
        hash: field("password_hash"),
        salt: field("salt"),
        is_superuser: match &user["is_superuser"] {
            Value::Null => Some(false),
            Value::String(text) => read_flag(text),
            value => read_flag(&value.to_string()),
        },
    }
}

impl ImportedUser {
    /// Returns the verifier for a password file. The error says what to do instead.
    pub fn verifier(
        &self,
        algorithm: Option<ImportedHashAlgorithm>,
    ) -> Result<ImportedPasswordVerifier, String> {
        check_name(&self.name).map_err(|error| error.to_string())?;
        let hash = match (&self.password, algorithm) {
            (Some(password), _) => return hashed(password),
            (None, Some(ImportedHashAlgorithm::Plain)) => return hashed(&self.hash),
            (None, _) if self.hash.starts_with("$2") => self
                .hash
                .parse()
                .map_err(|_| "its bcrypt hash is broken; set a new password with `rumormq passwd`")?,
            (None, algorithm) => self.hash_of_hex(algorithm)?,
        };
        let is_cheap = algorithm.is_none() && !self.hash.starts_with('$');
        Ok(ImportedPasswordVerifier { text: hash.to_string(), is_cheap })
    }

    fn hash_of_hex(&self, algorithm: Option<ImportedHashAlgorithm>) -> Result<PasswordHash, String> {
        const UNKNOWN: &str = "its password_hash has no format of EMQX; if it is the password itself, use \
                               `--algorithm plain`";
        let hash = decode_hex(&self.hash).ok_or(UNKNOWN)?;
        let salt = self.salt.as_bytes();
        let hash = match algorithm {
            Some(ImportedHashAlgorithm::Pbkdf2(sha, iterations)) => {
                PasswordHash::pbkdf2(sha, iterations, salt, &hash)
            }
            _ if hash.len() == MD5_LEN => {
                return Err("its password is hashed with MD5, which is not secure; set a new one with \
                            `rumormq passwd`"
                    .to_owned());
            }
            _ => Sha::of_len(hash.len()).and_then(|sha| PasswordHash::salted(sha, salt, &hash)),
        };
        hash.ok_or_else(|| UNKNOWN.to_owned())
    }
}

const MD5_LEN: usize = 16;

fn hashed(password: &str) -> Result<ImportedPasswordVerifier, String> {
    if password.is_empty() {
        return Err("it has no password; set one with `rumormq passwd`".to_owned());
    }
    let text = PasswordVerifier::hash(password.as_bytes()).map_err(|error| error.to_string())?;
    Ok(ImportedPasswordVerifier { text, is_cheap: false })
}

fn decode_hex(text: &str) -> Option<Vec<u8>> {
    let digits: Option<Vec<u8>> = text.chars().map(|c| Some(c.to_digit(16)? as u8)).collect();
    let digits = digits.filter(|digits| !digits.is_empty() && digits.len() % 2 == 0)?;
    Some(digits.chunks(2).map(|pair| pair[0] << 4 | pair[1]).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read_csv(text: &str) -> Result<Vec<ImportedUser>, String> {
        collect(|add| super::read_csv(text, add))
    }

    fn read_json(text: &str) -> Result<Vec<ImportedUser>, String> {
        collect(|add| super::read_json(text, add))
    }

    type Add<'a> = &'a mut dyn FnMut(ImportedUser) -> Result<(), String>;

    fn collect(read: impl Fn(Add<'_>) -> Result<(), String>) -> Result<Vec<ImportedUser>, String> {
        let mut records = Vec::new();
        read(&mut |record| {
            records.push(record);
            Ok(())
        })?;
        Ok(records)
    }

    #[test]
    fn a_huge_user_is_refused() {
        let open_quote = format!("user_id,password\na,x\n\"b,y\n{}", "c,z\n".repeat(300_000));
        assert!(read_csv(&open_quote).expect_err("huge").starts_with("line 3: the row has more than 1 MiB"));
        let nested = format!("[{{}}, [{}0]]", "0,".repeat(600_000));
        assert!(read_json(&nested).expect_err("huge").starts_with("user 2 has more than 1 MiB"));
    }

    #[test]
    fn every_hash_is_taken_over_or_refused_with_a_reason() {
        let pbkdf2 = "pbkdf2:sha256:8".parse().expect("an algorithm");
        for (hash, salt, algorithm, outcome) in [
            // The password is "wonderland". There are sha, sha256 and sha512 with the salt before the password, after
            // it and without one, bcrypt, and pbkdf2.
            ("50f68a65516603094b6cab901641f56ab053a8c2", "9f2c", None, Ok("$sha1$")),
            ("03cbc77c10796c563e6a95620a3635ffeba9bcf8", "9f2c", None, Ok("$sha1$")),
            (
                "5d38d73f683b392a62abfb12810b9ba0975c3c884200a2d1f8509e8153927d5a",
                "9f2c",
                None,
                Ok("$sha256$"),
            ),
            (
                "3f3c19593b95b29f7ec0c8020f0d418ddda9a75cbd33719eb39961e7649cbcb7",
                "9f2c",
                None,
                Ok("$sha256$"),
            ),
            (
                "30f96cb86ddb2ef505f32298ce2073b36a5d3645f7916693adc95d20f3f49c77927f522ecd2f25837dd2c780d11f085b3aa6b586831ea08f381c513d084bf7ac",
                "9f2c",
                None,
                Ok("$sha512$"),
            ),
            (
                "1d10f8c301bec5642419710ade16511e5b60d31af3a3eccd9e95bcdc3844ebd8999fb0b36f3852fb6c844a740429f9c4ae56fafd4a4d460e44c0cab4384f7193",
                "9f2c",
                None,
                Ok("$sha512$"),
            ),
            ("A71A7C7011F53A1BAB3642EC2CE12593F05230ACE8DE1E3E7645F69EFAC1443D", "", None, Ok("$sha256$")),
            (
                "$2b$04$abcdefghijklmnopqrstuujZkTwHUiJ9XdZPwKfcfDo7dMp5DjlTu",
                "$2b$04$abcdefghijklmnopqrstuu",
                None,
                Ok("$2b$04$"),
            ),
            (
                "1d5bdd83e3734cb2fefcad945c6a7b6a7dbfc56d0f25da2f8b69048bbb596c76",
                "9f2c",
                Some(pbkdf2),
                Ok("$pbkdf2-sha256$i=8$"),
            ),
            ("wonderland", "", Some(ImportedHashAlgorithm::Plain), Ok("$argon2id$")),
            ("wonderland", "", None, Err("`--algorithm plain`")),
            ("5d41402abc4b2a76b9719d911017c592", "", None, Err("MD5")),
            ("$2b$10$x", "", None, Err("bcrypt hash is broken")),
            ("", "", Some(ImportedHashAlgorithm::Plain), Err("no password")),
        ] {
            let record = ImportedUser {
                name: "alice".into(),
                hash: hash.into(),
                salt: salt.into(),
                ..ImportedUser::default()
            };
            match (record.verifier(algorithm), outcome) {
                (Ok(verifier), Ok(form)) => {
                    assert!(verifier.text.starts_with(form), "{}", verifier.text);
                    let verifier: PasswordVerifier = verifier.text.parse().expect("a verifier");
                    assert!(verifier.matches(b"wonderland") && !verifier.matches(b"Wonderland"), "{hash}");
                }
                (Err(error), Err(reason)) => assert!(error.contains(reason), "{error}"),
                (actual, _) => panic!("{hash}: {actual:?}"),
            }
        }
    }

    #[test]
    fn files_are_read_as_emqx_and_spreadsheets_write_them() {
        let expected = [("alice", "ab", "1f", Some(true)), ("b,ob", "cd", "", Some(false))];
        for records in [
            read_csv("user_id,password_hash,salt,is_superuser\nalice,ab,1f,true\n\"b,ob\",cd,,false\n"),
            read_csv("is_superuser;user_id;salt;password_hash\r\nTRUE;alice;1f;ab\r\nFALSE;b,ob;;cd\r\n"),
            read_csv(
                "Users of plant 7\n\nuser_id\tpassword_hash\tsalt\tis_superuser\nalice\tab\t1f\t1\n  \n\t\t\t\nb,ob\tcd\n",
            ),
            read_csv("sep=;\nuser_id;password_hash;salt;is_superuser\nalice;ab;1f;true\nb,ob;cd;;0\n"),
            read_json(
                r#"[{"user_id": "alice", "password_hash": "ab", "salt": "1f", "is_superuser": true},
                    {"user_id": "b,ob", "password_hash": "cd"}]"#,
            ),
        ] {
            let records = records.expect("users");
            let actual: Vec<_> = records
                .iter()
                .map(|user| (user.name.as_str(), user.hash.as_str(), user.salt.as_str(), user.is_superuser))
                .collect();
            assert_eq!(actual, expected);
        }
        for text in ["", "alice,ab\n", "user_id\nalice\n", "user_id,hash\nalice,ab\n"] {
            assert!(read_csv(text).expect_err(text).contains("whose header names"), "{text}");
        }
        let german = read_csv("user_id;password;is_superuser\na;x;WAHR\n").expect("users");
        assert_eq!(german[0].is_superuser, None);
        let places = read_csv("user_id,password\na,x\n\nb,y\n").expect("users");
        assert_eq!(places.iter().map(|user| &*user.place).collect::<Vec<_>>(), ["line 2", "line 4"]);
    }
}
