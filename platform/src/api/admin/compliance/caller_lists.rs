//! An account's blocked and VIP callers.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{Enum, Object, OpenApi};
use yunling_app::auth::{Dial, ReadCalls};
use yunling_app::compliance::caller_lists::{self, Caller, CallerQuery, NewEntry};
use yunling_app::{App, AppError};
use yunling_domain::ConversationId;
use yunling_domain::centre::caller_list::CallerList;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_store::compliance::caller_lists::ListedCaller as Entry;

use super::do_not_call::{RemoveResponse, UploadedDoNotCall};
use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::csv_body::CsvBody;
use crate::api::admin::conventions::list_preview::ListPreview;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::admin::conventions::query::{format_time, parse_page, parse_time};
use crate::api::admin::conventions::xlsx_file::{FileLanguage, XlsxFile};
use crate::api::tags::Tags;

/// A caller list. Blocked callers are rejected unanswered, and VIPs go first in queues.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "CallerList", rename_all = "snake_case", remote = "CallerList")]
pub(crate) enum ListName {
    Blocked,
    Vip,
}

/// A caller to list. Give exactly one of `number`, `conversationId` and `id`.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", deny_unknown_fields)]
struct NewListedCaller {
    list: ListName,
    /// The phone number, in any format.
    number: Option<String>,
    /// A live or ended call, whose customer is listed.
    conversation_id: Option<String>,
    /// An entry to change.
    id: Option<String>,
    /// A note, such as the reason.
    #[oai(validator(max_length = 200))]
    remark: Option<String>,
    /// When the entry ends (RFC 3339). Without it, the entry is permanent.
    expires_at: Option<String>,
}

/// A blocked or VIP caller.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct ListedCaller {
    id: String,
    list: ListName,
    /// The number in national format. Masked without the `numbers:read` scope.
    number: String,
    remark: String,
    /// When the entry ends (RFC 3339). Without it, the entry is permanent.
    expires_at: Option<String>,
    /// The user, agent or credential that last saved the entry.
    added_by: String,
    added_at: String,
}

impl From<Entry> for ListedCaller {
    fn from(entry: Entry) -> Self {
        Self {
            id: entry.id,
            list: entry.list.into(),
            number: entry.number,
            remark: entry.remark,
            expires_at: entry.expires_at.map(format_time),
            added_by: entry.added_by,
            added_at: format_time(entry.added_at),
        }
    }
}

/// A page of listed callers.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct ListedCallerPage {
    /// Newest first.
    callers: Vec<ListedCaller>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

/// The saved entry and, if the number was already listed, its previous list.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AddedListedCaller {
    caller: ListedCaller,
    previous_list: Option<ListName>,
}

pub(crate) struct CallerListsApi;

