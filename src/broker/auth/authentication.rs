//! Authenticates clients: by certificate, by password, or by an exchange of AUTH packets (4.12).

use std::borrow::Cow;
use std::net::SocketAddr;

use rumormq_access::edge::edge_name;
use rumormq_access::jwt::looks_like_jwt;
use rumormq_access::method::{AuthExchange, AuthStep};
use rumormq_access::password::hashing::Verification;
use rumormq_access::{AccessVerdict, ClientCredentials, ConnectDenial, Identity};
use rumormq_machine::clock;
use rumormq_machine::sensitive::Sensitive;
use rumormq_mqtt::codec::packet::{Auth, Connect, Packet, PropertySet, ReasonCode};

use super::ClientAccessControl;
use super::refused::ConnectRefused;
use crate::broker::client::AttachedConnection;
use crate::broker::context::IncidentKind;

/// The identity that a client has proved.
#[derive(Debug)]
pub(crate) struct ProvedIdentity {
    pub identity: Identity,
    /// The final data of the Authentication Method for the client, if there is a method.
    pub said: Option<Vec<u8>>,
}

/// The first result of the authentication of a CONNECT.
pub(crate) enum InitialAuthResult {
    /// The client's identity is known.
    Proved(ProvedIdentity),
    /// The client has to answer this challenge with an AUTH packet.
    Asking(Box<dyn AuthExchange>, Vec<u8>),
    /// The client's password is being checked.
    Hashing(Verification),
}

/// The answer of an Authentication Method to a client.
pub(crate) enum AuthMethodAnswer {
    /// The method needs more. This data goes to the client in an AUTH packet.
    Ask(Vec<u8>),
    /// The client has proved its identity.
    Proved(ProvedIdentity),
}

impl ClientAccessControl {
    /// Returns whether a listener accepts anonymous clients only if they are local.
    pub(crate) fn relies_on_loopback(&self, listener: Option<&str>) -> bool {
        self.access().on(listener).relies_on_loopback()
    }

    /// Begins to authenticate a client.
    pub(crate) fn authenticate(
        &self,
        connect: &Connect<'_>,
        certificate: Option<&str>,
        attachment: &AttachedConnection,
        is_local: bool,
    ) -> Result<InitialAuthResult, ConnectRefused> {
        let peer = attachment.peer;
        if edge_name(connect.client_id).is_some() {
            let rights = self
                .tables
                .admit_edge(connect)
                .ok_or_else(|| self.deny(ConnectDenial::Edge, connect, peer))?;
            let identity = Identity::user(rights.user.into());
            return Ok(InitialAuthResult::Proved(ProvedIdentity { identity, said: None }));
        }
        let access = self.access().on(attachment.listener.as_deref());
        if access.relies_on_loopback() && !is_local && attachment.certificate.is_none() {
            return Err(self.deny(ConnectDenial::NotLocal, connect, peer));
        }
        if let Some(name) = connect.properties.authentication_method {
            let Some(method) = access.method(name) else {
                return Err(self.deny(ConnectDenial::Method, connect, peer)); // [MQTT-4.12.0-1]
            };
            let mut exchange = method.begin(connect.client_id);
            return match step_auth_exchange(&mut *exchange, connect.properties.authentication_data) {
                Ok(AuthMethodAnswer::Ask(data)) => Ok(InitialAuthResult::Asking(exchange, data)),
                Ok(AuthMethodAnswer::Proved(proof)) => Ok(InitialAuthResult::Proved(proof)),
                Err(denial) => Err(self.deny(denial, connect, peer)),
            };
        }
        let (username, password) = (connect.username, connect.password);
        let peer_ip = peer.map(|peer| peer.ip());
        let client_id = connect.client_id;
        let credentials = ClientCredentials { client_id, username, password, certificate, peer: peer_ip };
        match access.check(credentials) {
            AccessVerdict::Known(identity) => {
                Ok(InitialAuthResult::Proved(ProvedIdentity { identity, said: None }))
            }
            AccessVerdict::Denied(denial) => Err(self.deny(denial, connect, peer)),
            AccessVerdict::Hashing(verification) => Ok(InitialAuthResult::Hashing(verification)),
        }
    }

