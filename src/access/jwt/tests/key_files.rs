//! The forms of key files, and the content that must not become a secret.

use base64::prelude::BASE64_STANDARD;
use ring::digest;
use rumormq_machine::pki::public_key::{self, PublicKey};

use super::*;

fn der(pem: &str) -> Vec<u8> {
    BASE64_STANDARD
        .decode(pem.lines().filter(|line| !line.starts_with('-')).collect::<String>())
        .expect("base64")
}

fn hex(bytes: &[u8], separator: &str) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect::<Vec<_>>().join(separator)
}

fn wrapped(text: &str) -> String {
    text.as_bytes().chunks(64).map(|line| format!("{}\n", String::from_utf8_lossy(line))).collect()
}

/// Returns the name and the base64 of a key as OpenSSH writes them.
fn ssh(der: &[u8]) -> (&'static str, String) {
    let (name, parts) = match public_key::from_der(der).expect("DER").expect("a key") {
        PublicKey::Rsa { n, e } => ("ssh-rsa", vec![e, [vec![0], n].concat()]),
        PublicKey::P256(point) => ("ecdsa-sha2-nistp256", vec![b"nistp256".to_vec(), point]),
        PublicKey::P384(point) => ("ecdsa-sha2-nistp384", vec![b"nistp384".to_vec(), point]),
        PublicKey::Ed25519(key) => ("ssh-ed25519", vec![key]),
    };
    let parts = std::iter::once(name.as_bytes().to_vec()).chain(parts);
    let blob: Vec<u8> =
        parts.flat_map(|part| [(part.len() as u32).to_be_bytes().to_vec(), part].concat()).collect();
    (name, BASE64_STANDARD.encode(blob))
}

#[test]
fn a_public_key_in_any_form_is_a_public_key() {
    for (pem, tokens) in signed() {
        let der = der(pem);
        let (bare, (ssh_name, ssh)) = (BASE64_STANDARD.encode(&der), ssh(&der));
        let mut texts = vec![
            bare.clone(),
            format!("\u{FEFF} \"{bare}\"\r\n"),
            wrapped(&bare),
            wrapped(&bare).replace('\n', "\\n"),
            BASE64_URL_SAFE_NO_PAD.encode(&der),
            BASE64_STANDARD.encode(pem),
            BASE64_STANDARD.encode(&bare),
            hex(&der, ""),
            hex(&der, ":").to_uppercase(),
            format!("0x{}", hex(&der, ", 0x")),
            format!("{ssh_name} {ssh} alice@example.org\n"),
            format!(
                "---- BEGIN SSH2 PUBLIC KEY ----\nComment: \"a\"\n{}---- END SSH2 PUBLIC KEY ----\n",
                wrapped(&ssh)
            ),
            ssh,
        ];
        if ssh_name == "ssh-rsa" {
            let pkcs1 = BASE64_STANDARD.encode(&der[24..]);
            texts.push(format!(
                "-----BEGIN RSA PUBLIC KEY-----\n{}-----END RSA PUBLIC KEY-----\n",
                wrapped(&pkcs1)
            ));
            texts.push(pkcs1);
        }
        for content in texts.into_iter().map(String::into_bytes).chain([[&der[..], b"\n"].concat(), der]) {
            let (config, shown) = (keys(&content), String::from_utf8_lossy(&content));
            assert_eq!(name(check(&config, tokens[0].1)), Ok(Some("alice".to_owned())), "{shown}");
            let forged = token(&json!({"alg": "HS256"}), &json!({"sub": "alice"}), content.trim_ascii_end());
            assert_eq!(name(check(&config, &forged)), Err(JwtRejection::Algorithm), "{shown}");
        }
    }
}

