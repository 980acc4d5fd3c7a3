//! The HTTP proxies of the environment, and tunnels through them.
//!
//! `hyper_util` has both, but it takes a setting that it cannot read for none, and hides the status of a refusal.

use std::error::Error;
use std::ffi::OsString;
use std::io;

use base64::prelude::{BASE64_STANDARD, Engine};
use bytes::Bytes;
use http_body_util::Empty;
use hyper::client::conn::http1;
use hyper::header::{HOST, PROXY_AUTHORIZATION, USER_AGENT};
use hyper::{Request, StatusCode, Uri};
use hyper_util::client::proxy::matcher::Matcher;
use hyper_util::rt::TokioIo;
use percent_encoding::percent_decode_str;

use super::{HTTP_USER_AGENT, innermost_cause};
use crate::socket::{self, SocketStream};
use crate::spawn_in;

/// The proxy for each scheme, or the reason why its setting cannot be used.
pub(super) struct ProxiesByScheme {
    http: Option<Result<Proxy, String>>,
    https: Option<Result<Proxy, String>>,
    /// It matches the servers that `NO_PROXY` does not name.
    proxied: Matcher,
}

pub(super) struct Proxy {
    /// `HOST:PORT`.
    address: String,
    /// `USER:PASSWORD`.
    login: Option<Vec<u8>>,
}

impl ProxiesByScheme {
    /// Reads the variables. An empty one counts as not set.
    pub fn read(variable: impl Fn(&str) -> Option<OsString>) -> ProxiesByScheme {
        let find = |name: &str| {
            [name.to_owned(), name.to_ascii_lowercase()].into_iter().find_map(|name| {
                let value = variable(&name).filter(|it| !it.as_encoded_bytes().trim_ascii().is_empty())?;
                Some((name, value))
            })
        };
        let proxy = |name| {
            let (name, value) = find(name).or_else(|| find("ALL_PROXY"))?;
            // The value may have a password, so the error does not repeat it.
            let mistake =
                || format!("{name} cannot be used: write http://HOST:PORT or http://USER:PASSWORD@HOST:PORT");
            Some(value.to_str().and_then(Proxy::parse).ok_or_else(mistake))
        };
        let exceptions = find("NO_PROXY").map(|(_, value)| value.to_string_lossy().replace("*.", "."));
        // The library compares a lone `*` with names only.
        let exceptions = match exceptions.unwrap_or_default() {
            list if list.split(',').any(|entry| entry.trim() == "*") => "*,0.0.0.0/0,::/0".to_owned(),
            list => list,
        };
        let proxied = Matcher::builder().all("proxy.invalid").no(exceptions).build_lossy();
        ProxiesByScheme { http: proxy("HTTP_PROXY"), https: proxy("HTTPS_PROXY"), proxied }
    }

    /// Returns the setting for a server, or `None` if the way to it is direct.
    pub fn for_server(&self, url: &Uri) -> Option<&Result<Proxy, String>> {
        self.proxied.intercept(url)?;
        if url.scheme_str() == Some("https") { &self.https } else { &self.http }.as_ref()
    }
}

impl Proxy {
    /// Reads an address. The user and the password may have any character, with or without percent-encoding.
    fn parse(text: &str) -> Option<Proxy> {
        let (scheme, rest) = text.trim().split_once("://").unwrap_or(("http", text.trim()));
        let (login, server) =
            rest.rsplit_once('@').map_or((None, rest), |(login, server)| (Some(login), server));
        let url: Uri = format!("http://{server}").parse().ok()?;
        let host = url.host().filter(|host| !host.is_empty() && scheme.eq_ignore_ascii_case("http"))?;
        let port = if url.authority()? == host { 80 } else { url.port_u16()? };
        let decode =
            |login: &str| percent_decode_str(login).chain((!login.contains(':')).then_some(b':')).collect();
        Some(Proxy { address: format!("{host}:{port}"), login: login.map(decode) })
    }

    /// Opens a tunnel to `HOST:PORT`, for a protocol in which the client speaks first.
    pub async fn open_tunnel(&self, server: &str, turn: usize) -> io::Result<SocketStream> {
        let opened = self.ask_for_tunnel(server, turn).await;
        opened.map_err(|error| {
            io::Error::other(format!("the proxy {}: {}", self.address, innermost_cause(&*error)))
        })
    }

