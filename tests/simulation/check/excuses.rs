//! The exceptions of `docs/reference/delivery.md`: when they apply in a history.

use std::ops::Range;

use super::destruction::Destruction;
use crate::boxes::QUEUE_GROUP;
use crate::device::{CREW, Habit, ORDERS};
use crate::features::Feature;
use crate::history::{DeviceId, History, Incident};
use crate::journal::Exit;
use crate::nodes::name_of;
use crate::operator::Fault;
use crate::scenario::Room;
use crate::world::{HostId, Millis};

/// The time after a fault until all nodes have noticed it or its end, and have links again.
pub const NOTICE: Millis = 5_000;
/// The longest time between two pings on an idle link, and the time in which traffic then takes another path.
const IDLE_PING: Millis = 40_000;
const REROUTE: Millis = 2_400;
/// The most recent changes that a node's disk may lack when its process ends, with a slow disk.
const UNWRITTEN: Millis = 2_000;
/// The longest time in which the copies of one session meet again after a partition.
pub const MERGE: Millis = 30_000;
/// The longest pause of TCP on a connection that a device has not given up.
const REPEAT: Millis = 15_000;
/// The time after which a keeper takes the sessions of a node that is away, with their wills.
pub const TAKEOVER: Millis = 60_000;
/// The time in which another WAN link replaces one whose end is gone, or in which a WAN link is back after a partition.
const NEW_LINE: Millis = 20_000;
/// The time in which a subscription crosses a thin WAN link that is full, as docs/reference/sites.md says.
const FULL_LINE: Millis = 15_000;
/// The time before a node is ready in which it takes part in the cluster.
const START: Millis = 1_000;

pub struct Excuses<'a> {
    pub(super) history: &'a History,
    pub(super) destructions: Vec<Destruction>,
    /// The times in which a node without state has reached no member.
    unjoined: Vec<Range<Millis>>,
    /// The times in which a node may reach no place of a session.
    splits: Vec<Range<Millis>>,
    /// Those of the splits that are not only between sites.
    splits_in_sites: Vec<Range<Millis>>,
    /// The times in which a node was away while another one was, too.
    outages: Vec<Range<Millis>>,
}

/// Returns the part of a node's own state that a fault destroys, by the time at which it was changed. A killed process
/// has written all that it has acknowledged.
fn destroyed(incident: &Incident) -> Option<Range<Millis>> {
    destroyed_of_copies(incident).filter(|_| !(incident.fault == Fault::Kill && incident.has_disk))
}

/// Like [`destroyed`], for the replicas that a node has as a keeper. It confirms these before it writes them.
fn destroyed_of_copies(incident: &Incident) -> Option<Range<Millis>> {
    let at = incident.time.start;
    match incident.fault {
        Fault::Kill | Fault::PowerOff if incident.has_disk => Some(at.saturating_sub(UNWRITTEN)..at + NOTICE),
        Fault::Kill | Fault::PowerOff | Fault::LoseDisk | Fault::OldDisk | Fault::Damage | Fault::Forget => {
            Some(0..(at + NOTICE).max(incident.ended.unwrap_or(at)))
        }
        _ => None,
    }
}

pub fn is_apart(incident: &Incident) -> bool {
    matches!(
        incident.fault,
        Fault::Cut
            | Fault::CutSite
            | Fault::Unplug
            | Fault::CutFrom(_)
            | Fault::Pause
            | Fault::PoorLines
            | Fault::Readdress
            | Fault::Split(_)
    )
}

/// Returns whether the node starts without any state after this fault.
pub fn starts_empty(incident: &Incident) -> bool {
    matches!(incident.fault, Fault::Add | Fault::LoseDisk)
        || incident.fault.ends_process() && !incident.has_disk
}

