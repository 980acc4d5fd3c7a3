//! The settings, clients and kinds of messages that only some scenarios have.

use rumormq::config::{Acl, Config, RuleConfig, TopicFilter};
use rumormq::emulation::NetworkProfile;
use serde::{Deserialize, Serialize};
use support::random::Random;

use crate::harness::isolation::named_in;

/// A steady, a slow, a moving and a sleeping device.
pub const LATEST_ONLY: [usize; 4] = [0, 3, 5, 7];
/// The devices that may not read the topic `secret`: one of each habit.
pub const DENIED: [usize; 5] = [1, 3, 4, 6, 9];

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Feature {
    /// The operator also causes the [rare faults](crate::harness::operator::Step::rare).
    RareFaults,
    /// A rule makes rows of some messages, and a sink publishes them for a device. With sites, only one reaches its target.
    Sink,
    /// Some messages are delayed.
    Delayed,
    /// Few delayed messages may wait on a node, and few messages may be in flight.
    SmallTables,
    /// The operator has limited the queues of sessions.
    QueueLimit,
    /// A client has subscribed to `#`, and stays away until the end.
    Forgotten,
    /// The only worker of a group has a clean session, is slow, and restarts.
    CleanWorker,
    /// Two sites each have a client `printer`, for messages of `local_topics`.
    Twins,
    /// The WAN links between sites are thin and long. Devices stay in their sites, and publish bulk while these are cut
    /// off.
    ThinLines,
    /// Two of the sites have only one node.
    LoneNodes,
    /// Two devices are behind [boxes](crate::harness::boxes). A queue collects what they send, for a worker that is mostly away.
    Edges,
    /// Five or six nodes are connected as a [random graph](crate::harness::wiring) that changes.
    Mesh,
    /// A queue has a worker with each [flaw](crate::harness::device::Flaw), and a few jobs on which all of them fail.
    FlawedWorkers,
    /// A `[[history]]` records most publishes, and has a [reader](crate::harness::device::Reader) of each kind.
    Histories,
    /// The operator also makes [changes](crate::harness::decisions) through the API.
    Decisions,
    /// The addresses of the nodes change.
    Leases,
    /// Broadcasts, announcements, jobs, records and the messages for half of the devices are `urgent`.
    Urgent,
    /// The messages for the devices in [`LATEST_ONLY`] are `latest_only`, and so are jobs and records, which must all arrive.
    LatestOnly,
    /// Some messages for single devices have QoS 0.
    Unacknowledged,
    /// Some messages for single devices expire within a minute.
    Expiry,
    /// All devices subscribe to a topic that access rules deny to some of them.
    AccessRules,
    /// A bridge of the cluster carries some messages to a device on another broker.
    Bridge,
    /// In a [`Feature::Mesh`], the operator also causes faults of nodes on which other nodes depend.
    FailedRelays,
    /// Half of the operator's steps are the [faults of real machines](crate::harness::operator::Step::on_real_machine).
    /// Devices move every few seconds, so that moves meet these faults.
    RealMachines,
    /// Births and wills have mixed QoS. A device that has lost its connection tries the same node first, and doubles its pauses.
    Libraries,
    /// The nodes are on the network with this name, and devices publish only as much as it can carry.
    Network(&'static str),
}

impl Feature {
    /// Each feature, with the share of the seeds that have it.
    const SHARES: [(Feature, f64); 25] = [
        (Feature::RareFaults, 0.7),
        (Feature::Sink, 0.25),
        (Feature::Delayed, 0.35),
        (Feature::SmallTables, 0.35),
        (Feature::QueueLimit, 0.1),
        (Feature::Forgotten, 0.2),
        (Feature::CleanWorker, 0.25),
        (Feature::Twins, 0.3),
        (Feature::ThinLines, 0.4),
        (Feature::LoneNodes, 0.35),
        (Feature::Edges, 0.3),
        (Feature::Mesh, 0.5),
        (Feature::FlawedWorkers, 0.3),
        (Feature::Histories, 0.3),
        (Feature::Decisions, 0.5),
        (Feature::Leases, 0.2),
        (Feature::Urgent, 0.35),
        (Feature::LatestOnly, 0.25),
        (Feature::Unacknowledged, 0.4),
        (Feature::Expiry, 0.3),
        (Feature::AccessRules, 0.3),
        (Feature::Bridge, 0.2),
        (Feature::FailedRelays, 0.5),
        (Feature::RealMachines, 0.5),
        (Feature::Libraries, 0.5),
    ];

    /// Returns the features of a seed.
    pub fn random(seed: u64) -> Vec<Feature> {
        let mut random = Random::of(seed, 4);
        Feature::SHARES.into_iter().filter(|(_, share)| random.share() < *share).map(|it| it.0).collect()
    }

    /// Returns the features in a list such as `Sink,Delayed,radio`.
    pub fn parse(list: &str) -> Vec<Feature> {
        let plain = Feature::SHARES.map(|(it, _)| (format!("{it:?}"), it));
        let networks = NetworkProfile::names().map(|it| (it.to_owned(), Feature::Network(it)));
        named_in(list, &plain.into_iter().chain(networks).collect(), "feature")
    }

    /// Returns the named network among these features.
    pub fn network(features: &[Feature]) -> Option<NetworkProfile> {
        features.iter().find_map(|feature| match feature {
            Feature::Network(name) => {
                Some(NetworkProfile::named(name).unwrap_or_else(|| panic!("{name:?} is no network")))
            }
            _ => None,
        })
    }

    pub fn needs_sites(self) -> bool {
        matches!(self, Feature::Twins | Feature::ThinLines | Feature::LoneNodes)
    }

    /// Changes the settings of a node.
    pub fn configure(self, config: &mut Config, has_sites: bool) {
        let session = std::sync::Arc::make_mut(&mut config.limits.session);
        match self {
            Feature::Sink => {
                let site = if has_sites { "site = 's1'" } else { "" };
                let sink = format!("name = 's'\nrepublish = 'written'\nvalue = 'v'\n{site}");
                config
                    .rule
                    .push(RuleConfig::new("r", "SELECT payload AS v FROM 'rows'", &["s"]).expect("a rule"));
                config.sink.push(toml::from_str(&sink).expect("a sink"));
            }
            Feature::Delayed if config.extras.max_delayed_messages == 0 => {
                config.extras.max_delayed_messages = 1000
            }
            Feature::SmallTables => {
                session.max_inflight = 4.try_into().expect("not 0");
                config.extras.max_delayed_messages = 6;
            }
            Feature::Urgent => config.urgent = filters(&["all", "status/+"], &[1, 3, 4, 6, 7, 9]),
            Feature::LatestOnly => config.latest_only = filters(&[], &LATEST_ONLY),
            Feature::AccessRules => {
                let allowed =
                    ["#", "$delayed/#", "$history/#", "$queue/#"].map(|it| format!("topic readwrite {it}\n"));
                let denied = DENIED.map(|it| format!("client d{it}\ntopic denyread secret\n"));
                config.acl_file =
                    Some(Acl::parse(&(allowed.concat() + &denied.concat())).expect("access rules").into());
            }
            Feature::Edges => crate::harness::boxes::configure_hub(config),
            Feature::FlawedWorkers => {
                config.queue.push(
                    toml::from_str("name = 'orders'\nfilter = 'orders'\nack_wait = '3s'").expect("a queue"),
                );
            }
            Feature::Histories => crate::scenarios::histories::declare(config, ""),
            Feature::QueueLimit => session.max_queued_messages = 30,
            Feature::Twins => config.local_topics = vec![TopicFilter::parse("local/#").expect("a filter")],
            _ => {}
        }
    }
}

/// Returns these filters, with those for the inboxes of some devices, and for all groups, queues, histories and rules.
fn filters(topics: &[&str], devices: &[usize]) -> Vec<TopicFilter> {
    let topics = topics.iter().chain(&["jobs", "tasks", "orders", "rows", "farm/+"]).map(|it| it.to_string());
    let all = topics.chain(devices.iter().map(|it| format!("inbox/{it}")));
    all.map(|it| TopicFilter::parse(&it).expect("a filter")).collect()
}
