//! Asks all nodes what they hold of one node, and answers such questions.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{NodeName, Observation, ReplicaId, Status};
use tokio::time::sleep;

use super::{Copies, lost_sessions};
use crate::cluster::wakeups::wait_while;
use crate::cluster::wire::custody::{CustodyMessage, CustodyQuestion, Held};
use crate::cluster::wire::origin_of;
use crate::custody::{CopyStage, KeptCopy, Patience, QUIET_ROUNDS, Settlement};
use crate::machine::clock;

/// The longest time to wait for the answers to one question.
const ANSWER_MAX: Duration = Duration::from_secs(2);
/// The longest time between two questions. It begins with a hundredth of this, and grows.
const PAUSE_MAX: Duration = Duration::from_secs(1);
/// The time without progress for which a node that stops waits until the others have their copies whole again.
const WHOLE_MAX: Duration = Duration::from_secs(5);
/// The time without progress for which it waits until a node that has just started has all its sessions again.
const RETURN_MAX: Duration = Duration::from_secs(15);

/// The questions that are under way.
#[derive(Default)]
pub(super) struct OpenQuestions {
    /// The answers that have arrived, by the number of their question.
    answers: Mutex<BTreeMap<u64, BTreeMap<ReplicaId, Held>>>,
    /// The questions of other nodes for which the sessions are being searched.
    searches: Mutex<BTreeSet<(ReplicaId, u64)>>,
    /// See [`Return::needing`](crate::custody::Return::needing).
    needing: Mutex<BTreeSet<NodeName>>,
}

/// The answers of all nodes that can be reached, and of this one.
pub(super) struct Answers {
    /// The sum of the answers.
    pub held: Held,
    /// The nodes that have answered, each with whether it is busy.
    pub from: BTreeMap<NodeName, bool>,
    /// The needs of each of them that is not busy.
    pub told: BTreeMap<NodeName, BTreeSet<u64>>,
    /// Whether all have answered, none is busy, and no session waits for an origin that can be reached.
    pub is_quiet: bool,
    /// Whether all have answered.
    pub has_all: bool,
    /// Whether a node whose sessions need streams reaches fewer nodes than this one, and may not know all origins.
    lags: bool,
}

impl Answers {
    /// Returns whether all these members have answered. One that stops still answers pings, but is not asked.
    pub fn are_from(&self, members: &BTreeSet<NodeName>) -> bool {
        members.iter().all(|member| self.from.contains_key(member))
    }
}

impl OpenQuestions {
    pub fn note_needing(&self, members: BTreeSet<NodeName>) {
        *self.needing.lock() = members;
    }

    pub fn handle_answer(&self, number: u64, from: &ReplicaId, held: Held) {
        self.answers.lock().get_mut(&number).map(|answers| answers.insert(from.clone(), held));
    }
}

/// Waits before the next question. The pause grows with the time since `began`.
pub(super) async fn pause(began: Instant) {
    sleep((clock::since(began) / 8).clamp(PAUSE_MAX / 100, PAUSE_MAX)).await;
}

impl Copies {
    /// Asks these nodes. Returns the answers of those that are not silent.
    async fn ask(&self, asked: &[ReplicaId], question: &CustodyQuestion) -> BTreeMap<ReplicaId, Held> {
        let (number, open) = (self.context.number(), &self.questions.answers);
        let link_to = |to: &ReplicaId| self.context.peers.link_to(&to.name).and(self.context.way_to(to));
        let links: Vec<_> = asked.iter().map(link_to).collect();
        open.lock().insert(number, BTreeMap::new());
        asked.iter().for_each(|to| self.context.tell(to, &CustodyMessage::Ask(number, question.clone())));
        let is_awaited = |to: &ReplicaId| {
            open.lock().get(&number).is_some_and(|answers| !answers.contains_key(to))
                && self.context.answers(to)
                && self.context.is_understood(to)
        };
        let round_trip = self.context.round_trip();
        let (deadline, mut again) =
            (clock::now() + ANSWER_MAX + 4 * round_trip, 2 * round_trip + PAUSE_MAX / 10);
        while asked.iter().any(is_awaited) && clock::now() < deadline {
            wait_while(deadline.min(clock::now() + again), || asked.iter().any(is_awaited)).await;
            // Any way loses questions and answers when it is replaced. A line or a relay may not know a node yet.
            let doubted =
                asked.iter().zip(&links).filter(|(to, link)| link.is_none() || **link != link_to(to));
            let silent = doubted.map(|(to, _)| to).filter(|to| is_awaited(to));
            silent.for_each(|to| self.context.tell(to, &CustodyMessage::Ask(number, question.clone())));
            again *= 2;
        }
        open.lock().remove(&number).expect("only its own round removes a question")
    }

