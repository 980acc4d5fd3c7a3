//! How the values of settings are parsed and shown.

use std::any::Any;
use std::fmt::Display;
use std::net::{IpAddr, SocketAddr};
use std::num::NonZeroU16;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

use rumormq_access::Authenticator;
use rumormq_access::acl::Acl;
use rumormq_access::jwt::JwtKeys;
use rumormq_access::password::file::PasswordFile;
use rumormq_machine::http_client::{ServiceHeaders, ServiceUrl};
use rumormq_machine::text_file::{self, TextFileKind};
use rumormq_mqtt::codec::packet::QoS;
use rumormq_router::Strategy;
use rumormq_storage::backlog::Overflow;

use super::{
    AdminToken, ClientCertificates, Cookie, Fsync, HostPort, LogFilter, LogFormat, NodeName,
    OverlappingSubscriptions, SecretSource, TopicFilter, TransportChoice, WaitFor,
};
use crate::broker::{ResponseTopic, ServerReference};
use crate::net::PageOrigin;
use ipnet::IpNet;

/// A value that can be compared with another value of its type and be replaced by it.
pub(super) trait FieldValue: Any {
    fn is_same(&self, other: &dyn FieldValue) -> bool;
    /// Copies `other`. Does nothing if it has another type.
    fn copy(&mut self, other: &dyn FieldValue);
}

impl<T: Any + Clone + PartialEq> FieldValue for T {
    fn is_same(&self, other: &dyn FieldValue) -> bool {
        (other as &dyn Any).downcast_ref::<T>() == Some(self)
    }

    fn copy(&mut self, other: &dyn FieldValue) {
        if let Some(other) = (other as &dyn Any).downcast_ref::<T>() {
            self.clone_from(other);
        }
    }
}

/// A value that is given by a text as a whole.
pub(super) trait TextSettingValue: FieldValue {
    /// Parses the text. The error says what is wrong with it.
    fn read(&mut self, text: &str) -> Result<(), String>;
    /// Returns the text that gives this value; empty if there is none.
    fn show(&self) -> String;
}

/// A number with a unit and a range.
pub(super) trait NumericSettingValue: FieldValue {
    fn value(&self) -> u64;
    /// Sets the value. If it is out of the range of the type, the nearest value is used.
    fn set(&mut self, value: u64);
}

/// Implements [`TextSettingValue`] for each type from two functions: one reads a text, and one shows a value.
macro_rules! texts {
    ($($type:ty: $read:expr, $show:expr;)*) => {$(
        impl TextSettingValue for $type {
            fn read(&mut self, text: &str) -> Result<(), String> {
                let read: fn(&str) -> Result<$type, String> = $read;
                read(text).map(|value| *self = value)
            }

            fn show(&self) -> String {
                let show: fn(&$type) -> String = $show;
                show(self)
            }
        }
    )*};
}

