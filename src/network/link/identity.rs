//! The nodes that a certificate is for.

use std::fmt;
use std::net::IpAddr;

use rumormq_gossip::NodeName;
use rumormq_machine::pki::certificate::{AlternativeName, alternative_names};
use tokio_rustls::rustls::pki_types::CertificateDer;

/// The beginning of a URI that names one node. The node's name follows: `rumormq:node1@10.0.0.1`.
const NODE_URI_PREFIX: &str = "rumormq:";

/// The nodes that a certificate is for.
///
/// If there are URIs of nodes among its alternative names, these are the only nodes. Otherwise it is for every node on
/// the hosts that it has as DNS names or addresses; the first label of a DNS name may be `*`. The common name is
/// ignored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CertifiedNodeNames(Vec<AlternativeName>);

impl CertifiedNodeNames {
    /// Reads the certificate's names.
    pub fn of(certificate: &CertificateDer<'_>) -> CertifiedNodeNames {
        CertifiedNodeNames(alternative_names(certificate))
    }

    /// Returns whether the certificate is for this node.
    pub fn names(&self, node: &NodeName) -> bool {
        let mut exact = self.0.iter().filter_map(uri_of_node).peekable();
        if exact.peek().is_some() {
            return exact.any(|name| name == node.as_str());
        }
        self.0.iter().any(|name| match name {
            AlternativeName::Dns(pattern) => host_matches_pattern(pattern, node.host()),
            AlternativeName::Ip(address) => node.host().parse::<IpAddr>().is_ok_and(|host| host == *address),
            AlternativeName::Uri(_) => false,
        })
    }
}

impl fmt::Display for CertifiedNodeNames {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        /// Limits the number of names, so that a peer cannot fill the log.
        const SHOWN: usize = 8;
        match self.0.len() {
            0 => f.write_str("nobody")?,
            _ => {
                for (index, name) in self.0.iter().take(SHOWN).enumerate() {
                    let separator = if index > 0 { ", " } else { "" };
                    write!(f, "{separator}{:.100}", name.to_string())?;
                }
            }
        }
        if self.0.len() > SHOWN { f.write_str(", ...") } else { Ok(()) }
    }
}

fn uri_of_node(name: &AlternativeName) -> Option<&str> {
    match name {
        AlternativeName::Uri(uri) => uri.strip_prefix(NODE_URI_PREFIX),
        _ => None,
    }
}

/// Compares host names as RFC 6125 says: upper and lower case are equal, and `*` stands for exactly one label, the
/// first.
fn host_matches_pattern(pattern: &str, host: &str) -> bool {
    match pattern.strip_prefix("*.") {
        None => pattern.eq_ignore_ascii_case(host),
        Some(parent) => {
            host
            .split_once('.')
            .is_some_and(|(label, rest)| !label.is_empty() && parent.eq_ignore_ascii_case(rest))
            // An address has no labels.
            && host.parse::<IpAddr>().is_err()
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn dns(name: &str) -> AlternativeName {
        AlternativeName::Dns(name.to_owned())
    }

    fn uri(uri: &str) -> AlternativeName {
        AlternativeName::Uri(uri.to_owned())
    }

    fn names(names: &[AlternativeName], node: &str) -> bool {
        CertifiedNodeNames(names.to_vec()).names(&NodeName::parse(node).unwrap())
    }

    #[test]
    fn a_certificate_for_a_host_is_valid_for_all_its_nodes() {
        let of_host = [dns("db1.example.org"), AlternativeName::Ip([10, 0, 0, 1].into())];
        assert!(names(&of_host, "a@db1.example.org") && names(&of_host, "b@DB1.Example.org"));
        assert!(names(&of_host, "a@10.0.0.1"));
        assert!(!names(&of_host, "a@10.0.0.2") && !names(&of_host, "a@db2.example.org"));
        assert!(!names(&of_host, "a@x.db1.example.org"));
        let v6 = [AlternativeName::Ip("2001:db8::1".parse().unwrap())];
        assert!(names(&v6, "a@2001:db8:0:0::1") && !names(&v6, "a@2001:db8::2"));
        assert!(!names(&[], "a@h") && !names(&[uri("https://h/")], "a@h"));
        assert!(!names(&[dns("a@h")], "a@h"), "a DNS name is a host's");
    }

    #[test]
    fn a_wildcard_stands_for_one_label() {
        let all = [dns("*.mq.example.org")];
        assert!(names(&all, "a@n1.mq.example.org"));
        assert!(!names(&all, "a@mq.example.org") && !names(&all, "a@x.n1.mq.example.org"));
        assert!(!names(&all, "a@.mq.example.org"));
        assert!(!names(&[dns("*.0.0.1")], "a@10.0.0.1") && !names(&[dns("*")], "a@h"));
    }

    #[test]
    fn a_certificate_with_a_node_uri_is_valid_for_that_node_only() {
        let one = [dns("h"), uri("rumormq:a@h"), uri("https://h/")];
        assert!(names(&one, "a@h") && !names(&one, "b@h"));
        assert!(names(&[uri("rumormq:a@h"), uri("rumormq:b@h")], "b@h"));
    }

    #[test]
    fn long_lists_are_cut() {
        let many = CertifiedNodeNames((0..20).map(|number| dns(&format!("h{number}"))).collect());
        assert_eq!(many.to_string(), "h0, h1, h2, h3, h4, h5, h6, h7, ...");
        assert_eq!(CertifiedNodeNames(vec![dns(&"x".repeat(500))]).to_string().len(), 100);
        assert_eq!(CertifiedNodeNames(Vec::new()).to_string(), "nobody");
    }
}
