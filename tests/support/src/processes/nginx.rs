//! A real nginx in front of a node.

use std::fs;
use std::net::TcpStream;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use super::ports::KeptPort;
use super::{PATIENCE, Process, awaits};

/// An nginx process that ends with the test. It serves the same with and without TLS.
pub struct Nginx {
    child: Child,
    pub plain: KeptPort,
    pub tls: KeptPort,
    pub directory: PathBuf,
}

impl Nginx {
    /// Starts nginx with a site that is written for port 443, for files in `/etc/nginx`, and for a node at port 18083.
    pub fn start(directory: &Path, site: &str, node: &Process) -> Nginx {
        let certified = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("a certificate");
        fs::write(directory.join("example.org.pem"), certified.cert.pem()).expect("written");
        fs::write(directory.join("example.org.key"), certified.signing_key.serialize_pem()).expect("written");
        let [plain, tls] = [(); 2].map(|()| KeptPort::new([127, 0, 0, 1].into()));
        let site = site
            .replace("listen 443 ssl;", &format!("listen {}; listen {} ssl;", plain.address(), tls.address()))
            .replace("127.0.0.1:18083", &node.http_addr().to_string())
            .replace("/etc/nginx", &directory.to_string_lossy());
        let paths =
            ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(|it| format!("{it}_temp_path {it};"));
        let text = format!(
            "daemon off; master_process off; pid nginx.pid; events {{}} http {{ access_log off; {}\n{site} }}",
            paths.concat()
        );
        fs::write(directory.join("nginx.conf"), text).expect("written");
        let mut command = Command::new("setpriv");
        if Nginx::has_own_account() {
            command.args(["--reuid=65534", "--inh-caps=+dac_override", "--ambient-caps=+dac_override"]);
        }
        command.arg("/usr/sbin/nginx");
        command.args(["-e", "stderr", "-c", "nginx.conf", "-p"]).arg(directory);
        let child = command.stdin(Stdio::null()).spawn().expect("it starts");
        let nginx = Nginx { child, plain, tls, directory: directory.to_owned() };
        awaits("nginx listens", PATIENCE, || TcpStream::connect(nginx.tls.address()).is_ok());
        nginx
    }

    /// Returns whether nginx gets an account of its own, as its workers usually have. That needs root.
    pub fn has_own_account() -> bool {
        fs::metadata("/proc/self").is_ok_and(|process| process.uid() == 0)
    }
}

impl Drop for Nginx {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
        let _ = fs::remove_dir_all(&self.directory);
    }
}
