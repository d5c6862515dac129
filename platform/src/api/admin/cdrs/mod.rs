//! Searches, reads and resends call detail records, of which each conversation has one.

pub(crate) mod calls;
pub(crate) mod charge;
pub(crate) mod conditions;
pub(crate) mod export_format;
pub(crate) mod exports;
mod record;

use conditions::{
    AgentResult, CallType, Cause, Conditions, Direction, InboundResult, Outcome, Quality, VisitEnd,
};
use exports::CdrExport;
use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{Object, OpenApi};
use record::CallDetailRecord;
pub(crate) use record::CallSummary;
use yunling_app::auth::{ReadCalls, ResendDeliveries};
use yunling_app::cdrs::exports::ExportRequest;
use yunling_app::{App, AppError, cdrs};
use yunling_domain::error_code::{BAD_PARAMETER, MISSING_PARAMETER};
use yunling_store::PageRequest;
use yunling_store::cdrs::exports::ExportFormat;

use super::Problem;
use super::conventions::body::JsonBody;
use super::conventions::idempotent::{IdempotentResponse, request_key};
use super::conventions::principal::ScopedPrincipal;
use super::conventions::query::{format_time, parse_page};
use super::reports::surveys::SurveyResult;
use crate::api::admin::conventions::announcement::Announcement;
use crate::api::idempotency_key::IdempotencyKey;
use crate::api::tags::Tags;

/// A page of call detail records.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct CdrPage {
    /// Newest first.
    cdrs: Vec<CallDetailRecord>,
    /// The cursor for the next page. Absent after the last record. A short or empty page can still have
    /// one; see `scannedUntil`.
    next_cursor: Option<String>,
    /// Set if unindexed filters reached the scan limit before the page was full. All records that
    /// started after this time have been scanned.
    scanned_until: Option<String>,
}

/// The records to resend: those in `ids`, or otherwise all that match the filters.
#[derive(Debug, Default, Object)]
#[oai(rename_all = "camelCase", deny_unknown_fields)]
struct CdrPush {
    /// Up to 500, each a `conversationSid`, `callSid` or `callid`.
    ids: Option<Vec<String>>,
    /// Filter by application.
    application: Option<String>,
    /// Started at or after this time (RFC 3339).
    since: Option<String>,
    /// Started before this time (RFC 3339).
    until: Option<String>,
}

/// The result of a CDR resend.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct CdrPushed {
    /// The `webhook-id` of each queued callback.
    callbacks: Option<Vec<String>>,
    /// For a range, the background export that sends it and reports progress.
    export: Option<CdrExport>,
}

pub(super) struct CdrsApi;

