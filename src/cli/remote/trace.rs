//! `rumormq trace`: prints the events of a client or a topic, one in each line.

use std::collections::HashMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Write};
use std::path::PathBuf;
use std::time::{Duration, Instant};

use clap::Args;
use rumormq::admin::view::{Happening, Missing, MissingView, TraceRequest, TraceView, TracedView};
use rumormq_machine::unit::duration;

use super::ask::print_to_stderr;
use super::lists::print_unresponsive_nodes;
use crate::cli::client::{ApiClient, RequestNodeScope, parse_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::table::{escape_controls_on_terminal, printable};

/// Arguments of `rumormq trace`.
#[derive(Debug, Args)]
#[command(group = clap::ArgGroup::new("traced").args(["of", "topic"]).required(true))]
pub(in crate::cli) struct TraceArgs {
    /// Trace the client with this identifier; * stands for any number of characters
    #[arg(long = "client", value_name = "ID")]
    of: Option<String>,
    /// Trace publishes to topics that this filter matches
    #[arg(long, value_name = "FILTER")]
    topic: Option<String>,
    /// Write to this file, which is created or overwritten
    #[arg(long, value_name = "FILE")]
    output: Option<PathBuf>,
    /// End after this time, such as 30s or 2h; Ctrl-C ends it sooner
    #[arg(long = "for", value_name = "DURATION", default_value = "10m", value_parser = parse_trace_duration)]
    time: Duration,
    /// Show this many bytes of each payload, and the values of user properties
    #[arg(long, value_name = "BYTES", num_args = 0..=1, default_value = "0", default_missing_value = "256")]
    payload: usize,
    /// The nodes on which to trace
    #[arg(long, value_enum, default_value = "cluster")]
    scope: RequestNodeScope,
    #[command(flatten)]
    client: ApiClient,
}

/// How long a node is asked again if it does not answer when its stream continues. Nodes keep events for longer than
/// this.
const TRACE_RECONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// Time between two attempts.
const TRACE_RECONNECT_EVERY: Duration = Duration::from_millis(500);

impl TraceArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let out: Box<dyn Write> = match &self.output {
            None => Box::new(io::stdout().lock()),
            Some(path) => {
                let file = File::create(path);
                Box::new(file.map_err(|error| CommandFailure::File { path: path.clone(), error })?)
            }
        };
        let mut reader = TracePrinter {
            out,
            json: self.client.json,
            shows_node: self.scope == RequestNodeScope::Cluster,
            last: HashMap::new(),
            missing: Vec::new(),
            trace: None,
        };
        match self.follow(&mut reader) {
            // The reader has seen enough, as in `rumormq trace | head`.
            Err(CommandFailure::System(_, error)) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
            done => done,
        }
    }

    /// Reads streams one after the other until the trace is over.
    fn follow(&self, reader: &mut TracePrinter) -> Result<(), CommandFailure> {
        let ends = Instant::now() + self.time;
        let mut answered = Instant::now();
        loop {
            let left = ends.saturating_duration_since(Instant::now());
            let request = TraceRequest {
                client: self.of.clone(),
                topic: self.topic.clone(),
                payload: self.payload,
                seconds: Some(left.as_secs_f64().ceil().max(1.0) as u64),
                trace: reader.trace.clone(),
            };
            let request =
                serde_json::to_string(&request).map_err(|error| CommandFailure::Answer(error.to_string()))?;
            let path = format!("/api/v1/trace?scope={}", self.scope.name());
            match self.client.target.stream(&path, &request) {
                Ok(stream) => {
                    let end = reader.read(BufReader::new(stream))?;
                    answered = Instant::now();
                    if end == TraceEnd::Over || answered >= ends {
                        return Ok(());
                    }
                }
                // An error of the first request ends the command. Later requests are repeated.
                Err(error) if reader.trace.is_none() || answered.elapsed() > TRACE_RECONNECT_TIMEOUT => {
                    return Err(error);
                }
                Err(_) => std::thread::sleep(TRACE_RECONNECT_EVERY),
            }
        }
    }
}

fn parse_trace_duration(text: &str) -> Result<Duration, String> {
    let time = duration(text).filter(|time| (1..=86_400).contains(&time.as_secs()));
    time.ok_or_else(|| "write a time from 1s to 1d, such as 30s or 2h".to_owned())
}

/// How a stream has ended.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TraceEnd {
    /// The trace is over.
    Over,
    /// It continues in the next stream.
    Cut,
}

/// Reads streams, and writes lines.
struct TracePrinter {
    out: Box<dyn Write>,
    json: bool,
    shows_node: bool,
    /// The number of the last event of each node. When a stream continues, some events are repeated.
    last: HashMap<String, u64>,
    missing: Vec<Missing>,
    trace: Option<String>,
}

