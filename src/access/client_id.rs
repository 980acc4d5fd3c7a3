//! Client identifiers that are kept apart by mountpoint.
//!
//! On a listener with `separate_client_ids`, a client has two identifiers:
//!
//! | identifier | example | used for |
//! |---|---|---|
//! | own | `gauge` | CONNECT and CONNACK, `%c`, tokens and services |
//! | whole | `$mount/alice/#gauge` | the session on all nodes, on disk and for operators |
//!
//! No mountpoint contains `#`, and no client may connect with the prefix. So a whole identifier belongs to one
//! mountpoint. For all other clients the two identifiers are equal.

/// The beginning of whole identifiers that contain a mountpoint.
const MOUNTED_CLIENT_ID_PREFIX: &str = "$mount/";

/// Returns the whole identifier of a client with this mountpoint.
pub fn mounted_client_id(mountpoint: &str, own_id: &str) -> String {
    format!("{MOUNTED_CLIENT_ID_PREFIX}{mountpoint}#{own_id}")
}

/// Returns the mountpoint and the client's own identifier, if the identifier contains a mountpoint.
#[inline]
pub fn split_mounted_client_id(id: &str) -> Option<(&str, &str)> {
    id.strip_prefix(MOUNTED_CLIENT_ID_PREFIX)?.split_once('#')
}

/// Returns the identifier that the client itself uses.
#[inline]
pub fn own_id(id: &str) -> &str {
    split_mounted_client_id(id).map_or(id, |(_, own)| own)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_whole_identifier_has_one_mountpoint_and_one_own_identifier() {
        for (mountpoint, own) in
            [("a/", "b/c"), ("a/b/", "c"), ("a/", "b/#c"), ("/", "#"), ("a/", "$mount/c")]
        {
            assert_eq!(split_mounted_client_id(&mounted_client_id(mountpoint, own)), Some((mountpoint, own)));
        }
        for plain in ["", "c", "a/#c", "$mount/c"] {
            assert_eq!((split_mounted_client_id(plain), own_id(plain)), (None, plain));
        }
    }
}
