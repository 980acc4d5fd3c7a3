//! The server's side of SCRAM-SHA-256 (RFC 5802, RFC 7677). There is no channel binding, because MQTT has no way to
//! name a channel.

use std::sync::Arc;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use subtle::ConstantTimeEq;

use super::file::PasswordFile;
use super::scram::{SCRAM_KEY_LEN, ScramVerifier, hash, hmac_sha256};
use crate::method::{AuthExchange, AuthMethod, AuthStep};
use crate::{ConnectDenial, Identity};

const REFUSED: AuthStep = AuthStep::Refused(ConnectDenial::Proof);

/// The method for the users of a password file.
pub struct Scram(Arc<PasswordFile>);

impl Scram {
    /// The name that clients use.
    pub const NAME: &str = "SCRAM-SHA-256";

    /// Creates the method. The users of this file can log in.
    pub fn new(passwords: Arc<PasswordFile>) -> Scram {
        Scram(passwords)
    }
}

impl AuthMethod for Scram {
    fn name(&self) -> &str {
        Scram::NAME
    }

    fn begin(&self, _client_id: &str) -> Box<dyn AuthExchange> {
        Box::new(ScramExchange { passwords: self.0.clone(), awaits: ScramStage::ClientFirst })
    }
}

struct ScramExchange {
    passwords: Arc<PasswordFile>,
    awaits: ScramStage,
}

enum ScramStage {
    ClientFirst,
    ClientFinal(Box<ScramChallenge>),
    Nothing,
}

/// The messages so far, and the data to check the client's answer.
struct ScramChallenge {
    /// `None` if there is no such user. The challenge looks the same, and no answer is right.
    user: Option<Arc<str>>,
    verifier: ScramVerifier,
    /// The header for channel binding, which the client must repeat.
    header: String,
    nonce: String,
    client_first_bare: String,
    server_first: String,
}

/// Number of random bytes in a nonce.
const NONCE_LEN: usize = 18;
/// Longest message of a client, in bytes. Names and nonces are short.
const SCRAM_MESSAGE_LEN_MAX: usize = 4096;

impl AuthExchange for ScramExchange {
    fn step(&mut self, data: Option<&[u8]>) -> AuthStep {
        let Some(data) = data else { return AuthStep::Continue(Vec::new()) }; // The client sends the first message.
        if data.len() > SCRAM_MESSAGE_LEN_MAX {
            return REFUSED;
        }
        let Ok(message) = std::str::from_utf8(data) else { return REFUSED };
        match std::mem::replace(&mut self.awaits, ScramStage::Nothing) {
            ScramStage::ClientFirst => match scram_challenge_for(&self.passwords, message) {
                Some(scram_challenge_for) => {
                    let answer = scram_challenge_for.server_first.clone().into_bytes();
                    self.awaits = ScramStage::ClientFinal(Box::new(scram_challenge_for));
                    AuthStep::Continue(answer)
                }
                None => REFUSED,
            },
            ScramStage::ClientFinal(scram_challenge_for) => {
                scram_challenge_for.check(message).unwrap_or(REFUSED)
            }
            ScramStage::Nothing => REFUSED,
        }
    }
}

