//! `rumormq routes`, `match`, `clients` and `subscriptions`: lists that a node returns page by page.

use std::collections::BTreeMap;

use clap::Args;
use rumormq::admin::ListPage;
use rumormq::admin::view::{
    ClientView, ClientsPage, ConsumersView, MatchView, Missing, RouteView, RoutesPage, SubscriptionView,
    SubscriptionsPage,
};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::ask::{print, print_to_stderr};
use crate::cli::client::{ApiClient, RequestNodeScope, parse_api_response, serialize_api_response};
use crate::cli::failure::CommandFailure;
use crate::cli::table::{TextTable, terminal_width};

/// Arguments of `rumormq routes`.
#[derive(Debug, Args)]
pub(in crate::cli) struct RoutesArgs {
    /// Only this filter
    #[arg(long)]
    filter: Option<String>,
    /// Only filters for which this node has subscribers
    #[arg(long, value_name = "NAME@HOST")]
    node: Option<String>,
    #[command(flatten)]
    client: ApiClient,
}

impl RoutesArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let page = self.all(false)?;
        if self.client.json {
            return print(&serialize_api_response(&page)?);
        }
        let away = self.all(true)?;
        print(&routes(page.routes, away.routes).within(terminal_width()).to_string())
    }

    /// Requests the routes of live nodes, or of unreachable ones.
    fn all(&self, away: bool) -> Result<RoutesPage, CommandFailure> {
        let parameters = [
            ("filter", self.filter.as_deref()),
            ("node", self.node.as_deref()),
            ("away", away.then_some("true")),
        ];
        self.client.all("/api/v1/routes", &parameters)
    }
}

/// Arguments of `rumormq match`.
#[derive(Debug, Args)]
pub(in crate::cli) struct MatchArgs {
    /// The topic of a publish
    topic: String,
    #[command(flatten)]
    client: ApiClient,
}

impl MatchArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let body = self.client.ask("/api/v1/match", &[("topic", &self.topic)])?;
        if self.client.json {
            return print(&body);
        }
        let ConsumersView { subscribers: MatchView { matches, away, .. }, queues, rules, histories, .. } =
            parse_api_response(&body)?;
        print(&routes(matches, away).within(terminal_width()).to_string())?;
        let queues = queues.iter().map(|it| format!("the queue {} takes it, by {}", it.name, it.filter));
        let rules = rules.iter().map(|it| {
            format!("the SQL rule {} runs on it, by {}, for {}", it.name, it.filter, it.to.join(", "))
        });
        let histories =
            histories.iter().map(|it| format!("the history {} records it, by {}", it.name, it.filter));
        queues.chain(rules).chain(histories).try_for_each(|line| print(&crate::cli::table::printable(&line)))
    }
}

/// Arguments of `rumormq clients`.
#[derive(Debug, Args)]
pub(in crate::cli) struct ClientsArgs {
    /// Only client identifiers that begin with this text
    #[arg(long)]
    prefix: Option<String>,
    /// Only clients of this user
    #[arg(long, value_name = "NAME")]
    username: Option<String>,
    /// Only connected clients (true), or only offline clients (false)
    #[arg(long, num_args = 0..=1, default_missing_value = "true", value_name = "true|false")]
    connected: Option<bool>,
    /// The nodes whose clients are listed
    #[arg(long, value_enum, default_value = "cluster")]
    scope: RequestNodeScope,
    #[command(flatten)]
    client: ApiClient,
}

impl ClientsArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let connected = self.connected.map(|connected| connected.to_string());
        let parameters = [
            ("prefix", self.prefix.as_deref()),
            ("username", self.username.as_deref()),
            ("connected", connected.as_deref()),
            ("scope", Some(self.scope.name())),
        ];
        self.client.print_list::<ClientsPage>("/api/v1/clients", &parameters, clients)
    }
}

/// Arguments of `rumormq subscriptions`.
#[derive(Debug, Args)]
pub(in crate::cli) struct SubscriptionsArgs {
    /// Only subscriptions of the client with this identifier
    #[arg(long = "client", value_name = "ID")]
    of: Option<String>,
    /// Only subscriptions to this filter, as it was subscribed to
    #[arg(long)]
    filter: Option<String>,
    /// The nodes whose clients are listed
    #[arg(long, value_enum, default_value = "cluster")]
    scope: RequestNodeScope,
    #[command(flatten)]
    client: ApiClient,
}

