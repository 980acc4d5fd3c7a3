//! The settings of a node, and the sources of their values.
//!
//! [`Config`] is plain data. [`settings::SETTINGS`] is the only list that gives each field its names: the flag
//! `--max-packet-size`, the environment variable `RUMORMQ_MAX_PACKET_SIZE` and the TOML key `max_packet_size` in its
//! section. [`Sources`] reads them in this order and takes the first value it finds. [`Config::validate`] refuses
//! settings that are unsafe or cannot work. It also runs if a program creates the configuration itself. This module
//! opens no sockets, and does not know how the values are used.

mod advertise;
mod agreement;
mod change;
mod client_listeners;
mod common;
mod default_file;
mod doubts;
mod element;
mod error;
mod file;
mod host_port;
mod list;
mod listener;
mod log_filter;
mod membership;
mod not_toml;
mod setting;
mod settings;
mod sources;
mod table_edit;
#[cfg(test)]
mod tests;
mod token;
mod validate;
mod value;

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use ipnet::IpNet;
use tracing::level_filters::LevelFilter;

pub use advertise::advertised;
pub use change::{Change, Counts};
pub(crate) use common::LOSES_ACCESS_RULES;
pub use common::{InvalidSecretSource, SecretSource};
pub use default_file::default_file;
pub use error::{ConfigError, ConfigErrors, Origin, Place};
pub use host_port::{HostPort, InvalidHostPort};
pub use listener::{ListenerConfig, ListenerProtocol};
pub use log_filter::{InvalidLogFilter, LogFilter, LogFormat};
pub use rumormq_gossip::seal::Cookie;
pub use rumormq_gossip::{InvalidNodeName, NodeName};
pub use setting::{Section, Setting};
pub use settings::SETTINGS;
pub use sources::{Resolution, Sources};
pub use token::{AdminToken, TokenError};

pub use crate::bridge::{BridgeConfig, BridgeOptions, BridgeTls, BridgeTopic, RenamedTopic};
pub use crate::broker::{
    AutoSubscription, Capabilities, Extras, Limits, OverlappingSubscriptions, QueueConfig, ResponseTopic,
    RewriteRule, ServerReference,
};
pub use crate::edge::EdgeToken;
pub use crate::net::PageOrigin;
pub use crate::net::tls::{ClientCertificates, TlsVersion};
pub use crate::sink::SinkConfig;
pub use rumormq_access::Authenticator;
pub use rumormq_access::acl::Acl;
pub use rumormq_access::edge::GrantConfig;
pub use rumormq_access::jwt::JwtKeys;
pub use rumormq_access::password::file::PasswordFile;
pub use rumormq_access::team::{GuestAccess, RoleMapping};
pub use rumormq_machine::http_client::{HeaderError, ServiceHeaders, ServiceUrl};
pub use rumormq_machine::pki::ServerCheck;
pub use rumormq_mqtt::topic::TopicFilter;
use rumormq_network::setup::{DEFAULT_SITE, LinkTlsFiles};
pub use rumormq_network::setup::{TransportChoice, WaitFor};
pub use rumormq_router::Strategy;
pub use rumormq_rules::RuleConfig;
pub use rumormq_session::SessionLimits;
use rumormq_storage::backlog::UNLIMITED;
pub use rumormq_storage::backlog::{Overflow as BacklogOverflow, Overflow as ForwardOverflow};
pub use rumormq_storage::history::HistoryConfig;
pub use rumormq_storage::store::Fsync;

// For the command and the tests.
#[doc(hidden)]
pub use self::{
    client_listeners::ClientListener,
    common::{
        CommonConfig, TEXT_MAX as COMMON_TEXT_MAX, TextChanges, joined, merged, widenings, without_secrets,
    },
    settings::LARGEST_PACKET,
    sources::unquoted,
    table_edit::{JsonTable, TableEdit, TableEditError, TableList, basic_string},
};

/// All settings of a node. Start from [`Config::default`] and change what you need.
///
/// A library does not choose a directory for its program. So set `data_dir`, for example to [`Config::default_data_dir`], or the
/// node keeps nothing when it ends.
#[derive(Clone, Debug)]
pub struct Config {
    /// The node's name, as `NAME@HOST`. It must be unique in the cluster, and other nodes remember it. Other nodes connect to
    /// HOST, unless an `advertise_*` setting gives another address. None: `rumormq@` and the address of `cluster`, or the
    /// machine's name if that address is unspecified. If `data_dir` already has a node name, that name is used, and other
    /// nodes are told to connect to the current host.
    pub node: Option<NodeName>,
    /// Members of the cluster to contact first, each `HOST` or `HOST:PORT`. One live member is enough, and gossip finds the others. Empty: the node
    /// starts a cluster of its own, which other nodes may join. `mdns` stands for the members on the local network.
    pub join: Vec<HostPort>,
    /// Make a new cluster, unless `data_dir` has one. The node stores a unique name and a cookie there. From then on,
    /// `rumormq run` listens for nodes and clients on all addresses by default, and accepts only the users of the cluster.
    pub new_cluster: bool,
    /// A file with an invitation from `rumormq invite`. The node joins that cluster, and then behaves like a node with
    /// `new_cluster`. The file may stay or go afterwards. None: the node uses no invitation.
    pub invite_file: Option<PathBuf>,
    /// Whether an earlier start with `new_cluster` or `invite_file` has prepared the data directory.
    #[doc(hidden)]
    pub has_membership: bool,

