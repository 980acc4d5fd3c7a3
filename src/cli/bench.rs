//! `rumormq bench`: puts load on a broker and measures the result.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use clap::{Args, ValueEnum};
use rumormq_machine::unit::duration;
use rumormq_machine::{pki, text_file};
use rumormq_mqtt::codec::packet::{ProtocolVersion, QoS};

use super::failure::CommandFailure;
use super::remote::ask::{print, print_to_stderr as tell_line};
use super::run::{StopSignals, runtime_with};
use super::table::TextTable;
use crate::bench::fleet::{FleetBench, FleetBenchStep};
use crate::bench::report::LatencyPercentiles;
use crate::bench::{self, BenchPlan, BenchProgress, BenchReport, BenchTopology};

/// Arguments of `rumormq bench`.
#[derive(Debug, Args)]
pub(super) struct BenchArgs {
    /// The senders and receivers
    #[arg(value_enum, default_value = "pairs")]
    shape: BenchTopology,
    /// Brokers to connect to, in turn; for subscribers as well, unless --subscribe-at is given
    #[arg(long, value_name = "HOST:PORT", value_delimiter = ',', default_value = "127.0.0.1:1883")]
    at: Vec<String>,
    /// Brokers for subscribers, in turn
    #[arg(long, value_name = "HOST:PORT", value_delimiter = ',')]
    subscribe_at: Vec<String>,
    /// Number of pairs, devices, publishers, subscribers or idle connections, depending on the shape
    #[arg(long, value_name = "N", default_value_t = 10, value_parser = clap::value_parser!(u32).range(1..=100_000_000))]
    clients: u32,
    /// Number of publishers in fan-out and share
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    publishers: u32,
    /// Number of subscribers in fan-out and share [default: --clients]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=100_000))]
    subscribers: Option<u32>,
    /// Number of commands for each device of a fleet
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u32).range(0..=100_000))]
    commands: u32,
    /// Number of messages for all devices of a fleet
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = clap::value_parser!(u32).range(0..=100_000))]
    broadcasts: u32,
    /// The steps of a fleet that this run does
    #[arg(long, value_enum, value_delimiter = ',', default_value = "enroll,command,broadcast,return")]
    steps: Vec<FleetBenchStep>,
    /// Quality of service of messages and subscriptions
    #[arg(long, default_value_t = 0, value_parser = clap::value_parser!(u8).range(0..=2))]
    qos: u8,
    /// Number of topics to which each publisher sends in turn
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    topics: u32,
    /// Number of further filters of each subscriber, which match no message
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = clap::value_parser!(u32).range(0..=10_000_000))]
    other_filters: u32,
    /// Size of a payload in bytes, at least 24
    #[arg(long, value_name = "BYTES", default_value_t = 64, value_parser = clap::value_parser!(u32).range(0..=200_000_000))]
    size: u32,
    /// Messages a second from all publishers together [default: as many as --window allows]
    #[arg(long, value_name = "N")]
    rate: Option<f64>,
    /// Most unacknowledged messages of a publisher
    #[arg(long, value_name = "N", default_value_t = 64, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    window: u32,
    /// Publish this many messages from all publishers together, unless --duration ends the run first
    #[arg(long, value_name = "N")]
    count: Option<u64>,
    /// How long to publish, receive or hold connections
    #[arg(long, value_name = "TIME", default_value = "10s")]
    duration: String,
    /// After this time without any message, missing ones count as lost
    #[arg(long, value_name = "TIME", default_value = "5s")]
    patience: String,
    /// Protocol version
    #[arg(long, value_enum, default_value = "5.0")]
    protocol: MqttVersionArg,
    /// How long the broker keeps the clients' sessions after their connections have ended; only with MQTT 5.0 [default:
    /// not at all; a day in a fleet]
    #[arg(long, value_name = "TIME")]
    session_expiry: Option<String>,
    /// Publish below this topic; `subscribe` subscribes to it [default: one that no other run uses; `fleet` in a fleet]
    #[arg(long)]
    topic: Option<String>,
    /// In share, read this declared queue, whose filter is TOPIC/#
    #[arg(long, value_name = "NAME", requires = "topic")]
    queue: Option<String>,
    /// User name
    #[arg(long, value_name = "NAME")]
    username: Option<String>,
    /// File with the password in its first line
    #[arg(long, value_name = "FILE")]
    password_file: Option<PathBuf>,
    /// Use TLS, and trust the authorities in this PEM file
    #[arg(long, value_name = "FILE")]
    tls_ca_file: Option<PathBuf>,
    /// Connections that are opened at the same time
    #[arg(long, value_name = "N", default_value_t = 64, value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    connecting: u32,
    /// Number of threads
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..=256))]
    threads: u32,
    /// Print the result in JSON, and nothing during the run
    #[arg(long)]
    json: bool,
}

