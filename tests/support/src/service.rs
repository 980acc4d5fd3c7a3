//! A service on this machine that nodes ask by HTTP.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};

/// Returns the answer to the body of a request.
type Answer = Arc<dyn Fn(&str) -> String + Send + Sync>;

pub struct Service {
    pub url: String,
    answer: Arc<Mutex<Answer>>,
    /// The head of the last request.
    head: Arc<Mutex<String>>,
}

impl Service {
    /// Starts a service that answers each request with the result of `answer` for its body.
    pub fn start(answer: impl Fn(&str) -> String + Send + Sync + 'static) -> Service {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let url = format!("http://{}/", listener.local_addr().expect("bound"));
        let answer: Arc<Mutex<Answer>> = Arc::new(Mutex::new(Arc::new(answer)));
        let head = Arc::<Mutex<String>>::default();
        let (current, last) = (answer.clone(), head.clone());
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let (answer, last) = (current.lock().expect("an answer").clone(), last.clone());
                std::thread::spawn(move || serve(stream, &*answer, &last));
            }
        });
        Service { url, answer, head }
    }

    /// Returns the head of the last request in lower case; empty if there was none.
    #[allow(dead_code, reason = "several test programs share this file")]
    pub fn last_head(&self) -> String {
        self.head.lock().expect("a head").to_ascii_lowercase()
    }

    /// Replaces the answers.
    pub fn answers(&self, answer: impl Fn(&str) -> String + Send + Sync + 'static) {
        *self.answer.lock().expect("an answer") = Arc::new(answer);
    }
}

fn serve(mut stream: TcpStream, answer: &dyn Fn(&str) -> String, last: &Mutex<String>) {
    let mut reader = BufReader::new(stream.try_clone().expect("a socket"));
    let (mut length, mut head) = (0, String::new());
    loop {
        let mut line = String::new();
        if reader.read_line(&mut line).is_err() || line.trim().is_empty() {
            break;
        }
        if let Some(value) = line.to_ascii_lowercase().strip_prefix("content-length:") {
            length = value.trim().parse().expect("a number");
        }
        head += &line;
    }
    *last.lock().expect("a head") = head;
    let mut body = vec![0; length];
    if reader.read_exact(&mut body).is_ok() {
        // The node may have given up.
        let _ = stream.write_all(answer(&String::from_utf8_lossy(&body)).as_bytes());
    }
}

/// Returns a successful answer with this body.
pub fn ok(body: &str) -> String {
    format!("HTTP/1.1 200 OK\r\nContent-Length: {}\r\nConnection: close\r\n\r\n{body}", body.len())
}
