//! A pure three-way merge of one document: the version last applied (`base`), the stored version
//! (`stored`) and the file's current version (`file`).

use serde_json::Value;

use crate::config::documents::Fields;

/// One field that a merge sets, changes or removes.
#[derive(Debug, Clone, PartialEq, serde::Serialize)]
pub struct FieldChange {
    /// The field's path, such as `limits.max_calls`.
    pub field: String,
    /// The stored value, if any.
    pub old: Option<Value>,
    /// The new value; `None` removes the field.
    pub new: Option<Value>,
}

/// One field that was changed on both sides since the file was last applied.
#[derive(Debug, Clone, PartialEq, serde::Serialize)]
pub struct FieldConflict {
    /// The field's path, such as `notice_url`.
    pub field: String,
    /// The value last applied from the file.
    pub base: Option<Value>,
    /// The value stored since.
    pub stored: Option<Value>,
    /// The file's current value.
    pub file: Option<Value>,
    /// Whether the file's value wins (`force`).
    pub taken: bool,
}

#[derive(Debug, Clone, PartialEq, Default)]
pub struct MergeResult {
    /// The document to store.
    pub doc: Fields,
    /// The base of the next merge: the file's fields, except that an open conflict retains its old
    /// base, so that it stays a conflict until resolved.
    pub base: Fields,
    /// Differences from the stored document.
    pub changes: Vec<FieldChange>,
    /// Fields changed on both sides.
    pub conflicts: Vec<FieldConflict>,
}

/// Merges field by field, recursing into objects. A list is a single value.
///
/// A field unchanged in the file retains its stored value. A field changed only in the file takes
/// the file's value. A field changed differently on both sides is a conflict, and retains its
/// stored value unless `force` is set.
pub fn merge(base: &Fields, stored: &Fields, file: &Fields, force: bool) -> MergeResult {
    let mut merged = MergeResult::default();
    merge_object(&mut merged, "", Sides { base, stored, file }, force);
    merged
}

#[derive(Clone, Copy)]
struct Sides<'a> {
    base: &'a Fields,
    stored: &'a Fields,
    file: &'a Fields,
}

impl<'a> Sides<'a> {
    fn names(&self) -> Vec<&'a str> {
        let mut names: Vec<&str> = [self.stored, self.file, self.base]
            .iter()
            .flat_map(|fields| fields.keys())
            .map(String::as_str)
            .collect();
        names.sort_unstable();
        names.dedup();
        names
    }
}

fn merge_object(merged: &mut MergeResult, parent_path: &str, sides: Sides<'_>, force: bool) {
    let (mut doc, mut next_base) = (Fields::new(), Fields::new());
    for name in sides.names() {
        let field =
            if parent_path.is_empty() { name.to_owned() } else { format!("{parent_path}.{name}") };
        let (base, stored, file) =
            (sides.base.get(name), sides.stored.get(name), sides.file.get(name));
        let (merged_value, merged_base) = match (as_object(base), stored, file) {
            (Some(base), Some(Value::Object(stored)), Some(Value::Object(file))) => {
                let mut inner = MergeResult::default();
                merge_object(&mut inner, &field, Sides { base, stored, file }, force);
                merged.changes.append(&mut inner.changes);
                merged.conflicts.append(&mut inner.conflicts);
                (Some(Value::Object(inner.doc)), Some(Value::Object(inner.base)))
            }
            _ => merge_value(merged, field, (base, stored, file), force),
        };
        doc.extend(merged_value.map(|value| (name.to_owned(), value)));
        next_base.extend(merged_base.map(|value| (name.to_owned(), value)));
    }
    merged.doc = doc;
    merged.base = next_base;
}

/// Treats an absent base as an empty object, so that objects added on both sides are merged.
fn as_object(base: Option<&Value>) -> Option<&Fields> {
    static EMPTY: std::sync::LazyLock<Fields> = std::sync::LazyLock::new(Fields::new);
    match base {
        None => Some(&EMPTY),
        Some(Value::Object(fields)) => Some(fields),
        Some(_) => None,
    }
}

