//! Decides how to reach a peer: over the link to it, or through a third node. The module does no I/O: it gets what is
//! known and the time, and returns what to do.
//!
//! A link is *doubted* when nothing proves that it works in both directions, and another node can reach the peer. It is
//! trusted again after the answer to a ping that was sent later than that. Before anything is sent through a relay, the
//! receiver is asked for its position in the stream, and again whenever no acknowledgements arrive. The question
//! travels behind the forwards, so its answer tells which of them were lost. If a relay brings no answer, the next one
//! is tried.

use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;

/// If forwards are not acknowledged for this long, another way is looked for, or the receiver is asked for its
/// position.
const WAIT_MAX: Duration = Duration::from_millis(500);
/// A link on which no ping was answered for this long is doubted. There is a ping every 500 ms.
const SILENCE_MAX: Duration = Duration::from_millis(900);
/// A relay is asked whether it still works if it has brought no answer for this long, and is no longer known to reach
/// the peer.
const UNPROVEN_MAX: Duration = Duration::from_secs(1);
/// Time to wait for an answer through a relay. It doubles after each answer that does not come.
const FIRST_PATIENCE: Duration = Duration::from_millis(500);
const LONGEST_PATIENCE: Duration = Duration::from_secs(8);

/// The state of the ways to a peer.
#[derive(Clone, Copy, Debug)]
pub struct PeerStatus<'a> {
    /// The time.
    pub now: Instant,
    /// The link to the peer, if one is up.
    pub link: Option<LinkProof>,
    /// The time since which something has waited for an acknowledgement and none has come. `None` if nothing waits.
    pub waiting_since: Option<Instant>,
    /// Peers that can relay to it, the best first.
    pub through: &'a [NodeName],
}

/// The last proof that a link works in both directions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LinkProof {
    /// When the last answer arrived: to a ping, or to the greeting.
    pub answered: Instant,
    /// When the question for that answer was sent.
    pub asked: Instant,
}

/// A decision about the way to a peer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WayDecision {
    /// Change nothing.
    Stay,
    /// Use the link from now on.
    TakeLink,
    /// Use this peer as a relay from now on, and ask through it first.
    TakeRelay(NodeName),
    /// Ask through the current relay.
    Ask,
    /// There is no way to the peer any more.
    GiveUp,
}

/// Chooses the way to one peer. Call the `handle_*` methods when something happens, and [`WayChooser::review`]
/// regularly.
#[derive(Debug, Default)]
pub struct WayChooser {
    way: Way,
    /// When the link was doubted.
    doubted: Option<Instant>,
}

#[derive(Debug, Default)]
enum Way {
    #[default]
    None,
    Link,
    Relay(Relay),
}

#[derive(Debug)]
struct Relay {
    via: NodeName,
    /// Since when an answer is awaited.
    asked: Option<Instant>,
    /// When it last brought an answer.
    answered: Option<Instant>,
    patience: Duration,
    /// The relays that brought no answer, since one last did.
    failed: Vec<NodeName>,
}

impl WayChooser {
    /// Handles a new link. Its greeting proves that it works.
    pub fn handle_link_up(&mut self) {
        *self = WayChooser { way: Way::Link, doubted: None };
    }

    /// Handles the end of the link.
    pub fn handle_link_down(&mut self) {
        self.doubted = None;
        if matches!(self.way, Way::Link) {
            self.way = Way::None;
        }
    }

    /// Handles the end of the link to the current relay. Also called if the peer has a new incarnation.
    pub fn handle_relay_down(&mut self) {
        if matches!(self.way, Way::Relay(_)) {
            self.way = Way::None;
        }
    }

    /// Handles an answer or an acknowledgement that came through the current relay.
    pub fn handle_answer(&mut self, now: Instant) {
        if let Way::Relay(relay) = &mut self.way {
            relay.asked = None;
            relay.answered = Some(now);
            relay.patience = FIRST_PATIENCE;
            relay.failed.clear();
        }
    }

