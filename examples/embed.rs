//! Runs two nodes inside another program, each with a data directory. The second joins by invitation, and finds a retained
//! message. The configuration is plain data, and the data of the HTTP API is available as values.
//!
//! Run it with `cargo run --example embed`.

use std::error::Error;
use std::path::Path;

use rumormq::admin::view::InvitationRequest;
use rumormq::codec::packet::QoS;
use rumormq::config::Config;
use rumormq::node::{Message, Node};
use rumormq::topic::Topic;

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    // A real program keeps its directory, and so its cluster, sessions and retained messages.
    let data = std::env::temp_dir().join(format!("rumormq-embed-{}", std::process::id()));
    let result = run(&data).await;
    std::fs::remove_dir_all(&data)?;
    result
}

async fn run(data: &Path) -> Result<(), Box<dyn Error>> {
    // `Config::local` uses free ports of loopback. `Config::default()` has the ports of the command instead.
    let data_dir = Some(data.join("office"));
    let office = Node::start(Config { data_dir, new_cluster: true, ..Config::local("office")? }).await?;
    println!(
        "{} takes MQTT clients on {}, and has its console at http://{}",
        office.name(),
        office.mqtt_addr(),
        office.http_addr()
    );

    let mut mode = Message::new(Topic::new("fleet/mode")?, "night");
    (mode.qos, mode.retain) = (QoS::AtLeastOnce, true);
    office.view().publish(mode).await?;

    // An invitation is a secret. Carry it to the other machine as a file.
    let addresses = vec![office.cluster_addr().to_string()];
    let invitation = office.invite(InvitationRequest { addresses, ..InvitationRequest::default() }).await?;
    let file = data.join("office/invitation");
    std::fs::write(&file, invitation.invitation)?;
    let data_dir = Some(data.join("truck"));
    let truck = Node::start(Config { data_dir, invite_file: Some(file), ..Config::local("truck")? }).await?;

    let retained = truck.subscribe("fleet/mode").await?.next().await.ok_or("the node has stopped")?;
    println!("the truck finds {}: {}", retained.topic(), String::from_utf8_lossy(retained.payload()));

    // `publish` uses QoS 1, and returns when every node with a subscriber has the message.
    let mut positions = office.subscribe("fleet/+/position").await?;
    truck.publish("fleet/truck/position", "52.5,13.4").await?;
    let position = positions.next().await.ok_or("the node has stopped")?;
    println!("the office gets {}: {}", position.topic(), String::from_utf8_lossy(position.payload()));

    for member in office.view().cluster().members {
        println!("member {} is {:?}, with {} routes", member.name, member.state, member.routes);
    }
    truck.stop().await;
    office.stop().await;
    Ok(())
}
