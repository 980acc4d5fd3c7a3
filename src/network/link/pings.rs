//! Decides when a link is pinged, and when it is silent. The module does no I/O.
//!
//! Anything that arrives proves that the link works, so a ping may wait behind data. If only one direction is broken,
//! the end that receives nothing notices, and publishes it for both.

use std::time::{Duration, Instant};

use rumormq_gossip::probe::NetworkConditions;

/// A frame that has got no answer for this time and four round trips is followed by a ping.
const PING_IF_UNANSWERED_FOR: Duration = Duration::from_millis(200);
/// A link counts as silent if nothing arrives for this long after a ping, plus an allowance for a slow network.
const LINK_SILENT_AFTER_PING: Duration = Duration::from_millis(600);
/// A silent link is closed after this time. Other paths are used sooner.
const CLOSE_SILENT_LINK_AFTER: Duration = Duration::from_secs(15);
/// The shortest and the longest time after which a ping goes along with other frames, to measure the link.
const PIGGYBACK_PING_INTERVAL_RANGE: (Duration, Duration) =
    (Duration::from_millis(400), Duration::from_secs(4));
/// If a timeout is handled this much too late, the process did not run, and answers may wait in its sockets.
const PROCESS_PAUSE_THRESHOLD: Duration = Duration::from_millis(200);

/// The pings of one link. Its reader and writer call `handle_*`; its watch calls [`LinkPingState::handle_timeout`].
#[derive(Debug)]
pub struct LinkPingState {
    /// The state of the network at the last timeout.
    pub network: NetworkConditions,
    /// When the first ping since the last pong was sent. Only a pong shows that the outgoing direction works.
    pub unanswered_since: Option<Instant>,
    /// The time stamp of the peer's last ping, until the writer takes it for the answer.
    pub pong_due: Option<u64>,
    pinged: Instant,
    written: Instant,
    /// When the first frame that expects an answer was sent since the last read. `waiting_since` is that time for a
    /// ping.
    asked: Option<Instant>,
    waiting_since: Option<Instant>,
    /// Whether the next write is to have a ping.
    is_wanted: bool,
    is_silent: bool,
    /// When bytes last arrived on the link after it had counted as silent.
    recovered: Option<Instant>,
    due: Instant,
}

/// Whether the peer answers a link's pings in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PingVerdict {
    Yes,
    /// An answer is late, so the peer should be probed.
    Late,
    Silent,
    /// The link has been silent for so long that it is to be closed.
    Never,
}

impl LinkPingState {
    /// Creates the state of a new link, which begins with a ping.
    pub fn new(network: NetworkConditions, now: Instant) -> LinkPingState {
        LinkPingState {
            network,
            unanswered_since: None,
            pong_due: None,
            pinged: now,
            written: now,
            asked: None,
            waiting_since: None,
            is_wanted: true,
            is_silent: false,
            recovered: None,
            due: now,
        }
    }

    /// Handles a write, and returns whether to add a ping.
    pub fn handle_write(&mut self, is_question: bool, is_probe: bool, now: Instant) -> bool {
        let pings = std::mem::take(&mut self.is_wanted)
            || is_probe
            || is_question && now >= self.pinged + self.piggyback_after();
        if pings {
            self.pinged = now;
            self.unanswered_since.get_or_insert(now);
            self.waiting_since.get_or_insert(now);
        }
        if pings || is_question {
            self.asked.get_or_insert(now);
        }
        self.written = now;
        pings
    }

    /// Handles the arrival of bytes. `is_partial` says that they end within a frame. Returns whether the link was
    /// silent.
    pub fn handle_read(&mut self, is_partial: bool, now: Instant) -> bool {
        if self.is_silent {
            self.recovered = Some(now);
        }
        (self.asked, self.waiting_since) = (None, None);
        // The peer's ping is stuck behind the long frame that it is sending, so send it a ping as a sign of life.
        self.is_wanted |=
            is_partial && now >= self.written + LINK_SILENT_AFTER_PING / 2 + 2 * self.network.delay;
        std::mem::take(&mut self.is_silent)
    }

