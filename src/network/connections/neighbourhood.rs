//! Watches the addresses of the machine, and announces and finds nodes by mDNS.

use std::collections::BTreeSet;
use std::future::pending;
use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_machine::clock;
use rumormq_machine::log_throttle::LogThrottle;
use rumormq_machine::mdns::{Mdns, MdnsService};
use rumormq_machine::socket::{self, InterfaceWatch};
use tokio::sync::watch;
use tokio::time::{sleep, sleep_until};

use crate::addresses::{MDNS_NODE_SERVICE_TYPE, MdnsNodeBeacon, MdnsSearch, listening_at, mqtt_service};
use crate::local_node::LocalNode;

/// How long to wait for further network events before handling them. Replacing one address causes several.
const NETWORK_EVENT_DEBOUNCE: Duration = Duration::from_millis(200);
/// The pause after an error of the system.
const NETWORK_WATCH_RETRY_AFTER: Duration = Duration::from_secs(5);

/// The node's view of its local network.
pub struct LocalNetworkView {
    local: Arc<dyn LocalNode>,
    changes: watch::Receiver<()>,
    interfaces: InterfaceWatch,
    /// The addresses of the machine, unless they have to be read again.
    machine: Option<Vec<IpAddr>>,
    /// The responder, with the services that it announces.
    mdns: Option<(Mdns, Vec<MdnsService>)>,
    search: MdnsSearch,
    /// When to poll even without an event.
    deadline: Option<Instant>,
    warnings: LogThrottle<600>,
}

impl LocalNetworkView {
    /// Announces the node's addresses and begins to watch them. Returns `None` if they are fixed and mDNS is not used.
    pub fn start(local: Arc<dyn LocalNode>) -> Option<LocalNetworkView> {
        let addressing = &local.context.config.addressing;
        (addressing.announces || addressing.discovers || addressing.mqtt_service.is_some()).then_some(())?;
        let mut this = LocalNetworkView {
            changes: local.context.changes.subscribe(),
            local,
            interfaces: InterfaceWatch::start(),
            machine: None,
            mdns: None,
            search: MdnsSearch::default(),
            deadline: None,
            warnings: LogThrottle::default(),
        };
        this.poll(clock::now());
        Some(this)
    }

    /// Follows the interfaces, the answers by mDNS and the members, until the task is dropped.
    pub async fn run(mut self) {
        let discovers = self.local.context.config.addressing.discovers;
        loop {
            let answers = async {
                match &mut self.mdns {
                    Some((mdns, _)) => mdns.changed().await,
                    None => pending().await,
                }
            };
            tokio::select! {
                () = self.interfaces.changed(self.machine.as_deref().unwrap_or_default()) => {
                    self.machine = None;
                    self.mdns.iter_mut().for_each(|(mdns, _)| mdns.follow_interfaces());
                }
                () = answers => {}
                Ok(()) = self.changes.changed(), if discovers => {}
                () = sleep_until(clock::timer(self.deadline.unwrap_or_else(clock::now))), if self.deadline.is_some() => {}
            }
            sleep(NETWORK_EVENT_DEBOUNCE).await;
            self.changes.mark_unchanged();
            self.poll(clock::now());
        }
    }

    fn poll(&mut self, now: Instant) {
        if self.machine.is_none() {
            self.mdns.take_if(|(mdns, _)| mdns.needs_restart());
        }
        let polled = self.machine.take().map_or_else(socket::own_addresses, Ok).and_then(|machine| {
            self.announce(&machine, now);
            let polled = self.poll_mdns(&machine, now);
            self.machine = Some(machine);
            polled
        });
        self.deadline =
            if polled.is_ok() { self.search.poll_timeout() } else { Some(now + NETWORK_WATCH_RETRY_AFTER) };
        if let Err(error) = polled
            && self.warnings.admit(now).is_some()
        {
            tracing::warn!(%error, "the node cannot follow changes of addresses: allow it netlink sockets, and UDP port 5353 for mDNS");
        }
    }

    fn announce(&self, machine: &[IpAddr], now: Instant) {
        let transport = &self.local.transport;
        if transport.locator.handle_local_addresses(machine, now) {
            tracing::info!(addresses = ?machine, "the node announces its addresses");
            transport.locator.published_keys().for_each(|(key, value)| transport.announce(&key, value));
        }
    }

    fn poll_mdns(&mut self, machine: &[IpAddr], now: Instant) -> io::Result<()> {
        let (context, transport) = (&self.local.context, &self.local.transport);
        let (addressing, me) = (&context.config.addressing, context.name_of_node());
        let beacon = addressing
            .discovers
            .then(|| MdnsNodeBeacon::new(me.clone(), context.site().name(), &transport.credentials().psks));
        let for_nodes = beacon.as_ref().and_then(|it| it.service(&listening_at(addressing.bound, machine)));
        let for_devices =
            addressing.mqtt_service.and_then(|bound| mqtt_service(me, &listening_at(bound, machine)));
        let services: Vec<_> = for_nodes.into_iter().chain(for_devices).collect();
        self.mdns.take_if(|(_, announced)| *announced != services);
        if self.mdns.is_none() {
            self.search = MdnsSearch::default();
        }
        if self.mdns.is_none() && !services.is_empty() {
            self.mdns = Some((Mdns::start(services.clone())?, services));
        }
        let Some(((mdns, _), beacon)) = self.mdns.as_mut().zip(beacon) else { return Ok(()) };
        let found = beacon.members(mdns.found());
        if transport.locator.book().handle_mdns_results(found, now) {
            context.changes.note();
        }
        let missing = context
            .peers
            .all()
            .into_iter()
            .filter(|it| !it.is_far() && !it.is_reachable() && it.name() != me);
        if self.search.poll_restart(
            missing.map(|it| it.name().clone()).collect::<BTreeSet<_>>(),
            mdns.is_browsing(),
            now,
        ) {
            mdns.ask(MDNS_NODE_SERVICE_TYPE)?;
        }
        Ok(())
    }
}
