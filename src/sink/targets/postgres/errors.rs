//! The meaning of PostgreSQL's errors.

use std::error::Error;

use rumormq_rules::parse_rfc3339;
use tokio_postgres::error::DbError;

use crate::sink::writing::WriteFailureBlame;

const DAY_NS: i128 = 86_400 * 1_000_000_000;
/// A time is the present if it is this near to the making of its row.
const CURRENT_TIME_TOLERANCE_NS: i128 = DAY_NS / 24;

/// Returns the party at fault for an error. The first row of the statement was made at `made_ns`.
pub(super) fn blame(error: &tokio_postgres::Error, made_ns: u64) -> WriteFailureBlame {
    let Some(error) = error.as_db_error() else { return WriteFailureBlame::NoAnswer };
    match error.code().code().split_at_checked(2).unwrap_or_default() {
        // Rows with older times may still pass, and yet those of the present are not at fault.
        _ if error.routine() == Some("ExecFindPartition") => {
            match lacks_table_partition_for_now(error, made_ns.into()) {
                true => WriteFailureBlame::Target,
                false => WriteFailureBlame::Unclear,
            }
        }
        // A sequence is used up. Or the batch needs too much time, memory or temporary space, and a smaller one may pass.
        ("22", "00H") | ("57", "014") | ("25", "P04") | ("53", "200" | "400") => WriteFailureBlame::Unclear,
        // Another row has the key, which no outage causes.
        ("23", "505" | "P01") => WriteFailureBlame::Row,
        // Wrong data, a broken constraint, a check of a view, a value beyond a limit, or an exception of a trigger.
        ("22" | "23" | "44" | "54" | "P0", _) => WriteFailureBlame::Data,
        // A policy for rows has the code of a missing right.
        ("42", "501") if error.routine() == Some("ExecWithCheckOptions") => WriteFailureBlame::Data,
        // The connection, the login, the transaction, a lock, or the server's resources and files.
        ("08" | "25" | "28" | "3D" | "40" | "53" | "55" | "57" | "58" | "F0", _) => WriteFailureBlame::Target,
        _ => WriteFailureBlame::Unclear,
    }
}

/// Returns whether the key for which there is no partition is the present. The detail ends with `= (KEY).`
fn lacks_table_partition_for_now(error: &DbError, made_ns: i128) -> bool {
    let key = error.detail().and_then(|detail| detail.rsplit_once("= (")).map_or("", |(_, key)| key);
    key.split([',', ')']).any(|part| is_present(part.trim(), made_ns))
}

/// Returns whether a date or a time, as the server writes it, is that of a row's making.
fn is_present(text: &str, made_ns: i128) -> bool {
    let within = |suffix: &str, distance: i128| {
        let time = parse_rfc3339(&format!("{}{suffix}", text.replace(' ', "T")));
        time.is_some_and(|time| (time - made_ns).abs() <= distance)
    };
    // A date, and a time without a zone, are those of a zone that the sink does not know.
    within("", CURRENT_TIME_TOLERANCE_NS)
        || within(":00", CURRENT_TIME_TOLERANCE_NS)
        || within("Z", DAY_NS * 14 / 24)
        || within("T12:00:00Z", DAY_NS)
}

/// Returns the message of the server, or the innermost cause.
pub(super) fn cause(error: &tokio_postgres::Error) -> String {
    let innermost = std::iter::successors(error.source(), |cause| (*cause).source()).last();
    match (error.as_db_error(), innermost) {
        (Some(error), _) if error.code().code() == "42P10" => {
            format!(
                "{} (SQLSTATE 42P10): update_on needs a unique index on just its columns",
                error.message()
            )
        }
        (Some(error), _) => format!("{} (SQLSTATE {})", error.message(), error.code().code()),
        (None, Some(cause)) => format!("{error}: {}", rumormq_machine::pki::explain_tls_error(cause)),
        (None, None) => error.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_present_is_known_in_each_form_of_the_server() {
        let is_present = |text| is_present(text, 1_790_000_000 * 1_000_000_000);
        let present =
            ["2026-09-21 16:13:20.5+02", "2026-09-21 19:43:20+05:30", "2026-09-21 14:13:20", "2026-09-21"];
        assert_eq!(present.map(is_present), [true; 4]);
        assert_eq!(
            ["2026-09-22 14:13:20+00", "1970-01-01 00:00:00", "2026-09-23", "pump"].map(is_present),
            [false; 4]
        );
    }
}
