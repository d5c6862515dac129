//! Computes a plan from the stored documents and the files. Pure: secret fingerprints come from a
//! function, and the database is a slice.

use std::collections::{BTreeMap, HashMap, HashSet};

use serde::{Deserialize, Serialize};

use super::merge::merge;
use super::plan::{Action, Plan, Problem, Put, SecretChange, SecretEffect, Step, Write};
use super::secret_rule::{Fingerprints, SecretAction, decide_secret, secrets_of};
use super::{consistency, rate_changes, references};
use crate::accounts::users;
use crate::config::documents::{DocumentFile, Fields, Origin, Resource, ResourceKind, SecretName};
use crate::config::stored::{Applied, CONSOLE, Owner, StoredDoc};
use crate::secrets::{Fingerprint, PlainSecret};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct PlanOptions {
    /// Resolves conflicts in favour of the file.
    pub force: bool,
    /// Deletes resources that a file set applied earlier and no longer lists.
    pub prune: bool,
}

pub(super) type ResourceId<'a> = (ResourceKind, &'a str, &'a str);

/// Computes the plan for applying these files.
pub(super) fn compute(
    config_version: i64,
    stored: &[StoredDoc],
    files: &[DocumentFile],
    options: PlanOptions,
    fingerprint_of: &dyn Fn(&PlainSecret) -> Fingerprint,
) -> Plan {
    let rows: HashMap<ResourceId<'_>, &StoredDoc> = stored
        .iter()
        .map(|row| ((row.kind, row.account.as_str(), row.key.as_str()), row))
        .collect();
    let mut plan = Plan { config_version, steps: Vec::new(), problems: Vec::new() };
    let mut declared: HashMap<ResourceId<'_>, &Resource> = HashMap::new();
    for file in files {
        let mut resources: Vec<&Resource> = file.resources.iter().collect();
        resources.sort_by_key(|resource| resource.kind);
        for resource in resources {
            let id = (resource.kind, resource.account.as_str(), resource.key.as_str());
            if let Some(first) = declared.insert(id, resource) {
                plan.problems.push(Problem {
                    at: resource.origin.to_string(),
                    field: None,
                    problem: format!(
                        "{} {} is defined in two files, first at {}",
                        resource.kind, resource.key, first.origin
                    ),
                });
                continue;
            }
            let mut step =
                compute_step(&file.set, resource, rows.get(&id).copied(), options, fingerprint_of);
            plan.problems.extend(consistency::check_mistakes(&mut step, resource));
            plan.steps.push(step);
        }
    }
    if options.prune {
        let sets: HashSet<&str> = files.iter().map(|file| file.set.as_str()).collect();
        plan.steps.extend(prune(stored, &declared, &sets, options));
        plan.problems.extend(files.iter().filter(|file| !file.set_given).map(missing_set_problem));
    }
    plan.problems.extend(references::newly_dangling(stored, files, &plan.steps));
    plan.problems.extend(consistency::check_changes(stored, &plan.steps));
    plan
}

/// Computes the plan for deleting one resource and its children.
pub(super) fn compute_removal(
    config_version: i64,
    stored: &[StoredDoc],
    id: ResourceId<'_>,
) -> Plan {
    let (kind, account, key) = id;
    let is_child = |row: &&StoredDoc| match kind {
        ResourceKind::Account => row.account == key,
        ResourceKind::Application => {
            row.kind == ResourceKind::Media
                && row.account == account
                && row.key.split_once('/').is_some_and(|(appid, _)| appid == key)
        }
        ResourceKind::Agent => row.account == account && is_login_of(row, key),
        _ => false,
    };
    let is_target = |row: &&StoredDoc| (row.kind, row.account.as_str(), row.key.as_str()) == id;
    let mut to_delete: Vec<&StoredDoc> =
        stored.iter().filter(|row| is_target(row) || is_child(row)).collect();
    to_delete.sort_by_key(|row| std::cmp::Reverse(row.kind));
    let steps: Vec<Step> = to_delete.into_iter().map(|row| delete_step(CONSOLE, row)).collect();
    let problems = references::newly_dangling(stored, &[], &steps);
    Plan { config_version, steps, problems }
}

/// Whether the row is a login that goes with its agent. A login that was given another role can be
/// removed only by the rules for users.
fn is_login_of(row: &StoredDoc, number: &str) -> bool {
    row.kind == ResourceKind::User
        && row.owner == Owner::Console
        && users::login_number(&row.key) == Some(number)
        && row.fields.get("role").is_some_and(|role| role == "agent")
}

