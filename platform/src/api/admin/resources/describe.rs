//! OpenAPI metadata for the collections. Operations use poem-openapi's types. Document schemas come
//! from their declarations and replace placeholders in the finished OpenAPI document.

use std::collections::HashMap;

use poem_openapi::param::{Header, Path, Query};
use poem_openapi::registry::{
    MetaHeader, MetaMediaType, MetaOperation, MetaOperationParam, MetaPath, MetaRequest,
    MetaResponse, MetaResponses, MetaSchema, MetaSchemaRef, Registry,
};
use poem_openapi::types::Type as _;
use poem_openapi::{ApiExtractor, ApiResponse as _, Tags as _};
use serde_json::{Value, json};
use yunling_app::auth::{ReadSettings, WriteSettings};
use yunling_app::config::documents;

use super::collection::{Access, COLLECTIONS, Collection, Operation};
use crate::api::admin::Problem;
use crate::api::admin::conventions::idempotent::replayed_header;
use crate::api::admin::conventions::principal::{OperatorPrincipal, ScopedPrincipal};
use crate::api::idempotency_key::IdempotencyKey;

const JSON: &str = "application/json";
const YAML: &str = "application/yaml";

/// The suffixes of a collection's schema names.
const SCHEMA_SUFFIXES: [&str; 4] = ["Document", "Resource", "Resources", "Written"];
const CHANGES_SCHEMA: &str = "ResourceChanges";

/// Returns a collection's paths. Operations are grouped, because the OpenAPI document has one entry
/// per path.
pub(super) fn paths(collection: &Collection) -> Vec<MetaPath> {
    let mut paths: Vec<MetaPath> = Vec::new();
    for operation in collection.operations() {
        let (path, meta) = (collection.path(operation), operation_meta(collection, operation));
        match paths.iter_mut().find(|existing_path| existing_path.path == path) {
            Some(existing_path) => existing_path.operations.push(meta),
            None => paths.push(MetaPath { path, operations: vec![meta] }),
        }
    }
    paths
}

pub(super) fn register(registry: &mut Registry) {
    ScopedPrincipal::<ReadSettings>::register(registry);
    OperatorPrincipal::register(registry);
    Problem::register(registry);
    for collection in &COLLECTIONS {
        collection.tag.register(registry);
        let names = SCHEMA_SUFFIXES.map(|suffix| format!("{}{suffix}", collection.schema));
        for name in names.into_iter().chain(create_schema_name(collection)) {
            // A placeholder that `put_schemas` replaces.
            registry.schemas.insert(name, MetaSchema::new("object"));
        }
    }
    registry.schemas.insert(CHANGES_SCHEMA.to_owned(), MetaSchema::new("object"));
}

fn operation_meta(collection: &Collection, operation: Operation) -> MetaOperation {
    let request = request(collection, operation);
    MetaOperation {
        method: operation.method(),
        tags: vec![collection.tag.name()],
        summary: Some(collection.summary(operation)),
        description: Some(operation_description(collection, operation)),
        external_docs: None,
        params: parameters(collection, operation),
        request,
        responses: responses(collection, operation),
        deprecated: false,
        security: security(collection),
        operation_id: Some(collection.id(operation)),
        code_samples: Vec::new(),
    }
}

fn security(collection: &Collection) -> Vec<HashMap<&'static str, Vec<&'static str>>> {
    let schemes = match collection.access {
        Access::Account | Access::SubAccounts | Access::Users | Access::Media => {
            ScopedPrincipal::<WriteSettings>::security_schemes()
        }
        Access::Platform => OperatorPrincipal::security_schemes(),
    };
    schemes.into_iter().map(|scheme| HashMap::from([(scheme, Vec::new())])).collect()
}

const fn operation_description(collection: &Collection, operation: Operation) -> &'static str {
    match operation {
        Operation::List | Operation::Get => collection.description,
        Operation::Create => {
            "The ID and secrets are generated. Secrets are returned only once: a retry with the same `Idempotency-Key` returns the same resource without them."
        }
        Operation::Put if matches!(collection.access, Access::Users) => {
            "Replaces the user's document. As when updating a user, you cannot grant permissions that you lack or demote the last owner. It cannot create a user or set a password. Use `plan=true` to preview the changes without applying them."
        }
        Operation::Put if matches!(collection.access, Access::Media) => {
            "Creates or replaces an audio file's document. `sha256` must identify a file that is already in one of the account's libraries. Add new files by upload or with `yunling apply`. Use `plan=true` to preview the changes without applying them."
        }
        Operation::Put => {
            "Creates or replaces the named document. Repeating the request has no effect. The resource keeps its manager: the next `yunling apply` of its file performs a three-way merge, keeps changes made here and reports fields changed on both sides as conflicts. Secrets that are omitted, or sent back as returned, are unchanged. With `application/yaml`, send a `yunling apply` file that contains only this resource. Use `plan=true` to preview the changes without applying them."
        }
        Operation::Delete => {
            "Deletes the resource and its child resources. Fails with `resource_in_use` if other resources refer to it. Fails with `conflict` if a `yunling apply` file set manages it; detach it first."
        }
        Operation::Detach => {
            "The console then manages the resource, and the file set's `--prune` ignores it. Applying a file that still contains the resource attaches it again."
        }
    }
}

