//! `rumormq leave`: makes a node leave its cluster for good.

use std::num::NonZeroU32;
use std::time::{Duration, Instant};

use clap::Args;
use rumormq::admin::view::{EventsView, LeavingView};
use rumormq::admin::{DrainStage, DrainView, LeaveRequest};
use rumormq::cluster::observe::estimate_seconds_left;

use super::ask::{print, print_to_stderr};
use crate::cli::client::{ApiClient, parse_api_response};
use crate::cli::failure::CommandFailure;

/// Arguments of `rumormq leave`.
#[derive(Debug, Args)]
pub(in crate::cli) struct LeaveArgs {
    /// Move clients and sessions to other nodes first; a second `rumormq leave` ends the drain early
    #[arg(long)]
    drain: bool,
    /// Clients to disconnect per second, instead of the node's drain_rate
    #[arg(long, value_name = "N", requires = "drain")]
    rate: Option<NonZeroU32>,
    /// Seconds to wait for load balancers before clients are disconnected, instead of the node's drain_grace
    #[arg(long, value_name = "SECONDS", requires = "drain")]
    grace: Option<f64>,
    #[command(flatten)]
    client: ApiClient,
}

/// Longest time for a node to end. It waits for its clients, and until its peers have taken over.
const NODE_LEAVE_TIMEOUT: Duration = Duration::from_secs(180);
/// Time between two requests for the progress.
const LEAVE_PROGRESS_CHECK_EVERY: Duration = Duration::from_millis(50);

impl LeaveArgs {
    /// Sends the request. Returns when the node has ended.
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let request = LeaveRequest { drain: self.drain, rate: self.rate, grace_seconds: self.grace };
        let request =
            serde_json::to_string(&request).map_err(|error| CommandFailure::Answer(error.to_string()))?;
        let body = self.client.target.post("/api/v1/leave", &request)?;
        let LeavingView { node, drain } = parse_api_response(&body)?;
        if let Some(begun) = drain.filter(|_| self.drain) {
            self.await_drained(&node, begun)?;
        }
        self.await_left(&node)?;
        match self.client.json {
            true => print(&body),
            false => print(&format!("{node} has left its cluster")),
        }
    }

    /// Waits until the node has ended. It fails if the node says that it stays a member.
    fn await_left(&self, node: &str) -> Result<(), CommandFailure> {
        let (asked, mut after) = (Instant::now(), 0);
        while self.client.target.is_answered() {
            let body = self.client.ask("/api/v1/events", &[("after", &after.to_string())]);
            for event in
                body.and_then(|body| parse_api_response::<EventsView>(&body)).unwrap_or_default().events
            {
                if event.text.starts_with(rumormq::admin::view::UNMET_LEAVE_EVENT) {
                    let advice = "keep its data directory, and see its log";
                    return Err(CommandFailure::Answer(format!("{node} {}: {advice}", event.text)));
                }
                after = event.number;
            }
            if asked.elapsed() > NODE_LEAVE_TIMEOUT {
                return Err(CommandFailure::Answer(format!(
                    "{node} leaves, and has not ended after {} s",
                    NODE_LEAVE_TIMEOUT.as_secs()
                )));
            }
            std::thread::sleep(LEAVE_PROGRESS_CHECK_EVERY);
        }
        Ok(())
    }

    /// Prints the progress until the node leaves or no longer answers.
    fn await_drained(&self, node: &str, begun: DrainView) -> Result<(), CommandFailure> {
        let mut last = begun;
        let (mut last_line, mut first_moving) = (String::new(), None);
        loop {
            let line = progress(&last);
            if !self.client.json && line != last_line {
                let left = (last.stage == DrainStage::Moving)
                    .then(|| seconds_left(first_moving.get_or_insert_with(|| last.clone()), &last));
                let left =
                    left.flatten().map(|seconds| format!("; about {seconds:.0} s left")).unwrap_or_default();
                print_to_stderr(&format!("{node}: {line}{left}"));
                last_line = line;
            }
            if last.stage == DrainStage::Leaving {
                return Ok(());
            }
            std::thread::sleep(4 * LEAVE_PROGRESS_CHECK_EVERY);
            last = match self.client.ask("/api/v1/leave", &[]) {
                Ok(body) => match parse_api_response::<LeavingView>(&body)?.drain {
                    Some(drain) => drain,
                    None => {
                        return Err(CommandFailure::Answer(format!(
                            "{node} was started again while it was drained"
                        )));
                    }
                },
                Err(_) if last.clients + last.sessions == 0 => return Ok(()),
                Err(_) if last.stage == DrainStage::NoOtherNode => {
                    return Err(CommandFailure::Answer(format!(
                        "{node} has stopped, for no other node was there to take its {} clients and {} sessions",
                        last.clients, last.sessions
                    )));
                }
                Err(error) => {
                    return Err(CommandFailure::Answer(format!(
                        "{node} has ended before it was drained, with {} clients and {} sessions more on it: {error}",
                        last.clients, last.sessions
                    )));
                }
            };
        }
    }
}

fn progress(drain: &DrainView) -> String {
    let moving = || {
        format!(
            "{} clients and {} offline sessions remain; {} clients disconnected, {} sessions moved",
            drain.clients, drain.sessions, drain.clients_sent_away, drain.sessions_moved
        )
    };
    match drain.stage {
        DrainStage::Grace => "not ready any more; load balancers get time to notice".to_owned(),
        DrainStage::Moving => moving(),
        DrainStage::NoOtherNode => format!("no other live node takes them: {}", moving()),
        DrainStage::Flushing => "telling the others what is left".to_owned(),
        DrainStage::Leaving => {
            format!("drained in {:.1} s, {} sessions moved", drain.seconds, drain.sessions_moved)
        }
    }
}

/// Returns the time that the rest of a drain takes at its pace since `first`, once that is known.
fn seconds_left(first: &DrainView, last: &DrainView) -> Option<f64> {
    let (left, seconds) = (last.clients + last.sessions, last.seconds - first.seconds);
    let done = (first.clients + first.sessions).saturating_sub(left);
    estimate_seconds_left(done, left, seconds).filter(|_| seconds >= 2.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_left_follows_from_the_pace_so_far() {
        let at = |seconds, sessions| DrainView {
            stage: DrainStage::Moving,
            clients: 0,
            sessions,
            clients_sent_away: 0,
            sessions_moved: 0,
            seconds,
        };
        let left =
            [at(6.0, 900), at(15.0, 1000), at(15.0, 750)].map(|last| seconds_left(&at(5.0, 1000), &last));
        assert_eq!(left, [None, None, Some(30.0)]);
    }
}