impl SubscriptionsArgs {
    pub(in crate::cli) fn execute(self) -> Result<(), CommandFailure> {
        let parameters = [
            ("client", self.of.as_deref()),
            ("filter", self.filter.as_deref()),
            ("scope", Some(self.scope.name())),
        ];
        self.client.print_list::<SubscriptionsPage>("/api/v1/subscriptions", &parameters, subscriptions)
    }
}

impl ApiClient {
    /// Requests all pages of a list, and prints them as JSON or as a table.
    pub(super) fn print_list<P: ListPage + Serialize + DeserializeOwned>(
        &self,
        path: &str,
        parameters: &[(&str, Option<&str>)],
        table: impl FnOnce(&[P::Entry]) -> TextTable,
    ) -> Result<(), CommandFailure> {
        let page: P = self.all(path, parameters)?;
        if self.json {
            return print(&serialize_api_response(&page)?);
        }
        let (entries, _, missing) = page.into_parts();
        print(&table(&entries).within(terminal_width()).to_string())?;
        print_unresponsive_nodes(&missing);
        Ok(())
    }
}

/// Reports nodes that have not answered. This goes to standard error, because a program may read the results.
pub(in crate::cli) fn print_unresponsive_nodes(missing: &[Missing]) {
    for Missing { node, reason } in missing {
        print_to_stderr(&format!("rumormq: no answer from {node}: {reason}"));
    }
}

/// Returns a table of the routes of live nodes, and of unreachable nodes. The latter get the publishes when they
/// return.
fn routes(live: Vec<RouteView>, away: Vec<RouteView>) -> TextTable {
    let mut nodes: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for route in live {
        let node = |name: &String| match route.members.get(name) {
            None => name.clone(),
            Some(members) => format!("{name} ({members})"),
        };
        nodes.entry(route.filter).or_default().extend(route.nodes.iter().map(node));
    }
    // Messages of a group go to its members on other nodes.
    for route in away.into_iter().filter(|route| route.members.is_empty()) {
        let node = |name: &String| format!("{name} (down or unreachable, messages wait)");
        nodes.entry(route.filter).or_default().extend(route.nodes.iter().map(node));
    }
    let mut table = TextTable::new(&["FILTER", "NODES"]);
    for (filter, nodes) in nodes {
        table.push(vec![filter, nodes.join(", ")]);
    }
    table
}

fn clients(clients: &[ClientView]) -> TextTable {
    let mut table = TextTable::new(&[
        "CLIENT", "NODE", "USER", "STATE", "ADDRESS", "MQTT", "SUBS", "INFLIGHT", "QUEUED", "COPY",
    ]);
    for client in clients {
        let or_dash = |text: &Option<String>| text.clone().unwrap_or_else(|| "-".to_owned());
        table.push(vec![
            client.client.clone(),
            client.node.clone(),
            or_dash(&client.username),
            if client.connected { "connected" } else { "away" }.to_owned(),
            or_dash(&client.address),
            or_dash(&client.protocol),
            client.subscriptions.to_string(),
            client.inflight.to_string(),
            client.queued.to_string(),
            or_dash(&client.copy),
        ]);
    }
    table
}

