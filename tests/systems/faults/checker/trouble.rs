//! Determines when nodes could not reach each other, or were down.

use crate::faults::history::{Event, Fault, FaultKind, History, Moment, Node};

const SECOND: Moment = 1_000_000;

/// The time after a fault in which it may still affect nodes, until they know that the others live, and have
/// reconnected.
const AFTERMATH: Moment = 5 * SECOND;
/// Without faults, an acknowledged message reaches its subscribers within this time, on a machine that has other work
/// to do.
pub const PROMPT: Moment = 5 * SECOND;
/// A message that a fault delays arrives within this time from the end of the fault on. So does one in a network that
/// loses packets.
const LATE: Moment = 20 * SECOND;
/// With `fsync = interval`, a publisher may be told this long before its message is on disk. That is 50 ms and a write
/// under way, after the publisher has waited a second for a node that is silent.
pub const UNWRITTEN: Moment = 2 * SECOND;

/// A node still works for this long after a fault has begun that ends it, on a machine that has other work to do.
const DYING: Moment = SECOND / 4;

/// The faults of a history.
pub struct Troubles {
    faults: Vec<Fault>,
}

impl Troubles {
    pub fn of(history: &History) -> Troubles {
        let fault = |event: &Event| match event {
            Event::Fault(fault) => Some(fault.clone()),
            _ => None,
        };
        Troubles { faults: history.events.iter().filter_map(fault).collect() }
    }

    /// Returns the faults that had an effect in this time.
    fn within(&self, from: Moment, until: Moment) -> impl Iterator<Item = &Fault> {
        self.faults.iter().filter(move |fault| fault.from <= until && end(fault) >= from)
    }

    /// Returns whether two nodes could not reach each other directly at any time in between, or one of them was down.
    pub fn apart(&self, a: Node, b: Node, from: Moment, until: Moment) -> bool {
        self.within(from, until).any(|fault| separates(&fault.kind, a, b))
    }

    /// Like `apart`, including packet loss.
    pub fn hindered(&self, a: Node, b: Node, from: Moment, until: Moment) -> bool {
        let lossy = |kind: &FaultKind| matches!(kind, FaultKind::Loss { node, .. } if [a, b].contains(node));
        self.within(from, until).any(|fault| separates(&fault.kind, a, b) || (a != b && lossy(&fault.kind)))
    }

    /// Returns when the node went down for the first time in this period, with its messages.
    pub fn died(&self, node: Node, from: Moment, until: Moment) -> Option<Moment> {
        let deaths = self.faults.iter().filter(|fault| is_death(&fault.kind, node));
        first_between(deaths, from, until)
    }

    /// Returns when the node lost messages from this period that waited for other nodes. Without a disk, it loses all
    /// of them when it goes down, and with one, the last ones before a crash. A node that stops still acknowledges for
    /// a moment.
    pub fn lost_buffers(&self, node: Node, from: Moment, until: Moment) -> Option<Moment> {
        let lost = self.faults.iter().filter(|fault| match fault.kind {
            FaultKind::Kill { node: dead, data_dir } => {
                dead == node && (!data_dir || fault.from < from + UNWRITTEN)
            }
            FaultKind::Stop { node: dead, data_dir } => dead == node && !data_dir,
            _ => false,
        });
        first_between(lost, from, until)
    }

    /// Returns whether the node was started again without its data at any time in between, or shortly before.
    pub fn forgot(&self, node: Node, from: Moment, until: Moment) -> bool {
        self.within(from, until).any(|fault| match fault.kind {
            FaultKind::Kill { node: dead, data_dir } | FaultKind::Stop { node: dead, data_dir } => {
                dead == node && !data_dir && fault.until.is_some()
            }
            _ => false,
        })
    }

    /// Returns whether any node has returned with an old state at any time in between. It may have messages again that
    /// their subscribers have had.
    pub fn any_restored(&self, from: Moment, until: Moment) -> bool {
        self.within(from, until).any(|fault| matches!(fault.kind, FaultKind::Restore { .. }))
    }

