//! Asks Linux's `sock_diag` about one TCP socket. The kernel finds it in a hash table, so other sockets cost nothing.

use std::io::Read;
use std::net::{IpAddr, SocketAddr};

use socket2::{Domain, Protocol, Socket, Type};

/// `AF_NETLINK` and `NETLINK_SOCK_DIAG`.
const NETLINK_SOCK_DIAG: (i32, i32) = (16, 4);
/// The type of the request, and of an answer that is no error.
const SOCK_DIAG_BY_FAMILY: u16 = 20;
/// The size of `nlmsghdr`.
const NETLINK_HEADER_BYTES: usize = 16;
/// The size of `inet_diag_msg`.
pub(super) const INET_DIAG_MESSAGE_BYTES: usize = 72;

/// Returns the `inet_diag_msg` of the socket that connects `local` to `remote`, followed by attributes with its `tcp_info`.
/// Returns `None` if there is no such socket, and also if the system does not tell.
pub(super) fn describe_tcp_socket(local: SocketAddr, remote: SocketAddr) -> Option<Vec<u8>> {
    let (family, protocol) = NETLINK_SOCK_DIAG;
    let diag = Socket::new(Domain::from(family), Type::DGRAM, Some(Protocol::from(protocol))).ok()?;
    diag.set_nonblocking(true).and_then(|()| diag.send(&request(local, remote))).ok()?;
    let mut answer = [0; 2048];
    let length = (&diag).read(&mut answer).ok()?;
    let (header, message) = answer[..length].split_at_checked(NETLINK_HEADER_BYTES)?;
    let is_message =
        header[4..6] == SOCK_DIAG_BY_FAMILY.to_ne_bytes() && message.len() >= INET_DIAG_MESSAGE_BYTES;
    // Without such a connection, the kernel describes a socket that listens on `local`. That has no remote port.
    (is_message && message[6..8] == remote.port().to_be_bytes()).then(|| message.to_vec())
}

/// Returns a `nlmsghdr` and an `inet_diag_req_v2`.
fn request(local: SocketAddr, remote: SocketAddr) -> Vec<u8> {
    let address = |address: SocketAddr| match address.ip() {
        IpAddr::V4(ip) => [&ip.octets()[..], &[0; 12]].concat(),
        IpAddr::V6(ip) => ip.octets().to_vec(),
    };
    let head =
        [&72u32.to_ne_bytes()[..], &SOCK_DIAG_BY_FAMILY.to_ne_bytes(), &1u16.to_ne_bytes(), &[0; 8]].concat();
    let what = [if local.is_ipv4() { 2 } else { 10 }, 6, 2, 0, 0xff, 0xff, 0xff, 0xff];
    let ports = [local.port().to_be_bytes(), remote.port().to_be_bytes()].concat();
    [&head[..], &what, &ports, &address(local), &address(remote), &[0; 4], &[0xff; 8]].concat()
}