    /// Restarts the wait for a ping's answer, for example because the peer has read from a full send buffer.
    pub fn handle_progress(&mut self, now: Instant) {
        self.waiting_since = self.waiting_since.map(|_| now);
    }

    /// Restarts the wait for a ping's answer, because the peer's transport has acknowledged packets: the answer may be
    /// stuck behind a lost packet. This extends the wait only up to `CLOSE_SILENT_LINK_AFTER`.
    pub fn handle_transport_ack(&mut self, now: Instant) {
        if self.asked.is_some_and(|at| now < at + CLOSE_SILENT_LINK_AFTER) {
            self.handle_progress(now);
        }
    }

    /// Notes that an answer to an earlier frame is still missing.
    pub fn expect_answer(&mut self, now: Instant) {
        self.asked.get_or_insert(now);
    }

    /// Asks for a ping, unless one is unanswered.
    pub fn test(&mut self, now: Instant) {
        self.is_wanted |= self.waiting_since.is_none();
        self.waiting_since.get_or_insert(now);
    }

    /// Lets the link count as silent until anything arrives, because the peer answers no probes.
    pub fn give_up(&mut self, now: Instant) {
        self.test(now);
        self.is_silent = true;
    }

    /// Does the due work. The link gets a ping at least once in `interval`, and its answers may be late by `slack`.
    pub fn handle_timeout(&mut self, interval: Duration, slack: Duration, now: Instant) -> PingVerdict {
        if now > self.due + PROCESS_PAUSE_THRESHOLD {
            self.handle_progress(now);
        }
        let next_ping =
            self.asked.map(|at| at + self.ping_after()).into_iter().fold(self.pinged + interval, Ord::min);
        if now >= next_ping {
            self.test(now);
        }
        let Some(since) = self.waiting_since else {
            self.due = next_ping;
            return PingVerdict::Yes;
        };

        let patience = LINK_SILENT_AFTER_PING + slack + 8 * self.network.delay;
        let steps = [
            ((patience - slack) / 2 + slack.min(LINK_SILENT_AFTER_PING), PingVerdict::Yes),
            (patience, PingVerdict::Late),
            (patience + CLOSE_SILENT_LINK_AFTER, PingVerdict::Silent),
        ];
        let Some((until, state)) = steps.into_iter().find(|(until, _)| now < since + *until) else {
            return PingVerdict::Never;
        };
        self.due = (since + until).min(now + LINK_SILENT_AFTER_PING);
        self.is_silent |= state == PingVerdict::Silent;
        if self.is_silent { PingVerdict::Silent } else { state }
    }

    /// Returns when to call [`LinkPingState::handle_timeout`].
    pub fn poll_timeout(&self) -> Instant {
        self.due
    }

    /// Brings the next timeout forward if a write needs an earlier one. Returns whether it did.
    pub fn poll_earlier_timeout(&mut self) -> bool {
        let due =
            self.asked.map(|at| at + self.ping_after()).filter(|due| (self.written..self.due).contains(due));
        due.inspect(|due| self.due = *due).is_some()
    }

    /// Returns whether the writer has to send a ping or a pong.
    pub fn is_wanted(&self) -> bool {
        self.is_wanted || self.pong_due.is_some()
    }

    /// Returns whether the link is silent, or was so lately. The bytes that end a silence may be old: a kernel goes on
    /// sending for a process that has died.
    pub fn was_recently_silent(&self, now: Instant) -> bool {
        self.is_silent || self.recovered.is_some_and(|at| now < at + CLOSE_SILENT_LINK_AFTER)
    }

