//! Finds the process that has a connection, from the information in `/proc`.

use std::fs;
use std::net::SocketAddr;

/// A socket, as named by a link in a process's list of open files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SocketInode(String);

/// Number of attempts. If the list of sockets changes while it is read, unrelated sockets may be missing.
const SOCKET_LOOKUP_ATTEMPTS: usize = 10;

/// Returns the IPv4 TCP socket on this machine that connects one address to another.
pub(super) fn socket_of(local: SocketAddr, remote: SocketAddr) -> Option<SocketInode> {
    (0..SOCKET_LOOKUP_ATTEMPTS)
        .find_map(|_| find_socket_inode(&fs::read_to_string("/proc/net/tcp").ok()?, local, remote))
}

/// Returns whether a process has the socket open.
pub(super) fn process_has_socket(process: u32, socket: &SocketInode) -> bool {
    let Ok(files) = fs::read_dir(format!("/proc/{process}/fd")) else { return false };
    let is_it = |file: fs::DirEntry| {
        fs::read_link(file.path()).is_ok_and(|target| target.as_os_str() == socket.0.as_str())
    };
    files.flatten().any(is_it)
}

/// Finds a socket in `table`. It has a line for each socket, with the columns `number: local remote state queues timer
/// retransmits user timeout inode`. Closed sockets stay for a while, without an inode.
fn find_socket_inode(table: &str, local: SocketAddr, remote: SocketAddr) -> Option<SocketInode> {
    let (local, remote) = (proc_net_hex_address(local)?, proc_net_hex_address(remote)?);
    table.lines().find_map(|line| {
        let row: Vec<&str> = line.split_whitespace().collect();
        let is_it = row.get(1) == Some(&local.as_str()) && row.get(2) == Some(&remote.as_str());
        let inode = row.get(9).filter(|inode| is_it && **inode != "0")?;
        Some(SocketInode(format!("socket:[{inode}]")))
    })
}

/// Returns an address in the format of the table. Its address has the machine's byte order, its port has not.
fn proc_net_hex_address(address: SocketAddr) -> Option<String> {
    let SocketAddr::V4(address) = address else { return None };
    Some(format!("{:08X}:{:04X}", u32::from_ne_bytes(address.ip().octets()), address.port()))
}

#[cfg(test)]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[test]
    fn a_connection_belongs_to_its_process() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let stream = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let (one, other) = (stream.local_addr().unwrap(), listener.local_addr().unwrap());
        let socket = socket_of(one, other).unwrap();
        assert!(process_has_socket(std::process::id(), &socket));
        assert!(!process_has_socket(1, &socket) && !process_has_socket(u32::MAX, &socket));
        let (accepted, _) = listener.accept().unwrap();
        assert_ne!(socket_of(other, one).unwrap(), socket);
        drop(accepted);
        drop(stream);
        assert!(!process_has_socket(std::process::id(), &socket));
        assert_eq!(socket_of(one, one), None);
        assert_eq!(socket_of("[::1]:1".parse().unwrap(), other), None);
    }
}