    /// The directory where the node stores its state. The state is its sessions, retained and delayed messages, its last
    /// incarnation (start number), and the members that it has met, which then need not be listed in `join` again. The
    /// directory is created if it does not exist. Each node needs its own. None: the command uses a directory in
    /// `$STATE_DIRECTORY`, or else in `$XDG_STATE_HOME/rumormq`. A node inside another program then keeps nothing.
    pub data_dir: Option<PathBuf>,
    /// Use no default for `data_dir`, and keep nothing on disk. When the process ends, its sessions, messages and users are lost,
    /// unless another node has them.
    pub in_memory: bool,
    /// When changes in `data_dir` are flushed to disk. This decides what a power failure loses. `auto`: before clients get an
    /// acknowledgement, unless a second node has the changes. `always`: also if it has, and before deliveries to persistent
    /// sessions. `interval`: every 50 ms. `never`: when the operating system writes them.
    pub fsync: Fsync,
    /// How long retained QoS 0 messages may wait before they are written to `data_dir`. It does not apply if `fsync` is
    /// `always`. A crash loses these messages unless another node has them. A shorter time wears out flash memory sooner.
    pub qos0_write_interval: Duration,
    /// Believe this machine's clock, although it is before the node's last run. Use it for one start, after the node has run with
    /// a clock that was ahead.
    pub trust_clock: bool,

