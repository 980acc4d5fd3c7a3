//! The PROXY protocol, versions 1 and 2: a header before the first bytes of a connection, in which a proxy names the
//! client that it connects for.
//!
//! The operator decides which proxies are trusted, because a proxy can claim any address. A trusted proxy must send a
//! header, and other addresses must not. Otherwise a client could claim any address, or a forgotten setting would go
//! unnoticed. Only the header is read from the socket, so that the bytes after it are read as if it had not been there.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::io;
use std::net::{IpAddr, SocketAddr};

use ipnet::IpNet;
use proxy_header::{ParseConfig, ProxyHeader};
use rumormq_machine::socket::SocketStream;
use tokio::io::AsyncReadExt;

use super::opening_error::TransportHandshakeError;
use super::transport::TcpTransport;

/// Longest header that is read, in bytes. The addresses take at most 52 of them. The rest is other information from the
/// proxy, which is skipped.
const PROXY_HEADER_BYTES_MAX: usize = 4096;
/// The beginnings of headers: a line of text in version 1, a signature in version 2. MQTT, TLS and HTTP never begin so.
const PROXY_HEADER_SIGNATURES: [&[u8]; 2] = [b"PROXY ", b"\r\n\r\n\0\r\nQUIT\n"];

/// The proxies that are trusted to name the addresses of clients.
#[derive(Clone, Debug, Default)]
pub struct TrustedProxies(Vec<IpNet>);

impl TrustedProxies {
    /// Creates a list of trusted networks.
    pub fn new(networks: Vec<IpNet>) -> TrustedProxies {
        TrustedProxies(networks)
    }

    /// Returns whether there are no trusted proxies. Then no client sends a header.
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns whether an address is that of a trusted proxy.
    pub(super) fn trusts(&self, address: IpAddr) -> bool {
        // An IPv6 listener sees IPv4 clients with mapped addresses.
        let address = address.to_canonical();
        self.0.iter().any(|network| network.contains(&address))
    }

    /// Returns the connection with the address of its client, which is `peer` itself if it is not a proxy. Returns
    /// `None` if a proxy closes the connection without sending anything, as load balancers do for health checks.
    #[allow(clippy::indexing_slicing, reason = "a read fills at most the slice that it is given")]
    pub(super) async fn introduce(
        &self,
        mut stream: SocketStream,
        peer: SocketAddr,
    ) -> Result<Option<TcpTransport>, TransportHandshakeError> {
        if !self.trusts(peer.ip()) {
            return match starts_with_proxy_header(&mut stream)
                .await
                .map_err(TransportHandshakeError::Proxy)?
            {
                true => Err(TransportHandshakeError::UntrustedProxy(peer.ip())),
                false => Ok(Some(TcpTransport::new(stream, peer))),
            };
        }
        let mut header = [0; PROXY_HEADER_BYTES_MAX];
        let mut read = 0;
        loop {
            let more = stream.peek(&mut header[read..]).await.map_err(TransportHandshakeError::Proxy)?;
            if more == 0 {
                return if read == 0 {
                    Ok(None)
                } else {
                    Err(TransportHandshakeError::Proxy(io::ErrorKind::UnexpectedEof.into()))
                };
            }
            let (length, client) = match parse(&header[..read + more]) {
                ParsedProxyHeader::Header { length, client } => (length, Some(client)),
                // Everything that has arrived belongs to the header.
                ParsedProxyHeader::Incomplete if read + more < PROXY_HEADER_BYTES_MAX => (read + more, None),
                ParsedProxyHeader::Incomplete | ParsedProxyHeader::Other => {
                    return Err(TransportHandshakeError::NoProxyHeader(peer.ip()));
                }
            };
            stream.read_exact(&mut header[read..length]).await.map_err(TransportHandshakeError::Proxy)?;
            read = length;
            if let Some(client) = client {
                return Ok(Some(TcpTransport::new(stream, client.unwrap_or(peer))));
            }
        }
    }
}