/// Replaces a user's password, which a document can only set initially.
pub(crate) fn password_reset_step(user: StoredDoc, password: PlainSecret) -> Step {
    let (name, step) = (SecretName::Password, delete_step(CONSOLE, &user));
    let new_secrets = vec![(name, Some(password))];
    let put = Put { row: user, new_secrets, blob: None, media: None, origin: Origin::default() };
    Step {
        action: Action::Change,
        secrets: vec![SecretChange { name, effect: SecretEffect::Generate, fingerprint: None }],
        write: Some(Write::Put(Box::new(put))),
        ..step
    }
}

fn display_name(kind: ResourceKind, fields: &Fields) -> Option<String> {
    use ResourceKind::{Account, Agent, Application, InboundNumber, User};
    let is_named = matches!(kind, Account | Agent | Application | InboundNumber | User);
    let field = if is_named { "name" } else { "title" };
    Some(fields.get(field)?.as_str()?.to_owned())
}

fn delete_step(set: &str, row: &StoredDoc) -> Step {
    Step {
        set: set.to_owned(),
        kind: row.kind,
        account: row.account.clone(),
        key: row.key.clone(),
        action: Action::Delete,
        changes: Vec::new(),
        conflicts: Vec::new(),
        secrets: Vec::new(),
        notes: Vec::new(),
        display_name: display_name(row.kind, &row.fields),
        write: Some(Write::Delete),
    }
}