    /// The address for other nodes: UDP for gossip and QUIC, and TCP, on the same port. An address other than loopback
    /// needs a cookie. Port 0 is any free one.
    pub cluster: SocketAddr,
    /// The address for MQTT clients. An address other than loopback needs authentication, or `allow_anonymous`. Port 0
    /// is any free one.
    pub mqtt: SocketAddr,
    /// The address for MQTT clients with TLS, usually with port 8883. It needs a certificate and a key. None: no such
    /// listener. The authentication requirement of `mqtt` applies, unless clients must show certificates.
    pub mqtts: Option<SocketAddr>,
    /// The address for MQTT clients with WebSocket, usually with port 8083, under any path. None: no such listener. The
    /// authentication requirement of `mqtt` applies.
    pub ws: Option<SocketAddr>,
    /// The address for MQTT clients with WebSocket over TLS, usually with port 8084. None: no such listener. The requirements
    /// of `mqtts` apply.
    pub wss: Option<SocketAddr>,
    /// More listeners for clients. One for plain MQTT takes the place of the default of `mqtt` if it has the name
    /// `mqtt` or the port 1883.
    pub listener: Vec<ListenerConfig>,
    /// The origins of web pages that may connect by WebSocket, such as `https://app.example.org`. A browser connects
    /// for any page that it shows, and reaches whatever its network reaches. Clients other than browsers send no origin
    /// and are always accepted. Empty: all pages may connect, but without users or `allow_anonymous` only those on loopback.
    pub ws_origins: Vec<PageOrigin>,
    /// The address of the HTTP API and the metrics. Root and the node's own account need no credential on loopback, and
    /// `http_guests` says what other callers see. Port 0 is any free one.
    pub http: SocketAddr,
    /// An additional address for the HTTP API and the console, with TLS. It uses the certificate of `tls_certificate_file`.
    /// None: no such listener.
    pub https: Option<SocketAddr>,
    /// The data that guests may read: callers without a credential or local rights. `metrics`: only what Prometheus needs.
    /// `read`: also nodes, clients, users and topics. `none`: nothing.
    pub http_guests: GuestAccess,
    /// The file with the admin token, which HTTP requests need to change anything. Requests of a named operator do not need
    /// it. None: root and the node's own account have local rights, and need no token.
    pub http_token: Option<AdminToken>,
    /// The file with the read token, which HTTP requests need to read anything. None: `http_guests` decides
    /// what callers without a credential see.
    pub http_read_token: Option<AdminToken>,
    /// Give local rights to every account of this machine, for a reverse proxy that lets only admins pass. It has no effect
    /// with `http_token`. The proxy must send `Host: localhost`.
    pub http_proxy_authenticates: bool,
    /// The networks of the reverse proxies whose HTTP headers are trusted. The headers are `X-Forwarded-For`,
    /// `http_operator_header` and `http_role_header`. Any program in such a network can claim to be any operator, and none
    /// has local rights. Empty: these headers are ignored.
    pub http_trusted_proxies: Vec<IpNet>,
    /// The HTTP header with an operator's name or JWT. A trusted proxy names the operator that it has authenticated in it, as
    /// in `X-Forwarded-User`. Any proxy may pass a JWT in it. None: no header is read.
    pub http_operator_header: Option<String>,
    /// The header in which a trusted proxy lists an operator's groups, such as `X-Forwarded-Groups`. None: the name must be
    /// one from `rumormq operators add`, and has that role.
    pub http_role_header: Option<String>,
    /// The character between the groups in `http_role_header`: `,` for oauth2-proxy, `|` for authentik. None: both separate, so
    /// the group `sales|ops` counts as `ops`, and the node warns.
    pub http_role_separator: Option<char>,
    /// The roles of groups from single sign-on, such as `ops=admin`, `staff=viewer` or `support=payloads`. Empty: the
    /// groups `viewer`, `publisher`, `admin` and `payloads` have their own meaning.
    pub http_roles: Vec<RoleMapping>,
    /// The file with the keys that verify operators' JWTs. It has the format of `jwt_key_file`. None: no JWT of an operator
    /// is accepted.
    pub http_jwt_key_file: Option<Arc<JwtKeys>>,
    /// The URL of a JSON Web Key Set with the keys that verify operators' JWTs. None: no keys are fetched.
    pub http_jwt_key_url: Option<ServiceUrl>,
    /// The issuer that an operator's JWT must name in its claim `iss`. None: the issuer does not matter.
    pub http_jwt_issuer: Option<String>,
    /// The audience that an operator's JWT must name in its claim `aud`. None: a JWT with this claim is refused.
    pub http_jwt_audience: Option<String>,
    /// The JWT claim with an operator's name, such as `email`. None: the claim `username`, or else `sub`.
    pub http_jwt_name_claim: Option<String>,
    /// The JWT claim with an operator's groups, such as `groups` or `realm_access.roles`. None: the name must be one from
    /// `rumormq operators add`, and has that role.
    pub http_jwt_role_claim: Option<String>,
    /// The address that other nodes are told to connect to. It is needed behind address translation, or if the host in
    /// the node's name is not an address. A wrong one leaves the node without links. None: the host in the node's name
    /// with the bound port.
    pub advertise_cluster: Option<HostPort>,
    /// The address that MQTT clients are told to connect to. None: the host in the node's name with the bound port.
    pub advertise_mqtt: Option<HostPort>,
    /// The address that collectors of metrics are told to connect to. None: the host in the node's name with the bound
    /// port.
    pub advertise_http: Option<HostPort>,
    /// Announce the listener `mqtt` by mDNS as `_mqtt._tcp`, for devices on the local network that look for a broker.
    pub announce_mqtt: bool,
    /// Whether the host in the node's name is only a label. The node then advertises the first address of its machine.
    #[doc(hidden)]
    pub has_generated_name: bool,
    /// Whether the node finds members by mDNS, without waiting for one as it does if `join` has `mdns`.
    #[doc(hidden)]
    pub finds_members: bool,
    /// The networks of trusted proxies for MQTT clients. These proxies must send the PROXY protocol (version 1 or 2), which
    /// carries the client's address, on all listeners for clients. A PROXY header from any other address closes the
    /// connection. Their clients need users or `allow_anonymous`. If a network is too wide, clients in it can forge
    /// addresses. Empty: there are no proxies.
    pub trusted_proxies: Vec<IpNet>,
    /// Accept clients without a user name and password. On an address other than loopback, anyone who reaches the port
    /// can then read and publish everything. If there is a password file, such clients are accepted in addition to its
    /// users.
    pub allow_anonymous: bool,

