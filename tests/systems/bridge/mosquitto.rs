//! A Mosquitto broker for a test.

use std::net::{SocketAddr, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use rustix::process::{Pid, Signal, kill_process};
use support::needs::has_program;
use support::processes::{PATIENCE, awaits, free_address};

/// A Mosquitto broker. When it is stopped, it keeps its sessions in a file.
pub struct Mosquitto {
    directory: PathBuf,
    port: u16,
    child: Child,
}

impl Mosquitto {
    /// Starts a broker with these lines in its configuration, after those of its listener. Returns `None` if it is not
    /// installed.
    pub fn start(name: &str, lines: &str) -> Option<Mosquitto> {
        has_program("mosquitto").then(|| Mosquitto::start_at(free_address().port(), name, lines))
    }

    /// Starts a broker on this port. It must be installed.
    pub fn start_at(port: u16, name: &str, lines: &str) -> Mosquitto {
        let directory =
            Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("mosquitto-{}-{name}", std::process::id()));
        std::fs::create_dir_all(&directory).expect("a writable target directory");
        let content = format!(
            "user root\nlistener {port} 127.0.0.1\nallow_anonymous true\npersistence true\n\
             persistence_location {}/\n{lines}\n",
            directory.display()
        );
        std::fs::write(directory.join("mosquitto.conf"), content).expect("a writable target directory");
        let child = run(&directory, port);
        Mosquitto { directory, port, child }
    }

    /// Returns the address of its listener.
    pub fn address(&self) -> SocketAddr {
        ([127, 0, 0, 1], self.port).into()
    }

    /// Stops the broker and starts it again.
    pub fn restart(&mut self) {
        self.stop();
        self.start_again();
    }

    /// Kills the broker, like a power failure.
    pub fn kill(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }

    /// Starts the broker again with the same configuration, after it has ended.
    pub fn start_again(&mut self) {
        self.child = run(&self.directory, self.port);
    }

    /// Stops the broker, which keeps its sessions.
    pub fn stop(&mut self) {
        let _ = kill_process(Pid::from_child(&self.child), Signal::TERM);
        self.child.wait().expect("a child of this process");
    }
}

impl Drop for Mosquitto {
    fn drop(&mut self) {
        self.stop();
        let _ = std::fs::remove_dir_all(&self.directory);
    }
}

fn run(directory: &Path, port: u16) -> Child {
    let child = Command::new("mosquitto")
        .arg("-c")
        .arg(directory.join("mosquitto.conf"))
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()
        .expect("it is installed");
    awaits("mosquitto listens", PATIENCE, || TcpStream::connect(("127.0.0.1", port)).is_ok());
    child
}
