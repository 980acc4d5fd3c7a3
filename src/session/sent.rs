//! Counts the packets that a session sends.

/// Number of packets that were added to the outbox, by type. They are counted while the session is locked anyway. The
/// next task that writes the outbox takes the numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SentPacketCounts {
    /// Messages, including repeated ones.
    pub publish: u32,
    /// Acknowledgements of QoS 1 publishes.
    pub puback: u32,
    /// First acknowledgements of QoS 2 publishes.
    pub pubrec: u32,
    /// Releases of QoS 2 messages.
    pub pubrel: u32,
    /// Ends of QoS 2 publishes.
    pub pubcomp: u32,
}

impl SentPacketCounts {
    /// Adds the numbers of another session.
    pub fn add(&mut self, other: SentPacketCounts) {
        self.publish += other.publish;
        self.puback += other.puback;
        self.pubrec += other.pubrec;
        self.pubrel += other.pubrel;
        self.pubcomp += other.pubcomp;
    }
}