#[OpenApi]
impl CdrsApi {
    /// Search CDRs
    ///
    /// Returns a page of the account's ended conversations of all types, newest first. Each appears
    /// once, at its first matching leg. Filters are combined with AND. `requestId`, numbers, `agent`,
    /// `queue`, `quality`, `application`, `userData` and the time range use an index. Other
    /// filters scan up to 50,000 records per page; `scannedUntil` shows where the scan stopped, and
    /// `nextCursor` continues it. No total is returned. Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/cdrs",
        method = "get",
        operation_id = "listCdrs",
        tag = "Tags::CallRecords"
    )]
    #[expect(clippy::too_many_arguments, reason = "one argument for each parameter of the query")]
    async fn list_cdrs(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// Filter by application.
        application: Query<Option<String>>,
        /// Filter by request ID.
        #[oai(name = "requestId")]
        request_id: Query<Option<String>>,
        /// Filter by call type.
        #[oai(name = "callType")]
        call_type: Query<Option<CallType>>,
        /// Filter by any leg's called number, in any format. Matches both the caller and the callee of
        /// a click-to-call.
        to: Query<Option<String>>,
        /// Filter by any leg's caller ID, in any format.
        from: Query<Option<String>>,
        /// Filter by any leg's agent number (`agentNo`).
        agent: Query<Option<String>>,
        /// Filter by any leg's queue name.
        queue: Query<Option<String>>,
        /// Filter by any leg's last trunk.
        trunk: Query<Option<String>>,
        /// Filter by any leg's cause.
        cause: Query<Option<Cause>>,
        /// 0 if the callee answered, otherwise 1.
        result: Query<Option<u8>>,
        /// Filter by click-to-call hang-up reason, 0 to 5.
        #[oai(name = "byeType")]
        bye_type: Query<Option<u8>>,
        /// Started at or after this time (RFC 3339).
        since: Query<Option<String>>,
        /// Started before this time (RFC 3339).
        until: Query<Option<String>>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
        /// A page number from 1, as an alternative to `cursor`. Limited to the first 50,000 records.
        #[oai(name = "pageNo")]
        page_no: Query<Option<u32>>,
        /// The same as `limit`.
        #[oai(name = "pageSize")]
        page_size: Query<Option<u32>>,
        /// Filter by outcome.
        outcome: Query<Option<Outcome>>,
        /// Filter by exact user data.
        #[oai(name = "userData")]
        user_data: Query<Option<String>>,
        /// Filter by the last 4 to 15 digits of any leg's called number.
        #[oai(name = "toSuffix")]
        to_suffix: Query<Option<String>>,
        /// Filter by the last 4 to 15 digits of any leg's caller ID or inbound caller.
        #[oai(name = "fromSuffix")]
        from_suffix: Query<Option<String>>,
        /// Filter by any leg's audio quality.
        quality: Query<Option<Quality>>,
        /// Filter by either party: a whole number in any format, or its last 4 or more digits.
        number: Query<Option<String>>,
        /// Filter by an inbound call's outcome.
        #[oai(name = "inboundOutcome")]
        inbound_outcome: Query<Option<InboundResult>>,
        /// Only inbound calls that were missed, or only those that were not.
        missed: Query<Option<bool>>,
        /// Filter by an inbound call's last flow.
        flow: Query<Option<String>>,
        /// Filter by an inbound call's last flow step.
        step: Query<Option<String>>,
        /// With `agent`: filter by what that agent did with the call.
        #[oai(name = "agentOutcome")]
        agent_outcome: Query<Option<AgentResult>>,
        /// Filter by direction.
        direction: Query<Option<Direction>>,
        /// Filter by how a wait in a queue ended. `queue` then names the queue of that wait.
        #[oai(name = "queueExit")]
        queue_exit: Query<Option<VisitEnd>>,
        /// Adds `summary` to each record.
        summary: Query<Option<bool>>,
        /// Filter by carrier announcement.
        announcement: Query<Option<Announcement>>,
        /// Filter by survey result. `agent` and `queue` then name whom the survey is about.
        survey: Query<Option<SurveyResult>>,
        /// Filter by any agent's disposition or, with `agent`, by that agent's.
        disposition: Query<Option<String>>,
        /// Filter by text in any agent's note or, with `agent`, in that agent's.
        note: Query<Option<String>>,
        /// Only inbound calls that were blocked, or only those that were not.
        blocked: Query<Option<bool>>,
    ) -> Result<Json<CdrPage>, Problem> {
        let conditions = Conditions {
            application: application.0,
            request_id: request_id.0,
            call_type: call_type.0,
            to: to.0,
            from: from.0,
            agent: agent.0,
            queue: queue.0,
            trunk: trunk.0,
            cause: cause.0,
            result: result.0,
            bye_type: bye_type.0,
            since: since.0,
            until: until.0,
            outcome: outcome.0,
            user_data: user_data.0,
            to_suffix: to_suffix.0,
            from_suffix: from_suffix.0,
            quality: quality.0,
            number: number.0,
            inbound_outcome: inbound_outcome.0,
            missed: missed.0,
            blocked: blocked.0,
            flow: flow.0,
            step: step.0,
            agent_outcome: agent_outcome.0,
            direction: direction.0,
            queue_exit: queue_exit.0,
            survey: survey.0,
            announcement: announcement.0,
            disposition: disposition.0,
            note: note.0,
        };
        let filter = conditions.into_filter()?;
        let (page, skip) = page_and_offset(limit.0, cursor.0.as_deref(), page_no.0, page_size.0)?;
        let results = cdrs::search(&app, &principal.0, &filter, &page, skip).await?;
        let present = |record| CallDetailRecord::new(record, summary.0 == Some(true));
        Ok(Json(CdrPage {
            cdrs: results.records.into_iter().map(present).collect(),
            next_cursor: results.next.map(|cursor| cursor.encode()),
            scanned_until: results.scanned_until.map(format_time),
        }))
    }

    /// Get a CDR
    ///
    /// Finds a call detail record by its `conversationSid`, or by the `callSid` or `callid` of any leg.
    /// Requires the `calls:read` scope.
    #[oai(
        path = "/api/v1/cdrs/:cdrId",
        method = "get",
        operation_id = "getCdr",
        tag = "Tags::CallRecords"
    )]
    async fn get_cdr(
        &self,
        principal: ScopedPrincipal<ReadCalls>,
        app: Data<&App>,
        /// The ID of the conversation or of one of its calls.
        #[oai(name = "cdrId")]
        cdr_id: Path<String>,
    ) -> Result<Json<CallDetailRecord>, Problem> {
        Ok(Json(CallDetailRecord::new(cdrs::get(&app, &principal.0, &cdr_id.0).await?, false)))
    }

    /// Resend a CDR
    ///
    /// Resends the record's callbacks with the same `webhook-id` and body, and restarts their retries.
    /// If none was sent because no URL was set, the record goes to the application's `cdr_url`.
    /// Requires the `deliveries:resend` scope.
    #[oai(
        path = "/api/v1/cdrs/:cdrId/push",
        method = "post",
        operation_id = "pushCdr",
        tag = "Tags::CallRecords"
    )]
    async fn push_cdr(
        &self,
        principal: ScopedPrincipal<ResendDeliveries>,
        app: Data<&App>,
        /// The ID of the conversation or of one of its calls.
        #[oai(name = "cdrId")]
        cdr_id: Path<String>,
    ) -> Result<Json<CdrPushed>, Problem> {
        let callbacks = cdrs::push::push_one(&app, &principal.0, &cdr_id.0).await?;
        Ok(Json(CdrPushed { callbacks: Some(callbacks), export: None }))
    }

    /// Resend CDRs in bulk
    ///
    /// Sends `{"cdrs":[…]}` callbacks of up to 500 records to each application's `cdr_url`. Records
    /// listed in `ids` are sent immediately. A range of any length is sent in the background. Requires
    /// the `deliveries:resend` scope.
    #[oai(
        path = "/api/v1/cdrs/push",
        method = "post",
        operation_id = "pushCdrs",
        tag = "Tags::CallRecords"
    )]
    async fn push_cdrs(
        &self,
        principal: ScopedPrincipal<ResendDeliveries>,
        app: Data<&App>,
        /// Makes retries safe. A repeated request with the same key runs once and gets the same
        /// response.
        #[oai(name = "Idempotency-Key")]
        idempotency_key: IdempotencyKey,
        body: JsonBody<CdrPush>,
    ) -> Result<IdempotentResponse<Json<CdrPushed>>, Problem> {
        let key = request_key(&idempotency_key, "", &body.0)?;
        let request = body.0;
        if let Some(ids) = request.ids {
            let pushed = cdrs::push::push_many(&app, &principal.0, &ids, key).await?;
            return Ok(IdempotentResponse::new(pushed, |callbacks| {
                Json(CdrPushed { callbacks: Some(callbacks), export: None })
            }));
        }
        // An empty object must not resend a year of records.
        if request.since.is_none() {
            return Err(AppError::field(MISSING_PARAMETER, "ids", "missing ids or since").into());
        }
        let conditions = Conditions {
            application: request.application,
            since: request.since,
            until: request.until,
            ..Conditions::default()
        };
        let filter = conditions.into_filter()?;
        let export_request = ExportRequest::new(ExportFormat::Push, filter);
        let created =
            yunling_app::cdrs::exports::create(&app, &principal.0, export_request, key).await?;
        Ok(IdempotentResponse::new(created, |export| {
            let export = CdrExport::new(&app, &principal.0, export);
            Json(CdrPushed { callbacks: None, export: Some(export) })
        }))
    }
}

