//! `rumormq sites`: lists the other sites, and the WAN links to them.

use bytesize::ByteSize;
use clap::Args;
use rumormq::admin::view::{SiteView, SitesView};

use super::ask::print;
use super::slow::format_duration_ms;
use crate::cli::client::{ApiClient, parse_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::table::{TextTable, terminal_width};

/// The path of the sites.
pub(super) const SITES_API_PATH: &str = "/api/v1/sites";

/// Arguments of `rumormq sites`.
#[derive(Debug, Args)]
pub(in crate::cli) struct SitesArgs {
    #[command(flatten)]
    client: ApiClient,
}

impl SitesArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let body = self.client.ask(SITES_API_PATH, &[])?;
        if self.client.json {
            return print(&body);
        }
        let view: SitesView = parse_api_response(&body)?;
        super::lists::print_unresponsive_nodes(&view.missing);
        match view.sites.is_empty() {
            true => print(&format!("this node is in the site {}, and knows no other", view.site)),
            false => print(&table(&view).within(terminal_width()).to_string()),
        }
    }
}

/// Returns the sites of a node. There are none if the request fails.
pub(super) fn ask(client: &ApiClient) -> SitesView {
    client.ask(SITES_API_PATH, &[]).ok().and_then(|body| parse_api_response(&body).ok()).unwrap_or_default()
}

/// Returns the rows that `status` has about sites. `is_alone` says whether the node is the only one of its site.
pub(super) fn site_status_rows(view: &SitesView, is_alone: bool) -> Vec<Vec<String>> {
    let copy = match (is_alone, view.copies_across) {
        (false, _) => "",
        (true, false) => "; its only node, so its sessions are on this machine alone",
        (true, true) => "; its only node, with a replica in another site that lags behind",
    };
    let own = (!view.sites.is_empty()).then(|| ["site".to_owned(), format!("{}{copy}", view.site)]);
    let advice = format!(
        "{}: more than 20 ms away, unlike other nodes; nodes that share a LAN there can form a --site",
        view.distant.join(", ")
    );
    let distant = (!view.distant.is_empty()).then(|| ["distant".to_owned(), advice]);
    own.into_iter().chain(distant).map(Vec::from).collect()
}

/// Returns the table of the other sites.
pub(super) fn table(view: &SitesView) -> TextTable {
    let mut table = TextTable::new(&[
        "SITE",
        "NODES",
        "LINE",
        "RTT MS",
        "LOSS",
        "SENT",
        "RECEIVED",
        "SAVED",
        "WAITING",
        "CAUGHT UP IN",
    ]);
    view.sites.iter().for_each(|site| table.push(row(site)));
    table
}

fn row(site: &SiteView) -> Vec<String> {
    let percent =
        |part: u64, whole: u64| (whole > 0).then(|| format!("{:.1} %", 100.0 * part as f64 / whole as f64));
    let line = site.line.as_ref().map_or("away".to_owned(), |line| match &line.through {
        Some(third) => format!("through {third}"),
        None => format!("{} to {}", line.holder, line.far_end),
    });
    let waiting = format!("{}, {}", site.backlog_messages, format_duration_ms(site.backlog_oldest_ms));
    let cells = [
        Some(site.name.clone()),
        Some(format!("{} of {}", site.live, site.members.len())),
        Some(line),
        site.line.as_ref().map(|line| line.round_trip_ms.to_string()),
        percent(site.lost_packets, site.packets),
        Some(ByteSize(site.sent_bytes).to_string()),
        Some(ByteSize(site.received_bytes).to_string()),
        percent(site.plain_bytes.saturating_sub(site.sent_bytes), site.plain_bytes),
        (site.backlog_messages > 0).then_some(waiting),
        site.catch_up_ms.filter(|_| site.backlog_messages > 0).map(format_duration_ms),
    ];
    cells.map(|cell| cell.unwrap_or_else(|| "-".to_owned())).into()
}