#[test]
fn a_part_of_a_key_is_no_secret() {
    for (pem, _) in signed() {
        let der = der(pem);
        let (bare, (ssh_name, ssh)) = (BASE64_STANDARD.encode(&der), ssh(&der));
        let texts = [
            bare[..bare.len() - 7].to_owned(),
            bare[1..].to_owned(),
            format!("PUBLIC_KEY={bare}"),
            format!("key: {}", hex(&der, "")),
            format!("# of the issuer\n{}", wrapped(&bare)),
            format!("{ssh_name} {}", &ssh[..40]),
            pem.replace("-----", "\u{2014}"),
            pem.to_lowercase(),
            pem.split_once('\n').expect("lines").1.to_owned(),
        ];
        for content in texts.into_iter().map(String::into_bytes).chain([der[..der.len() - 1].to_vec()]) {
            assert!(JwtKeys::parse(&content).is_err(), "{}", String::from_utf8_lossy(&content));
        }
    }
}

#[test]
fn documents_addresses_and_private_keys_are_no_secrets() {
    let pair = rcgen::KeyPair::generate().expect("a key");
    for (content, expected) in [
        ("https://auth.example.org/keys\n", "an address"),
        ("\"HTTP://auth/keys\"", "an address"),
        ("auth.example.org/.well-known/jwks.json", "an address"),
        ("/run/secrets/jwt", "the name of another file"),
        ("C:\\keys\\Issuer.PEM", "the name of another file"),
        ("${JWT_SECRET}", "a variable"),
        ("$JWT_SECRET", "a variable"),
        ("<!DOCTYPE html><title>Sign in</title>", "an HTML or XML document"),
        ("<RSAKeyValue><Modulus>AQAB</Modulus></RSAKeyValue>", "an HTML or XML document"),
        ("404: Not Found", "the error message"),
        ("null\n", "the error message"),
        ("curl: (6) Could not resolve host: auth.example.org", "the error message"),
        ("\"\"\n", "a placeholder"),
        ("# put the key here", "a comment"),
        ("<no value>", "a placeholder"),
        (&"\0".repeat(64), "zero bytes only"),
        (&wrapped(&BASE64_STANDARD.encode([&[7; 90][..], b"\x02\x03\x01\x00\x01"].concat())), "damaged"),
        ("[{\"kty\": \"RSA\"}]", "a key in a form"),
        ("[\"a\", \"b\"]", "a JSON array"),
        ("issuer: us\naudience: mqtt\n", "a document of several lines"),
        ("PK\x03\x04abc", "an archive"),
        (&"a b ".repeat(5000), "more than 16 KiB"),
        (&hs256(&json!({"role": "anon"})), "a JWT, and not"),
        (&hex(pair.public_key_raw(), ""), "a point on a curve"),
        (&BASE64_STANDARD.encode(pair.serialize_der()), "it has a private key"),
        (&BASE64_STANDARD.encode("{\"error\": 1}"), "not a JSON Web Key Set"),
        ("{\"jwks_uri\": \"https://auth.example.org/keys\"}", "an OpenID provider"),
        (" \t\n", "it is empty"),
    ] {
        let error = JwtKeys::parse(content.as_bytes()).expect_err(content).to_string();
        assert!(error.contains(expected), "{content}: {error}");
    }
}

#[test]
#[ignore = "slow"]
fn real_secrets_stay_secrets() {
    let mut secrets: Vec<Vec<u8>> = ["correct horse battery staple", "550e8400-e29b-41d4-a716-446655440000"]
        .into_iter()
        .chain([
            "django-insecure-$x(2<k>#=",
            "<3 mqtt",
            "[a]b",
            "$ECRET",
            "0000",
            "my.secret",
            "пароль",
            " a ",
        ])
        .map(Into::into)
        .collect();
    for seed in 0..500_u32 {
        let random = digest::digest(&digest::SHA512, &seed.to_le_bytes());
        let (long, short) = (random.as_ref(), &random.as_ref()[..32]);
        let printable = short.iter().map(|byte| b'!' + byte % 94).collect();
        let texts = [BASE64_STANDARD.encode(short), wrapped(&BASE64_STANDARD.encode(long)), hex(short, "")];
        secrets
            .extend(texts.map(|text| text.trim_end().into()).into_iter().chain([printable, long.to_vec()]));
    }
    // The first is JSON, and the second a line break.
    secrets.retain(|it| {
        !it.trim_ascii_start().starts_with(b"{") && !it.ends_with(b"\n") && !it.ends_with(b"\r")
    });
    for secret in secrets {
        let shown = String::from_utf8_lossy(&secret);
        let keys =
            JwtKeys::parse(&[&secret[..], b"\n"].concat()).unwrap_or_else(|error| panic!("{shown}: {error}"));
        let config = JwtConfig { keys: Some(Arc::new(keys)), ..JwtConfig::default() };
        assert!(check(&config, &token(&json!({"alg": "HS256"}), &json!({}), &secret)).is_ok(), "{shown}");
    }
}

