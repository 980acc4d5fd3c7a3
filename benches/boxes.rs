//! Runs many edges in one process, for `benches/edges`. Each argument is a file with a token.
//!
//! It answers each line of its input with one: `publish N` has each box publish so many readings, and `commands` counts
//! the different commands that all have got.

use std::collections::BTreeSet;
use std::error::Error;
use std::path::PathBuf;
use std::sync::Arc;

use parking_lot::Mutex;
use rumormq::config::{Config, EdgeToken};
use rumormq::node::Node;

fn main() -> Result<(), Box<dyn Error>> {
    let runtime = tokio::runtime::Runtime::new()?;
    let (mut nodes, commands) = (Vec::new(), Arc::new(Mutex::new(BTreeSet::new())));
    for (index, file) in std::env::args().skip(1).map(PathBuf::from).enumerate() {
        let mut config = Config::local("box")?;
        config.edge_token = Some(EdgeToken::parse(&std::fs::read_to_string(&file)?)?);
        config.data_dir = Some(file.with_extension("data"));
        let node = runtime.block_on(Node::start(config))?;
        let (mut subscription, commands) = (runtime.block_on(node.subscribe("cmd/#"))?, commands.clone());
        runtime.spawn(async move {
            while let Some(message) = subscription.next().await {
                commands.lock().insert((index, message.payload().to_vec()));
            }
        });
        nodes.push(Arc::new(node));
    }
    println!("{}", nodes.len());
    for line in std::io::stdin().lines() {
        match line?.strip_prefix("publish ").map(str::parse).transpose()? {
            Some(count) => {
                let tasks: Vec<_> =
                    nodes.iter().map(|node| runtime.spawn(publish(node.clone(), count))).collect();
                let counts: Result<Vec<_>, _> =
                    tasks.into_iter().map(|task| runtime.block_on(task)).collect();
                println!("{}", counts?.iter().sum::<usize>());
            }
            None => println!("{}", commands.lock().len()),
        }
    }
    Ok(())
}

/// Returns the number of readings that are acknowledged.
async fn publish(node: Arc<Node>, count: usize) -> usize {
    let mut acknowledged = 0;
    for number in 0..count {
        let reading = format!(r#"{{"n": {number}, "t": 21.5, "text": "{:80}"}}"#, "sold");
        acknowledged += usize::from(node.publish("sales/1", reading).await.is_ok_and(|it| it.acknowledged));
    }
    acknowledged
}