    /// The node's certificate for `mqtts`, `wss` and `https`, as a PEM file. The certificate is followed by the chain that
    /// leads to an authority that clients trust.
    pub tls_certificate_file: Option<PathBuf>,
    /// The private key for `tls_certificate_file`, as a PEM file.
    pub tls_key_file: Option<PathBuf>,
    /// The intermediate certificates, if `tls_certificate_file` lacks them, as a PEM file. Clients get the certificates that
    /// lead from the node's certificate towards its root. None: only `tls_certificate_file` is sent.
    pub tls_chain_file: Option<PathBuf>,
    /// The oldest version of TLS that clients may use: `1.2` or `1.3`. Many small devices have only 1.2.
    pub tls_min_version: TlsVersion,
    /// The certificate authorities whose client certificates are accepted, as a PEM file. None: clients are not asked for
    /// certificates.
    pub tls_client_ca_file: Option<PathBuf>,
    /// The certificate revocation lists (CRL) for client certificates, as PEM or DER. The file is read at the start, on a
    /// change and on SIGHUP. Clients with revoked certificates are refused, and disconnected if they are there. None: no
    /// certificate is revoked.
    pub tls_client_crl_file: Option<PathBuf>,
    /// Refuse a client certificate if `tls_client_crl_file` has no list of its issuer, as Mosquitto does. Otherwise an
    /// authority without a list revokes nothing.
    pub tls_client_crl_required: bool,
    /// Whether a client that is asked for a certificate must have one: `required` or `optional`. `optional` also accepts all
    /// clients without a certificate, which suits a fleet that gets its certificates one by one.
    pub tls_client_certificates: ClientCertificates,
    /// The authentication methods, in the order in which they are tried. They are `certificate`, `scram`, `jwt`, `password`
    /// and `http`. The first method that knows the client decides. A method that is not listed is never tried.
    pub authenticators: Vec<Authenticator>,
    /// The file with the users that may connect. `rumormq passwd` writes this file. The file is read at the start, on a
    /// change and on SIGHUP. None: clients need no password, and have no user name.
    pub password_file: Option<Arc<PasswordFile>>,
    /// The file with the keys that verify the JWTs which clients send instead of a password. It has a secret, a public key or
    /// a JSON Web Key Set. The file is read at the start, on a change and on SIGHUP. None: no JWT is accepted.
    pub jwt_key_file: Option<Arc<JwtKeys>>,
    /// The URL of a JSON Web Key Set with keys that verify clients' JWTs. An example is `https://auth.example.org/keys`. The
    /// node keeps the keys up to date, and uses them in addition to `jwt_key_file`. None: no keys are fetched.
    pub jwt_key_url: Option<ServiceUrl>,
    /// The file with the HTTP headers for requests to `jwt_key_url`. It has one header per line, such as `Authorization:
    /// Bearer TOKEN`. The file is read at the start, on a change and on SIGHUP. None: no credential is sent.
    pub jwt_key_header_file: Option<ServiceHeaders>,
    /// The issuer that a client's JWT must name in its claim `iss`. None: the issuer does not matter.
    pub jwt_issuer: Option<String>,
    /// The audience that a client's JWT must name in its claim `aud`. None: a JWT with this claim is refused, because it is
    /// for another service.
    pub jwt_audience: Option<String>,
    /// The JWT claim with a client's user name, such as `preferred_username`. A JWT without it is refused. None: the claim
    /// `username`, or else `sub`.
    pub jwt_username_claim: Option<String>,
    /// The URL of an HTTP service that authenticates clients. An example is `https://auth.example.org/mqtt`. None: no service
    /// is asked.
    pub auth_url: Option<ServiceUrl>,
    /// The file with the HTTP headers for requests to `auth_url`. It has one header per line, such as `Authorization: Bearer
    /// TOKEN`. The file is read at the start, on a change and on SIGHUP. None: no credential is sent.
    pub auth_header_file: Option<ServiceHeaders>,
    /// Longest time that the services at `auth_url` and `acl_url` may take for an answer. With a longer time, clients wait
    /// longer for a refusal when the service is stuck; with a shorter one, they are refused when it is only slow.
    pub auth_timeout: Duration,
    /// The file with the access rules: the topics that clients may publish and subscribe to. The file is read at the start
    /// and on SIGHUP. None: all topics are allowed.
    pub acl_file: Option<Arc<Acl>>,
    /// The URL of an HTTP service that authorises publishes and subscriptions. An example is `https://auth.example.org/acl`.
    /// The service can deny what the access rules allow. None: no service is asked.
    pub acl_url: Option<ServiceUrl>,
    /// The file with the HTTP headers for requests to `acl_url`. It has one header per line, such as `Authorization: Bearer
    /// TOKEN`. The file is read at the start, on a change and on SIGHUP. None: no credential is sent.
    pub acl_header_file: Option<ServiceHeaders>,
    /// Deny an action that the service at `acl_url` answers with `ignore`. This applies if neither an ACL file nor the
    /// client's own access rules decide. It is `no_match = deny` of EMQX. Otherwise the action is allowed.
    pub deny_ignored_actions: bool,
    /// Refuse a subscription whose filter matches more than the client may read. The client then learns of the problem at
    /// once. Otherwise the client gets the subscription, as with Mosquitto, and messages that it may not read are not
    /// delivered. That costs a check of the access rules for each message of such a subscription, and nothing for other
    /// subscriptions.
    pub refuse_wide_subscriptions: bool,
    /// Use the name in a client's certificate as its user name, if its listener asks for certificates. The client then
    /// needs no password.
    pub certificate_as_username: bool,