fn compute_step(
    set: &str,
    resource: &Resource,
    row: Option<&StoredDoc>,
    options: PlanOptions,
    fingerprint_of: &dyn Fn(&PlainSecret) -> Fingerprint,
) -> Step {
    let mut step = Step {
        set: set.to_owned(),
        kind: resource.kind,
        account: resource.account.clone(),
        key: resource.key.clone(),
        action: Action::Unchanged,
        changes: Vec::new(),
        conflicts: Vec::new(),
        secrets: Vec::new(),
        notes: Vec::new(),
        display_name: display_name(resource.kind, &resource.doc),
        write: None,
    };
    let source = ChangeSource::from_set(set);
    if let Some(Owner::Set(other)) = row.map(|row| &row.owner)
        && source == ChangeSource::File
        && other != set
        && !options.force
    {
        step.action = Action::Conflict;
        step.notes.push(format!(
            "managed by {other}: remove it there first, or use --force to take it over"
        ));
        return step;
    }
    let (no_fields, no_applied) = (Fields::new(), Applied::default());
    let applied = row.and_then(|row| row.applied.as_ref());
    let stored = row.map_or(&no_fields, |row| &row.fields);
    let (base, fingerprints) = match source {
        ChangeSource::File => {
            let applied = applied.unwrap_or(&no_applied);
            (&applied.fields, applied.secrets.clone())
        }
        ChangeSource::Console => (stored, row.map(StoredDoc::fingerprints).unwrap_or_default()),
    };
    let merged = merge(base, stored, &resource.doc, options.force);
    let secrets = merge_secrets(&mut step, resource, row, &fingerprints, options, fingerprint_of);
    step.changes = merged.changes;
    step.conflicts = merged.conflicts;

    let (owner, applied) = match source {
        ChangeSource::File => {
            let base = Applied { fields: merged.base, secrets: secrets.base };
            (Owner::Set(set.to_owned()), Some(base))
        }
        ChangeSource::Console => {
            (row.map_or(Owner::Console, |row| row.owner.clone()), applied.cloned())
        }
    };
    let updated = StoredDoc {
        kind: resource.kind,
        account: resource.account.clone(),
        key: resource.key.clone(),
        fields: merged.doc,
        secrets: secrets.retained,
        applied,
        owner,
    };
    let has_changes = !step.changes.is_empty()
        || step.secrets.iter().any(|secret| secret.effect != SecretEffect::Conflict);
    step.action = match row {
        None => Action::Create,
        Some(row) if row.owner != updated.owner => Action::Adopt,
        Some(_) if has_changes => Action::Change,
        Some(_) if step.has_open_conflict() => Action::Conflict,
        Some(_) => Action::Unchanged,
    };
    if resource.kind == ResourceKind::Tariff {
        rate_changes::itemise(&mut step.changes);
    }
    let base_changed = row.is_none_or(|row| row.applied != updated.applied);
    if matches!(step.action, Action::Create | Action::Change | Action::Adopt) || base_changed {
        step.write = Some(Write::Put(Box::new(Put {
            row: updated,
            new_secrets: secrets.new,
            blob: resource.blob.clone(),
            media: None,
            origin: resource.origin.clone(),
        })));
    }
    step
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum ChangeSource {
    /// A file set. Its changes are merged with those made elsewhere since it was last applied.
    File,
    /// A user who is editing the stored document. The edit replaces it, and the resource's owner is
    /// unchanged.
    Console,
}

impl ChangeSource {
    fn from_set(set: &str) -> Self {
        if set == CONSOLE { Self::Console } else { Self::File }
    }
}

/// The result of merging one resource's secrets.
#[derive(Default)]
struct MergedSecrets {
    /// Stored secrets that stay unchanged.
    retained: BTreeMap<SecretName, crate::config::stored::StoredSecret>,
    /// Secrets to hash or seal; `None` means generate one.
    new: Vec<(SecretName, Option<PlainSecret>)>,
    /// The base fingerprints for the next merge.
    base: BTreeMap<SecretName, Fingerprint>,
}

fn merge_secrets(
    step: &mut Step,
    resource: &Resource,
    row: Option<&StoredDoc>,
    bases: &BTreeMap<SecretName, Fingerprint>,
    options: PlanOptions,
    fingerprint_of: &dyn Fn(&PlainSecret) -> Fingerprint,
) -> MergedSecrets {
    let mut merged = MergedSecrets::default();
    for &(name, rule) in secrets_of(resource.kind) {
        let given = resource
            .secrets
            .iter()
            .find(|(given_name, _)| *given_name == name)
            .map(|(_, secret)| secret);
        let stored = row.and_then(|row| row.secrets.get(&name));
        let base = bases.get(&name);
        let unchanged = if resource.unchanged_secrets.contains(&name) { stored } else { None };
        let file_fingerprint =
            given.map(fingerprint_of).or_else(|| unchanged?.fingerprint().cloned());
        let fingerprints = Fingerprints {
            base,
            stored: stored.and_then(|stored| stored.fingerprint()),
            file: file_fingerprint.as_ref(),
        };
        let secret_action = decide_secret(rule, fingerprints, options.force);
        let effect = match secret_action {
            SecretAction::Keep => None,
            SecretAction::KeepAndWarn => {
                step.notes.push(format!(
                    "{}: differs from the stored secret, which is kept: this is an initial value only, so rotate the secret instead",
                    name.as_str()
                ));
                None
            }
            SecretAction::Set => Some(SecretEffect::Set),
            SecretAction::Generate => Some(SecretEffect::Generate),
            SecretAction::Remove => Some(SecretEffect::Remove),
            SecretAction::Conflict => Some(SecretEffect::Conflict),
        };
        match secret_action {
            SecretAction::Set => merged.new.push((name, given.cloned())),
            SecretAction::Generate => merged.new.push((name, None)),
            SecretAction::Remove => {}
            SecretAction::Keep | SecretAction::KeepAndWarn | SecretAction::Conflict => {
                merged.retained.extend(stored.map(|stored| (name, stored.clone())));
            }
        }
        let next_base = if secret_action == SecretAction::Conflict {
            base.cloned()
        } else {
            file_fingerprint.clone()
        };
        merged.base.extend(next_base.map(|fingerprint| (name, fingerprint)));
        if let Some(effect) = effect {
            let fingerprint = file_fingerprint.filter(|_| effect == SecretEffect::Set);
            step.secrets.push(SecretChange { name, effect, fingerprint });
        }
    }
    merged
}

/// The default set name is the file's base name, which another tenant's file may share.
fn missing_set_problem(file: &DocumentFile) -> Problem {
    Problem {
        at: file.set.clone(),
        field: None,
        problem: format!(
            "expected `set: NAME` in the file: prune deletes what a set applied earlier, and all files named {0} share one set by default (`set: {0}` keeps the current set)",
            file.set
        ),
    }
}

/// Deletes resources that the sets own but no file lists, children before parents. One that was
/// changed in the console is deleted only with `force`.
fn prune<'a>(
    stored: &'a [StoredDoc],
    declared: &HashMap<ResourceId<'a>, &Resource>,
    sets: &HashSet<&str>,
    options: PlanOptions,
) -> Vec<Step> {
    let mut to_delete: Vec<&StoredDoc> = stored
        .iter()
        .filter(|row| !declared.contains_key(&(row.kind, row.account.as_str(), row.key.as_str())))
        .filter(|row| matches!(&row.owner, Owner::Set(set) if sets.contains(set.as_str())))
        .collect();
    to_delete.sort_by_key(|row| std::cmp::Reverse(row.kind));
    to_delete
        .into_iter()
        .map(|row| {
            let Owner::Set(set) = &row.owner else {
                unreachable!("rows without a set were filtered out above")
            };
            let is_modified =
                row.applied.as_ref().is_none_or(|applied| applied.fields != row.fields);
            let is_protected = is_modified && !options.force;
            if !is_protected {
                return delete_step(set, row);
            }
            let note =
                "changed in the console since it was applied: use --force to delete it anyway"
                    .to_owned();
            Step {
                action: Action::Conflict,
                notes: vec![note],
                write: None,
                ..delete_step(set, row)
            }
        })
        .collect()
}

#[cfg(test)]
#[path = "compute_tests.rs"]
mod tests;
