//! Finds the node that a command asks. `rumormq run` leaves its HTTP address in its data directory for that.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::net::{Ipv4Addr, SocketAddr};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use clap::error::ErrorKind;
use clap::{ArgMatches, Args, Command, FromArgMatches};
use rumormq::config::{Config, SETTINGS, Sources, unquoted};
use rumormq_machine::text_file::{self, TextFileKind};

use super::client::NodeApiEndpoint;
use super::given::environment;

const HTTP_ADDRESS_FILE_NAME: &str = "http-address";

/// The file with the HTTP address of a running node. It is removed when this is dropped.
pub(super) struct HttpAddressFile {
    path: PathBuf,
    /// Holds a lock, by which commands tell the file from one that a crashed node has left.
    locked: fs::File,
}

/// The flags that name a node.
#[derive(Args)]
struct TargetNodeFlags {
    /// HTTP address of the node to ask [environment: RUMORMQ_HTTP] [default: http://127.0.0.1:18083]
    #[arg(long, value_name = "URL")]
    http: Option<String>,
    /// Ask the node that runs with this data directory [environment: RUMORMQ_DATA_DIR]
    #[arg(long, value_name = "DIR")]
    data_dir: Option<PathBuf>,
    /// Ask the node that runs with this configuration file [environment: RUMORMQ_CONFIG]
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// A file with your API token, or with the secret that the node requires [environment: RUMORMQ_HTTP_TOKEN_FILE]
    #[arg(long, value_name = "FILE")]
    http_token_file: Option<PathBuf>,
}

impl HttpAddressFile {
    pub fn write(dir: &Path, http: SocketAddr) -> io::Result<HttpAddressFile> {
        let path = dir.join(HTTP_ADDRESS_FILE_NAME);
        let locked = OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(&path)?;
        let mut this = HttpAddressFile { path, locked };
        this.locked.write_all(format!("{http}\n").as_bytes())?;
        this.locked.lock().map(|()| this)
    }

    /// Returns the address of the node that runs with this directory, if one does.
    pub fn read_if_running(dir: &Path) -> Option<String> {
        let lock = fs::File::open(dir.join(HTTP_ADDRESS_FILE_NAME)).ok()?.try_lock_shared();
        matches!(lock, Err(fs::TryLockError::WouldBlock)).then(|| HttpAddressFile::read(dir).ok())?
    }

    fn read(dir: &Path) -> Result<String, String> {
        let path = dir.join(HTTP_ADDRESS_FILE_NAME);
        text_file::read(&path, TextFileKind::LINE).map(|text| text.trim().to_owned()).map_err(|error| {
            format!("cannot read {}: {error}; is a node running with this --data-dir?", path.display())
        })
    }
}

impl Drop for HttpAddressFile {
    fn drop(&mut self) {
        // The next start replaces a file that stays.
        let _ = fs::remove_file(&self.path);
    }
}

impl TargetNodeFlags {
    /// Returns the node. A flag that leads to none is an error, and a variable that leads to none is skipped.
    fn find(self) -> Result<NodeApiEndpoint, String> {
        let (http, token_file) = match (self.http, self.data_dir, self.config) {
            (Some(http), ..) => return Ok(NodeApiEndpoint { http, http_token_file: self.http_token_file }),
            (None, None, None) => {
                let of_file = read_env_var(Sources::FILE_VARIABLE)
                    .and_then(|it| read_http_address_and_token_path(it.as_ref()).ok());
                let (http, token_file) = of_file.unwrap_or_default();
                let of_dir = || HttpAddressFile::read(read_env_var("RUMORMQ_DATA_DIR")?.as_ref()).ok();
                match read_env_var("RUMORMQ_HTTP") {
                    // That may be another node, which must not get this one's token.
                    Some(http) => (Some(http), None),
                    None if ["RUMORMQ_DATA_DIR", Sources::FILE_VARIABLE].map(read_env_var)
                        == [None, None] =>
                    {
                        (find_in_default_data_dir(&toml::Table::new()), None)
                    }
                    None => (of_dir().or(http), token_file),
                }
            }
            (None, dir, config) => {
                let (http, token_file) =
                    config.as_deref().map(read_http_address_and_token_path).transpose()?.unwrap_or_default();
                (dir.as_deref().map(HttpAddressFile::read).transpose()?.or(http), token_file)
            }
        };
        // A user who may not read the token can still ask for what needs none.
        let token_file = token_file
            .filter(|it| read_env_var("RUMORMQ_HTTP_TOKEN_FILE").is_none() && fs::File::open(it).is_ok());
        let http = http.map_or_else(|| Config::default().http.to_string(), local_connect_address);
        Ok(NodeApiEndpoint { http, http_token_file: self.http_token_file.or(token_file) })
    }
}

