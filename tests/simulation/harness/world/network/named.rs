//! The traffic between nodes on a named network, which an [`NetworkEmulator`] carries.
//!
//! Cuts, walls and the loss of a [`Line`](super::Line) apply on top of it. The delay and the rate of a network link do
//! not.

use std::collections::BTreeMap;
use std::io;
use std::task::{Poll, Waker};
use std::time::Duration;

use rumormq::emulation::{
    EmulatorOutput, EndId, EthernetBytes, NetworkEmulator, NetworkProfile, StreamEvent,
};

use super::{Arrival, HostId, Network, wake};

impl Network {
    /// Puts the [nodes](Network::nodes) on a named network. Call this before they start.
    pub fn emulate(&mut self, profile: NetworkProfile) {
        self.emulator = Some(NetworkEmulator::new(profile, self.random.number()));
    }

    /// Moves the nodes to another named network. Their connections stay.
    pub fn change_to(&mut self, profile: NetworkProfile) {
        self.with_emulator(|emulator, _| emulator.set_profile(profile));
    }

    /// Puts nodes on a LAN. Only their traffic with other nodes stays on the named network.
    pub fn share_lan(&mut self, nodes: impl IntoIterator<Item = HostId>) {
        self.with_emulator(|emulator, _| emulator.set_lan(nodes));
    }

    /// Changes the loss of the named network.
    pub fn set_loss(&mut self, percent: f64) {
        self.with_emulator(|emulator, _| emulator.set_loss(percent));
    }

    /// Returns the bytes that each node has sent to other nodes on the named network since the last call.
    pub fn take_sent(&mut self) -> BTreeMap<HostId, EthernetBytes> {
        self.with_emulator(|emulator, _| emulator.take_sent())
    }

    /// Waits for the end of a handshake.
    pub fn poll_opened(&mut self, id: EndId, waker: &Waker) -> Poll<io::Result<()>> {
        let end = &mut self.ends[id];
        match end.dialled_port {
            None => Poll::Ready(Ok(())),
            Some(_) if end.is_reset => Poll::Ready(Err(io::ErrorKind::ConnectionRefused.into())),
            Some(_) => {
                end.writer = Some(waker.clone());
                Poll::Pending
            }
        }
    }

    /// Makes arrivals of all that the emulator delivers now.
    pub fn poll_emulator(&mut self) {
        let Some(mut emulator) = self.emulator.take() else { return };
        let now = Duration::from_millis(self.now);
        while let Some(delivery) = emulator.poll(now, |way, end| self.admits(way, end)) {
            let arrival = match delivery {
                EmulatorOutput::Datagram(arrival) => arrival,
                EmulatorOutput::Stream(id, event) => (self.ends[id].host, Arrival::Emulated(id, event)),
            };
            self.count += 1;
            self.arrivals.insert((self.now, self.count), arrival);
        }
        self.emulator = Some(emulator);
    }

    pub(super) fn is_emulated(&self, from: HostId, to: HostId) -> bool {
        self.emulator.is_some() && from != to && self.nodes.contains(&from) && self.nodes.contains(&to)
    }

    /// Calls `call` with the emulator and its time.
    pub(super) fn with_emulator<T>(
        &mut self,
        call: impl FnOnce(&mut NetworkEmulator<(HostId, Arrival)>, Duration) -> T,
    ) -> T {
        call(self.emulator.as_mut().expect("a named network"), Duration::from_millis(self.now))
    }

    pub(super) fn handle_stream_event(&mut self, id: EndId, event: StreamEvent) {
        let is_closed = self.ends[id].is_closed;
        match event {
            StreamEvent::Opened => {
                let port = self.ends[id].dialled_port.expect("an end opens once");
                match self.listeners.get_mut(&(self.ends[id | 1].host, port)).filter(|_| !is_closed) {
                    Some(_) if id.is_multiple_of(2) => wake(&mut self.ends[id].writer),
                    Some(listener) => listener.push(id),
                    None => return self.abort(id),
                }
                self.ends[id].dialled_port = None;
            }
            StreamEvent::Received(bytes) if is_closed && !bytes.is_empty() => self.abort(id),
            StreamEvent::Received(bytes) => self.receive(id, bytes),
            StreamEvent::Reset => self.reset(id),
        }
    }

    pub(super) fn abort(&mut self, id: EndId) {
        self.with_emulator(|emulator, now| emulator.abort(now, id));
        self.reset(id);
    }

    /// Returns whether no fault stops a packet. `end` is the receiver of a TCP segment.
    fn admits(&mut self, way: (HostId, HostId), end: Option<EndId>) -> bool {
        let is_open = match end {
            Some(id) => self.has_addresses(id) && (id.is_multiple_of(2) || !self.walls.contains(&way)),
            None => self.has_udp(way),
        };
        is_open && self.passes(way.0, way.1)
    }
}
