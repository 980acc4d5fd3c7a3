//! Continues what the copy of a lost node has.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use rumormq_gossip::{ReplicaId, Stamp};

use super::super::batches::BATCHES;
use super::super::entries::write;
use super::super::forwards::{BUFFERED, INHERITED, SavedBuffered, read_buffered_key, read_inherited_key};
use super::super::shares::{SHARED_RUNS, SHARES, StoredGroups};
use super::super::wills::{SavedWill, WILLS};
use super::super::{Clocks, DELAYED, SavedDelayed};
use super::PUBLISHED;
use super::copy::key_in;
use super::kept::Kept;
use crate::backlog::{Exit, LossReason, Receiver};
use crate::broker::Broker;
use crate::broker::batch::Batch;
use crate::broker::cluster_host::ClusterHost;
use crate::broker::handover::{ImageSource, PortableRecord};
use crate::broker::persistence::forwards::{BUFFERED_RUNS, INHERITED_RUNS};
use crate::broker::persistence::positions::POSITIONS;
use crate::cluster::copies::{
    Copied, CopyHead, CopyHost, CopyId, CopyStage, KeptCopy, Outdated, PublishedWill,
};
use crate::cluster::forward::Forwards;
use crate::cluster::forward::StreamName;
use crate::cluster::host::MalformedSession;
use crate::cluster::origin_of;
use crate::cluster::shared::WaitingShares;
use crate::custody::{SessionPart, StreamPosition};
use crate::machine::clock;
use crate::message::PortableMessage;
use crate::session::image::Accept;

impl ClusterHost {
    /// Calls `work` with the broker, if it still exists.
    fn with_broker<T: Default>(&self, work: impl FnOnce(&Broker) -> T) -> T {
        self.0.upgrade().map(|broker| work(&broker)).unwrap_or_default()
    }

    fn with_copies<T: Default>(&self, work: impl FnOnce(&mut Kept) -> T) -> T {
        self.with_broker(|broker| work(&mut broker.storage.copies.lock()))
    }
}

impl CopyHost for ClusterHost {
    fn take_copy(
        &self,
        of: &ReplicaId,
        series: u64,
        is_first: bool,
        changes: &[u8],
    ) -> Result<bool, MalformedSession> {
        self.with_copies(|kept| Some(kept.apply(of, series, is_first, changes))).unwrap_or(Ok(false))
    }

    fn lacks_blocks(&self, of: &ReplicaId, series: u64) -> bool {
        self.with_copies(|kept| kept.lacks_blocks(of, series))
    }

    fn copies(&self) -> Vec<KeptCopy> {
        self.with_copies(|kept| kept.list())
    }

    fn change_copy(&self, copy: CopyId, change: fn(&mut CopyHead)) {
        self.with_copies(|kept| kept.change_head(copy, change));
    }

    fn note_silent(&self, copy: CopyId, is_silent: bool) {
        self.with_copies(|kept| kept.note_silent(copy, is_silent));
    }

    fn pass_on(&self, copy: CopyId, is_passed_on: bool) {
        let has_news = self.with_copies(|kept| {
            kept.pass_on(copy, is_passed_on);
            kept.has_news()
        });
        if has_news {
            self.want_batch();
        }
    }

    fn copied(&self, client: &str) -> Vec<Copied> {
        self.with_copies(|kept| kept.copied(client))
    }

    fn copied_clients(&self, copy: CopyId, max: usize) -> Vec<Box<str>> {
        self.with_copies(|kept| {
            kept.get(copy).into_iter().flat_map(|it| it.clients()).take(max).map(Box::from).collect()
        })
    }

    fn revive(&self, copied: &Copied, claim: Stamp, client: &str) -> Result<bool, MalformedSession> {
        let revived = self.0.upgrade().ok_or(MalformedSession)?.revive(copied, claim, client);
        // The session leaves the copy only now, so that each batch has it in one of the two.
        if revived != Ok(false) {
            self.forget_copied(copied.copy, client);
        }
        revived
    }

    fn copied_positions(&self, copy: CopyId) -> BTreeMap<ReplicaId, StreamPosition> {
        self.with_copies(|kept| kept.get(copy).map(|copy| copy.positions()).unwrap_or_default())
    }

    fn forget_copied(&self, copy: CopyId, client: &str) {
        self.with_copies(|kept| kept.remove_session(copy, client));
    }

    fn outdates(&self, copy: CopyId, last: Option<&(ReplicaId, u64)>) -> Option<Outdated> {
        self.with_copies(|kept| kept.get(copy).map(|copy| copy.outdates(last)))
    }

    fn end_restored_sessions(&self) {
        self.with_broker(Broker::end_restored_sessions);
    }

    fn skip_unchanged(&self, copy: CopyId, batch: u64) {
        self.with_copies(|kept| kept.skip_unchanged(copy, batch));
    }