/// Returns whether the first bytes are those of a header. In all protocols the client sends first.
async fn starts_with_proxy_header(stream: &mut SocketStream) -> io::Result<bool> {
    let mut first = [0; 16];
    let count = stream.peek(&mut first).await?;
    let first = first.get(..count).unwrap_or_default();
    // If fewer bytes have arrived, one is enough: no other protocol begins with it.
    Ok(PROXY_HEADER_SIGNATURES.iter().any(|beginning| match first.len() < beginning.len() {
        true => !first.is_empty() && beginning.starts_with(first),
        false => first.starts_with(beginning),
    }))
}

#[derive(Debug, PartialEq, Eq)]
enum ParsedProxyHeader {
    /// A header with its length in bytes and the client that it names. A proxy that connects for itself names none, as
    /// for a health check.
    Header { length: usize, client: Option<SocketAddr> },
    /// The bytes may become a header.
    Incomplete,
    /// The bytes are not a header.
    Other,
}

fn parse(bytes: &[u8]) -> ParsedProxyHeader {
    let begins_well = PROXY_HEADER_SIGNATURES
        .iter()
        .any(|beginning| beginning.iter().zip(bytes).all(|(expected, byte)| expected == byte));
    if !begins_well {
        return ParsedProxyHeader::Other;
    }
    let config = ParseConfig { include_tlvs: false, ..ParseConfig::default() };
    match ProxyHeader::parse(bytes, config) {
        Ok((header, length)) => ParsedProxyHeader::Header {
            length,
            client: header.proxied_address().map(|address| address.source),
        },
        Err(proxy_header::Error::BufferTooShort) if !is_proxy_header_complete(bytes) => {
            ParsedProxyHeader::Incomplete
        }
        Err(_) => ParsedProxyHeader::Other,
    }
}

/// Returns whether the header is complete, so that missing parts will not follow.
fn is_proxy_header_complete(bytes: &[u8]) -> bool {
    match bytes {
        [b'P', ..] => bytes.contains(&b'\n'),
        [_, _, _, _, _, _, _, _, _, _, _, _, _, _, high, low, body @ ..] => {
            body.len() >= usize::from(u16::from_be_bytes([*high, *low]))
        }
        _ => false,
    }
}

