//! The fuzz targets of this crate. `rumormq::fuzz` describes them.

use rumormq_mqtt::topic::{Topic, TopicFilter};

use crate::acl::Acl;
use crate::actions::TopicActionSet;
use crate::origin::ClientConnectionInfo;
use crate::password::file::PasswordFile;
use crate::pattern::AclSubject;

/// A function with its name. The folder `fuzz/corpus` has one of this name.
pub type FuzzTarget = (&'static str, fn(&[u8]));

/// All functions.
pub const TARGETS: &[FuzzTarget] = &[("acl", acl), ("password_file", password_file)];

/// Reads an ACL file. A topic that may be read may also be subscribed to.
fn acl(data: &[u8]) {
    let Ok(text) = std::str::from_utf8(data) else { return };
    let Ok(acl) = Acl::parse(text) else { return };
    for username in [None, Some("u")] {
        let subject = AclSubject { username, client_id: "c", conditional: &[] };
        let origin =
            ClientConnectionInfo { address: "10.0.0.1".parse().ok(), certificate: Some("a b".into()) };
        let conditional = acl.conditional(subject, &["r".into()], Some(&origin));
        let subject = AclSubject { conditional: &conditional, ..subject };
        for name in ["a", "a/b", "c/u"] {
            let (topic, filter) =
                (Topic::new(name).expect("a topic"), TopicFilter::parse(name).expect("a filter"));
            let _ = acl.check_publish(subject, topic, TopicActionSet::publish(1, true));
            assert_eq!(
                acl.check_delivery(subject, topic, &filter, 1).is_ok(),
                acl.check_subscribe(subject, &filter, 1, usize::MAX).is_ok(),
                "{name}"
            );
        }
    }
}

fn password_file(data: &[u8]) {
    let Ok(text) = std::str::from_utf8(data) else { return };
    if let Ok(file) = PasswordFile::parse(text) {
        let _ = file.user("u");
    }
    let _ = crate::password::file::replace_user_verifiers(text, "u", &[]);
}

#[cfg(test)]
#[path = "../../fuzz/replay.rs"]
mod replay;
