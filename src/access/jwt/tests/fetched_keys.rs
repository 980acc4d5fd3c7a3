//! Tokens whose keys the node has to fetch. The test plays the task that fetches them.

use futures_util::FutureExt;

use super::*;

fn set(ids: &[&str]) -> Option<JwtKeys> {
    let key = |id: &&str| json!({"kty": "oct", "kid": id, "k": BASE64_URL_SAFE_NO_PAD.encode(SECRET)});
    let set = json!({"keys": ids.iter().map(key).collect::<Vec<_>>()});
    Some(JwtKeys::parse_set(set.to_string().as_bytes()).expect("a key set"))
}

fn naming(id: &str) -> String {
    token(&json!({"alg": "HS256", "kid": id}), &json!({"sub": "alice"}), SECRET)
}

fn begin(check: &JwtCheck, token: &str) -> AccessVerdict {
    let credentials = ClientCredentials {
        client_id: "c",
        password: Some(token.as_bytes()),
        ..ClientCredentials::default()
    };
    check.check(credentials).expect("a token")
}

/// Returns the check for a node that has fetched the key `old`, and has this key file.
fn fetched(file: JwtConfig) -> (JwtCheck, Arc<RemoteJwtKeys>) {
    let remote = Arc::new(RemoteJwtKeys::default());
    remote.handle_fetched(set(&["old"]));
    (JwtCheck::new(&JwtConfig { remote: Some(remote.clone()), ..file }), remote)
}

#[tokio::test]
async fn clients_with_a_new_key_wait_until_it_is_fetched_also_beside_a_key_file() {
    for file in [JwtConfig::default(), keys(b"another secret"), keys(signed()[0].0.as_bytes())] {
        let (check, remote) = fetched(file);
        let waiting = [begin(&check, &naming("new")), begin(&check, &naming("new"))];
        assert!(remote.wanted().now_or_never().is_some());
        remote.handle_fetched(set(&["new"]));
        for verdict in waiting {
            let AccessVerdict::Hashing(waiting) = verdict else { panic!("it does not wait") };
            assert_eq!(waiting.await, Ok(Identity::user("alice".into())));
        }
        assert!(matches!(begin(&check, &naming("old")), AccessVerdict::Denied(ConnectDenial::Token(_))));
        assert!(remote.wanted().now_or_never().is_none(), "the issuer was asked a moment ago");
        assert!(remote.ask(clock::now() + Duration::from_secs(30)));
    }
}

#[tokio::test(start_paused = true)]
async fn a_client_is_not_blamed_while_its_key_is_away() {
    let (check, remote) = fetched(keys(b"another secret"));
    let step = check.begin("c").step(Some(naming("new").as_bytes()));
    assert_eq!(step, AuthStep::Refused(ConnectDenial::NoKeys));
    let AccessVerdict::Hashing(waiting) = begin(&check, &naming("new")) else { panic!("it does not wait") };
    assert_eq!(waiting.await, Err(ConnectDenial::NoKeys), "the issuer hangs");
    remote.handle_fetched(None);
    for token in [naming("new"), token(&json!({"alg": "HS256"}), &json!({}), b"a new secret")] {
        assert!(matches!(begin(&check, &token), AccessVerdict::Denied(ConnectDenial::NoKeys)));
    }
    assert!(matches!(begin(&check, &naming("old")), AccessVerdict::Known(_)), "the former keys stay");
    let forged = token(&json!({"alg": "HS256", "kid": "old"}), &json!({}), b"a guess");
    assert!(matches!(
        begin(&check, &forged),
        AccessVerdict::Denied(ConnectDenial::Token(JwtRejection::Signature))
    ));
}

#[test]
fn a_set_without_keys_withdraws_all_and_other_text_is_no_set() {
    let (check, remote) = fetched(JwtConfig::default());
    assert!(remote.ask(clock::now()));
    remote.handle_fetched(set(&[]));
    assert!(matches!(begin(&check, &naming("old")), AccessVerdict::Denied(ConnectDenial::NoKeys)));
    for text in [SECRET, b"{}", b"{\"error\": \"busy\"}", b"[]", b""] {
        assert!(JwtKeys::parse_set(text).is_err());
    }
}
