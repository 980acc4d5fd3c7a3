//! Keeps ports for servers that start more than once.
//!
//! The system gives ports to everything that asks for any. While a server is away, its port would go to whatever asks
//! next, which is often a node of another test.

use std::io;
use std::net::{IpAddr, SocketAddr, UdpSocket};

use socket2::{Domain, Socket, Type};

/// A port that the system gives to nobody who asks for any. Servers can listen on it all the same, one after the other.
#[derive(Debug)]
pub struct KeptPort {
    socket: Socket,
}

impl KeptPort {
    /// Takes a port of this address that is free for TCP and for UDP.
    #[track_caller]
    pub fn new(ip: IpAddr) -> KeptPort {
        loop {
            let port = KeptPort::take(ip).expect("a free port");
            if UdpSocket::bind(port.address()).is_ok() {
                return port;
            }
        }
    }

    /// Binds a socket, but does not listen with it: others that allow reuse can listen at its address then.
    fn take(ip: IpAddr) -> io::Result<KeptPort> {
        let any = SocketAddr::new(ip, 0);
        let socket = Socket::new(Domain::for_address(any), Type::STREAM, None)?;
        socket.set_reuse_address(true)?;
        socket.bind(&any.into())?;
        Ok(KeptPort { socket })
    }

    /// Returns the address with the port.
    pub fn address(&self) -> SocketAddr {
        let address = self.socket.local_addr().expect("a bound socket");
        address.as_socket().expect("a socket of the internet")
    }
}