/// Returns the HTTP address and the token file of a configuration. Its other settings and files are not read.
fn read_http_address_and_token_path(path: &Path) -> Result<(Option<String>, Option<PathBuf>), String> {
    let name = path.display();
    let text = text_file::read(path, TextFileKind::CONFIGURATION)
        .map_err(|error| format!("cannot read {name}: {error}"))?;
    let file: toml::Table =
        text.parse().map_err(|_| format!("{name} is not valid TOML: `rumormq check` says why"))?;
    let listen = |key: &str| file.get("listen")?.get(key)?.as_str().filter(|it| !it.is_empty());
    let running = match file.get("data_dir").and_then(toml::Value::as_str).filter(|it| !it.is_empty()) {
        Some(dir) => HttpAddressFile::read(dir.as_ref()).ok(),
        None => find_in_default_data_dir(&file),
    };
    Ok((running.or(listen("http").map(str::to_owned)), listen("http_token_file").map(PathBuf::from)))
}

/// Returns the HTTP address of the node that runs in the default directory for the environment and this configuration file.
fn find_in_default_data_dir(file: &toml::Table) -> Option<String> {
    let mut config = Config::default();
    for setting in SETTINGS.iter().filter(|it| ["node", "cluster", "mqtt", "in_memory"].contains(&it.name)) {
        let in_file = || {
            let value = file.get("listen").and_then(|it| it.get(setting.name));
            match value.or_else(|| file.get(setting.name).filter(|it| !it.is_table()))? {
                toml::Value::Boolean(value) => Some(value.to_string()),
                value => value.as_str().filter(|it| !it.is_empty()).map(str::to_owned),
            }
        };
        if let Some(text) = read_env_var(&setting.variable()).or_else(in_file) {
            setting.set(&mut config, &text).ok()?;
        }
    }
    HttpAddressFile::read_if_running(&config.default_data_dir(&environment).filter(|_| !config.in_memory)?)
}

/// Returns the address at which this machine reaches a listener.
fn local_connect_address(http: String) -> String {
    // The setting may have brackets around IPv4, too.
    match http.parse::<SocketAddr>().or_else(|_| http.replace(['[', ']'], "").parse()) {
        Ok(bound) if bound.ip().is_unspecified() => format!("{}:{}", Ipv4Addr::LOCALHOST, bound.port()),
        Ok(bound) => bound.to_string(),
        Err(_) => http,
    }
}

fn read_env_var(name: &str) -> Option<String> {
    Some(unquoted(&std::env::var(name).ok()?).to_owned()).filter(|value| !value.is_empty())
}

impl Args for NodeApiEndpoint {
    fn augment_args(command: Command) -> Command {
        TargetNodeFlags::augment_args(command)
    }

    fn augment_args_for_update(command: Command) -> Command {
        TargetNodeFlags::augment_args_for_update(command)
    }
}

impl FromArgMatches for NodeApiEndpoint {
    fn from_arg_matches(matches: &ArgMatches) -> Result<NodeApiEndpoint, clap::Error> {
        TargetNodeFlags::from_arg_matches(matches)?.find().map_err(|why| clap::Error::raw(ErrorKind::Io, why))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        NodeApiEndpoint::from_arg_matches(matches).map(|node| *self = node)
    }
}
