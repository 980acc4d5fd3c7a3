//! Announces and finds services on the local network, by multicast DNS (RFC 6762 and 6763).

use std::collections::VecDeque;
use std::future::pending;
use std::io;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use mdns_sd::{Receiver, ResolvedService, ServiceDaemon, ServiceEvent, ServiceInfo};
use tokio::time::sleep_until;

use super::{clock, current_simulated_machine};

/// The most services that are remembered. A further one replaces the oldest.
const MDNS_FOUND_SERVICES_MAX: usize = 1024;
/// For this long after a change of the interfaces, the daemon reads them every second. It cannot be told to read them once.
const MDNS_INTERFACE_POLLING_WINDOW: Duration = Duration::from_secs(3);
/// The time between two exchanges of services on a simulated network.
const SIMULATED_MDNS_EXCHANGE_EVERY: Duration = Duration::from_millis(500);

/// An instance of a service. Anybody on the network can make one up.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MdnsService {
    /// The type, such as `_mqtt._tcp.local.`.
    pub kind: String,
    /// The name of the instance, which is also that of its host in `local.`.
    pub instance: String,
    /// The addresses of its host.
    pub addresses: Vec<IpAddr>,
    /// Its port.
    pub port: u16,
    /// The keys and values of its TXT record.
    pub text: Vec<(String, String)>,
    /// The seconds for which other hosts cache its records, instead of the defaults of RFC 6762, 10.
    pub ttl: Option<u32>,
}

/// A responder and browser. It withdraws its services when it is dropped.
pub struct Mdns {
    own: Vec<MdnsService>,
    /// `None` on a simulated machine.
    daemon: Option<ServiceDaemon>,
    events: Option<Receiver<ServiceEvent>>,
    /// The newest comes first.
    found: VecDeque<MdnsService>,
    /// The interfaces on which the services are announced.
    interfaces: Vec<Option<u32>>,
    /// When the daemon stops reading the interfaces.
    follows_until: Option<Instant>,
    next_exchange: Instant,
}

impl Mdns {
    /// Begins to announce services.
    pub fn start(own: Vec<MdnsService>) -> io::Result<Mdns> {
        let interfaces = interfaces_of(&own);
        let daemon = current_simulated_machine()
            .is_none()
            .then(ServiceDaemon::new)
            .transpose()
            .map_err(io::Error::other)?;
        let mdns = Mdns {
            own,
            daemon,
            events: None,
            found: VecDeque::new(),
            interfaces,
            follows_until: None,
            next_exchange: clock::now(),
        };
        let Some(daemon) = &mdns.daemon else { return Ok(mdns) };
        mdns.read_interfaces_every(0);
        for service in &mdns.own {
            to_mdns_service_info(service).and_then(|info| daemon.register(info)).map_err(io::Error::other)?;
        }
        Ok(mdns)
    }

    /// Asks for the instances of a type now, and then at intervals that double from a second to an hour (RFC 6762, 5.2).
    /// A query lists the known instances, and these do not answer (7.1).
    pub fn ask(&mut self, kind: &str) -> io::Result<()> {
        self.events = self.daemon.as_ref().map(|it| it.browse(kind)).transpose().map_err(io::Error::other)?;
        Ok(())
    }

    /// Returns whether the queries go on. The daemon ends them if answers come faster than they are read.
    pub fn is_browsing(&self) -> bool {
        self.daemon.is_none() || self.events.is_some()
    }

    /// Returns whether an interface of the services has gone up or down. The daemon announces them only at its start.
    pub fn needs_restart(&self) -> bool {
        interfaces_of(&self.own) != self.interfaces
    }

    /// Has the daemon follow a change of the machine's interfaces.
    pub fn follow_interfaces(&mut self) {
        if self.follows_until.replace(clock::now() + MDNS_INTERFACE_POLLING_WINDOW).is_none() {
            self.read_interfaces_every(1);
        }
    }