    /// The name of the cluster. Nodes of clusters with different names refuse each other, so that a mistyped address
    /// does not merge test and production. It must be the same on all nodes.
    pub cluster_name: String,
    /// The file with the cookies, the secrets that protect the traffic between nodes. It has one cookie per line. The node
    /// sends with the first cookie, and accepts all of them. Empty: the traffic is not protected, which is allowed on
    /// loopback only.
    pub cookies: Vec<Cookie>,
    /// The files and variables that sinks and bridges of the cluster's configuration may read on this node. Write
    /// `file:/PATH` for a file or a directory, `env:NAME`, `env:PREFIX*`, `default`, or `none`. Empty is `default`:
    /// /etc/rumormq, /run/secrets, systemd's credentials, `SINK_*` and `PGPASSWORD`. An operator who may apply a
    /// configuration can have them sent anywhere. The node's own secrets and its data directory are never among them.
    pub secret_sources: Vec<SecretSource>,
    /// The files from which secret settings were read, and the configuration file.
    #[doc(hidden)]
    pub secret_files: Vec<PathBuf>,
    /// The node's certificate for TLS between nodes, as a PEM file. The certificate names the node or its host, and is
    /// followed by the chain that leads to an authority that the other nodes trust. Set the certificate, the key and the
    /// authorities together, or none of them.
    pub cluster_tls_certificate_file: Option<PathBuf>,
    /// The private key for `cluster_tls_certificate_file`, as a PEM file.
    pub cluster_tls_key_file: Option<PathBuf>,
    /// The certificate authorities whose node certificates are accepted, as a PEM file.
    pub cluster_tls_ca_file: Option<PathBuf>,
    /// The certificate revocation lists (CRL) for node certificates, as PEM or DER. The file is read at the start, on a
    /// change and on SIGHUP. Links to nodes with revoked certificates end. None: no certificate is revoked.
    pub cluster_tls_crl_file: Option<PathBuf>,
    /// The time unit of failure detection. A node probes a neighbour twice in `phi` intervals. With 150 ms, a crash is
    /// noticed within 3 s. A lower value costs packets; a higher one notices crashes later. A slow network needs no other
    /// value, because nodes measure its delay. It must be the same on all nodes.
    pub gossip_interval: Duration,
    /// The silence after which a node on a fast network usually counts as dead, in gossip intervals. 12 causes no false
    /// alarms at 30 % packet loss. A lower value notices crashes sooner, but may take a slow node for a dead one.
    pub phi: f64,
    /// The largest cluster in which every node has a link to every other node. In a larger cluster, a node has links to the
    /// nodes that it sends publishes to, and to enough others that every node is at most two links away. A lower value saves
    /// pings and digests, and sends more messages through other nodes. A higher value costs each node a link for every other
    /// node. It must be the same on all nodes.
    pub full_mesh_up_to: usize,
    /// Longest time that a restarted node waits for its first synchronisation with a peer before it accepts clients. If it is
    /// too short, clients connect to a node that knows no routes yet. If it is too long, the first node after an outage starts
    /// late. The timer restarts while the routes or replicas of a large fleet are still arriving. A node that has never had its
    /// cluster's state goes on waiting after this time, and warns.
    pub join_grace: Duration,
    /// Longest time that a SUBACK on a LAN waits for a node behind a slow path. A shorter time answers sooner, but sometimes
    /// before that node has the route, which is counted. Other nodes are awaited until they have it or are dead.
    pub suback_timeout: Duration,
    /// Longest time that a publisher's acknowledgement waits for a node that does not answer. After this time, the publish is
    /// acknowledged and waits in the forward buffer for that peer. A longer time delays publishers while a peer dies; a
    /// shorter one fills the buffer for a peer that is only slow.
    pub puback_timeout: Duration,
    /// Time after which a step of a session's move is tried again. It also limits the wait for nodes that are not known to have
    /// the session. A longer time delays new clients beside a hung node; a shorter one repeats moves on an overloaded one.
    pub takeover_timeout: Duration,
    /// The number of nodes that hold each persistent session. With 2, another node holds a replica, so the session survives
    /// the loss of its machine. An acknowledgement then waits until the replica has the change. With 1, another node holds
    /// only the wills of the clients. A cluster of one node has no replica.
    pub session_copies: usize,
    /// The rack or availability zone of this node. The node's replica is kept in another zone, if another zone has a node.
    pub zone: Option<String>,
    /// The name of this node's site. A site is a location whose nodes share a fast network, such as a plant, a ship or a
    /// region. Two sites are connected by one WAN link, which carries only what has changed. The name has up to 63 lower-case
    /// letters, digits, `-`, `_` and `.`. Nodes that name no site are in the site `default`.
    pub site: String,
    /// The nodes that SUBACK and PUBACK wait for: `site` or `cluster`. With `site`, they wait for the node's own site, and a
    /// new subscription gets the messages of another site only when that site knows of it. With `cluster`, they wait for all
    /// reachable nodes, so each acknowledgement takes a round trip of the WAN link.
    pub wait_for: WaitFor,
    /// Topic filters whose messages, retained values and routes never leave the site. Give all nodes of a site the same
    /// filters.
    pub local_topics: Vec<TopicFilter>,
    /// Topic filters whose messages overtake all others that wait: on links, at relays and in the queues of sessions. They cross
    /// each link twice, so name only rare messages, such as alarms. The publisher's node decides.
    pub urgent: Vec<TopicFilter>,
    /// Topic filters for which only the newest waiting message matters, such as positions. A newer message replaces the one
    /// that waits for a node or a client. Shared subscriptions, queues, histories and SQL rules get every message.
    pub latest_only: Vec<TopicFilter>,
    /// The most bytes per second in each direction of a WAN link between sites. 0: no limit. If the two ends have different
    /// limits, the lower limit applies.
    pub line_rate: usize,
    /// Whether WAN links and slow links are compressed. Both ends must have it on. Turn it off if payloads are compressed or
    /// encrypted already. Also turn it off if an attacker who can publish and can watch the WAN link must not learn about
    /// other messages from the compressed sizes.
    pub line_compression: bool,
    /// Whether the only node of a site keeps its replica in another site. No acknowledgement waits for that replica, so it
    /// lacks the most recent changes. Everything that the node stores then also crosses the WAN link.
    pub copy_across_line: bool,
    /// The transport of this node's links and WAN links: `auto`, `tcp` or `quic`. A link uses TCP if either end is set to
    /// `tcp`. Otherwise it uses QUIC if either end is set to `quic`, or while it loses packets. QUIC takes more processor
    /// time for each message.
    pub cluster_transport: TransportChoice,
    /// The networks that links prefer, the best one first. They are matched against the other node's addresses, and all unlisted
    /// networks come last. Among networks of equal rank, a slow link changes to a clearly faster one.
    pub preferred_networks: Vec<IpNet>,
    /// How long a node that sees fewer than half of the members waits before it takes over from the others. During this time
    /// it assumes a partition: it publishes no wills of their clients, and takes over none of their sessions. A shorter time
    /// causes false wills in a partition. A longer time delays true wills after the loss of most machines.
    pub minority_wait: Duration,
    /// How long the cluster waits for a dead or stopped node. The node's routes and its forward buffer are kept for its
    /// return. A node that still owns persistent sessions is waited for up to `forward_buffer_age`, with the routes of those
    /// sessions. A shorter time loses messages for other sessions in a long partition. A longer time collects messages for
    /// machines that never return.
    pub forget_after: Duration,
    /// The shortest time for which a cleared retained message is remembered. This stops a node that was unreachable from
    /// bringing back an older message. It is remembered for longer while messages wait for such a node. It must exceed
    /// `forget_after`. A longer time costs memory for every cleared message.
    pub tombstone_ttl: Duration,
    /// The most QoS 1 and 2 messages in the forward buffer for one other node. A message stays there until that node has
    /// confirmed it. If the buffer is full and the node is dead, the oldest message is dropped. If the node is alive,
    /// publishers wait. A lower value loses messages in short outages.
    pub forward_buffer_messages: usize,
    /// The most bytes in the forward buffer for one other node.
    pub forward_buffer_bytes: usize,
    /// How long a message waits for an unreachable node before it is dropped. A shorter time loses messages in a long outage;
    /// a longer one delivers messages that clients may no longer want. When a peer is forgotten, its messages are dropped in
    /// any case. The message's own expiry may end the wait sooner.
    pub forward_buffer_age: Duration,
    /// The most bytes in the forward buffers for all other nodes together. A message that waits for several nodes counts for
    /// each of them. Above the limit, the fullest buffer of an unreachable node drops its oldest message, and publishes to
    /// live nodes wait. A lower value loses messages when several nodes are unreachable. A higher value may need more memory
    /// than the machine has.
    pub forward_total_bytes: usize,
    /// The policy for a full forward buffer of an unreachable node. `drop_oldest` drops its oldest QoS 1 or 2 message,
    /// and `refuse` refuses the new message. A refused message reaches no subscriber, on any node. MQTT 5.0 publishers get a
    /// reason code, and other publishers are disconnected.
    pub forward_overflow: ForwardOverflow,
    /// The most bytes of shared subscriptions' messages that are kept until they are delivered. A node keeps such a message
    /// while another node delivers it, or while no member of the group is reachable. Above this limit, or above
    /// `backlog_memory`, the oldest messages are dropped. A dropped message is lost unless another node has it and survives.
    pub shared_buffer_bytes: usize,

