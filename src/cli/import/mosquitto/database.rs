//! Reads `mosquitto.db` of the versions 5 and 6, which Mosquitto writes since 1.6. This module is pure.
//!
//! After its head, the file has chunks: a type, a length, a struct of C with its padding, and strings. Numbers are
//! big-endian, but those of 64 bits are in the order of the machine that has written them.

// Anybody may have written the file.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::collections::{BTreeMap, HashMap};

const MOSQUITTO_DB_MAGIC: &[u8] = b"\x00\xb5\x00mosquitto db";

/// The content, which borrows from the file.
#[derive(Default)]
pub(super) struct MosquittoDatabase<'a> {
    pub messages: HashMap<MessageId, MosquittoMessage<'a>>,
    pub retained: Vec<MessageId>,
    pub clients: BTreeMap<&'a str, MosquittoStoredClient<'a>>,
    /// The last user name, and whether a client without one has followed.
    last_user: (&'a str, bool),
}

pub(super) type MessageId = [u8; 8];

pub(super) struct MosquittoMessage<'a> {
    pub topic: &'a str,
    pub payload: &'a [u8],
    pub qos: u8,
    pub retain: bool,
    /// In seconds since 1970, or 0.
    pub expires_secs: u64,
    /// As in a packet, with their length; or empty.
    pub properties: &'a [u8],
}

#[derive(Default)]
pub(super) struct MosquittoStoredClient<'a> {
    pub expiry_secs: u32,
    pub last_packet_id: u16,
    /// The port of its listener, or 0.
    pub port: u16,
    pub username: &'a str,
    /// Whether that name may only be left over from an earlier client.
    pub may_be_anonymous: bool,
    pub subscriptions: Vec<MosquittoSubscription<'a>>,
    pub queue: Vec<MosquittoQueueEntry<'a>>,
}

pub(super) struct MosquittoSubscription<'a> {
    pub filter: &'a str,
    pub qos: u8,
    /// The byte of options in a SUBSCRIBE.
    pub options: u8,
    pub identifier: u32,
}

pub(super) struct MosquittoQueueEntry<'a> {
    pub message: MessageId,
    pub packet_id: u16,
    pub qos: u8,
    pub retain: bool,
    pub stage: MosquittoMessageStage,
    /// Its subscription identifiers, as the properties of a packet.
    pub properties: &'a [u8],
}

/// How far a message is.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MosquittoMessageStage {
    Waiting,
    /// The client may have it, and has not answered.
    Sent,
    /// The client has sent PUBREC.
    Released,
    /// The client has published it with QoS 2 and has got PUBREC. Mosquitto delivers it only at PUBREL.
    Received,
}

/// The rest of a chunk. Its methods return `None` at its end.
struct MosquittoChunkReader<'a>(&'a [u8]);

impl<'a> MosquittoChunkReader<'a> {
    fn bytes(&mut self, count: usize) -> Option<&'a [u8]> {
        self.0.split_off(..count)
    }

    fn array<const N: usize>(&mut self) -> Option<[u8; N]> {
        self.bytes(N)?.try_into().ok()
    }

    fn short(&mut self) -> Option<u16> {
        self.array().map(u16::from_be_bytes)
    }

    fn long(&mut self) -> Option<u32> {
        self.array().map(u32::from_be_bytes)
    }

    /// Reads a time in either order of bytes. The wrong one gives a far higher number.
    fn time(&mut self) -> Option<u64> {
        self.array().map(|bytes| u64::from_le_bytes(bytes).min(u64::from_be_bytes(bytes)))
    }

    fn text(&mut self, length: u16) -> Option<&'a str> {
        str::from_utf8(self.bytes(length.into())?).ok()
    }
}