    /// Returns the services that have answered and were not withdrawn, the newest first.
    pub fn found(&self) -> impl Iterator<Item = &MdnsService> {
        self.found.iter()
    }

    /// Waits until [`Mdns::found`] or [`Mdns::is_browsing`] may have changed. Cancelling loses no change.
    pub async fn changed(&mut self) {
        if let Some(machine) = current_simulated_machine() {
            loop {
                sleep_until(clock::timer(self.next_exchange)).await;
                self.next_exchange = clock::now() + SIMULATED_MDNS_EXCHANGE_EVERY;
                let heard = machine.exchange_services(&self.own);
                if self.found != heard {
                    self.found = heard.into();
                    return;
                }
            }
        }
        let events = self.events.clone();
        let next = async {
            match &events {
                Some(events) => {
                    events.recv_async().await.map(|first| [first].into_iter().chain(events.try_iter()))
                }
                None => pending().await,
            }
        };
        let settled = sleep_until(clock::timer(self.follows_until.unwrap_or_else(clock::now)));
        tokio::select! {
            next = next => match next {
                Ok(events) => events.take(MDNS_FOUND_SERVICES_MAX).for_each(|event| self.handle_event(event)),
                Err(_) => self.events = None,
            },
            () = settled, if self.follows_until.is_some() => {
                self.follows_until = None;
                self.read_interfaces_every(0);
            }
        }
    }

    fn handle_event(&mut self, event: ServiceEvent) {
        match event {
            ServiceEvent::ServiceResolved(resolved) => {
                let service = service_of(&resolved);
                match self.found.iter_mut().find(|it| it.instance == service.instance) {
                    Some(known) => *known = service,
                    None => self.found.push_front(service),
                }
                self.found.truncate(MDNS_FOUND_SERVICES_MAX);
            }
            ServiceEvent::ServiceRemoved(_, name) => self.found.retain(|it| it.instance != name),
            _ => {}
        }
    }

    /// Sets how often the daemon reads the interfaces. With 0, it never does.
    fn read_interfaces_every(&self, seconds: u32) {
        if let Some(Err(error)) = self.daemon.as_ref().map(|it| it.set_ip_check_interval(seconds)) {
            tracing::debug!(%error, "mDNS takes no command");
        }
    }
}

impl Drop for Mdns {
    fn drop(&mut self) {
        if let Some(Err(error)) = self.daemon.as_ref().map(ServiceDaemon::shutdown) {
            tracing::debug!(%error, "mDNS has ended already");
        }
    }
}

/// Returns the indexes of the interfaces that are up and have an address of these services.
fn interfaces_of(services: &[MdnsService]) -> Vec<Option<u32>> {
    let all = current_simulated_machine()
        .is_none()
        .then(if_addrs::get_if_addrs)
        .and_then(Result::ok)
        .unwrap_or_default();
    let is_used = |ip| services.iter().any(|service| service.addresses.contains(&ip));
    all.iter().filter(|it| it.is_oper_up() && is_used(it.ip())).map(|it| it.index).collect()
}

fn to_mdns_service_info(
    MdnsService { kind, instance, addresses, port, text, ttl }: &MdnsService,
) -> mdns_sd::Result<ServiceInfo> {
    let mut info =
        ServiceInfo::new(kind, instance, &format!("{instance}.local."), &addresses[..], *port, &text[..])?;
    if let Some(ttl) = *ttl {
        info.set_host_ttl(ttl)?;
        info.set_other_ttl(ttl)?;
    }
    Ok(info)
}

fn service_of(resolved: &ResolvedService) -> MdnsService {
    let mut addresses: Vec<_> = resolved.addresses.iter().map(|it| it.to_ip_addr()).collect();
    addresses.sort_unstable();
    MdnsService {
        kind: resolved.ty_domain.clone(),
        instance: resolved.fullname.clone(),
        addresses,
        port: resolved.port,
        ttl: None,
        text: resolved
            .txt_properties
            .iter()
            .map(|it| (it.key().to_owned(), it.val_str().to_owned()))
            .collect(),
    }
}