    /// Returns the identity that a client has on its listener, with the rules that apply to its connection.
    pub(crate) fn scoped(
        &self,
        identity: &Identity,
        id: &str,
        connect: &Connect<'_>,
        attachment: &AttachedConnection,
    ) -> Result<Identity, ConnectRefused> {
        // The grant alone decides about an edge, on any listener.
        if edge_name(id).is_some() {
            return Ok(identity.clone());
        }
        let scoped = self.access().scoped(identity, id, attachment.listener.as_deref());
        let mut identity = scoped.map_err(|denial| self.deny(denial, connect, attachment.peer))?;
        let access = self.access_of(&identity);
        identity.resolve_conditional_rules(
            access.acl(),
            id,
            |user| self.tables.roles_of(user),
            || Some(attachment.origin()),
        );
        Ok(identity)
    }

    /// Returns the identifier of a client's session: `own_id`, qualified by the client's mountpoint where that applies.
    pub(crate) fn whole_id<'a>(
        &self,
        identity: &Identity,
        own_id: &'a str,
    ) -> Result<Cow<'a, str>, ConnectRefused> {
        let id = self.access().whole_id(identity, own_id);
        // Backups and bans hold identifiers of at most 65,535 bytes, the longest MQTT string.
        if id.len() <= usize::from(u16::MAX) {
            Ok(id)
        } else {
            Err(ConnectRefused(ReasonCode::ClientIdentifierNotValid))
        }
    }

    /// Logs and counts a client that is refused. The reason code does not reveal which users exist.
    pub(crate) fn deny(
        &self,
        denial: ConnectDenial,
        connect: &Connect<'_>,
        peer: Option<SocketAddr>,
    ) -> ConnectRefused {
        self.context.metrics.authentications.with_label_values(&[denial.label()]).inc();
        self.context.trace_denied(connect.client_id, denial);
        self.context.incidents.note(connect.client_id, IncidentKind::Refused, denial.to_string());
        self.note_failed_authentication(denial, peer);
        if let Some(suppressed) = self.denials.may_log(denial, clock::now()) {
            let (client, username) = (connect.client_id, connect.username.unwrap_or_default());
            // A user name may be a token, which gives access to whoever reads the log.
            let username = if looks_like_jwt(username.as_bytes()) {
                "(token)"
            } else {
                &Sensitive::new(username).without_secrets(|_| false)
            };
            let peer = peer.map(tracing::field::display);
            tracing::warn!(
                client,
                username,
                peer,
                suppressed,
                "client refused: {denial}; {}",
                denial.advice()
            );
        }
        ConnectRefused(match connect.properties.authentication_method {
            Some(_) if matches!(denial, ConnectDenial::Token(_)) => ReasonCode::NotAuthorized,
            _ => reason_code(denial),
        })
    }
}

/// Lets an Authentication Method answer the client's data.
pub(crate) fn step_auth_exchange(
    exchange: &mut dyn AuthExchange,
    data: Option<&[u8]>,
) -> Result<AuthMethodAnswer, ConnectDenial> {
    match exchange.step(data) {
        AuthStep::Continue(data) => Ok(AuthMethodAnswer::Ask(data)),
        AuthStep::Done(identity, said) => {
            Ok(AuthMethodAnswer::Proved(ProvedIdentity { identity, said: Some(said) }))
        }
        AuthStep::Refused(denial) => Err(denial),
    }
}

/// Returns an AUTH packet of this method [MQTT-4.12.0-5].
pub(crate) fn auth<'a>(reason: ReasonCode, method: &'a str, data: &'a [u8]) -> Packet<'a> {
    let set = PropertySet {
        authentication_method: Some(method),
        authentication_data: (!data.is_empty()).then_some(data),
        ..PropertySet::EMPTY
    };
    Packet::Auth(Auth { reason, properties: set.into() })
}

/// Returns the reason code for a client that is refused.
pub(super) fn reason_code(denial: ConnectDenial) -> ReasonCode {
    match denial {
        ConnectDenial::WrongPassword => ReasonCode::BadUserNameOrPassword,
        ConnectDenial::Anonymous
        | ConnectDenial::NotLocal
        | ConnectDenial::Proof
        | ConnectDenial::Mountpoint
        | ConnectDenial::Edge
        | ConnectDenial::Disabled => ReasonCode::NotAuthorized,
        ConnectDenial::Method => ReasonCode::BadAuthenticationMethod,
        ConnectDenial::Busy => ReasonCode::ServerBusy,
        ConnectDenial::Connections => ReasonCode::QuotaExceeded,
        ConnectDenial::Token(fault) if fault.is_for_other_client_or_cluster() => ReasonCode::NotAuthorized,
        ConnectDenial::Token(_) | ConnectDenial::Service => ReasonCode::BadUserNameOrPassword,
        ConnectDenial::NoService | ConnectDenial::NoKeys => ReasonCode::ServerUnavailable,
        ConnectDenial::Banned => ReasonCode::Banned,
    }
}