    /// The memory for backlogs, the messages that wait for clients and nodes. 0: a quarter of the machine's memory, of the
    /// control group's limit or of `max_memory`, whichever is least. With a data directory, little of it is used. Without
    /// one, a lower value loses messages in shorter outages.
    pub backlog_memory: usize,
    /// The disk space for backlogs, including the replicas of other nodes' backlogs. 0: half of the free space at the start.
    /// A lower value loses messages in shorter outages; a higher one may fill the volume.
    pub backlog_disk: usize,
    /// The policy when `backlog_memory` or `backlog_disk` is used up. `drop_oldest` drops the oldest messages of the largest
    /// backlog. `refuse` refuses QoS 1 and 2 publishes that would have to wait on this node, and other nodes then refuse such
    /// publishes, too.
    pub backlog_overflow: BacklogOverflow,

    /// The number of clients that a draining node disconnects per second. A lower value spares the other nodes a rush of
    /// connects; a higher one drains the node sooner.
    pub drain_rate: u32,
    /// How long a draining node reports that it is not ready before it disconnects clients. If load balancers need
    /// longer to notice, they go on sending clients, which are refused. A longer time only delays the drain.
    pub drain_grace: Duration,

    /// Limits for clients.
    pub limits: Limits,
    /// Features of the broker beyond the specification.
    pub extras: Extras,
    /// The bridges that this node runs. If another node has the same bridge, both run, and messages that both forward
    /// arrive twice.
    pub bridge: Vec<BridgeConfig>,
    /// Further settings of these bridges, by their names.
    pub bridge_options: BTreeMap<String, BridgeOptions>,
    /// The rules that make rows of this node's publishes and events. Give all nodes the same.
    pub rule: Vec<RuleConfig>,
    /// The sinks to which rules send their rows.
    pub sink: Vec<SinkConfig>,
    /// The queues, which collect this node's publishes for their workers. Give all nodes the same.
    pub queue: Vec<QueueConfig>,
    /// The histories, which record this node's publishes for later readers. Give all nodes the same.
    pub history: Vec<HistoryConfig>,
    /// The rights of edges at this cluster. Give all nodes the same.
    pub grant: Vec<GrantConfig>,
    /// The file with the enrolment token from `rumormq edges add`. It makes this node an edge of the hub that issued the
    /// token. The node needs a data directory.
    pub edge_token: Option<EdgeToken>,

