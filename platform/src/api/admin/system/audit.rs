//! The audit log.

use poem::web::Data;
use poem_openapi::param::Query;
use poem_openapi::payload::Json;
use poem_openapi::types::Any;
use poem_openapi::{Object, OpenApi};
use serde_json::Value;
use yunling_app::auth::ReadAudit;
use yunling_app::{App, system};
use yunling_domain::AccountId;
use yunling_store::Page;
use yunling_store::accounts::audit::{AuditFilter, StoredAuditEntry};

use crate::api::admin::Problem;
use crate::api::admin::cdrs::conditions::filter_to_json;
use crate::api::admin::conventions::principal::{OperatorPrincipal, ScopedPrincipal};
use crate::api::admin::conventions::query::{format_time, parse_page, parse_time_range};
use crate::api::tags::Tags;

/// An audit log entry.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AuditEntry {
    id: String,
    at: String,
    /// The account that owns the changed object. Absent in an account's own log and for platform
    /// objects.
    account_sid: Option<String>,
    /// The actor: a credential, user or file set.
    who: String,
    /// The name of the user, agent or API key, if it belongs to the account.
    who_name: Option<String>,
    /// The action, such as `api_key.mint` or `resource.update`.
    action: String,
    /// The changed object, such as `application/demo`.
    object: String,
    /// The object's display name, if it has one.
    object_name: Option<String>,
    /// Details of the change, without secrets.
    detail: Any<Value>,
}

/// A page of audit log entries.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct AuditPage {
    /// Newest first.
    entries: Vec<AuditEntry>,
    /// The cursor for the next page. Absent on the last page.
    next_cursor: Option<String>,
}

impl AuditEntry {
    fn new(row: StoredAuditEntry) -> Self {
        let mut entry = row.entry;
        // An export's stored filter has internal field names.
        if let Ok(filter) = serde_json::from_value(entry.detail["filter"].clone()) {
            entry.detail["conditions"] = filter_to_json(&filter);
        }
        Self {
            id: row.id.to_string(),
            at: format_time(entry.at),
            account_sid: None,
            who: entry.actor,
            who_name: row.actor_name,
            action: entry.action,
            object: entry.object,
            object_name: row.object_name,
            detail: Any(entry.detail),
        }
    }

    fn with_account(row: StoredAuditEntry) -> Self {
        let account = row.entry.account.to_string();
        Self { account_sid: Some(account).filter(|sid| !sid.is_empty()), ..Self::new(row) }
    }
}

impl AuditPage {
    fn new(page: Page<StoredAuditEntry>, entry: fn(StoredAuditEntry) -> AuditEntry) -> Self {
        Self {
            entries: page.rows.into_iter().map(entry).collect(),
            next_cursor: page.next.map(|cursor| cursor.encode()),
        }
    }
}

pub(crate) struct AuditApi;

#[OpenApi]
impl AuditApi {
    /// List audit log entries
    ///
    /// Returns the changes made in the account, newest first. Filters are combined with AND. Requires
    /// the `audit:read` scope.
    #[oai(path = "/api/v1/audit", method = "get", operation_id = "listAudit", tag = "Tags::Audit")]
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    async fn list_audit(
        &self,
        principal: ScopedPrincipal<ReadAudit>,
        app: Data<&App>,
        /// Filter by part of `who` or `whoName`.
        who: Query<Option<String>>,
        /// Filter by action prefix. `api_key` matches `api_key.mint` and `api_key.revoke`.
        action: Query<Option<String>>,
        /// Filter by object prefix.
        object: Query<Option<String>>,
        /// Only changes at or after this time (RFC 3339).
        since: Query<Option<String>>,
        /// Only changes before this time (RFC 3339).
        until: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
        /// Filter by part of `object` or `objectName`.
        #[oai(name = "objectName")]
        object_name: Query<Option<String>>,
    ) -> Result<Json<AuditPage>, Problem> {
        let range = parse_time_range(since.0.as_deref(), until.0.as_deref())?;
        let filter = AuditFilter {
            actor: who.0,
            action: action.0,
            object: object.0,
            object_name: object_name.0,
            at: range,
        };
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let entries = system::list_audit(&app, &principal.0, &filter, &page).await?;
        Ok(Json(AuditPage::new(entries, AuditEntry::new)))
    }

    /// List audit log entries as the operator
    ///
    /// Returns the changes made in all accounts and in the platform itself, newest first. For platform
    /// operators only.
    #[oai(
        path = "/api/v1/system/audit",
        method = "get",
        operation_id = "listSystemAudit",
        tag = "Tags::Audit"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    async fn list_system_audit(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// Filter by account.
        #[oai(name = "accountSid")]
        account_sid: Query<Option<String>>,
        /// Filter by part of `who` or `whoName`.
        who: Query<Option<String>>,
        /// Filter by action prefix.
        action: Query<Option<String>>,
        /// Filter by object prefix.
        object: Query<Option<String>>,
        /// Only changes at or after this time (RFC 3339).
        since: Query<Option<String>>,
        /// Only changes before this time (RFC 3339).
        until: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
        /// Filter by part of `object` or `objectName`.
        #[oai(name = "objectName")]
        object_name: Query<Option<String>>,
    ) -> Result<Json<AuditPage>, Problem> {
        let range = parse_time_range(since.0.as_deref(), until.0.as_deref())?;
        let filter = AuditFilter {
            actor: who.0,
            action: action.0,
            object: object.0,
            object_name: object_name.0,
            at: range,
        };
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let account = account_sid.0.map(AccountId::new);
        let entries =
            system::audit::list_platform_audit(&app, &operator.0, account.as_ref(), &filter, &page)
                .await?;
        Ok(Json(AuditPage::new(entries, AuditEntry::with_account)))
    }
}
