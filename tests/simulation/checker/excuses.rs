//! The exceptions of `docs/reference/delivery.md`: when they apply in a history.

use std::ops::Range;

use super::destruction::Destruction;
use super::reach::{NEW_LINE, is_apart, overlap, starts_empty};
use crate::harness::boxes::QUEUE_GROUP;
use crate::harness::device::{CREW, ORDERS};
use crate::harness::features::Feature;
use crate::harness::history::{DeviceId, End, History, Incident, Kind, Message, MessageId};
use crate::harness::journal::Exit;
use crate::harness::nodes::name_of;
use crate::harness::operator::Fault;
use crate::harness::scenario::Room;
use crate::harness::world::{HostId, Millis};

/// The most recent changes that a node's disk may lack when its process ends, with a slow disk.
const UNWRITTEN: Millis = 2_000;
/// The longest time in which the copies of one session meet again after a partition.
pub const MERGE: Millis = 30_000;
/// The longest pause of TCP on a connection that a device has not given up.
const REPEAT: Millis = 15_000;
/// The time after which a keeper takes the sessions of a node that is away, with their wills.
pub const TAKEOVER: Millis = 60_000;
/// The time in which a subscription crosses a thin WAN link that is full, as docs/reference/sites.md says.
pub const FULL_LINE: Millis = 15_000;
/// The longest time in which a device notices that its node does not answer, or a node that its device does not.
const KEEP_ALIVE_MAX: Millis = 20_000;

pub struct Excuses<'a> {
    pub(super) history: &'a History,
    pub(super) destructions: Vec<Destruction>,
    /// The times in which a node without state has reached no member.
    unjoined: Vec<(HostId, Range<Millis>)>,
    /// The [forks](Excuses::find_forks) of each device's session.
    forks: Vec<Vec<Range<Millis>>>,
    /// The times in which a node may reach no place of a session.
    pub(super) splits: Vec<Range<Millis>>,
    /// Those of the splits that are not only between sites.
    pub(super) splits_in_sites: Vec<Range<Millis>>,
    /// The times in which a node was away while another one was, too.
    pub(super) outages: Vec<Range<Millis>>,
}

/// Returns the part of a node's own state that a fault destroys, by the time at which it was changed. A killed process
/// has written all that it has acknowledged.
fn destroyed(history: &History, incident: &Incident) -> Option<Range<Millis>> {
    destroyed_of_copies(history, incident).filter(|_| !(incident.fault == Fault::Kill && incident.has_disk))
}