/// Returns when a node that starts without state can reach a member that has one. Until then it knows no subscriptions.
fn reaches_state(history: &History, incident: &Incident) -> Option<Millis> {
    let started = incident.time.end;
    let back = |node: &HostId| {
        let open = history.incidents.iter().filter(|it| (it.time.start..=it.time.end).contains(&started));
        let mut away = open.filter(|it| it.node == *node && (it.fault.ends_process() || is_apart(it)));
        let back = away.try_fold(started, |back, it| (!starts_empty(it)).then_some(back.max(it.time.end)))?;
        // The node may have started without state itself, and not have met any yet.
        let earlier = history.incidents.iter().filter(|it| it.node == *node && it.time.end < started);
        let last = earlier.filter(|it| starts_empty(it)).max_by_key(|it| it.time.end);
        let back = last.and_then(|it| reaches_state(history, it)).map_or(back, |at| at.max(back));
        // One of the two may be cut off by then.
        let cuts =
            history.incidents.iter().filter(|it| is_apart(it) && [*node, incident.node].contains(&it.node));
        Some(cuts.fold(
            back,
            |back, it| if back > started && it.time.contains(&back) { it.time.end } else { back },
        ))
    };
    let has_left = |node: &HostId| {
        let ends = |it: &Incident| matches!(it.fault, Fault::Drain | Fault::Leave | Fault::Forget);
        history
            .incidents
            .iter()
            .any(|it| it.node == *node && ends(it) && it.ended.is_some_and(|at| at <= started))
    };
    incident
        .others
        .iter()
        .filter(|node| !has_left(node))
        .filter_map(back)
        .min()
        .filter(|_| starts_empty(incident))
}

/// Returns when a node that starts with an old disk can reach another member, if all were added after that disk's time.
fn meets_newer_members(history: &History, incident: &Incident) -> Option<Millis> {
    let is_added =
        |node: &HostId| history.incidents.iter().any(|it| it.node == *node && it.fault == Fault::Add);
    let as_empty = Incident { fault: Fault::LoseDisk, ..incident.clone() };
    let is_stranger = incident.fault == Fault::OldDisk && incident.others.iter().all(is_added);
    reaches_state(history, &as_empty).filter(|reached| is_stranger && *reached > incident.time.end)
}

pub fn lasting(incident: &Incident) -> Range<Millis> {
    incident.time.start..incident.time.end + NOTICE
}

pub fn overlap(one: &Range<Millis>, other: &Range<Millis>) -> bool {
    one.start < other.end && other.start < one.end
}

/// Joins the splits that overlap. Nodes that one fault has parted stay apart if the next one begins before its end.
fn joined(mut splits: Vec<Range<Millis>>) -> Vec<Range<Millis>> {
    splits.sort_by_key(|split| split.start);
    splits.dedup_by(|next, split| {
        let goes_on = overlap(next, split);
        split.end = if goes_on { split.end.max(next.end) } else { split.end };
        goes_on
    });
    splits
}

