//! `rumormq run`: runs a node until it gets a signal.

use std::io::{self, Write};
use std::path::{Path, PathBuf};

use clap::Args;
use rumormq::node::Node;
use tokio::runtime::{Builder, Runtime};
use tokio::signal::unix::{Signal, SignalKind, signal};
use tokio::sync::oneshot;
use tokio::time::MissedTickBehavior;

use super::failure::CommandFailure;
use super::given::NodeConfigArgs;
use super::local_node::HttpAddressFile;
use super::logging::{self, ProcessLog};
use super::notify::ServiceManager;
use super::open_files;
use super::reloading::{FILE_CHANGE_CHECK_EVERY, LoadedSettings};

pub(super) const AFTER_HELP: &str = "\
Every setting has one name in three spellings: the flag --max-packet-size, the environment variable \
RUMORMQ_MAX_PACKET_SIZE, and the key max_packet_size in its section of the TOML file. A flag overrides the environment, \
which overrides the file. The sections are [listen], [tls], [access], [cluster], [limits] and [broker]; node, data_dir, in_memory, \
log_level and log_format come before the first section. The cluster's \
secret is never a flag's value: it is in RUMORMQ_COOKIE, in the file that --cookie-file names, or in the data directory \
of a node that was started with --new-cluster or --invite-file.";

/// Arguments of `rumormq run`.
#[derive(Debug, Args)]
pub(super) struct RunArgs {
    /// Stop when standard input ends, so that a node ends with the process that started it
    #[arg(long, hide = true)]
    until_stdin_ends: bool,
    #[command(flatten)]
    given: NodeConfigArgs,
}

impl RunArgs {
    pub(super) fn execute(self) -> Result<(), CommandFailure> {
        let settings = LoadedSettings::read(&self.given)?;
        let config = &settings.config;
        let files = open_files::raise_open_file_limit();
        let log = logging::init(&config.log_level, config.log_format);
        open_files::warn_if_too_few(files, config.limits.max_connections);
        self.given.warn_of_misspelled_env_vars();
        if settings.has_default_data_dir {
            config.data_dir.as_deref().inspect(|dir| warn_of_other_data_dirs(dir));
        }
        runtime_with(None)?.block_on(async {
            tokio::select! {
                served = self.serve(settings, &log) => served,
                never = log.report_dropped_lines() => match never {},
            }
        })
    }

    async fn serve(&self, mut settings: LoadedSettings, log: &ProcessLog) -> Result<(), CommandFailure> {
        let mut stop = StopSignals::new(self.until_stdin_ends)?;
        let mut hang_up = listen(SignalKind::hangup())?;
        let mut manager = ServiceManager::of_this_process();
        let more_time = manager.extend_timeout();
        let mut address_file = None;
        let mut leave_address = |http| {
            let written = settings.config.data_dir.as_ref().map(|dir| HttpAddressFile::write(dir, http));
            address_file = written.transpose().unwrap_or_else(|error| {
                tracing::warn!(%error, "commands cannot find this node by its data directory: give them --http");
                None
            });
        };
        let node = tokio::select! {
            node = Node::start_and_report_http(settings.config.clone(), &mut leave_address) => node?,
            // A node that still waits for its peers has no clients to disconnect.
            () = stop.wait() => return Ok(()),
        };
        drop(more_time);
        let mut requests = node.reload_requests();
        let mut ready = format!(
            "ready node={} mqtt={} cluster={} http={}",
            node.name(),
            node.mqtt_addr(),
            node.cluster_addr(),
            node.http_addr()
        );
        for (listener, address) in &node.client_listeners()[1..] {
            ready += &format!(" {listener}={address}");
        }
        ready.extend(node.https_addr().map(|address| format!(" https={address}")));
        ready.push('\n');
        // The process that started the node may have closed its end. The node runs all the same.
        let _ = io::stdout().write_all(ready.as_bytes()).and_then(|()| io::stdout().flush());
        let status = format!("serving clients as {}", node.name());
        manager.ready(&status);
        let mut looks = tokio::time::interval(FILE_CHANGE_CHECK_EVERY);
        looks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let leaves = loop {
            let asker = tokio::select! {
                () = stop.wait() => break false,
                () = node.asked_to_leave() => break true,
                _ = hang_up.recv() => None,
                asker = requests.recv() => asker,
                _ = looks.tick() => {
                    tokio::select! {
                        () = settings.reload_changed_credentials(&node) => {}
                        () = manager.keep_alive() => {}
                    }
                    continue;
                }
                () = manager.keep_alive() => continue,
            };
            manager.reloading();
            let more_time = manager.extend_timeout();
            tokio::select! {
                answer = settings.reload(&self.given, &node, log) => drop((asker.map(|it| it.send(answer)), more_time)),
                () = manager.keep_alive() => {}
            }
            manager.ready(&status);
        };
        drop((requests, address_file));
        manager.stopping(if leaves { "leaving the cluster" } else { "stopping" });
        let _more_time = manager.extend_timeout();
        if leaves {
            node.leave().await
        } else {
            node.stop().await
        }
        Ok(())
    }
}

