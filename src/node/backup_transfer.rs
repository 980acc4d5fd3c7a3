//! Carries a page of a backup from the member that has it to the node that an operator asks.
//!
//! A page can be far larger than an answer between nodes. So the member keeps it under the asker's number for the
//! transfer, and the asker fetches it piece by piece. Each question may be repeated.
//!
//! | `offset` of the question | the member |
//! |---|---|
//! | 0 | checks the token, makes the page unless it has begun that, and answers with the first piece |
//! | within the page | checks the token, and answers with the piece there |
//! | the length of the page | drops the page |

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq_machine::text_file::TextFileKind;
use rumormq_machine::{clock, spawn};
use serde::{Deserialize, Serialize};
use tokio::task::AbortHandle;

use crate::admin::view::{BackupList, BackupPage};
use crate::admin::{Guard, MemberPageError, MemberPageRequest};
use crate::cluster::Cluster;
use crate::cluster::requests::{InterNodeRequest, NoResponseReason, RequestFormat};

/// The longest time for a transfer. The member drops the page after it.
const BACKUP_PAGE_TRANSFER_TIMEOUT: Duration = Duration::from_secs(60);
/// The most pages that a member keeps. Further transfers wait.
const OFFERED_BACKUP_PAGES_MAX: usize = 4;
/// The bytes of the first piece, which crosses a thin WAN link in time, and those of the largest one.
const BACKUP_PIECE_BYTES_MIN: usize = 4 << 10;
const BACKUP_PIECE_BYTES_MAX: usize = 512 << 10;
/// Pieces grow while they arrive within this time.
const BACKUP_PIECE_TARGET_LATENCY: Duration = Duration::from_millis(500);
/// The time before a question is repeated.
const BACKUP_PIECE_RETRY_DELAY: Duration = Duration::from_millis(100);

/// A question for a piece of a page.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct BackupPieceRequest {
    transfer: u64,
    list: BackupList,
    after: Option<String>,
    token: Option<Vec<u8>>,
    #[serde(default)]
    is_of_operator: bool,
    offset: usize,
    bytes: usize,
}