/// Returns the requested page and, for `pageNo`, the number of records to skip.
fn page_and_offset(
    limit: Option<u32>,
    cursor: Option<&str>,
    page_no: Option<u32>,
    page_size: Option<u32>,
) -> Result<(PageRequest, Option<u64>), AppError> {
    let page = parse_page(limit.or(page_size), cursor)?;
    let Some(number) = page_no else { return Ok((page, None)) };
    if number == 0 {
        return Err(AppError::field(BAD_PARAMETER, "pageNo", "expected 1 or more"));
    }
    if page.after.is_some() {
        let expected = "expected a pageNo or a cursor, not both";
        return Err(AppError::field(BAD_PARAMETER, "pageNo", expected));
    }
    let skip = u64::from(number - 1) * u64::from(page.limit);
    Ok((page, Some(skip)))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn pages_are_counted_from_one() {
        let paging = |page_no, size| {
            page_and_offset(None, None, page_no, size).map(|(page, skip)| (page.limit, skip))
        };
        assert_eq!(paging(None, None).unwrap(), (50, None));
        assert_eq!(paging(Some(1), Some(20)).unwrap(), (20, Some(0)));
        assert_eq!(paging(Some(3), Some(20)).unwrap(), (20, Some(40)));
        assert_eq!(paging(Some(u32::MAX), Some(500)).unwrap().0, 500);
        assert_eq!(paging(Some(0), None).unwrap_err().field.as_deref(), Some("pageNo"));
        assert_eq!(paging(None, Some(0)).unwrap_err().field.as_deref(), Some("limit"));
        let cursor = yunling_store::Cursor { at: yunling_domain::Micros(1), id: "x".into() };
        let page_no_and_cursor = page_and_offset(None, Some(&cursor.encode()), Some(2), None);
        assert_eq!(page_no_and_cursor.unwrap_err().field.as_deref(), Some("pageNo"));
    }
}
