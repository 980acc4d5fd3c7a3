//! Two or more processes share a set of words. In two terminals, run:
//!
//! ```text
//! cargo run -p rumormq-gossip --example shared_set -- 127.0.0.1:7001
//! cargo run -p rumormq-gossip --example shared_set -- 127.0.0.1:7002 127.0.0.1:7001
//! ```
//!
//! Type `apple` to insert that word, and `-apple` to remove it. Ctrl-D leaves the set.

use std::error::Error;
use std::net::SocketAddr;

use rumormq_gossip::{NodeName, SharedSet, SharedSetConfig};

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let mut arguments = std::env::args().skip(1);
    let listen: SocketAddr = arguments.next().ok_or("usage: shared_set ADDRESS [SEED...]")?.parse()?;
    let name = NodeName::parse(&format!("process{}@localhost", std::process::id()))?;
    let mut config = SharedSetConfig::new("words", name, listen);
    config.seeds = arguments.collect();
    let mut set = SharedSet::join(config).await?;
    println!("listening on {}", set.address());

    let (typed, mut lines) = tokio::sync::mpsc::channel(1);
    std::thread::spawn(move || std::io::stdin().lines().try_for_each(|line| typed.blocking_send(line)));
    loop {
        tokio::select! {
            () = set.changed() => {}
            line = lines.recv() => match line.transpose()? {
                Some(line) if line.starts_with('-') => _ = set.remove(&line[1..]),
                Some(word) => set.insert(word)?,
                None => break,
            },
        }
        let words = set.elements().into_iter().map(|word| String::from_utf8_lossy(&word).into_owned());
        println!("{:?}", Vec::from_iter(words));
    }
    set.leave().await;
    Ok(())
}
