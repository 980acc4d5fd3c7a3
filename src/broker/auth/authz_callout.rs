//! The opinions of the operator's service about the client of one connection: what it may publish and subscribe to. The
//! connection is not read while it waits for one, so its packets stay in order, and no other client waits.

use std::collections::HashMap;
use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::{Context, Poll, ready};
use std::time::Instant;

use super::acl_denials::log_denied;
use crate::access::acl::Refusal;
use crate::access::actions::Actions;
use crate::access::callout::actions::{Action, ActionService, Actor, ServiceVerdict};
use crate::access::rules::Rules;
use crate::access::{Access, Identity};
use crate::broker::client::{Attachment, Client};
use crate::broker::{Broker, Routing, observe};
use crate::codec::packet::{Connect, ReasonCode};

/// With more topics and filters than this, all are forgotten before the next question.
const KNOWN_MAX: usize = 256;

/// The known opinions, and the questions that wait for an answer.
#[derive(Default)]
pub(crate) struct AuthzCallout {
    /// `None` if the service is not asked about the client.
    asked: Option<Box<Asked>>,
    /// The generation of the rules, plus one, for which `asked` was set.
    generation: u64,
}

struct Asked {
    service: Arc<ActionService>,
    actor: Arc<Actor>,
    /// By topic or filter.
    known: HashMap<Box<str>, Known>,
    answers: Option<Answers>,
    /// Whether the next packet is the one that the last answers are about. They count for it in any case.
    is_answered: bool,
}

/// The answers to the questions about a packet.
type Answers = Pin<Box<dyn Future<Output = Vec<(Box<str>, Action, Option<ServiceVerdict>)>> + Send>>;

/// The opinions about a topic or filter.
struct Known {
    /// The actions that the service was asked about.
    asked: Actions,
    allowed: Actions,
    until: Instant,
}

impl AuthzCallout {
    /// Returns whether the service has to be asked about the client.
    #[inline]
    pub fn are_needed(&mut self, broker: &Broker, client: &Client) -> bool {
        let generation = broker.permissions.rules.load(Ordering::Relaxed) + 1;
        if self.generation != generation {
            self.begin(broker, client);
            self.generation = generation;
        }
        self.asked.is_some()
    }

    #[cold]
    fn begin(&mut self, broker: &Broker, client: &Client) {
        let identity = broker.permissions.identity_for_rules(client);
        let access = broker.permissions.access_of(&identity);
        self.asked = access.action_service(&identity).cloned().map(|service| {
            let actor = actor(&access, client.own_id(), &identity, client.lock().attachment.as_ref());
            Box::new(Asked {
                service,
                actor: Arc::new(actor),
                known: HashMap::new(),
                answers: None,
                is_answered: false,
            })
        });
    }

    /// Forgets everything, because the client's identity has changed.
    pub fn forget(&mut self) {
        *self = AuthzCallout::default();
    }

    /// Returns whether the next packet, which is about these topics or filters, has to wait for opinions. If so, they
    /// are requested; see [`AuthzCallout::poll`].
    pub fn request<'a>(
        &mut self,
        questions: impl Iterator<Item = (&'a str, Action)> + Clone,
        now: Instant,
    ) -> bool {
        let Some(asked) = &mut self.asked else { return false };
        if std::mem::take(&mut asked.is_answered) {
            return false;
        }
        let knows = |asked: &Asked, topic: &str, action: Action| {
            let known = asked.known.get(topic);
            known.is_some_and(|known| now < known.until && known.asked.overlaps(action.actions()))
        };
        if questions.clone().all(|(topic, action)| knows(asked, topic, action)) {
            return false;
        }
        if asked.known.len() > KNOWN_MAX {
            asked.known.clear();
        }
        let unknown = questions.filter(|(topic, action)| !knows(asked, topic, *action));
        let unknown: Vec<(Box<str>, Action)> =
            unknown.map(|(topic, action)| (topic.into(), action)).collect();
        let (service, actor) = (asked.service.clone(), asked.actor.clone());
        asked.answers = Some(Box::pin(async move {
            let (mut answers, mut is_away) = (Vec::with_capacity(unknown.len()), false);
            for (topic, action) in unknown {
                // A service that has failed once is not given time for each filter of a packet.
                let answer = if is_away { None } else { service.ask(&actor, action, &topic).await };
                is_away |= answer.is_none();
                answers.push((topic, action, answer));
            }
            answers
        }));
        true
    }