    /// Decides what to do, and assumes that the caller does it.
    pub fn review(&mut self, status: PeerStatus<'_>) -> WayDecision {
        match &mut self.way {
            Way::None if status.link.is_some() => self.take_link(),
            Way::None => match status.through.first() {
                Some(via) => self.take_relay(via.clone(), FIRST_PATIENCE, Vec::new(), status.now),
                None => WayDecision::Stay,
            },
            Way::Link => match (status.link, status.through.first()) {
                (Some(_), Some(via)) if status.is_doubtful() => {
                    self.doubted = Some(status.now);
                    self.take_relay(via.clone(), FIRST_PATIENCE, Vec::new(), status.now)
                }
                // The link leads to another incarnation.
                (None, Some(via)) => self.take_relay(via.clone(), FIRST_PATIENCE, Vec::new(), status.now),
                _ => WayDecision::Stay,
            },
            Way::Relay(relay) => {
                let doubted = self.doubted;
                if status.link.is_some_and(|proof| doubted.is_none_or(|doubted| proof.asked > doubted)) {
                    return self.take_link();
                }
                if relay.asked.is_some_and(|asked| past(asked, relay.patience, status.now)) {
                    return self.leave_relay(status);
                }
                let vouched = status.through.contains(&relay.via);
                let unproven = relay.answered.is_none_or(|at| past(at, UNPROVEN_MAX, status.now));
                if relay.asked.is_none() && (status.waits() || (!vouched && unproven)) {
                    relay.asked = Some(status.now);
                    return WayDecision::Ask;
                }
                WayDecision::Stay
            }
        }
    }

    /// Leaves the current relay, which brings no answer, for the next one. If there is no other, the same one is tried
    /// again, as long as it is known to reach the peer.
    fn leave_relay(&mut self, status: PeerStatus<'_>) -> WayDecision {
        let Way::Relay(relay) = std::mem::take(&mut self.way) else { return WayDecision::Stay };
        let mut failed = relay.failed;
        failed.push(relay.via);
        let patience = (2 * relay.patience).min(LONGEST_PATIENCE);
        if status.link.is_some() && status.through.is_empty() {
            return self.take_link();
        }
        let untried = status.through.iter().find(|via| !failed.contains(via));
        match untried.or(status.through.first()) {
            Some(via) => {
                if untried.is_none() {
                    failed.clear();
                }
                self.take_relay(via.clone(), patience, failed, status.now)
            }
            None => WayDecision::GiveUp,
        }
    }

    fn take_link(&mut self) -> WayDecision {
        self.way = Way::Link;
        self.doubted = None;
        WayDecision::TakeLink
    }

    fn take_relay(
        &mut self,
        via: NodeName,
        patience: Duration,
        failed: Vec<NodeName>,
        now: Instant,
    ) -> WayDecision {
        self.way = Way::Relay(Relay { via: via.clone(), asked: Some(now), answered: None, patience, failed });
        WayDecision::TakeRelay(via)
    }
}

impl PeerStatus<'_> {
    /// Returns whether the link may not work. The limit is shorter if something waits. It is longer if answers take
    /// long anyway.
    pub fn is_doubtful(&self) -> bool {
        let limit = if self.waits() { WAIT_MAX } else { SILENCE_MAX };
        self.link.is_none_or(|LinkProof { answered, asked }| {
            past(answered, limit + answered.saturating_duration_since(asked), self.now)
        })
    }

    fn waits(&self) -> bool {
        self.waiting_since.is_some_and(|since| past(since, WAIT_MAX, self.now))
    }
}

fn past(since: Instant, limit: Duration, now: Instant) -> bool {
    now.saturating_duration_since(since) >= limit
}

#[cfg(test)]
mod tests {
    use super::*;

    fn name(letter: &str) -> NodeName {
        NodeName::parse(&format!("{letter}@h")).expect("a name")
    }

    /// A chooser with its input and a clock.
    struct Scene {
        chooser: WayChooser,
        now: Instant,
        link: Option<LinkProof>,
        waiting_since: Option<Instant>,
        through: Vec<NodeName>,
    }

    impl Scene {
        fn new(through: &[&str]) -> Scene {
            let through = through.iter().map(|letter| name(letter)).collect();
            let now = Instant::now();
            Scene { chooser: WayChooser::default(), now, link: None, waiting_since: None, through }
        }

        fn linked(through: &[&str]) -> Scene {
            let mut scene = Scene::new(through);
            scene.chooser.handle_link_up();
            scene.pong();
            scene
        }

        fn pong(&mut self) {
            let asked = self.now - Duration::from_millis(1);
            self.link = Some(LinkProof { answered: self.now, asked });
        }

        fn after(&mut self, ms: u64) -> WayDecision {
            self.now += Duration::from_millis(ms);
            self.review()
        }

        fn review(&mut self) -> WayDecision {
            let Scene { now, link, waiting_since, ref through, .. } = *self;
            self.chooser.review(PeerStatus { now, link, waiting_since, through })
        }

        fn answer(&mut self) {
            self.chooser.handle_answer(self.now);
        }
    }

