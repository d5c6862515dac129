use super::{Area, Editor, MOST_TRIES, ResourceView, Sent, get, moving, recording, rights, room};
use crate::accounts::users;
use crate::config::directory;
use crate::config::documents::{DocumentFile, Resource, ResourceKind, SecretName};
use crate::provisioning::apply;
use crate::provisioning::apply::{Action, ApplyError, Options, Plan, Step};
use crate::requests::condition::Condition;
use crate::secrets::Plain;
use crate::{App, AppError};
use yunling_domain::error_code::{BAD_PARAMETER, UNKNOWN_REFERENCE};
use yunling_store::StoreError;
use yunling_store::idempotency::{KeptAnswer, Known, lookup};

/// What a PUT has done.
#[derive(Debug)]
pub struct Put {
    /// The resource as it is now.
    pub resource: ResourceView,
    /// Whether there was none of that name.
    pub is_new: bool,
    /// Secrets that were minted: this is the only time that anybody sees them.
    pub minted: Vec<(SecretName, Plain)>,
}

/// Puts a document in the place of the one that has its name, or where there is none. The same again
/// changes nothing.
///
/// # Errors
/// `BAD_PARAMETER`, `UNKNOWN_REFERENCE` for the document; `OPERATORS_SETTING` for a field that is not
/// the caller's; `ALREADY_EXISTS`, `NOT_FOUND`, `CONFLICT` where the condition does not hold. For a user
/// those of `users::change` too.
pub async fn put(
    app: &App,
    editor: &Editor,
    kind: ResourceKind,
    key: &str,
    sent: Sent,
    condition: Condition,
) -> Result<Put, AppError> {
    put_answering(app, editor, (kind, key), sent, condition, None).await?.ok_or_else(moving)
}

/// The same with the answer that an `Idempotency-Key` is to stand for. Nothing, where another request
/// has taken the key in the meantime: then nothing was changed.
pub(super) async fn put_answering(
    app: &App,
    editor: &Editor,
    (kind, key): (ResourceKind, &str),
    sent: Sent,
    condition: Condition,
    answer: Option<KeptAnswer>,
) -> Result<Option<Put>, AppError> {
    for _ in 0..MOST_TRIES {
        let plan = plan(app, editor, kind, key, sent.clone(), condition).await?;
        if let Some(first) = plan.problems.first() {
            if let Some(field) = &first.field {
                return Err(AppError::field(BAD_PARAMETER, field, &first.problem));
            }
            let lines = plan.problems.iter().map(|problem| problem.problem.as_str());
            let detail = lines.collect::<Vec<_>>().join("\n");
            tracing::debug!(at = %first.at, "a document refers to a missing resource");
            return Err(AppError::new(UNKNOWN_REFERENCE).with_detail(detail));
        }
        let is_new = plan.count(Action::Create) > 0;
        let minted = if plan.is_empty() {
            Vec::new()
        } else {
            let done = match apply::carry_out(app, plan, &editor.who, answer.clone()).await {
                // PostgreSQL says so where another request takes the key at the very same moment.
                Err(ApplyError::Store(StoreError::Conflict(_))) if answer.is_some() => None,
                done => done?,
            };
            let Some(report) = done else {
                if is_taken(app, answer.as_ref()).await? {
                    return Ok(None);
                }
                continue;
            };
            report.minted
        };
        let minted = minted.into_iter().map(|minted| (minted.name, minted.secret)).collect();
        let resource = get(app, &editor.reader, kind, key).await?;
        return Ok(Some(Put { resource, is_new, minted }));
    }
    Err(moving())
}

/// Whether the key of an answer stands for another one by now.
async fn is_taken(app: &App, answer: Option<&KeptAnswer>) -> Result<bool, StoreError> {
    let Some(KeptAnswer { key, body_sha, .. }) = answer else { return Ok(false) };
    Ok(lookup(app.store().reader(), key, body_sha).await? != Known::New)
}

/// What a PUT would change. Changes nothing; what stands in the way is told in the plan.
///
/// # Errors
/// As of [`put`], but for `UNKNOWN_REFERENCE`.
pub async fn plan(
    app: &App,
    editor: &Editor,
    kind: ResourceKind,
    key: &str,
    sent: Sent,
    condition: Condition,
) -> Result<Plan, AppError> {
    for _ in 0..MOST_TRIES {
        let version = directory::stored_version(app).await?;
        let stored = match editor.reader.row(app, kind, key).await? {
            Some(row) => Some(ResourceView::of(row)?),
            None => None,
        };
        condition.check(stored.as_ref().map(|stored| stored.version))?;
        let mut file: DocumentFile = sent.clone().read(editor, kind, key, stored.as_ref())?;
        // Held until the plan is made, which takes recordings in.
        let mut places = Vec::new();
        for resource in &mut file.resources {
            keeps_what_is_there(resource, stored.as_ref())?;
            match editor.reader.area {
                Area::Users => users::may_put(app, &editor.scopes, resource).await?,
                Area::Media => places.extend(recording::find(app, resource).await?),
                Area::Platform | Area::Account | Area::SubAccounts => {}
            }
        }
        let plan = apply::plan(app, &[file], Options::default()).await?;
        // Else the condition was of another configuration than the plan.
        if plan.config_version == version {
            for step in &plan.steps {
                rights::may_change(app, editor, step, stored.as_ref())?;
                refuse_rotation(step)?;
            }
            if stored.is_none() {
                room::may_make(app, editor, kind, key).await?;
            }
            return Ok(plan);
        }
    }
    Err(moving())
}

/// `{set: true}` stands for the stored secret. Where there is none, the file of another resource was
/// sent: what is made of it would have no password, and nobody would be told.
fn keeps_what_is_there(sent: &Resource, stored: Option<&ResourceView>) -> Result<(), AppError> {
    let is_merged = matches!(sent.kind, ResourceKind::Agent | ResourceKind::Trunk);
    let has = |name: SecretName| stored.is_some_and(|stored| stored.secrets.contains_key(&name));
    match sent.kept.iter().find(|name| is_merged && !has(**name)) {
        Some(name) => {
            let detail = "there is no stored secret to keep: provide one, or omit the field";
            Err(AppError::field(BAD_PARAMETER, name.as_str(), detail))
        }
        None => Ok(()),
    }
}

/// Another value of a secret that is an initial value only: a file's is noted and left, a person's
/// would seem to be taken. What is noted of a recording is about its sound.
fn refuse_rotation(step: &Step) -> Result<(), AppError> {
    match step.notes.first().filter(|_| step.kind != ResourceKind::Media) {
        Some(note) => {
            let (field, detail) = note.split_once(": ").unwrap_or(("", note));
            Err(AppError::field(BAD_PARAMETER, field, detail))
        }
        None => Ok(()),
    }
}