    /// Asks all nodes that can be reached. A stop concerns only the own site.
    pub(super) async fn ask_all(&self, question: &CustodyQuestion) -> Answers {
        let (mut reachable, me) = (self.context.reachable(), self.context.me());
        reachable.retain(|it| !matches!(question, CustodyQuestion::Stops) || !self.context.is_far(&it.name));
        let answers = self.ask(&reachable, question).await;
        let mut held = self.answer_custody(&me, question);
        if let Some(former) = self.former_to_search(&me, question, &held) {
            held.needs = self.readers.needed_origins(&former).await;
        }
        let (has_all, from) = (
            answers.len() >= reachable.len(),
            answers.iter().map(|(from, it)| (from.name.clone(), it.is_busy)).collect(),
        );
        let idle = answers.iter().filter(|(_, it)| !it.is_busy);
        let told = idle.map(|(from, it)| (from.name.clone(), it.needs.clone())).collect();
        let lags = answers.values().any(|it| !it.needs.is_empty() && it.reaches < reachable.len());
        for (from, answer) in answers {
            held.is_busy |= answer.is_busy;
            held.has_awaited |= answer.has_awaited;
            held.reaches = held.reaches.max(answer.reaches);
            // Copies stay within their site.
            held.is_whole &= answer.is_whole || self.context.is_far(&from.name);
            held.needs.extend(answer.needs);
            held.unknown.extend(answer.unknown);
            held.groups.extend(answer.groups);
            answer
                .keepers
                .into_iter()
                .for_each(|keepers| held.keepers.get_or_insert_default().extend(keepers));
        }
        held.is_whole &= has_all;
        let is_waited_for =
            reachable.iter().chain([&me]).any(|origin| held.needs.contains(&origin_of(origin)));
        Answers { is_quiet: has_all && !held.is_busy && !is_waited_for, has_all, lags, held, from, told }
    }

    /// Answers a peer's question. The link does not wait while the sessions are searched for their needs.
    pub(super) fn handle_question(
        self: &Arc<Self>,
        from: &ReplicaId,
        number: u64,
        question: &CustodyQuestion,
    ) {
        let mut held = self.answer_custody(from, question);
        let Some(former) = self.former_to_search(from, question, &held) else {
            return self.context.tell(from, &CustodyMessage::Held(number, held));
        };
        let (this, open) = (self.clone(), (from.clone(), number));
        // A question is repeated while its answer is missing.
        if self.questions.searches.lock().insert(open.clone()) {
            tokio::spawn(async move {
                held.needs = this.readers.needed_origins(&former).await;
                this.questions.searches.lock().remove(&open);
                this.context.tell(&open.0, &CustodyMessage::Held(number, held));
            });
        }
    }

    /// Returns the node that a question is about, if the answer has still to say which of its streams sessions here need.
    fn former_to_search(
        &self,
        asker: &ReplicaId,
        question: &CustodyQuestion,
        held: &Held,
    ) -> Option<NodeName> {
        let former = match question {
            CustodyQuestion::Returned(_) => &asker.name,
            CustodyQuestion::Needs(name) | CustodyQuestion::TakeOver(name) => name,
            _ => return None,
        };
        (!held.is_busy && !self.readers.is_empty()).then(|| former.clone())
    }

