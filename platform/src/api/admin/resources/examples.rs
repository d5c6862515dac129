//! Examples for the collections' operations, generated from one document per collection.

use serde_json::{Map, Value, json};

use super::collection::{COLLECTIONS, Collection, Operation};

/// Example documents and their secrets, keyed by the resource's name in operation IDs.
const DOCUMENTS: &str = include_str!("examples.json");

/// Returns the examples by operation ID, for the OpenAPI document.
pub(in crate::api) fn examples() -> Map<String, Value> {
    let documents: Value =
        serde_json::from_str(DOCUMENTS).expect("a test parses the embedded examples");
    let for_collection = |collection: &'static Collection| {
        let example = &documents[collection.singular];
        collection.operations().map(move |operation| {
            (
                collection.id(operation).to_owned(),
                operation_examples(collection, example, operation),
            )
        })
    };
    COLLECTIONS.iter().flat_map(for_collection).collect()
}

fn operation_examples(collection: &Collection, example: &Value, operation: Operation) -> Value {
    let named_example =
        |value: Value| json!({ "one": { "summary": collection.description, "value": value } });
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
            json!({ "responses": { "200": named_example(json!({ "resources": [resource] })) } })
        }
        Operation::Get | Operation::Detach => {
            json!({ "responses": { "200": named_example(resource) } })
        }
        Operation::Create => {
            let mut without_sid = document.clone();
            if let Some(fields) = without_sid.as_object_mut() {
                fields.remove("sid");
            }
            json!({ "request": named_example(without_sid), "responses": { "201": named_example(written) } })
        }
        Operation::Put => json!({
            "request": named_example(document.clone()),
            "responses": { "200": named_example(written.clone()), "201": named_example(written) },
        }),
        Operation::Delete => json!({}),
    }
}

/// Returns each account collection with its example's key and document. Referenced resources come
/// first.
#[cfg(test)]
pub(in crate::api) fn account_examples()
-> Vec<(yunling_app::config::documents::ResourceKind, &'static str, String, Value)> {
    let documents: Value = serde_json::from_str(DOCUMENTS).expect("the examples are valid JSON");
    let collections = COLLECTIONS
        .iter()
        .filter(|collection| collection.access == super::collection::Access::Account);
    let mut examples: Vec<_> = collections
        .map(|collection| {
            let example = &documents[collection.singular];
            let key = example["key"].as_str().unwrap_or_default().to_owned();
            (collection.kind, collection.path, key, example["document"].clone())
        })
        .collect();
    examples.sort_by_key(|(kind, ..)| *kind);
    examples
}