impl<'a> Excuses<'a> {
    pub fn of(history: &'a History) -> Excuses<'a> {
        let (mut destructions, mut splits, mut outages) = (Vec::new(), Vec::new(), Vec::new());
        let (mut cuts_of_sites, mut unjoined) = (Vec::new(), Vec::new());
        for (index, incident) in history.incidents.iter().enumerate() {
            let at = incident.time.start;
            let earlier = history.incidents[..index].iter().filter(|earlier| earlier.node != incident.node);
            // A node cannot tell at once that its keeper is gone.
            let unnoticed = earlier.clone().filter(|earlier| at < earlier.time.start + NOTICE);
            let lost_too =
                unnoticed.clone().filter_map(destroyed_of_copies).map(|changes| changes.start).min();
            let is_alone = !incident.had_replica || lost_too.is_some() || unnoticed.clone().any(is_apart);
            // A node that reaches no other one cannot hand anything over.
            let is_isolated =
                || earlier.clone().any(|it| is_apart(it) && overlap(&lasting(it), &incident.time));
            let is_unsaved =
                matches!(incident.fault, Fault::Leave) || incident.fault.ends_process() && !incident.has_disk;
            let mut destroy =
                |at, changes| destructions.push(Destruction { node: incident.node, at, changes });
            match destroyed(incident) {
                Some(changes) if !incident.had_replica => destroy(at, changes),
                Some(changes) if let Some(from) = lost_too => {
                    destroy(at, changes.start.max(from)..changes.end)
                }
                None if is_unsaved && is_isolated() => destroy(at, 0..incident.time.end + NOTICE),
                _ => {}
            }
            let started = incident.time.end;
            if let Some(reached) = reaches_state(history, incident).filter(|reached| *reached > started) {
                // Its clients find no session. It has to announce the messages that it takes.
                destroy(started, started..started);
                unjoined.push(started.saturating_sub(NOTICE)..reached + NOTICE);
            }
            if let Some(reached) = meets_newer_members(history, incident) {
                destroy(started, started.saturating_sub(NOTICE)..reached + NOTICE);
            }
            // To the other nodes, two that are away at one time are the other side of a split.
            let is_second = earlier.clone().any(|it| it.fault.ends_process() && it.time.contains(&at));
            if is_second && incident.fault.ends_process() {
                outages.push(lasting(incident));
            }
            if incident.fault == Fault::CutSite {
                cuts_of_sites.push(at..incident.time.end + NEW_LINE);
                continue;
            }
            if is_apart(incident) || incident.fault.ends_process() && is_alone {
                splits.push(lasting(incident));
            }
            // Sites are apart until a WAN link is back, and for as long as all nodes of one are down.
            if let Some(layout) = history.layout
                && (is_apart(incident) || incident.fault.ends_process())
            {
                let lasts = is_apart(incident) || is_alone || is_second;
                let mut end = if lasts { incident.time.end } else { incident.ended.unwrap_or(at) };
                if incident.fault == Fault::Forget {
                    let away = earlier.filter(|it| it.fault.ends_process() && it.time.contains(&at));
                    let of_site = away.filter(|it| layout.site_of(it.node) == layout.site_of(incident.node));
                    end = of_site.map(|it| it.time.end).fold(end, Millis::max);
                }
                splits.push(at..end + NEW_LINE);
            }
        }
        let splits_in_sites = joined(splits.clone());
        splits.extend(cuts_of_sites);
        Excuses { history, destructions, unjoined, splits: joined(splits), splits_in_sites, outages }
    }

    /// Returns the end of the split or the outage at this time, or else this time.
    pub fn split_until(&self, at: Millis) -> Millis {
        self.splits
            .iter()
            .chain(&self.outages)
            .filter(|it| it.contains(&at))
            .map(|it| it.end)
            .fold(at, Millis::max)
    }

    /// Returns whether a node without state had reached no member at this time.
    pub fn is_unjoined(&self, at: Millis) -> bool {
        self.unjoined.iter().any(|time| time.contains(&at))
    }

    /// Returns whether a node has started with a damaged disk in this time.
    pub fn is_damaged(&self, time: &Range<Millis>) -> bool {
        self.history.incidents.iter().any(|it| it.fault == Fault::Damage && overlap(&lasting(it), time))
    }

    /// Returns whether there is a reason to announce a loss of this kind.
    pub fn may_announce(&self, loss: &Exit) -> bool {
        let (history, before) = (self.history, 0..loss.at + 1);
        let faults = || {
            history
                .incidents
                .iter()
                .filter(|it| it.time.start <= loss.at && name_of(it.node).as_str() == loss.receiver)
        };
        match &*loss.reason {
            "budget" => history.room == Room::Tight,
            // A queue may take half of the budget.
            "limit" => {
                history.has(Feature::QueueLimit)
                    || history.room == Room::Tight
                        && [QUEUE_GROUP, ORDERS].iter().any(|it| loss.receiver.starts_with(it))
            }
            "abandoned" => self.has_destruction(&before),
            // A keeper without room declines blocks.
            "damage" => {
                self.has_destruction(&before) || self.is_damaged(&before) || history.room == Room::Tight
            }
            "no_member" => loss.receiver == CREW || self.has_destruction(&before),
            "session" => self.has_destruction(&before),
            "unjoined" => history.incidents.iter().any(|it| it.node == loss.node && starts_empty(it)),
            "site" => history.has(Feature::Twins),
            "isolated" => {
                faults().any(|it| {
                    matches!(it.fault, Fault::LoseDisk | Fault::Forget | Fault::OldDisk)
                        || !it.has_disk && matches!(it.fault, Fault::Kill | Fault::PowerOff)
                }) || self
                    .destructions
                    .iter()
                    .any(|it| it.at <= loss.at && name_of(it.node).as_str() == loss.receiver)
            }
            "power" => faults().any(|it| matches!(it.fault, Fault::PowerOff | Fault::OldDisk)),
            _ => false,
        }
    }

    /// Returns whether nodes may have been apart in this time.
    pub fn is_split(&self, time: &Range<Millis>) -> bool {
        self.splits.iter().any(|split| overlap(split, time))
    }

    /// Returns when all sites have a subscription that was acknowledged at this time.
    pub fn spread_at(&self, subscribed: Millis) -> Millis {
        let Some(layout) = self.history.layout else { return subscribed };
        let crossed = subscribed.saturating_add(8 * layout.line.delay + 500);
        let splits = self.splits.iter().filter(|split| overlap(split, &(subscribed..crossed)));
        // The backlog of a partition fills a thin WAN link.
        let delay = if self.history.has(Feature::ThinLines) { FULL_LINE } else { 0 };
        splits.map(|split| split.end.max(subscribed.saturating_add(delay))).fold(crossed, Millis::max)
    }

    /// Returns when all nodes have a subscription that was acknowledged at this time, also those that were away.
    pub fn known_at(&self, subscribed: Millis) -> Millis {
        self.history.incidents.iter().fold(self.spread_at(subscribed), |known, incident| {
            let is_in_the_way = overlap(&lasting(incident), &(subscribed..known + 1));
            if is_in_the_way { known.max(self.spread_at(incident.time.end + REPEAT)) } else { known }
        })
    }

    /// Returns whether nodes were apart at this time or just after it.
    pub fn is_in_split(&self, at: Millis) -> bool {
        self.history
            .incidents
            .iter()
            .any(|incident| is_apart(incident) && overlap(&incident.time, &(at..at + NOTICE)))
    }

    /// Returns whether a node that was down at this time has started again while nodes were apart.
    pub fn returns_in_split(&self, node: HostId, at: Millis) -> bool {
        let mut outages =
            self.history.incidents.iter().filter(|it| it.node == node && it.fault.ends_process());
        outages.any(|it| it.time.contains(&at) && self.is_in_split(it.time.end))
    }

    /// Returns whether a device may have gone on with an older copy of its session in this time, because it has
    /// connected while nodes were apart, or while two were away. For a device behind a box, that is the box's session at the hub.
    pub fn has_older_copy(&self, device: DeviceId, time: &Range<Millis>) -> bool {
        let History { connections, uplinks, devices, .. } = self.history;
        let is_boxed = devices[device] == Habit::Boxed;
        let direct = connections.iter().filter(|_| !is_boxed).map(|it| (it.asked, it.device));
        let attempts = direct.chain(uplinks.iter().copied()).filter(|(_, of)| *of == device);
        let stays_in_site = self.history.has(Feature::ThinLines) && !is_boxed;
        let splits = if stays_in_site { &self.splits_in_sites } else { &self.splits };
        splits.iter().chain(&self.outages).any(|split| {
            let within = |asked: Millis| overlap(split, &(asked..asked + NOTICE));
            overlap(&(split.start..split.end + MERGE), time)
                && attempts.clone().any(|(asked, _)| within(asked))
        })
    }

    /// Returns whether any fault was recent in this time.
    pub fn is_troubled(&self, time: &Range<Millis>) -> bool {
        self.history.incidents.iter().any(|incident| overlap(&lasting(incident), time))
    }

    /// Like [`Excuses::is_troubled`], without the starts and orderly ends of nodes.
    pub fn is_disrupted(&self, time: &Range<Millis>) -> bool {
        let is_orderly = |it: &Incident| {
            matches!(it.fault, Fault::Stop | Fault::RollingRestart | Fault::Drain | Fault::Leave | Fault::Add)
        };
        self.is_split(time)
            || self.history.incidents.iter().any(|it| !is_orderly(it) && overlap(&lasting(it), time))
    }

    /// Returns whether acknowledgements may be slow in this time: a fault has just begun or ended, or slows things.
    pub fn may_stall(&self, time: &Range<Millis>, node: HostId) -> bool {
        self.history.incidents.iter().any(|incident| {
            let Range { start, end } = incident.time;
            let slows =
                incident.node == node && incident.fault == Fault::Pause || incident.fault == Fault::PoorLines;
            // Publishers wait for a disk that takes runs more slowly than they come.
            let slows = slows || incident.fault == Fault::SlowDisk && self.history.room != Room::Default;
            let repeats = incident.node == node && incident.fault == Fault::Unplug;
            slows && overlap(&incident.time, time)
                || repeats && overlap(&(start..end + REPEAT), time)
                || incident.fault.ends_process() && overlap(&(end.saturating_sub(START)..end), time)
                || [start, end].iter().chain(&incident.ended).any(|at| overlap(&(*at..at + NOTICE), time))
        })
    }

    /// Returns the time that a message may take to find that an idle link has broken. Its two nodes still answer probes.
    pub fn time_to_reroute(&self, sent: Millis) -> Millis {
        let mut breaks =
            self.history.incidents.iter().filter(|it| matches!(it.fault, Fault::Rewire | Fault::CutFrom(_)));
        if breaks.any(|it| (it.time.start..it.time.start + IDLE_PING).contains(&sent)) { REROUTE } else { 0 }
    }

    /// Returns whether a node's process has ended or stood still in this time.
    pub fn is_down(&self, node: HostId, time: &Range<Millis>) -> bool {
        let is_down =
            |it: &&Incident| it.node == node && (it.fault.ends_process() || it.fault == Fault::Pause);
        self.history.incidents.iter().filter(is_down).any(|incident| overlap(&lasting(incident), time))
    }

    /// Returns until when no node may answer for a connection that has ended on this node at this time.
    pub fn is_unattended_until(&self, node: HostId, ended: Millis) -> Millis {
        let outages = self.history.incidents.iter().filter(|it| it.node == node && it.time.contains(&ended));
        let until = |it: &Incident| match self.is_split(&it.time) {
            true => it.time.end,
            false => it.time.end.min(it.time.start + TAKEOVER),
        };
        // A keeper that is cut off does not hear that its node is forgotten, and takes over after the usual time.
        let incidents = || self.history.incidents.iter();
        let forgotten =
            incidents().filter(|it| it.node == node && it.fault == Fault::Forget && it.time.start <= ended);
        let unheard = forgotten.flat_map(|lost| {
            let cuts = incidents().filter(|it| is_apart(it) && it.time.contains(&lost.time.end));
            cuts.map(|cut| cut.time.end.min(lost.time.start + TAKEOVER))
        });
        outages
            .filter(|it| it.fault.ends_process() || is_apart(it))
            .map(until)
            .chain(unheard)
            .fold(ended, Millis::max)
    }

    /// Returns whether a packet that was sent to a node at one time may have reached it only after another.
    pub fn arrives_after(&self, node: HostId, sent: Millis, later: Millis) -> bool {
        let delays = |it: &&Incident| {
            // A node that wakes up learns of takeovers first, from the nodes of its site that it reaches.
            let is_unaware = || self.history.layout.is_some() || self.has_company(it);
            it.node == node
                && (it.fault == Fault::Pause && is_unaware()
                    || it.fault == Fault::Unplug
                    || it.fault.ends_process() && it.ended >= Some(sent))
        };
        let mut outages = self.history.incidents.iter().filter(delays);
        outages.any(|it| overlap(&it.time, &(sent..sent + NOTICE)) && later < it.time.end + REPEAT)
    }

    /// Returns whether another fault overlaps this one.
    fn has_company(&self, incident: &Incident) -> bool {
        self.history.incidents.iter().filter(|it| overlap(&lasting(it), &lasting(incident))).count() > 1
    }

    /// Returns whether a node may have refused publishes in this time, because its disk was full or failed.
    pub fn is_full(&self, node: HostId, time: &Range<Millis>) -> bool {
        let is_full =
            |it: &&Incident| it.node == node && matches!(it.fault, Fault::FullDisk | Fault::FailingSyncs);
        self.history.incidents.iter().filter(is_full).any(|incident| overlap(&lasting(incident), time))
    }

    /// Returns whether nodes may have had no common time: two clocks were wrong alike, or a node has started with a wrong
    /// clock while it could ask no other one. One wrong clock alone excuses nothing.
    pub fn is_skewed(&self, time: &Range<Millis>) -> bool {
        let wrong = self.history.incidents.iter().filter_map(|it| match it.fault {
            Fault::ClockJump(by) | Fault::WrongStart(by) => Some((it, by)),
            _ => None,
        });
        wrong.clone().any(|(incident, by)| {
            let is_alike = |(it, other): (&Incident, i64)| {
                it.node != incident.node && by.abs_diff(other) <= 60_000 && overlap(&it.time, &incident.time)
            };
            let apart_until = self.split_until(incident.time.end);
            let was_alone = incident.fault.ends_process() && apart_until > incident.time.end;
            (was_alone || wrong.clone().any(is_alike))
                && overlap(&(incident.time.start..apart_until + MERGE), time)
        })
    }
}
