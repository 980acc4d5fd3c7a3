//! Waits for changes of the machine's network interfaces.

use std::io;
use std::net::IpAddr;
use std::time::{Duration, Instant};

use rustix::net::netlink::SocketAddrNetlink;
use rustix::net::{AddressFamily, SocketFlags, SocketType};
use tokio::net::UdpSocket;
use tokio::time::sleep_until;

use super::own_addresses;
use crate::{clock, current_simulated_machine};

/// `RTMGRP_LINK`, `RTMGRP_IPV4_IFADDR` and `RTMGRP_IPV6_IFADDR`.
const NETLINK_INTERFACE_GROUPS: u32 = 0x1 | 0x10 | 0x100;
/// The time between two comparisons on a machine without notifications.
const INTERFACE_POLL_EVERY: Duration = Duration::from_millis(500);

/// A subscription to changes of interfaces and their addresses. Create it before reading the addresses.
pub struct InterfaceWatch {
    /// `None` on a simulated machine, and in a sandbox that refuses the subscription.
    netlink: Option<UdpSocket>,
    compared: Instant,
}

impl InterfaceWatch {
    /// Subscribes to the kernel's notifications, if it can.
    pub fn start() -> InterfaceWatch {
        let netlink = current_simulated_machine().is_none().then(subscribe).and_then(|subscribed| {
            subscribed.inspect_err(|error| tracing::debug!(%error, "addresses are polled")).ok()
        });
        InterfaceWatch { netlink, compared: clock::now() }
    }

    /// Waits until an interface may have changed. `known` has the addresses that were read last. Cancelling loses no change.
    pub async fn changed(&mut self, known: &[IpAddr]) {
        if let Some(netlink) = &self.netlink {
            match netlink.recv(&mut [0]).await {
                // An overflow of the socket's buffer also means that something has changed.
                Err(error) if error.raw_os_error() != Some(rustix::io::Errno::NOBUFS.raw_os_error()) => {
                    self.netlink = None
                }
                _ => while netlink.try_recv(&mut [0]).is_ok() {},
            }
            return;
        }
        loop {
            sleep_until(clock::timer(self.compared + INTERFACE_POLL_EVERY)).await;
            self.compared = clock::now();
            if own_addresses().is_ok_and(|present| present != known) {
                return;
            }
        }
    }
}

/// Returns the addresses of IPv6 that the machine will soon give up (RFC 8981). There are none if the system does not tell.
pub(super) fn temporary_addresses() -> Vec<IpAddr> {
    /// `IFA_F_TEMPORARY` and `IFA_F_DEPRECATED`.
    const FLAGS: u32 = 0x01 | 0x20;
    let read = |line: &str| {
        let mut numbers = line.split_whitespace().map(|it| u128::from_str_radix(it, 16).ok());
        let (address, flags) = (numbers.next()??, numbers.nth(3)??);
        (flags & u128::from(FLAGS) != 0).then(|| IpAddr::V6(address.into()))
    };
    std::fs::read_to_string("/proc/net/if_inet6").unwrap_or_default().lines().filter_map(read).collect()
}

fn subscribe() -> io::Result<UdpSocket> {
    let flags = SocketFlags::CLOEXEC | SocketFlags::NONBLOCK;
    // The default protocol is `NETLINK_ROUTE`.
    let socket = rustix::net::socket_with(AddressFamily::NETLINK, SocketType::RAW, flags, None)?;
    rustix::net::bind(&socket, &SocketAddrNetlink::new(0, NETLINK_INTERFACE_GROUPS))?;
    // Tokio has no type for netlink. This one receives the datagrams of any socket.
    UdpSocket::from_std(socket.into())
}
