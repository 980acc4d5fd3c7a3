//! The parameters of queries. Their comments are the API's own description.

use axum::extract::{FromRequestParts, Query};
use axum::http::request::Parts;
use rumormq_machine::{clock, moment};
use schemars::JsonSchema;
use serde::Deserialize;
use serde::de::DeserializeOwned;

use super::cursor::PageCursor;
use super::page::{DEFAULT_LIMIT, MAX_LIMIT, PageRange};
use super::refusal::ApiError;
use crate::broker::Kick;

/// The nodes that answer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(super) enum Scope {
    /// Only the node itself.
    #[default]
    Node,
    /// All nodes that can be reached.
    Cluster,
}

/// The treatment of a kicked client's session.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(super) enum SessionFate {
    /// The session ends.
    #[default]
    End,
    /// The session stays until it expires.
    Keep,
}

impl SessionFate {
    /// Returns what a client must have so that it can be kicked.
    pub(super) fn kick_target_description(self) -> &'static str {
        match self {
            SessionFate::End => "session",
            SessionFate::Keep => "connection",
        }
    }
}

impl From<SessionFate> for Kick {
    fn from(fate: SessionFate) -> Kick {
        match fate {
            SessionFate::End => Kick::Session,
            SessionFate::Keep => Kick::Connection,
        }
    }
}