#[test]
fn keys_say_what_they_are_and_warn_of_blanks() {
    let all: String = signed().iter().map(|(pem, _)| *pem).collect();
    let kinds = JwtKeys::parse(all.as_bytes()).expect("keys").to_string();
    assert_eq!(kinds, "2 EC public keys, 1 Ed25519 public key, 1 RSA public key");
    for (before, after, warnings) in
        [("", "\r\n", 0), (" ", "", 1), ("", "\t\n", 1), ("\n", "", 1), ("\"", "\"", 1)]
    {
        let keys = JwtKeys::parse(format!("{before}{}{after}", "s".repeat(32)).as_bytes()).expect("a secret");
        assert_eq!(
            (&*keys.to_string(), keys.doubts("file").len()),
            ("1 HMAC secret", warnings),
            "{before:?}"
        );
    }
}

#[test]
fn a_key_that_cannot_be_used_is_skipped() {
    let good = |id: usize| json!({"kty": "oct", "kid": id.to_string(), "k": BASE64_URL_SAFE_NO_PAD.encode(format!("{id:32}"))});
    let signed_by = |id: usize| {
        token(&json!({"alg": "HS256", "kid": id.to_string()}), &json!({}), format!("{id:32}").as_bytes())
    };
    for bad in [
        json!({"kty": "RSA", "kid": "bad", "n": BASE64_URL_SAFE_NO_PAD.encode([1; 128]), "e": "AQAB"}),
        json!({"kty": "RSA", "n": "not base64", "e": "AQAB"}),
        json!({"kty": "RSA"}),
        json!({"kty": "EC", "crv": "P-256", "x": "AQAB", "y": "AQAB"}),
        json!({"kty": "AKP", "alg": "ML-DSA-44", "pub": "AQAB"}),
        json!({"kty": "oct", "k": "AQAB", "kid": 7}),
        json!({"kty": "oct", "k": "AQAB", "key_ops": ["wrapKey"]}),
        json!({"kty": "oct", "k": "AQAB", "use": "tls"}),
        json!({"kty": "oct", "k": "AQAB", "alg": "A128KW"}),
        json!(null),
    ] {
        let config = keys(json!({"keys": [bad, good(1)]}).to_string().as_bytes());
        assert!(check(&config, &signed_by(1)).is_ok(), "{bad}");
        let doubts = config.keys.expect("keys").doubts("file");
        assert!(doubts.len() == 1 && doubts[0].starts_with("key 1 "), "{bad}: {doubts:?}");
    }
    let many = keys(json!({"keys": (1..=1001).map(good).collect::<Vec<_>>()}).to_string().as_bytes());
    assert!(check(&many, &signed_by(21)).is_ok() && check(&many, &signed_by(1000)).is_ok());
    assert_eq!(name(check(&many, &signed_by(1001))), Err(JwtRejection::Key));
    let unnamed = |id: usize| token(&json!({"alg": "HS256"}), &json!({}), format!("{id:32}").as_bytes());
    assert!(check(&many, &unnamed(20)).is_ok() && check(&many, &unnamed(21)).is_err());

    let (pem, tokens) = &signed()[0];
    let damaged = format!("-----BEGIN PUBLIC KEY-----\nMAA=\n-----END PUBLIC KEY-----\n{pem}");
    assert!(check(&keys(damaged.as_bytes()), tokens[0].1).is_ok());
}