/// Answers the message `n,,n=NAME,r=NONCE`. Returns `None` if the message has another format.
fn scram_challenge_for(passwords: &PasswordFile, message: &str) -> Option<ScramChallenge> {
    let (binding, rest) = message.split_once(',')?;
    let (authorization, bare) = rest.split_once(',')?;
    // `y` means that the client could bind a channel if the server could, `p=` that it insists.
    if !matches!(binding, "n" | "y") {
        return None;
    }
    let mut attributes = bare.split(',');
    let name = unescape_scram_name(attributes.next()?.strip_prefix("n=")?)?;
    let client_nonce = attributes.next()?.strip_prefix("r=")?;
    if client_nonce.is_empty() || !client_nonce.bytes().all(|byte| byte.is_ascii_graphic()) {
        return None;
    }
    // A client cannot act for another user.
    if !authorization.is_empty() && unescape_scram_name(authorization.strip_prefix("a=")?)? != name {
        return None;
    }
    let (user, verifier) = match passwords.user(&name) {
        Some((name, user)) if user.scram.is_some() => (Some(name.clone()), user.scram.as_deref()?.clone()),
        _ => (None, passwords.decoy(&name)),
    };
    let mut random = [0; NONCE_LEN];
    getrandom::fill(&mut random).ok()?;
    let nonce = format!("{client_nonce}{}", STANDARD.encode(random));
    let server_first = format!("r={nonce},s={},i={}", STANDARD.encode(&verifier.salt), verifier.iterations);
    let (header, client_first_bare) = (format!("{binding},{authorization},"), bare.to_owned());
    Some(ScramChallenge { user, verifier, header, nonce, client_first_bare, server_first })
}

impl ScramChallenge {
    /// Checks the message `c=HEADER,r=NONCE,p=PROOF`. Returns `None` if it has another format or proves nothing.
    fn check(self, message: &str) -> Option<AuthStep> {
        let (without_proof, proof) = message.rsplit_once(",p=")?;
        let mut attributes = without_proof.split(',');
        let header = STANDARD.decode(attributes.next()?.strip_prefix("c=")?).ok()?;
        let nonce = attributes.next()?.strip_prefix("r=")?;
        if header != self.header.as_bytes() || nonce != self.nonce {
            return None;
        }
        let said = format!("{},{},{without_proof}", self.client_first_bare, self.server_first);
        let signature = hmac_sha256(&self.verifier.stored_key, said.as_bytes());
        let proof: [u8; SCRAM_KEY_LEN] = STANDARD.decode(proof).ok()?.try_into().ok()?;
        let client_key: [u8; SCRAM_KEY_LEN] = std::array::from_fn(|index| proof[index] ^ signature[index]);
        if !bool::from(hash(&client_key).ct_eq(&self.verifier.stored_key)) {
            return None;
        }
        let answer =
            format!("v={}", STANDARD.encode(hmac_sha256(&self.verifier.server_key, said.as_bytes())));
        Some(AuthStep::Done(Identity::user_with_password(self.user?), answer.into_bytes()))
    }
}

/// Decodes a name in which `=2C` stands for a comma and `=3D` for an equals sign.
fn unescape_scram_name(text: &str) -> Option<String> {
    let mut parts = text.split('=');
    let mut name = parts.next()?.to_owned();
    for part in parts {
        let (hmac_sha256, rest) = match (part.strip_prefix("2C"), part.strip_prefix("3D")) {
            (Some(rest), _) => (',', rest),
            (_, Some(rest)) => ('=', rest),
            (None, None) => return None,
        };
        name.push(hmac_sha256);
        name.push_str(rest);
    }
    (!name.is_empty()).then_some(name)
}

#[cfg(test)]
mod tests {
    use std::num::NonZeroU32;

    use rsasl::mechname::Mechname;
    use rsasl::prelude::{SASLClient, SASLConfig};

    use super::*;

    fn scram() -> Scram {
        let iterations = NonZeroU32::new(4096).expect("not zero");
        let lines = [("alice", "pencil"), ("a,b=c", "\u{2168}")].map(|(name, password)| {
            format!("{name}:{}\n", ScramVerifier::new(password, b"0123456789abcdef", iterations))
        });
        Scram::new(Arc::new(PasswordFile::parse(&lines.concat()).expect("a password file")))
    }

