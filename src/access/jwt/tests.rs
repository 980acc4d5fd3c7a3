//! Tokens that are accepted, and those that are not.

mod fetched_keys;
mod key_files;

use ring::hmac;
use rumormq_mqtt::topic::Topic;
use serde_json::{Value, json};

use super::*;
use crate::actions::TopicActionSet;
use crate::rules::ClientAccessRules;

const SECRET: &[u8] = b"a secret of thirty-two bytes, ok";

/// Keys with their tokens, from another implementation.
const SIGNED: &str = include_str!("tests/signed.txt");

fn encode(value: &Value) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(value.to_string())
}

/// Returns a token that is signed with HMAC.
fn token(header: &Value, claims: &Value, secret: &[u8]) -> String {
    let message = format!("{}.{}", encode(header), encode(claims));
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret), message.as_bytes());
    format!("{message}.{}", BASE64_URL_SAFE_NO_PAD.encode(tag))
}

fn hs256(claims: &Value) -> String {
    token(&json!({"alg": "HS256"}), claims, SECRET)
}

fn keys(content: &[u8]) -> JwtConfig {
    JwtConfig { keys: Some(Arc::new(JwtKeys::parse(content).expect("keys"))), ..JwtConfig::default() }
}

fn in_secs(secs: i64) -> i64 {
    let now = clock::wall().duration_since(UNIX_EPOCH).expect("after 1970");
    now.as_secs() as i64 + secs
}

/// Returns the identity that the token gives to the client `c`.
fn check(config: &JwtConfig, token: &str) -> Result<Identity, JwtRejection> {
    let credentials = ClientCredentials {
        client_id: "c",
        password: Some(token.as_bytes()),
        ..ClientCredentials::default()
    };
    match JwtCheck::new(config).check(credentials) {
        Some(AccessVerdict::Known(identity)) => Ok(identity),
        Some(AccessVerdict::Denied(ConnectDenial::Token(fault))) => Err(fault),
        _ => panic!("{token} is not a token"),
    }
}

fn name(identity: Result<Identity, JwtRejection>) -> Result<Option<String>, JwtRejection> {
    identity.map(|identity| identity.username().map(str::to_owned))
}

/// Returns the blocks of [`SIGNED`]: a key in PEM form, and its tokens with their algorithms.
fn signed() -> Vec<(&'static str, Vec<(&'static str, &'static str)>)> {
    let blocks = SIGNED.split("\n\n").skip(1).filter(|block| !block.trim().is_empty());
    let parts = blocks.map(|block| {
        let (key, tokens) = block.split_once("-----END PUBLIC KEY-----\n").expect("a key and tokens");
        (&block[..key.len() + 25], tokens.lines().filter_map(|line| line.split_once(' ')).collect())
    });
    parts.collect()
}

#[test]
fn signatures_of_all_algorithms_are_checked() {
    let signed = signed();
    let mut algorithms = Vec::new();
    for (pem, tokens) in &signed {
        let config = keys(pem.as_bytes());
        for (algorithm, token) in tokens {
            algorithms.push(*algorithm);
            assert_eq!(name(check(&config, token)), Ok(Some("alice".to_owned())), "{algorithm}");
            let (message, signature) = token.rsplit_once('.').expect("a signature");
            let (header, _) = message.split_once('.').expect("claims");
            let changed = format!("{header}.{}.{signature}", encode(&json!({"sub": "bob"})));
            assert_eq!(name(check(&config, &changed)), Err(JwtRejection::Signature), "{algorithm}");
            for (other, _) in signed.iter().filter(|(other, _)| other != pem) {
                assert_eq!(name(check(&keys(other.as_bytes()), token)), Err(JwtRejection::Algorithm));
            }
        }
    }
    assert_eq!(algorithms, ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "EdDSA"]);
}

