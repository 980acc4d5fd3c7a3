//! Requests for the audit log.

use axum::Json;
use axum::extract::State;
use rumormq_access::team::AuditFilter;

use crate::admin::handlers::diagnosis::blocking;
use crate::admin::parameters::{AuditParameters, Scope, parse_time_parameter_ms, part};
use crate::admin::question::{RollCall, ask};
use crate::admin::refusal::ApiError;
use crate::admin::shared::ApiView;
use crate::admin::view::{AuditPage, MemberState, Missing};
use crate::admin::{PageRange, inspection, next_page};

pub(in crate::admin) async fn list(
    State(shared): ApiView,
    given: AuditParameters,
) -> Result<Json<AuditPage>, ApiError> {
    let AuditParameters { operator, kind, node, text, since_ms, until_ms, since, until, limit, cursor } =
        given;
    let (since_ms, until_ms) = (
        parse_time_parameter_ms("since", since, since_ms)?,
        parse_time_parameter_ms("until", until, until_ms)?,
    );
    let (filter, PageRange { after, limit }) =
        (AuditFilter { operator, kind, node, text, since_ms, until_ms }, part(limit, cursor)?);
    let node = inspection::of(&shared.view)?;
    let mut missing = ask(&shared.view, RollCall {}, Scope::Cluster).await.missing;
    let members = shared.view.cluster().members.into_iter().filter(|member| member.state < MemberState::Dead);
    let behind = members.filter(|member| member.sets.get("access").is_some_and(|set| set.lag_seconds > 1.0));
    missing.extend(
        behind.map(|it| Missing { node: it.name, reason: "its latest entries are on their way".to_owned() }),
    );
    let mut entries =
        blocking(move || node.team().audit.latest(&filter, after.as_deref(), limit + 1)).await?;
    let has_more = entries.len() > limit;
    entries.truncate(limit);
    let next = entries.last().filter(|_| has_more).map(|last| next_page(&last.id));
    Ok(Json(AuditPage { entries, next, missing }))
}