pub(super) const BENCH_HELP_FOOTER: &str = "\
Every message carries its publisher, sequence number and time, and is checked when it arrives. Without --rate, messages are sent as fast \
as earlier ones arrive. With --rate, they are sent on a schedule, and latency is measured from the scheduled time.

The exit code is 1 if the broker broke a promise: an acknowledged message did not arrive, a QoS 2 message arrived twice, a \
message arrived after a later one of its publisher, or a connection was lost. Lost QoS 0 messages are only reported.";

#[derive(Clone, Copy, Debug, ValueEnum)]
enum MqttVersionArg {
    #[value(name = "3.1.1")]
    V311,
    #[value(name = "5.0")]
    V500,
}

impl BenchArgs {
    pub(super) fn execute(self) -> Result<(), CommandFailure> {
        let plan = self.plan()?;
        let runtime = runtime_with(Some(self.threads as usize))?;
        if self.shape == BenchTopology::Fleet {
            return runtime.block_on(self.run_fleet(plan));
        }
        let report = runtime.block_on(async {
            let mut stop = StopSignals::new(false)?;
            let tell = |progress: &BenchProgress| {
                if !self.json {
                    tell_line(&line(progress));
                }
            };
            bench::run(plan.clone(), stop.wait(), tell)
                .await
                .map_err(|error| CommandFailure::Bench(error.to_string()))
        })?;
        print(&match self.json {
            true => serde_json::to_string_pretty(&report).unwrap_or_default(),
            false => table(&plan, &report),
        })?;
        match report.broken.is_empty() {
            true => Ok(()),
            false => Err(CommandFailure::Bench(report.broken.join("\n"))),
        }
    }

    async fn run_fleet(&self, mut plan: BenchPlan) -> Result<(), CommandFailure> {
        plan.session_expiry.get_or_insert(Duration::from_secs(86_400));
        let fleet = Arc::new(FleetBench { plan, commands: self.commands, broadcasts: self.broadcasts });
        let (mut reports, mut table) =
            (Vec::new(), TextTable::new(&["", "COUNT", "SECONDS", "P50", "P99", "LONGEST"]));
        for step in &self.steps {
            let report = fleet.run(*step).await.map_err(|error| CommandFailure::Bench(error.to_string()))?;
            let (name, LatencyPercentiles { p50, p99, max, .. }) =
                (format!("{step:?}").to_lowercase(), report.times_us.clone());
            if !self.json {
                tell_line(&format!("{name}: done"));
            }
            let counts = [name, report.count.to_string(), format!("{:.1}", report.seconds)];
            table.push([counts, [p50, p99, max].map(time)].concat());
            reports.push(report);
        }
        print(&match self.json {
            true => serde_json::to_string_pretty(&reports).expect("a report can be written"),
            false => format!("\n{table}"),
        })?;
        let broken: Vec<String> = reports.iter().flat_map(|report| report.faults.describe()).collect();
        if broken.is_empty() { Ok(()) } else { Err(CommandFailure::Bench(broken.join("\n"))) }
    }

    fn plan(&self) -> Result<BenchPlan, CommandFailure> {
        let shape = self.shape;
        let run = getrandom::u32()
            .map_err(|error| CommandFailure::System("the system gives no random numbers", error.into()))?;
        let topic = match (&self.topic, shape) {
            (None, BenchTopology::Subscribe) => {
                return Err(CommandFailure::Usage("give the filter to subscribe to with --topic".to_owned()));
            }
            (None, BenchTopology::Fleet) => "fleet".to_owned(),
            (None, _) => format!("bench/{run:08x}"),
            (Some(topic), _) => topic.clone(),
        };
        let time = |flag, text: &str| {
            let unfit =
                || CommandFailure::Usage(format!("{flag} {text}: give a time such as 500ms, 10s, 5m or 2h"));
            duration(text).filter(|time| !time.is_zero()).ok_or_else(unfit)
        };
        let password = self.password_file.as_ref().map(|path| {
            text_file::read_first_line(path)
                .map_err(|error| CommandFailure::File { path: path.clone(), error })
        });
        let tls = self.tls_ca_file.as_ref().map(|path| {
            let authorities = pki::files::authorities(path, "--tls-ca-file");
            let authorities = authorities.map_err(|error| CommandFailure::Usage(error.to_string()))?;
            bench::plan::tls(authorities).map_err(|error| CommandFailure::Usage(error.to_string()))
        });
        let has_both_numbers = matches!(shape, BenchTopology::FanOut | BenchTopology::Share);
        let plan = BenchPlan {
            shape,
            publish_at: self.at.clone(),
            subscribe_at: if self.subscribe_at.is_empty() {
                self.at.clone()
            } else {
                self.subscribe_at.clone()
            },
            publishers: if has_both_numbers { self.publishers } else { self.clients } as usize,
            subscribers: self.subscribers.filter(|_| has_both_numbers).unwrap_or(self.clients) as usize,
            topics: self.topics as usize,
            other_filters: self.other_filters as usize,
            qos: QoS::from_bits(self.qos).unwrap_or(QoS::AtMostOnce),
            size: self.size as usize,
            rate: self.rate,
            window: self.window as usize,
            count: self.count,
            duration: time("--duration", &self.duration)?,
            patience: time("--patience", &self.patience)?,
            version: match self.protocol {
                MqttVersionArg::V311 => ProtocolVersion::V311,
                MqttVersionArg::V500 => ProtocolVersion::V500,
            },
            session_expiry: self
                .session_expiry
                .as_ref()
                .map(|text| time("--session-expiry", text))
                .transpose()?,
            topic,
            queue: self.queue.clone(),
            run,
            username: self.username.clone(),
            password: password.transpose()?,
            tls: tls.transpose()?,
            connecting: self.connecting as usize,
        };
        plan.check().map_err(CommandFailure::Usage)?;
        Ok(plan)
    }
}

