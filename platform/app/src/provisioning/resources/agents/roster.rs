//! An account's agents and what they refer to, with the changes staged so far.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;
use yunling_domain::AccountId;
use yunling_domain::error_code::{INTERNAL, UNKNOWN_REFERENCE};
use yunling_store::config::resources;

use super::MAX_AGENTS;
use crate::accounts::users;
use crate::config::documents::centre::skill::used_skills;
use crate::config::documents::{DocumentFile, Fields, Resource, ResourceKind};
use crate::config::quota::{MAX_PER_KIND, limit_reached};
use crate::config::snapshot;
use crate::config::stored::{CONSOLE, StoredDoc};
use crate::provisioning::apply::{self, PlanOptions};
use crate::provisioning::resources::query::parse_stored;
use crate::provisioning::resources::{
    MAX_TRIES, ResourceEditor, ResourceView, SubmittedDocument, concurrent_change,
};
use crate::requests::fields::bad_field;
use crate::secrets::PlainSecret;
use crate::{App, AppError, background};

pub(super) struct Roster {
    pub(super) app: App,
    pub(super) editor: ResourceEditor,
    version: i64,
    stored: BTreeMap<(ResourceKind, String), ResourceView>,
    pub(super) users: BTreeMap<String, StoredDoc>,
    /// The addresses with a pending invitation.
    pub(super) invited: BTreeSet<String>,
    /// The skills in use, which need no document.
    pub(super) used_skills: BTreeSet<String>,
    pub(super) staged: Vec<Resource>,
    /// Existing users and their new passwords.
    pub(super) resets: Vec<(StoredDoc, PlainSecret)>,
}

impl Roster {
    /// Commits what `edit` stages. If the configuration changes meanwhile, `edit` runs again.
    pub(super) async fn update<T: Send + 'static>(
        app: &App,
        editor: &ResourceEditor,
        edit: impl Fn(&mut Self) -> Result<T, AppError> + Clone + Send + 'static,
    ) -> Result<T, AppError> {
        for _ in 0..MAX_TRIES {
            let (mut roster, edit) = (Self::load(app, editor).await?, edit.clone());
            let edited = background::run(move || edit(&mut roster).map(|done| (roster, done)));
            let (roster, done) = edited.await.map_err(|_| AppError::new(INTERNAL))??;
            if roster.commit().await? {
                return Ok(done);
            }
        }
        Err(concurrent_change())
    }

    async fn load(app: &App, editor: &ResourceEditor) -> Result<Self, AppError> {
        use ResourceKind::{Agent, Flow, Queue, Skill, User};
        let (reader, account) = (app.store().reader(), editor.reader.account.as_str());
        let version = snapshot::stored_version(app).await?;
        let (mut stored, mut users) = (BTreeMap::new(), BTreeMap::new());
        for kind in [Agent, Flow, Queue, Skill, User] {
            for row in resources::list_for_account(reader, kind.as_str(), account).await? {
                if kind == User {
                    users.insert(row.key.clone(), parse_stored(row.clone())?);
                }
                stored.insert((kind, row.key.clone()), ResourceView::from_row(row)?);
            }
        }
        let skills = stored.values().flat_map(|view| used_skills(&view.document));
        let used_skills = skills.map(str::to_owned).collect();
        Ok(Self {
            used_skills,
            app: app.clone(),
            editor: editor.clone(),
            version,
            stored,
            users,
            invited: users::invited_addresses(app, &AccountId::new(account)).await?,
            staged: Vec::new(),
            resets: Vec::new(),
        })
    }

    pub(super) fn stored(&self, kind: ResourceKind, key: &str) -> Option<&ResourceView> {
        self.stored.get(&(kind, key.to_owned()))
    }

    /// The keys and documents of one kind, including staged changes.
    pub(super) fn documents(&self, kind: ResourceKind) -> BTreeMap<&str, &Fields> {
        let stored = self.stored.values().map(|view| (view.kind, &view.key, &view.document));
        let staged = self.staged.iter().map(|new| (new.kind, &new.key, &new.doc));
        let of_kind = stored.chain(staged).filter(|(other, ..)| *other == kind);
        of_kind.map(|(_, key, document)| (key.as_str(), document)).collect()
    }

    /// Returns the documents of the agents that a request names.
    pub(super) fn select(&self, numbers: &[String]) -> Result<BTreeMap<String, Fields>, AppError> {
        if !(1..=MAX_AGENTS).contains(&numbers.len()) {
            return Err(bad_field("agentNos", format!("expected 1 to {MAX_AGENTS} agents")));
        }
        let find = |number: &String| match self.stored(ResourceKind::Agent, number) {
            Some(agent) => Ok((number.clone(), agent.document.clone())),
            None => {
                let detail = apply::not_found_message(ResourceKind::Agent, number);
                Err(AppError::field(UNKNOWN_REFERENCE, "agentNos", detail))
            }
        };
        numbers.iter().map(find).collect()
    }

    /// Validates a document as a PUT does, and stages it. Returns whether it changes anything.
    pub(super) fn stage(
        &mut self,
        kind: ResourceKind,
        key: &str,
        document: Fields,
    ) -> Result<bool, AppError> {
        let stored = self.stored(kind, key);
        if stored.is_none() && !self.editor.is_operator {
            let invited = if kind == ResourceKind::User { self.invited.len() } else { 0 };
            if (self.documents(kind).len() + invited) as u64 >= MAX_PER_KIND {
                return Err(limit_reached(kind.list_name(), MAX_PER_KIND));
            }
        }
        let file = SubmittedDocument::Json(document).parse(&self.editor, kind, key, stored)?;
        let is_changed = file.resources.iter().any(|new| {
            !new.secrets.is_empty() || stored.is_none_or(|stored| stored.document != new.doc)
        });
        if is_changed {
            self.staged.extend(file.resources);
        }
        Ok(is_changed)
    }

    /// Returns false, and writes nothing, if the configuration has changed since it was loaded.
    async fn commit(self) -> Result<bool, AppError> {
        if self.staged.is_empty() && self.resets.is_empty() {
            return Ok(true);
        }
        let file =
            DocumentFile { set: CONSOLE.to_owned(), set_given: true, resources: self.staged };
        let mut plan = apply::plan(&self.app, &[file], PlanOptions::default()).await?;
        if plan.config_version != self.version {
            return Ok(false);
        }
        if let Some(first) = plan.problems.first() {
            return Err(AppError::new(UNKNOWN_REFERENCE).with_detail(&first.problem));
        }
        for (user, password) in self.resets {
            plan.steps.push(apply::password_reset_step(user, password));
        }
        Ok(apply::execute_plan(&self.app, plan, &self.editor.actor, None).await?.is_some())
    }
}

pub(super) fn text<'a>(document: &'a Fields, field: &str) -> Option<&'a str> {
    document.get(field).and_then(Value::as_str)
}

/// Returns an agent's `queues` or `skills`.
pub(super) fn levels(agent: &Fields, field: &str) -> Fields {
    agent.get(field).and_then(Value::as_object).cloned().unwrap_or_default()
}

pub(super) fn set_levels(agent: &mut Fields, field: &str, levels: Fields) {
    if levels.is_empty() {
        agent.remove(field);
    } else {
        agent.insert(field.to_owned(), levels.into());
    }
}