    /// Runs the exchange with an independent client. The second value says whether that client accepted the server.
    fn log_in(name: &str, password: &str) -> (AuthStep, bool) {
        let config = SASLConfig::with_credentials(None, name.to_owned(), password.to_owned()).expect("valid");
        let mechanism = Mechname::parse(Scram::NAME.as_bytes()).expect("a name");
        let mut client = SASLClient::new(config).start_suggested(&[mechanism]).expect("known");
        let mut server = scram().begin("c");
        let mut said = Vec::new();
        client.step(None, &mut said).expect("the first message");
        loop {
            match server.step(Some(&said)) {
                AuthStep::Continue(answer) => {
                    said.clear();
                    client.step(Some(&answer), &mut said).expect("an answer");
                }
                AuthStep::Done(identity, answer) => {
                    let believed = client.step(Some(&answer), &mut Vec::new()).is_ok();
                    return (AuthStep::Done(identity, Vec::new()), believed);
                }
                refused @ AuthStep::Refused(_) => return (refused, false),
            }
        }
    }

    #[test]
    fn who_knows_the_password_is_let_in() {
        let done = |name: &str| (AuthStep::Done(Identity::user(name.into()), Vec::new()), true);
        assert_eq!(log_in("alice", "pencil"), done("alice"));
        assert_eq!(log_in("a,b=c", "IX"), done("a,b=c"), "escaped, and normalised");
        assert_eq!(log_in("alice", "Pencil"), (REFUSED, false));
        assert_eq!(log_in("bob", "pencil"), (REFUSED, false));
    }

    #[test]
    fn an_unknown_user_looks_like_a_known_one() {
        let salt_and_iterations = |name: &str| {
            let AuthStep::Continue(answer) =
                scram().begin("c").step(Some(format!("n,,n={name},r=x").as_bytes()))
            else {
                panic!("no challenge for {name}");
            };
            let answer = String::from_utf8(answer).expect("text");
            answer.split_once(",s=").expect("a salt").1.to_owned()
        };
        let (known, unknown) = (salt_and_iterations("alice"), salt_and_iterations("bob"));
        assert_eq!(unknown, salt_and_iterations("bob"), "the same each time");
        assert_ne!(unknown, salt_and_iterations("carol"));
        assert_eq!((unknown.len(), unknown.rsplit_once(',')), (known.len(), unknown.rsplit_once(',')));
        assert!(unknown.ends_with(",i=4096"), "{unknown}");
    }

    #[test]
    #[ignore = "slow"]
    fn what_is_no_message_is_refused() {
        for first in [
            "",
            ",",
            "n",
            "n,",
            "n,,",
            "n,,n",
            "n,,n=",
            "n,,n=alice",
            "n,,n=alice,",
            "n,,n=alice,r",
            "n,,n=alice,r=",
            "x,,n=alice,r=x",
            "p=tls-unique,,n=alice,r=x",
            "n,a,n=alice,r=x",
            "n,a=bob,n=alice,r=x",
            "n,,m=x,n=alice,r=x",
            "n,,n=al=ice,r=x",
            "n,,n=alice,r=\u{e4}",
        ] {
            assert_eq!(scram().begin("c").step(Some(first.as_bytes())), REFUSED, "{first:?}");
        }
        assert_eq!(scram().begin("c").step(Some(&[0xFF])), REFUSED);
        assert_eq!(scram().begin("c").step(Some(&[b'n'; 5000])), REFUSED);
        for last in
            ["", "c=biws", "c=biws,r=x", "c=biws,r=x,p=", "c=!,r=x,p=eA==", "p=eA==", ",p=", "c=,r=,p=eA=="]
        {
            let mut exchange = scram().begin("c");
            assert_eq!(
                exchange.step(None),
                AuthStep::Continue(Vec::new()),
                "who lets the server begin is asked"
            );
            assert!(matches!(exchange.step(Some(b"n,,n=alice,r=x")), AuthStep::Continue(_)));
            assert_eq!(exchange.step(Some(last.as_bytes())), REFUSED, "{last:?}");
            assert_eq!(exchange.step(Some(last.as_bytes())), REFUSED, "over is over");
        }
    }
}
