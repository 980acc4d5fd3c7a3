//! Finds the account that owns the other end of a connection on loopback.

use std::fs;
use std::net::{IpAddr, SocketAddr};
use std::sync::LazyLock;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

use super::diagnostics::describe_tcp_socket;
use super::{SocketReader, SocketStream, unmap_ipv4_address};
use crate::spawn_blocking;

/// The number of readings of the tables in `/proc`. While a table changes, a reading may lack unrelated sockets.
const SOCKET_TABLE_READINGS_MAX: usize = 3;

/// Whether `sock_diag` has ever answered. A kernel without it answers as if there were no such socket.
static HAS_SOCK_DIAG: AtomicBool = AtomicBool::new(false);

/// The number that the kernel shows for all accounts that the user namespace of this process does not map, if there are any.
static UNMAPPED_UID: LazyLock<Option<u32>> = LazyLock::new(|| {
    let read = |path| fs::read_to_string(path).unwrap_or_default();
    unmapped_uid(&read("/proc/self/uid_map"), &read("/proc/sys/kernel/overflowuid"))
});

/// A TCP socket that a process has open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OpenTcpSocket {
    /// The account that has created the socket.
    pub uid: u32,
    /// The number by which a process's list of open files names the socket.
    pub inode: u32,
}

impl SocketStream {
    /// Returns whether the other end is an open socket on loopback that belongs to this process's account or to root. The
    /// answer is false whenever the system does not tell, and on a simulated machine.
    pub async fn peer_is_own_account_or_root(&self) -> bool {
        let SocketReader::System(reader) = &self.reader else { return false };
        let (Ok(own), Ok(peer)) = (reader.local_addr(), reader.peer_addr()) else { return false };
        if !unmap_ipv4_address(own).ip().is_loopback() || !unmap_ipv4_address(peer).ip().is_loopback() {
            return false;
        }
        let socket = match HAS_SOCK_DIAG.load(Relaxed) {
            true => OpenTcpSocket::find(peer, own),
            false => spawn_blocking(move || OpenTcpSocket::find(peer, own)).await.ok().flatten(),
        };
        // After a reset, another account may have connected from the same port. This end has no peer then.
        socket.is_some_and(|it| is_own_or_root(it.uid, rustix::process::geteuid().as_raw(), *UNMAPPED_UID))
            && reader.peer_addr().is_ok()
    }
}

impl OpenTcpSocket {
    /// Returns the socket that connects `local` to `remote`. The caller has the other end. On a system without `sock_diag`
    /// this reads the tables of all sockets, which takes long if there are many.
    pub fn find(local: SocketAddr, remote: SocketAddr) -> Option<OpenTcpSocket> {
        let (local, remote) = (unmap_ipv4_address(local), unmap_ipv4_address(remote));
        if !HAS_SOCK_DIAG.load(Relaxed) && describe_tcp_socket(remote, local).is_some() {
            HAS_SOCK_DIAG.store(true, Relaxed);
        }
        let found = match HAS_SOCK_DIAG.load(Relaxed) {
            true => OpenTcpSocket::from_sock_diag(local, remote),
            false => (0..SOCKET_TABLE_READINGS_MAX).find_map(|_| OpenTcpSocket::from_proc(local, remote)),
        };
        // A closed socket stays for a while without an inode, and the kernel may show it as root's.
        found.filter(|socket| socket.inode != 0)
    }

    fn from_sock_diag(local: SocketAddr, remote: SocketAddr) -> Option<OpenTcpSocket> {
        let message = describe_tcp_socket(local, remote)?;
        let field = |at: usize| Some(u32::from_ne_bytes(*message.get(at..)?.first_chunk()?));
        // These are `idiag_uid` and `idiag_inode`.
        Some(OpenTcpSocket { uid: field(64)?, inode: field(68)? })
    }

