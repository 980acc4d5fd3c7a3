//! The names by which an HTTP request shows that it stays on this machine. No other party can point them elsewhere.

use std::net::IpAddr;

use hyper::header::{HeaderMap, HeaderName};

/// Returns whether each header with this name has a value that `is_loopback` accepts. There may be no such header.
pub(crate) fn names_loopback(headers: &HeaderMap, name: HeaderName, is_loopback: fn(&str) -> bool) -> bool {
    headers.get_all(name).iter().all(|value| value.to_str().is_ok_and(is_loopback))
}

/// Returns whether the value of a `Host` header is `localhost` or a loopback address.
pub(crate) fn is_loopback_host(host: &str) -> bool {
    let name = without_port(host);
    name.eq_ignore_ascii_case("localhost")
        || name.parse::<IpAddr>().is_ok_and(|ip| ip.to_canonical().is_loopback())
}

/// Returns whether the value of an `Origin` header names a loopback host. Any page can get the origin `null`.
pub(crate) fn is_loopback_origin(origin: &str) -> bool {
    origin.split_once("://").is_some_and(|(_, host)| is_loopback_host(host))
}

/// Returns the name or address in the value of a `Host` header.
pub(crate) fn without_port(host: &str) -> &str {
    match host.strip_prefix('[') {
        Some(rest) => rest.split(']').next().unwrap_or(rest),
        None => host.split(':').next().unwrap_or(host),
    }
}
