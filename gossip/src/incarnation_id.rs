//! The identity of a lane's writer: a node's name, and the incarnation of one start of the node.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize, de};

/// A node's name in the cluster, in the form `name@host`. Cheap to clone.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(transparent)]
pub struct NodeName(Arc<str>);

/// A text that is not a valid [`NodeName`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error(
    "node name {0:?} is not of the form name@host, of at most 255 printable ASCII characters without spaces"
)]
pub struct InvalidNodeName(String);

impl NodeName {
    /// Longest accepted name, in bytes.
    pub const MAX_LEN: usize = 255;

    /// Parses `name@host`.
    pub fn parse(text: &str) -> Result<NodeName, InvalidNodeName> {
        let well_formed = text
            .split_once('@')
            .is_some_and(|(name, host)| !name.is_empty() && !host.is_empty() && !host.contains('@'))
            && text.len() <= NodeName::MAX_LEN
            && text.bytes().all(|byte| byte.is_ascii_graphic());
        if well_formed { Ok(NodeName(text.into())) } else { Err(InvalidNodeName(text.to_owned())) }
    }

    /// Returns the whole name.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Returns the part after the `@`.
    pub fn host(&self) -> &str {
        self.0.split_once('@').map_or("", |(_, host)| host)
    }
}

impl fmt::Display for NodeName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// Reads a name without a `String` in between. Each digest of each peer names all members.
impl<'de> Deserialize<'de> for NodeName {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<NodeName, D::Error> {
        deserializer.deserialize_str(NameVisitor)
    }
}

struct NameVisitor;

impl de::Visitor<'_> for NameVisitor {
    type Value = NodeName;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a string")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<NodeName, E> {
        NodeName::parse(text).map_err(E::custom)
    }
}

impl TryFrom<String> for NodeName {
    type Error = InvalidNodeName;

    fn try_from(text: String) -> Result<NodeName, InvalidNodeName> {
        NodeName::parse(&text)
    }
}

impl From<NodeName> for String {
    fn from(name: NodeName) -> String {
        name.0.as_ref().to_owned()
    }
}

/// Tells the starts of one node apart: a later start has a higher number. The number is the wall clock in milliseconds,
/// or one more than the last number used, whichever is higher.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Incarnation(pub u64);

impl Incarnation {
    /// The highest incarnation: messages of the membership have no room for more. In milliseconds it is the year 2527.
    pub const MAX: Incarnation = Incarnation((1 << 44) - 1);

    /// The highest incarnation that a node believes when third nodes mention it. In milliseconds it is the year 2248. A
    /// node that hears of a later start of itself continues under a still higher number. Without this limit, a faulty
    /// peer that invents numbers could bring it to the end of the range.
    pub const MAX_HEARSAY: Incarnation = Incarnation((1 << 43) - 1);
}

/// One incarnation of one node: the writer of a lane, called `actor` in the CRDT literature.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct IncarnationId {
    /// The name of the node.
    pub name: NodeName,
    /// The start of the node.
    pub incarnation: Incarnation,
}

impl fmt::Debug for IncarnationId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl fmt::Display for IncarnationId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}#{}", self.name, self.incarnation.0)
    }
}