/// Warns if a default directory is new and others are beside it: a changed name or address may have led the node away from its data.
fn warn_of_other_data_dirs(dir: &Path) {
    let Some(Ok(entries)) = dir.parent().filter(|_| !dir.exists()).map(Path::read_dir) else { return };
    let is_unused = |other: &PathBuf| other.is_dir() && HttpAddressFile::read_if_running(other).is_none();
    let others = Vec::from_iter(entries.flatten().map(|entry| entry.path()).filter(is_unused));
    if !others.is_empty() {
        tracing::warn!(
            ?others,
            "the node begins a new data directory: if it has run with another --node or --cluster, give its former one with --data-dir"
        );
    }
}

fn listen(kind: SignalKind) -> Result<Signal, CommandFailure> {
    signal(kind).map_err(|error| CommandFailure::System("cannot wait for signals", error))
}

/// Creates a runtime with this number of threads, by default one for each core. With one thread it has no workers, which
/// costs less.
pub(super) fn runtime_with(threads: Option<usize>) -> Result<Runtime, CommandFailure> {
    let is_single =
        threads.unwrap_or_else(|| std::thread::available_parallelism().map_or(1, usize::from)) == 1;
    let mut builder = if is_single { Builder::new_current_thread() } else { Builder::new_multi_thread() };
    if let Some(threads) = threads {
        builder.worker_threads(threads);
    }
    builder.enable_all().build().map_err(|error| CommandFailure::System("cannot start the runtime", error))
}

/// The signals that stop a node.
pub(super) struct StopSignals {
    terminate: Signal,
    interrupt: Signal,
    stdin_ended: Option<oneshot::Receiver<()>>,
}

impl StopSignals {
    /// Starts to watch for signals, and for the end of standard input if requested.
    pub(super) fn new(with_stdin: bool) -> Result<StopSignals, CommandFailure> {
        Ok(StopSignals {
            terminate: listen(SignalKind::terminate())?,
            interrupt: listen(SignalKind::interrupt())?,
            stdin_ended: with_stdin.then(end_of_stdin),
        })
    }

    /// Returns when one of them comes.
    pub(super) async fn wait(&mut self) {
        let stdin_ended = async {
            match &mut self.stdin_ended {
                Some(ended) => drop(ended.await),
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            _ = self.terminate.recv() => {}
            _ = self.interrupt.recv() => {}
            () = stdin_ended => {}
        }
    }
}

/// Waits for the end of standard input on its own thread. Reading blocks, and must not delay the end of the runtime.
fn end_of_stdin() -> oneshot::Receiver<()> {
    let (ended, end) = oneshot::channel();
    std::thread::spawn(move || {
        let _ = io::copy(&mut io::stdin().lock(), &mut io::sink());
        let _ = ended.send(());
    });
    end
}
