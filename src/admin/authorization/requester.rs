//! The sender of a request that is being answered, and the request's entry in the audit log.

use std::fmt::Display;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{Method, StatusCode};
use parking_lot::Mutex;
use rumormq_access::team::{AuditEntry, AuditKind, AuditResult, Right};
use rumormq_machine::clock;
use rumormq_machine::sensitive::{RedactionAudience, Sensitive};

use super::EndpointPolicy;
use super::credentials::{CredentialCheckResult, Principal, RequestHead};
use super::guard::GUEST_AUDIT_NAME;
use super::refused::AdminRefusal;
use crate::admin::refusal::ApiError;
use crate::admin::shared::HandlerState;

/// The longest subject of an entry, and of that of a change, in bytes.
const AUDIT_SUBJECT_BYTES_MAX: (usize, usize) = (500, 4000);
/// The paths at which people confuse a credential with its name, as in `rumormq operators remove TOKEN`.
const PATHS_NAMING_CREDENTIALS: [&str; 4] =
    ["/operators/{id}", "/users/{id}", "/edges/{id}", "/invitations/{id}"];
/// The longest wait until the entry of a change is on the disk and on the other nodes.
const AUDIT_ENTRY_DURABLE_TIMEOUT: Duration = Duration::from_secs(1);

/// The sender of a request. A handler gets it as an argument, and says what the request is about.
#[derive(Clone)]
pub(in crate::admin) struct Requester(Arc<RequesterInner>);

struct RequesterInner {
    shared: HandlerState,
    rule: EndpointPolicy,
    head: RequestHead,
    principal: Principal,
    /// Whether the path has a name that nothing has, and that may be a credential.
    hides_subject: bool,
    draft: Mutex<AuditEntryDraft>,
}

struct AuditEntryDraft {
    entry: AuditEntry,
    stage: RequestStage,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum RequestStage {
    /// The request is being checked.
    Checking,
    /// The request is being carried out.
    Begun,
    /// The request only reads.
    Reading,
    /// The request is refused.
    Refused,
}

impl Requester {
    pub(super) fn new(
        shared: &HandlerState,
        rule: EndpointPolicy,
        (head, principal): (RequestHead, Principal),
        in_path: Sensitive,
    ) -> Requester {
        let is_known = || shared.view.inspection().is_some_and(|it| it.is_known_name(in_path.reveal()));
        let hides_subject =
            PATHS_NAMING_CREDENTIALS.iter().any(|end| rule.path.ends_with(end)) && !is_known();
        let number = shared.requests.fetch_add(1, Ordering::Relaxed);
        let mut entry =
            AuditEntry::begun(clock::cluster_ms(), number, rule.audit.unwrap_or(AuditKind::Refusal));
        entry.operator = principal.name.clone();
        entry.address = principal.address.map(|address| address.to_string()).unwrap_or_default();
        (entry.node, entry.action) = (shared.view.name(), rule.action.to_owned());
        entry.subject =
            truncate_subject(audit_subject_text(shared, &in_path, hides_subject), AUDIT_SUBJECT_BYTES_MAX.0);
        let stage = if rule.audit.is_some() { RequestStage::Checking } else { RequestStage::Reading };
        Requester(Arc::new(RequesterInner {
            shared: shared.clone(),
            rule,
            head,
            principal,
            hides_subject,
            draft: Mutex::new(AuditEntryDraft { entry, stage }),
        }))
    }

    pub fn principal(&self) -> &Principal {
        &self.0.principal
    }

    pub fn head(&self) -> &RequestHead {
        &self.0.head
    }

    /// Returns the reason why the sender could not make a request that needs this right.
    pub fn lacks(&self, right: Right) -> Option<String> {
        let method = if right >= Right::Publish { Method::POST } else { Method::GET };
        let head = RequestHead { method, ..self.0.head.clone() };
        self.0.shared.guard.allows(&self.0.principal, &head, right).err().map(|refused| refused.reason().1)
    }

    /// Returns whether the sender may make changes, and so may see secrets.
    pub fn is_admin(&self) -> bool {
        self.0.shared.guard.allows(&self.0.principal, &self.0.head, Right::Change).is_ok()
    }

    /// Returns the sender as the reader of a sensitive text.
    pub fn audience(&self) -> RedactionAudience {
        if self.is_admin() { RedactionAudience::Admin } else { RedactionAudience::Public }
    }

    /// Refuses the request unless the sender has a further right.
    pub fn require(&self, right: Right) -> Result<(), ApiError> {
        self.0
            .shared
            .guard
            .allows(&self.0.principal, &self.0.head, right)
            .map_err(|refused| self.refuse(refused))
    }

