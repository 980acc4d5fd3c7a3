//! A broker inside the test process, on a free port. The test controls its clock for wills and sessions.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use rumormq::broker::{Broker, Extras, Limits};
use rumormq::codec::packet::Connect;
use rumormq::net::{ConnectionAdmission, Listener, ListenerTransportProtocol, TrustedProxies};
use rumormq_access::{AccessConfig, AccessControl};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::runtime::Runtime;

use super::client::{Client, PATIENCE, V311, connect};

pub struct Node {
    pub broker: Arc<Broker>,
    pub address: SocketAddr,
    admission: Arc<ConnectionAdmission>,
}

/// Number of panics in the brokers' threads. Nothing that a client sends may cause one.
static PANICS: AtomicUsize = AtomicUsize::new(0);

const THREAD_NAME: &str = "broker";

pub fn runtime() -> &'static Runtime {
    static RUNTIME: OnceLock<Runtime> = OnceLock::new();
    RUNTIME.get_or_init(|| {
        // This process has both ends of all tests' connections, which exceed a user's usual soft limit of 1,024 files.
        let limit = getrlimit(Resource::Nofile);
        setrlimit(Resource::Nofile, Rlimit { current: limit.maximum, ..limit })
            .expect("within the hard limit");
        let report = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            if std::thread::current().name() == Some(THREAD_NAME) {
                PANICS.fetch_add(1, Ordering::Relaxed);
            }
            report(panic);
        }));
        tokio::runtime::Builder::new_multi_thread()
            .worker_threads(2)
            .thread_name(THREAD_NAME)
            .enable_all()
            .build()
            .expect("threads")
    })
}

fn listen(protocol: ListenerTransportProtocol, admission: &Arc<ConnectionAdmission>) -> SocketAddr {
    let _guard = runtime().enter();
    let any_port = "127.0.0.1:0".parse().expect("an address");
    let name = match protocol {
        ListenerTransportProtocol::Mqtt => "mqtt",
        ListenerTransportProtocol::Mqtts(_) => "mqtts",
        ListenerTransportProtocol::Ws(_) => "ws",
        ListenerTransportProtocol::Wss(..) => "wss",
    };
    let listener = Listener::bind(name.into(), any_port, protocol).expect("a free port");
    let address = listener.address();
    runtime().spawn(listener.run(admission.clone()));
    address
}

impl Node {
    pub fn start() -> Node {
        Node::with(Limits::default())
    }

    pub fn with(limits: Limits) -> Node {
        Node::with_broker(Broker::new(limits), TrustedProxies::default())
    }

    pub fn with_extras(limits: Limits, extras: Extras) -> Node {
        Node::with_broker(Broker::with_extras(limits, extras), TrustedProxies::default())
    }

    pub fn with_access(limits: Limits, access: AccessConfig) -> Node {
        Node::with_broker(
            Broker::with_access(limits, Extras::default(), AccessControl::new(access)),
            TrustedProxies::default(),
        )
    }

    /// Starts a node that trusts clients in these networks as proxies, and accepts anonymous clients from them.
    pub fn behind(proxies: &[&str], limits: Limits) -> Node {
        let networks = proxies.iter().map(|network| network.parse().expect("a network")).collect();
        let access = AccessControl::new(AccessConfig { allow_anonymous: true, ..AccessConfig::default() });
        Node::with_broker(
            Broker::with_access(limits, Extras::default(), access),
            TrustedProxies::new(networks),
        )
    }

    fn with_broker(broker: Broker, proxies: TrustedProxies) -> Node {
        let broker = Arc::new(broker);
        let admission = ConnectionAdmission::new(broker.clone(), proxies);
        Node { broker, address: listen(ListenerTransportProtocol::Mqtt, &admission), admission }
    }

    /// Opens another listener, for clients that use `protocol`.
    pub fn listens(&self, protocol: ListenerTransportProtocol) -> SocketAddr {
        listen(protocol, &self.admission)
    }

    /// Connects a 5.0 client whose session ends with its connection.
    #[track_caller]
    pub fn connect(&self, client_id: &str) -> Client {
        Client::connect(self.address, connect(client_id))
    }

    /// Connects a 3.1.1 client whose session ends with its connection.
    #[track_caller]
    pub fn connect_v311(&self, client_id: &str) -> Client {
        Client::connect(self.address, Connect { version: V311, ..connect(client_id) })
    }

    #[track_caller]
    pub fn connect_with(&self, connect: Connect<'_>) -> Client {
        Client::connect(self.address, connect)
    }

    /// Sends a CONNECT. The test checks the answer.
    pub fn start_connect(&self, connect: Connect<'_>) -> Client {
        Client::start(self.address, connect)
    }

    /// Does the work that is due after this time.
    pub fn after(&self, time: Duration) {
        self.broker.handle_tick(Instant::now() + time);
    }

    /// Waits until other threads have caused this condition.
    #[track_caller]
    pub fn awaits(&self, what: &str, condition: impl Fn() -> bool) {
        let deadline = Instant::now() + PATIENCE;
        while !condition() {
            assert!(Instant::now() < deadline, "waited in vain for {what}");
            std::thread::sleep(Duration::from_millis(5));
        }
    }

    pub fn after_secs(&self, secs: u64) {
        self.after(Duration::from_secs(secs));
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        if !std::thread::panicking() {
            assert_eq!(PANICS.load(Ordering::Relaxed), 0, "panics in broker threads, reported above");
        }
    }
}
