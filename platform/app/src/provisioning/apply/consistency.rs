//! Rules across documents: application sids and inbound numbers are unique on the platform, and
//! routing has no loop. A document that breaks one cannot be created or changed, but still loads.
//! The same goes for a document's own mistakes.

use std::collections::{HashMap, VecDeque};

use yunling_store::StoreError;

use super::compute::ResourceId;
use super::plan::{Action, Problem, Step, Write};
use super::references::{self, Configuration};
use crate::App;
use crate::config::documents::{FlowDoc, Resource, ResourceKind, fields, immediate_hops, mistakes};
use crate::config::snapshot::current_rows;
use crate::config::stored::StoredDoc;

/// Returns the rule violations of created and changed documents.
pub(super) fn check_changes(stored: &[StoredDoc], steps: &[Step]) -> Vec<Problem> {
    let rules = Rules::new(&references::config_after(stored, steps));
    let changed =
        steps.iter().filter(|step| matches!(step.action, Action::Create | Action::Change));
    changed
        .filter_map(|step| {
            let Some(Write::Put(put)) = &step.write else { return None };
            let (field, problem) = rules.check((step.kind, &step.account, &step.key))?;
            Some(Problem { at: put.origin.to_string(), field: Some(field), problem })
        })
        .collect()
}

/// Returns the mistakes of a created or changed document. Those of an unchanged one become notes.
pub(super) fn check_mistakes(step: &mut Step, resource: &Resource) -> Vec<Problem> {
    let is_changed = step.action == Action::Create || !step.changes.is_empty();
    let (Some(Write::Put(put)), true) = (&step.write, is_changed) else {
        let found = mistakes(step.kind, &resource.doc).into_iter();
        step.notes.extend(found.map(|(field, problem)| format!("{field}: {problem}")));
        return Vec::new();
    };
    let to_problem = |(field, problem)| Problem {
        at: format!("{}.{field}", put.origin),
        field: Some(field),
        problem,
    };
    mistakes(step.kind, &put.row.fields).into_iter().map(to_problem).collect()
}

/// Returns the unknown references, mistakes and routing loop that saving `flow` would cause, by field.
pub(crate) fn check_flow(
    stored: &[StoredDoc],
    account: &str,
    flow: &FlowDoc,
) -> Vec<(String, String)> {
    let (id, fields) = ((ResourceKind::Flow, account, flow.name.as_str()), fields(flow));
    let mut after = references::config_after(stored, &[]);
    after.insert(id, &fields);
    flow.references_by_field()
        .into_iter()
        .filter(|(_, (kind, key))| !after.contains_key(&(*kind, account, key.as_str())))
        .map(|(field, (kind, key))| (field.to_string(), references::not_found_message(kind, &key)))
        .chain(mistakes(ResourceKind::Flow, &fields))
        .chain(Rules::new(&after).check(id))
        .collect()
}

/// Returns what is invalid in the stored documents and the settings, although they load.
///
/// # Errors
/// The database cannot be read.
pub async fn stored_problems(app: &App) -> Result<Vec<Problem>, StoreError> {
    let (_, stored) = current_rows(app).await?;
    let rules = Rules::new(&references::config_after(&stored, &[]));
    let documents = stored.iter().flat_map(|StoredDoc { kind, account, key, fields, .. }| {
        let found = mistakes(*kind, fields).into_iter().chain(rules.check((*kind, account, key)));
        found.map(move |(field, problem)| (format!("{kind} {account}/{key} {field}"), problem))
    });
    let calendar = app.settings().calls.national_calendar.mistake();
    let calendar = calendar.map(|problem| ("calls.national_calendar".to_owned(), problem));
    Ok(documents
        .chain(calendar)
        .map(|(at, problem)| Problem { at, field: None, problem })
        .collect())
}

/// Logs the [`stored_problems`].
pub(crate) async fn warn_of_inconsistencies(app: &App) -> Result<(), StoreError> {
    for Problem { at, problem, .. } in stored_problems(app).await? {
        tracing::warn!(at, problem, "a stored resource is invalid: correct it");
    }
    Ok(())
}

#[derive(Default)]
struct Rules<'a> {
    /// How many accounts have a resource of this kind and key.
    account_counts: HashMap<(ResourceKind, &'a str), usize>,
    hops: HashMap<ResourceId<'a>, Vec<ResourceId<'a>>>,
    /// The step that makes each hop from a flow.
    steps: HashMap<(ResourceId<'a>, ResourceId<'a>), String>,
}

impl<'a> Rules<'a> {
    fn new(configuration: &Configuration<'a>) -> Self {
        let mut rules = Self::default();
        let ids: Vec<ResourceId<'a>> = configuration.keys().copied().collect();
        for (&(kind, account, key), fields) in configuration {
            *rules.account_counts.entry((kind, key)).or_default() += 1;
            for (step, (to_kind, to_key)) in immediate_hops(kind, fields) {
                if let Ok(index) = ids.binary_search(&(to_kind, account, to_key.as_str())) {
                    rules.hops.entry((kind, account, key)).or_default().push(ids[index]);
                    rules.steps.extend(step.map(|step| (((kind, account, key), ids[index]), step)));
                }
            }
        }
        rules
    }

    /// Returns the invalid field and the cause. Never names the other account.
    fn check(&self, id: ResourceId<'a>) -> Option<(String, String)> {
        let (kind, _, key) = id;
        let is_shared = self.account_counts.get(&(kind, key)).is_some_and(|count| *count > 1);
        let already_used = |field: &str| {
            Some((field.to_owned(), format!("{field} {key:?} is used by another account")))
        };
        let field = match kind {
            ResourceKind::Application if is_shared => return already_used("sid"),
            ResourceKind::InboundNumber if is_shared => return already_used("number"),
            ResourceKind::InboundNumber => "to",
            ResourceKind::Queue => "when_nobody",
            ResourceKind::Flow => "steps",
            _ => return None,
        };
        let path = self.shortest_loop(id)?;
        let step = |index: usize| self.steps.get(&(path[index], *path.get(index + 1)?));
        let names: Vec<String> = path
            .iter()
            .enumerate()
            .map(|(index, (kind, _, key))| match step(index) {
                Some(step) => format!("{kind} {key} (step {step})"),
                None => format!("{kind} {key}"),
            })
            .collect();
        let field = step(0).map_or_else(|| field.to_owned(), |step| format!("{field}.{step}"));
        Some((field, format!("routing loop with no wait or input: {}", names.join(" → "))))
    }

    /// A path from `start` back to it, with `start` at both ends.
    fn shortest_loop(&self, start: ResourceId<'a>) -> Option<Vec<ResourceId<'a>>> {
        let (mut came_from, mut queue) = (HashMap::new(), VecDeque::from([start]));
        while let Some(from) = queue.pop_front() {
            for &to in self.hops.get(&from).into_iter().flatten() {
                if to == start {
                    let back = std::iter::successors(Some(from), |id| came_from.get(id).copied());
                    let mut path: Vec<ResourceId<'a>> =
                        std::iter::once(start).chain(back).collect();
                    path.reverse();
                    return Some(path);
                }
                came_from.entry(to).or_insert_with(|| {
                    queue.push_back(to);
                    from
                });
            }
        }
        None
    }
}
