//! Click-to-dial links. A link carries a browser token that can make only one fixed request.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use yunling_domain::error_code::{TOKEN_EXPIRED, UNAUTHORIZED, UNKNOWN_APPLICATION};
use yunling_domain::{AccountId, ApplicationId, Micros};
use yunling_store::PageRequest;
use yunling_store::conversations::conversation_starts::ConversationStartFilter;
use yunling_store::conversations::{conversation_ends, conversation_starts};

use super::submit::ClickToCallRequest;
use super::submit::validate::validate_click_to_call;
use crate::accounts::browser_token;
use crate::auth::{BrowserGrant, Dial, Granted, LinkGrant};
use crate::compliance::number_privacy::national;
use crate::requests::fields::bad_field;
use crate::requests::idempotency::{Idempotency, IdempotentOutcome, IdempotentRequest};
use crate::{App, AppError};

const DEFAULT_TTL_S: u32 = 3_600;
const MAX_TTL_S: u32 = 7 * 86_400;
/// The operation name under which idempotency keys are stored.
const OPERATION_ID: &str = "createDialLink";

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct DialLink {
    pub url: String,
    pub expires_at: Micros,
}

/// The call that a link's page offers.
#[derive(Debug, Clone)]
pub struct LinkedCall {
    pub account: AccountId,
    pub application: ApplicationId,
    pub caller: String,
    pub callee: String,
}

/// Creates a link for a click2call with these fields. The outbound policy applies when it is used.
///
/// # Errors
/// `UNKNOWN_APPLICATION`; `MISSING_PARAMETER`, `BAD_PARAMETER` or `BAD_NUMBER` for an invalid
/// field; `SCOPE_MISSING` without a credential that can be revoked; `Idempotency-Key` errors.
pub async fn create(
    app: &App,
    principal: &Granted<Dial>,
    application: &ApplicationId,
    mut fields: Map<String, Value>,
    ttl_s: Option<u32>,
    idempotency: Option<Idempotency>,
) -> Result<IdempotentOutcome<DialLink>, AppError> {
    let idempotent_request = IdempotentRequest::new(app, principal, OPERATION_ID, idempotency);
    if let Some(replay) = idempotent_request.find_replay().await? {
        return Ok(replay);
    }
    let config = app.config();
    let account = config.account(principal.account());
    let (account, settings) = account
        .zip(config.application(principal.account(), application))
        .ok_or_else(|| AppError::new(UNKNOWN_APPLICATION))?;
    browser_token::issuing_credential(principal)?;
    let ttl_s = ttl_s.unwrap_or(DEFAULT_TTL_S);
    if !(1..=MAX_TTL_S).contains(&ttl_s) {
        return Err(bad_field("ttlS", format!("expected 1 to {MAX_TTL_S}, found {ttl_s}")));
    }
    let request = ClickToCallRequest::from_fields(&fields);
    let checked = validate_click_to_call(app, &request, (account, settings), principal, None)?;
    for (field, number) in [("caller", &checked.caller), ("callee", &checked.callee)] {
        fields.insert(field.to_owned(), national(&number.stored()).into());
    }
    let expires_at = app.clock().now().plus_ms(i64::from(ttl_s) * 1_000);
    let link = LinkGrant { fields, expires_at };
    let token = browser_token::sign_link(app, principal, application, link)?;
    let url = format!("{}/dial-link?token={token}", app.settings().public_url());
    idempotent_request.store_outcome(DialLink { url, expires_at }).await
}

/// Reads a link's token. This places no call.
///
/// # Errors
/// `UNAUTHORIZED`, `TOKEN_EXPIRED` or `ACCOUNT_SUSPENDED`.
pub fn read(app: &App, token: &str) -> Result<LinkedCall, AppError> {
    let (account, grant) = browser_token::read(app, token)?;
    let link = grant.link.ok_or_else(|| AppError::new(UNAUTHORIZED))?;
    let fields = unexpired_fields(app, &link)?;
    let [caller, callee] = ["caller", "callee"]
        .map(|field| fields.get(field).and_then(Value::as_str).unwrap_or_default().to_owned());
    Ok(LinkedCall { account, application: grant.application, caller, callee })
}

fn unexpired_fields<'a>(
    app: &App,
    link: &'a LinkGrant,
) -> Result<&'a Map<String, Value>, AppError> {
    if app.clock().now() < link.expires_at {
        Ok(&link.fields)
    } else {
        Err(AppError::new(TOKEN_EXPIRED))
    }
}

/// Returns the request and idempotency key that replace the page's own, if the token is a link's.
///
/// The key names the link's last finished call. Every press therefore gets the same conversation
/// until that ends, from any tab and on any node.
pub(super) async fn fixed_request(
    app: &App,
    account: &AccountId,
    grant: Option<&BrowserGrant>,
) -> Result<Option<(ClickToCallRequest, Idempotency)>, AppError> {
    let Some(BrowserGrant { link: Some(link), application, subject, .. }) = grant else {
        return Ok(None);
    };
    let request = ClickToCallRequest::from_fields(unexpired_fields(app, link)?);
    let reader = app.store().reader();
    let filter = ConversationStartFilter { subject: Some(subject.clone()), ..Default::default() };
    // Only the newest call can be in progress.
    let page = PageRequest { after: None, limit: 2 };
    let newest = conversation_starts::list(reader, account, application, &filter, &page).await?;
    let newest: Vec<_> = newest.rows.into_iter().map(|start| start.conversation).collect();
    let ends = conversation_ends::get_many(reader, account, &newest).await?;
    let finished = newest.iter().find(|id| ends.iter().any(|end| end.conversation == **id));
    let key = format!("link/{subject}/{}", finished.map_or("", |id| id.as_str()));
    Ok(Some((request, Idempotency::new(&key, b"")?)))
}