impl InterNodeRequest for BackupPieceRequest {
    type Response = BackupPieceResponse;
    const FORMAT: RequestFormat = RequestFormat::Fields("transfer");
    const RESPONSE_FORMAT: RequestFormat = RequestFormat::Postcard(&[]);
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub(super) enum BackupPieceResponse {
    /// The length of the page, and its bytes from the offset on.
    Piece(usize, #[serde(with = "serde_bytes")] Vec<u8>),
    /// The member is making the page, or has no room for it yet.
    Wait,
    /// The member does not accept the token, for this reason.
    Refused(String),
    /// The member has dropped the page.
    Gone,
}

/// The pages that other nodes are fetching from this one.
pub(super) struct OfferedBackupPages {
    guard: Guard,
    /// The pages by their transfers. A page that is being made is `None`.
    pages: Arc<Mutex<BTreeMap<u64, Option<OfferedBackupPage>>>>,
}

struct OfferedBackupPage {
    json: Vec<u8>,
    expiry: AbortHandle,
}

impl OfferedBackupPages {
    pub fn new(guard: Guard) -> OfferedBackupPages {
        OfferedBackupPages { guard, pages: Arc::default() }
    }

    /// Answers a question of another node. It blocks while `make` makes the page.
    pub fn piece(
        &self,
        BackupPieceRequest { transfer, list, after, token, is_of_operator, offset, bytes }: BackupPieceRequest,
        make: impl FnOnce(BackupList, Option<String>) -> BackupPage,
    ) -> BackupPieceResponse {
        if !is_of_operator && let Some(reason) = self.guard.refusal_of_token(token.as_deref()) {
            return BackupPieceResponse::Refused(reason);
        }
        let mut pages = self.pages.lock();
        if offset == 0 && !pages.contains_key(&transfer) {
            if pages.len() >= OFFERED_BACKUP_PAGES_MAX {
                return BackupPieceResponse::Wait;
            }
            pages.insert(transfer, None);
            drop(pages);
            let json = serde_json::to_vec(&make(list, after)).expect("a page is plain data");
            let expiring = self.pages.clone();
            let expiry = spawn(async move {
                tokio::time::sleep(BACKUP_PAGE_TRANSFER_TIMEOUT).await;
                expiring.lock().remove(&transfer);
            });
            pages = self.pages.lock();
            pages.insert(transfer, Some(OfferedBackupPage { json, expiry: expiry.abort_handle() }));
        }
        match pages.get(&transfer) {
            Some(Some(OfferedBackupPage { json, .. })) if offset < json.len() => {
                let end = json.len().min(offset + bytes.min(BACKUP_PIECE_BYTES_MAX));
                BackupPieceResponse::Piece(json.len(), json[offset..end].to_vec())
            }
            Some(Some(OfferedBackupPage { expiry, .. })) => {
                expiry.abort();
                pages.remove(&transfer);
                BackupPieceResponse::Gone
            }
            Some(None) => BackupPieceResponse::Wait,
            None => BackupPieceResponse::Gone,
        }
    }
}

/// Fetches a page from another member. Returns it in JSON.
pub(super) async fn fetch_member_backup_page(
    cluster: &Cluster,
    request: MemberPageRequest,
) -> Result<Vec<u8>, MemberPageError> {
    let MemberPageRequest { member, list, after, token, is_of_operator } = request;
    let unavailable = |why: &str| MemberPageError::Unavailable(why.to_owned());
    let transfer = getrandom::u64().map_err(|error| unavailable(&error.to_string()))?;
    let mut question = BackupPieceRequest {
        transfer,
        list,
        after,
        token,
        is_of_operator,
        offset: 0,
        bytes: BACKUP_PIECE_BYTES_MIN,
    };
    let (mut page, began) = (Vec::new(), clock::now());
    while clock::since(began) < BACKUP_PAGE_TRANSFER_TIMEOUT {
        let asked = clock::now();
        let answer = match cluster.requests.ask_one(&question, &member).await {
            Some(Ok(answer)) => answer,
            Some(Err(NoResponseReason::Late | NoResponseReason::Busy | NoResponseReason::NoWay)) => {
                BackupPieceResponse::Wait
            }
            Some(Err(dead)) => return Err(unavailable(&dead.to_string())),
            None => return Err(unavailable("it is no running member of this cluster")),
        };
        match answer {
            BackupPieceResponse::Piece(length, piece) if length <= TextFileKind::BACKUP_PAGE.max_len() => {
                page.extend(piece);
                question.offset = page.len();
                if page.len() >= length {
                    cluster.requests.ask_one(&question, &member).await;
                    return Ok(page);
                }
                if clock::since(asked) < BACKUP_PIECE_TARGET_LATENCY + cluster.context.round_trip() {
                    question.bytes = BACKUP_PIECE_BYTES_MAX.min(2 * question.bytes);
                }
            }
            BackupPieceResponse::Piece(..) => {
                return Err(unavailable("its page is larger than a backup allows"));
            }
            BackupPieceResponse::Wait => {
                question.bytes = BACKUP_PIECE_BYTES_MIN.max(question.bytes / 4);
                tokio::time::sleep(BACKUP_PIECE_RETRY_DELAY).await;
            }
            BackupPieceResponse::Refused(reason) => return Err(MemberPageError::Refused(reason)),
            BackupPieceResponse::Gone => return Err(unavailable("it has restarted meanwhile")),
        }
    }
    Err(unavailable(&format!("its page has not arrived within {} s", BACKUP_PAGE_TRANSFER_TIMEOUT.as_secs())))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Asks for 4 bytes of a page that is `{"next":"a"}`, if it has to be made.
    fn ask(pages: &OfferedBackupPages, transfer: u64, offset: usize) -> BackupPieceResponse {
        let (list, after, token) = Default::default();
        pages.piece(
            BackupPieceRequest { transfer, list, after, token, is_of_operator: false, offset, bytes: 4 },
            |_, _| BackupPage { next: Some("a".to_owned()), ..BackupPage::default() },
        )
    }

    #[tokio::test(start_paused = true)]
    async fn few_pages_are_kept_until_they_are_fetched_or_expire() {
        let pages = OfferedBackupPages::new(Guard::default());
        let first = BackupPieceResponse::Piece(12, b"{\"ne".to_vec());
        for transfer in [1, 1, 2, 3, 4] {
            assert_eq!(ask(&pages, transfer, 0), first);
        }
        assert_eq!(ask(&pages, 5, 0), BackupPieceResponse::Wait);
        assert_eq!(ask(&pages, 1, 10), BackupPieceResponse::Piece(12, b"\"}".to_vec()));
        assert_eq!(ask(&pages, 1, 12), BackupPieceResponse::Gone);
        assert_eq!(ask(&pages, 5, 0), first);
        tokio::time::sleep(2 * BACKUP_PAGE_TRANSFER_TIMEOUT).await;
        assert_eq!(ask(&pages, 2, 4), BackupPieceResponse::Gone);
    }
}