    /// Does what a question asks for, and returns the answer without the sessions' needs. It may be this node's own.
    fn answer_custody(&self, asker: &ReplicaId, question: &CustodyQuestion) -> Held {
        let mut held = Held { is_whole: self.is_whole(), ..Held::default() };
        if !held.is_whole {
            self.context.host.want_batch();
        }
        let (about, is_meant): (_, &dyn Fn(&ReplicaId) -> bool) = match question {
            CustodyQuestion::Stops => {
                // The sessions of this node's last start may still need the sender's streams.
                // Without a further member it cannot settle, so only its reads and moves count then.
                let may_need = || {
                    !self.context.reachable().is_empty()
                        || !self.readers.is_empty()
                        || self.handovers.has_moves()
                };
                held.is_busy =
                    self.settlement() == Settlement::Asking && *asker != self.context.me() && may_need();
                return held;
            }
            CustodyQuestion::Blocks(names) => {
                held.needs =
                    if *asker == self.context.me() { BTreeSet::new() } else { self.needed_blocks(names) };
                return held;
            }
            CustodyQuestion::Heirs => {
                let is_untaken = |copy: &KeptCopy| {
                    copy.head.stage < CopyStage::Taken
                        && !self.sets.is_member(&copy.head.of)
                        && self.answers_for(copy)
                };
                held.is_busy = !self.transport.is_ready()
                    || self.sets.has_returning()
                    || self.context.host.copies().iter().any(is_untaken);
                held.needs = self.streams.inherited_origins().iter().map(origin_of).collect();
                return held;
            }
            CustodyQuestion::Losses(unseen) => {
                held.is_busy = self.is_stopping();
                if !held.is_busy {
                    self.context.blocks().losses.inherit(*unseen);
                    self.context.host.want_batch();
                }
                return held;
            }
            CustodyQuestion::Forget(name) => {
                self.end_membership(name);
                return held;
            }
            CustodyQuestion::Returned(disk) => {
                if *asker != self.context.me() {
                    self.ask_for_all_topics();
                    held.reaches = self.context.reachable().len();
                    held.unknown = self.sets.unknown_members(clock::now());
                    held.is_whole &= !self.sets.node().withholds_from(asker);
                }
                if !held.unknown.is_empty() {
                    held.groups = self.sets.former_groups();
                    // This node has restarted, too, so any member that it knows nothing of may be the sender's keeper.
                    if !disk.is_restored && self.context.config.known.iter().any(|it| it.name == asker.name) {
                        held.keepers = Some(
                            held.unknown
                                .iter()
                                .filter(|it| {
                                    self.context.site_of(&it.name) == self.context.site_of(&asker.name)
                                })
                                .map(|it| it.name.to_string())
                                .collect(),
                        );
                    }
                }
                // Lines carry no routes back to their site.
                if self.context.is_far(&asker.name) {
                    let absent = self.sets.absent_members_near(&asker.name);
                    held.groups.extend(absent.iter().flat_map(|it| self.sets.groups_of(&it.name)));
                    held.unknown.extend(absent);
                }
                (&asker.name, &|of| of.name == asker.name && of != asker)
            }
            CustodyQuestion::Needs(name) => {
                self.readers.meet_origins([origin_of(asker)]);
                // A session of a node that starts may be only in its copy.
                (held.reaches, held.is_busy) = (
                    self.context.reachable().len(),
                    !self.context.reaches_all() || self.sets.has_returning(),
                );
                (name, &|of| of.name == *name)
            }
            CustodyQuestion::TakeOver(name) => {
                let now = clock::now();
                self.given_up.lock().insert(
                    name.clone(),
                    (),
                    now + 2 * (ANSWER_MAX + PAUSE_MAX + 4 * self.context.round_trip()),
                    now,
                );
                (name, &|of| of.name == *name)
            }
        };
        for copy in
            self.context.host.copies().iter().filter(|it| is_meant(&it.head.of) && self.answers_for(it))
        {
            let passes_on = self.is_stopping() && held.is_whole;
            held.is_busy |= match question {
                CustodyQuestion::Returned(disk) => {
                    self.handle_disk(copy, asker.incarnation, disk, clock::now());
                    copy.is_untaken() && !passes_on || copy.has_news()
                }
                CustodyQuestion::Needs(_) => copy.is_untaken() && !passes_on,
                _ => self.keeper.lock().handle_given_up(copy, asker, passes_on),
            };
        }
        held.is_busy |=
            matches!(question, CustodyQuestion::Returned(_)) && self.handovers.hands_back_to(asker);
        let earlier: Vec<ReplicaId> =
            self.sets.node().replicas().filter(|it| is_meant(it)).cloned().collect();
        if self.have_sessions() && !matches!(question, CustodyQuestion::Needs(_)) {
            self.gaps.tell(&self.context, asker, about, &earlier);
        }
        for published in earlier.iter().map(|earlier| self.context.members.published_by(earlier)) {
            held.has_awaited |= !published.awaited.is_empty();
            let keeper = published.keeper.or(published.wills_keeper).or(published.former_keeper);
            held.keepers.get_or_insert_default().extend(published.awaited.into_iter().chain(keeper));
        }
        held
    }