    /// Returns whether all requested opinions are there. The task is woken when they are.
    pub fn poll(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        let Some(asked) = &mut self.asked else { return Poll::Ready(()) };
        let Some(answers) = &mut asked.answers else { return Poll::Ready(()) };
        let answers = ready!(answers.as_mut().poll(cx));
        asked.answers = None;
        asked.is_answered = true;
        let now = Instant::now();
        for (topic, action, opinion) in answers {
            // While the service is away, its last opinion counts.
            if let Some(opinion) = opinion {
                let new = || Known { asked: Actions::NONE, allowed: Actions::NONE, until: now };
                asked.known.entry(topic).or_insert_with(new).note(action.actions(), opinion, now);
            }
        }
        Poll::Ready(())
    }

    /// Returns whether the service forbids the action, or has never answered. Call this only for what was
    /// [requested](Opinions::request).
    #[inline]
    pub fn forbid(&self, topic: &str, action: Action) -> bool {
        self.asked.as_ref().is_some_and(|asked| {
            asked.known.get(topic).is_none_or(|known| !known.allowed.overlaps(action.actions()))
        })
    }
}

impl Known {
    fn note(&mut self, actions: Actions, opinion: ServiceVerdict, now: Instant) {
        let until = now + opinion.max_age;
        if self.until <= now {
            self.asked = Actions::NONE;
            self.until = until;
        }
        self.until = self.until.min(until);
        self.asked = self.asked.or(actions);
        self.allowed = match opinion.allows {
            true => self.allowed.or(actions),
            false => self.allowed.without(actions),
        };
    }
}

impl Routing {
    /// Returns the topic filter that the service is asked about, without the group of a shared subscription.
    pub(crate) fn asked_filter<'a>(&self, text: &'a str) -> &'a str {
        let (filter, _) = self.exclusive.split(text);
        let shared = filter.strip_prefix("$share/").and_then(|shared| shared.split_once('/'));
        shared.map_or(filter, |(_, filter)| filter)
    }
}

impl Broker {
    /// Returns the service's decision about the will of a client that connects, if it has to be asked. The error is the
    /// reason code for CONNACK.
    pub(crate) fn ask_about_will(
        &self,
        connect: &Connect<'_>,
        identity: &Identity,
        attachment: &Attachment,
    ) -> Option<impl Future<Output = Result<(), ReasonCode>> + Send + use<>> {
        let will = connect.will.as_ref()?;
        if observe::is_own_bridge_state(will.topic.as_str(), connect.client_id)
            && identity.mountpoint().is_empty()
        {
            return None;
        }
        let access = self.permissions.access_of(identity);
        let service = access.action_service(identity)?.clone();
        let actor = actor(&access, connect.client_id, identity, Some(attachment));
        let (identity, peer) = (identity.clone(), attachment.peer);
        let (topic, action) = (will.topic.as_str().to_owned(), publish(will.qos as u8, will.retain));
        Some(async move {
            let opinion = service.ask(&actor, action, &topic).await;
            if opinion.is_some_and(|opinion| opinion.allows) {
                return Ok(());
            }
            log_denied(&actor.client_id, &identity, peer, "will", &topic, Refusal::Service);
            Err(if opinion.is_some() { ReasonCode::NotAuthorized } else { ReasonCode::ServerUnavailable })
        })
    }
}

/// Returns the action of a publish.
pub(crate) fn publish(qos: u8, retain: bool) -> Action {
    Action::Publish { qos, retain }
}

fn actor(access: &Access, client_id: &str, identity: &Identity, attachment: Option<&Attachment>) -> Actor {
    Actor {
        client_id: client_id.into(),
        username: identity.username().map(Into::into),
        origin: attachment.map(Attachment::origin).unwrap_or_default(),
        has_rules: Rules::of(access.acl().map(Arc::as_ref), identity).is_some(),
    }
}
