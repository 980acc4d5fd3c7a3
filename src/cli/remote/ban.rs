//! `rumormq ban`, `rumormq unban` and `rumormq bans`: keep clients out of the cluster.

use std::time::Duration;

use clap::Args;
use rumormq::admin::view::{BanRequest, BanView, BansPage, UnbannedView};
use rumormq_machine::clock;
use rumormq_machine::unit::duration;

use crate::cli::client::{ApiClient, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::table::TextTable;

/// The clients that a ban is for.
#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
struct BanTargetArgs {
    /// The client with this identifier
    #[arg(long = "client", value_name = "ID")]
    of: Option<String>,
    /// All clients of this user
    #[arg(long, value_name = "NAME")]
    user: Option<String>,
    /// All clients with this address, or in this network, such as 10.0.0.0/8
    #[arg(long, value_name = "NETWORK")]
    address: Option<String>,
}

/// Arguments of `rumormq ban`.
#[derive(Debug, Args)]
pub(in crate::cli) struct BanArgs {
    #[command(flatten)]
    banned: BanTargetArgs,
    /// How long, such as 10m or 7d; by default until `rumormq unban`
    #[arg(long = "for", value_name = "TIME", value_parser = parse_ban_duration)]
    lasts: Option<Duration>,
    /// The reason, for other operators
    #[arg(long, value_name = "TEXT")]
    reason: Option<String>,
    #[command(flatten)]
    client: ApiClient,
}

/// Arguments of `rumormq unban`.
#[derive(Debug, Args)]
pub(in crate::cli) struct UnbanArgs {
    #[command(flatten)]
    banned: BanTargetArgs,
    #[command(flatten)]
    client: ApiClient,
}

/// Arguments of `rumormq bans`.
#[derive(Debug, Args)]
pub(in crate::cli) struct BansArgs {
    #[command(flatten)]
    client: ApiClient,
}

const BANS_API_PATH: &str = "/api/v1/bans";

pub(super) fn parse_ban_duration(text: &str) -> Result<Duration, String> {
    let time = duration(text).filter(|time| *time >= Duration::from_secs(1));
    time.ok_or_else(|| "write a time of a second or more, such as 10m or 7d".to_owned())
}

impl BanArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let BanTargetArgs { of, user, address } = self.banned;
        let seconds = self.lasts.map(|lasts| lasts.as_secs());
        let request = BanRequest { client: of, user, address, seconds, reason: self.reason };
        let body = self.client.target.post(BANS_API_PATH, &serialize_api_response(&request)?)?;
        self.client.report(&body, |ban: BanView| {
            let (kind, name) = named(&ban);
            format!("{kind} {} is banned", name.escape_debug())
        })
    }
}

impl UnbanArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let BanTargetArgs { of, user, address } = &self.banned;
        let all = [("client", of), ("user", user), ("address", address)];
        let parameters: Vec<(&str, &str)> =
            all.into_iter().filter_map(|(name, value)| Some((name, value.as_deref()?))).collect();
        let body = self.client.target.delete(BANS_API_PATH, &parameters)?;
        self.client.report(&body, |UnbannedView { unbanned }| {
            format!("{} may connect again", unbanned.replacen('/', " ", 1).escape_debug())
        })
    }
}

impl BansArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        self.client.print_list::<BansPage>(BANS_API_PATH, &[], |all| bans(all, clock::cluster_ms()))
    }
}

/// Returns the kind of a ban's target, and its name.
fn named(ban: &BanView) -> (&'static str, &str) {
    let all = [("client", &ban.client), ("user", &ban.user), ("address", &ban.address)];
    let mut given = all.into_iter().filter_map(|(kind, name)| Some((kind, name.as_deref()?)));
    given.next().unwrap_or(("client", ""))
}

fn bans(bans: &[BanView], now_ms: u64) -> TextTable {
    let mut table = TextTable::new(&["KIND", "BANNED", "ENDS", "REASON"]);
    for ban in bans {
        let (kind, name) = named(ban);
        let ends = ban
            .until_ms
            .map_or_else(|| "-".to_owned(), |until| format_time_left(until.saturating_sub(now_ms)));
        let reason = ban.reason.clone().unwrap_or_else(|| "-".to_owned());
        table.push(vec![kind.to_owned(), name.to_owned(), ends, reason]);
    }
    table
}

/// Returns how long something lasts yet.
fn format_time_left(ms: u64) -> String {
    match ms.div_ceil(1000) {
        seconds @ 0..=119 => format!("in {seconds} s"),
        seconds @ 120..=7199 => format!("in {} min", seconds / 60),
        seconds @ 7200..=172_799 => format!("in {} h", seconds / 3600),
        seconds => format!("in {} d", seconds / 86_400),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bans_are_listed_with_their_ends() {
        let client = BanView {
            client: Some("gauge-7".to_owned()),
            until_ms: Some(601_000),
            reason: Some("stolen".to_owned()),
            ..BanView::default()
        };
        let address = BanView { address: Some("10.0.0.0/8".to_owned()), ..BanView::default() };
        assert_eq!(
            bans(&[client, address], 1000).to_string(),
            "KIND     BANNED      ENDS       REASON\n\
             client   gauge-7     in 10 min  stolen\n\
             address  10.0.0.0/8  -          -\n"
        );
        let rests = [0, 1, 119_000, 7_200_000, 200_000_000].map(format_time_left);
        assert_eq!(rests, ["in 0 s", "in 1 s", "in 119 s", "in 2 h", "in 2 d"]);
    }
}