    #[test]
    fn a_link_that_answers_is_kept_however_long_its_acknowledgements_take() {
        let mut scene = Scene::linked(&["b"]);
        scene.waiting_since = Some(scene.now);
        for _ in 0..10 {
            assert_eq!(scene.after(490), WayDecision::Stay);
            scene.pong();
        }
    }

    #[test]
    fn a_link_that_carries_nothing_is_left_within_a_second_and_trusted_again_by_a_new_answer() {
        let mut scene = Scene::linked(&["b"]);
        assert_eq!(scene.after(850), WayDecision::Stay);
        assert_eq!(scene.after(100), WayDecision::TakeRelay(name("b")));
        // Answers to pings that were sent before the doubt prove nothing.
        scene.link = Some(LinkProof { answered: scene.now, asked: scene.now - Duration::from_millis(900) });
        scene.answer();
        assert_eq!(scene.after(100), WayDecision::Stay);
        scene.pong();
        assert_eq!(scene.review(), WayDecision::TakeLink);
        assert_eq!(scene.review(), WayDecision::Stay);
    }

    #[test]
    fn a_silent_link_is_left_sooner_while_output_waits() {
        let mut scene = Scene::linked(&["b"]);
        scene.now += Duration::from_millis(10);
        scene.waiting_since = Some(scene.now);
        assert_eq!(scene.after(480), WayDecision::Stay);
        assert_eq!(scene.after(40), WayDecision::TakeRelay(name("b")));
    }

    #[test]
    fn answers_that_take_long_are_not_late() {
        let mut scene = Scene::linked(&["b"]);
        scene.link = Some(LinkProof { answered: scene.now, asked: scene.now - Duration::from_millis(600) });
        assert_eq!(scene.after(1300), WayDecision::Stay);
        assert_eq!(scene.after(300), WayDecision::TakeRelay(name("b")));
    }

    #[test]
    fn a_silent_link_is_kept_without_another_way() {
        let mut scene = Scene::linked(&[]);
        scene.waiting_since = Some(scene.now);
        assert_eq!(scene.after(10_000), WayDecision::Stay);
        scene.through = vec![name("b")];
        assert_eq!(scene.after(100), WayDecision::TakeRelay(name("b")));
        // No other node can reach it any more.
        scene.through.clear();
        assert_eq!(scene.after(500), WayDecision::TakeLink);
        assert_eq!(scene.after(500), WayDecision::Stay);
    }

    #[test]
    fn a_peer_that_is_not_linked_is_reached_through_the_first_that_answers() {
        let mut scene = Scene::new(&["b", "d"]);
        assert_eq!(scene.review(), WayDecision::TakeRelay(name("b")));
        assert_eq!(scene.after(400), WayDecision::Stay);
        assert_eq!(scene.after(100), WayDecision::TakeRelay(name("d")));
        scene.answer();
        for _ in 0..20 {
            assert_eq!(scene.after(500), WayDecision::Stay, "it is vouched for, and nothing waits");
        }
        scene.waiting_since = Some(scene.now);
        assert_eq!(scene.after(400), WayDecision::Stay);
        assert_eq!(scene.after(100), WayDecision::Ask);
        assert_eq!(scene.after(500), WayDecision::TakeRelay(name("b")));
        assert_eq!(scene.after(500), WayDecision::Stay, "the second one has more time");
        assert_eq!(scene.after(500), WayDecision::TakeRelay(name("b")), "all were tried: from the first on");
        scene.chooser.handle_relay_down();
        scene.through = vec![name("d")];
        assert_eq!(scene.review(), WayDecision::TakeRelay(name("d")), "at once where the relay is lost");
    }

    #[test]
    fn a_relay_without_confirmation_is_asked_and_then_given_up() {
        let mut scene = Scene::new(&["b"]);
        scene.review();
        scene.answer();
        scene.through.clear();
        assert_eq!(scene.after(900), WayDecision::Stay);
        assert_eq!(scene.after(100), WayDecision::Ask);
        scene.answer();
        assert_eq!(scene.after(900), WayDecision::Stay, "it works, whatever is said");
        assert_eq!(scene.after(100), WayDecision::Ask);
        assert_eq!(scene.after(500), WayDecision::GiveUp);
        assert_eq!(scene.after(500), WayDecision::Stay);
    }

    #[test]
    fn a_new_link_is_taken_at_once() {
        let mut scene = Scene::new(&["b"]);
        scene.review();
        scene.chooser.handle_link_up();
        scene.pong();
        assert_eq!(scene.after(400), WayDecision::Stay);
        scene.link = None;
        scene.chooser.handle_link_down();
        assert_eq!(scene.after(10), WayDecision::TakeRelay(name("b")));
    }
}
