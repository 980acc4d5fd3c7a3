//! Re-authentication of a client while it is connected (4.12.1).

use rumormq_access::method::AuthExchange;
use rumormq_access::{ConnectDenial, Identity};
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::{Auth, ReasonCode};

use super::ClientAccessControl;
use super::authentication::{AuthMethodAnswer, step_auth_exchange};
use crate::broker::client::Client;

/// The state of a connection that was opened with an Authentication Method.
pub(crate) struct ReAuthentication {
    method: Box<str>,
    /// The current exchange, if there is one. Other packets are handled meanwhile.
    exchange: Option<Box<dyn AuthExchange>>,
}

/// The answer to an AUTH packet.
pub(crate) struct AuthReply {
    /// The reason code of the broker's AUTH packet.
    pub reason: ReasonCode,
    /// The Authentication Data of the broker's AUTH packet.
    pub data: Vec<u8>,
    /// The identity that the client has proved again, if the exchange is complete.
    pub proved: Option<Identity>,
}

impl ReAuthentication {
    /// Creates the state of a connection that was opened with this method.
    pub fn new(method: Box<str>) -> ReAuthentication {
        ReAuthentication { method, exchange: None }
    }

    /// Returns the Authentication Method.
    pub fn method(&self) -> &str {
        &self.method
    }

    /// Handles an AUTH packet of a client. It begins an exchange or continues it. An error ends the connection.
    pub fn handle_auth(
        &mut self,
        permissions: &ClientAccessControl,
        client: &Client,
        packet: &Auth<'_>,
    ) -> Result<AuthReply, ReasonCode> {
        let violation = Err(ReasonCode::ProtocolError);
        if packet.properties.authentication_method != Some(&*self.method) {
            return violation; // [MQTT-4.12.0-5], [MQTT-4.12.1-1]
        }
        let known = client.lock().record.identity.clone();
        let (exchange, data) = match (packet.reason, &mut self.exchange) {
            (ReasonCode::ReAuthenticate, none @ None) => {
                let access = permissions.access_of(&known);
                let Some(method) = access.method(&self.method) else { return violation };
                (none.insert(method.begin(client.own_id())), packet.properties.authentication_data)
            }
            (ReasonCode::ContinueAuthentication, Some(exchange)) => {
                (exchange, Some(packet.properties.authentication_data.unwrap_or_default()))
            }
            _ => return violation,
        };
        match step_auth_exchange(&mut **exchange, data) {
            Ok(AuthMethodAnswer::Ask(data)) => {
                Ok(AuthReply { reason: ReasonCode::ContinueAuthentication, data, proved: None })
            }
            Ok(AuthMethodAnswer::Proved(proof)) => {
                let identity = proof.identity.within(known.scope().cloned());
                // The user of a connection cannot change. Another user has to connect again.
                if identity != known {
                    return Err(refuse_reauthentication(permissions, client, ConnectDenial::Proof));
                }
                self.exchange = None;
                permissions.context.metrics.authentications.with_label_values(&["accepted_again"]).inc();
                let data = proof.said.unwrap_or_default();
                Ok(AuthReply { reason: ReasonCode::Success, data, proved: Some(identity) })
            }
            Err(denial) => Err(refuse_reauthentication(permissions, client, denial)),
        }
    }
}

/// Logs and counts a failed re-authentication. Returns the reason code that ends the connection [MQTT-4.12.1-2].
fn refuse_reauthentication(
    permissions: &ClientAccessControl,
    client: &Client,
    denial: ConnectDenial,
) -> ReasonCode {
    permissions.context.metrics.authentications.with_label_values(&[denial.label()]).inc();
    if let Some(suppressed) = permissions.denials.may_log(denial, clock::now()) {
        let advice = denial.advice();
        tracing::warn!(
            client = client.id(),
            suppressed,
            "client did not authenticate again: {denial}; {advice}"
        );
    }
    ReasonCode::NotAuthorized
}
