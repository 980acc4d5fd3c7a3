//! The list of settings: each field of [`Config`] with its name, its section and its range.

use std::ops::RangeInclusive;
use std::sync::Arc;

use rumormq_machine::unit::Unit::{self, Bytes, Count, Millis};
use rumormq_session::SessionLimits;

use super::Config;
use super::setting::Section::{self, Access, Broker, Cluster, Limits, Listen, Tls, Top};
use super::setting::{Setting, SettingField};
use super::value::{NumericSettingValue, TextSettingValue};

const fn text(
    section: Section,
    name: &'static str,
    value_name: &'static str,
    help: &'static str,
    field: fn(&mut Config) -> &mut dyn TextSettingValue,
) -> Setting {
    Setting { name, section, value_name, help, field: SettingField::Text(field) }
}

const fn number_setting(
    section: Section,
    name: &'static str,
    unit: Unit,
    range: RangeInclusive<u64>,
    help: &'static str,
    field: fn(&mut Config) -> &mut dyn NumericSettingValue,
) -> Setting {
    let value_name = match unit {
        Count => "N",
        Bytes => "SIZE",
        Millis => "TIME",
    };
    Setting { name, section, value_name, help, field: SettingField::Number(field, unit, range) }
}

fn session(config: &mut Config) -> &mut SessionLimits {
    Arc::make_mut(&mut config.limits.session)
}

const SECOND: u64 = 1000;
const HOUR: u64 = 3600 * SECOND;
const YEAR: u64 = 365 * 24 * HOUR;
/// More than any machine has room for.
const PRACTICALLY_UNLIMITED: u64 = 1 << 40;
/// The largest packet that also fits into a frame between nodes.
pub const LARGEST_PACKET: u64 = (rumormq_wire::frame::MAX_BODY_LEN - (1 << 20)) as u64;

