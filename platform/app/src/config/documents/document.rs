use super::ResourceKind;
use super::described::Described;
use crate::config::yaml::FieldPath;
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Another resource that a document needs to be there: its kind and its key. Trunks are the platform's,
/// all others of the same account.
pub(crate) type Reference = (ResourceKind, String);

/// A document that is read, checked and stored as its fields are, its secrets apart.
pub(crate) trait Document: Serialize + DeserializeOwned + Described {
    /// Of what.
    const KIND: ResourceKind;
    /// The field that names it.
    const NAMED_BY: &'static str;

    /// Its name among its account's resources of this kind.
    fn name(&self) -> String;

    /// What does not fit together in it: field and problem.
    fn problems(&self) -> Vec<(FieldPath, String)>;

    /// What it refers to.
    fn references(&self) -> Vec<Reference>;
}

/// The first item that stands in a list twice.
pub(super) fn twice<T: PartialEq>(items: &[T]) -> Option<&T> {
    let mut items_with_place = items.iter().enumerate();
    items_with_place.find(|(index, item)| items[..*index].contains(item)).map(|(_, item)| item)
}

/// A problem of a field that stands at the top.
pub(super) fn wrong(field: &str, problem: impl Into<String>) -> (FieldPath, String) {
    (FieldPath::root().key(field), problem.into())
}
