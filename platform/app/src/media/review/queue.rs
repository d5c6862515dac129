//! Lists, plays and decides on the items of accounts.

use std::sync::Arc;

use serde_json::json;
use yunling_assets::preview_wav;
use yunling_domain::campaign::Variables;
use yunling_domain::contents::review::{ReviewStatus, is_short_value, variable_names};
use yunling_domain::error_code::{BAD_PARAMETER, CONTENT_NOT_APPROVED, NOT_FOUND};
use yunling_domain::{AccountId, Lang, Micros};
use yunling_store::accounts::audit::{self, AuditEntry};
use yunling_store::config::content_decisions::{self, Decision};
use yunling_store::{Cursor, MAX_PAGE_SIZE, Page, PageRequest, WritePriority};

use super::{ItemContent, ItemKind, Refusal};
use crate::auth::{Granted, ReadMedia};
use crate::config::snapshot::Account;
use crate::config::snapshot::review::{ContentReview, Item};
use crate::media::speech;
use crate::requests::control;
use crate::{App, AppError, Operator};

const MAX_REASON_CHARS: usize = 200;

type AccountReview = (Arc<Account>, Arc<ContentReview>);

#[derive(Debug, Default)]
pub struct ItemFilter {
    pub status: Option<ReviewStatus>,
    pub kind: Option<ItemKind>,
    /// The resource's exact name.
    pub name: Option<String>,
}

#[derive(Debug)]
pub struct ItemView {
    pub account: Arc<Account>,
    pub item: Item,
    pub decision: Option<Decision>,
}

#[derive(Debug)]
pub struct ItemList {
    /// Whether any of the listed accounts is under review.
    pub is_required: bool,
    /// The number of their pending items, whatever the filter.
    pub pending: usize,
    pub page: Page<ItemView>,
}

/// Lists a tenant's own items. There are none unless it is under review.
pub fn list_own(
    app: &App,
    principal: &Granted<ReadMedia>,
    filter: &ItemFilter,
    page: &PageRequest,
) -> ItemList {
    let (config, id) = (app.config(), principal.account());
    let own = config.account(id).cloned().zip(config.review_of(id).cloned());
    list(own.as_slice(), filter, page)
}

/// Lists the items of every account under review, or of any one account.
///
/// # Errors
/// `NOT_FOUND` for an unknown account.
pub async fn list_all(
    app: &App,
    _: &Operator,
    account: Option<&AccountId>,
    filter: &ItemFilter,
    page: &PageRequest,
) -> Result<ItemList, AppError> {
    if let Some(id) = account {
        return Ok(list(&[load(app, id).await?], filter, page));
    }
    let config = app.config();
    let mut reviews: Vec<AccountReview> = config
        .accounts()
        .filter_map(|account| Some((Arc::clone(account), config.review_of(&account.id).cloned()?)))
        .collect();
    reviews.sort_by(|(a, _), (b, _)| a.id.as_str().cmp(b.id.as_str()));
    Ok(list(&reviews, filter, page))
}

fn list(reviews: &[AccountReview], filter: &ItemFilter, page: &PageRequest) -> ItemList {
    let key = |account: &Account, item: &Item| format!("{}\t{}", account.id, item.key());
    let limit = page.limit.clamp(1, MAX_PAGE_SIZE) as usize;
    let (mut rows, mut pending) = (Vec::new(), 0);
    for (account, review) in reviews {
        for item in review.items() {
            let status = review.status(&item.hash);
            pending += usize::from(status == ReviewStatus::Pending);
            if rows.len() <= limit
                && filter.status.is_none_or(|wanted| wanted == status)
                && filter.kind.is_none_or(|kind| kind == item.kind)
                && filter.name.as_ref().is_none_or(|name| *name == item.name)
                && page.after.as_ref().is_none_or(|after| key(account, item) > after.id)
            {
                let decision = review.decision(&item.hash).cloned();
                rows.push(ItemView { account: Arc::clone(account), item: item.clone(), decision });
            }
        }
    }
    let has_more = rows.len() > limit;
    rows.truncate(limit);
    let last = rows.last().filter(|_| has_more);
    let next = last.map(|view| Cursor { at: Micros(0), id: key(&view.account, &view.item) });
    let is_required = reviews.iter().any(|(account, _)| account.content_review);
    ItemList { is_required, pending, page: Page { rows, next } }
}

/// Also loads an account that is not under review, so that its prompts can be approved before
/// review is turned on and its hotline keeps speaking.
async fn load(app: &App, id: &AccountId) -> Result<AccountReview, AppError> {
    let config = app.config();
    let account = config.account(id).ok_or_else(|| AppError::new(NOT_FOUND))?;
    let review = match config.review_of(id) {
        Some(review) => Arc::clone(review),
        None => {
            let decisions = content_decisions::load(app.store().reader(), id).await?;
            Arc::new(ContentReview::new(account, decisions))
        }
    };
    Ok((Arc::clone(account), review))
}