    /// Returns the origins whose streams to a node that has left are needed by any session. Returns `None` if a member has
    /// not answered, or knows members that this node does not.
    pub(in crate::cluster) async fn ask_needs(&self, former: &NodeName) -> Option<BTreeSet<u64>> {
        let (reachable, question) = (self.context.reachable(), CustodyQuestion::Needs(former.clone()));
        if !reachable.iter().all(|member| self.context.is_understood(member)) {
            return None;
        }
        let Answers { held, has_all, .. } = self.ask_all(&question).await;
        (has_all && !held.is_busy && held.reaches <= reachable.len()).then_some(held.needs)
    }

    /// Like [`Copies::ask_needs`], for the streams to this node. Members that have needed none may be away.
    pub(in crate::cluster) async fn ask_own_needs(&self) -> Option<BTreeSet<u64>> {
        let answers = self.ask_all(&CustodyQuestion::Returned(self.disk_state())).await;
        let has_all = answers.has_all && answers.are_from(&self.questions.needing.lock());
        (has_all && !answers.held.is_busy && !answers.lags).then_some(answers.held.needs)
    }

    /// Returns the members that may have inherited the streams of an origin that has ended: those of its site, unless its
    /// keeper may have been in another one. Returns `None` if one of them cannot be asked.
    pub(in crate::cluster) fn possible_heirs(&self, origin: Option<&NodeName>) -> Option<Vec<ReplicaId>> {
        let mut names = self.sets.member_names(clock::now());
        // After a restart, this node knows neither the site of a former member nor that it has left.
        let stays = origin.filter(|name| {
            (names.contains(*name) || *name == self.context.name_of_node()) && !self.sets.has_left(name)
        });
        let site =
            stays.filter(|_| !self.context.site().copies_across).map(|name| self.context.site_of(name));
        names.retain(|name| {
            name != self.context.name_of_node()
                && !self.sets.has_left(name)
                && site.as_ref().is_none_or(|site| *site == self.context.site_of(name))
        });
        let can_answer = |it: &ReplicaId| self.context.is_reachable(it) && self.context.is_understood(it);
        names.iter().map(|name| self.context.peers.destination(name.as_str()).filter(can_answer)).collect()
    }

    /// Returns the origins of which one of these members or this node is an heir that gossip has not told of. Returns
    /// `None` if a member has not answered, or may still become an heir.
    pub(in crate::cluster) async fn ask_unannounced(&self, members: &[ReplicaId]) -> Option<BTreeSet<u64>> {
        let (mut answers, me) = (self.ask(members, &CustodyQuestion::Heirs).await, self.context.me());
        answers.insert(me.clone(), self.answer_custody(&me, &CustodyQuestion::Heirs));
        let known = self.sets.presence(clock::now()).heirs;
        let named =
            answers.iter().flat_map(|(heir, held)| held.needs.iter().map(move |origin| (*origin, heir)));
        let unannounced =
            named.filter(|(origin, heir)| known.get(origin).is_none_or(|it| !it.contains(heir)));
        let are_sure =
            members.iter().all(|it| answers.contains_key(it)) && answers.values().all(|it| !it.is_busy);
        are_sure.then(|| unannounced.map(|(origin, _)| origin).collect())
    }

    /// Waits until the other nodes have all that they answer for in two places without this node, which stops.
    pub async fn await_whole(&self) {
        let began = clock::now();
        let mut waits = [RETURN_MAX, WHOLE_MAX].map(|time| Patience::new(began + time, time));
        loop {
            let held = self.ask_all(&CustodyQuestion::Stops).await.held;
            let [awaits_return, awaits_copies] =
                waits.each_mut().map(|it| it.lasts(self.context.work_left(), clock::now()));
            let is_returning = held.is_busy && awaits_return && self.context.reaches_all();
            if !is_returning && (held.is_whole || !awaits_copies) {
                return;
            }
            pause(began).await;
        }
    }

    /// Has the keeper take over what this node still has, because it leaves, and waits until its sessions have all that
    /// was sent to it. Its routes must count until then. Call this when the keeper has got its last batch.
    pub async fn hand_over(&self) {
        let question = CustodyQuestion::TakeOver(self.context.name_of_node().clone());
        let (began, mut quiet) = (clock::now(), 0);
        while quiet < QUIET_ROUNDS {
            quiet = if self.ask_all(&question).await.is_quiet { quiet + 1 } else { 0 };
            pause(began).await;
        }
    }