    /// Returns whether bytes have ended a silence, but no pong has. Then only the incoming direction may work.
    pub fn may_be_one_way(&self, now: Instant) -> bool {
        let is_unanswered = |at: Instant| self.unanswered_since.is_some_and(|since| since < at);
        self.was_recently_silent(now) && self.recovered.is_some_and(is_unanswered)
    }

    /// Returns the time of the first unanswered ping, if the link is silent.
    pub fn silent_since(&self) -> Option<Instant> {
        self.waiting_since.filter(|_| self.is_silent)
    }

    /// Returns how long the writer may wait for the peer to read.
    pub fn blocked_write_timeout(&self) -> Duration {
        CLOSE_SILENT_LINK_AFTER + 100 * self.network.delay
    }

    fn ping_after(&self) -> Duration {
        PING_IF_UNANSWERED_FOR + 4 * self.network.delay
    }

    fn piggyback_after(&self) -> Duration {
        (PIGGYBACK_PING_INTERVAL_RANGE.0 + 64 * self.network.delay).min(PIGGYBACK_PING_INTERVAL_RANGE.1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const IDLE: Duration = Duration::from_secs(60);

    fn ms(count: u64) -> Duration {
        Duration::from_millis(count)
    }

    /// Returns a link whose first ping was answered, and that has then sent a frame.
    fn after_question(delay: Duration, start: Instant) -> LinkPingState {
        let mut pings =
            LinkPingState::new(NetworkConditions { delay, ..NetworkConditions::default() }, start);
        assert!(pings.handle_write(false, false, start));
        pings.handle_read(false, start);
        pings.handle_timeout(IDLE, Duration::ZERO, start);
        assert_eq!(pings.poll_timeout(), start + IDLE);
        assert!(!pings.handle_write(true, false, start) && pings.poll_earlier_timeout());
        pings
    }

    fn run_until(pings: &mut LinkPingState, wanted: PingVerdict) -> Instant {
        loop {
            let now = pings.poll_timeout();
            if pings.handle_timeout(IDLE, Duration::ZERO, now) == wanted {
                return now;
            }
        }
    }

    #[test]
    fn an_unanswered_frame_makes_the_link_silent_later_on_a_slow_network() {
        let start = Instant::now();
        for (delay, times) in [(0, [500, 800, 15_800]), (1000, [8500, 12_800, 27_800])] {
            let pings = &mut after_question(ms(delay), start);
            assert_eq!(
                [PingVerdict::Late, PingVerdict::Silent, PingVerdict::Never]
                    .map(|it| run_until(pings, it) - start),
                times.map(ms)
            );
        }
    }

    #[test]
    fn a_silence_is_remembered_after_its_end() {
        let pings = &mut after_question(ms(0), Instant::now());
        let now = run_until(pings, PingVerdict::Silent);
        pings.handle_read(false, now);
        assert_eq!(
            [now, now + CLOSE_SILENT_LINK_AFTER].map(|at| pings.was_recently_silent(at)),
            [true, false]
        );
    }

    #[test]
    fn any_data_is_an_answer() {
        let start = Instant::now();
        let pings = &mut after_question(ms(0), start);
        let now = run_until(pings, PingVerdict::Silent);
        assert!(pings.handle_write(false, false, now) && pings.handle_read(false, now));
        assert_eq!((pings.silent_since(), pings.is_wanted()), (None, false));
        pings.handle_read(true, now + ms(300));
        assert!(pings.is_wanted(), "the sender of a long frame gets a sign");
    }

    #[test]
    fn a_pause_of_this_node_is_no_silence_of_the_link() {
        let pings = &mut after_question(ms(0), Instant::now());
        let resumed = run_until(pings, PingVerdict::Late) + ms(10_000);
        assert_eq!(pings.handle_timeout(IDLE, Duration::ZERO, resumed), PingVerdict::Yes);
        assert_eq!(run_until(pings, PingVerdict::Silent), resumed + LINK_SILENT_AFTER_PING);
    }
}
