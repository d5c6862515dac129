use serde::Serialize;
use serde::de::DeserializeOwned;

use super::ResourceKind;
use super::schema::HasSchema;
use crate::config::yaml::FieldPath;

/// The kind and key of a resource that a document depends on. Trunks and tariffs belong to the
/// platform; all other kinds belong to the same account.
pub(crate) type Reference = (ResourceKind, String);

/// A document that is parsed, validated and stored field for field, except for its secrets.
pub(crate) trait Document: Serialize + DeserializeOwned + HasSchema {
    const KIND: ResourceKind;
    /// The field that identifies the document.
    const KEY_FIELD: &'static str;

    /// Returns the name, which is unique among the account's resources of this kind.
    fn name(&self) -> String;

    /// Returns the document's inconsistencies as field and message.
    fn problems(&self) -> Vec<(FieldPath, String)>;

    /// Returns the problems that an earlier release accepted. They prevent creating or changing the
    /// document, but a stored one still loads, with a warning.
    fn mistakes(&self) -> Vec<(FieldPath, String)> {
        Vec::new()
    }

    /// Returns the resources that the document depends on.
    fn references(&self) -> Vec<Reference>;
}

pub(super) fn first_duplicate<T: PartialEq>(items: &[T]) -> Option<&T> {
    let mut indexed = items.iter().enumerate();
    indexed.find(|(index, item)| items[..*index].contains(item)).map(|(_, item)| item)
}

/// Returns a problem with a top-level field.
pub(super) fn field_problem(field: &str, problem: impl Into<String>) -> (FieldPath, String) {
    (FieldPath::root().key(field), problem.into())
}
