//! The edges of a development cluster.

use std::path::Path;

use rumormq::admin::view::{AddedEdgeView, EdgeRequest};

use super::ports::DevClusterPorts;
use crate::cli::client::{NodeApiEndpoint, parse_api_response, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::remote::edges::EDGES_API_PATH;

/// The configuration of the hub's nodes.
pub(super) const DEV_HUB_CONFIG: &str = r#"
[[grant]]
name = "farm"
prefix = "farms/${edge}/"
up = ["farm/#"]
down = ["cmd/#"]
common = ["prices/#"]

[[queue]]
name = "readings"
filter = "farms/+/farm/#"
"#;

/// Adds an edge at the hub with these many nodes, and writes its token to a file. It blocks.
pub(super) fn add_edge_and_write_token(
    name: &str,
    ports: DevClusterPorts,
    nodes: u16,
    file: &Path,
) -> Result<(), CommandFailure> {
    let addresses = (0..nodes.min(3)).map(|node| format!("mqtt://{}", ports.mqtt(node))).collect();
    let request =
        EdgeRequest { name: name.to_owned(), grant: "farm".to_owned(), addresses, ..EdgeRequest::default() };
    let hub = NodeApiEndpoint { http: format!("http://{}", ports.http(0)), http_token_file: None };
    let AddedEdgeView { token, .. } =
        parse_api_response(&hub.post(EDGES_API_PATH, &serialize_api_response(&request)?)?)?;
    std::fs::write(file, token)
        .map_err(|error| CommandFailure::System("cannot write the enrolment token of an edge", error))
}
