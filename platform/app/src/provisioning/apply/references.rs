//! Finds references that would dangle once a plan is executed.

use std::collections::{BTreeMap, HashMap, HashSet};

use yunling_domain::AccountId;
use yunling_store::StoreError;

use super::compute::ResourceId;
use super::plan::{Problem, Step, Write};
use crate::App;
use crate::accounts::users;
use crate::config::documents::centre::skill::used_skills;
use crate::config::documents::{DocumentFile, ResourceKind, references};
use crate::config::stored::StoredDoc;

/// Returns the references that this plan breaks. Those already broken do not block an unrelated
/// change.
pub(super) fn newly_dangling(
    stored: &[StoredDoc],
    files: &[DocumentFile],
    steps: &[Step],
) -> Vec<Problem> {
    let before = dangling(stored, &[], &[]);
    let mut after = dangling(stored, files, steps);
    after.retain(|problem| !before.contains(problem));
    after
}

/// Every document by kind, account and key.
pub(super) type Configuration<'a> = BTreeMap<ResourceId<'a>, &'a crate::config::documents::Fields>;

/// Returns the configuration that results from the steps.
pub(super) fn config_after<'a>(stored: &'a [StoredDoc], steps: &'a [Step]) -> Configuration<'a> {
    let mut after: Configuration<'a> = stored
        .iter()
        .map(|row| ((row.kind, row.account.as_str(), row.key.as_str()), &row.fields))
        .collect();
    for step in steps {
        let id = (step.kind, step.account.as_str(), step.key.as_str());
        match &step.write {
            Some(Write::Put(put)) => drop(after.insert(id, &put.row.fields)),
            Some(Write::Delete) => drop(after.remove(&id)),
            None => {}
        }
    }
    after
}

fn dangling(stored: &[StoredDoc], files: &[DocumentFile], steps: &[Step]) -> Vec<Problem> {
    let after = config_after(stored, steps);
    let origins: HashMap<(ResourceKind, &str, &str), String> = files
        .iter()
        .flat_map(|file| &file.resources)
        .map(|resource| {
            (
                (resource.kind, resource.account.as_str(), resource.key.as_str()),
                resource.origin.to_string(),
            )
        })
        .collect();
    let skills = stored.iter().filter(|row| row.kind == ResourceKind::Skill);
    let skills: HashSet<_> = skills.map(|row| (row.account.as_str(), row.key.as_str())).collect();
    let mut problems = Vec::new();
    let origin_of = |id: &(ResourceKind, &str, &str)| {
        origins.get(id).cloned().unwrap_or_else(|| format!("stored {} {}", id.0, id.2))
    };
    for (id @ (kind, account, key), fields) in &after {
        let mut require = |wanted: ResourceKind, owner: &str, name: &str| {
            if !after.contains_key(&(wanted, owner, name)) {
                problems.push(Problem {
                    at: origin_of(id),
                    field: None,
                    problem: not_found_message(wanted, name),
                });
            }
        };
        if !account.is_empty() && *kind != ResourceKind::Account {
            require(ResourceKind::Account, account, account);
        }
        if *kind == ResourceKind::Media {
            let sid = key.split_once('/').map_or(*key, |(sid, _)| sid);
            require(ResourceKind::Application, account, sid);
        }
        for (wanted, name) in references(*kind, fields) {
            let owner = if wanted.is_platform_wide() { "" } else { account };
            require(wanted, owner, &name);
        }
        // A skill needs no document, but keeps the one that it has while it is in use.
        for skill in used_skills(fields).filter(|skill| skills.contains(&(*account, *skill))) {
            require(ResourceKind::Skill, account, skill);
        }
        if *kind == ResourceKind::Account
            && let Some(parent) = fields.get("parent").and_then(serde_json::Value::as_str)
        {
            require(ResourceKind::Account, parent, parent);
            let parent_fields = after.get(&(ResourceKind::Account, parent, parent));
            if parent == *key
                || parent_fields.is_some_and(|parent_fields| parent_fields.contains_key("parent"))
            {
                let at = origin_of(id);
                let problem = format!(
                    "parent: {parent:?} is a sub-account, and sub-accounts cannot be nested"
                );
                problems.push(Problem { at, field: None, problem });
            }
        }
    }
    problems
}

/// Lets an agent refer to a user who is only invited. A link to a user who was already missing, as
/// after an invitation expires, does not block other changes to the agent.
pub(super) async fn allow_pending_users(
    app: &App,
    stored: &[StoredDoc],
    files: &[DocumentFile],
    problems: &mut Vec<Problem>,
) -> Result<(), StoreError> {
    let resources = files.iter().flat_map(|file| &file.resources);
    for agent in resources.filter(|resource| resource.kind == ResourceKind::Agent) {
        let Some(user) = agent.doc.get("user").and_then(serde_json::Value::as_str) else {
            continue;
        };
        let problem = Problem {
            at: agent.origin.to_string(),
            field: None,
            problem: not_found_message(ResourceKind::User, user),
        };
        let Some(index) = problems.iter().position(|other| *other == problem) else { continue };
        let find = |kind, key: &str| {
            stored
                .iter()
                .find(|row| row.kind == kind && row.account == agent.account && row.key == key)
        };
        let was_dangling = find(ResourceKind::User, user).is_none()
            && find(ResourceKind::Agent, &agent.key)
                .is_some_and(|row| row.fields.get("user") == agent.doc.get("user"));
        let account = AccountId::new(agent.account.as_str());
        if was_dangling || users::invited_addresses(app, &account).await?.contains(user) {
            problems.remove(index);
        }
    }
    Ok(())
}

pub(crate) fn not_found_message(kind: ResourceKind, name: &str) -> String {
    match kind {
        ResourceKind::Trunk => {
            format!("trunk {name:?} not found: add it, or correct the name")
        }
        ResourceKind::Tariff => format!("tariff {name:?} not found: add it, or correct the name"),
        ResourceKind::Account => format!("account {name:?} not found"),
        ResourceKind::Media => format!("audio file {name:?} not found in the media library"),
        _ => format!("{kind} {name:?} not found in this account"),
    }
}
