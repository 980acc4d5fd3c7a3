//! All keys of `mosquitto.conf` in Mosquitto 1.6, 2.0 and 2.1, and what becomes of each.

use ConfKeyImportAction::{Carried, Guard, NoEffect};
use ConfKeyScope::{Access, Bridge, Broker, DefaultListener, Listener, Plugin};

/// The part of a configuration that a line belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ConfKeyScope {
    /// The whole broker.
    Broker,
    /// The last listener in its file, or else the default listener.
    Listener,
    /// The listener that Mosquitto has without a line `listener`.
    DefaultListener,
    /// Like `Listener` with `per_listener_settings`, and otherwise all listeners.
    Access,
    /// The last bridge.
    Bridge,
    /// The last plug-in.
    Plugin,
}

/// The treatment of a line in the import.
#[derive(Clone, Copy, Debug)]
pub(super) enum ConfKeyImportAction {
    /// The translation of its owner takes it. If that does not, it has no effect in Mosquitto either.
    Carried,
    /// Nothing depends on it here, for this reason. It gets a note.
    NoEffect(&'static str),
    /// It keeps somebody out, and has no counterpart, for this reason. Its owner is left out, unless its value is `false`.
    Guard(&'static str),
}

const LOG_SETTING_TREATMENT: ConfKeyImportAction =
    NoEffect("the log goes to standard error, by log_level and log_format");
const CIPHER_SETTING_TREATMENT: ConfKeyImportAction =
    NoEffect("TLS has ECDHE with AES-GCM or ChaCha20-Poly1305");
const RETRY_SETTING_TREATMENT: ConfKeyImportAction =
    NoEffect("a bridge is always connected, and tries again after 250 ms to 30 s");
const OBSOLETE: ConfKeyImportAction = NoEffect("Mosquitto ignores it, too");
const TLS_PSK_TREATMENT: ConfKeyImportAction = Guard("there is no TLS with shared keys");

/// Each row has keys that are separated by blanks. `a=b` makes `a` another spelling of `b`. `*` stands for any ending.
const MOSQUITTO_CONF_KEYS: &[(ConfKeyScope, &str, ConfKeyImportAction)] = &[
    (Broker, "include_dir per_listener_settings global_plugin plugin_load", Carried),
    (
        Broker,
        "persistence retained_persistence=persistence persistence_file persistence_location persistent_client_expiration",
        Carried,
    ),
    (
        Broker,
        "max_inflight_messages max_queued_messages max_queued_bytes max_keepalive max_packet_size message_size_limit",
        Carried,
    ),
    (Broker, "global_max_clients global_max_connections retain_available sys_interval", Carried),
    (Broker, "clientid_prefixes", Guard("client identifiers cannot be limited")),
    (
        Broker,
        "log_dest log_facility log_timestamp log_timestamp_format log_type connection_messages websockets_log_level",
        LOG_SETTING_TREATMENT,
    ),
    (Broker, "pid_file user", NoEffect("the service manager does that")),
    (
        Broker,
        "autosave_interval autosave_on_changes",
        NoEffect("messages are written before they are acknowledged"),
    ),
    (
        Broker,
        "queue_qos0_messages upgrade_outgoing_qos",
        NoEffect("only messages with QoS 1 and 2 wait, except in a [[queue]]"),
    ),
    (
        Broker,
        "allow_duplicate_messages",
        NoEffect("a client gets a message once, however many of its subscriptions match"),
    ),
    (
        Broker,
        "check_retain_source",
        NoEffect("a retained message stays when its publisher loses the right to its topic"),
    ),
    (Broker, "enable_control_api", NoEffect("there is no $CONTROL: use the HTTP API")),
    (
        Broker,
        "max_inflight_bytes memory_limit",
        NoEffect("see max_outbox_bytes, backlog_memory and max_memory"),
    ),
    (
        Broker,
        "packet_buffer_size websockets_headers_size set_tcp_nodelay",
        NoEffect("buffers and sockets need no tuning"),
    ),
    (Broker, "retain_expiry_interval", NoEffect("retained messages end at their Message Expiry Interval")),
    (
        Broker,
        "retry_interval store_clean_interval trace_level trace_output ffdc_output max_log_entries",
        OBSOLETE,
    ),
    (DefaultListener, "port bind_address", Carried),
    (
        Listener,
        "listener protocol socket_domain mount_point max_connections max_qos maximum_qos=max_qos max_topic_alias",
        Carried,
    ),
    (
        Listener,
        "certfile keyfile cafile capath crlfile require_certificate use_identity_as_username tls_version tls_keyform",
        Carried,
    ),
    (Listener, "listener_allow_anonymous plugin_use accept_protocol_versions websockets_origin", Carried),
    (Listener, "psk_hint", TLS_PSK_TREATMENT),
    (Listener, "bind_interface", Guard("it cannot be bound to an interface: name an address instead")),
    (Listener, "use_subject_as_username", Guard("only the common name of a certificate can be a user name")),
    (Listener, "use_username_as_clientid", Guard("clients choose their identifiers here")),
    (
        Listener,
        "enable_proxy_protocol proxy_protocol_v2_require_tls",
        Guard("the PROXY protocol is for all listeners here: remove the line, and set trusted_proxies"),
    ),
    (Listener, "ciphers ciphers_tls1.3 dhparamfile", CIPHER_SETTING_TREATMENT),
    (Listener, "tls_engine tls_engine_kpass_sha1", NoEffect("keys are read from files")),
    (Listener, "disable_client_cert_date_checks", NoEffect("a certificate that has expired is refused")),
    (Listener, "http_dir", NoEffect("a node serves no files")),
    (Listener, "listener_auto_id_prefix", NoEffect("assigned client identifiers have the node's own form")),
    (Listener, "max_topic_alias_broker", NoEffect("a node uses as many topic aliases as a client allows")),
    (
        Access,
        "allow_anonymous allow_zero_length_clientid password_file acl_file plugin auth_plugin=plugin",
        Carried,
    ),
    (Access, "psk_file", NoEffect("there is no TLS with shared keys")),
    (Access, "auto_id_prefix", NoEffect("assigned client identifiers have the node's own form")),
    (Plugin, "plugin_opt_* auth_opt_*", Carried),
    (Plugin, "auth_plugin_deny_special_chars", NoEffect("no name with +, # or / widens an access rule")),
    (
        Bridge,
        "connection address addresses=address topic keepalive_interval bridge_protocol_version bridge_outgoing_retain",
        Carried,
    ),
    (
        Bridge,
        "remote_clientid clientid=remote_clientid local_clientid cleansession local_cleansession",
        Carried,
    ),
    (Bridge, "remote_username username=remote_username remote_password password=remote_password", Carried),
    (Bridge, "notifications notifications_local_only notification_topic", Carried),
    (
        Bridge,
        "bridge_cafile bridge_capath bridge_tls_use_os_certs bridge_certfile bridge_keyfile bridge_insecure bridge_alpn",
        Carried,
    ),
    (Bridge, "bridge_psk bridge_identity", TLS_PSK_TREATMENT),
    (Bridge, "bridge_require_ocsp", Guard("OCSP is not checked")),
    (
        Bridge,
        "bridge_ciphers bridge_ciphers_tls1.3 bridge_tls_version",
        NoEffect("TLS is 1.2 or 1.3, with ECDHE"),
    ),
    (
        Bridge,
        "start_type idle_timeout threshold restart_timeout round_robin bridge_reload_type",
        RETRY_SETTING_TREATMENT,
    ),
    (
        Bridge,
        "bridge_tcp_keepalive bridge_tcp_user_timeout",
        NoEffect("keep_alive_secs finds a broken connection"),
    ),
    (Bridge, "local_username local_password", NoEffect("access rules do not apply to a node's own bridges")),
    (Bridge, "try_private", NoEffect("the bridge finds out whether the other broker knows the bridge bit")),
    (
        Bridge,
        "bridge_attempt_unsubscribe",
        NoEffect("the bridge unsubscribes only from topics that no longer come in"),
    ),
    (Bridge, "bridge_bind_address", NoEffect("the system chooses the source address")),
    (
        Bridge,
        "bridge_max_packet_size bridge_max_topic_alias bridge_receive_maximum",
        NoEffect("the limits of the two brokers count"),
    ),
    (
        Bridge,
        "bridge_session_expiry_interval",
        NoEffect("the other broker keeps the session for a week, unless clean_session is set"),
    ),
];

/// Returns the usual spelling of a key with its owner and its fate, or `None` if Mosquitto does not have it.
pub(super) fn look_up_conf_key(key: &str) -> Option<(String, ConfKeyScope, ConfKeyImportAction)> {
    all_conf_keys().find_map(|(written, meant, owner, fate)| match written.strip_suffix('*') {
        Some(prefix) => Some((format!("plugin_opt_{}", key.strip_prefix(prefix)?), owner, fate)),
        None => (written == key).then(|| (meant.to_owned(), owner, fate)),
    })
}

/// Returns the key of which this one is a likely misspelling.
pub(super) fn closest_known_conf_key(key: &str) -> Option<&'static str> {
    let distance = |known: &&str| strsim::damerau_levenshtein(key, known);
    (key.len() <= 60)
        .then(|| all_conf_keys().map(|(written, ..)| written).min_by_key(distance))?
        .filter(|known| distance(known) <= 2)
}

fn all_conf_keys() -> impl Iterator<Item = (&'static str, &'static str, ConfKeyScope, ConfKeyImportAction)> {
    MOSQUITTO_CONF_KEYS.iter().flat_map(|&(owner, keys, fate)| {
        keys.split(' ').map(move |key| {
            let (written, meant) = key.split_once('=').unwrap_or((key, key));
            (written, meant, owner, fate)
        })
    })
}
