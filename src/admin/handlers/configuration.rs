//! Requests about the cluster's configuration.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::Json;
use axum::body::Body;
use axum::extract::State;
use axum::http::StatusCode;
use similar::TextDiff;

use super::confirmation::confirm_access;
use super::diagnosis::blocking;
use crate::admin::authorization::Requester;
use crate::admin::body::{json, read_whole_body_up_to};
use crate::admin::inspection::{self};
use crate::admin::parameters::Scope;
use crate::admin::question::{CheckConfig, ask};
use crate::admin::refusal::ApiError;
use crate::admin::shared::{ApiView, HandlerState};
use crate::admin::view::{AppliedView, ApplyRequest, ConfigView, Missing};
use crate::broker::ClusterConfigRevision;
use crate::config::{
    COMMON_TEXT_MAX, CommonConfig, LOSES_ACCESS_RULES, TextChanges, merged, without_secrets,
};

/// The longest name of an author, in characters.
const CONFIG_AUTHOR_CHARS_MAX: usize = 100;

pub(in crate::admin) async fn get(
    State(shared): ApiView,
    requester: Requester,
) -> Result<Json<ConfigView>, ApiError> {
    let mut config = inspection::of(&shared.view)?.config();
    blocking(move || {
        config
            .revision
            .iter_mut()
            .chain(&mut config.lost)
            .for_each(|it| it.text = shown(&requester, &it.text));
        Json(config)
    })
    .await
}

pub(in crate::admin) async fn apply(
    State(shared): ApiView,
    requester: Requester,
    body: Body,
) -> Result<Json<AppliedView>, ApiError> {
    let mut request: ApplyRequest = json(&read_whole_body_up_to(body, 6 * COMMON_TEXT_MAX).await?)?;
    request.text = request.text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    if request.merge {
        let revision = inspection::of(&shared.view)?.config().revision.unwrap_or_default();
        request.base.get_or_insert(revision.id);
        request.text =
            blocking(move || merged(&revision.text, &request.text)).await?.map_err(ApiError::bad_request)?;
    }
    replace(&shared, &requester, request, None).await
}

/// Returns a text of the configuration as this caller may see it.
pub(super) fn shown(requester: &Requester, text: &str) -> String {
    if requester.is_admin() { text.to_owned() } else { without_secrets(text) }
}

/// Replaces the cluster's configuration, if all nodes that answer would run with the new one. `restores` is the revision
/// from which the text is.
pub(super) async fn replace(
    shared: &HandlerState,
    requester: &Requester,
    ApplyRequest { text, by, dry_run, base, .. }: ApplyRequest,
    restores: Option<String>,
) -> Result<Json<AppliedView>, ApiError> {
    if dry_run {
        requester.only_reads();
    }
    let (unchecked, node) = (check(shared, &text).await?, inspection::of(&shared.view)?);
    let (operator, by) = (requester.principal().name.clone(), author(requester, by));
    let draft = ClusterConfigRevision { text, by, operator, restores, ..ClusterConfigRevision::default() };
    let (revising, requester, reviser) = (shared.revising.clone(), requester.clone(), node.clone());
    let revised = blocking(move || {
        let _alone = revising.lock();
        let ConfigView { revision, lost, .. } = reviser.config();
        let (id, former) = revision.map(|revision| (revision.id, revision.text)).unzip();
        if base.is_some_and(|base| base != id.as_deref().unwrap_or_default()) {
            let why = "the configuration has been changed meanwhile: get it again, and repeat your change";
            return Err(ApiError(StatusCode::CONFLICT, why.to_owned()));
        }
        let former = former.unwrap_or_default();
        // A node that has not checked the text may have no access rules of its own.
        let has_rules = |text| CommonConfig::parse("", text).0.acl_text().is_some();
        if let Some(Missing { node, .. }) = unchecked.first()
            && has_rules(&former)
            && !has_rules(&draft.text)
        {
            let why = format!("nothing has changed:\non {node}, which does not answer: {LOSES_ACCESS_RULES}");
            return Err(ApiError::bad_request(why));
        }
        let (changes, difference) =
            (TextChanges::between(&former, &draft.text), difference(&former, &draft.text));
        let applied = AppliedView {
            revision: id,
            difference,
            removes: changes.removed.clone(),
            deletes: reviser.deletions(&draft.text),
            warnings: CommonConfig::parse("", &draft.text).0.warnings(),
            missing: Vec::new(),
        };
        if dry_run || former == draft.text && lost.is_empty() {
            requester.only_reads();
            return Ok((AppliedView { missing: unchecked, ..applied }, None));
        }
        requester.begins(&changes);
        let in_force =
            reviser.clone().revise(ClusterConfigRevision { changes: changes.to_string(), ..draft });
        let revision = reviser.config().revision.map(|revision| revision.id);
        requester.is_about(format_args!("revision {}: {changes}", revision.as_deref().unwrap_or_default()));
        Ok((AppliedView { revision, ..applied }, Some(in_force)))
    });
    let (applied, in_force) = revised.await??;
    let Some(in_force) = in_force else { return Ok(Json(applied)) };
    in_force.await;
    let missing = confirm_access(&shared.view).await?;
    Ok(Json(AppliedView { missing, ..applied }))
}

/// Returns the author of a change with its address. Only a caller without a name of its own may state one.
fn author(requester: &Requester, stated: Option<String>) -> String {
    let principal = requester.principal();
    let name =
        if principal.rights().is_some() { &principal.name } else { stated.as_deref().unwrap_or("a request") };
    let name: String = name.chars().filter(|it| !it.is_control()).take(CONFIG_AUTHOR_CHARS_MAX).collect();
    principal.address.map(|address| format!("{name} from {address}")).unwrap_or(name)
}

/// Has all nodes check a text. Returns those that have not answered.
pub(super) async fn check(shared: &HandlerState, text: &str) -> Result<Vec<Missing>, ApiError> {
    if text.len() > COMMON_TEXT_MAX {
        let why = format!(
            "the configuration has more than {COMMON_TEXT_MAX} bytes: use `pattern` in access rules, or give each node an acl_file"
        );
        return Err(ApiError(StatusCode::PAYLOAD_TOO_LARGE, why));
    }
    let node = inspection::of(&shared.view)?;
    let checked =
        ask(&shared.view, CheckConfig { text: text.to_owned(), site: node.site() }, Scope::Cluster).await;
    fail_on_node_config_errors(checked.replies)?;
    Ok(checked.missing)
}

/// Returns an error that has a line for each fault, with its nodes unless all have it.
fn fail_on_node_config_errors(replies: Vec<(String, Vec<String>)>) -> Result<(), ApiError> {
    let (all, mut faults) = (replies.len(), BTreeMap::<String, Vec<String>>::new());
    for (node, own) in replies {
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

pub(super) fn difference(former: &str, next: &str) -> String {
    let lines = TextDiff::configure().timeout(Duration::from_secs(1)).diff_lines(former, next);
    lines.unified_diff().context_radius(2).missing_newline_hint(false).to_string()
}