    /// Notes that the request is valid, and is carried out now. `subject` must have no secret. The entry of a change is
    /// written at once, so that it is there even if the node ends before the answer.
    pub fn begins(&self, subject: impl Display) {
        let (subject, mut draft) = (
            audit_subject_text(&self.0.shared, &Sensitive::new(subject), self.0.hides_subject),
            self.0.draft.lock(),
        );
        let is_change = draft.entry.kind == AuditKind::Change;
        let max = if is_change { AUDIT_SUBJECT_BYTES_MAX.1 } else { AUDIT_SUBJECT_BYTES_MAX.0 };
        if is_change && subject.len() > max {
            tracing::info!(target: "rumormq::audit", id = draft.entry.id, subject, "the whole subject of an entry");
        }
        (draft.entry.subject, draft.stage) = (truncate_subject(subject, max), RequestStage::Begun);
        if let Some(node) = self.0.shared.view.inspection().filter(|_| is_change) {
            node.write_team(vec![draft.entry.encoded()]);
        }
    }

    /// Replaces the subject of the entry.
    pub fn is_about(&self, subject: impl Display) {
        self.0.draft.lock().entry.subject = truncate_subject(
            audit_subject_text(&self.0.shared, &Sensitive::new(subject), self.0.hides_subject),
            AUDIT_SUBJECT_BYTES_MAX.0,
        );
    }

    /// Notes that the request only reads, and needs no entry.
    pub fn only_reads(&self) {
        self.0.draft.lock().stage = RequestStage::Reading;
    }

    /// Names the operator of a login.
    pub fn claims_to_be(&self, name: &str) {
        self.0.draft.lock().entry.operator = name.to_owned();
    }

    /// Notes that a password is not accepted.
    pub fn fails_to_log_in(&self) {
        self.mark_refused(AuditKind::Unauthenticated);
        self.0.shared.guard.count_refusal();
    }

    /// Logs and counts a refusal, and returns the answer.
    pub(super) fn refuse(&self, refused: AdminRefusal) -> ApiError {
        let (RequesterInner { shared, head, principal, .. }, (status, error)) = (&*self.0, refused.reason());
        let address = principal.address.map(tracing::field::display);
        tracing::info!(
            address,
            method = head.method.as_str(),
            path = self.0.rule.path,
            operator = principal.name,
            groups = principal.groups,
            "HTTP request refused: {error}"
        );
        shared.guard.count_refusal();
        let is_known = principal.name != GUEST_AUDIT_NAME
            && !matches!(principal.proof, CredentialCheckResult::Invalid(_));
        self.mark_refused(if is_known { AuditKind::Refusal } else { AuditKind::Unauthenticated });
        ApiError(status, error)
    }

    /// Returns whether the request would still be allowed.
    pub(super) fn still_has(&self, right: Right) -> bool {
        let RequesterInner { shared, head, .. } = &*self.0;
        let principal = shared.guard.identify(head, shared.view.inspection().as_deref());
        shared.guard.allows(&principal, head, right).is_ok()
    }

    /// Writes the entry with the status of the answer.
    pub(super) async fn finish(&self, status: StatusCode) {
        let (Some(entry), Some(node)) = (self.entry(status), self.0.shared.view.inspection()) else { return };
        let is_change = entry.kind == AuditKind::Change;
        node.audit(entry);
        if is_change {
            // The entry spreads in any case.
            let _ =
                tokio::time::timeout(AUDIT_ENTRY_DURABLE_TIMEOUT, self.0.shared.view.spread_access()).await;
        }
    }

    fn entry(&self, status: StatusCode) -> Option<AuditEntry> {
        let AuditEntryDraft { entry, stage } = &*self.0.draft.lock();
        let (kind, result) = match stage {
            RequestStage::Reading => return None,
            RequestStage::Refused => (entry.kind, AuditResult::Refused),
            _ if status.is_success() => (entry.kind, AuditResult::Done),
            RequestStage::Begun => (entry.kind, AuditResult::Failed),
            // Requests that were never begun must not displace changes, and anybody may try to log in.
            RequestStage::Checking if self.0.rule.right == Right::None => {
                (AuditKind::Unauthenticated, AuditResult::Failed)
            }
            RequestStage::Checking => (AuditKind::Refusal, AuditResult::Failed),
        };
        let mut entry = entry.clone();
        (entry.kind, entry.result, entry.status) = (kind, result, Some(status.as_u16()));
        Some(entry)
    }

    fn mark_refused(&self, kind: AuditKind) {
        let mut draft = self.0.draft.lock();
        (draft.entry.kind, draft.stage) = (kind, RequestStage::Refused);
    }
}

impl<S: Send + Sync> FromRequestParts<S> for Requester {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Requester, ApiError> {
        parts.extensions.get().cloned().ok_or_else(ApiError::cannot_answer)
    }
}

/// Returns a subject for the audit log. Every subject has text that the sender has chosen.
fn audit_subject_text(shared: &HandlerState, subject: &Sensitive, is_hidden: bool) -> String {
    if is_hidden {
        String::new()
    } else {
        subject.without_secrets(|word| shared.guard.is_admin_or_read_token(word))
    }
}

fn truncate_subject(mut subject: String, max: usize) -> String {
    if subject.len() > max {
        subject.truncate(subject.floor_char_boundary(max));
        subject.push('…');
    }
    subject
}
