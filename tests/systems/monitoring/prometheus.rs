//! A real Prometheus with the configuration of this repository, which asks one node for all others.

use std::collections::BTreeMap;
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use serde_json::Value;
use support::processes::http::Http;
use support::processes::netns::Namespace;
use support::processes::{self};

use crate::monitoring::dashboards::folder;

const PORT: u16 = 9090;

/// Longest time until something is visible in Prometheus.
const SHOWN: Duration = Duration::from_secs(30);

/// An expression, and a check that all of its values must pass.
pub type Condition = (&'static str, fn(f64) -> bool);

/// A Prometheus process. When it is dropped, it ends and its data is deleted.
pub struct Prometheus {
    process: Child,
    http: Http,
    folder: PathBuf,
}

/// A series in a query's result.
#[derive(Clone, Debug)]
pub struct Series {
    labels: BTreeMap<String, String>,
    value: f64,
}

impl Series {
    pub fn label(&self, name: &str) -> &str {
        self.labels.get(name).map_or("", String::as_str)
    }

    pub fn value(&self) -> f64 {
        self.value
    }
}

impl Prometheus {
    /// Starts Prometheus on `host`. It only knows `node` of the cluster. It scrapes every second.
    pub fn start(host: &Arc<Namespace>, node: SocketAddr) -> Prometheus {
        let name = format!("prometheus-{}", std::process::id());
        let own = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
        let _ = fs::remove_dir_all(&own);
        fs::create_dir_all(&own).expect("a writable target directory");
        let source = folder().join("prometheus");
        let settings = fs::read_to_string(source.join("prometheus.yml")).expect("a configuration");
        // Changes only addresses, paths and intervals.
        let settings = settings
            .replace(": 5s", ": 1s")
            .replace("refresh_interval: 15s", "refresh_interval: 1s")
            .replace("127.0.0.1:18083", &node.to_string());
        assert!(settings.contains(&node.to_string()), "{settings}");
        fs::write(own.join("prometheus.yml"), settings).expect("it can be written");
        fs::copy(source.join("rumormq.rules.yml"), own.join("rumormq.rules.yml")).expect("rules");
        let address = SocketAddr::new(host.address(), PORT);
        let process = host
            .command("prometheus")
            .arg(format!("--config.file={}", own.join("prometheus.yml").display()))
            .arg(format!("--storage.tsdb.path={}", own.join("data").display()))
            .arg(format!("--web.listen-address={address}"))
            .stdout(Stdio::null())
            .stderr(fs::File::create(own.join("log")).expect("it can be written"))
            .spawn()
            .expect("it starts");
        Prometheus { process, http: Http::new(address, Some(host.clone())), folder: own }
    }

    /// Returns the result of a query at this time, or `None` if there is no answer.
    pub fn try_query(&self, expression: &str, at: f64) -> Option<Vec<Series>> {
        let path = format!("/api/v1/query?time={at:.3}&query={}", encode(expression));
        let answer = self.get(&path)?;
        let result = answer["data"]["result"].as_array().cloned().unwrap_or_default();
        Some(result.iter().map(read).collect())
    }

    #[track_caller]
    pub fn query(&self, expression: &str, at: f64) -> Vec<Series> {
        self.try_query(expression, at).unwrap_or_else(|| panic!("no answer to {expression}:\n{}", self.log()))
    }

    /// Waits until all of these conditions hold at the same time. Returns that time.
    #[track_caller]
    pub fn awaits(&self, what: &str, conditions: &[Condition]) -> f64 {
        let mut moment = 0.0;
        processes::awaits(what, SHOWN, || {
            // The samples of the current moment are not complete yet.
            moment = now() - 1.0;
            conditions.iter().all(|(expression, fits)| {
                let found = self.try_query(expression, moment).unwrap_or_default();
                !found.is_empty() && found.iter().all(|series| fits(series.value()))
            })
        });
        moment
    }

    /// Returns the alerts as Prometheus has read them.
    pub fn rules(&self) -> Vec<Value> {
        let answer = self.get("/api/v1/rules").expect("rules");
        let groups = answer["data"]["groups"].as_array().cloned().unwrap_or_default();
        groups.iter().flat_map(|group| group["rules"].as_array().cloned().unwrap_or_default()).collect()
    }

    fn get(&self, path: &str) -> Option<Value> {
        serde_json::from_str(&self.http.try_get(path)?).ok()
    }

    fn log(&self) -> String {
        fs::read_to_string(self.folder.join("log")).unwrap_or_default()
    }
}

impl Drop for Prometheus {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
        if std::thread::panicking() {
            eprintln!("---- what Prometheus logged\n{}", self.log());
        }
        let _ = fs::remove_dir_all(&self.folder);
    }
}

/// Returns the seconds since 1970.
fn now() -> f64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or(Duration::ZERO).as_secs_f64()
}

fn read(series: &Value) -> Series {
    let labels = series["metric"].as_object().into_iter().flatten();
    let labels = labels.map(|(name, value)| (name.clone(), value.as_str().unwrap_or_default().to_owned()));
    let value = series["value"][1].as_str().and_then(|text| text.parse().ok());
    Series { labels: labels.collect(), value: value.expect("a number") }
}

fn encode(text: &str) -> String {
    percent_encoding::utf8_percent_encode(text, percent_encoding::NON_ALPHANUMERIC).to_string()
}