/// Declares the parameters of a query: a struct that is read from requests and reports errors in them.
macro_rules! parameters {
    ($($(#[$about:meta])* $name:ident { $($(#[$field_about:meta])* $field:ident: $type:ty,)* })*) => {
        $(
            $(#[$about])*
            #[derive(Deserialize, JsonSchema)]
            #[serde(deny_unknown_fields)]
            pub(super) struct $name {
                $($(#[$field_about])* pub(super) $field: $type,)*
            }

            impl<S: Send + Sync> FromRequestParts<S> for $name {
                type Rejection = ApiError;

                async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, ApiError> {
                    query(parts)
                }
            }
        )*
    };
}

fn query<T: DeserializeOwned>(parts: &Parts) -> Result<T, ApiError> {
    let Query(parameters) = Query::try_from_uri(&parts.uri)?;
    Ok(parameters)
}

parameters! {
    /// Of `/stats` and `/clients/ID`.
    ScopeParameter {
        /// Whether only this node answers, or all nodes.
        #[serde(default)]
        scope: Scope,
    }

    /// Of `/audit`.
    AuditParameters {
        /// Only entries of this operator.
        operator: Option<String>,
        /// Only entries of this kind.
        kind: Option<rumormq_access::team::AuditKind>,
        /// Only entries of nodes with this text in their name.
        node: Option<String>,
        /// Only entries with this text in their action, subject or address.
        text: Option<String>,
        /// Only entries from this time on, in milliseconds since 1970.
        since_ms: Option<u64>,
        /// Only entries up to this time.
        until_ms: Option<u64>,
        /// Like `since_ms`, as an age or a time, such as `1h30m` or `yesterday`. A time without a zone is that of the node.
        since: Option<String>,
        /// Like `until_ms`, in the form of `since`.
        until: Option<String>,
        /// Most entries on the page.
        limit: Option<usize>,
        /// The `next` of the page before.
        cursor: Option<String>,
    }

    /// Of `/histories/ID/messages`.
    RecordsParameters {
        /// Only messages whose topic matches this filter.
        topic: Option<String>,
        /// Only messages from this time on, in milliseconds since 1970.
        since_ms: Option<u64>,
        /// Only messages up to this time.
        until_ms: Option<u64>,
        /// Like `since_ms`, as an age or a time, such as `1h30m` or `yesterday`. A time without a zone is that of the node.
        since: Option<String>,
        /// Like `until_ms`, in the form of `since`.
        until: Option<String>,
        /// Only so many of the newest of those, up to 10,000, on one page.
        last: Option<usize>,
        /// Whether a page has only the newest message of each topic. The pages then go back in time.
        each_topic: Option<bool>,
        /// The most bytes of each payload; by default, all.
        payload: Option<usize>,
        /// Most entries on the page.
        limit: Option<usize>,
        /// The `next` of the page before.
        cursor: Option<String>,
    }

    /// Of `/config/revisions/ID`.
    CompareParameter {
        /// The revision to compare with; by default, the one that was in force before.
        from: Option<String>,
    }

    /// Of `DELETE /clients/ID`.
    KickParameters {
        /// Whether to look for the client on this node only, or on all nodes.
        #[serde(default)]
        scope: Scope,
        /// Whether the session ends or stays.
        #[serde(default)]
        session: SessionFate,
    }

    /// Of `/events` and `/events/stream`.
    EventsParameters {
        /// Only events after the one with this number.
        after: Option<u64>,
    }

    /// Of `/routes`.
    RoutesParameters {
        /// Only this topic filter.
        filter: Option<String>,
        /// Only filters that this node wants.
        node: Option<String>,
        /// Whether to list the routes of nodes that are down or unreachable instead of those of live ones.
        away: Option<bool>,
        /// Most entries on the page: 1 to 1000, by default 100.
        limit: Option<usize>,
        /// The `next` of the previous page.
        cursor: Option<String>,
    }

    /// Of lists without a filter.
    PageParameters {
        /// Most entries on the page: 1 to 1000, by default 100.
        limit: Option<usize>,
        /// The `next` of the previous page.
        cursor: Option<String>,
    }

    /// Of `DELETE /bans`.
    BanParameters {
        /// The client identifier that is banned.
        client: Option<String>,
        /// The user name that is banned.
        user: Option<String>,
        /// The address or network that is banned.
        address: Option<String>,
    }

    /// Of `/retained`.
    RetainedParameters {
        /// Only topics that this filter matches.
        filter: Option<String>,
        /// Most entries on the page: 1 to 1000, by default 100.
        limit: Option<usize>,
        /// The `next` of the previous page.
        cursor: Option<String>,
    }

    /// Of `/match`.
    MatchParameters {
        /// The topic of a publish.
        topic: String,
    }

    /// Of `DELETE /retained`.
    TopicParameter {
        /// The topic of the message.
        topic: String,
    }

    /// Of `/clients`.
    ClientsParameters {
        /// Only identifiers that begin with this text.
        prefix: Option<String>,
        /// Only clients of this user.
        username: Option<String>,
        /// Only clients with a connection, or only clients without one.
        connected: Option<bool>,
        /// Whether only this node answers, or all nodes.
        #[serde(default)]
        scope: Scope,
        /// Most entries on the page: 1 to 1000, by default 100.
        limit: Option<usize>,
        /// The `next` of the previous page.
        cursor: Option<String>,
    }

    /// Of `/slow-subscribers`.
    SlowParameters {
        /// Only clients that take at least this many milliseconds; by default `slow_subscriber_threshold`, or 1000.
        threshold_ms: Option<u64>,
        /// Whether only this node answers, or all nodes.
        #[serde(default)]
        scope: Scope,
        /// Most entries on the page: 1 to 1000, by default 100.
        limit: Option<usize>,
        /// The `next` of the previous page.
        cursor: Option<String>,
    }

    /// Of `/backlogs`.
    LimitParameter {
        /// Most backlogs in the list, the largest first: 0 to 1000, by default 100.
        limit: Option<usize>,
    }

    /// Of `/overview`.
    OverviewParameter {
        /// The longest wait for the nodes, in milliseconds. With it, the data of a node may be some seconds old, or still be missing.
        wait_ms: Option<u64>,
    }

    /// Of `/history`.
    HistoryParameters {
        /// Only samples after this time, in seconds since 1970.
        after: Option<u64>,
        /// Whether only this node answers, or all nodes.
        #[serde(default)]
        scope: Scope,
    }

    /// Of `/search`.
    SearchParameters {
        /// A part of an identifier or a user name, the beginning of an address or a filter, or a topic.
        text: Option<String>,
        /// Most clients: 1 to 1000, by default 100.
        limit: Option<usize>,
    }

    /// Of `/clients/ID/diagnosis`.
    DiagnosisParameter {
        /// A topic that the client should get.
        topic: Option<String>,
    }

    /// Of `/retained/messages`.
    RetainedMessagesParameters {
        /// Only topics that this filter matches.
        filter: String,
        /// Only topics that have this text, in any letter case.
        text: Option<String>,
        /// Most messages: 1 to 1000, by default 100.
        limit: Option<usize>,
        /// Most bytes of each payload: by default 2048, at most 65536, and at most 4 MiB for `limit` of them.
        payload: Option<usize>,
    }

    /// Of `/retained/topics`.
    RetainedTopicsParameters {
        /// Only topics that this filter matches.
        filter: String,
        /// Only topics that have this text, in any letter case.
        text: Option<String>,
        /// Most topics: 1 to 1000, by default 100.
        limit: Option<usize>,
    }

    /// Of `/access`.
    AccessParameters {
        /// The topic or the filter.
        topic: String,
        /// The client identifier.
        client: Option<String>,
        /// The user name.
        username: Option<String>,
        /// The address of the client.
        address: Option<std::net::IpAddr>,
        /// The QoS, by default 0.
        qos: Option<u8>,
        /// Whether a publish is to be retained.
        retain: Option<bool>,
    }

    /// Of `/top-topics`.
    TopTopicsParameters {
        /// How many seconds to count, from the request on: 1 to 60, by default 5.
        seconds: Option<u64>,
        /// Whether only this node answers, or all nodes.
        #[serde(default)]
        scope: Scope,
        /// Most topics of each kind: 1 to 1000, by default 20.
        limit: Option<usize>,
    }

    /// Of `/subscriptions`.
    SubscriptionsParameters {
        /// Only subscriptions of this client.
        client: Option<String>,
        /// Only subscriptions to this filter, as it was subscribed to.
        filter: Option<String>,
        /// Whether only this node answers, or all nodes.
        #[serde(default)]
        scope: Scope,
        /// Most entries on the page: 1 to 1000, by default 100.
        limit: Option<usize>,
        /// The `next` of the previous page.
        cursor: Option<String>,
    }
}

/// Returns the milliseconds since 1970 that a query has in the parameter `name`, or in that with the suffix `_ms`.
pub(super) fn parse_time_parameter_ms(
    name: &str,
    text: Option<String>,
    ms: Option<u64>,
) -> Result<Option<u64>, ApiError> {
    match (text, ms) {
        (None, ms) => Ok(ms),
        (Some(_), Some(_)) => Err(ApiError::bad_request(format!("give either {name} or {name}_ms"))),
        (Some(text), None) => moment::parse_time_to_unix_us(&text, clock::cluster_us(), &clock::time_zone())
            .map(|us| Some(us / 1000))
            .map_err(|why| ApiError::bad_request(format!("{name}: {why}"))),
    }
}

/// Returns the requested part of a list.
pub(super) fn part(limit: Option<usize>, cursor: Option<String>) -> Result<PageRange, ApiError> {
    let limit = match limit {
        None => DEFAULT_LIMIT,
        Some(limit @ 1..=MAX_LIMIT) => limit,
        Some(_) => return Err(ApiError::bad_request(format!("limit is from 1 to {MAX_LIMIT}"))),
    };
    let unknown = || ApiError::bad_request("cursor is not one that an earlier answer gave as next");
    let after = cursor.map(|text| PageCursor::decode(&text).map(|cursor| cursor.0).ok_or_else(unknown));
    Ok(PageRange { after: after.transpose()?, limit })
}

/// Reads the query of a request, as the parameters of each route.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let Ok(text) = std::str::from_utf8(data) else { return };
    let Ok(uri) = format!("/?{text}").parse::<axum::http::Uri>() else { return };
    let _ = Query::<ScopeParameter>::try_from_uri(&uri);
    let _ = Query::<KickParameters>::try_from_uri(&uri);
    let _ = Query::<RetainedParameters>::try_from_uri(&uri);
    let _ = Query::<MatchParameters>::try_from_uri(&uri);
    let _ = Query::<ClientsParameters>::try_from_uri(&uri);
    if let Ok(Query(page)) = Query::<PageParameters>::try_from_uri(&uri) {
        let _ = part(page.limit, page.cursor);
    }
}
