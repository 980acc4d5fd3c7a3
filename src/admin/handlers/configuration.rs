//! Requests about the cluster's configuration.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::body::Body;
use axum::extract::State;
use axum::http::StatusCode;
use axum::{Extension, Json};
use similar::TextDiff;

use super::confirmation::confirm_access;
use crate::admin::body::{json, whole_of};
use crate::admin::guard::Caller;
use crate::admin::inspection::{self, InspectionQuestion};
use crate::admin::parameters::Scope;
use crate::admin::question::{Question, Reply};
use crate::admin::refusal::ApiError;
use crate::admin::shared::{ApiView, Shared};
use crate::admin::view::{AppliedView, ApplyRequest, ConfigView, Missing};
use crate::config::COMMON_TEXT_MAX;
use crate::machine::spawn_blocking;

/// The longest name of an author, in characters.
const AUTHOR_MAX: usize = 100;

pub(in crate::admin) async fn get(State(shared): ApiView) -> Result<Json<ConfigView>, ApiError> {
    Ok(Json(inspection::of(&shared.view)?.config()))
}

pub(in crate::admin) async fn apply(
    State(shared): ApiView,
    caller: Option<Extension<Caller>>,
    body: Body,
) -> Result<Json<AppliedView>, ApiError> {
    replace(&shared, caller, json(&whole_of(body, 6 * COMMON_TEXT_MAX).await?)?).await
}

/// Replaces the cluster's configuration, if all nodes that answer would run with the new one.
pub(super) async fn replace(
    shared: &Shared,
    caller: Option<Extension<Caller>>,
    ApplyRequest { text, by, dry_run, base }: ApplyRequest,
) -> Result<Json<AppliedView>, ApiError> {
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    let (unchecked, node) = (check(shared, &text).await?, inspection::of(&shared.view)?);
    let author: String =
        by.as_deref().unwrap_or("a request").chars().filter(|it| !it.is_control()).take(AUTHOR_MAX).collect();
    let by = caller.map_or_else(
        || author.clone(),
        |caller| format!("{author} from {}", caller.address.ip().to_canonical()),
    );
    let (id, former, in_force) = {
        let _alone = shared.revising.lock();
        let ConfigView { revision, lost, .. } = node.config();
        let (id, former) = revision.map(|revision| (revision.id, revision.text)).unzip();
        if base.is_some_and(|base| base != id.as_deref().unwrap_or_default()) {
            let why = "the configuration has been changed meanwhile: get it again, and repeat your change";
            return Err(ApiError(StatusCode::CONFLICT, why.to_owned()));
        }
        let is_new = former.as_deref().unwrap_or_default() != text || !lost.is_empty();
        (id, former, (is_new && !dry_run).then(|| node.clone().revise(text.clone(), by)))
    };
    let difference =
        spawn_blocking(move || difference(&former.unwrap_or_default(), &text)).await.unwrap_or_default();
    let Some(in_force) = in_force else {
        return Ok(Json(AppliedView { revision: id, difference, missing: unchecked }));
    };
    in_force.await;
    // A node of an earlier release confirms what it keeps without effect.
    let mut missing = confirm_access(&shared.view).await;
    missing.extend(unchecked.into_iter().filter(|it| it.reason == crate::admin::question::UNKNOWN));
    missing.sort();
    missing.dedup_by(|one, other| one.node == other.node);
    Ok(Json(AppliedView {
        revision: node.config().revision.map(|revision| revision.id),
        difference,
        missing,
    }))
}

/// Has all nodes check a text. Returns those that have not answered.
pub(super) async fn check(shared: &Shared, text: &str) -> Result<Vec<Missing>, ApiError> {
    if text.len() > COMMON_TEXT_MAX {
        let why = format!(
            "the configuration has more than {COMMON_TEXT_MAX} bytes: use `pattern` in access rules, or give each node an acl_file"
        );
        return Err(ApiError(StatusCode::PAYLOAD_TOO_LARGE, why));
    }
    let node = inspection::of(&shared.view)?;
    let question =
        Question::Inspect(InspectionQuestion::CheckConfig { text: text.to_owned(), site: node.site() });
    let checked = question.ask(&shared.view, Scope::Cluster).await;
    refuse_faults(checked.replies)?;
    Ok(checked.missing)
}

/// Returns an error that has a line for each fault, with its nodes unless all have it.
fn refuse_faults(replies: Vec<(String, Reply)>) -> Result<(), ApiError> {
    let (all, mut faults) = (replies.len(), BTreeMap::<String, Vec<String>>::new());
    for (node, reply) in replies {
        let Reply::Faults(own) = reply else { continue };
        own.into_iter().for_each(|fault| faults.entry(fault).or_default().push(node.clone()));
    }
    let line = |(fault, nodes): (&String, &Vec<String>)| {
        if nodes.len() == all { fault.clone() } else { format!("on {}: {fault}", nodes.join(", ")) }
    };
    match faults.is_empty() {
        true => Ok(()),
        false => Err(ApiError::bad_request(format!(
            "nothing has changed:\n{}",
            faults.iter().map(line).collect::<Vec<_>>().join("\n")
        ))),
    }
}

fn difference(former: &str, next: &str) -> String {
    let lines = TextDiff::configure().timeout(Duration::from_secs(1)).diff_lines(former, next);
    lines.unified_diff().context_radius(2).missing_newline_hint(false).to_string()
}