/// All settings, in the order of help and of `examples/rumormq.toml`, which is generated from them: `cargo run -- check
/// --print-default > examples/rumormq.toml`.
pub const SETTINGS: &[Setting] = &[
    text(Top, "node", "NAME@HOST", "The node's name, unique in the cluster", |c| &mut c.node),
    text(
        Top,
        "data_dir",
        "DIR",
        "The directory where the node keeps its state; by default one in $STATE_DIRECTORY or ~/.local/state/rumormq",
        |c| &mut c.data_dir,
    ),
    text(Top, "in_memory", "", "Keep nothing on disk, so that a restart loses what no other node has", |c| {
        &mut c.in_memory
    }),
    text(Top, "edge_token_file", "FILE", "The enrolment token that makes this node an edge of a hub", |c| {
        &mut c.edge_token
    }),
    text(
        Top,
        "fsync",
        "WHEN",
        "When changes to the data directory are flushed to disk: auto, always, interval (50 ms) or never",
        |c| &mut c.fsync,
    ),
    number_setting(
        Top,
        "qos0_write_interval",
        Millis,
        0..=HOUR,
        "How long retained QoS 0 messages may wait for the disk",
        |c| &mut c.qos0_write_interval,
    ),
    text(
        Top,
        "trust_clock",
        "",
        "Believe the machine's clock, although it is before the node's last run",
        |c| &mut c.trust_clock,
    ),
    text(
        Top,
        "log_level",
        "LEVEL",
        "Log level: off, error, warn, info, debug or trace; modules may have their own",
        |c| &mut c.log_level,
    ),
    text(Top, "log_format", "FORMAT", "Log format: text or json", |c| &mut c.log_format),
    text(Listen, "mqtt", "ADDR", "The address for MQTT clients", |c| &mut c.mqtt),
    text(Listen, "mqtts", "ADDR", "The address for MQTT clients with TLS, usually port 8883", |c| {
        &mut c.mqtts
    }),
    text(Listen, "ws", "ADDR", "The address for MQTT clients with WebSocket, usually port 8083", |c| {
        &mut c.ws
    }),
    text(
        Listen,
        "wss",
        "ADDR",
        "The address for MQTT clients with WebSocket over TLS, usually port 8084",
        |c| &mut c.wss,
    ),
    text(
        Listen,
        "ws_origins",
        "ORIGIN",
        "Origins of pages that may connect by WebSocket, such as https://app.example.org; may be repeated",
        |c| &mut c.ws_origins,
    ),
    text(Listen, "cluster", "ADDR", "The address for other nodes, with UDP and TCP", |c| &mut c.cluster),
    text(Listen, "http", "ADDR", "The address of the HTTP API and the metrics", |c| &mut c.http),
    text(Listen, "https", "ADDR", "An additional address for the HTTP API and the console, with TLS", |c| {
        &mut c.https
    }),
    text(
        Listen,
        "http_guests",
        "ACCESS",
        "What callers without a credential may see: read, metrics or none",
        |c| &mut c.http_guests,
    ),
    text(
        Listen,
        "http_token_file",
        "FILE",
        "The file with the admin token, which HTTP requests need to change anything",
        |c| &mut c.http_token,
    ),
    text(
        Listen,
        "http_read_token_file",
        "FILE",
        "The file with the read token, which HTTP requests need to read anything",
        |c| &mut c.http_read_token,
    ),
    text(
        Listen,
        "http_proxy_authenticates",
        "",
        "Let every account of this machine change anything by HTTP, for a proxy that lets only admins pass",
        |c| &mut c.http_proxy_authenticates,
    ),
    text(
        Listen,
        "http_trusted_proxies",
        "NETWORK",
        "Networks of reverse proxies whose headers name operators; may be repeated",
        |c| &mut c.http_trusted_proxies,
    ),
    text(Listen, "http_operator_header", "NAME", "The header with an operator's name or JWT", |c| {
        &mut c.http_operator_header
    }),
    text(Listen, "http_role_header", "NAME", "The header with an operator's groups", |c| {
        &mut c.http_role_header
    }),
    text(
        Listen,
        "http_role_separator",
        "CHARACTER",
        "The character between the groups in that header",
        |c| &mut c.http_role_separator,
    ),
    text(
        Listen,
        "http_roles",
        "GROUP=ROLE",
        "The role of a group from single sign-on; may be repeated",
        |c| &mut c.http_roles,
    ),
    text(Listen, "http_jwt_key_file", "FILE", "The keys for JWTs of operators", |c| &mut c.http_jwt_key_file),
    text(
        Listen,
        "http_jwt_key_url",
        "URL",
        "The URL of a JSON Web Key Set with the keys for JWTs of operators",
        |c| &mut c.http_jwt_key_url,
    ),
    text(Listen, "http_jwt_issuer", "NAME", "The issuer that JWTs of operators must name", |c| {
        &mut c.http_jwt_issuer
    }),
    text(Listen, "http_jwt_audience", "NAME", "The audience that JWTs of operators must name", |c| {
        &mut c.http_jwt_audience
    }),
    text(Listen, "http_jwt_name_claim", "NAME", "The JWT claim with an operator's name", |c| {
        &mut c.http_jwt_name_claim
    }),
    text(Listen, "http_jwt_role_claim", "NAME", "The JWT claim with an operator's groups", |c| {
        &mut c.http_jwt_role_claim
    }),
    text(Listen, "announce_mqtt", "", "Announce the address for MQTT clients by mDNS", |c| {
        &mut c.announce_mqtt
    }),
    text(Listen, "advertise_mqtt", "HOST:PORT", "Address that clients are told to connect to", |c| {
        &mut c.advertise_mqtt
    }),
    text(Listen, "advertise_cluster", "HOST:PORT", "Address that other nodes are told to connect to", |c| {
        &mut c.advertise_cluster
    }),
    text(
        Listen,
        "advertise_http",
        "HOST:PORT",
        "Address that collectors of metrics are told to connect to",
        |c| &mut c.advertise_http,
    ),
    text(
        Listen,
        "trusted_proxies",
        "NETWORK",
        "Trusted proxies, which must send the PROXY protocol; may be repeated",
        |c| &mut c.trusted_proxies,
    ),
    text(Listen, "allow_anonymous", "", "Accept clients without a password, from anywhere", |c| {
        &mut c.allow_anonymous
    }),
    text(
        Tls,
        "tls_certificate_file",
        "FILE",
        "The node's certificate for clients, followed by its chain; PEM",
        |c| &mut c.tls_certificate_file,
    ),
    text(Tls, "tls_key_file", "FILE", "The private key of the node's certificate for clients; PEM", |c| {
        &mut c.tls_key_file
    }),
    text(
        Tls,
        "tls_chain_file",
        "FILE",
        "The intermediate certificates, if the certificate's file lacks them; PEM",
        |c| &mut c.tls_chain_file,
    ),
    text(
        Tls,
        "tls_min_version",
        "VERSION",
        "The oldest version of TLS that clients may use: 1.2 or 1.3",
        |c| &mut c.tls_min_version,
    ),
    text(
        Tls,
        "tls_client_ca_file",
        "FILE",
        "Ask clients for certificates, and accept those of these authorities; PEM",
        |c| &mut c.tls_client_ca_file,
    ),
    text(Tls, "tls_client_crl_file", "FILE", "The revocation lists (CRL) for client certificates", |c| {
        &mut c.tls_client_crl_file
    }),
    text(
        Tls,
        "tls_client_crl_required",
        "",
        "Refuse client certificates whose issuer has no revocation list",
        |c| &mut c.tls_client_crl_required,
    ),
    text(
        Tls,
        "tls_client_certificates",
        "MODE",
        "Whether a client that is asked for a certificate must have one: required or optional",
        |c| &mut c.tls_client_certificates,
    ),
    text(
        Access,
        "authenticators",
        "NAME",
        "The authentication methods, in the order in which they are tried: certificate, scram, jwt, password, http; may be repeated",
        |c| &mut c.authenticators,
    ),
    text(
        Access,
        "password_file",
        "FILE",
        "The users that may connect; `rumormq passwd` writes this file",
        |c| &mut c.password_file,
    ),
    text(
        Access,
        "jwt_key_file",
        "FILE",
        "The key that clients' JWTs are signed with: a secret, a public key or a JWKS",
        |c| &mut c.jwt_key_file,
    ),
    text(
        Access,
        "jwt_key_url",
        "URL",
        "The URL of a JWKS with keys that clients' JWTs are signed with",
        |c| &mut c.jwt_key_url,
    ),
    text(
        Access,
        "jwt_key_header_file",
        "FILE",
        "Headers for the requests to jwt_key_url, such as a credential",
        |c| &mut c.jwt_key_header_file,
    ),
    text(Access, "jwt_issuer", "NAME", "The issuer that clients' JWTs must name", |c| &mut c.jwt_issuer),
    text(Access, "jwt_audience", "NAME", "The audience that clients' JWTs must name", |c| {
        &mut c.jwt_audience
    }),
    text(Access, "jwt_username_claim", "NAME", "The claim of clients' JWTs that has the user name", |c| {
        &mut c.jwt_username_claim
    }),
    text(Access, "auth_url", "URL", "The URL of an HTTP service that authenticates clients", |c| {
        &mut c.auth_url
    }),
    text(
        Access,
        "auth_header_file",
        "FILE",
        "Headers for the requests to auth_url, such as a credential",
        |c| &mut c.auth_header_file,
    ),
    number_setting(
        Access,
        "auth_timeout",
        Millis,
        10..=HOUR,
        "Time for an answer of the services at auth_url and acl_url",
        |c| &mut c.auth_timeout,
    ),
    text(
        Access,
        "acl_file",
        "FILE",
        "The access rules: the topics that clients may publish and subscribe to",
        |c| &mut c.acl_file,
    ),
    text(
        Access,
        "acl_url",
        "URL",
        "The URL of an HTTP service that authorises publishes and subscriptions",
        |c| &mut c.acl_url,
    ),
    text(
        Access,
        "acl_header_file",
        "FILE",
        "Headers for the requests to acl_url, such as a credential",
        |c| &mut c.acl_header_file,
    ),
    text(
        Access,
        "deny_ignored_actions",
        "",
        "Deny what the service at acl_url ignores, unless access rules allow it",
        |c| &mut c.deny_ignored_actions,
    ),
    text(
        Access,
        "refuse_wide_subscriptions",
        "",
        "Refuse subscriptions that match more than the client may read",
        |c| &mut c.refuse_wide_subscriptions,
    ),
    text(
        Access,
        "certificate_as_username",
        "",
        "Use the name in a client's certificate as its user name",
        |c| &mut c.certificate_as_username,
    ),
    text(Cluster, "new_cluster", "", "Make a new cluster, unless the data directory has one", |c| {
        &mut c.new_cluster
    }),
    text(Cluster, "invite_file", "FILE", "Join a cluster with this invitation from `rumormq invite`", |c| {
        &mut c.invite_file
    }),
    text(Cluster, "join", "HOST:PORT", "A member of the cluster to join, or mdns; may be repeated", |c| {
        &mut c.join
    }),
    text(Cluster, "cluster_name", "NAME", "Name of the cluster; nodes of other clusters are refused", |c| {
        &mut c.cluster_name
    }),
    text(
        Cluster,
        "cookie_file",
        "FILE",
        "The cluster's secrets (cookies), one per line; the first is used, all are accepted",
        |c| &mut c.cookies,
    ),
    text(
        Cluster,
        "secret_sources",
        "SOURCE",
        "The secrets that the cluster's configuration may read on this node: file:/PATH, env:NAME, env:PREFIX*, default or none; may be repeated",
        |c| &mut c.secret_sources,
    ),
    text(
        Cluster,
        "cluster_tls_certificate_file",
        "FILE",
        "The node's certificate for other nodes, followed by its chain; PEM",
        |c| &mut c.cluster_tls_certificate_file,
    ),
    text(
        Cluster,
        "cluster_tls_key_file",
        "FILE",
        "The private key of the node's certificate for other nodes; PEM",
        |c| &mut c.cluster_tls_key_file,
    ),
    text(
        Cluster,
        "cluster_tls_ca_file",
        "FILE",
        "Use TLS on links, with nodes that have certificates of these authorities; PEM",
        |c| &mut c.cluster_tls_ca_file,
    ),
    text(
        Cluster,
        "cluster_tls_crl_file",
        "FILE",
        "The revocation lists (CRL) for certificates of nodes",
        |c| &mut c.cluster_tls_crl_file,
    ),
    number_setting(
        Cluster,
        "gossip_interval",
        Millis,
        20..=10 * SECOND,
        "Time unit of failure detection",
        |c| &mut c.gossip_interval,
    ),
    text(Cluster, "phi", "N", "Silence after which a node counts as dead, in gossip intervals", |c| {
        &mut c.phi
    }),
    number_setting(
        Cluster,
        "full_mesh_up_to",
        Count,
        2..=500,
        "Up to this number of nodes, every node has a link to every other",
        |c| &mut c.full_mesh_up_to,
    ),
    number_setting(
        Cluster,
        "join_grace",
        Millis,
        0..=HOUR,
        "Longest wait for the state of other nodes before clients are accepted",
        |c| &mut c.join_grace,
    ),
    number_setting(
        Cluster,
        "suback_timeout",
        Millis,
        1..=HOUR,
        "Longest time that a SUBACK on a LAN waits for a slow node",
        |c| &mut c.suback_timeout,
    ),
    number_setting(
        Cluster,
        "puback_timeout",
        Millis,
        1..=HOUR,
        "Longest time that a PUBACK waits for a node that does not answer",
        |c| &mut c.puback_timeout,
    ),
    number_setting(
        Cluster,
        "takeover_timeout",
        Millis,
        100..=HOUR,
        "Time after which a step of a session's move is tried again",
        |c| &mut c.takeover_timeout,
    ),
    number_setting(
        Cluster,
        "session_copies",
        Count,
        1..=2,
        "Nodes that hold each persistent session; with 2, a replica survives the loss of a machine",
        |c| &mut c.session_copies,
    ),
    text(
        Cluster,
        "zone",
        "NAME",
        "The node's rack or zone; its replica is kept in another zone if possible",
        |c| &mut c.zone,
    ),
    text(
        Cluster,
        "cluster_transport",
        "KIND",
        "The transport of links: auto (TCP, and QUIC where packets are lost), tcp or quic",
        |c| &mut c.cluster_transport,
    ),
    text(
        Cluster,
        "preferred_networks",
        "NETWORKS",
        "The networks that links prefer, the best one first",
        |c| &mut c.preferred_networks,
    ),
    text(Cluster, "site", "NAME", "The node's site; two sites are connected by one WAN link", |c| {
        &mut c.site
    }),
    text(Cluster, "wait_for", "SCOPE", "The nodes that SUBACK and PUBACK wait for: site or cluster", |c| {
        &mut c.wait_for
    }),
    text(Cluster, "local_topics", "FILTERS", "Topic filters whose messages never leave the site", |c| {
        &mut c.local_topics
    }),
    number_setting(
        Cluster,
        "line_rate",
        Bytes,
        0..=PRACTICALLY_UNLIMITED,
        "Most bytes per second on a WAN link to another site; 0: no limit",
        |c| &mut c.line_rate,
    ),
    text(
        Cluster,
        "line_compression",
        "",
        "Whether WAN links, and slow links within a site, are compressed",
        |c| &mut c.line_compression,
    ),
    text(
        Cluster,
        "copy_across_line",
        "BOOL",
        "Whether the only node of a site has its replica in another site",
        |c| &mut c.copy_across_line,
    ),
    number_setting(
        Cluster,
        "minority_wait",
        Millis,
        0..=YEAR,
        "How long a node in the minority of a partition waits before it takes over sessions and publishes wills of other nodes",
        |c| &mut c.minority_wait,
    ),
    number_setting(
        Cluster,
        "forget_after",
        Millis,
        SECOND..=YEAR,
        "How long a dead or stopped node is remembered",
        |c| &mut c.forget_after,
    ),
    number_setting(
        Cluster,
        "tombstone_ttl",
        Millis,
        SECOND..=YEAR,
        "How long a cleared retained message is remembered",
        |c| &mut c.tombstone_ttl,
    ),
    number_setting(
        Cluster,
        "forward_buffer_messages",
        Count,
        1..=PRACTICALLY_UNLIMITED,
        "Most unconfirmed messages that are kept for one other node",
        |c| &mut c.forward_buffer_messages,
    ),
    number_setting(
        Cluster,
        "forward_buffer_bytes",
        Bytes,
        1..=PRACTICALLY_UNLIMITED,
        "Most bytes of unconfirmed messages that are kept for one other node",
        |c| &mut c.forward_buffer_bytes,
    ),
    number_setting(
        Cluster,
        "forward_buffer_age",
        Millis,
        SECOND..=YEAR,
        "How long a message waits for an unreachable node",
        |c| &mut c.forward_buffer_age,
    ),
    number_setting(
        Cluster,
        "forward_total_bytes",
        Bytes,
        1..=PRACTICALLY_UNLIMITED,
        "Most bytes of unconfirmed messages for all other nodes together",
        |c| &mut c.forward_total_bytes,
    ),
    text(
        Cluster,
        "forward_overflow",
        "POLICY",
        "What to do if the buffer for an unreachable node is full: drop_oldest or refuse",
        |c| &mut c.forward_overflow,
    ),
    number_setting(
        Cluster,
        "shared_buffer_bytes",
        Bytes,
        1..=PRACTICALLY_UNLIMITED,
        "Bytes of shared subscriptions' messages that other nodes have not delivered yet",
        |c| &mut c.shared_buffer_bytes,
    ),
    text(
        Cluster,
        "shared_strategy",
        "RULE",
        "Which member of a shared subscription gets a message: random, round_robin, local_first, hash_client, hash_topic or sticky",
        |c| &mut c.limits.shared_strategy,
    ),
    number_setting(
        Limits,
        "max_packet_size",
        Bytes,
        1024..=LARGEST_PACKET,
        "Largest packet a client may send",
        |c| &mut c.limits.max_packet_size,
    ),
    number_setting(Limits, "max_client_id_len", Bytes, 23..=65_535, "Longest client identifier", |c| {
        &mut c.limits.max_client_id_len
    }),
    number_setting(
        Limits,
        "max_connections",
        Count,
        1..=PRACTICALLY_UNLIMITED,
        "Most open client connections",
        |c| &mut c.limits.max_connections,
    ),
    number_setting(
        Limits,
        "max_sessions",
        Count,
        1..=PRACTICALLY_UNLIMITED,
        "Most sessions, of connected and offline clients together",
        |c| &mut c.limits.max_sessions,
    ),
    number_setting(
        Limits,
        "max_subscriptions",
        Count,
        1..=PRACTICALLY_UNLIMITED,
        "Most subscriptions of a client",
        |c| &mut c.limits.max_subscriptions,
    ),
    number_setting(Limits, "max_filter_levels", Count, 1..=65_535, "Most levels of a topic filter", |c| {
        &mut c.limits.max_filter_levels
    }),
    number_setting(Limits, "max_filter_len", Bytes, 1..=65_535, "Longest topic filter", |c| {
        &mut c.limits.max_filter_len
    }),
    number_setting(
        Limits,
        "max_filters_per_subscribe",
        Count,
        1..=PRACTICALLY_UNLIMITED,
        "Most topic filters in a SUBSCRIBE or UNSUBSCRIBE",
        |c| &mut c.limits.max_filters_per_subscribe,
    ),
    number_setting(
        Limits,
        "max_pending_subscribes",
        Count,
        1..=PRACTICALLY_UNLIMITED,
        "Most SUBSCRIBEs of a client that may wait for other nodes",
        |c| &mut c.limits.max_pending_subscribes,
    ),
    number_setting(
        Limits,
        "topic_alias_maximum",
        Count,
        0..=65_535,
        "Most topic aliases that a client may set",
        |c| &mut c.limits.topic_alias_maximum,
    ),
    number_setting(
        Limits,
        "max_session_expiry",
        Millis,
        0..=100 * YEAR,
        "Longest time that the session of an offline client is kept",
        |c| &mut c.limits.max_session_expiry,
    ),
    number_setting(
        Limits,
        "connect_timeout",
        Millis,
        100..=HOUR,
        "Time a new connection has for its CONNECT",
        |c| &mut c.limits.connect_timeout,
    ),
    number_setting(Limits, "max_connect_size", Bytes, 1024..=LARGEST_PACKET, "Largest CONNECT", |c| {
        &mut c.limits.max_connect_size
    }),
    number_setting(
        Limits,
        "max_connecting_bytes",
        Bytes,
        1024..=PRACTICALLY_UNLIMITED,
        "Memory for CONNECTs that are not answered yet",
        |c| &mut c.limits.max_connecting_bytes,
    ),
    number_setting(
        Limits,
        "max_pending_authentications",
        Count,
        1..=PRACTICALLY_UNLIMITED,
        "Most clients that may wait for a password check",
        |c| &mut c.limits.max_pending_authentications,
    ),
    number_setting(
        Limits,
        "max_connect_rate",
        Count,
        0..=PRACTICALLY_UNLIMITED,
        "Most new connections per second; 0: no limit",
        |c| &mut c.limits.rates.max_connect_rate,
    ),
    number_setting(
        Limits,
        "max_connect_rate_per_address",
        Count,
        0..=PRACTICALLY_UNLIMITED,
        "Most new connections per second from one address; 0: no limit",
        |c| &mut c.limits.rates.max_connect_rate_per_address,
    ),
    number_setting(
        Limits,
        "max_connections_per_address",
        Count,
        0..=PRACTICALLY_UNLIMITED,
        "Most open connections from one address; 0: no limit",
        |c| &mut c.limits.rates.max_connections_per_address,
    ),
    number_setting(
        Limits,
        "max_message_rate",
        Count,
        0..=PRACTICALLY_UNLIMITED,
        "Most publishes per second that are read from a client; 0: no limit",
        |c| &mut c.limits.rates.max_message_rate,
    ),
    number_setting(
        Limits,
        "max_byte_rate",
        Bytes,
        0..=PRACTICALLY_UNLIMITED,
        "Most bytes per second that are read from a client; 0: no limit",
        |c| &mut c.limits.rates.max_byte_rate,
    ),
    number_setting(
        Limits,
        "max_memory",
        Bytes,
        0..=PRACTICALLY_UNLIMITED,
        "Memory use above which the node refuses new clients; 0: no limit",
        |c| &mut c.limits.rates.max_memory,
    ),
    number_setting(
        Limits,
        "max_lag",
        Millis,
        0..=HOUR,
        "Delay of the node's tasks above which it refuses new clients; 0: no limit",
        |c| &mut c.limits.rates.max_lag,
    ),
    number_setting(
        Limits,
        "ban_after_failures",
        Count,
        0..=1_000_000,
        "Failed authentications in a minute after which an address is banned; 0: never",
        |c| &mut c.limits.rates.ban_after_failures,
    ),
    number_setting(
        Limits,
        "ban_after_connects",
        Count,
        0..=1_000_000,
        "Connects in a minute after which a client is banned; 0: never",
        |c| &mut c.limits.rates.ban_after_connects,
    ),
    number_setting(Limits, "ban_time", Millis, SECOND..=YEAR, "Duration of an automatic ban", |c| {
        &mut c.limits.rates.ban_time
    }),
    number_setting(
        Limits,
        "max_bans",
        Count,
        0..=1_000_000,
        "Most bans of clients, users and addresses",
        |c| &mut c.limits.max_bans,
    ),
    number_setting(
        Limits,
        "max_users",
        Count,
        0..=10_000_000,
        "Most users that `rumormq users` may add",
        |c| &mut c.limits.max_users,
    ),
    number_setting(
        Limits,
        "max_retained_messages",
        Count,
        0..=PRACTICALLY_UNLIMITED,
        "Most retained messages",
        |c| &mut c.limits.max_retained_messages,
    ),
    number_setting(
        Limits,
        "max_retained_bytes",
        Bytes,
        0..=PRACTICALLY_UNLIMITED,
        "Most bytes of retained messages",
        |c| &mut c.limits.max_retained_bytes,
    ),
    number_setting(
        Limits,
        "max_delayed_messages",
        Count,
        0..=PRACTICALLY_UNLIMITED,
        "Most publishes to $delayed/SECONDS/TOPIC that may wait; 0: the feature is off",
        |c| &mut c.extras.max_delayed_messages,
    ),
    number_setting(
        Limits,
        "max_delayed_bytes",
        Bytes,
        0..=PRACTICALLY_UNLIMITED,
        "Most bytes of delayed publishes",
        |c| &mut c.extras.max_delayed_bytes,
    ),
    number_setting(
        Limits,
        "max_inflight",
        Count,
        1..=65_535,
        "Most unacknowledged messages to a client",
        |c| &mut session(c).max_inflight,
    ),
    number_setting(
        Limits,
        "receive_maximum",
        Count,
        1..=65_535,
        "Most unacknowledged publishes from a client",
        |c| &mut session(c).receive_maximum,
    ),
    number_setting(
        Limits,
        "backlog_memory",
        Bytes,
        0..=PRACTICALLY_UNLIMITED,
        "Memory for backlogs (queued messages); 0: a quarter of the memory",
        |c| &mut c.backlog_memory,
    ),
    number_setting(
        Limits,
        "backlog_disk",
        Bytes,
        0..=PRACTICALLY_UNLIMITED << 10,
        "Disk space for backlogs; 0: half of the free space",
        |c| &mut c.backlog_disk,
    ),
    text(
        Limits,
        "backlog_overflow",
        "POLICY",
        "What to do if the memory or disk space for backlogs is used up: drop_oldest or refuse",
        |c| &mut c.backlog_overflow,
    ),
    number_setting(
        Limits,
        "max_queued_messages",
        Count,
        0..=PRACTICALLY_UNLIMITED,
        "Most messages queued for an offline or slow client",
        |c| &mut session(c).max_queued_messages,
    ),
    number_setting(
        Limits,
        "max_queued_bytes",
        Bytes,
        0..=PRACTICALLY_UNLIMITED,
        "Most bytes queued for an offline or slow client",
        |c| &mut session(c).max_queued_bytes,
    ),
    number_setting(
        Limits,
        "max_outbox_bytes",
        Bytes,
        1024..=PRACTICALLY_UNLIMITED,
        "Most bytes that wait for a client's socket",
        |c| &mut session(c).max_outbox_bytes,
    ),
    number_setting(Broker, "max_qos", Count, 0..=2, "Highest QoS of a publish", |c| {
        &mut c.limits.capabilities.max_qos
    }),
    text(Broker, "retain_available", "", "Whether messages may be retained", |c| {
        &mut c.limits.capabilities.retain_available
    }),
    text(
        Broker,
        "overlapping_subscriptions",
        "once|each",
        "One copy of a message, or one for each Subscription Identifier",
        |c| &mut c.limits.capabilities.overlapping_subscriptions,
    ),
    text(Broker, "assign_client_ids", "", "Whether a client without a client identifier gets one", |c| {
        &mut c.limits.capabilities.assign_client_ids
    }),
    text(Broker, "wildcard_subscriptions", "", "Whether topic filters may have wildcards", |c| {
        &mut c.limits.capabilities.wildcard_subscriptions
    }),
    text(Broker, "subscription_identifiers", "", "Whether subscriptions may have identifiers", |c| {
        &mut c.limits.capabilities.subscription_identifiers
    }),
    number_setting(
        Broker,
        "max_keep_alive",
        Millis,
        0..=65_535 * SECOND,
        "Longest Keep Alive of MQTT 5.0 clients; 0ms: no limit",
        |c| &mut c.limits.capabilities.max_keep_alive,
    ),
    text(
        Broker,
        "response_topic",
        "TOPIC",
        "Response Information for clients that ask, such as reply/%c",
        |c| &mut c.limits.capabilities.response_topic,
    ),
    text(
        Broker,
        "server_reference",
        "HOST:PORT",
        "The servers to which clients are redirected if this node cannot accept them",
        |c| &mut c.limits.capabilities.server_reference,
    ),
    number_setting(
        Broker,
        "drain_rate",
        Count,
        1..=1_000_000,
        "Clients that a draining node disconnects per second",
        |c| &mut c.drain_rate,
    ),
    number_setting(
        Broker,
        "drain_grace",
        Millis,
        0..=HOUR,
        "How long a draining node is not ready before it disconnects clients",
        |c| &mut c.drain_grace,
    ),
    number_setting(
        Broker,
        "slow_subscriber_threshold",
        Millis,
        0..=HOUR,
        "Acknowledgement time from which a client is recorded as slow; 0ms: off",
        |c| &mut c.limits.slow_subscriber_threshold,
    ),
    number_setting(
        Broker,
        "sys_interval",
        Millis,
        0..=HOUR,
        "Time between updates of the $SYS topics; 0ms: off",
        |c| &mut c.extras.sys_interval,
    ),
    text(
        Broker,
        "exclusive_subscriptions",
        "",
        "Allow only one client at a time to subscribe to $exclusive/FILTER",
        |c| &mut c.extras.exclusive_subscriptions,
    ),
    text(
        Broker,
        "sparkplug_aware",
        "",
        "Retain Sparkplug B birth messages below $sparkplug/certificates/",
        |c| &mut c.extras.sparkplug_aware,
    ),
    text(Broker, "urgent", "FILTERS", "Topic filters whose messages overtake all others that wait", |c| {
        &mut c.urgent
    }),
    text(
        Broker,
        "latest_only",
        "FILTERS",
        "Topic filters for which a newer message replaces the one that waits",
        |c| &mut c.latest_only,
    ),
];