/// Parses a header of the PROXY protocol. A complete one is no longer than the input.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    if let ParsedProxyHeader::Header { length, .. } = parse(data) {
        assert!(length <= data.len());
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proxy_header::ProxiedAddress;

    use super::*;

    fn v1(text: &str) -> ParsedProxyHeader {
        parse(text.as_bytes())
    }

    /// Returns a header of version 2.
    fn v2(command: u8, family: u8, body: &[u8]) -> Vec<u8> {
        let length = u16::try_from(body.len()).unwrap().to_be_bytes();
        [PROXY_HEADER_SIGNATURES[1], &[command, family], &length, body].concat()
    }

    #[test]
    fn headers_of_both_versions_name_the_client() {
        let client = "192.0.2.7:5000".parse().unwrap();
        let text = "PROXY TCP4 192.0.2.7 192.0.2.1 5000 1883\r\n";
        assert_eq!(
            v1(&format!("{text}rest")),
            ParsedProxyHeader::Header { length: text.len(), client: Some(client) }
        );
        let body = [192, 0, 2, 7, 192, 0, 2, 1, 0x13, 0x88, 0x07, 0x5b];
        let bytes = v2(0x21, 0x11, &body);
        assert_eq!(parse(&bytes), ParsedProxyHeader::Header { length: bytes.len(), client: Some(client) });
        let six = "[2001:db8::1]:5000".parse().unwrap();
        let text = "PROXY TCP6 2001:db8::1 ::1 5000 1883\r\n";
        assert_eq!(v1(text), ParsedProxyHeader::Header { length: text.len(), client: Some(six) });
    }

    #[test]
    fn other_fields_of_a_proxy_header_are_skipped() {
        let client = "192.0.2.7:5000".parse().unwrap();
        let extra = [0xE0, 0, 3, b'a', b'b', b'c', 0x04, 0, 1, 0];
        let body = [&[192, 0, 2, 7, 192, 0, 2, 1, 0x13, 0x88, 0x07, 0x5b][..], &extra].concat();
        let bytes = v2(0x21, 0x11, &body);
        assert_eq!(parse(&bytes), ParsedProxyHeader::Header { length: bytes.len(), client: Some(client) });
    }

    #[test]
    fn a_proxy_may_connect_for_itself() {
        let local = v2(0x20, 0, &[]);
        assert_eq!(parse(&local), ParsedProxyHeader::Header { length: 16, client: None });
        let with_addresses = v2(0x20, 0x11, &[9; 12]);
        assert_eq!(parse(&with_addresses), ParsedProxyHeader::Header { length: 28, client: None });
        assert_eq!(v1("PROXY UNKNOWN\r\n"), ParsedProxyHeader::Header { length: 15, client: None });
    }

    #[test]
    fn a_wrong_proxy_header_is_refused_at_its_first_wrong_byte() {
        for other in
            ["\x10", "\x16\x03\x01", "GET / HTTP/1.1", "PROXIES", "\r\n\r\nx", "PROXY TCP9 a b c d\r\n"]
        {
            assert_eq!(v1(other), ParsedProxyHeader::Other, "{other:?}");
        }
        assert_eq!(parse(&v2(0x21, 0x11, &[1; 11])), ParsedProxyHeader::Other, "too short for its addresses");
        assert_eq!(
            parse(&v2(0x31, 0x11, &[1; 12])),
            ParsedProxyHeader::Other,
            "a version that does not exist"
        );
        assert_eq!(
            v1(&format!("PROXY TCP4 {}", "1".repeat(120))),
            ParsedProxyHeader::Other,
            "a line without end"
        );
    }

    #[test]
    fn mapped_ipv4_addresses_match_ipv4_networks() {
        let proxies = TrustedProxies::new(vec!["10.0.0.0/8".parse().unwrap(), "fd00::/8".parse().unwrap()]);
        for (address, trusted) in [
            ("10.1.2.3", true),
            ("::ffff:10.1.2.3", true),
            ("11.0.0.1", false),
            ("fd12::1", true),
            ("fe80::1", false),
        ] {
            assert_eq!(proxies.trusts(address.parse().unwrap()), trusted, "{address}");
        }
    }

    proptest! {
        /// Any header that is cut anywhere is incomplete until all of it is there. Then its length does not depend on
        /// the bytes after it.
        #[test]
        fn a_header_may_come_in_pieces(
            client: (u32, u16), server: (u32, u16), text: bool, cut in 0_usize..100, rest in prop::collection::vec(any::<u8>(), 0..9),
        ) {
            let [client, server] = [client, server].map(|(ip, port)| SocketAddr::from((ip.to_be_bytes(), port)));
            let header = ProxyHeader::with_address(ProxiedAddress::stream(client, server));
            let mut bytes = Vec::new();
            if text { header.encode_v1(&mut bytes) } else { header.encode_v2(&mut bytes) }.unwrap();
            let length = bytes.len();
            prop_assert_eq!(parse(&bytes[..cut % length]), ParsedProxyHeader::Incomplete);
            bytes.extend(rest);
            prop_assert_eq!(parse(&bytes), ParsedProxyHeader::Header { length, client: Some(client) });
        }

        /// No bytes cause a panic or are read beyond their end.
        #[test]
        fn any_bytes_are_handled(beginning in 0_usize..3, bytes in prop::collection::vec(any::<u8>(), 0..200)) {
            let bytes = [PROXY_HEADER_SIGNATURES.get(beginning).copied().unwrap_or_default(), &bytes].concat();
            if let ParsedProxyHeader::Header { length, .. } = parse(&bytes) {
                prop_assert!(length <= bytes.len());
            }
        }
    }
}
