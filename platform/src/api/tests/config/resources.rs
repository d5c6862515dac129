//! The configuration API: every collection, as JSON and YAML, and its interaction with applied
//! files.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::auth::{Operator, WriteSettings};
use yunling_app::config::documents;
use yunling_app::config::documents::ResourceKind;
use yunling_app::provisioning::apply::PlanOptions;
use yunling_app::provisioning::resources::{ResourceEditor, SubmittedDocument};
use yunling_app::provisioning::{apply, resources};
use yunling_app::requests::condition::Precondition;
use yunling_domain::AccountId;

use crate::api::admin::resources::account_examples;
use crate::api::tests::support::world::{
    ACCOUNT, APPID, HttpResponse, OTHER, OTHER_TOKEN, TENANTS, TOKEN, World, basic, write_prompt,
};

const YAML: &str = "application/yaml";

pub(super) async fn send(
    world: &World,
    method: Method,
    path: &str,
    headers: &[(&str, &str)],
    body: &str,
) -> HttpResponse {
    let authorization = basic(ACCOUNT, TOKEN);
    let mut all_headers = vec![("authorization", authorization.as_bytes())];
    all_headers.extend(headers.iter().map(|(name, value)| (*name, value.as_bytes())));
    world.send(method, path, &all_headers, body.as_bytes().to_vec()).await
}

pub(super) async fn put(world: &World, path: &str, document: &Value) -> HttpResponse {
    send(world, Method::PUT, path, &[], &document.to_string()).await
}

/// Creates the example of every account-level collection, as the operator.
pub(crate) async fn create_examples(world: &World) {
    let operator =
        Operator::authenticated("test").in_account::<WriteSettings>(AccountId::new(ACCOUNT));
    for (kind, _, key, document) in account_examples() {
        let document = SubmittedDocument::Json(document.as_object().unwrap().clone());
        let editor = ResourceEditor::from(&operator);
        resources::put(&world.app, &editor, kind, &key, document, Precondition::Unconditional)
            .await
            .unwrap_or_else(|refusal| panic!("{kind} {key}: {refusal}"));
    }
}

/// Creates the example sub-account, as its parent.
pub(crate) async fn create_sub_account(world: &World) {
    let branch = json!({ "sid": "branch", "name": "Branch", "parent": ACCOUNT });
    let created = put(world, "/api/v1/sub-accounts/branch", &branch).await;
    assert_eq!(created.status, StatusCode::CREATED, "{}", created.text);
}

/// Deletes a resource that the operator assigns to the account, as the operator.
pub(crate) async fn delete_as_operator(world: &World, kind: ResourceKind, key: &str) {
    let operator =
        Operator::authenticated("test").in_account::<WriteSettings>(AccountId::new(ACCOUNT));
    let editor = ResourceEditor::from(&operator);
    resources::delete(&world.app, &editor, kind, key, Precondition::Unconditional).await.unwrap();
}

/// Returns the plan for applying `text` as a file.
async fn plan(world: &World, text: &str) -> apply::Plan {
    let file = documents::read("got.yaml", text, world.folder.path(), &|_| None).unwrap();
    apply::plan(&world.app, &[file], PlanOptions::default()).await.unwrap()
}

#[tokio::test]
async fn every_resource_round_trips_as_json_and_yaml() {
    let world = World::open().await;
    create_examples(&world).await;
    for (kind, path, key, document) in account_examples() {
        let resource_path = format!("{path}/{key}");
        let response = world.get(&resource_path).await;
        assert_eq!(response.status, StatusCode::OK, "{resource_path}: {}", response.text);
        assert_eq!(
            (&response.body["key"], &response.body["document"]),
            (&json!(key), &document),
            "{resource_path}"
        );
        let version = response.body["version"].as_i64().unwrap();
        assert_eq!(response.header("etag").unwrap(), format!("\"{version}\""));

        let unchanged = put(&world, &resource_path, &response.body["document"]).await;
        assert_eq!(
            (unchanged.status, &unchanged.body["resource"]),
            (StatusCode::OK, &response.body),
            "{resource_path}"
        );
        let page = world.get(path).await;
        assert!(
            page.body["resources"].as_array().unwrap().contains(&response.body),
            "{}",
            page.text
        );

        let yaml = send(&world, Method::GET, &resource_path, &[("accept", YAML)], "").await;
        assert!(yaml.text.starts_with(&format!("# {kind}, version {version}, managed by ")));
        let plan = plan(&world, &yaml.text).await;
        assert!(
            plan.is_empty() && plan.problems.is_empty(),
            "{resource_path}: {plan}\n{}",
            yaml.text
        );
        let again =
            send(&world, Method::PUT, &resource_path, &[("content-type", YAML)], &yaml.text).await;
        assert_eq!(again.body["resource"], response.body, "{resource_path}: {}", again.text);
    }
}