    /// The log level: `off`, `error`, `warn`, `info`, `debug` or `trace`. `info` adds starts, stops and changes of
    /// membership, `debug` a line for each connection, and `trace` more. Modules may have their own levels, as in
    /// `info,rumormq::cluster=debug`. Only the command uses this: a program that embeds a node installs its own subscriber.
    pub log_level: LogFilter,
    /// The log format: `text` or `json`. `text` has a line for each event, for people. `json` has an object for each event,
    /// for programs. Only the command uses this.
    pub log_format: LogFormat,
}

impl Default for Config {
    fn default() -> Self {
        let loopback = |port| SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), port);
        Config {
            node: None,
            join: Vec::new(),
            new_cluster: false,
            invite_file: None,
            has_membership: false,
            data_dir: None,
            in_memory: false,
            fsync: Fsync::default(),
            cluster: loopback(host_port::DEFAULT_CLUSTER_PORT),
            mqtt: loopback(1883),
            mqtts: None,
            ws: None,
            wss: None,
            listener: Vec::new(),
            http: loopback(18083),
            http_token: None,
            http_read_token: None,
            http_proxy_authenticates: false,
            https: None,
            http_guests: GuestAccess::default(),
            http_trusted_proxies: Vec::new(),
            http_roles: Vec::new(),
            http_operator_header: None,
            http_role_header: None,
            http_role_separator: None,
            http_jwt_key_file: None,
            http_jwt_key_url: None,
            http_jwt_issuer: None,
            http_jwt_audience: None,
            http_jwt_name_claim: None,
            http_jwt_role_claim: None,
            advertise_cluster: None,
            advertise_mqtt: None,
            advertise_http: None,
            announce_mqtt: false,
            has_generated_name: false,
            finds_members: false,
            ws_origins: Vec::new(),
            trusted_proxies: Vec::new(),
            allow_anonymous: false,
            tls_certificate_file: None,
            tls_key_file: None,
            tls_chain_file: None,
            tls_min_version: TlsVersion::V12,
            tls_client_ca_file: None,
            tls_client_crl_file: None,
            tls_client_crl_required: false,
            tls_client_certificates: ClientCertificates::Required,
            authenticators: Authenticator::ALL.to_vec(),
            password_file: None,
            jwt_key_file: None,
            jwt_key_url: None,
            jwt_key_header_file: None,
            jwt_issuer: None,
            jwt_audience: None,
            jwt_username_claim: None,
            auth_url: None,
            auth_header_file: None,
            auth_timeout: Duration::from_secs(5),
            acl_file: None,
            acl_url: None,
            acl_header_file: None,
            deny_ignored_actions: false,
            refuse_wide_subscriptions: false,
            certificate_as_username: false,
            cluster_name: "rumormq".to_owned(),
            cookies: Vec::new(),
            secret_sources: Vec::new(),
            secret_files: Vec::new(),
            cluster_tls_certificate_file: None,
            cluster_tls_key_file: None,
            cluster_tls_ca_file: None,
            cluster_tls_crl_file: None,
            gossip_interval: Duration::from_millis(150),
            phi: 12.0,
            full_mesh_up_to: 64,
            join_grace: Duration::from_secs(10),
            suback_timeout: Duration::from_secs(5),
            puback_timeout: Duration::from_secs(1),
            takeover_timeout: Duration::from_secs(2),
            session_copies: 2,
            zone: None,
            site: DEFAULT_SITE.to_owned(),
            wait_for: WaitFor::Site,
            local_topics: Vec::new(),
            urgent: Vec::new(),
            latest_only: Vec::new(),
            line_rate: 0,
            line_compression: true,
            copy_across_line: false,
            cluster_transport: TransportChoice::Auto,
            preferred_networks: Vec::new(),
            minority_wait: Duration::from_secs(300),
            forget_after: Duration::from_secs(3600),
            tombstone_ttl: Duration::from_secs(24 * 3600),
            forward_buffer_messages: UNLIMITED,
            forward_buffer_bytes: UNLIMITED,
            forward_buffer_age: Duration::from_secs(7 * 24 * 3600),
            forward_total_bytes: UNLIMITED,
            qos0_write_interval: Duration::from_secs(5),
            trust_clock: false,
            backlog_memory: 0,
            backlog_disk: 0,
            backlog_overflow: BacklogOverflow::DropOldest,
            forward_overflow: ForwardOverflow::DropOldest,
            shared_buffer_bytes: UNLIMITED,
            drain_rate: 200,
            drain_grace: Duration::from_secs(10),
            limits: Limits::default(),
            extras: Extras::default(),
            bridge: Vec::new(),
            bridge_options: BTreeMap::new(),
            rule: Vec::new(),
            sink: Vec::new(),
            queue: Vec::new(),
            history: Vec::new(),
            grant: Vec::new(),
            edge_token: None,
            log_level: LevelFilter::INFO.into(),
            log_format: LogFormat::Text,
        }
    }
}

