//! The plan of an apply, which is printed as text or returned as JSON.

use std::sync::Arc;

use serde::Serialize;
use yunling_store::config::media_blobs::MediaBlob;

use super::merge::{FieldChange, FieldConflict};
use crate::config::documents::{Origin, ResourceKind, SecretName};
use crate::config::stored::StoredDoc;
use crate::secrets::{Fingerprint, PlainSecret};

/// The changes that an apply would make.
#[derive(Debug, Serialize)]
pub struct Plan {
    /// The configuration version that the plan is based on.
    pub config_version: i64,
    /// One step per resource, including unchanged ones.
    pub steps: Vec<Step>,
    /// Any problem blocks the whole apply.
    pub problems: Vec<Problem>,
}

/// The planned change to one resource.
#[derive(Debug, Serialize)]
pub struct Step {
    /// The file set that the resource belongs to.
    pub set: String,
    pub kind: ResourceKind,
    /// Empty for platform resources.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub account: String,
    pub key: String,
    pub action: Action,
    /// Fields that are set, changed or removed.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub changes: Vec<FieldChange>,
    /// Fields that were changed on both sides.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub conflicts: Vec<FieldConflict>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub secrets: Vec<SecretChange>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    /// For the audit log, which outlives the resource.
    #[serde(skip)]
    pub(crate) display_name: Option<String>,
    /// `None` if nothing is written.
    #[serde(skip)]
    pub(crate) write: Option<Write>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Action {
    Create,
    /// Some of its fields or secrets change.
    Change,
    /// The file set takes over a resource that had another owner, such as the console.
    Adopt,
    /// Its file set no longer lists it (`prune`).
    Delete,
    /// Nothing can be done without `force`.
    Conflict,
    Unchanged,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct SecretChange {
    pub name: SecretName,
    pub effect: SecretEffect,
    /// The new secret's fingerprint.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub fingerprint: Option<Fingerprint>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum SecretEffect {
    /// The file's secret is stored.
    Set,
    /// A secret is generated and shown once.
    #[serde(rename = "mint")]
    Generate,
    Remove,
    /// Changed on both sides; the stored secret stays.
    Conflict,
}

/// An error that blocks the apply.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Problem {
    /// The location: `tenant.yaml:7:12 accounts[0].caller_ids[0]`, or the stored resource.
    pub at: String,
    /// The invalid field, if the problem is a value and not a missing resource.
    #[serde(skip)]
    pub field: Option<String>,
    /// The error, and what was expected.
    pub problem: String,
}

/// A step's database write.
#[derive(Debug)]
pub(crate) enum Write {
    /// The new row, without its new secrets.
    Put(Box<Put>),
    Delete,
}

#[derive(Debug)]
pub(crate) struct Put {
    pub(crate) row: StoredDoc,
    /// Secrets to hash or seal before storing; `None` means generate one.
    pub(crate) new_secrets: Vec<(SecretName, Option<PlainSecret>)>,
    /// The bytes of a media file.
    pub(crate) blob: Option<Arc<[u8]>>,
    /// The imported audio and its storage name; `None` if the database already has it.
    pub(crate) media: Option<(String, MediaBlob)>,
    /// The resource's location in its file.
    pub(crate) origin: Origin,
}

impl Plan {
    /// Whether applying would write nothing.
    pub fn is_empty(&self) -> bool {
        self.steps.iter().all(|step| step.write.is_none())
    }

    /// Whether any field or secret has an unresolved conflict.
    pub fn has_open_conflicts(&self) -> bool {
        self.steps.iter().any(Step::has_open_conflict)
    }

    /// For a deletion plan, the first resource that still refers to a deleted one.
    pub(crate) fn in_use_by(&self) -> Option<&str> {
        self.problems.first().map(|first| first.at.trim_start_matches("stored "))
    }

    /// Counts the steps with this action.
    pub fn count(&self, action: Action) -> usize {
        self.steps.iter().filter(|step| step.action == action).count()
    }
}

impl Step {
    /// Whether any of its fields or secrets has an unresolved conflict.
    pub fn has_open_conflict(&self) -> bool {
        self.conflicts.iter().any(|conflict| !conflict.taken)
            || self.secrets.iter().any(|secret| secret.effect == SecretEffect::Conflict)
    }
}