#[tokio::test]
async fn resource_is_created_planned_conditionally_updated_and_deleted() {
    let world = World::open().await;
    let path = "/api/v1/schedules/office";
    let document = json!({ "name": "office", "hours": [{ "from": "09:00", "to": "18:00" }] });
    let created = put(&world, path, &document).await;
    assert_eq!((created.status, created.header("etag")), (StatusCode::CREATED, Some("\"1\"")));
    assert_eq!(created.body["resource"]["owner"], "console");

    let longer_hours = json!({ "name": "office", "title": "Office", "hours": [{ "from": "08:00", "to": "18:00" }] });
    let planned = put(&world, &format!("{path}?plan=true"), &longer_hours).await;
    let changed = json!([
        { "path": "hours", "from": document["hours"], "to": longer_hours["hours"] },
        { "path": "title", "to": "Office" },
    ]);
    assert_eq!(planned.body, json!({ "changes": changed, "problems": [] }));
    assert_eq!(world.get(path).await.body["version"], 1, "a plan changes nothing");

    for (headers, status, code) in [
        ([("if-match", "\"9\"")], 409, "conflict"),
        ([("if-none-match", "*")], 409, "already_exists"),
        ([("if-match", "office")], 400, "bad_parameter"),
    ] {
        let refused = send(&world, Method::PUT, path, &headers, &longer_hours.to_string()).await;
        assert_eq!((refused.status.as_u16(), &refused.body["code"]), (status, &json!(code)));
    }
    let if_match = [("if-match", "\"1\"")];
    let changed = send(&world, Method::PUT, path, &if_match, &longer_hours.to_string()).await;
    assert_eq!((changed.status, changed.header("etag")), (StatusCode::OK, Some("\"2\"")));
    assert_eq!(
        send(&world, Method::DELETE, path, &if_match, "").await.status,
        StatusCode::CONFLICT
    );
    assert_eq!(send(&world, Method::DELETE, path, &[], "").await.status, StatusCode::NO_CONTENT);
    assert_eq!(send(&world, Method::DELETE, path, &[], "").await.status, StatusCode::NOT_FOUND);
    let missing_update =
        send(&world, Method::PUT, path, &[("if-match", "*")], &longer_hours.to_string()).await;
    assert_eq!(missing_update.status, StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn errors_name_the_field_and_the_yaml_position() {
    let world = World::open().await;
    let queue = "/api/v1/queues/q";
    let cases = [
        (queue, json!({ "name": "q", "ring_s": 1 }), 400, "ring_s", "from 5 to 120"),
        (queue, json!({ "name": "q", "ring": 1 }), 400, "", "unknown field `ring`"),
        (queue, json!({ "name": "other" }), 400, "", "found the queue \"other\""),
        (queue, json!({ "name": "q", "schedule": "no" }), 422, "", "schedule \"no\" not found"),
        (
            queue,
            json!({ "name": "q", "when_late": { "number": "13800100001" } }),
            400,
            "max_wait_s",
            "is required",
        ),
        (queue, json!({ "name": "q", "application": APPID, "music": "no.wav" }), 422, "", "no.wav"),
        (
            "/api/v1/agents/1001",
            json!({ "number": "1001", "password_file": "/etc/passwd" }),
            400,
            "password_file",
            "cannot refer to local files",
        ),
        (
            "/api/v1/agents/1001",
            json!({ "number": "1001", "password": "short" }),
            400,
            "password",
            "8 to 256",
        ),
        (
            "/api/v1/agents/1001",
            json!({ "number": "1001", "phone": "sip" }),
            400,
            "phone",
            "sip_password",
        ),
        ("/api/v1/applications/x", json!({ "sid": "x", "name": "a\u{0}b" }), 400, "", "\\u0000"),
        (
            "/api/v1/applications/x",
            json!({ "sid": "x", "media": [{ "name": "a", "file": "/etc/passwd" }] }),
            400,
            "media[0].file",
            "cannot refer to local files",
        ),
    ];
    for (path, document, status, field, detail) in cases {
        let response = put(&world, path, &document).await;
        assert_eq!(response.status.as_u16(), status, "{document}: {}", response.text);
        assert_eq!(response.body["field"].as_str().unwrap_or(""), field, "{}", response.text);
        assert!(
            response.body["detail"].as_str().unwrap().contains(detail),
            "{detail}: {}",
            response.text
        );
        assert_eq!(world.get(path).await.status, StatusCode::NOT_FOUND);
    }
    let text = format!(
        "accounts:\n  - sid: {ACCOUNT}\n    existing: true\n    queues: [{{ name: q, ring_s: 1 }}]\n"
    );
    let response = send(&world, Method::PUT, queue, &[("content-type", YAML)], &text).await;
    let detail = response.body["detail"].as_str().unwrap();
    assert!(detail.starts_with("document.yaml:4:33 accounts[0].queues[0].ring_s: "), "{detail}");
    let other_account_yaml = text.replace(ACCOUNT, "other").replace("ring_s: 1", "ring_s: 10");
    let response =
        send(&world, Method::PUT, queue, &[("content-type", YAML)], &other_account_yaml).await;
    assert_eq!(
        response.status,
        StatusCode::BAD_REQUEST,
        "another account's document is rejected: {}",
        response.text
    );
}

#[tokio::test]
async fn account_cannot_change_operator_settings() {
    let world = World::open().await;
    create_examples(&world).await;
    let caller_id = "/api/v1/caller-ids/01080001001";
    let stored = world.get(caller_id).await.body["document"].clone();
    let with_field = |document: &Value, field: &str, value: Value| {
        let mut document = document.clone();
        document[field] = value;
        document
    };
    let application = format!("/api/v1/applications/{APPID}");
    let application_document = world.get(&application).await.body["document"].clone();
    let other_caller_id = json!({ "number": "01080001009", "trunks": ["carrier-a"] });
    let cases = [
        (caller_id, with_field(&stored, "applications", json!([APPID])), 200),
        (caller_id, with_field(&stored, "trunks", json!([])), 403),
        ("/api/v1/caller-ids/01080001009", other_caller_id, 403),
        (&application, with_field(&application_document, "destinations", json!(["mobile"])), 200),
        (
            &application,
            with_field(&application_document, "destinations", json!(["mobile", "landline"])),
            200,
        ),
        (
            &application,
            with_field(&application_document, "destinations", json!(["mobile", "foreign"])),
            403,
        ),
    ];
    for (path, document, status) in cases {
        let response = put(&world, path, &document).await;
        assert_eq!(response.status.as_u16(), status, "{document}: {}", response.text);
        if status == 403 {
            assert_eq!(response.body["code"], "operators_setting", "{}", response.text);
        }
    }
    let refused = send(&world, Method::DELETE, caller_id, &[], "").await;
    assert_eq!(refused.body["code"], "operators_setting", "{}", refused.text);
}

#[tokio::test]
async fn next_apply_keeps_api_changes() {
    let world = World::open().await;
    write_prompt(&world.folder);
    let path = format!("/api/v1/applications/{APPID}");
    let before = world.get(&path).await.body;
    assert_eq!(before["owner"], "file:tenants.yaml");
    let mut document = before["document"].clone();
    document["notice_url"] = json!("http://127.0.0.1:9000/changed");
    let changed = put(&world, &path, &document).await;
    let resource = &changed.body["resource"];
    assert_eq!((&resource["owner"], &resource["secrets"]), (&before["owner"], &before["secrets"]));

    let plan_file = |text: &str| {
        let file = documents::read("tenants.yaml", text, world.folder.path(), &|_| None).unwrap();
        async { apply::plan(&world.app, &[file], PlanOptions::default()).await.unwrap() }
    };
    assert!(plan_file(TENANTS).await.is_empty(), "the file has not changed");
    let moved = TENANTS.replace("9000/cdr", "9000/moved");
    assert!(
        plan_file(&moved).await.has_open_conflicts(),
        "changes in both the file and the API conflict"
    );

    let refused = send(&world, Method::DELETE, &path, &[], "").await;
    assert!(
        refused.body["detail"].as_str().unwrap().contains("detach it first"),
        "{}",
        refused.text
    );
    let detached = send(&world, Method::POST, &format!("{path}/detach"), &[], "").await;
    assert_eq!(detached.body["owner"], "console");
    assert_eq!(detached.body["document"]["notice_url"], "http://127.0.0.1:9000/changed");
    assert_eq!(send(&world, Method::DELETE, &path, &[], "").await.status, StatusCode::NO_CONTENT);
    let media = format!("{path}/media/prompt1.wav");
    assert_eq!(
        world.get(&media).await.status,
        StatusCode::NOT_FOUND,
        "the application's media is deleted with it"
    );
}

#[tokio::test]
async fn media_document_must_refer_to_the_accounts_own_upload() {
    let world = World::open().await;
    let document_path =
        |appid: &str, name: &str| format!("/api/v1/media-documents/{appid}%2F{name}");
    let prompt = document_path(APPID, "prompt1.wav");
    let stored = world.get(&prompt).await;
    assert_eq!(stored.body["owner"], "file:tenants.yaml", "{}", stored.text);
    let yaml = send(&world, Method::GET, &prompt, &[("accept", YAML)], "").await.text;
    let plan = plan(&world, &yaml).await;
    assert!(plan.is_empty() && plan.problems.is_empty(), "{plan}\n{yaml}");
    let again = send(&world, Method::PUT, &prompt, &[("content-type", YAML)], &yaml).await;
    assert_eq!(again.body["resource"], stored.body, "{}", again.text);

    let sha256 = &stored.body["document"]["sha256"];
    let media_document = |name: &str| json!({ "name": name, "sha256": sha256 });
    let unknown = json!({ "name": "prompt1.wav", "sha256": "0".repeat(64) });
    let local_file = json!({ "name": "prompt1.wav", "file": "prompt.wav" });
    let unnormalised = json!({ "name": "prompt1.wav", "sha256": sha256, "normalise": false });
    for (name, document, status, field, detail) in [
        ("prompt1.wav", unknown, 400, "sha256", "upload it"),
        ("prompt1.wav", local_file, 400, "file", "upload it"),
        ("prompt1.wav", media_document("other.wav"), 400, "", "other.wav"),
        ("prompt1.wav", unnormalised, 200, "", ""),
        ("copy.wav", media_document("copy.wav"), 201, "", ""),
    ] {
        let response = put(&world, &document_path(APPID, name), &document).await;
        assert_eq!(response.status.as_u16(), status, "{document}: {}", response.text);
        assert_eq!(response.body["field"].as_str().unwrap_or(""), field, "{}", response.text);
        assert!(
            response.body["detail"].as_str().unwrap_or("").contains(detail),
            "{}",
            response.text
        );
    }
    for (name, normalised) in [("prompt1.wav", false), ("copy.wav", true)] {
        let media = world.get(&format!("/api/v1/applications/{APPID}/media/{name}")).await.body;
        assert_eq!((&media["sha256"], &media["normalised"]), (sha256, &json!(normalised)));
        assert!(media["lengthMs"].as_u64().unwrap() > 0, "{name} has audio");
    }
    let (path, other_authorization) = (document_path("33", "taken.wav"), basic(OTHER, OTHER_TOKEN));
    let taken =
        world.request(Method::PUT, &path, &other_authorization, media_document("taken.wav")).await;
    assert_eq!(
        taken.body["field"], "sha256",
        "another account's media cannot be referenced by hash: {}",
        taken.text
    );
}

#[tokio::test]
async fn application_is_created_once_and_its_secret_returned_once() {
    let world = World::open().await;
    let create = async |key: &str, body: &str| {
        let headers = [("idempotency-key", key)];
        send(&world, Method::POST, "/api/v1/applications", &headers, body).await
    };
    let created = create("k1", "{\"name\":\"shop\"}").await;
    assert_eq!(created.status, StatusCode::CREATED, "{}", created.text);
    let sid = created.body["resource"]["key"].as_str().unwrap().to_owned();
    assert_eq!(sid.len(), 32);
    assert_eq!(created.body["minted"][0]["name"], "webhook_secret");
    assert!(created.body["minted"][0]["secret"].as_str().unwrap().starts_with("whsec_"));

    let again = create("k1", "{\"name\":\"shop\"}").await;
    assert_eq!(
        (again.status, again.header("idempotent-replayed")),
        (StatusCode::CREATED, Some("true"))
    );
    assert_eq!(
        again.body,
        json!({ "resource": created.body["resource"] }),
        "a replay omits the secret"
    );
    assert_eq!(create("k1", "{}").await.body["code"], "idempotency_conflict");
    assert_ne!(
        create("k2", "").await.body["resource"]["key"],
        json!(sid),
        "an empty body is accepted"
    );
    assert_eq!(create("k3", "{\"sid\":\"x\"}").await.body["field"], "sid");

    let (first, other) = tokio::join!(create("k4", "{}"), create("k4", "{}"));
    assert_eq!((first.status, other.status), (StatusCode::CREATED, StatusCode::CREATED));
    assert_eq!(
        first.body["resource"], other.body["resource"],
        "concurrent duplicates create one resource"
    );

    // In a file, `webhook_secret` is only an initial value. The API rejects it, or it would seem to
    // have been applied.
    let path = format!("/api/v1/applications/{sid}");
    let other = json!({ "sid": sid, "webhook_secret": "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3" });
    assert_eq!(put(&world, &path, &other).await.body["field"], "webhook_secret");
}

#[tokio::test]
async fn agent_passwords_are_returned_as_placeholders_and_can_be_replaced() {
    let world = World::open().await;
    let path = "/api/v1/agents/1001";
    let agent = json!({ "number": "1001", "phone": "sip", "password": "first-one", "sip_password": "of-the-phone" });
    let created = put(&world, path, &agent).await;
    assert_eq!(created.status, StatusCode::CREATED, "{}", created.text);
    let secrets = |response: &HttpResponse| response.body["resource"]["secrets"].clone();
    let first = secrets(&created);
    assert!(first["password"]["set"] == true && first["sip_password"]["set"] == true, "{first}");
    assert!(!created.text.contains("first-one") && !created.text.contains("of-the-phone"));

    let returned_document = created.body["resource"]["document"].clone();
    assert_eq!(
        secrets(&put(&world, path, &returned_document).await),
        first,
        "omitted secrets are unchanged"
    );
    let mut with_placeholders = returned_document.clone();
    with_placeholders["password"] = first["password"].clone();
    assert_eq!(
        secrets(&put(&world, path, &with_placeholders).await),
        first,
        "secrets sent back as placeholders are unchanged"
    );
    with_placeholders["password"] = json!("second-one");
    let second = secrets(&put(&world, path, &with_placeholders).await);
    assert_ne!(second["password"], first["password"]);
    assert_eq!(second["sip_password"], first["sip_password"]);
    with_placeholders["password"] = json!({ "set": false });
    assert_eq!(secrets(&put(&world, path, &with_placeholders).await)["password"], Value::Null);

    // Another agent's placeholders are rejected: the new agent has no password to keep.
    with_placeholders["number"] = json!("1002");
    with_placeholders["sip_password"] = first["sip_password"].clone();
    let copied = put(&world, "/api/v1/agents/1002", &with_placeholders).await;
    assert_eq!(copied.status, StatusCode::BAD_REQUEST, "{}", copied.text);
    assert_eq!(copied.body["field"], "sip_password");
}