fn subscriptions(subscriptions: &[SubscriptionView]) -> TextTable {
    let mut table = TextTable::new(&["CLIENT", "FILTER", "NODE", "QOS", "OPTIONS"]);
    for it in subscriptions {
        let options = [
            it.no_local.then(|| "no-local".to_owned()),
            it.retain_as_published.then(|| "retain-as-published".to_owned()),
            it.identifier.map(|identifier| format!("id={identifier}")),
        ];
        let options: Vec<String> = options.into_iter().flatten().collect();
        let options = if options.is_empty() { "-".to_owned() } else { options.join(" ") };
        table.push(vec![it.client.clone(), it.filter.clone(), it.node.clone(), it.qos.to_string(), options]);
    }
    table
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Write};
    use std::net::TcpListener;

    use rumormq::config::Config;
    use rumormq::node::Node;
    use serde_json::{Value, json};

    use super::*;
    use crate::cli::client::NodeApiEndpoint;

    #[test]
    fn all_pages_are_fetched_and_joined() {
        let runtime =
            tokio::runtime::Builder::new_multi_thread().worker_threads(1).enable_all().build().unwrap();
        let node = runtime.block_on(Node::start(Config::local("a").unwrap())).unwrap();
        let filters: Vec<String> = (0..2500).map(|i| format!("t/{i:04}/ä &/#")).collect();
        let _subscriptions =
            Vec::from_iter(filters.iter().map(|it| runtime.block_on(node.subscribe(it)).unwrap()));
        let target = NodeApiEndpoint { http: node.http_addr().to_string(), http_token_file: None };
        let client = ApiClient { target, json: false };
        let mut routes = RoutesArgs { filter: None, node: None, client };
        let got: Vec<String> =
            routes.all(false).unwrap().routes.into_iter().map(|route| route.filter).collect();
        assert_eq!(got, filters);
        routes.filter = Some(filters[7].clone());
        assert_eq!(routes.all(false).unwrap().routes.len(), 1);
        routes.node = Some("c@d".to_owned());
        assert_eq!(routes.all(false).unwrap(), RoutesPage::default());
        let refused = routes.client.ask("/api/v1/match", &[("topic", "#")]).unwrap_err().to_string();
        assert!(
            refused.ends_with("answers 400 Bad Request: topic: a topic name contains no wildcard"),
            "{refused}"
        );
    }

    #[test]
    fn nodes_that_are_away_are_listed_with_live_ones() {
        let route = |filter: &str, nodes: &[&str]| RouteView {
            filter: filter.to_owned(),
            nodes: nodes.iter().map(|node| (*node).to_owned()).collect(),
            members: BTreeMap::new(),
        };
        let group = RouteView { members: [("n3@h".to_owned(), 2)].into(), ..route("$share/g/a", &["n3@h"]) };
        let table =
            routes(vec![route("a", &["n1@h"])], vec![route("a", &["n3@h"]), route("b", &["n3@h"]), group]);
        assert_eq!(
            table.to_string(),
            "FILTER  NODES\n\
             a       n1@h, n3@h (down or unreachable, messages wait)\n\
             b       n3@h (down or unreachable, messages wait)\n"
        );
    }

    /// Returns a client of a server that gives these answers, one for each request.
    fn answering(answers: Vec<Value>) -> ApiClient {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let target =
            NodeApiEndpoint { http: listener.local_addr().unwrap().to_string(), http_token_file: None };
        std::thread::spawn(move || {
            for answer in answers {
                let (mut stream, _) = listener.accept().unwrap();
                BufReader::new(&stream).lines().find(|line| line.as_ref().unwrap().is_empty());
                write!(stream, "HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n{answer}").unwrap();
            }
        });
        ApiClient { target, json: false }
    }

    #[test]
    fn clients_of_all_nodes_are_a_table_and_the_missing_are_known() {
        let page = |client, node, username: Option<&str>, next: Option<&str>| {
            let client = json!({
                "client": client, "node": node, "username": username, "connected": username.is_none(), "address": "127.0.0.1:50000",
                "protocol": "5.0", "session_expiry_secs": 0, "subscriptions": 1, "inflight": 0, "queued": 0, "unacknowledged": 0,
                "will": false,
            });
            json!({"clients": [client], "next": next, "missing": [{"node": "node3@h", "reason": "it is late"}]})
        };
        let subscriptions_page = json!({"missing": [], "subscriptions": (["#", "$share/g/a"].map(|filter| json!({
            "client": "c0003", "filter": filter, "node": "node1@h", "qos": 1, "no_local": false, "retain_as_published": false,
            "identifier": 7,
        })))});
        let pages =
            [page("a-away", "node2@h", Some("alice"), Some("a")), page("c0000", "node1@h", None, None)];
        let client = answering([&pages[..], &[subscriptions_page]].concat());
        let page: ClientsPage = client.all("/api/v1/clients", &[("scope", Some("cluster"))]).unwrap();
        assert_eq!(page.missing.len(), 1, "it is missing on each page, and named once");
        assert_eq!(
            clients(&page.clients).to_string(),
            "CLIENT  NODE     USER   STATE      ADDRESS          MQTT  SUBS  INFLIGHT  QUEUED  COPY\n\
             a-away  node2@h  alice  away       127.0.0.1:50000  5.0   1     0         0       -\n\
             c0000   node1@h  -      connected  127.0.0.1:50000  5.0   1     0         0       -\n"
        );
        let page: SubscriptionsPage = client
            .all("/api/v1/subscriptions", &[("client", Some("c0003")), ("scope", Some("node"))])
            .unwrap();
        assert_eq!(
            subscriptions(&page.subscriptions).to_string(),
            "CLIENT  FILTER      NODE     QOS  OPTIONS\n\
             c0003   #           node1@h  1    id=7\n\
             c0003   $share/g/a  node1@h  1    id=7\n"
        );
    }
}
