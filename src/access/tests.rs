//! The chain of authenticators: which one decides about a client.

use super::*;

/// `alice` has a password hash, `bob` a SCRAM verifier.
fn passwords() -> Option<Arc<PasswordFile>> {
    let content = format!(
        "alice:{hash}\nbob:{scram}\n",
        hash = "$argon2id$v=19$m=8,t=1,p=1$c29tZXNhbHQxMjM$FHbg11hZxV5vd6C5JDpfFg",
        scram = super::password::scram::ScramVerifier::new(
            "pencil",
            b"salt",
            super::password::scram::NEW_SCRAM_VERIFIER_ITERATIONS
        )
    );
    Some(Arc::new(PasswordFile::parse(&content).expect("a password file")))
}

fn config(authenticators: &[Authenticator]) -> AccessConfig {
    AccessConfig {
        authenticators: authenticators.to_vec(),
        passwords: passwords(),
        certificate_as_username: true,
        ..AccessConfig::default()
    }
}

/// Returns who the client is, why it is refused, or that its password is hashed.
fn answer(config: AccessConfig, credentials: ClientCredentials<'_>) -> String {
    match Arc::new(AccessControl::new(config)).check(credentials) {
        AccessVerdict::Known(identity) => format!("known as {:?}", identity.username()),
        AccessVerdict::Denied(denial) => denial.label().to_owned(),
        AccessVerdict::Hashing(_) => "hashing".to_owned(),
    }
}

const NOBODY: ClientCredentials<'_> =
    ClientCredentials { client_id: "c", username: None, password: None, certificate: None, peer: None };
const ALICE: ClientCredentials<'_> =
    ClientCredentials { username: Some("alice"), password: Some(b"guess"), ..NOBODY };

#[test]
#[ignore = "slow"]
fn the_first_authenticator_that_knows_a_client_decides() {
    use Authenticator::{Certificate, Password};
    let both = ClientCredentials { certificate: Some("device"), ..ALICE };
    let stranger = ClientCredentials { username: Some("stranger"), ..both };
    for (order, credentials, expected) in [
        (&[Certificate, Password][..], both, "known as Some(\"device\")"),
        (&[Password, Certificate], both, "hashing"),
        (&[Password, Certificate], stranger, "known as Some(\"device\")"),
        (&[Certificate, Password], ALICE, "hashing"),
        (&[Certificate], ALICE, "wrong_password"),
        (&[Certificate], NOBODY, "anonymous"),
        (&[Password], both, "hashing"),
    ] {
        assert_eq!(answer(config(order), credentials), expected, "{order:?} {credentials:?}");
    }
}

/// The time of the answer must not reveal which users are in the password file.
#[test]
fn an_unknown_user_is_refused_as_slowly_as_a_known_one() {
    let stranger = ClientCredentials { username: Some("stranger"), ..ALICE };
    assert_eq!(answer(config(&Authenticator::ALL), stranger), "hashing");
}

#[test]
fn an_anonymous_client_needs_permission_once_there_is_an_authenticator() {
    let open = AccessConfig { allow_anonymous: true, ..config(&Authenticator::ALL) };
    let password = ClientCredentials { password: Some(b"pencil"), ..NOBODY };
    assert_eq!(answer(open.clone(), NOBODY), "known as None");
    assert_eq!(answer(open, password), "wrong_password");
    assert_eq!(answer(config(&Authenticator::ALL), NOBODY), "anonymous");
    assert_eq!(answer(AccessConfig::default(), ALICE), "known as None", "nobody is asked for a password");
}

#[test]
fn an_empty_name_with_an_empty_password_is_anonymous() {
    let open = AccessConfig { allow_anonymous: true, ..config(&Authenticator::ALL) };
    let of = |username, password: Option<&'static str>| ClientCredentials {
        username,
        password: password.map(str::as_bytes),
        ..NOBODY
    };
    for blank in [of(Some(""), Some("")), of(Some(""), None), of(None, Some(""))] {
        assert_eq!(answer(open.clone(), blank), "known as None", "{blank:?}");
        assert_eq!(answer(config(&Authenticator::ALL), blank), "anonymous", "{blank:?}");
    }
    for half in [of(Some("alice"), Some("")), of(Some("alice"), None), of(Some(""), Some("pencil"))] {
        assert!(!answer(open.clone(), half).starts_with("known"), "{half:?}");
    }
}

#[test]
fn scram_is_offered_only_if_it_is_listed() {
    let offers = |order: &[_]| AccessControl::new(config(order)).method(Scram::NAME).is_some();
    assert!(offers(&Authenticator::ALL));
    assert!(!offers(&[Authenticator::Certificate, Authenticator::Password]));
}