/// The key decides which algorithms are right. A token that names another one is refused before any signature is
/// checked.
#[test]
fn the_token_does_not_choose_its_algorithm() {
    let claims = json!({"sub": "alice"});
    for (pem, _) in signed() {
        // Everybody has the public key, so anyone could use it as a secret.
        let forged = token(&json!({"alg": "HS256"}), &claims, pem.as_bytes());
        assert_eq!(name(check(&keys(pem.as_bytes()), &forged)), Err(JwtRejection::Algorithm));
    }
    for algorithm in ["none", "None", "", "RS256", "ES256", "EdDSA", "HS1"] {
        let unsigned = format!("{}.{}.", encode(&json!({"alg": algorithm})), encode(&claims));
        assert_eq!(name(check(&keys(SECRET), &unsigned)), Err(JwtRejection::Algorithm), "{algorithm:?}");
        let forged = token(&json!({"alg": algorithm}), &claims, SECRET);
        assert_eq!(name(check(&keys(SECRET), &forged)), Err(JwtRejection::Algorithm), "{algorithm:?}");
    }
    let unsigned = format!("{}.{}.", encode(&json!({"alg": "HS256"})), encode(&claims));
    assert_eq!(name(check(&keys(SECRET), &unsigned)), Err(JwtRejection::Signature));
}

#[test]
fn claims_decide_when_for_whom_and_from_whom_a_token_is() {
    let any = keys(SECRET);
    let one = JwtConfig { issuer: Some("us".to_owned()), audience: Some("mqtt".to_owned()), ..any.clone() };
    let named = JwtConfig { username_claim: Some("preferred_username".to_owned()), ..any.clone() };
    let alice = Ok(Some("alice".to_owned()));
    for (config, claims, expected) in [
        (&any, json!({"sub": "alice"}), alice.clone()),
        (&any, json!({"sub": "device", "username": "alice"}), alice.clone()),
        (&any, json!({}), Ok(None)),
        (&any, json!({"sub": "alice", "exp": in_secs(60), "nbf": in_secs(-60), "iss": "x"}), alice.clone()),
        (&any, json!({"sub": "alice", "exp": in_secs(60) as f64 + 0.5}), alice.clone()),
        (&any, json!({"sub": "alice", "exp": u64::MAX}), alice.clone()),
        (&any, json!({"exp": in_secs(-1)}), Err(JwtRejection::Expired)),
        (&any, json!({"exp": 1_600_000_000_000_u64}), Err(JwtRejection::Expired)),
        (&any, json!({"exp": 0}), Err(JwtRejection::Expired)),
        (&any, json!({"exp": -1}), Err(JwtRejection::Claims)),
        (&any, json!({"exp": "soon"}), Err(JwtRejection::Claims)),
        (&any, json!({"nbf": in_secs(30)}), Ok(None)), // Clocks differ.
        (&any, json!({"nbf": in_secs(600)}), Err(JwtRejection::NotYet)),
        (&any, json!({"nbf": "1"}), Err(JwtRejection::Claims)),
        (&any, json!({"aud": "mqtt"}), Err(JwtRejection::Audience)),
        (&any, json!({"clientid": "c"}), Ok(None)),
        (&any, json!({"clientid": "d"}), Err(JwtRejection::ClientId)),
        (&any, json!({"username": ""}), Err(JwtRejection::Claims)),
        (&any, json!({"username": "a\nb"}), Err(JwtRejection::Claims)),
        (&any, json!({"username": 1}), Ok(Some("1".to_owned()))),
        (&any, json!({"sub": u64::MAX}), Ok(Some(u64::MAX.to_string()))),
        (&any, json!({"sub": 1e30}), Err(JwtRejection::Claims)),
        (&any, json!({"sub": ["alice"]}), Err(JwtRejection::Claims)),
        (&any, json!({"clientid": 7}), Err(JwtRejection::ClientId)),
        (&named, json!({"sub": "f81d", "username": "bob", "preferred_username": "alice"}), alice.clone()),
        (&named, json!({"preferred_username": 42}), Ok(Some("42".to_owned()))),
        (&named, json!({"sub": "alice"}), Err(JwtRejection::NoName)),
        (&any, json!([]), Err(JwtRejection::Claims)),
        (&any, json!({"acl": "everything"}), Err(JwtRejection::Rules)),
        (&one, json!({"sub": "alice", "iss": "us", "aud": ["http", "mqtt"]}), alice.clone()),
        (&one, json!({"iss": "us", "aud": "http"}), Err(JwtRejection::Audience)),
        (&one, json!({"iss": "us"}), Err(JwtRejection::Audience)),
        (&one, json!({"iss": "them", "aud": "mqtt"}), Err(JwtRejection::Issuer)),
        (&one, json!({"aud": "mqtt"}), Err(JwtRejection::Issuer)),
    ] {
        assert_eq!(name(check(config, &hs256(&claims))), expected, "{claims} {config:?}");
    }
    let ends_at = check(&any, &hs256(&json!({"exp": 4_000_000_000_u32}))).map(|identity| identity.ends_at());
    assert_eq!(ends_at, Ok(Some(UNIX_EPOCH + Duration::from_secs(4_000_000_000))));
}