fn parameter<'a, T: ApiExtractor<'a>>(name: &str, description: &str) -> MetaOperationParam {
    MetaOperationParam {
        name: name.to_owned(),
        schema: T::param_schema_ref().expect("only parameters are described here"),
        in_type: T::param_in().expect("only parameters are described here"),
        description: Some(description.to_owned()),
        required: T::PARAM_IS_REQUIRED,
        deprecated: false,
        explode: true,
        style: None,
    }
}

fn parameters(collection: &Collection, operation: Operation) -> Vec<MetaOperationParam> {
    let key = || parameter::<Path<String>>(collection.key, "The resource's key in the collection.");
    let if_match = || {
        parameter::<Header<Option<String>>>(
            "If-Match",
            "The expected `ETag`, or `*`. A mismatch fails with `conflict`.",
        )
    };
    match operation {
        Operation::List => vec![
            parameter::<Query<Option<u32>>>("limit", "The page size, 1 to 500."),
            parameter::<Query<Option<String>>>("cursor", "The `nextCursor` of the previous page."),
        ],
        Operation::Create => vec![parameter::<IdempotencyKey>(
            "Idempotency-Key",
            "Makes retries safe. The same key and body create only one resource.",
        )],
        Operation::Get | Operation::Detach => vec![key()],
        Operation::Delete => vec![key(), if_match()],
        Operation::Put => vec![
            key(),
            if_match(),
            parameter::<Header<Option<String>>>(
                "If-None-Match",
                "Send `*` to create only. An existing name fails with `already_exists`.",
            ),
            parameter::<Query<Option<bool>>>(
                "plan",
                "Returns the planned changes without applying them.",
            ),
        ],
    }
}

fn schema(name: &str, suffix: &str) -> MetaSchemaRef {
    MetaSchemaRef::Reference(format!("{name}{suffix}"))
}

/// The name of the create request's schema, if the collection has that operation.
fn create_schema_name(collection: &Collection) -> Option<String> {
    let has_create = collection.operations().any(|operation| operation == Operation::Create);
    has_create.then(|| format!("New{}", collection.schema))
}

fn yaml_media_type() -> MetaMediaType {
    MetaMediaType { content_type: YAML, schema: String::schema_ref() }
}

fn request(collection: &Collection, operation: Operation) -> Option<MetaRequest> {
    let json = |schema| MetaMediaType { content_type: JSON, schema };
    let content = match operation {
        Operation::Put => vec![json(schema(collection.schema, "Document")), yaml_media_type()],
        Operation::Create => vec![json(MetaSchemaRef::Reference(create_schema_name(collection)?))],
        Operation::List | Operation::Get | Operation::Delete | Operation::Detach => return None,
    };
    Some(MetaRequest { description: None, content, required: operation == Operation::Put })
}

fn responses(collection: &Collection, operation: Operation) -> MetaResponses {
    let json_content =
        |suffix| MetaMediaType { content_type: JSON, schema: schema(collection.schema, suffix) };
    let response = |status, description, content| MetaResponse {
        description,
        status: Some(status),
        status_range: None,
        content,
        headers: vec![MetaHeader {
            name: "ETag".to_owned(),
            description: Some("The version, for use in `If-Match`.".to_owned()),
            required: false,
            deprecated: false,
            schema: String::schema_ref(),
        }],
    };
    let created = || response(201, "The resource was created.", vec![json_content("Written")]);
    let mut responses = match operation {
        Operation::List => {
            let page = response(
                200,
                "A page of resources, sorted by name.",
                vec![json_content("Resources")],
            );
            vec![MetaResponse { headers: Vec::new(), ..page }]
        }
        Operation::Create => {
            let mut created = created();
            created.headers.push(replayed_header());
            vec![created]
        }
        Operation::Get => vec![response(
            200,
            "The resource. With `Accept: application/yaml`, a file for `yunling apply`.",
            vec![json_content("Resource"), yaml_media_type()],
        )],
        Operation::Put => {
            let result_schema = MetaSchema {
                any_of: vec![schema(collection.schema, "Written"), schema(CHANGES_SCHEMA, "")],
                ..MetaSchema::ANY
            };
            let schema = MetaSchemaRef::Inline(Box::new(result_schema));
            let content = vec![MetaMediaType { content_type: JSON, schema }];
            vec![
                response(
                    200,
                    "The resource was updated or is unchanged. With `plan=true`, the planned changes.",
                    content,
                ),
                created(),
            ]
        }
        Operation::Delete => {
            let deleted = response(204, "The resource was deleted.", Vec::new());
            vec![MetaResponse { headers: Vec::new(), ..deleted }]
        }
        Operation::Detach => {
            vec![response(
                200,
                "The console now manages the resource.",
                vec![json_content("Resource")],
            )]
        }
    };
    responses.extend(Problem::meta().responses);
    MetaResponses { responses }
}