async fn find(app: &App, id: &AccountId, hash: &str) -> Result<ItemView, AppError> {
    let (account, review) = load(app, id).await?;
    let item = review.items().iter().find(|item| item.hash == hash).ok_or_else(changed)?;
    Ok(ItemView { account, item: item.clone(), decision: review.decision(hash).cloned() })
}

fn changed() -> AppError {
    AppError::new(NOT_FOUND).with_detail("the content was changed or deleted: reload the list")
}

/// Returns a WAV file of an item as callees hear it. `sample` is the value of every variable.
///
/// # Errors
/// `NOT_FOUND`; `BAD_PARAMETER` for a sample that no call could use; text-to-speech errors.
pub async fn play(
    app: &App,
    operator: &Operator,
    (account, hash): (&AccountId, &str),
    sample: Option<&str>,
) -> Result<Vec<u8>, AppError> {
    if sample.is_some_and(|value| !is_short_value(value)) {
        let detail = Refusal::Value("sample".to_owned()).to_string();
        return Err(AppError::field(BAD_PARAMETER, "sample", detail));
    }
    let (text, lang, variables) = match find(app, account, hash).await?.item.content {
        ItemContent::Audio { file, .. } => {
            let audio = app.media().audio(app.store(), &file.sha256).await?;
            return Ok(preview_wav(&audio.ok_or_else(changed)?.alaw));
        }
        ItemContent::Text { text, lang } => {
            let value = sample.unwrap_or(if lang == Lang::Zh { "某某" } else { "sample" });
            let names = variable_names(&text).into_iter();
            let variables = names.map(|name| (name.to_owned(), value.to_owned())).collect();
            (text, lang, variables)
        }
        // Passed as a value, so that its braces are not read as placeholders.
        ItemContent::Pronunciation { say_as } => {
            let lang = if say_as.is_ascii() { Lang::En } else { Lang::Zh };
            ("{say_as}".to_owned(), lang, Variables::from([("say_as".to_owned(), say_as)]))
        }
    };
    speech::preview(app, &operator.in_account(account.clone()), (text, lang), &variables).await
}

/// Records a decision on the content with this hash. A repeat changes nothing and is not audited.
///
/// # Errors
/// `NOT_FOUND` if the account no longer has that content; `BAD_PARAMETER` for the reason.
pub async fn decide(
    app: &App,
    operator: &Operator,
    (account, hash): (&AccountId, &str),
    status: ReviewStatus,
    reason: Option<&str>,
) -> Result<ItemView, AppError> {
    let reason = validate_reason(status, reason)?;
    let Item { kind, name, content, .. } = find(app, account, hash).await?.item;
    let (decided_at, decided_by) = (app.clock().now(), operator.actor().to_owned());
    let action = match status {
        ReviewStatus::Approved => "content.approve",
        ReviewStatus::Rejected => "content.reject",
        ReviewStatus::Pending => "content.reopen",
    };
    // The resource can change, so the log keeps the words that were judged.
    let (object, text) = match content {
        ItemContent::Audio { application, .. } => (format!("media/{application}/{name}"), None),
        ItemContent::Text { text, .. } if kind == ItemKind::Template => {
            (format!("message_template/{name}"), Some(text))
        }
        ItemContent::Text { text, .. } | ItemContent::Pronunciation { say_as: text } => {
            (format!("{}/{name}", <&str>::from(kind)), Some(text))
        }
    };
    let entry = AuditEntry {
        at: decided_at,
        account: account.clone(),
        actor: decided_by.clone(),
        action: action.to_owned(),
        object,
        detail: json!({ "hash": hash, "text": text, "reason": reason }),
    };
    let (key, decision) = (hash.to_owned(), Decision { status, reason, decided_by, decided_at });
    let written = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let is_changed = content_decisions::set(tx, &entry.account, &key, &decision).await?;
            if is_changed { audit::append(tx, &entry).await } else { Ok(()) }
        })
    });
    written.await?;
    app.reload_after_commit().await;
    if status == ReviewStatus::Approved {
        // Those that still lack an approval pause again before they dial.
        control::resume_paused_for(app, account, CONTENT_NOT_APPROVED.name).await?;
    }
    find(app, account, hash).await
}

fn validate_reason(status: ReviewStatus, reason: Option<&str>) -> Result<Option<String>, AppError> {
    let problem = match reason.map(str::trim).filter(|reason| !reason.is_empty()) {
        None if status == ReviewStatus::Rejected => "a rejection needs a reason".to_owned(),
        Some(text) if text.chars().count() > MAX_REASON_CHARS || text.contains('\0') => {
            format!("expected 1 to {MAX_REASON_CHARS} characters")
        }
        reason => return Ok(reason.map(str::to_owned)),
    };
    Err(AppError::field(BAD_PARAMETER, "reason", problem))
}
