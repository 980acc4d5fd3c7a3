//! Finds the process that has a socket, from the information in `/proc`.

use std::fs;

use rumormq_machine::socket::OpenTcpSocket;

/// Returns whether a process has the socket open.
pub(super) fn process_has_socket(process: u32, socket: &OpenTcpSocket) -> bool {
    let Ok(files) = fs::read_dir(format!("/proc/{process}/fd")) else { return false };
    let name = format!("socket:[{}]", socket.inode);
    files
        .flatten()
        .any(|file| fs::read_link(file.path()).is_ok_and(|target| target.as_os_str() == name.as_str()))
}

#[cfg(test)]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[test]
    fn a_connection_belongs_to_its_process() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let stream = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let socket =
            OpenTcpSocket::find(stream.local_addr().unwrap(), listener.local_addr().unwrap()).unwrap();
        assert!(process_has_socket(std::process::id(), &socket));
        assert!(!process_has_socket(1, &socket) && !process_has_socket(u32::MAX, &socket));
        drop(stream);
        assert!(!process_has_socket(std::process::id(), &socket));
    }
}
