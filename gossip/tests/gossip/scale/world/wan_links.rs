//! The lines of a cluster with sites. The first node of the first site has one to the first node of each other site.

use std::time::Duration;

use rumormq_gossip::{LineSets, Message};

use super::{Happening, ROUTES, World};
use crate::scale::traffic::Traffic;

/// The time for one direction of a line.
const DELAY: Duration = Duration::from_millis(75);

pub struct WanLinks {
    sites: usize,
    /// The number of the lines that are open now, if they are.
    open: Option<u64>,
    /// The traffic of the line of each outer site, in both directions and before compression.
    pub traffic: Vec<Traffic>,
}

impl WanLinks {
    pub fn new(sites: usize) -> WanLinks {
        WanLinks { sites, open: None, traffic: vec![Traffic::default(); sites] }
    }

    pub fn are_apart(&self, one: usize, other: usize) -> bool {
        one % self.sites != other % self.sites
    }

    /// Returns both directions of each line.
    fn ends(&self) -> Vec<(usize, usize)> {
        (1..self.sites).flat_map(|outer| [(0, outer), (outer, 0)]).collect()
    }
}

impl World {
    /// Opens all lines, or closes them.
    pub fn set_lines(&mut self, is_open: bool) {
        self.number += 1;
        self.wan_links.open = is_open.then_some(self.number);
        for (host, end) in self.wan_links.ends() {
            let (peer, now) = (self.hosts[end].node.me().clone(), self.instant(host));
            match is_open {
                true => assert!(self.hosts[host].node.handle_line_up(peer, now)),
                false => self.hosts[host].node.handle_line_down(&peer, now),
            }
        }
        for host in 0..self.hosts.len() {
            for about in 0..self.hosts.len() {
                if self.wan_links.are_apart(host, about) {
                    self.observe(host, about, is_open);
                }
            }
            self.carry_out(host);
        }
    }

    pub(super) fn tell_of_sites(&mut self, host: usize) {
        if self.wan_links.sites > 1 {
            let holder = self.hosts[host % self.wan_links.sites].node.me().name.clone();
            let node = &mut self.hosts[host].node;
            node.set_line_sets(LineSets { urgent: vec![ROUTES], bulk: Vec::new() });
            node.set_line_holders([holder].into());
        }
    }

    pub(super) fn write_lines(&mut self, host: usize) {
        let now = self.instant(host);
        let ends: Vec<_> = self.hosts[host].node.lines_with_work(now).cloned().collect();
        for end in ends {
            while let Some(message) = self.hosts[host].node.poll_line(&end, true, now) {
                self.send_across(host, self.by_name[&end.name], message);
            }
        }
    }

    pub(super) fn send_across(&mut self, from: usize, to: usize, message: Message) {
        assert!(self.wan_links.ends().contains(&(from, to)), "{from} has no line to {to}: {message:?}");
        if let Some(wan_link) = self.wan_links.open {
            self.wan_links.traffic[from.max(to)].count(&message);
            self.at(DELAY, Happening::Cross { from, to, wan_link, message: Box::new(message) });
        }
    }

    pub(super) fn cross(&mut self, from: usize, to: usize, wan_link: u64, message: Message) {
        if self.wan_links.open == Some(wan_link) {
            let (peer, now) = (self.hosts[from].node.me().clone(), self.instant(to));
            self.hosts[to].node.handle_line_message(&peer, message, now).expect("nobody breaks the protocol");
            self.carry_out(to);
        }
    }
}
