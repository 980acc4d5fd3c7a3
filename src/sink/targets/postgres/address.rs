//! The servers of a sink, and the connection to the first that answers.

use std::error::Error;
use std::io;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::LazyLock;
use std::time::Duration;

use percent_encoding::percent_decode_str;
use regex_lite::Regex;
use rumormq_machine::pki::ServerCheck;
use rumormq_machine::{socket, spawn_in};
use tokio::task::JoinSet;
use tokio_postgres::config::{Host, LoadBalanceHosts, SslMode, TargetSessionAttrs};
use tokio_postgres::{Client, Config};
use tokio_postgres_rustls::MakeRustlsConnect;
use tokio_rustls::rustls::{CertificateError, Error as TlsError};

use super::errors::cause;
use crate::sink::credentials::SinkSecrets;
use crate::sink::keys::{PostgresKeys, ServerKeys};
use crate::sink::writing::TargetUnavailable;

/// The next server is asked after this time, while the sink still waits for the former ones.
const POSTGRES_NEXT_SERVER_DELAY: Duration = Duration::from_secs(2);

/// A parameter for a file, in an address such as `postgres://...?a=b` or `host=... a='b'`.
static FILE_PARAMETER: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r"([?&])(sslrootcert|sslcert|sslkey)=([^&]*)&?|(^|\s)(sslrootcert|sslcert|sslkey)\s*=\s*('[^']*'|\S+)";
    Regex::new(pattern).expect("the pattern is valid")
});

/// The modes of libpq that the library does not know. It leaves the check of a certificate to its caller.
static VERIFYING_MODE: LazyLock<Regex> = LazyLock::new(|| {
    Regex::new(r"(^|[?&\s])sslmode\s*=\s*'?verify-(ca|full)'?").expect("the pattern is valid")
});

/// The address of a sink.
#[derive(Clone)]
pub(super) struct PostgresServers(Config);

/// Returns the check of a server's certificate against the sink's own authorities. Like libpq, it accepts a common name and a
/// certificate that is in the file itself. Only `verify-ca` accepts any name.
pub(in crate::sink) fn server_check(address: &str) -> ServerCheck {
    match VERIFYING_MODE.captures_iter(address).last() {
        Some(mode) if &mode[2] == "ca" => ServerCheck::AnyName,
        _ => ServerCheck::CommonName,
    }
}

/// Moves libpq's parameters for certificates from the address to the keys that mean the same.
pub(in crate::sink) fn move_tls_url_params_to_keys(
    keys: &mut PostgresKeys,
    server: &mut ServerKeys,
) -> Result<(), String> {
    let Some(address) = &mut keys.postgres else { return Ok(()) };
    while let Some(found) = FILE_PARAMETER.captures(address) {
        let (before, name, value) = match found.get(1) {
            Some(before) => (before.as_str(), &found[2], percent_decode_str(&found[3]).decode_utf8_lossy()),
            None => ("", &found[5], found[6].trim_matches('\'').into()),
        };
        let (key, file) = match name {
            "sslrootcert" => ("tls_ca_file", &mut server.tls_ca_file),
            "sslcert" => ("tls_certificate_file", &mut server.tls_certificate_file),
            _ => ("tls_key_file", &mut server.tls_key_file),
        };
        if file.is_some() {
            return Err(format!("give {name} in the address or {key}, and not both"));
        }
        *file = (value != "system" || name != "sslrootcert").then(|| PathBuf::from(&*value));
        *address = address.replacen(&found[0], before, 1).trim_end_matches(['?', '&']).to_owned();
    }
    Ok(())
}

impl PostgresServers {
    pub fn of(keys: &PostgresKeys, server: &ServerKeys) -> Result<PostgresServers, String> {
        // The certificate of a server is checked with any TLS.
        let url =
            VERIFYING_MODE.replace_all(keys.postgres.as_deref().unwrap_or_default(), "${1}sslmode=require");
        let advice = "postgres is not an address such as postgres://user@host/database";
        let mut all: Config = url.parse().map_err(|error| format!("{advice}: {}", cause(&error)))?;
        let hosts = all.get_hosts().len();
        if hosts == 0 {
            return Err(format!("{advice}: it names no host"));
        }
        if ![0, 1, hosts].contains(&all.get_ports().len()) || ![0, hosts].contains(&all.get_hostaddrs().len())
        {
            return Err(format!("{advice}: it has not one port and one hostaddr for each host"));
        }
        let has_files = server.has_certificates();
        match all.get_ssl_mode() {
            SslMode::Disable if has_files => {
                return Err("with sslmode=disable, the certificates would not be used".to_owned());
            }
            SslMode::Prefer if !has_files && all.get_hosts().iter().all(is_local) => {
                all.ssl_mode(SslMode::Disable)
            }
            SslMode::Prefer => all.ssl_mode(SslMode::Require),
            _ => &mut all,
        };
        server.username.as_ref().inspect(|user| _ = all.user(*user));
        if hosts > 1 {
            // A standby takes no rows.
            all.target_session_attrs(TargetSessionAttrs::ReadWrite);
        }
        Ok(PostgresServers(all))
    }