/// Like [`destroyed`], for the replicas that a node has as a keeper. It confirms these before it writes them.
fn destroyed_of_copies(history: &History, incident: &Incident) -> Option<Range<Millis>> {
    let at = incident.time.start;
    match incident.fault {
        Fault::Kill | Fault::PowerOff if incident.has_disk => {
            Some(at.saturating_sub(UNWRITTEN)..at + history.notice)
        }
        Fault::Kill | Fault::PowerOff | Fault::LoseDisk | Fault::OldDisk | Fault::Damage | Fault::Forget => {
            Some(0..(at + history.notice).max(incident.ended.unwrap_or(at)))
        }
        _ => None,
    }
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
            let unnoticed = earlier.clone().filter(|earlier| at < earlier.time.start + history.notice);
            let lost_too = unnoticed
                .clone()
                .filter_map(|it| destroyed_of_copies(history, it))
                .map(|changes| changes.start)
                .min();
            let is_alone = !incident.had_replica || lost_too.is_some() || unnoticed.clone().any(is_apart);
            // A node that reaches no other one cannot hand anything over.
            let is_isolated = || {
                history.incidents[..index]
                    .iter()
                    .any(|it| is_apart(it) && overlap(&history.lasting(it), &incident.time))
            };
            let is_unsaved =
                matches!(incident.fault, Fault::Leave) || incident.fault.ends_process() && !incident.has_disk;
            let mut destroy = |at, changes| destructions.push(Destruction::new(incident.node, at, changes));
            match destroyed(history, incident) {
                Some(changes) if !incident.had_replica => destroy(at, changes),
                Some(changes) if let Some(from) = lost_too => {
                    destroy(at, changes.start.max(from)..changes.end)
                }
                None if is_unsaved && is_isolated() => destroy(at, 0..incident.time.end + history.notice),
                _ => {}
            }
            let started = incident.time.end;
            if let Some(reached) = reaches_state(history, incident).filter(|reached| *reached > started) {
                // Its clients find no session. It has to announce the messages that it takes.
                destroy(started, started..started);
                unjoined
                    .push((incident.node, started.saturating_sub(history.notice)..reached + history.notice));
            }
            if let Some(reached) = meets_newer_members(history, incident) {
                destroy(started, started.saturating_sub(history.notice)..reached + history.notice);
            }
            // The node may have had the only replica of one that has ended without its state, and may not have passed it on yet.
            if destroyed_of_copies(history, incident).is_some_and(|it| it.start == 0) {
                let emptied = earlier.clone().filter(|it| starts_empty(it) && it.time.contains(&at));
                for (node, ended) in emptied.filter_map(|it| Some((it.node, it.ended?))) {
                    let lost = at.max(ended);
                    destructions.extend(
                        (at < ended + 2 * history.notice)
                            .then(|| Destruction::new(node, lost, 0..lost + history.notice)),
                    );
                }
            }
            // To the other nodes, two that are away at one time are the other side of a split.
            let is_second = earlier.clone().any(|it| it.fault.ends_process() && it.time.contains(&at));
            if is_second && incident.fault.ends_process() {
                outages.push(history.lasting(incident));
            }
            if incident.fault == Fault::CutSite {
                cuts_of_sites.push(at..incident.time.end + NEW_LINE);
                continue;
            }
            if is_apart(incident) || incident.fault.ends_process() && is_alone {
                splits.push(history.lasting(incident));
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
        let (splits, forks) = (joined(splits), Vec::new());
        let mut excuses =
            Excuses { history, destructions, unjoined, forks, splits, splits_in_sites, outages };
        excuses.forks = (0..history.devices.len()).map(|device| excuses.find_forks(device)).collect();
        excuses.attribute_destructions();
        excuses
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

    /// Returns whether a node was without state, and had reached no member at this time.
    pub fn is_unjoined(&self, node: HostId, at: Millis) -> bool {
        self.unjoined.iter().any(|(it, time)| *it == node && time.contains(&at))
    }

    /// Returns whether a node has started with a damaged disk in this time.
    fn is_damaged(&self, time: &Range<Millis>) -> bool {
        self.history
            .incidents
            .iter()
            .any(|it| it.fault == Fault::Damage && overlap(&self.history.lasting(it), time))
    }

    /// Returns whether a change of this time may have been undone by damage to a disk. Older changes come back from the replica.
    pub fn may_damage(&self, changed: &Range<Millis>) -> bool {
        let history = self.history;
        let mut damages = history.incidents.iter().filter(|it| it.fault == Fault::Damage);
        damages.any(|it| overlap(&(history.troubled_since(it.time.start)..history.lasting(it).end), changed))
    }

    /// Returns whether something that waited in this time may have come back with an old copy of a data directory.
    pub fn is_in_old_directory(&self, since: Millis, until: Millis) -> bool {
        let history = self.history;
        let mut restores = history.incidents.iter().filter(|it| it.fault == Fault::OldDisk);
        (since..until + history.notice).contains(&history.snapshots_taken)
            && restores.any(|it| {
                history.has_company(it) || !it.had_replica || self.has_destruction(&(0..it.time.end))
            })
    }

    /// Returns whether the operator has brought back what has waited in this time, with an old disk.
    pub fn may_be_restored(&self, waited: &Range<Millis>) -> bool {
        waited.contains(&self.history.snapshots_taken)
            && self.history.incidents.iter().any(|it| it.fault == Fault::OldDisk)
    }

    /// Returns whether a message was in the backup, and an import has brought it back before it has arrived again.
    pub fn is_imported_again(&self, sent: Millis, first: Millis, again: Millis) -> bool {
        let history = self.history;
        (sent..first + history.notice).contains(&history.snapshots_taken)
            && history.imports.iter().any(|at| *at < again && self.has_destruction(&(0..*at)))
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
        // Its keeper may have been down or out of reach, or may not have heard of its stop.
        let is_lost_in_company = || {
            faults().any(|it| {
                (starts_empty(it) || matches!(it.fault, Fault::Forget | Fault::OldDisk))
                    && (it.is_relay || history.has_company(it))
            })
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
            "session" => self.has_destruction(&before) || is_lost_in_company(),
            "unjoined" => history.incidents.iter().any(|it| it.node == loss.node && starts_empty(it)),
            "downtime" => {
                history.has(Feature::Expiry)
                    && history.incidents.iter().any(|it| it.node == loss.node && it.fault.ends_process())
            }
            "site" => history.has(Feature::Twins),
            "isolated" => {
                is_lost_in_company()
                    || faults().any(|it| {
                        matches!(it.fault, Fault::LoseDisk | Fault::Forget | Fault::OldDisk)
                            || !it.has_disk && matches!(it.fault, Fault::Kill | Fault::PowerOff)
                    })
                    || self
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

    /// Returns when a node has a subscription that another one has acknowledged at this time, also if it was away.
    pub fn known_at(&self, subscribed: Millis, nodes: (HostId, HostId)) -> Millis {
        let history = self.history;
        let in_the_way = history.incidents.iter().filter(|it| history.parts(it, nodes.0, nodes.1));
        in_the_way.fold(self.spread_at(subscribed), |known, incident| {
            let is_in_the_way = overlap(&history.lasting(incident), &(subscribed..known + 1));
            if is_in_the_way { known.max(self.spread_at(incident.time.end + REPEAT)) } else { known }
        })
    }

    /// Returns whether a delivery at this time may be unknown to the replica with which the device's session has gone on, or to
    /// the session that this replica was made of.
    pub fn is_on_older_replica(&self, device: DeviceId, delivered: Millis) -> bool {
        self.forks[device].iter().any(|time| time.contains(&delivered))
    }

    /// Returns whether a message of this time, or the report of its loss, may still come although later messages have arrived.
    pub fn may_come_late(&self, device: DeviceId, sent: Millis) -> bool {
        let ever = 0..Millis::MAX;
        self.has_destruction(&ever)
            || self.is_damaged(&ever)
            || self.forks[device].iter().any(|it| it.end > sent)
    }

    /// Returns whether a message had its chance to reach a device before `until`: a later one of its publisher's connection
    /// has arrived, or for a long time nothing was in its way or ahead of it.
    pub fn had_chance(&self, id: MessageId, device: DeviceId, until: Millis) -> bool {
        let (history, message) = (self.history, &self.history.messages[id]);
        // The connections of such a device say nothing about its session in the cluster.
        if history.devices[device].is_remote() {
            return false;
        }
        let &(sent, from) = message.sent.last().expect("it was sent");
        let (origin, since) = (history.connections[from].node, message.acknowledged.unwrap_or(sent));
        let since = since + if let Kind::Delayed(_, secs) = message.kind { 1000 * (secs + 1) } else { 0 };
        let is_in_line = |it: &Message| {
            // A reader is told of a gap only where that ends.
            it.kind != Kind::Record
                && it.sent.len() == 1
                && it.sent[0].1 == from
                && it.kind == message.kind
                && it.qos == message.qos
        };
        let connections = history
            .connections_of(device)
            .filter(|(_, it)| it.asked < until && it.ended.is_none_or(|(at, _)| at > sent));
        { connections }.any(|(on, connection)| {
            let arrivals = || history.arrivals_on[on].iter().filter(|(at, _)| *at < until);
            let is_overtaken =
                arrivals().any(|(_, other)| *other > id && is_in_line(&history.messages[*other]));
            let ahead = arrivals().filter(|(_, other)| *other < id).map(|(at, _)| *at);
            let start = ahead.chain(connection.opened.map(|it| it.0)).fold(since, Millis::max);
            // A device notices a lost connection late.
            let unnoticed = |end| if end == End::Lost { KEEP_ALIVE_MAX } else { 0 };
            let end =
                connection.ended.map_or(until, |(at, end)| until.min(at.saturating_sub(unnoticed(end))));
            let is_far = history.site_of(origin) != history.site_of(connection.node);
            let delays = |it: &&Incident| {
                history.parts(it, origin, connection.node) || !it.fault.parts() || it.node == connection.node
            };
            let faults =
                history.incidents.iter().filter(delays).map(|it| {
                    it.time.start..history.lasting(it).end + if is_far { NEW_LINE } else { REPEAT }
                });
            let free =
                faults.fold(
                    start,
                    |free, it| if overlap(&it, &(free..free + history.notice)) { it.end } else { free },
                );
            is_overtaken && message.sent.len() == 1
                || free + history.notice < end && !(is_far && history.has(Feature::ThinLines))
        })
    }

    /// Returns whether a node was killed, lost or apart from others in this time.
    pub fn is_disrupted(&self, node: HostId, time: &Range<Millis>) -> bool {
        use Fault::*;
        self.history.faults_in(time.clone()).any(|it| {
            let is_orderly = matches!(it.fault, Stop | RollingRestart | Drain | Leave | WrongStart(_));
            is_apart(it)
                || it.node == node && it.fault.ends_process() && (!is_orderly || self.is_split(&it.time))
        })
    }

    /// Returns whether a node has ended or stopped answering a connection of this time, so that the connection ends.
    pub fn is_down_for_clients(&self, node: HostId, asked: Millis, ended: Millis) -> bool {
        let mut own = self.history.incidents.iter().filter(|it| it.node == node && it.time.start <= ended);
        own.any(|it| match it.fault {
            Fault::Pause | Fault::Stutter | Fault::Unplug => {
                it.time.end > asked && ended < it.time.end + KEEP_ALIVE_MAX
            }
            fault => fault.ends_process() && it.ended.is_none_or(|at| at >= asked),
        })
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
            let is_unaware = || self.history.layout.is_some() || self.history.has_company(it);
            it.node == node
                && (it.fault.suspends() && is_unaware()
                    || it.fault == Fault::Unplug
                    // A node that starts gets to its connections when it is ready.
                    || it.fault.ends_process())
        };
        let mut outages = self.history.incidents.iter().filter(delays);
        outages
            .any(|it| overlap(&it.time, &(sent..sent + self.history.notice)) && later < it.time.end + REPEAT)
    }

    /// Returns whether a node may have refused publishes in this time, because its disk was full, failed or hung.
    pub fn is_full(&self, node: HostId, time: &Range<Millis>) -> bool {
        let is_full = |it: &&Incident| {
            it.node == node && matches!(it.fault, Fault::FullDisk | Fault::FailingSyncs | Fault::HangingDisk)
        };
        self.history
            .incidents
            .iter()
            .filter(is_full)
            .any(|incident| overlap(&self.history.lasting(incident), time))
    }

    /// Returns whether nodes have had no common time, because two clocks were wrong alike, or a node has started with a wrong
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
            let lasting = incident.time.start..apart_until + MERGE;
            (was_alone || wrong.clone().any(is_alike))
                && overlap(&lasting, time)
                && self.history.have_clocks_differed(&lasting)
        })
    }
}