/// Merges a single value. Returns the value to store and the next base.
fn merge_value(
    merged: &mut MergeResult,
    field: String,
    (base, stored, file): (Option<&Value>, Option<&Value>, Option<&Value>),
    force: bool,
) -> (Option<Value>, Option<Value>) {
    if file == base {
        return (stored.cloned(), file.cloned());
    }
    let both_changed = stored != base && stored != file;
    if both_changed {
        merged.conflicts.push(FieldConflict {
            field: field.clone(),
            base: base.cloned(),
            stored: stored.cloned(),
            file: file.cloned(),
            taken: force,
        });
        if !force {
            return (stored.cloned(), base.cloned());
        }
    }
    if stored != file {
        merged.changes.push(FieldChange { field, old: stored.cloned(), new: file.cloned() });
    }
    (file.cloned(), file.cloned())
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use serde_json::json;

    use super::*;

    fn fields(value: Value) -> Fields {
        value.as_object().unwrap().clone()
    }

    #[test]
    fn merges_every_combination_of_changes() {
        // (case, base, stored, file) → (doc, next base, changed fields, conflicting fields)
        let cases = [
            (
                "new",
                json!({}),
                json!({}),
                json!({"a": 1}),
                json!({"a": 1}),
                json!({"a": 1}),
                "a",
                "",
            ),
            (
                "unchanged",
                json!({"a": 1}),
                json!({"a": 1}),
                json!({"a": 1}),
                json!({"a": 1}),
                json!({"a": 1}),
                "",
                "",
            ),
            (
                "file changed",
                json!({"a": 1}),
                json!({"a": 1}),
                json!({"a": 2}),
                json!({"a": 2}),
                json!({"a": 2}),
                "a",
                "",
            ),
            (
                "console changed",
                json!({"a": 1}),
                json!({"a": 9}),
                json!({"a": 1}),
                json!({"a": 9}),
                json!({"a": 1}),
                "",
                "",
            ),
            (
                "both changed, same value",
                json!({"a": 1}),
                json!({"a": 2}),
                json!({"a": 2}),
                json!({"a": 2}),
                json!({"a": 2}),
                "",
                "",
            ),
            (
                "both changed, different values",
                json!({"a": 1}),
                json!({"a": 9}),
                json!({"a": 2}),
                json!({"a": 9}),
                json!({"a": 1}),
                "",
                "a",
            ),
            (
                "console added",
                json!({}),
                json!({"a": 9}),
                json!({}),
                json!({"a": 9}),
                json!({}),
                "",
                "",
            ),
            (
                "both added, different values",
                json!({}),
                json!({"a": 9}),
                json!({"a": 2}),
                json!({"a": 9}),
                json!({}),
                "",
                "a",
            ),
            (
                "both added, same value",
                json!({}),
                json!({"a": 2}),
                json!({"a": 2}),
                json!({"a": 2}),
                json!({"a": 2}),
                "",
                "",
            ),
            (
                "file removed",
                json!({"a": 1}),
                json!({"a": 1}),
                json!({}),
                json!({}),
                json!({}),
                "a",
                "",
            ),
            (
                "console removed",
                json!({"a": 1}),
                json!({}),
                json!({"a": 1}),
                json!({}),
                json!({"a": 1}),
                "",
                "",
            ),
            (
                "removed and changed",
                json!({"a": 1}),
                json!({"a": 9}),
                json!({}),
                json!({"a": 9}),
                json!({"a": 1}),
                "",
                "a",
            ),
            (
                "changed and removed",
                json!({"a": 1}),
                json!({}),
                json!({"a": 2}),
                json!({}),
                json!({"a": 1}),
                "",
                "a",
            ),
            (
                "objects merge recursively",
                json!({"l": {"x": 1, "y": 1}}),
                json!({"l": {"x": 9, "y": 1}}),
                json!({"l": {"x": 1, "y": 2}}),
                json!({"l": {"x": 9, "y": 2}}),
                json!({"l": {"x": 1, "y": 2}}),
                "l.y",
                "",
            ),
            (
                "lists are not merged",
                json!({"l": [1, 2]}),
                json!({"l": [1, 3]}),
                json!({"l": [2, 2]}),
                json!({"l": [1, 3]}),
                json!({"l": [1, 2]}),
                "",
                "l",
            ),
            (
                "an object replaces a scalar",
                json!({"f": "national"}),
                json!({"f": "national"}),
                json!({"f": {"prefix": "9"}}),
                json!({"f": {"prefix": "9"}}),
                json!({"f": {"prefix": "9"}}),
                "f",
                "",
            ),
        ];
        for (case, base, stored, file, doc, next, changed, conflicting) in cases {
            let merged = merge(&fields(base), &fields(stored), &fields(file), false);
            assert_eq!(Value::Object(merged.doc), doc, "{case}: document");
            assert_eq!(Value::Object(merged.base), next, "{case}: next base");
            let names = |fields: Vec<String>| fields.join(",");
            assert_eq!(
                names(merged.changes.into_iter().map(|c| c.field).collect()),
                changed,
                "{case}: changes"
            );
            assert_eq!(
                names(merged.conflicts.into_iter().map(|c| c.field).collect()),
                conflicting,
                "{case}: conflicts"
            );
        }
    }

    #[test]
    fn force_resolves_a_conflict_with_the_files_value() {
        let (base, stored, file) =
            (json!({"a": 1, "b": 1}), json!({"a": 9, "b": 9}), json!({"a": 2, "b": 1}));
        let merged = merge(&fields(base), &fields(stored), &fields(file), true);
        assert_eq!(Value::Object(merged.doc.clone()), json!({"a": 2, "b": 9}));
        assert!(merged.conflicts[0].taken);
        assert_eq!(
            merged.changes,
            [FieldChange { field: "a".into(), old: Some(json!(9)), new: Some(json!(2)) }]
        );
        let again = merge(&merged.base, &merged.doc, &fields(json!({"a": 2, "b": 1})), false);
        assert_eq!((again.changes.len(), again.conflicts.len()), (0, 0));
    }

    #[test]
    fn open_conflict_persists_until_resolved() {
        let file = fields(json!({"a": 2}));
        let first = merge(&fields(json!({"a": 1})), &fields(json!({"a": 9})), &file, false);
        let second = merge(&first.base, &first.doc, &file, false);
        assert_eq!(first.conflicts, second.conflicts);
        let settled = merge(&second.base, &fields(json!({"a": 2})), &file, false);
        assert!(settled.conflicts.is_empty());
    }
}