/// Inserts the collections' schemas into the finished OpenAPI document.
pub(in crate::api) fn put_schemas(document: &mut Value) {
    let Some(schemas) = document["components"]["schemas"].as_object_mut() else {
        return;
    };
    schemas.extend(documents::schemas());
    for collection in &COLLECTIONS {
        let reference = |suffix: &str| json!({ "$ref": format!("#/components/schemas/{}{suffix}", collection.schema) });
        let collection_schemas = [
            ("Resource", resource_schema(&reference("Document"))),
            (
                "Resources",
                json!({
                    "type": "object", "required": ["resources"],
                    "properties": {
                        "resources": { "type": "array", "items": reference("Resource") },
                        "nextCursor": {
                            "type": "string",
                            "description": "The cursor for the next page. Absent on the last page.",
                        },
                    },
                }),
            ),
            ("Written", written_schema(&reference("Resource"))),
        ];
        for (suffix, schema) in collection_schemas {
            schemas.insert(format!("{}{suffix}", collection.schema), schema);
        }
        if let Some(name) = create_schema_name(collection) {
            let schema = without_sid(schemas[&format!("{}Document", collection.schema)].clone());
            schemas.insert(name, schema);
        }
    }
    schemas.insert(CHANGES_SCHEMA.to_owned(), changes_schema());
}

/// A create request has no `sid`, which is the document's only required field.
fn without_sid(mut document: Value) -> Value {
    document["description"] = json!("The resource to create. The server generates its `sid`.");
    if let Some(properties) = document["properties"].as_object_mut() {
        properties.remove("sid");
    }
    if let Some(schema) = document.as_object_mut() {
        schema.remove("required");
    }
    document
}

fn resource_schema(document: &Value) -> Value {
    json!({
        "type": "object",
        "required": ["key", "owner", "version", "updatedAt", "document", "secrets"],
        "properties": {
            "key": { "type": "string", "description": "The resource's key in the collection." },
            "owner": {
                "type": "string",
                "description": "The resource's manager: `console`, or `file:` followed by the `yunling apply` set name.",
            },
            "version": {
                "type": "integer", "format": "int64",
                "description": "Increases by one with each change. Also sent as the `ETag`.",
            },
            "updatedAt": { "type": "string", "format": "date-time" },
            "document": document,
            "secrets": {
                "type": "object",
                "description": "The resource's secrets by field name. Equal fingerprints mean equal secrets.",
                "additionalProperties": {
                    "type": "object", "required": ["set", "fingerprint"],
                    "properties": { "set": { "type": "boolean" }, "fingerprint": { "type": "string" } },
                },
            },
        },
    })
}

fn written_schema(resource: &Value) -> Value {
    json!({
        "type": "object", "required": ["resource"],
        "properties": {
            "resource": resource,
            "warnings": warnings_schema(),
            "minted": {
                "type": "array",
                "description": "Generated secrets. They are returned only once.",
                "items": {
                    "type": "object", "required": ["name", "secret"],
                    "properties": { "name": { "type": "string" }, "secret": { "type": "string" } },
                },
            },
        },
    })
}

fn warnings_schema() -> Value {
    json!({
        "type": "array", "items": { "type": "string" },
        "description": "Callback URLs that this server blocks. They do not prevent saving.",
    })
}

fn changes_schema() -> Value {
    let change = json!({
        "type": "object", "required": ["path"],
        "properties": {
            "path": { "type": "string", "description": "The field path, such as `limits.max_calls`." },
            "from": { "description": "The current value, if any." },
            "to": { "description": "The new value, if any." },
            "secret": {
                "type": "string", "enum": ["set", "mint", "remove", "conflict"],
                "description": "The change to a secret. Its value is not shown.",
            },
        },
    });
    json!({
        "type": "object", "required": ["changes", "problems"],
        "properties": {
            "changes": { "type": "array", "items": change },
            "warnings": warnings_schema(),
            "problems": {
                "type": "array", "items": { "type": "string" },
                "description": "Problems that must be fixed before any change can be applied.",
            },
        },
    })
}