    fn publish_wills(&self, copy: CopyId, after: Duration) -> Option<Duration> {
        let wills: Vec<(u64, SavedWill)> = self.with_copies(|kept| {
            kept.get(copy).map(|copy| copy.numbered(WILLS).collect()).unwrap_or_default()
        });
        let (due, waiting): (Vec<_>, Vec<_>) =
            wills.into_iter().partition(|(_, it)| it.will.delay() <= after);
        let broker = self.0.upgrade()?;
        let mut batch = Batch::new(clock::now());
        for (number, SavedWill { client, claim, will }) in due {
            let is_published = will
                .into_pending(batch.now)
                .is_some_and(|will| broker.publish_orphaned_will(&client, Stamp(claim), will, &mut batch));
            let (mut kept, key) = (broker.storage.copies.lock(), number.to_be_bytes());
            kept.set(copy, key_in(WILLS, &key), None);
            kept.set(copy, key_in(PUBLISHED, &key), is_published.then(|| write(&(client, claim))).as_deref());
            kept.advance(copy, CopyStage::Used);
        }
        batch.finish(&broker.context.metrics);
        waiting.iter().map(|(_, it)| it.will.delay()).min()
    }

    fn published_wills(&self, copy: CopyId, max: usize) -> Vec<PublishedWill> {
        self.with_copies(|kept| {
            let wills = kept.get(copy).into_iter().flat_map(|copy| copy.numbered(PUBLISHED));
            wills.take(max).map(|(number, (client, claim))| (number, client, Stamp(claim))).collect()
        })
    }

    fn forget_published(&self, copy: CopyId, numbers: &[u64]) {
        let keys = numbers.iter().map(|number| key_in(PUBLISHED, &number.to_be_bytes()));
        self.with_copies(|kept| keys.for_each(|key| kept.set(copy, key, None)));
    }

    fn inherit_streams(&self, copy: CopyId) {
        self.with_broker(|broker| broker.inherit_streams(copy));
    }

    fn take_rest(&self, copy: CopyId) {
        self.with_broker(|broker| broker.take_rest(copy));
    }

    fn retire_copy(&self, copy: CopyId) {
        self.with_copies(|kept| {
            if kept.get(copy).is_some_and(|copy| !copy.has(PUBLISHED) && !copy.head.is_untold) {
                return kept.forget(copy);
            }
            kept.children(copy).into_iter().for_each(|child| kept.forget(child));
            kept.clear(copy, &[BATCHES, POSITIONS, PUBLISHED]);
            kept.advance(copy, CopyStage::Retired);
        });
    }

    fn forget_copy(&self, copy: CopyId) {
        self.with_copies(|kept| kept.forget(copy));
    }

    fn restored_batches(&self) -> Vec<(ReplicaId, u64)> {
        self.with_broker(|broker| broker.storage.unsaved.batches.restored())
    }

    fn want_batch(&self) {
        self.with_broker(|broker| broker.storage.gate.wake_writer());
    }

    fn end_will(&self, client: &str, claim: Stamp) {
        self.with_broker(|broker| broker.end_will(client, claim));
    }

    fn drop_restored_wills(&self) {
        self.with_broker(Broker::drop_restored_wills);
    }

    fn drop_delayed(&self, through: u64, only_restored: bool) {
        self.with_broker(|broker| broker.delayed.forget_through(through, only_restored));
    }

    fn drop_restored_shares(&self, origins: &[u64]) {
        self.with_broker(|broker| broker.drop_restored_shares(origins));
    }
}

impl Broker {
    /// See [`CopyHost::revive`].
    fn revive(&self, copied: &Copied, claim: Stamp, id: &str) -> Result<bool, MalformedSession> {
        let cluster = self.context.cluster.get().ok_or(MalformedSession)?;
        let live = copied.nodes.first().map(|of| cluster.origins_that_share_again(of)).unwrap_or_default();
        let (mut image, positions, starts, of) = {
            let kept = self.storage.copies.lock();
            let Some(copy) = kept.get(copied.copy).filter(|copy| copy.claims(id).is_some()) else {
                return Ok(false);
            };
            let mut image = copy.image(id, self, &live, Clocks::read()).ok_or(MalformedSession)?;
            // The lost node has given its own publishes to the session directly.
            image.ancestry.notes.had_below = BTreeMap::from([(origin_of(&copy.head.of), 0)]);
            let starts: Vec<u64> = copy.starts().map(|start| origin_of(&start)).collect();
            (image, copy.positions(), starts, copy.head.of.clone())
        };
        // The session reads what other nodes have sent to the lost node after its last batch.
        let part = SessionPart {
            former: of.name.as_str().to_owned(),
            claim: image.head.claim,
            filters: PortableRecord::read(&image.head.record)?.into_record()?.unshared_filters(),
            after: cluster.origins_after(&positions, &of),
        };
        if cluster.context.is_far(&of.name) {
            let Some(lost) = self.context.leave_local_behind(&mut image.head, &mut image.body, &part.filters)
            else {
                return Ok(false);
            };
            self.context.blocks.note_exit(Exit::Loss(LossReason::Site), Receiver::Client(id), || lost);
        }
        // Origins of which the lost node had not heard may have sent to the owners before it. It knew its earlier starts.
        let unheard: Vec<u64> = part
            .after
            .iter()
            .filter(|(origin, position)| position.sequence == 0 && !starts.contains(origin))
            .map(|(origin, _)| *origin)
            .collect();
        let continued = match self.sessions.registry.find(id) {
            Some(client) => self.merge_copy(&client, image, part),
            None => self.create_from_image(image, claim, ImageSource::Copy(part)),
        };
        if continued.is_err() && self.sessions.registry.contains(id) {
            return Ok(false);
        }
        if let Some(client) = self.sessions.registry.find(id) {
            client.lock().session.meet_origins(&unheard, false);
            self.sessions.note_adopted(&client);
        }
        cluster.readers.watch(id);
        tracing::debug!(client = id, %of, "the session goes on from its copy");
        continued.map(|()| true)
    }