    /// A table has the columns `number: local remote state queues timer retransmits uid timeout inode`.
    fn from_proc(local: SocketAddr, remote: SocketAddr) -> Option<OpenTcpSocket> {
        let of_row = |row: &str| {
            let mut columns = row.split_whitespace().skip(1);
            if parse_proc_address(columns.next()?)? != local || parse_proc_address(columns.next()?)? != remote
            {
                return None;
            }
            Some(OpenTcpSocket { uid: columns.nth(4)?.parse().ok()?, inode: columns.nth(1)?.parse().ok()? })
        };
        let mut tables =
            ["/proc/net/tcp", "/proc/net/tcp6"].into_iter().filter_map(|it| fs::read_to_string(it).ok());
        tables.find_map(|table| table.lines().find_map(of_row))
    }
}

/// Returns whether the kernel's number for an account can only mean the account `own`, or root.
fn is_own_or_root(uid: u32, own: u32, unmapped: Option<u32>) -> bool {
    (uid == own || uid == 0) && Some(uid) != unmapped
}

/// Returns [`UNMAPPED_UID`] from the texts of `uid_map` and `overflowuid`. Only a map of all accounts leaves none.
fn unmapped_uid(map: &str, overflow: &str) -> Option<u32> {
    let maps_all = map.split_whitespace().eq(["0", "0", "4294967295"]);
    (!maps_all).then(|| overflow.trim().parse().unwrap_or(65534))
}

/// Reads an address of a table in `/proc`. Each four bytes of its IP address are a number in the machine's byte order.
fn parse_proc_address(text: &str) -> Option<SocketAddr> {
    let (ip, port) = text.split_once(':')?;
    let mut bytes = hex::decode(ip).ok()?;
    for word in bytes.as_chunks_mut::<4>().0 {
        *word = u32::from_be_bytes(*word).to_ne_bytes();
    }
    let ip = <[u8; 4]>::try_from(&bytes[..])
        .map(IpAddr::from)
        .or(<[u8; 16]>::try_from(&bytes[..]).map(IpAddr::from));
    Some(unmap_ipv4_address(SocketAddr::new(ip.ok()?, u16::from_str_radix(port, 16).ok()?)))
}

#[cfg(test)]
mod tests {
    use std::net::{Shutdown, TcpListener, TcpStream};

    use super::*;
    use crate::socket::SocketListener;

    #[tokio::test]
    async fn the_peer_counts_while_its_socket_is_open() {
        let has_ipv6 = TcpListener::bind("[::1]:0").is_ok();
        let with_ipv6 =
            [("[::1]:0", "::1"), ("[::ffff:127.0.0.1]:0", "127.0.0.1"), ("127.0.0.1:0", "::ffff:127.0.0.1")];
        for (bound, dialled) in
            with_ipv6.into_iter().filter(|_| has_ipv6).chain([("127.0.0.2:0", "127.0.0.2")])
        {
            let listener = SocketListener::bind(bound.parse().unwrap()).unwrap();
            let peer = TcpStream::connect((dialled, listener.address().port())).unwrap();
            let (stream, _) = listener.accept().await.unwrap();
            let (local, remote) = (peer.local_addr().unwrap(), peer.peer_addr().unwrap());
            let socket = OpenTcpSocket::find(local, remote).expect(dialled);
            assert_eq!(
                OpenTcpSocket::from_proc(unmap_ipv4_address(local), unmap_ipv4_address(remote)),
                Some(socket),
                "{dialled}"
            );
            peer.shutdown(Shutdown::Write).unwrap();
            assert!(stream.peer_is_own_account_or_root().await, "{dialled}");
            drop(peer);
            assert!(!stream.peer_is_own_account_or_root().await, "{dialled}");
        }
    }

    #[test]
    fn a_listener_is_not_taken_for_a_connection() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let remote = "127.0.0.1:9".parse().unwrap();
        assert_eq!(OpenTcpSocket::from_sock_diag(listener.local_addr().unwrap(), remote), None);
    }

    #[test]
    fn an_unmapped_account_is_nobodys_own() {
        let (all, some) =
            (unmapped_uid("  0  0 4294967295\n", "65534\n"), unmapped_uid("0 0 1\n7 7 1\n", "65534\n"));
        assert_eq!([0, 7, 8, 65534].map(|uid| is_own_or_root(uid, 7, some)), [true, true, false, false]);
        assert!(is_own_or_root(65534, 65534, all) && !is_own_or_root(65534, 65534, some));
        assert_eq!(unmapped_uid("", ""), Some(65534));
    }
}
