//! Lists an application's click-to-call conversations, including live ones, newest first.

use std::collections::HashMap;

use yunling_domain::error_code::UNKNOWN_APPLICATION;
use yunling_domain::{ApplicationId, ConversationId, RequestId};
use yunling_store::conversations::conversation_ends::ConversationEnd;
use yunling_store::conversations::conversation_starts::{
    ConversationStart, ConversationStartFilter,
};
use yunling_store::conversations::{conversation_ends, conversation_starts};
use yunling_store::{Page, PageRequest, attempts, requests};

use super::get::{ENDED, IN_PROGRESS_ELSEWHERE, WAITING};
use crate::auth::{Granted, ReadCalls};
use crate::compliance::number_privacy;
use crate::requests::click_to_call_spec::ClickToCallSpec;
use crate::{App, AppError, auth};

#[derive(Debug, Clone)]
pub struct ConversationSummary {
    pub start: ConversationStart,
    /// See [`crate::outbound::click_to_call::get::ConversationView::state`].
    pub state: &'static str,
    /// The caller's number, as callbacks show it.
    pub caller: String,
    /// The callee's number, masked if the client may not see it.
    pub callee: String,
    /// The request's `userData`.
    pub user_data: Option<String>,
    /// `None` until the conversation has ended.
    pub end: Option<ConversationEnd>,
}

/// Returns one page of conversations.
///
/// # Errors
/// `UNKNOWN_APPLICATION`; `BAD_PARAMETER` for an invalid cursor.
pub async fn list(
    app: &App,
    principal: &Granted<ReadCalls>,
    application: &ApplicationId,
    filter: ConversationStartFilter,
    browser_grant: Option<&auth::BrowserGrant>,
    page: &PageRequest,
) -> Result<Page<ConversationSummary>, AppError> {
    let account = principal.account();
    if app.config().application(account, application).is_none() {
        return Err(AppError::new(UNKNOWN_APPLICATION));
    }
    let subject = browser_grant.map(|grant| grant.subject.clone());
    let filter = ConversationStartFilter { subject: subject.or(filter.subject), ..filter };
    let reader = app.store().reader();
    let found = conversation_starts::list(reader, account, application, &filter, page).await?;
    let conversations: Vec<ConversationId> =
        found.rows.iter().map(|start| start.conversation.clone()).collect();
    let request_ids: Vec<RequestId> =
        found.rows.iter().map(|start| start.request.clone()).collect();
    // Read memory before the database, so that a conversation that ends meanwhile is found in one
    // of them.
    let phase =
        |id: &ConversationId| app.conversations().and_then(|running| running.phase(account, id));
    let mut live: HashMap<_, _> =
        conversations.iter().filter_map(|id| Some((id.clone(), phase(id)?))).collect();
    let ends = conversation_ends::get_many(reader, account, &conversations).await?;
    let mut ends: HashMap<_, _> =
        ends.into_iter().map(|end| (end.conversation.clone(), end)).collect();
    let unresolved_requests: Vec<RequestId> = found
        .rows
        .iter()
        .filter(|start| !ends.contains_key(&start.conversation))
        .filter(|start| !live.contains_key(&start.conversation))
        .map(|start| start.request.clone())
        .collect();
    let dialled: HashMap<_, _> = attempts::dialled_requests(reader, account, &unresolved_requests)
        .await?
        .into_iter()
        .collect();
    if let Some(nodes) = app.nodes() {
        let mut by_node: HashMap<&str, Vec<_>> = HashMap::new();
        for start in &found.rows {
            if let Some(Some(node)) = dialled.get(&start.request) {
                by_node.entry(node).or_default().push(&start.conversation);
            }
        }
        live.extend(nodes.phases(account, by_node).await);
    }
    let requests = requests::get_many(reader, account, &request_ids).await?;
    let mut requests: HashMap<_, _> =
        requests.into_iter().map(|request| (request.accepted.id.clone(), request)).collect();
    let sees_numbers = number_privacy::can_see_numbers(principal);
    let rows = found.rows.into_iter().map(|start| {
        let end = ends.remove(&start.conversation);
        let request = requests.remove(&start.request);
        let state = match (&end, live.get(&start.conversation)) {
            (Some(_), _) => ENDED,
            (None, Some(phase)) => phase.name(),
            (None, None) if dialled.contains_key(&start.request) => IN_PROGRESS_ELSEWHERE,
            (None, None) => WAITING,
        };
        let accepted = request.map(|request| request.accepted);
        let user_data = accepted.as_ref().and_then(|request| request.userdata.clone());
        let spec = accepted
            .and_then(|request| serde_json::from_value::<ClickToCallSpec>(request.spec).ok());
        let (caller, callee) =
            spec.map(|spec| (spec.caller.number_as_entered, spec.callee)).unzip();
        let callee = callee.map(|party| match start.masked && !sees_numbers {
            true => number_privacy::mask_stored(&party.number),
            false => party.number_as_entered,
        });
        ConversationSummary {
            start,
            state,
            caller: caller.unwrap_or_default(),
            callee: callee.unwrap_or_default(),
            user_data,
            end,
        }
    });
    Ok(Page { rows: rows.collect(), next: found.next })
}