impl<'a> MosquittoDatabase<'a> {
    pub fn read(bytes: &'a [u8]) -> Result<MosquittoDatabase<'a>, String> {
        let (mut file, mut database) = (MosquittoChunkReader(bytes), MosquittoDatabase::default());
        // A checksum, which is always 0, stands before the version.
        let version = (file.bytes(MOSQUITTO_DB_MAGIC.len()) == Some(MOSQUITTO_DB_MAGIC))
            .then(|| file.long().and(file.long()))
            .flatten();
        let version = match version.ok_or("it is not a database of Mosquitto")? {
            version @ (5 | 6) => version,
            ..5 => {
                return Err("it is from a Mosquitto before 1.6: start and stop Mosquitto 2.0 with it first"
                    .to_owned());
            }
            version => return Err(format!("it has the version {version}, and 5 and 6 can be read")),
        };
        while !file.0.is_empty() {
            let at = bytes.len() - file.0.len();
            let (kind, length) = (file.long(), file.long());
            let chunk = kind.zip(length.and_then(|length| file.bytes(usize::try_from(length).ok()?)));
            let (kind, body) = chunk.ok_or_else(|| format!("it is truncated or damaged at byte {at}"))?;
            database
                .add(kind, MosquittoChunkReader(body), version)
                .ok_or_else(|| format!("it is damaged at byte {at}"))?;
        }
        Ok(database)
    }

    /// Adds a chunk. Messages and clients come before the chunks that name them.
    fn add(&mut self, kind: u32, mut chunk: MosquittoChunkReader<'a>, version: u32) -> Option<()> {
        match kind {
            1 => chunk.bytes(16).map(drop),
            2 => self.add_message(chunk),
            3 => self.add_queued(chunk),
            4 => chunk.array().filter(|id| self.messages.contains_key(id)).map(|id| self.retained.push(id)),
            5 => {
                let (identifier, client, filter) = (chunk.long()?, chunk.short()?, chunk.short()?);
                let [qos, options, _, _] = chunk.array()?;
                let (client, filter) = (chunk.text(client)?, chunk.text(filter)?);
                // Mosquitto also writes subscriptions of clients that it does not write.
                let subscription = MosquittoSubscription { filter, qos, options, identifier };
                self.clients
                    .get_mut(client)
                    .into_iter()
                    .zip([subscription])
                    .for_each(|(client, it)| client.subscriptions.push(it));
                (qos <= 2).then_some(())
            }
            6 => {
                let (_, expiry_secs, last_packet_id, id) =
                    (chunk.time()?, chunk.long()?, chunk.short()?, chunk.short()?);
                let (port, username, _) =
                    if version == 6 { (chunk.short()?, chunk.short()?, chunk.long()?) } else { (0, 0, 0) };
                let id = chunk.text(id)?;
                let (username, may_be_anonymous) =
                    self.decode_client_username(chunk.bytes(username.into())?)?;
                let client = MosquittoStoredClient {
                    expiry_secs,
                    last_packet_id,
                    port,
                    username,
                    may_be_anonymous,
                    ..MosquittoStoredClient::default()
                };
                self.clients.entry(id).or_insert(client);
                Some(())
            }
            _ => None,
        }
    }

    /// Returns the user of the next client, and whether it may have none. Mosquitto 2.0.11 writes the former client's name for
    /// one without a name, and swaps the two bytes of its length each time. So every other such record looks right.
    fn decode_client_username(&mut self, written: &'a [u8]) -> Option<(&'a str, bool)> {
        let (last, follows_nameless) = self.last_user;
        let is_swapped =
            u16::try_from(last.len()).is_ok_and(|it| usize::from(it.swap_bytes()) == written.len());
        if is_swapped
            && written != last.as_bytes()
            && written.iter().zip(last.bytes()).all(|(one, other)| *one == other)
        {
            self.last_user.1 = true;
            return Some(("", false));
        }
        let name = str::from_utf8(written).ok()?;
        self.last_user = (name, false);
        Some((name, follows_nameless && name == last))
    }

    fn add_message(&mut self, mut chunk: MosquittoChunkReader<'a>) -> Option<()> {
        let (id, expires_secs, payload, _) = (chunk.array()?, chunk.time()?, chunk.long()?, chunk.short()?);
        let (client, user, topic, _) = (chunk.short()?, chunk.short()?, chunk.short()?, chunk.short()?);
        let [qos, retain] = chunk.array()?;
        chunk.bytes(usize::from(client) + usize::from(user))?;
        let (topic, payload) = (chunk.text(topic)?, chunk.bytes(usize::try_from(payload).ok()?)?);
        self.messages.insert(
            id,
            MosquittoMessage { topic, payload, qos, retain: retain != 0, expires_secs, properties: chunk.0 },
        );
        (qos <= 2).then_some(())
    }

    fn add_queued(&mut self, mut chunk: MosquittoChunkReader<'a>) -> Option<()> {
        let (message, packet_id, client) = (chunk.array()?, chunk.short()?, chunk.short()?);
        let [qos, state, flags, direction] = chunk.array()?;
        let stage = match (direction, state) {
            (0, _) => MosquittoMessageStage::Received,
            (1, 3 | 5) => MosquittoMessageStage::Sent,
            (1, 6 | 9) => MosquittoMessageStage::Released,
            (1, ..=11) => MosquittoMessageStage::Waiting,
            _ => return None,
        };
        let client = self.clients.get_mut(chunk.text(client)?)?;
        client.queue.push(MosquittoQueueEntry {
            message,
            packet_id,
            qos,
            retain: flags >> 4 != 0,
            stage,
            properties: chunk.0,
        });
        (qos <= 2 && self.messages.contains_key(&message)).then_some(())
    }
}
