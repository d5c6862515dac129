use super::put::put_answering;
use super::{Editor, Put, Sent, get, moving};
use crate::config::documents::ResourceKind;
use crate::requests::condition::Condition;
use crate::requests::idempotency::{Idempotency, earlier_answer};
use crate::{App, AppError};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use yunling_domain::AccountId;
use yunling_domain::error_code::BAD_PARAMETER;

/// What a POST has made.
#[derive(Debug)]
pub struct Created {
    /// The resource, and its secrets; none of them where it was made earlier.
    pub put: Put,
    /// Whether an earlier request with the same `Idempotency-Key` made it.
    pub replayed: bool,
}

/// What an `Idempotency-Key` stands for: no secret is kept with it.
#[derive(Serialize, Deserialize)]
struct Minted {
    sid: String,
}

/// Makes an application or an account and mints its identifier.
///
/// # Errors
/// As of a PUT, and those of the `Idempotency-Key`.
pub async fn create(
    app: &App,
    editor: &Editor,
    kind: ResourceKind,
    mut document: Map<String, Value>,
    idempotency: Option<Idempotency>,
) -> Result<Created, AppError> {
    if let Some(idempotency) = &idempotency
        && let Some(earlier) = earlier(app, editor, kind, idempotency).await?
    {
        return Ok(earlier);
    }
    if document.contains_key("sid") {
        let detail = "it is minted here: PUT one that you name yourself";
        return Err(AppError::field(BAD_PARAMETER, "sid", detail));
    }
    let mut bytes = [0; 16];
    app.random().fill(&mut bytes);
    let sid = hex::encode(bytes);
    document.insert("sid".to_owned(), Value::String(sid.clone()));
    let account = AccountId::new(editor.reader.account.as_str());
    let answer = idempotency
        .clone()
        .map(|given| given.answered_by(&account, kind.list(), &Minted { sid: sid.clone() }));
    let sent = Sent::Json(document);
    let put = put_answering(app, editor, (kind, &sid), sent, Condition::Nothing, answer).await?;
    match (put, &idempotency) {
        (Some(put), _) => Ok(Created { put, replayed: false }),
        // The same request came twice at once, and the other one was first.
        (None, Some(idempotency)) => {
            earlier(app, editor, kind, idempotency).await?.ok_or_else(moving)
        }
        (None, None) => Err(moving()),
    }
}

/// What an earlier request with the same key has made, if there was one.
async fn earlier(
    app: &App,
    editor: &Editor,
    kind: ResourceKind,
    idempotency: &Idempotency,
) -> Result<Option<Created>, AppError> {
    let account = AccountId::new(editor.reader.account.as_str());
    let known = earlier_answer(app, &account, kind.list(), idempotency).await?;
    let Some(Minted { sid }) = known else { return Ok(None) };
    let resource = get(app, &editor.reader, kind, &sid).await?;
    let put = Put { resource, is_new: true, minted: Vec::new() };
    Ok(Some(Created { put, replayed: true }))
}
