//! What refers to something that is not there once the plan has been carried out.

use super::compute::Id;
use super::plan::{Problem, Step, Write};
use crate::config::documents::{DocumentFile, ResourceKind, references};
use crate::config::stored::StoredDoc;
use std::collections::{BTreeMap, HashMap};

/// What dangles because of the plan. What did before is no fault of whoever changes something else.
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
pub(super) type Configuration<'a> = BTreeMap<Id<'a>, &'a crate::config::documents::Fields>;

/// The configuration as the steps leave it.
pub(super) fn after<'a>(stored: &'a [StoredDoc], steps: &'a [Step]) -> Configuration<'a> {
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
    let after = after(stored, steps);
    let places: HashMap<(ResourceKind, &str, &str), String> = files
        .iter()
        .flat_map(|file| &file.resources)
        .map(|resource| {
            (
                (resource.kind, resource.account.as_str(), resource.key.as_str()),
                resource.origin.to_string(),
            )
        })
        .collect();
    let mut problems = Vec::new();
    let place = |id: &(ResourceKind, &str, &str)| {
        places.get(id).cloned().unwrap_or_else(|| format!("stored {} {}", id.0, id.2))
    };
    for (id @ (kind, account, key), fields) in &after {
        let mut needs = |wanted: ResourceKind, of: &str, name: &str| {
            if !after.contains_key(&(wanted, of, name)) {
                problems.push(Problem {
                    at: place(id),
                    field: None,
                    problem: missing(wanted, name),
                });
            }
        };
        if !account.is_empty() && *kind != ResourceKind::Account {
            needs(ResourceKind::Account, account, account);
        }
        if *kind == ResourceKind::Media {
            let sid = key.split_once('/').map_or(*key, |(sid, _)| sid);
            needs(ResourceKind::Application, account, sid);
        }
        for (wanted, name) in references(*kind, fields) {
            let of = if wanted == ResourceKind::Trunk { "" } else { account };
            needs(wanted, of, &name);
        }
        if *kind == ResourceKind::Account
            && let Some(parent) = fields.get("parent").and_then(serde_json::Value::as_str)
        {
            needs(ResourceKind::Account, parent, parent);
            let above = after.get(&(ResourceKind::Account, parent, parent));
            if parent == *key || above.is_some_and(|above| above.contains_key("parent")) {
                let at = place(id);
                let problem = format!(
                    "parent: {parent:?} is a sub-account, and sub-accounts cannot be nested"
                );
                problems.push(Problem { at, field: None, problem });
            }
        }
    }
    problems
}

pub(super) fn missing(kind: ResourceKind, name: &str) -> String {
    match kind {
        ResourceKind::Trunk => {
            format!("trunk {name:?} not found: add it, or correct the name")
        }
        ResourceKind::Account => format!("account {name:?} not found"),
        ResourceKind::Media => format!("audio file {name:?} not found in the media library"),
        _ => format!("{kind} {name:?} not found in this account"),
    }
}