#[test]
fn other_passwords_are_left_to_the_next_authenticator() {
    let check = JwtCheck::new(&keys(SECRET));
    let token = hs256(&json!({"sub": "alice"}));
    let not_json = format!("{}.e30.AA", BASE64_URL_SAFE_NO_PAD.encode("{\"alg\""));
    for password in
        ["", "secret", "ey", "ey..", "ey.ey.ey", "a.b.c", &token[1..], &token.replace('.', ""), &not_json]
    {
        let credentials =
            ClientCredentials { password: Some(password.as_bytes()), ..ClientCredentials::default() };
        assert!(check.check(credentials).is_none(), "{password}");
    }
    // Some issuers write the header on several lines.
    let header = BASE64_URL_SAFE_NO_PAD.encode("{\n  \"alg\": \"HS256\"\n}");
    assert!(looks_like_jwt(format!("{header}.e30.AA").as_bytes()));
    let in_name =
        ClientCredentials { username: Some(&token), password: Some(b"x"), ..ClientCredentials::default() };
    assert!(
        matches!(check.check(in_name), Some(AccessVerdict::Known(identity)) if identity.username() == Some("alice"))
    );
}

#[test]
fn a_key_set_has_a_key_for_each_key_id() {
    let secret = |text: &str| BASE64_URL_SAFE_NO_PAD.encode(text);
    let set = json!({"keys": [
        {"kty": "oct", "kid": "old", "k": secret("old")},
        {"kty": "oct", "kid": "new", "k": secret("new"), "alg": "HS256"},
        {"kty": "RSA", "use": "enc", "n": "AQAB", "e": "AQAB"},
        {"kty": "EC", "crv": "secp256k1", "x": "AQAB", "y": "AQAB"},
    ]});
    let config = keys(set.to_string().as_bytes());
    let claims = json!({"sub": "alice"});
    let alice = Ok(Some("alice".to_owned()));
    for (header, secret, expected) in [
        (json!({"alg": "HS256", "kid": "old"}), "old", alice.clone()),
        (json!({"alg": "HS256", "kid": "new"}), "new", alice.clone()),
        (json!({"alg": "HS256"}), "new", alice),
        (json!({"alg": "HS256", "kid": "old"}), "new", Err(JwtRejection::Signature)),
        (json!({"alg": "HS256", "kid": "x"}), "new", Err(JwtRejection::Key)),
        (json!({"alg": "HS384", "kid": "new"}), "new", Err(JwtRejection::Algorithm)),
    ] {
        assert_eq!(name(check(&config, &token(&header, &claims, secret.as_bytes()))), expected, "{header}");
    }
    let single = keys(set["keys"][0].to_string().as_bytes());
    assert!(check(&single, &token(&json!({"alg": "HS256"}), &claims, b"old")).is_ok());
}

#[test]
fn a_key_file_that_cannot_be_used_is_refused() {
    let short = json!({"kty": "RSA", "n": BASE64_URL_SAFE_NO_PAD.encode([1; 128]), "e": "AQAB"});
    for (content, expected) in [
        ("\n", "it is empty"),
        ("-----BEGIN PRIVATE KEY-----\nMAA=\n-----END PRIVATE KEY-----", "it has a private key"),
        ("{", "it is not valid JSON: EOF while parsing"),
        ("{\"keys\": {}}", "it is JSON, but not a JSON Web Key Set"),
        ("{\"keys\": []}", "none of its keys is a secret"),
        (&short.to_string(), "its RSA key has fewer than 2048 bits"),
    ] {
        let error = JwtKeys::parse(content.as_bytes()).expect_err(content).to_string();
        assert!(error.starts_with(expected), "{error}");
    }
    assert!(JwtKeys::parse(b"short\n").expect("a secret").has_short_secret());
    assert!(!JwtKeys::parse(SECRET).expect("a secret").has_short_secret());
}

