//! Content review: a tenant's statuses and the operator's queue.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::{Binary, Json};
use poem_openapi::{Enum, Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::ReadMedia;
use yunling_app::media::review::{self, ItemContent, ItemFilter, ItemList, ItemView};
use yunling_domain::AccountId;
use yunling_domain::contents::review::variable_names;

use super::AudioResponse;
use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::principal::{OperatorPrincipal, ScopedPrincipal};
use crate::api::admin::conventions::query::{format_time, parse_page};
use crate::api::tags::Tags;

/// The review status of an item. Only approved items are played.
#[derive(Debug, Clone, Copy, Enum)]
#[oai(rename_all = "snake_case", remote = "yunling_domain::contents::review::ReviewStatus")]
enum ReviewStatus {
    Pending,
    Approved,
    Rejected,
}

/// The kind of resource that a review item belongs to.
#[derive(Debug, Clone, Copy, Enum)]
#[oai(rename_all = "snake_case", remote = "review::ItemKind")]
enum ReviewKind {
    Audio,
    Template,
    Flow,
    Queue,
    Pronunciation,
}

/// An audio file, text or pronunciation, and the decision on it.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct ReviewItem {
    account_sid: String,
    account_name: String,
    /// Identifies the content. An account's items with the same hash share one decision.
    hash: String,
    kind: ReviewKind,
    /// The name of the file, template, flow or queue, or the text that a pronunciation replaces.
    name: String,
    /// The application whose library has the audio file.
    appid: Option<String>,
    /// The text with its placeholders, or what a pronunciation says.
    text: Option<String>,
    lang: Option<String>,
    /// The names of the text's variables.
    variables: Vec<String>,
    status: ReviewStatus,
    reason: Option<String>,
    decided_by: Option<String>,
    decided_at: Option<String>,
}

/// A page of review items, ordered by account, kind and name.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct ReviewItemPage {
    /// Whether content review is on for any account that the list covers.
    required: bool,
    /// The number of pending items in those accounts.
    pending: u64,
    items: Vec<ReviewItem>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

/// A decision on a review item.
#[derive(Debug, Object)]
#[oai(skip_serializing_if_is_none)]
struct ReviewDecision {
    status: ReviewStatus,
    /// Shown to the tenant. At most 200 characters, and required for a rejection.
    reason: Option<String>,
}

impl From<ItemView> for ReviewItem {
    fn from(ItemView { account, item, decision }: ItemView) -> Self {
        let (appid, variables, text, lang) = match item.content {
            ItemContent::Audio { application, .. } => (Some(application), Vec::new(), None, None),
            ItemContent::Text { text, lang } => {
                let names = variable_names(&text).into_iter().map(str::to_owned).collect();
                (None, names, Some(text), Some(lang))
            }
            ItemContent::Pronunciation { say_as } => (None, Vec::new(), Some(say_as), None),
        };
        let decision = decision.as_ref();
        Self {
            account_sid: account.id.to_string(),
            account_name: account.name.clone(),
            hash: item.hash,
            kind: item.kind.into(),
            name: item.name,
            appid: appid.map(|id| id.to_string()),
            text,
            lang: lang.map(|lang| lang.to_string()),
            variables,
            status: decision.map_or(ReviewStatus::Pending, |decision| decision.status.into()),
            reason: decision.and_then(|decision| decision.reason.clone()),
            decided_by: decision.map(|decision| decision.decided_by.clone()),
            decided_at: decision.map(|decision| format_time(decision.decided_at)),
        }
    }
}

impl From<ItemList> for ReviewItemPage {
    fn from(ItemList { is_required, pending, page }: ItemList) -> Self {
        Self {
            required: is_required,
            pending: pending as u64,
            items: page.rows.into_iter().map(ReviewItem::from).collect(),
            next_cursor: page.next.map(|cursor| cursor.encode()),
        }
    }
}