impl Config {
    /// Settings for a node `name@127.0.0.1` that can be reached from this machine only, on ports that the system
    /// chooses. So tests and programs can run several nodes. The node keeps nothing on disk, unless you set `data_dir`.
    pub fn local(name: &str) -> Result<Config, InvalidNodeName> {
        let any = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 0);
        let node = Some(NodeName::parse(&format!("{name}@{}", any.ip()))?);
        Ok(Config { node, cluster: any, mqtt: any, http: any, in_memory: true, ..Config::default() })
    }

    /// Returns the files for TLS on links, if links use it.
    pub(crate) fn cluster_tls_files(&self) -> Result<Option<LinkTlsFiles>, ConfigError> {
        let files =
            [&self.cluster_tls_certificate_file, &self.cluster_tls_key_file, &self.cluster_tls_ca_file];
        if files.iter().all(|file| file.is_none()) {
            return Ok(None);
        }
        let needed =
            |file: &Option<PathBuf>, flag| file.clone().ok_or(ConfigError::NoClusterTlsFile { flag });
        let [certificate, key, ca] = files;
        Ok(Some(LinkTlsFiles {
            certificate: needed(certificate, "--cluster-tls-certificate-file")?,
            key: needed(key, "--cluster-tls-key-file")?,
            ca: needed(ca, "--cluster-tls-ca-file")?,
            crl: self.cluster_tls_crl_file.clone(),
        }))
    }
}

/// Reads a configuration file, and each setting in it.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let Ok(text) = std::str::from_utf8(data) else { return };
    let mut config = Config::default();
    let file = file::ConfigFile::parse(std::path::Path::new("fuzz.toml"), text, &mut config);
    for setting in SETTINGS {
        if let Some((_, value)) = file.value(setting) {
            let _ = setting.set(&mut config, &value);
        }
    }
    let _ = config.validate();
}