texts! {
    bool: |text| parse_word(text, "true or false"), ToString::to_string;
    f64: |text| parse(text, "a number, such as 12"), ToString::to_string;
    String: |text| Ok(text.to_owned()), ToString::to_string;
    SocketAddr: socket_address, ToString::to_string;
    ClientCertificates: |text| parse_word(text, "required or optional"), ToString::to_string;
    LogFilter: parse_explained, ToString::to_string;
    LogFormat: |text| parse_word(text, "text or json"), ToString::to_string;
    Strategy: |text| parse_named_variant(text, Strategy::ALL, Strategy::name), |it| it.name().to_owned();
    TransportChoice: |text| parse_named_variant(text, TransportChoice::ALL, TransportChoice::name), |it| it.name().to_owned();
    WaitFor: |text| parse_named_variant(text, WaitFor::ALL, WaitFor::name), |it| it.name().to_owned();
    Overflow: |text| parse_named_variant(text, Overflow::ALL, Overflow::name), |it| it.name().to_owned();
    super::TlsVersion: |text| parse_named_variant(text, super::TlsVersion::ALL, super::TlsVersion::name), |it| it.name().to_owned();
    super::GuestAccess: |text| parse_named_variant(text, super::GuestAccess::ALL, super::GuestAccess::name), |it| it.name().to_owned();
    OverlappingSubscriptions: |text| parse_named_variant(text, OverlappingSubscriptions::ALL, OverlappingSubscriptions::name), |it| it.name().to_owned();
    Fsync: |text| parse_named_variant(text, Fsync::ALL, Fsync::name), |it| it.name().to_owned();

    Option<String>: |text| Ok((!text.is_empty()).then(|| text.to_owned())), |it| show_all(it);
    Option<char>: |text| parse(text, "one character, such as , or |").map(Some), |it| show_all(it);
    Option<PathBuf>: |text| Ok(Some(text.into())), |path| show_all(&path.as_deref().map(Path::display));
    Option<SocketAddr>: |text| socket_address(text).map(Some), |it| show_all(it);
    Option<HostPort>: |text| parse_explained(text).map(Some), |it| show_all(it);
    Option<NodeName>: |text| NodeName::parse(text).map(Some).map_err(|error| error.to_string()), |it| show_all(it);
    Option<ServiceUrl>: |text| service_url(text).map(Some), |it| show_all(it);
    Option<ResponseTopic>: |text| parse_explained(text).map(Some), |it| show_all(it);
    Option<ServerReference>: |text| parse_explained(text).map(Some), |it| show_all(it);

    Vec<HostPort>: |text| comma_separated_items(text).map(seed).collect(), |it| show_all(it);
    Vec<PageOrigin>: |text| comma_separated_items(text).map(parse_explained).collect(), |it| show_all(it);
    Vec<SecretSource>: |text| comma_separated_items(text).map(parse_explained).collect(), |it| show_all(it);
    Vec<super::RoleMapping>: |text| super::RoleMapping::split_list(text).into_iter().map(parse_explained).collect(), |it| show_all(it);
    Vec<IpNet>: |text| comma_separated_items(text).map(network).collect(), |it| show_all(it);
    Vec<TopicFilter>: |text| comma_separated_items(text).map(local_filter).collect(), |it| show_all(it);
    Vec<Authenticator>: authenticators, |it| show_all(it);

    // The text is the path of a file. The content may be secret, and is never shown.
    Vec<Cookie>: |path| read_binary_file(path, TextFileKind::SECRET, Cookie::parse_file), show_as_redacted;
    Option<AdminToken>: |path| read_file(path, TextFileKind::SECRET, |it| AdminToken::parse_file(it.as_bytes())).map(Some), show_as_redacted;
    Option<super::EdgeToken>: |path| read_file(path, TextFileKind::SECRET, super::EdgeToken::parse).map(Some), show_as_redacted;
    Option<ServiceHeaders>: |path| read_file(path, TextFileKind::SECRET, ServiceHeaders::parse).map(Some), show_as_redacted;
    Option<Arc<PasswordFile>>: |path| read_file(path, TextFileKind::PASSWORDS, PasswordFile::parse).map(shared), show_as_redacted;
    Option<Arc<Acl>>: |path| read_file(path, TextFileKind::ACL, Acl::parse).map(shared), show_as_redacted;
    Option<Arc<JwtKeys>>: |path| read_binary_file(path, TextFileKind::TOKEN_KEYS, JwtKeys::parse).map(shared), show_as_redacted;
}

fn parse<T: FromStr>(text: &str, expected: &str) -> Result<T, String> {
    text.parse().map_err(|_| format!("{text:?} is not {expected}"))
}

fn seed(text: &str) -> Result<HostPort, String> {
    let mdns = HostPort::mdns();
    if text.eq_ignore_ascii_case(mdns.host()) {
        Ok(mdns)
    } else {
        HostPort::of_node(text).map_err(|error| format!("{text:?} is {error}"))
    }
}

fn local_filter(text: &str) -> Result<TopicFilter, String> {
    let filter =
        TopicFilter::parse(text).map_err(|error| format!("{text:?} is not a topic filter: {error}"))?;
    match text.starts_with("$share/") || text.starts_with("$queue/") {
        true => Err(format!("{text:?} is a shared subscription: name only its filter")),
        false => Ok(filter),
    }
}

/// Like [`parse`], for a type whose error says what is wrong.
fn parse_explained<T: FromStr<Err: Display>>(text: &str) -> Result<T, String> {
    text.parse().map_err(|error| format!("{text:?} is {error}"))
}

/// Reads one of a few words, in any letter case.
fn parse_word<T: FromStr>(text: &str, expected: &str) -> Result<T, String> {
    text.to_ascii_lowercase().parse().map_err(|_| format!("{text:?} is not {expected}"))
}

/// Returns the value with this name, in any letter case.
fn parse_named_variant<T: Copy, const N: usize>(
    text: &str,
    all: [T; N],
    name: fn(T) -> &'static str,
) -> Result<T, String> {
    let named = all.into_iter().find(|value| name(*value).eq_ignore_ascii_case(text));
    named.ok_or_else(|| format!("{text:?} is not one of {}", all.map(name).join(", ")))
}