fn to_filter(
    status: Option<ReviewStatus>,
    kind: Option<ReviewKind>,
    name: Option<String>,
) -> ItemFilter {
    let name = name.filter(|name| !name.is_empty());
    ItemFilter { status: status.map(Into::into), kind: kind.map(Into::into), name }
}

pub(crate) struct ReviewApi;

#[OpenApi]
impl ReviewApi {
    /// List the review status of content
    ///
    /// Returns the account's audio files, texts and pronunciations with the operator's decisions. The
    /// list is empty unless the account is under content review. Requires the `media:read` scope.
    #[oai(
        path = "/api/v1/content-reviews",
        method = "get",
        operation_id = "listContentReviews",
        tag = "Tags::Media"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument per query parameter")]
    async fn list_own(
        &self,
        principal: ScopedPrincipal<ReadMedia>,
        app: Data<&App>,
        /// Only items with this status.
        status: Query<Option<ReviewStatus>>,
        /// Only items of this kind.
        kind: Query<Option<ReviewKind>>,
        /// Only items with exactly this name.
        name: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<ReviewItemPage>, Problem> {
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let filter = to_filter(status.0, kind.0, name.0);
        Ok(Json(review::list_own(&app, &principal.0, &filter, &page).into()))
    }

    /// List the review queue
    ///
    /// Returns the items of every account under content review. For platform operators only.
    #[oai(
        path = "/api/v1/review-queue",
        method = "get",
        operation_id = "listReviewQueue",
        tag = "Tags::Media"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument per query parameter")]
    async fn list_queue(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// Only this account's items, even if it is not under review yet.
        #[oai(name = "accountSid")]
        account: Query<Option<String>>,
        /// Only items with this status.
        status: Query<Option<ReviewStatus>>,
        /// Only items of this kind.
        kind: Query<Option<ReviewKind>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<ReviewItemPage>, Problem> {
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let account = account.0.filter(|sid| !sid.is_empty()).map(AccountId::new);
        let filter = to_filter(status.0, kind.0, None);
        let list = review::list_all(&app, &operator.0, account.as_ref(), &filter, &page).await?;
        Ok(Json(list.into()))
    }

    /// Play a review item
    ///
    /// Returns a WAV file of the item as callees hear it. For platform operators only.
    #[oai(
        path = "/api/v1/review-queue/:accountSid/:hash/audio.wav",
        method = "get",
        operation_id = "playReviewItem",
        tag = "Tags::Media"
    )]
    async fn play_item(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The item's account.
        #[oai(name = "accountSid")]
        account: Path<String>,
        /// The item's hash.
        hash: Path<String>,
        /// The value to speak for each variable.
        sample: Query<Option<String>>,
    ) -> Result<AudioResponse, Problem> {
        let (account, sample) =
            (AccountId::new(account.0), sample.0.filter(|text| !text.is_empty()));
        let wav = review::play(&app, &operator.0, (&account, &hash.0), sample.as_deref()).await?;
        Ok(AudioResponse::Wav(Binary(wav)))
    }

    /// Decide on a review item
    ///
    /// Approves or rejects the content with this hash; `pending` withdraws a decision. Fails with
    /// `not_found` if the content has changed since it was listed. For platform operators only.
    #[oai(
        path = "/api/v1/review-queue/:accountSid/:hash",
        method = "patch",
        operation_id = "decideReviewItem",
        tag = "Tags::Media"
    )]
    async fn decide_item(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The item's account.
        #[oai(name = "accountSid")]
        account: Path<String>,
        /// The item's hash.
        hash: Path<String>,
        body: JsonBody<ReviewDecision>,
    ) -> Result<Json<ReviewItem>, Problem> {
        let (account, ReviewDecision { status, reason }) = (AccountId::new(account.0), body.0);
        let item = (&account, hash.0.as_str());
        let view =
            review::decide(&app, &operator.0, item, status.into(), reason.as_deref()).await?;
        Ok(Json(view.into()))
    }
}