impl TracePrinter {
    fn read(&mut self, stream: impl BufRead) -> Result<TraceEnd, CommandFailure> {
        let mut event = String::new();
        for line in stream.lines() {
            let Ok(line) = line else { return Ok(TraceEnd::Cut) };
            if let Some(name) = line.strip_prefix("event: ") {
                event = name.to_owned();
            } else if let Some(data) = line.strip_prefix("data: ") {
                match event.as_str() {
                    "trace" => self.begin(parse_api_response(data)?),
                    "event" => self.print_traced_event(parse_api_response(data)?, data)?,
                    "missing" => self.report_missing_nodes(parse_api_response::<MissingView>(data)?.missing),
                    "end" => return Ok(TraceEnd::Over),
                    _ => {}
                }
            }
        }
        Ok(TraceEnd::Cut)
    }

    fn begin(&mut self, view: TraceView) {
        if self.trace.is_none() {
            print_to_stderr(&format!(
                "rumormq: tracing for {} s, from {} on; Ctrl-C ends it",
                view.seconds, view.node
            ));
        }
        self.trace = Some(view.trace);
    }

    fn print_traced_event(&mut self, view: TracedView, data: &str) -> Result<(), CommandFailure> {
        let last = self.last.entry(view.node.clone()).or_default();
        if view.event.number <= *last {
            return Ok(());
        }
        *last = view.event.number;
        let line = if self.json {
            escape_controls_on_terminal(data).into_owned()
        } else {
            line(&view, self.shows_node)
        };
        let written = writeln!(self.out, "{line}").and_then(|()| self.out.flush());
        written.map_err(|error| CommandFailure::System("cannot write", error))
    }

    /// Reports nodes whose events are missing, once each time that happens.
    fn report_missing_nodes(&mut self, missing: Vec<Missing>) {
        let news: Vec<Missing> = missing.iter().filter(|it| !self.missing.contains(it)).cloned().collect();
        print_unresponsive_nodes(&news);
        for Missing { node, .. } in &self.missing {
            if !missing.iter().any(|other| other.node == *node) {
                print_to_stderr(&format!("rumormq: {node} answers again"));
            }
        }
        self.missing = missing;
    }
}

/// Returns an event as a line: time, node, client, event, and the rest as `name=value`.
fn line(view: &TracedView, shows_node: bool) -> String {
    let event = &view.event;
    let mut words = vec![time(event.at_ms)];
    if shows_node {
        words.push(view.node.clone());
    }
    words.extend(event.client.clone());
    words.push(trace_event_label(event.event, event.packet.as_deref()));
    words.extend(event.topic.clone());
    let mut value = |name: &str, value: Option<String>| {
        words.extend(value.map(|value| format!("{name}={}", quote_if_ambiguous(&value))));
    };
    value("id", event.packet_id.map(|id| id.to_string()));
    value("qos", event.qos.map(|qos| qos.to_string()));
    value("retain", event.retain.filter(|set| *set).map(|set| set.to_string()));
    value("dup", event.dup.filter(|set| *set).map(|set| set.to_string()));
    value("size", event.payload_size.map(|size| size.to_string()));
    value("payload", event.payload.clone());
    event.reasons.iter().for_each(|reason| value("reason", Some(reason.clone())));
    event.filters.iter().for_each(|filter| value("filter", Some(filter.clone())));
    event.details.iter().for_each(|(name, text)| value(name, Some(text.clone())));
    printable(&words.join(" "))
}

fn trace_event_label(event: Happening, packet: Option<&str>) -> String {
    let packet = packet.unwrap_or("packet");
    match event {
        Happening::Received => return format!("-> {packet}"),
        Happening::Sent => return format!("<- {packet}"),
        Happening::Found => "found",
        Happening::Denied => "denied",
        Happening::Refused => "refused",
        Happening::Connected => "connected",
        Happening::Disconnected => "disconnected",
        Happening::Queued => "queued",
        Happening::Dropped => "dropped",
        Happening::Expired => "expired",
        Happening::WillPublished => "will published",
        Happening::SessionLeaves => "session leaves",
        Happening::SessionArrives => "session arrives",
        Happening::SessionExpired => "session expired",
        Happening::SessionEnded => "session ended",
        Happening::Published => "published",
        Happening::Forwarded => "forwarded",
        Happening::Routed => "routed",
        Happening::Lost => "LOST",
        Happening::Other => "something",
    }
    .to_owned()
}

/// Returns the time of day in UTC.
fn time(at_ms: u64) -> String {
    let (secs, ms) = (at_ms / 1000 % 86_400, at_ms % 1000);
    format!("{:02}:{:02}:{:02}.{ms:03}Z", secs / 3600, secs / 60 % 60, secs % 60)
}

/// Returns a value with quotes if its end would not be clear.
fn quote_if_ambiguous(value: &str) -> String {
    match value.is_empty() || value.contains([' ', '"', '=']) {
        true => format!("{value:?}"),
        false => value.to_owned(),
    }
}
