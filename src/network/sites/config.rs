//! The settings of a node's site.

use std::sync::Arc;

use rumormq_mqtt::topic::{Topic, TopicFilter};
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantArray};

/// The name of a site.
pub type SiteName = Arc<str>;

/// The site of a node that has no site configured.
pub const DEFAULT_SITE: &str = "default";
/// The most members of a cluster with several sites.
pub const MULTI_SITE_MEMBERS_MAX: usize = 4000;

/// The settings of a node's site.
#[derive(Clone, Debug)]
pub struct SiteConfig {
    /// The site's name and WAN link settings, which the node sends in each handshake.
    pub greeting: SiteHandshakeSettings,
    /// The nodes that acknowledgements wait for.
    pub wait_for: WaitFor,
    /// Filters whose messages, retained values and routes stay within the site.
    pub local_topics: Vec<TopicFilter>,
    /// Whether a node that is alone in its site has its replica kept in another site.
    pub copies_across: bool,
}

/// A node's site and its settings for WAN links, as sent in a handshake. The stricter setting of the two ends applies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SiteHandshakeSettings {
    /// The name of the node's site.
    pub name: SiteName,
    /// The most bytes a second in each direction of a WAN link, or 0 for no limit.
    pub line_rate: u64,
    /// Whether WAN links are compressed.
    pub compresses: bool,
}

/// The nodes that SUBACK and PUBACK wait for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum WaitFor {
    /// The nodes of this node's own site.
    #[default]
    Site,
    /// The nodes of all reachable sites.
    Cluster,
}

impl Default for SiteHandshakeSettings {
    fn default() -> SiteHandshakeSettings {
        SiteHandshakeSettings { name: DEFAULT_SITE.into(), line_rate: 0, compresses: true }
    }
}

impl SiteHandshakeSettings {
    /// Returns whether a text may be the name of a site, which is a level of a topic and a label of metrics, too.
    pub fn is_name(text: &str) -> bool {
        let is_allowed =
            |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"-_.".contains(&byte);
        (1..=63).contains(&text.len()) && text.bytes().all(is_allowed)
    }
}

impl SiteConfig {
    /// Returns the name of the site.
    pub fn name(&self) -> &SiteName {
        &self.greeting.name
    }

    /// Returns the site of a member, or `None` if that is this node's site.
    pub fn other(&self, member: &rumormq_storage::store::KnownPeer) -> Option<SiteName> {
        Some(member.site.as_deref().unwrap_or(DEFAULT_SITE))
            .filter(|site| **site != **self.name())
            .map(Into::into)
    }

    /// Returns whether the messages of a topic stay within the site.
    #[inline]
    pub fn is_local(&self, topic: &str) -> bool {
        let matches = |topic| self.local_topics.iter().any(|filter| filter.matches(topic));
        !self.local_topics.is_empty() && Topic::new(topic).is_ok_and(matches)
    }
}

impl WaitFor {
    /// All values, in the order of the documentation.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the value as operators write it.
    pub fn name(self) -> &'static str {
        self.into()
    }
}
