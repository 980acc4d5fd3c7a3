//! Asks the questions of a node that stops or leaves, and those about a member that is to be forgotten.

use std::collections::BTreeSet;
use std::sync::Arc;

use rumormq_gossip::NodeName;

use super::questions::Asker;
use super::{Copies, lost_sessions};
use crate::cluster::wire::custody::CustodyQuestion;
use crate::custody::{Forgotten, NeededBlocks, Pace, Stopping, Takeover};
use crate::machine::clock;

impl Copies {
    /// Finds the nodes that had fallen silent, unnoticed, before this keeper began to stop. Their copies are not outdated.
    /// The question follows the announcement of the stop, so a node that goes on without this keeper answers it.
    pub(super) async fn probe_copied_nodes(self: Arc<Self>) {
        let (context, mut asker) = (&self.context, Asker::new(&self, Pace::PROMPT));
        let mut copies = context.host.copies();
        copies.retain(|copy| copy.head.parent.is_none() && context.is_reachable(&copy.head.of));
        while !copies.is_empty() {
            asker.next_round().await;
            let nodes = Vec::from_iter(copies.iter().map(|copy| copy.head.of.clone()));
            let answers = asker.ask::<NeededBlocks>(&nodes, &CustodyQuestion::Blocks(Vec::new())).await;
            copies.retain(|copy| {
                let has_answered = answers.others.contains_key(&copy.head.of);
                if has_answered || !context.answers(&copy.head.of) {
                    context.host.note_silent(copy.id, !has_answered);
                }
                !has_answered
            });
        }
    }

    /// Waits until the other nodes of the site have all that they answer for in two places without this node, which stops.
    pub async fn await_whole(&self) {
        let (mut asker, mut stopping) = (Asker::new(self, Pace::PROMPT), Stopping::new(clock::now()));
        loop {
            asker.next_round().await;
            let mut mates = self.context.reachable();
            mates.retain(|it| !self.context.is_far(&it.name));
            let answers = asker.ask_with_own(&mates, &CustodyQuestion::Stops).await;
            let left = Vec::from_iter(self.context.work_left());
            if stopping.handle_round(&answers, &left, self.context.reaches_all(), clock::now()) {
                return;
            }
        }
    }

    /// Has the keeper take over what this node still has, because it leaves, and waits until its sessions have all that
    /// was sent to it. Its routes must count until then. Call this when the keeper has got its last batch.
    pub async fn hand_over(&self) {
        let question = CustodyQuestion::TakeOver(self.context.name_of_node().clone());
        let (mut asker, mut takeover) = (Asker::new(self, Pace::PROMPT), Takeover::default());
        while !takeover.is_over() {
            asker.next_round().await;
            let answers = asker.ask_all(&question).await;
            takeover.handle_round(&answers, &self.origins_in(&answers), &BTreeSet::new());
        }
    }

    /// Ends the membership of a node that will not come back on all nodes, as if it had left. Its keeper takes over
    /// first. Any member that is away may be that keeper, so this waits until each is back or is to be forgotten, too.
    pub async fn forget(&self, name: &NodeName) {
        if self.possible_keepers(name).iter().any(|it| self.sets.member_answers(it) == Some(false)) {
            tracing::warn!(member = %name, "the member is forgotten only when all other members are back or forgotten, too: bring them back, and run `rumormq forget` again if this node restarts first");
        }
        let (mut asker, mut takeover) = (Asker::new(self, Pace::PROMPT), Takeover::default());
        loop {
            asker.next_round().await;
            if self.sets.member_answers(name) != Some(false) {
                return;
            }
            if takeover.is_over() {
                break;
            }
            let answers = asker.ask_all(&CustodyQuestion::TakeOver(name.clone())).await;
            takeover.handle_round(&answers, &self.origins_in(&answers), &self.possible_keepers(name));
        }
        self.announce_forgotten(name, takeover.had_copy() && self.have_sessions());
        asker.ask_all::<Forgotten>(&CustodyQuestion::Forget(name.clone())).await;
        while self.sets.node().withdraws(name) {
            asker.next_round().await;
        }
    }

    /// Announces what is lost with a member that is forgotten. `had_copy` says whether a keeper has just taken its sessions.
    fn announce_forgotten(&self, name: &NodeName, had_copy: bool) {
        let Copies { context, sets, .. } = self;
        let starts = sets.starts_of(name);
        // A keeper that was away lacks the newest sessions. It has claimed all others by now.
        let is_known = !had_copy || sets.node().converged();
        let is_any_lost = is_known && lost_sessions::announce(context, sets, &starts);
        // Otherwise sessions from the copy may still be offered to their owners, and read what was kept.
        if !had_copy {
            let is_any_replaced = lost_sessions::tell_owners(context, sets, &starts);
            let is_unknown = starts.is_empty() && !self.gaps.knows_copy_of(name);
            if is_any_lost || is_any_replaced || is_unknown {
                lost_sessions::tell_origins(context, sets, &self.streams, name);
            }
        }
        self.report_forgotten_starts(name);
        sets.share_losses(clock::now());
    }

    /// Returns the other members that may have a copy of a node, and are not to be forgotten themselves.
    fn possible_keepers(&self, of: &NodeName) -> BTreeSet<NodeName> {
        let (now, mut members) = (clock::now(), self.sets.other_members());
        // A keeper is in the site of its node, unless that has named one elsewhere.
        let starts = self.sets.starts_of(of);
        let named: Vec<_> =
            starts.iter().filter_map(|it| self.context.members.published_by(it).keepers.present).collect();
        members.retain(|name| {
            self.context.site_of(name) == self.context.site_of(of)
                || named.iter().any(|it| it == name.as_str())
        });
        members.retain(|name| name != of && self.given_up.lock().get(name, now).is_none());
        members
    }
}
