//! A network link between a bridge and a broker, which a test can cut.

use std::io::{Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::atomic::Ordering::SeqCst;
use std::sync::atomic::{AtomicBool, AtomicUsize};
use std::sync::{Arc, Mutex};

use rumormq::codec;
use rumormq::codec::packet::{Packet, ProtocolVersion};

/// Decides whether the network link hangs up on a packet of the bridge. It also gets the bytes of the connection so
/// far.
type Rule = Box<dyn FnMut(&Packet<'_>, usize) -> bool + Send>;

/// A proxy on loopback.
pub struct Line {
    pub address: SocketAddr,
    shared: Arc<Shared>,
}

struct Shared {
    rule: Mutex<Rule>,
    open: Mutex<Vec<TcpStream>>,
    hang_ups: AtomicUsize,
    has_ended: AtomicBool,
}

impl Line {
    pub fn to(broker: SocketAddr) -> Line {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let address = listener.local_addr().expect("bound");
        let shared = Arc::new(Shared {
            rule: Mutex::new(Box::new(|_, _| false)),
            open: Mutex::default(),
            hang_ups: AtomicUsize::new(0),
            has_ended: AtomicBool::new(false),
        });
        let line = Line { address, shared: shared.clone() };
        std::thread::spawn(move || {
            for near in listener.incoming().flatten().take_while(|_| !shared.has_ended.load(SeqCst)) {
                let Ok(far) = TcpStream::connect(broker) else { continue };
                let shared = shared.clone();
                std::thread::spawn(move || shared.carry(near, far));
            }
        });
        line
    }

    /// Hangs up on the packets for which `rule` returns `true`, from now on.
    pub fn hangs_up_on(&self, rule: impl FnMut(&Packet<'_>, usize) -> bool + Send + 'static) {
        *self.shared.rule.lock().expect("no panic") = Box::new(rule);
    }

    /// Ends all connections, and lets no new one through.
    pub fn cut(&self) {
        self.hangs_up_on(|_, _| true);
        self.shared
            .open
            .lock()
            .expect("no panic")
            .drain(..)
            .for_each(|open| drop(open.shutdown(Shutdown::Both)));
    }

    pub fn heal(&self) {
        self.hangs_up_on(|_, _| false);
    }

    pub fn hang_ups(&self) -> usize {
        self.shared.hang_ups.load(SeqCst)
    }
}

impl Drop for Line {
    fn drop(&mut self) {
        self.cut();
        self.shared.has_ended.store(true, SeqCst);
        let _ = TcpStream::connect(self.address);
    }
}

impl Shared {
    fn carry(&self, mut near: TcpStream, mut far: TcpStream) {
        let copy = |stream: &TcpStream| stream.try_clone().expect("a file descriptor");
        let _ = (near.set_nodelay(true), far.set_nodelay(true));
        self.open.lock().expect("no panic").push(copy(&near));
        let (mut from, mut to) = (copy(&far), copy(&near));
        std::thread::spawn(move || {
            let _ = std::io::copy(&mut from, &mut to);
            let _ = to.shutdown(Shutdown::Both);
        });
        let (mut input, mut buffer, mut total, mut version) =
            (Vec::new(), [0; 4096], 0, ProtocolVersion::V500);
        'connection: while let Ok(count @ 1..) = near.read(&mut buffer) {
            input.extend_from_slice(&buffer[..count]);
            while let Some(len) =
                codec::frame_len(&input, u32::MAX).expect("MQTT").filter(|len| *len <= input.len())
            {
                let frame: Vec<u8> = input.drain(..len).collect();
                let packet = codec::decode(&frame, version).expect("a valid packet");
                if let Packet::Connect(connect) = &packet {
                    version = connect.version;
                }
                total += len;
                if self.rule.lock().expect("no panic")(&packet, total) {
                    self.hang_ups.fetch_add(1, SeqCst);
                    break 'connection;
                }
                let _ = far.write_all(&frame);
            }
        }
        let _ = (near.shutdown(Shutdown::Both), far.shutdown(Shutdown::Both));
    }
}