    async fn ask_for_tunnel(
        &self,
        server: &str,
        turn: usize,
    ) -> Result<SocketStream, Box<dyn Error + Send + Sync>> {
        let mut request = Request::connect(server).header(HOST, server).header(USER_AGENT, HTTP_USER_AGENT);
        if let Some(login) = &self.login {
            request = request.header(PROXY_AUTHORIZATION, format!("Basic {}", BASE64_STANDARD.encode(login)));
        }
        let stream = TokioIo::new(socket::connect_rotating_addresses(&self.address, turn).await?);
        let (mut sender, connection) =
            http1::Builder::new().title_case_headers(true).handshake(stream).await?;
        let mut task = tokio::task::JoinSet::new();
        spawn_in(&mut task, connection.with_upgrades());
        let response = sender.send_request(request.body(Empty::<Bytes>::new())?).await?;
        let status = response.status();
        if !status.is_success() {
            let advice = match status {
                StatusCode::PROXY_AUTHENTICATION_REQUIRED => {
                    " (it needs a user and a password that it accepts as Basic)"
                }
                _ => "",
            };
            return Err(format!("it refuses a tunnel to {server} with status {status}{advice}").into());
        }
        let tunnel = hyper::upgrade::on(response).await?.downcast::<TokioIo<SocketStream>>();
        Ok(tunnel.expect("it is the stream of the handshake").io.into_inner())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn way(variables: &[(&str, &str)]) -> String {
        let proxies =
            ProxiesByScheme::read(|name| variables.iter().find(|it| it.0 == name).map(|it| it.1.into()));
        match proxies.for_server(&Uri::from_static("https://hub.example.org")) {
            None => "direct".to_owned(),
            Some(Ok(Proxy { address, login: None })) => address.clone(),
            Some(Ok(Proxy { address, login: Some(login) })) => {
                format!("{} at {address}", String::from_utf8_lossy(login))
            }
            Some(Err(mistake)) => mistake.clone(),
        }
    }

    #[test]
    fn a_setting_is_used_or_is_an_error() {
        for (value, expected) in [
            (r"http://CORP\ann:a^b@p:3128", r"CORP\ann:a^b at p:3128"),
            ("HTTP://CORP%5Cann:a@b/#%@p:3128/", r"CORP\ann:a@b/#% at p:3128"),
            ("ann@[::1]", "ann: at [::1]:80"),
            (" p:3128\r", "p:3128"),
        ] {
            assert_eq!(way(&[("HTTPS_PROXY", value)]), expected);
        }
        for value in [
            "socks5://p:1",
            "htp://a:secret@p",
            "http://p:99999",
            "http://a:secret",
            "\"http://p\"",
            "http://",
            "a b",
        ] {
            let mistake = way(&[("https_proxy", value), ("ALL_PROXY", "other:1")]);
            assert!(
                mistake.starts_with("https_proxy cannot be used") && !mistake.contains("secret"),
                "{value}"
            );
        }
    }

    #[test]
    fn an_asterisk_excepts_addresses_too() {
        let variables = [("HTTPS_PROXY", "p:1"), ("NO_PROXY", "other, *")];
        let proxies =
            ProxiesByScheme::read(|name| variables.iter().find(|it| it.0 == name).map(|it| it.1.into()));
        for url in ["https://hub.example.org", "https://192.0.2.1", "https://[2001:db8::1]"] {
            assert!(proxies.for_server(&Uri::from_static(url)).is_none(), "{url}");
        }
    }

    #[test]
    fn an_empty_variable_hides_no_other() {
        assert_eq!(way(&[("HTTPS_PROXY", ""), ("https_proxy", "p:1")]), "p:1");
        assert_eq!(way(&[("HTTPS_PROXY", ""), ("all_proxy", "p:1")]), "p:1");
        assert_eq!(way(&[("HTTPS_PROXY", "a b"), ("NO_PROXY", ""), ("no_proxy", ".example.org")]), "direct");
        assert_eq!(way(&[("HTTPS_PROXY", "p:1"), ("NO_PROXY", "other,*.example.org")]), "direct");
        assert_eq!(way(&[("HTTPS_PROXY", ""), ("HTTP_PROXY", "p:1")]), "direct");
    }
}