/// Returns the line that is printed every second.
fn line(progress: &BenchProgress) -> String {
    let BenchProgress { elapsed, connections, published, received, latency, outstanding } = progress;
    let mut line = format!("{:4} s  {connections} connections", elapsed.as_secs());
    if elapsed.is_zero() {
        return format!("connecting: {connections} so far");
    }
    if *published > 0 {
        line += &format!("  published {}/s", format_four_digits(*published as f64));
    }
    if *received > 0 {
        line += &format!("  received {}/s", format_four_digits(*received as f64));
        line += &format!("  p50 {}  p99 {}", time(latency.p50), time(latency.p99));
    }
    if *outstanding > 0 {
        line += &format!("  on their way {}", format_four_digits(*outstanding as f64));
    }
    line
}

fn table(plan: &BenchPlan, report: &BenchReport) -> String {
    let mut table = TextTable::new(&["", "COUNT", "A SECOND", "P50", "P99", "P99.9", "LONGEST"]);
    let mut row = |what: &str, count: u64, rate: f64, times: Option<&LatencyPercentiles>| {
        let rate = if rate > 0.0 { format_four_digits(rate) } else { String::new() };
        let times = times.cloned().unwrap_or_default();
        let times = [times.p50, times.p99, times.p999, times.max].map(time);
        table.push([vec![what.to_owned(), count.to_string(), rate], times.to_vec()].concat());
    };
    row("connected", report.connections, report.connections_per_second, Some(&report.connect_us));
    let publishes = !matches!(plan.shape, BenchTopology::Subscribe | BenchTopology::Idle);
    if publishes {
        row("published", report.published, report.published_per_second, None);
    }
    if publishes && plan.qos != QoS::AtMostOnce {
        let rate =
            report.acknowledged as f64 * report.published_per_second / (report.published as f64).max(1.0);
        row("acknowledged", report.acknowledged, rate, Some(&report.acknowledged_us));
    }
    let receives = plan.receivers() > 0 || plan.shape == BenchTopology::Subscribe;
    if receives {
        row("received", report.received, report.received_per_second, Some(&report.latency_us));
    }
    let mut text = format!("\n{table}");
    if receives {
        text += &format!(
            "\nlost {}, duplicates {}, out of order {}, unexpected {}; {}B/s of payload received\n",
            report.lost,
            report.duplicates,
            report.out_of_order,
            report.unexpected,
            format_four_digits(report.bytes_per_second)
        );
    }
    text
}

/// Returns a number in four digits.
fn format_four_digits(number: f64) -> String {
    match number {
        n if n < 10_000.0 => format!("{n:.0} "),
        n if n < 10_000_000.0 => format!("{:.1} k", n / 1e3),
        n if n < 1e10 => format!("{:.1} M", n / 1e6),
        n => format!("{:.1} G", n / 1e9),
    }
    .trim_end()
    .to_owned()
}

/// Returns a time in three or four digits.
fn time(micros: Option<u64>) -> String {
    match micros {
        None => String::new(),
        Some(micros @ 0..10_000) => format!("{micros} us"),
        Some(micros @ 10_000..10_000_000) => format!("{:.1} ms", micros as f64 / 1e3),
        Some(micros) => format!("{:.1} s", micros as f64 / 1e6),
    }
}