    /// See [`CopyHost::end_restored_sessions`].
    fn end_restored_sessions(&self) {
        let (Some(cluster), mut batch) = (self.context.cluster.get(), Batch::new(clock::now())) else {
            return;
        };
        for client in self.sessions.registry.clients() {
            if cluster.sets.owner_elsewhere(client.id()).is_some() {
                continue;
            }
            let mut state = client.lock();
            if state.record.is_here() && state.record.lineage.ancestry.is_as_restored() {
                tracing::debug!(
                    client = client.id(),
                    "the session has ended after it was written to the disk"
                );
                state.record.will = None;
                self.end_session(&client, state, &mut batch);
            }
        }
        batch.finish(&self.context.metrics);
    }

    /// See [`CopyHost::inherit_streams`].
    fn inherit_streams(&self, id: CopyId) {
        let (Some(cluster), clocks) = (self.context.cluster.get(), Clocks::read()) else { return };
        let kept = self.storage.copies.lock();
        let Some(copy) = kept.get(id) else { return };
        let own = copy.values(BUFFERED, &[]).filter_map(|(key, value)| {
            let (to, sequence) = read_buffered_key(key)?;
            Some(((StreamName { origin: copy.head.of.clone(), to }, sequence), value))
        });
        let inherited =
            copy.values(INHERITED, &[]).filter_map(|(key, value)| Some((read_inherited_key(key)?, value)));
        let forwards = own.chain(inherited).filter_map(|(key, value)| {
            let saved = SavedBuffered::read(value)?;
            let message = self.accept_message(copy.message(saved.message, clocks)?);
            Some((key, saved.into_forward(message, clocks)))
        });
        let mut streams: BTreeMap<StreamName, Forwards> = BTreeMap::new();
        forwards
            .for_each(|((name, sequence), it)| streams.entry(name).or_default().loose.push((sequence, it)));
        let own = copy.runs(BUFFERED_RUNS, &[]).filter_map(|(key, run)| {
            Some((StreamName { origin: copy.head.of.clone(), to: read_buffered_key(key)?.0 }, run))
        });
        let inherited =
            copy.runs(INHERITED_RUNS, &[]).filter_map(|(key, run)| Some((read_inherited_key(key)?.0, run)));
        own.chain(inherited).for_each(|(name, run)| streams.entry(name).or_default().runs.push(run));
        drop(kept);
        let me = cluster.sets.me();
        for (name, forwards) in streams.into_iter().filter(|(name, _)| name.origin != me) {
            cluster.streams.inherit_all(&name, forwards);
        }
    }

    /// See [`CopyHost::take_rest`].
    fn take_rest(&self, id: CopyId) {
        self.inherit_streams(id);
        let clocks = Clocks::read();
        let (delayed, mut shares) = {
            let kept = self.storage.copies.lock();
            let Some(copy) = kept.get(id) else { return };
            let mut shares = StoredGroups::default();
            for (key, value) in copy.values(SHARES, &[]) {
                shares.add_message(key, value, |number| copy.message(number, clocks).map(Arc::new));
            }
            copy.runs(SHARED_RUNS, &[]).for_each(|(key, run)| _ = shares.add_run(key, run));
            (copy.numbered::<SavedDelayed>(DELAYED).collect::<Vec<_>>(), shares)
        };
        let taken_shares = shares.places();
        let delayed_through = delayed.last().map_or(0, |(number, _)| *number);
        for (_, saved) in delayed {
            let left = saved.left_ms(clocks);
            if let Some(message) = saved.message.into_message(clocks) {
                self.delayed.adopt(left, PortableMessage::of(&message, clocks.now), clocks.now);
            }
        }
        if let Some(cluster) = self.context.cluster.get() {
            shares.drop_jobs_of(&cluster.context.live_origins());
            shares.install(cluster, WaitingShares::adopt, clocks.now);
        }
        let mut kept = self.storage.copies.lock();
        for child in kept.children(id) {
            match kept.get(child).is_some_and(|child| child.head.is_arriving) {
                true => kept.forget(child),
                false => kept.change_head(child, |head| head.parent = None),
            }
        }
        kept.clear(id, &[BATCHES, POSITIONS, WILLS, PUBLISHED]);
        kept.change_head(id, |head| {
            (head.stage, head.delayed_through, head.is_untold) = (CopyStage::Taken, delayed_through, true);
            head.taken_shares = taken_shares;
        });
    }
}
