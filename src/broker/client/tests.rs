//! Tests of writing to a client from several tasks.

use std::io::{self, IoSlice};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::task::{Wake, Waker};
use std::time::Instant;

use rumormq_mqtt::codec::packet::{Packet, ProtocolVersion};
use rumormq_session::NegotiatedParameters;

use super::*;

fn refuse(_: &[IoSlice<'_>]) -> io::Result<usize> {
    Err(io::ErrorKind::WouldBlock.into())
}

fn take_all(slices: &[IoSlice<'_>]) -> io::Result<usize> {
    Ok(slices.iter().map(|slice| slice.len()).sum())
}

fn attachment(
    direct: Option<Arc<dyn DirectSocketWrite>>,
    signal: Arc<ConnectionSignal>,
) -> AttachedConnection {
    AttachedConnection {
        direct,
        signal,
        peer: None,
        listener: None,
        port: None,
        certificate: None,
        waits_since: None,
    }
}

struct Refusing;

impl DirectSocketWrite for Refusing {
    fn try_write_vectored(&self, slices: &[IoSlice<'_>]) -> io::Result<usize> {
        refuse(slices)
    }
}

struct Accepting;

impl DirectSocketWrite for Accepting {
    fn try_write_vectored(&self, slices: &[IoSlice<'_>]) -> io::Result<usize> {
        take_all(slices)
    }
}

/// A socket whose client gets more output during each write.
struct Refilling(OnceLock<Weak<Client>>);

impl DirectSocketWrite for Refilling {
    fn try_write_vectored(&self, slices: &[IoSlice<'_>]) -> io::Result<usize> {
        let client = self.0.get().and_then(Weak::upgrade).expect("set by the test");
        let answer = [0; 1000];
        client.lock().session.outbox().buffer().extend_from_slice(&answer);
        take_all(slices)
    }
}

#[derive(Default)]
struct Wakes(AtomicUsize);

impl Wake for Wakes {
    fn wake(self: Arc<Self>) {
        self.0.fetch_add(1, Ordering::Relaxed);
    }
}

#[test]
fn the_task_of_a_blocked_socket_is_woken_once() {
    let now = Instant::now();
    let client = Client::new("c", Session::new(Arc::default()), SessionRecord::default());
    let signal = Arc::new(ConnectionSignal::default());
    let wakes = Arc::new(Wakes::default());
    let waker = Waker::from(wakes.clone());
    let mut state = client.lock();
    let epoch = state.attach(attachment(Some(Arc::new(Refusing)), signal.clone()));
    state.session.handle_connected(NegotiatedParameters {
        version: ProtocolVersion::V500,
        max_packet_size: u32::MAX,
        receive_maximum: 1,
        announced_receive_maximum: None,
        topic_alias_maximum: 0,
        problem_information: true,
    });
    state.session.send(&Packet::PingResp);
    drop(state);
    let woken = || {
        signal.waker.register(&waker);
        wakes.0.swap(0, Ordering::Relaxed)
    };
    woken();
    client.flush(now, false, OutputSourceConnection::NONE);
    assert_eq!(woken(), 1, "somebody has to write");
    client.flush(now, false, OutputSourceConnection::NONE);
    assert_eq!(woken(), 0, "somebody will");
    assert!(client.drain(epoch, &mut refuse, now).is_some());
    assert_eq!(woken(), 0, "only the socket knows when to try again");
    assert!(client.drain(epoch, &mut take_all, now).is_some_and(|written| written.all));
    assert!(client.lock().session.outbox().is_empty());
    assert!(client.drain(epoch - 1, &mut take_all, now).is_none(), "another connection's time");
}

/// A socket whose client is taken over during a write. The write leaves out the last `cut` bytes, and later ones
/// write nothing.
struct Overtaken {
    client: OnceLock<Weak<Client>>,
    cut: usize,
}

impl DirectSocketWrite for Overtaken {
    fn try_write_vectored(&self, slices: &[IoSlice<'_>]) -> io::Result<usize> {
        let client = self.client.get().and_then(Weak::upgrade).expect("set by the test");
        let mut state = client.lock();
        if state.attachment.as_ref().is_none_or(|attachment| attachment.direct.is_none()) {
            return refuse(slices);
        }
        state.take_over();
        state.attach(attachment(None, Arc::default()));
        Ok(take_all(slices)? - self.cut)
    }
}

#[test]
fn a_takeover_during_a_write_tells_whether_a_packet_was_cut() {
    for cut in [0, 1] {
        let client = Arc::new(Client::new("c", Session::new(Arc::default()), SessionRecord::default()));
        let signal = Arc::new(ConnectionSignal::default());
        let writer = Arc::new(Overtaken { client: OnceLock::new(), cut });
        writer.client.set(Arc::downgrade(&client)).expect("empty");
        let mut state = client.lock();
        state.attach(attachment(Some(writer), signal.clone()));
        state.session.outbox().buffer().extend_from_slice(&[0; 10]);
        drop(state);
        client.flush(Instant::now(), false, OutputSourceConnection::NONE);
        assert_eq!(signal.closing(), Some(BrokerCloseReason::TakenOver { between_frames: cut == 0 }));
        assert!(client.lock().former.is_none());
    }
}

#[test]
fn a_task_does_not_flush_for_others_without_end() {
    let now = Instant::now();
    let client = Arc::new(Client::new("c", Session::new(Arc::default()), SessionRecord::default()));
    let signal = Arc::new(ConnectionSignal::default());
    let wakes = Arc::new(Wakes::default());
    let waker = Waker::from(wakes.clone());
    signal.waker.register(&waker);
    let writer = Arc::new(Refilling(OnceLock::new()));
    writer.0.set(Arc::downgrade(&client)).expect("empty");
    let mut state = client.lock();
    let epoch = state.attach(attachment(Some(writer.clone()), signal.clone()));
    state.session.outbox().buffer().push(0);
    drop(state);
    client.flush(now, false, OutputSourceConnection::NONE);
    assert_eq!(wakes.0.swap(0, Ordering::Relaxed), 1, "the owner goes on");
    signal.waker.register(&waker);
    assert!(client.drain(epoch, &mut |slices| writer.try_write_vectored(slices), now).is_some());
    assert_eq!(wakes.0.swap(0, Ordering::Relaxed), 1, "and again after others had their turn");
    assert!(client.drain(epoch, &mut take_all, now).is_some_and(|written| written.all));
    assert!(client.lock().session.outbox().is_empty());
    assert_eq!(wakes.0.swap(0, Ordering::Relaxed), 0);
}

/// Many clients send to one. Its output is written once for all that are ready, unless it becomes too much.
#[test]
fn output_from_changing_sources_is_postponed_once() {
    let now = Instant::now();
    let client = Client::new("c", Session::new(Arc::default()), SessionRecord::default());
    let own = Arc::new(ConnectionSignal::default());
    client.lock().attach(attachment(Some(Arc::new(Accepting)), own.clone()));
    let signals = [Arc::new(ConnectionSignal::default()), Arc::new(ConnectionSignal::default())];
    let [a, b] = [OutputSourceConnection::of(&signals[0]), OutputSourceConnection::of(&signals[1])];
    let append = |length: usize| {
        let mut state = client.lock();
        state.session.outbox().buffer().extend_from_slice(&vec![0; length]);
        state.touch()
    };
    let is_written = |source| client.flush(now, false, source).is_some_and(|written| written.all);
    for (source, expected) in
        [(a, true), (a, true), (b, false), (b, true), (b, true), (OutputSourceConnection::of(&own), true)]
    {
        append(10);
        assert_eq!(is_written(source), expected);
    }
    assert!(append(10) && !is_written(a));
    assert!(!append(10), "another task has promised to write it");
    assert!(append(100_000), "this much does not wait for that task");
    assert!(!append(10) && is_written(b), "it is promised once");
    assert!(is_written(a), "nothing is left for it");
}