    /// Connects to the first server that takes the login. The task serves the connection.
    pub async fn connect(
        &self,
        secrets: SinkSecrets,
        timeout: Duration,
    ) -> Result<(Client, JoinSet<()>), TargetUnavailable> {
        let count = self.0.get_hosts().len();
        let is_random = self.0.get_load_balance_hosts() == LoadBalanceHosts::Random;
        let first = if is_random { getrandom::u32().unwrap_or_default() as usize } else { 0 };
        let mut servers = (0..count)
            .map(|turn| self.config_for_server((first + turn) % count, &secrets, timeout))
            .peekable();
        let (tls, mut attempts, mut failures) =
            (MakeRustlsConnect::new(secrets.tls.clone()), JoinSet::new(), Vec::new());
        let head_start = POSTGRES_NEXT_SERVER_DELAY.min(timeout / (count as u32 + 1));
        loop {
            if let Some(server) = servers.next() {
                spawn_in(&mut attempts, connect_to(server, tls.clone()));
            }
            let patience = if servers.peek().is_some() { head_start } else { timeout };
            match tokio::time::timeout(patience, attempts.join_next()).await {
                Ok(Some(Ok(Ok(connected)))) => return Ok(connected),
                Ok(Some(Ok(Err(error)))) => failures.push(error.to_string()),
                Ok(Some(Err(error))) => failures.push(error.to_string()),
                Ok(None) => return Err(TargetUnavailable::because(failures.join("; "))),
                Err(_) => {}
            }
        }
    }

    /// Returns the settings for one of the servers. The library would wait for a silent one, and never ask the next.
    fn config_for_server(&self, index: usize, secrets: &SinkSecrets, timeout: Duration) -> Config {
        let (all, mut one) = (&self.0, Config::new());
        match &all.get_hosts()[index] {
            Host::Tcp(name) => one.host(name),
            Host::Unix(path) => one.host_path(path),
        };
        all.get_hostaddrs().get(index).inspect(|address| _ = one.hostaddr(**address));
        all.get_ports().get(index).or(all.get_ports().first()).inspect(|port| _ = one.port(**port));
        all.get_user().inspect(|user| _ = one.user(*user));
        let password = secrets.password.as_ref().map(|password| password.as_bytes());
        password.or(all.get_password()).inspect(|password| _ = one.password(password));
        all.get_dbname().inspect(|name| _ = one.dbname(*name));
        all.get_options().inspect(|options| _ = one.options(*options));
        all.get_tcp_user_timeout().inspect(|time| _ = one.tcp_user_timeout(**time));
        all.get_keepalives_interval().inspect(|time| _ = one.keepalives_interval(*time));
        all.get_keepalives_retries().inspect(|count| _ = one.keepalives_retries(*count));
        one.application_name(all.get_application_name().unwrap_or("rumormq"))
            .connect_timeout(all.get_connect_timeout().copied().unwrap_or(timeout / 3))
            .keepalives(all.get_keepalives())
            .keepalives_idle(all.get_keepalives_idle())
            .ssl_mode(all.get_ssl_mode())
            .ssl_negotiation(all.get_ssl_negotiation())
            .channel_binding(all.get_channel_binding())
            .load_balance_hosts(all.get_load_balance_hosts())
            .target_session_attrs(all.get_target_session_attrs());
        one
    }
}

/// Connects to any address of one server. The library would try them one after the other.
async fn connect_to(server: Config, tls: MakeRustlsConnect) -> io::Result<(Client, JoinSet<()>)> {
    let open = |address: Option<IpAddr>| {
        let (mut server, tls) = (server.clone(), tls.clone());
        address.inspect(|address| _ = server.hostaddr(*address));
        async move {
            let (client, connection) = server
                .connect(tls)
                .await
                .map_err(|error| io::Error::other(cause(&error) + tls_advice(&error)))?;
            let mut task = JoinSet::new();
            // The client gets the error of a connection that ends.
            spawn_in(&mut task, async move { drop(connection.await) });
            Ok((client, task))
        }
    };
    match (server.get_hosts(), server.get_hostaddrs()) {
        ([Host::Tcp(name)], []) if let Ok(mut addresses) = socket::resolve(&format!("{name}:0")).await => {
            if server.get_load_balance_hosts() == LoadBalanceHosts::Random {
                addresses.sort_by_cached_key(|_| getrandom::u32().unwrap_or_default());
            }
            Ok(socket::connect_to_any(addresses, |address| open(Some(address.ip()))).await?.1)
        }
        _ => open(None).await,
    }
}

/// Returns the remedy for an error of TLS, or an empty text.
fn tls_advice(error: &tokio_postgres::Error) -> &'static str {
    use CertificateError::{BadSignature, NotValidForName, NotValidForNameContext, UnknownIssuer};
    let cause = error.source().and_then(|cause| cause.downcast_ref::<io::Error>()?.get_ref()?.downcast_ref());
    match cause {
        Some(TlsError::InvalidCertificate(NotValidForName | NotValidForNameContext { .. })) => {
            "; write the name that the certificate has, or give tls_ca_file and add ?sslmode=verify-ca"
        }
        Some(TlsError::InvalidCertificate(UnknownIssuer | BadSignature | CertificateError::Other(_))) => {
            "; name the server's authority with tls_ca_file"
        }
        None if error.to_string().contains("TLS") => "; add ?sslmode=disable to go without TLS",
        _ => "",
    }
}

fn is_local(host: &Host) -> bool {
    match host {
        Host::Tcp(name) => {
            name == "localhost" || name.parse().is_ok_and(|address: IpAddr| address.is_loopback())
        }
        Host::Unix(_) => true,
    }
}