    /// Passes the losses that no operator has seen to a node that stays, because this one leaves.
    pub async fn hand_over_losses(&self) {
        let (unseen, mut others) = (self.context.blocks().losses.unseen(), self.context.reachable());
        if unseen.messages == 0 {
            return;
        }
        others.retain(|it| self.context.is_understood(it));
        others.sort_by_key(|it| self.context.is_far(&it.name));
        for other in others {
            let answers = self.ask(&[other], &CustodyQuestion::Losses(unseen)).await;
            if answers.values().any(|held| !held.is_busy) {
                return;
            }
        }
        tracing::warn!(
            messages = unseen.messages,
            "this node has lost acknowledged messages, and no other node shows that in its place: look for them in this log"
        );
    }

    /// Ends the membership of a node that will not come back on all nodes, as if it had left. Its keeper takes over
    /// first. Any member that is away may be that keeper, so this waits until each is back or is to be forgotten, too.
    pub async fn forget(&self, name: &NodeName) {
        if self.possible_keepers(name).iter().any(|it| self.sets.member_answers(it) == Some(false)) {
            tracing::warn!(member = %name, "the member is forgotten only when all other members are back or forgotten, too: bring them back, and say it again if this node restarts before");
        }
        let (mut began, mut quiet, mut had_copy) = (clock::now(), 0, false);
        while self.sets.member_answers(name) == Some(false) {
            if quiet == QUIET_ROUNDS {
                self.announce_forgotten(name, had_copy && self.have_sessions());
                self.ask_all(&CustodyQuestion::Forget(name.clone())).await;
                while self.sets.node().withdraws(name) {
                    pause(began).await;
                }
                return;
            }
            let answers = self.ask_all(&CustodyQuestion::TakeOver(name.clone())).await;
            had_copy |= answers.held.is_busy;
            if answers.are_from(&self.possible_keepers(name)) {
                quiet = if answers.is_quiet { quiet + 1 } else { 0 };
                pause(began).await;
            } else {
                sleep(PAUSE_MAX).await;
                (began, quiet) = (clock::now(), 0);
            }
        }
    }

    /// Announces what is lost with a member that is forgotten. `had_copy` says whether a keeper has just taken its sessions.
    fn announce_forgotten(&self, name: &NodeName, had_copy: bool) {
        let Copies { context, sets, .. } = self;
        let starts = lost_sessions::starts_of(sets, name);
        // A keeper that was away lacks the newest sessions. It has claimed all others by now.
        let is_known = !had_copy || sets.node().converged();
        let is_any_lost = is_known && lost_sessions::announce(context, sets, &starts);
        // Otherwise sessions from the copy may still be offered to their owners, and read what was kept.
        if !had_copy {
            let is_any_replaced = lost_sessions::tell_owners(context, sets, &starts);
            if is_any_lost || is_any_replaced {
                lost_sessions::tell_origins(context, sets, &self.streams, name);
            }
        }
        self.gaps.announce(context, name, None);
    }

    /// Returns the other members that may have a copy of a node, and are not to be forgotten themselves.
    fn possible_keepers(&self, of: &NodeName) -> BTreeSet<NodeName> {
        let (now, mut members) = (clock::now(), self.sets.other_members());
        // A keeper is in the site of its node, unless that has named one elsewhere.
        let starts: Vec<_> = self.sets.node().replicas().filter(|it| it.name == *of).cloned().collect();
        let named: Vec<_> =
            starts.iter().filter_map(|it| self.context.members.published_by(it).keeper).collect();
        members.retain(|name| {
            self.context.site_of(name) == self.context.site_of(of)
                || named.iter().any(|it| it == name.as_str())
        });
        members.retain(|name| name != of && self.given_up.lock().get(name, now).is_none());
        members
    }

    fn end_membership(&self, name: &NodeName) {
        if self.sets.member_answers(name) != Some(false) {
            return;
        }
        let now = clock::now();
        self.sets.with_replication(now, |replication| {
            let last = replication.node.replicas().filter(|replica| replica.name == *name).last().cloned();
            if let Some(replica) = last {
                let left = Observation { replica, alive: false, status: Status::Left, heads: Vec::new() };
                replication.node.handle_observation(left, now);
            }
        });
        self.transport.forget_member(name);
    }
}