    /// Returns whether the node was down or paused at any time in between.
    pub fn absent(&self, node: Node, from: Moment, until: Moment) -> bool {
        self.within(from, until).any(|fault| separates(&fault.kind, node, node))
    }

    /// Returns whether the node was down at that time.
    pub fn down(&self, node: Node, at: Moment) -> bool {
        let deaths = self.faults.iter().filter(|fault| is_death(&fault.kind, node));
        deaths.into_iter().any(|fault| fault.from <= at && fault.until.is_none_or(|until| at <= until))
    }

    /// Returns when the faults of this time are over, with those that overlap them. They may also begin soon after,
    /// while a client connects.
    pub fn over_after(&self, at: Moment) -> Moment {
        let mut over = at + AFTERMATH;
        loop {
            let harmful = |fault: &&Fault| !matches!(fault.kind, FaultKind::ClockStep { .. });
            match self.within(at, over).filter(harmful).map(end).max().filter(|&later| later > over) {
                Some(later) => over = later,
                None => return over,
            }
        }
    }

    /// Returns the starts of the node since then, each with the time from its death until it was ready.
    pub fn restarts(
        &self,
        node: Node,
        from: Moment,
        until: Moment,
    ) -> impl Iterator<Item = (Moment, Moment)> {
        let deaths = self.faults.iter().filter(move |fault| is_death(&fault.kind, node));
        let times = deaths.map(|fault| (fault.from, fault.until.unwrap_or(Moment::MAX)));
        times.filter(move |&(died, _)| (from..=until).contains(&died))
    }

    /// Returns whether the node could not reach any other at any time in between.
    pub fn cut_off(&self, node: Node, from: Moment, until: Moment) -> bool {
        self.within(from, until).any(|fault| match &fault.kind {
            FaultKind::Cut { pairs } => pairs.iter().any(|pair| pair.0 == node || pair.1 == node),
            FaultKind::Pause { .. } => true,
            FaultKind::Loss { .. } => true,
            _ => false,
        })
    }

    /// Returns when a message that was published on `a` and acknowledged then must have reached a subscriber on `b`
    /// that reads.
    pub fn due(&self, a: Node, b: Node, sent: Moment, acked: Moment) -> Moment {
        let mut due = acked + PROMPT;
        loop {
            let held_up = self.within(sent, due).filter_map(|fault| match &fault.kind {
                FaultKind::Loss { node, .. } if a != b && [a, b].contains(node) => Some(acked + LATE),
                kind if separates(kind, a, b) => Some(end(fault).saturating_add(LATE)),
                _ => None,
            });
            match held_up.max().filter(|&later| later > due) {
                Some(later) => due = later,
                None => return due,
            }
        }
    }
}

/// Returns when the first of these nodes died in this period.
fn first_between<'a>(deaths: impl Iterator<Item = &'a Fault>, from: Moment, until: Moment) -> Option<Moment> {
    let had_an_effect = |fault: &&Fault| fault.from + DYING >= from && fault.from <= until;
    deaths.filter(had_an_effect).map(|fault| fault.from.max(from)).min()
}

fn end(fault: &Fault) -> Moment {
    fault.until.map_or(Moment::MAX, |until| until + AFTERMATH)
}

fn is_death(kind: &FaultKind, of: Node) -> bool {
    matches!(kind, FaultKind::Kill { node, .. } | FaultKind::Stop { node, .. } if *node == of)
}

fn separates(kind: &FaultKind, a: Node, b: Node) -> bool {
    match kind {
        FaultKind::Cut { pairs } => pairs.contains(&(a, b)) || pairs.contains(&(b, a)),
        FaultKind::Pause { node } | FaultKind::Kill { node, .. } | FaultKind::Stop { node, .. } => {
            [a, b].contains(node)
        }
        FaultKind::Loss { .. } | FaultKind::ClockStep { .. } | FaultKind::Restore { .. } => false,
    }
}