/// Each line of the table is a claim, and the topics that the client `c` of the user `u` may read and write.
#[test]
fn rules_in_a_token_are_those_of_an_acl_file_or_of_emqx() {
    const TOPICS: [&str; 4] = ["a", "b", "u/x", "u/c"];
    const PUBLISH: TopicActionSet = TopicActionSet::publish(1, false);
    let allowed = |claim: &Value, publish: bool| {
        let identity = check(&keys(SECRET), &hs256(&json!({"sub": "u", "acl": claim})));
        let identity = identity.unwrap_or_else(|fault| panic!("{fault}: {claim}"));
        let rules = ClientAccessRules::of(None, &identity).expect("rules");
        let topics = TOPICS.into_iter().filter(|text| {
            let topic = Topic::new(text).expect("a topic");
            let checked =
                if publish { rules.check_publish("c", topic, PUBLISH) } else { rules.check_read("c", topic) };
            checked.is_ok()
        });
        topics.collect::<Vec<_>>().join(" ")
    };
    for (claim, read, write) in [
        (json!([]), "", ""),
        (json!({}), "", ""),
        (json!(["read a", "write b"]), "a", "b"),
        (json!(["%u/#", "deny %u/%c"]), "u/x", "u/x"),
        (json!(["deny u/x", "readwrite #"]), "a b u/c", "a b u/c"),
        (
            json!(["qos 1 write a", "unretained denywrite u/c", "retained deny #", "#"]),
            "a b u/x u/c",
            "a b u/x",
        ),
        (
            json!([
                {"permission": "deny", "action": "all", "topic": "a", "retain": true},
                {"permission": "deny", "action": "publish", "topic": "b", "qos": [0, 1]},
                {"permission": "deny", "action": "publish", "topic": "u/x", "qos": 2},
                {"permission": "allow", "action": "all", "topic": "#"},
            ]),
            "b u/x u/c",
            "a u/x u/c",
        ),
        (json!({"sub": ["a"], "pub": ["b"], "all": ["${username}/${clientid}"]}), "a u/c", "b u/c"),
        (
            json!([
                {"permission": "allow", "action": "subscribe", "topic": "a"},
                {"permission": "deny", "action": "all", "topics": ["a", "u/x"]},
                {"permission": "allow", "action": "pub", "topic": "#"},
                {"permission": "deny", "action": "all", "topic": "#"},
            ]),
            "a",
            "b u/c",
        ),
    ] {
        assert_eq!((&*allowed(&claim, false), &*allowed(&claim, true)), (read, write), "{claim}");
    }
    for claim in [
        json!(1),
        json!(["raed a"]),
        json!(["read a#"]),
        json!(["a", {"permission": "allow", "action": "all", "topic": "a"}]),
        json!({"subscribe": ["a"]}),
        json!(["from 10.0.0.0/8 read a"]),
        json!(["disconnect a"]),
        json!([{"permission": "allow", "action": "publish", "topic": "a", "qos": 3}]),
        json!([{"permission": "deny", "action": "all", "topic": "${cert_common_name}/#"}]),
        json!(vec!["a"; 257]),
    ] {
        let identity = check(&keys(SECRET), &hs256(&json!({"sub": "u", "acl": claim})));
        assert_eq!(name(identity), Err(JwtRejection::Rules), "{claim}");
    }
    for (claim, expected) in [(json!(true), true), (json!(false), false), (json!("yes"), false)] {
        let identity = check(&keys(SECRET), &hs256(&json!({"sub": "u", "is_superuser": claim})));
        assert_eq!(identity.map(|identity| identity.is_superuser()), Ok(expected), "{claim}");
    }
    // Names that are not a text within one level would change what the rule means.
    for name in ["a/b", "#", "$SYS"] {
        let identity = check(&keys(SECRET), &hs256(&json!({"sub": name, "acl": ["deny %u/#", "#"]})));
        assert_eq!(identity.map(drop), Err(JwtRejection::Rules), "{name}");
    }
}
