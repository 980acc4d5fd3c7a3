//! Brokers as processes on loopback, each with a directory of its own.

use std::fs;
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::DirBuilderExt;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

pub struct Broker {
    pub port: u16,
    dir: PathBuf,
    command: Command,
    child: Child,
    /// The most memory of its earlier processes, in MiB.
    earlier_peak: u64,
}

fn free_port() -> u16 {
    TcpListener::bind("127.0.0.1:0").and_then(|it| it.local_addr()).expect("a free port").port()
}

/// Starts nodes with data directories, and default settings otherwise. `RUMORMQ` may name another build.
pub fn cluster(size: usize) -> Vec<Broker> {
    let program = std::env::var("RUMORMQ").unwrap_or_else(|_| env!("CARGO_BIN_EXE_rumormq").to_owned());
    let links: Vec<String> = (0..size).map(|_| format!("127.0.0.1:{}", free_port())).collect();
    let node = |(number, link): (usize, &String)| {
        let start = |port, dir: &str| {
            let mut command = Command::new(&program);
            command.args(["run", "--http=127.0.0.1:0", "--data-dir", dir, "--cluster", link]);
            command.args(links[..number].iter().map(|earlier| format!("--join={earlier}")));
            command.args([format!("--node=n{number}@127.0.0.1"), format!("--mqtt=127.0.0.1:{port}")]);
            command
        };
        Broker::start(start).expect("the command starts")
    };
    let nodes = links.iter().enumerate().map(node).collect();
    std::thread::sleep(Duration::from_secs(2));
    nodes
}

/// Starts Mosquitto with persistence, if it is installed.
pub fn mosquitto() -> Option<Broker> {
    Broker::configured("mosquitto", |port, dir| {
        format!(
            "user root\nlistener {port} 127.0.0.1\nallow_anonymous true\nset_tcp_nodelay true\nmax_queued_messages 0\n\
             max_inflight_messages 1024\npersistence true\npersistence_location {dir}/\n"
        )
    })
}

/// Starts NATS with JetStream, if it is installed.
pub fn nats() -> Option<Broker> {
    Broker::configured("nats-server", |port, dir| {
        format!(
            "server_name: bench\nlisten: \"127.0.0.1:-1\"\njetstream {{ store_dir: \"{dir}\" }}\nmqtt {{ listen: \"127.0.0.1:{port}\" }}\n"
        )
    })
}

impl Broker {
    fn configured(program: &str, settings: impl Fn(u16, &str) -> String) -> Option<Broker> {
        Broker::start(|port, dir| {
            let (file, mut command) = (format!("{dir}/settings.conf"), Command::new(program));
            fs::write(&file, settings(port, dir)).expect("a file");
            command.args(["-c", &file]);
            command
        })
    }

    fn start(command: impl FnOnce(u16, &str) -> Command) -> Option<Broker> {
        let port = free_port();
        let dir = std::env::temp_dir().join(format!("rumormq-backlogs-{port}"));
        fs::DirBuilder::new().mode(0o700).create(&dir).expect("a directory");
        let mut command = command(port, dir.to_str().expect("text"));
        let log = fs::File::create(dir.join("log")).expect("a file");
        let child = command
            .stdout(Stdio::null())
            .stderr(log)
            .spawn()
            .inspect_err(|_| drop(fs::remove_dir_all(&dir)))
            .ok()?;
        let broker = Broker { port, dir, command, child, earlier_peak: 0 };
        broker.await_port();
        Some(broker)
    }

    fn await_port(&self) {
        let began = Instant::now();
        while TcpStream::connect(("127.0.0.1", self.port)).is_err() {
            assert!(began.elapsed() < Duration::from_secs(30), "the broker does not start");
            std::thread::sleep(Duration::from_millis(5));
        }
    }

    /// Kills the process, and starts it again.
    pub fn crash(&mut self) {
        self.earlier_peak = self.peak_mib();
        self.child.kill().and_then(|()| self.child.wait()).expect("a child of this process");
        self.child = self.command.spawn().expect("the command starts");
        self.await_port();
    }

    pub fn signal(&self, name: &str) {
        Command::new("kill").args([name, &self.child.id().to_string()]).status().expect("kill runs");
    }

    /// Returns the most memory that it has had.
    pub fn peak_mib(&self) -> u64 {
        self.earlier_peak.max(self.status_mib("VmHWM:"))
    }

    pub fn memory_mib(&self) -> u64 {
        self.status_mib("VmRSS:")
    }

    fn status_mib(&self, key: &str) -> u64 {
        let status =
            fs::read_to_string(format!("/proc/{}/status", self.child.id())).expect("the broker runs");
        let kib = status
            .lines()
            .find_map(|line| line.strip_prefix(key)?.strip_suffix("kB")?.trim().parse::<u64>().ok());
        kib.expect("a size") >> 10
    }

    pub fn disk_mib(&self) -> u64 {
        let files = fs::read_dir(&self.dir).expect("a directory").flatten();
        files.filter_map(|file| Some(file.metadata().ok()?.len())).sum::<u64>() >> 20
    }

    /// Returns the warnings and errors in its log.
    pub fn warnings(&self) -> Vec<String> {
        let log = fs::read_to_string(self.dir.join("log")).unwrap_or_default();
        log.lines()
            .filter(|line| line.contains(" WARN ") || line.contains(" ERROR "))
            .map(str::to_owned)
            .collect()
    }
}

impl Drop for Broker {
    fn drop(&mut self) {
        let _ = self.child.kill().and_then(|()| self.child.wait());
        let _ = fs::remove_dir_all(&self.dir);
    }
}
