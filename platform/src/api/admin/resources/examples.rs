//! The examples of the collections' operations, made of one document a collection.

use serde_json::{Map, Value, json};

use super::collection::{COLLECTIONS, Collection, Operation};

/// A document by what its operations call it, with the secrets that it has.
const DOCUMENTS: &str = include_str!("examples.json");

/// The examples by operation, as the description adds them.
pub(in crate::api) fn examples() -> Map<String, Value> {
    let documents: Value =
        serde_json::from_str(DOCUMENTS).expect("our own text, which a test reads");
    let of = |collection: &'static Collection| {
        let example = &documents[collection.one];
        collection.operations().map(move |operation| {
            (collection.id(operation).to_owned(), of_operation(collection, example, operation))
        })
    };
    COLLECTIONS.iter().flat_map(of).collect()
}

fn of_operation(collection: &Collection, example: &Value, operation: Operation) -> Value {
    let named = |value: Value| json!({ "one": { "summary": collection.about, "value": value } });
    let (document, key) = (&example["document"], &example["key"]);
    let secrets: Map<String, Value> = example["secrets"]
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_str)
        .map(|name| (name.to_owned(), json!({ "set": true, "fingerprint": "5f0c31aa" })))
        .collect();
    let resource = json!({
        "key": key, "owner": "console", "version": 3, "updatedAt": "2026-11-24T06:00:00.000000Z",
        "document": document, "secrets": secrets,
    });
    let written = json!({ "resource": resource });
    match operation {
        Operation::List => {
            json!({ "responses": { "200": named(json!({ "resources": [resource] })) } })
        }
        Operation::Get | Operation::Detach => {
            json!({ "responses": { "200": named(resource) } })
        }
        Operation::Create => {
            let mut nameless = document.clone();
            if let Some(fields) = nameless.as_object_mut() {
                fields.remove("sid");
            }
            json!({ "request": named(nameless), "responses": { "201": named(written) } })
        }
        Operation::Put => json!({
            "request": named(document.clone()),
            "responses": { "200": named(written.clone()), "201": named(written) },
        }),
        Operation::Delete => json!({}),
    }
}

/// Each account's collection with the key and the document of its example, whoever is referred to first.
#[cfg(test)]
pub(in crate::api) fn of_accounts()
-> Vec<(yunling_app::config::documents::ResourceKind, &'static str, String, Value)> {
    let documents: Value = serde_json::from_str(DOCUMENTS).expect("it is sound");
    let accounts = COLLECTIONS.iter().filter(|one| one.whose == super::collection::Whose::Accounts);
    let mut all: Vec<_> = accounts
        .map(|one| {
            let example = &documents[one.one];
            let key = example["key"].as_str().unwrap_or_default().to_owned();
            (one.kind, one.path, key, example["document"].clone())
        })
        .collect();
    all.sort_by_key(|(kind, ..)| *kind);
    all
}