#[OpenApi(tag = "Tags::ContactCentre")]
impl CallerListsApi {
    /// List blocked and VIP callers
    ///
    /// Returns a page of the entries that have not expired. Requires the `calls:read` scope.
    #[oai(path = "/api/v1/listed-callers", method = "get", operation_id = "listListedCallers")]
    #[expect(clippy::too_many_arguments, reason = "one per query parameter")]
    async fn list_listed_callers(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The list. Default: both.
        list: Query<Option<ListName>>,
        /// Part of a number or remark. Digits require the `numbers:read` scope.
        #[oai(validator(max_length = 200))]
        search: Query<Option<String>>,
        /// Returns only the entry of this call's customer.
        #[oai(name = "conversationId")]
        conversation_id: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<ListedCallerPage>, Problem> {
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let query = CallerQuery {
            list: list.0.map(Into::into),
            search: search.0,
            conversation: conversation_id.0.map(ConversationId::new),
        };
        let entries = caller_lists::list(&app, &principal.0, &query, &page).await?;
        Ok(Json(ListedCallerPage {
            callers: entries.rows.into_iter().map(Into::into).collect(),
            next_cursor: entries.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Download a caller list as XLSX
    ///
    /// Returns a workbook that can be uploaded again. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/listed-callers.xlsx",
        method = "get",
        operation_id = "downloadListedCallersXlsx"
    )]
    async fn download_listed_callers_xlsx(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The list. Default: `blocked`.
        list: Query<Option<ListName>>,
        /// The language of the file. Default: `zh`.
        language: Query<Option<FileLanguage>>,
    ) -> Result<XlsxFile, Problem> {
        let list = list.0.map_or(CallerList::Blocked, Into::into);
        let lang = FileLanguage::or_default(language.0);
        Ok(caller_lists::export(&app, &principal.0, list, lang).await?.into())
    }

    /// Block a caller or add a VIP
    ///
    /// Replaces the number's entry on either list, and applies from its next call. The lists hold
    /// 200,000 numbers together. Requires the `calls:dial` and `calls:read` scopes, and `numbers:read`
    /// to give a number.
    #[oai(path = "/api/v1/listed-callers", method = "post", operation_id = "addListedCaller")]
    async fn add_listed_caller(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        body: JsonBody<NewListedCaller>,
    ) -> Result<Json<AddedListedCaller>, Problem> {
        let new = body.0;
        let caller = match (new.number, new.conversation_id, new.id) {
            (Some(number), None, None) => Caller::Number(number),
            (None, Some(call), None) => Caller::CustomerOf(ConversationId::new(call)),
            (None, None, Some(id)) => Caller::Entry(id),
            _ => {
                let detail = "expected exactly one of number, conversationId and id";
                return Err(AppError::field(BAD_PARAMETER, "number", detail).into());
            }
        };
        let entry = NewEntry {
            list: new.list.into(),
            remark: new.remark.unwrap_or_default(),
            expires_at: parse_time("expiresAt", new.expires_at.as_deref())?,
        };
        let (entry, previous) = caller_lists::add(&app, &principal.0, caller, entry).await?;
        Ok(Json(AddedListedCaller {
            caller: entry.into(),
            previous_list: previous.map(Into::into),
        }))
    }

    /// Upload blocked or VIP callers
    ///
    /// The body is a CSV, text or .xlsx file of at most 16 MiB, with numbers and optional remark and
    /// expiry columns. Listed numbers are updated, and those on the other list are reported in
    /// `reasons`. Requires the `calls:dial`, `calls:read` and `numbers:read` scopes.
    #[oai(
        path = "/api/v1/listed-callers/upload",
        method = "post",
        operation_id = "uploadListedCallers"
    )]
    async fn upload_listed_callers(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        /// The list to add to.
        list: Query<ListName>,
        /// The expiry of rows that have none (RFC 3339).
        #[oai(name = "expiresAt")]
        expires_at: Query<Option<String>>,
        body: CsvBody,
    ) -> Result<Json<UploadedDoNotCall>, Problem> {
        let expires_at = parse_time("expiresAt", expires_at.0.as_deref())?;
        let (file, _permit) = body.read(&app, principal.0.account()).await?;
        let report = caller_lists::upload(&app, &principal.0, list.0.into(), expires_at, file);
        Ok(Json(report.await?.into()))
    }

    /// Preview a file of callers
    ///
    /// Parses a file as an upload would, without storing it. Requires the `calls:dial`, `calls:read`
    /// and `numbers:read` scopes.
    #[oai(
        path = "/api/v1/listed-callers/preview",
        method = "post",
        operation_id = "previewListedCallers"
    )]
    async fn preview_listed_callers(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        /// The list to add to.
        list: Query<ListName>,
        body: CsvBody,
    ) -> Result<Json<ListPreview>, Problem> {
        let (file, _permit) = body.read(&app, principal.0.account()).await?;
        Ok(Json(caller_lists::preview(&app, &principal.0, list.0.into(), file).await?.into()))
    }

    /// Remove a blocked or VIP caller
    ///
    /// Applies from the number's next call. Requires the `calls:dial` and `calls:read` scopes, and
    /// `numbers:read` to give a number.
    #[oai(
        path = "/api/v1/listed-callers/:entry",
        method = "delete",
        operation_id = "removeListedCaller"
    )]
    async fn remove_listed_caller(
        &self,
        principal: ScopedPrincipal<Dial>,
        app: Data<&App>,
        /// The entry's `id`, or its phone number in any format.
        entry: Path<String>,
    ) -> Result<RemoveResponse, Problem> {
        caller_lists::remove(&app, &principal.0, &entry.0).await?;
        Ok(RemoveResponse::Removed)
    }
}