/// Returns the items of a list, which are separated by commas.
fn comma_separated_items(text: &str) -> impl Iterator<Item = &str> {
    text.split(',').map(str::trim).filter(|item| !item.is_empty())
}

/// Shows a list, or an optional value.
fn show_all(values: impl IntoIterator<Item: Display>) -> String {
    values.into_iter().map(|value| value.to_string()).collect::<Vec<_>>().join(",")
}

fn show_as_redacted<T>(_: &T) -> String {
    String::new()
}

fn shared<T>(value: T) -> Option<Arc<T>> {
    Some(Arc::new(value))
}

fn socket_address(text: &str) -> Result<SocketAddr, String> {
    // A template that is for both families puts brackets around IPv4, too.
    let in_brackets =
        text.strip_prefix('[').and_then(|rest| rest.replacen(']', "", 1).parse().ok()).map(SocketAddr::V4);
    in_brackets.map_or_else(
        || parse(text, "an address with a port, such as 127.0.0.1:1883, 0.0.0.0:1883 or [::]:1883"),
        Ok,
    )
}

/// Reads a network. A single address is a network, too.
fn network(text: &str) -> Result<IpNet, String> {
    match text.parse::<IpAddr>() {
        Ok(address) => Ok(address.into()),
        Err(_) => parse(text, "an address or a network, such as 10.0.0.5 or 10.0.0.0/8"),
    }
}

/// Reads a list that has each authenticator at most once.
fn authenticators(text: &str) -> Result<Vec<Authenticator>, String> {
    let mut read = Vec::new();
    for name in comma_separated_items(text) {
        let authenticator = parse_named_variant(name, Authenticator::ALL, Authenticator::name)?;
        if read.contains(&authenticator) {
            return Err(format!("{authenticator} is listed twice"));
        }
        read.push(authenticator);
    }
    Ok(read)
}

fn service_url(text: &str) -> Result<ServiceUrl, String> {
    text.parse().map_err(|error| match text.contains('@') {
        true => format!(
            "the value, which may have a password, {error}: a credential belongs in jwt_key_header_file, \
             auth_header_file or acl_header_file"
        ),
        false => format!("{text:?} {error}"),
    })
}

fn read_file<T, E: Display>(
    path: &str,
    kind: TextFileKind,
    parse: fn(&str) -> Result<T, E>,
) -> Result<T, String> {
    let content =
        text_file::read(path.as_ref(), kind).map_err(|error| format!("cannot read {path}: {error}"))?;
    parse(&content).map_err(|error| format!("{path}: {error}"))
}

fn read_binary_file<T, E: Display>(
    path: &str,
    kind: TextFileKind,
    parse: fn(&[u8]) -> Result<T, E>,
) -> Result<T, String> {
    let content =
        text_file::read_bytes(path.as_ref(), kind).map_err(|error| format!("cannot read {path}: {error}"))?;
    parse(&content).map_err(|error| format!("{path}: {error}"))
}

impl NumericSettingValue for QoS {
    fn value(&self) -> u64 {
        *self as u64
    }

    fn set(&mut self, value: u64) {
        *self = u8::try_from(value).ok().and_then(QoS::from_bits).unwrap_or(QoS::ExactlyOnce);
    }
}

/// Implements [`NumericSettingValue`] for integers.
macro_rules! integers {
    ($($type:ty),*) => {$(
        impl NumericSettingValue for $type {
            fn value(&self) -> u64 {
                *self as u64
            }

            fn set(&mut self, value: u64) {
                *self = value.try_into().unwrap_or(<$type>::MAX);
            }
        }
    )*};
}

integers!(u16, u32, usize);

impl NumericSettingValue for NonZeroU16 {
    fn value(&self) -> u64 {
        u64::from(self.get())
    }

    fn set(&mut self, value: u64) {
        *self = NonZeroU16::new(u16::try_from(value).unwrap_or(u16::MAX)).unwrap_or(NonZeroU16::MIN);
    }
}

/// The value is in milliseconds.
impl NumericSettingValue for Duration {
    fn value(&self) -> u64 {
        u64::try_from(self.as_millis()).unwrap_or(u64::MAX)
    }

    fn set(&mut self, value: u64) {
        *self = Duration::from_millis(value);
    }
}
