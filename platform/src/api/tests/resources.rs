//! Configuration by the API: every collection, in both forms, and how it goes together with files.

use poem::http::{Method, StatusCode};
use serde_json::{Value, json};
use yunling_app::auth::{Operator, WriteSettings};
use yunling_app::config::documents;
use yunling_app::config::documents::ResourceKind;
use yunling_app::provisioning::apply;
use yunling_app::provisioning::apply::Options;
use yunling_app::provisioning::resources;
use yunling_app::provisioning::resources::{Editor, Sent};
use yunling_app::requests::condition::Condition;
use yunling_domain::AccountId;

use super::world::{
    ACCOUNT, APPID, Got, OTHER, OTHER_TOKEN, TENANTS, TOKEN, World, basic, write_prompt,
};
use crate::api::admin::resources::of_accounts;

const YAML: &str = "application/yaml";

async fn send(
    world: &World,
    method: Method,
    path: &str,
    headers: &[(&str, &str)],
    body: &str,
) -> Got {
    let authorization = basic(ACCOUNT, TOKEN);
    let mut all = vec![("authorization", authorization.as_bytes())];
    all.extend(headers.iter().map(|(name, value)| (*name, value.as_bytes())));
    world.send(method, path, &all, body.as_bytes().to_vec()).await
}

async fn put(world: &World, path: &str, document: &Value) -> Got {
    send(world, Method::PUT, path, &[], &document.to_string()).await
}

/// Puts the examples of every collection of accounts, as the operator does.
pub(super) async fn made(world: &World) {
    let operator = Operator::proven("test").in_account::<WriteSettings>(AccountId::new(ACCOUNT));
    for (kind, _, key, document) in of_accounts() {
        let document = Sent::Json(document.as_object().unwrap().clone());
        let editor = Editor::from(&operator);
        resources::put(&world.app, &editor, kind, &key, document, Condition::Whatever)
            .await
            .unwrap_or_else(|refusal| panic!("{kind} {key}: {refusal}"));
    }
}

/// Makes the example of a sub-account, as its owner does.
pub(super) async fn made_branch(world: &World) {
    let branch = json!({ "sid": "branch", "name": "Branch", "parent": ACCOUNT });
    let made = put(world, "/api/v1/sub-accounts/branch", &branch).await;
    assert_eq!(made.status, StatusCode::CREATED, "{}", made.text);
}

/// Deletes what is the account's by loan, as the operator does.
pub(super) async fn take_back(world: &World, kind: ResourceKind, key: &str) {
    let operator = Operator::proven("test").in_account::<WriteSettings>(AccountId::new(ACCOUNT));
    let editor = Editor::from(&operator);
    resources::delete(&world.app, &editor, kind, key, Condition::Whatever).await.unwrap();
}

/// What applying a text as a file would do.
async fn plan(world: &World, text: &str) -> apply::Plan {
    let file = documents::read("got.yaml", text, world.folder.path(), &|_| None).unwrap();
    apply::plan(&world.app, &[file], Options::default()).await.unwrap()
}

#[tokio::test]
async fn every_resource_is_read_and_written_in_both_forms() {
    let world = World::open().await;
    made(&world).await;
    for (kind, path, key, document) in of_accounts() {
        let one = format!("{path}/{key}");
        let got = world.read(&one).await;
        assert_eq!(got.status, StatusCode::OK, "{one}: {}", got.text);
        assert_eq!((&got.body["key"], &got.body["document"]), (&json!(key), &document), "{one}");
        let version = got.body["version"].as_i64().unwrap();
        assert_eq!(got.header("etag").unwrap(), format!("\"{version}\""));

        let same = put(&world, &one, &got.body["document"]).await;
        assert_eq!((same.status, &same.body["resource"]), (StatusCode::OK, &got.body), "{one}");
        let page = world.read(path).await;
        assert!(page.body["resources"].as_array().unwrap().contains(&got.body), "{}", page.text);

        let yaml = send(&world, Method::GET, &one, &[("accept", YAML)], "").await;
        assert!(yaml.text.starts_with(&format!("# {kind}, version {version}, managed by ")));
        let plan = plan(&world, &yaml.text).await;
        assert!(plan.is_empty() && plan.problems.is_empty(), "{one}: {plan}\n{}", yaml.text);
        let again = send(&world, Method::PUT, &one, &[("content-type", YAML)], &yaml.text).await;
        assert_eq!(again.body["resource"], got.body, "{one}: {}", again.text);
    }
}

#[tokio::test]
async fn a_change_is_planned_made_guarded_and_undone() {
    let world = World::open().await;
    let path = "/api/v1/schedules/office";
    let document = json!({ "name": "office", "hours": [{ "from": "09:00", "to": "18:00" }] });
    let made = put(&world, path, &document).await;
    assert_eq!((made.status, made.header("etag")), (StatusCode::CREATED, Some("\"1\"")));
    assert_eq!(made.body["resource"]["owner"], "console");

    let longer = json!({ "name": "office", "title": "Office", "hours": [{ "from": "08:00", "to": "18:00" }] });
    let planned = put(&world, &format!("{path}?plan=true"), &longer).await;
    let changed = json!([
        { "path": "hours", "from": document["hours"], "to": longer["hours"] },
        { "path": "title", "to": "Office" },
    ]);
    assert_eq!(planned.body, json!({ "changes": changed, "problems": [] }));
    assert_eq!(world.read(path).await.body["version"], 1, "a plan changes nothing");

    for (headers, status, code) in [
        ([("if-match", "\"9\"")], 409, "conflict"),
        ([("if-none-match", "*")], 409, "already_exists"),
        ([("if-match", "office")], 400, "bad_parameter"),
    ] {
        let refused = send(&world, Method::PUT, path, &headers, &longer.to_string()).await;
        assert_eq!((refused.status.as_u16(), &refused.body["code"]), (status, &json!(code)));
    }
    let guarded = [("if-match", "\"1\"")];
    let changed = send(&world, Method::PUT, path, &guarded, &longer.to_string()).await;
    assert_eq!((changed.status, changed.header("etag")), (StatusCode::OK, Some("\"2\"")));
    assert_eq!(send(&world, Method::DELETE, path, &guarded, "").await.status, StatusCode::CONFLICT);
    assert_eq!(send(&world, Method::DELETE, path, &[], "").await.status, StatusCode::NO_CONTENT);
    assert_eq!(send(&world, Method::DELETE, path, &[], "").await.status, StatusCode::NOT_FOUND);
    let nothing = send(&world, Method::PUT, path, &[("if-match", "*")], &longer.to_string()).await;
    assert_eq!(nothing.status, StatusCode::NOT_FOUND);
}

#[tokio::test]
async fn what_is_wrong_is_told_with_its_field_and_in_a_file_with_its_place() {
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
    for (path, document, status, field, words) in cases {
        let got = put(&world, path, &document).await;
        assert_eq!(got.status.as_u16(), status, "{document}: {}", got.text);
        assert_eq!(got.body["field"].as_str().unwrap_or(""), field, "{}", got.text);
        assert!(got.body["detail"].as_str().unwrap().contains(words), "{words}: {}", got.text);
        assert_eq!(world.read(path).await.status, StatusCode::NOT_FOUND);
    }
    let text = format!(
        "accounts:\n  - sid: {ACCOUNT}\n    existing: true\n    queues: [{{ name: q, ring_s: 1 }}]\n"
    );
    let got = send(&world, Method::PUT, queue, &[("content-type", YAML)], &text).await;
    let detail = got.body["detail"].as_str().unwrap();
    assert!(detail.starts_with("document.yaml:4:33 accounts[0].queues[0].ring_s: "), "{detail}");
    let foreign = text.replace(ACCOUNT, "other").replace("ring_s: 1", "ring_s: 10");
    let got = send(&world, Method::PUT, queue, &[("content-type", YAML)], &foreign).await;
    assert_eq!(got.status, StatusCode::BAD_REQUEST, "another account's: {}", got.text);
}

#[tokio::test]
async fn what_is_the_operators_an_account_leaves_as_it_is() {
    let world = World::open().await;
    made(&world).await;
    let line = "/api/v1/caller-ids/01080001001";
    let stored = world.read(line).await.body["document"].clone();
    let with = |document: &Value, field: &str, value: Value| {
        let mut document = document.clone();
        document[field] = value;
        document
    };
    let application = format!("/api/v1/applications/{APPID}");
    let own = world.read(&application).await.body["document"].clone();
    let another = json!({ "number": "01080001009", "trunks": ["carrier-a"] });
    let cases = [
        (line, with(&stored, "applications", json!([APPID])), 200),
        (line, with(&stored, "trunks", json!([])), 403),
        ("/api/v1/caller-ids/01080001009", another, 403),
        (&application, with(&own, "destinations", json!(["mobile"])), 200),
        (&application, with(&own, "destinations", json!(["mobile", "landline"])), 200),
        (&application, with(&own, "destinations", json!(["mobile", "foreign"])), 403),
    ];
    for (path, document, status) in cases {
        let got = put(&world, path, &document).await;
        assert_eq!(got.status.as_u16(), status, "{document}: {}", got.text);
        if status == 403 {
            assert_eq!(got.body["code"], "operators_setting", "{}", got.text);
        }
    }
    let refused = send(&world, Method::DELETE, line, &[], "").await;
    assert_eq!(refused.body["code"], "operators_setting", "{}", refused.text);
}

#[tokio::test]
async fn a_files_next_apply_keeps_what_was_changed_here() {
    let world = World::open().await;
    write_prompt(&world.folder);
    let path = format!("/api/v1/applications/{APPID}");
    let before = world.read(&path).await.body;
    assert_eq!(before["owner"], "file:tenants.yaml");
    let mut document = before["document"].clone();
    document["notice_url"] = json!("http://127.0.0.1:9000/changed");
    let changed = put(&world, &path, &document).await;
    let resource = &changed.body["resource"];
    assert_eq!((&resource["owner"], &resource["secrets"]), (&before["owner"], &before["secrets"]));

    let as_file = |text: &str| {
        let file = documents::read("tenants.yaml", text, world.folder.path(), &|_| None).unwrap();
        async { apply::plan(&world.app, &[file], Options::default()).await.unwrap() }
    };
    assert!(as_file(TENANTS).await.is_empty(), "the file has not changed");
    let moved = TENANTS.replace("9000/cdr", "9000/moved");
    assert!(as_file(&moved).await.has_open_conflicts(), "both sides have");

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
    assert_eq!(world.read(&media).await.status, StatusCode::NOT_FOUND, "its library went with it");
}

#[tokio::test]
async fn a_recordings_document_names_a_file_that_the_account_has() {
    let world = World::open().await;
    let at = |appid: &str, name: &str| format!("/api/v1/media-documents/{appid}%2F{name}");
    let prompt = at(APPID, "prompt1.wav");
    let shown = world.read(&prompt).await;
    assert_eq!(shown.body["owner"], "file:tenants.yaml", "{}", shown.text);
    let yaml = send(&world, Method::GET, &prompt, &[("accept", YAML)], "").await.text;
    let plan = plan(&world, &yaml).await;
    assert!(plan.is_empty() && plan.problems.is_empty(), "{plan}\n{yaml}");
    let again = send(&world, Method::PUT, &prompt, &[("content-type", YAML)], &yaml).await;
    assert_eq!(again.body["resource"], shown.body, "{}", again.text);

    let sha256 = &shown.body["document"]["sha256"];
    let own = |name: &str| json!({ "name": name, "sha256": sha256 });
    let unknown = json!({ "name": "prompt1.wav", "sha256": "0".repeat(64) });
    let beside = json!({ "name": "prompt1.wav", "file": "prompt.wav" });
    let quiet = json!({ "name": "prompt1.wav", "sha256": sha256, "normalise": false });
    for (name, document, status, field, words) in [
        ("prompt1.wav", unknown, 400, "sha256", "upload it"),
        ("prompt1.wav", beside, 400, "file", "upload it"),
        ("prompt1.wav", own("other.wav"), 400, "", "other.wav"),
        ("prompt1.wav", quiet, 200, "", ""),
        ("copy.wav", own("copy.wav"), 201, "", ""),
    ] {
        let got = put(&world, &at(APPID, name), &document).await;
        assert_eq!(got.status.as_u16(), status, "{document}: {}", got.text);
        assert_eq!(got.body["field"].as_str().unwrap_or(""), field, "{}", got.text);
        assert!(got.body["detail"].as_str().unwrap_or("").contains(words), "{}", got.text);
    }
    for (name, normalised) in [("prompt1.wav", false), ("copy.wav", true)] {
        let media = world.read(&format!("/api/v1/applications/{APPID}/media/{name}")).await.body;
        assert_eq!((&media["sha256"], &media["normalised"]), (sha256, &json!(normalised)));
        assert!(media["lengthMs"].as_u64().unwrap() > 0, "{name} has its sound");
    }
    let (path, foreign) = (at("33", "taken.wav"), basic(OTHER, OTHER_TOKEN));
    let taken = world.ask(Method::PUT, &path, &foreign, own("taken.wav")).await;
    assert_eq!(taken.body["field"], "sha256", "nobody has another's by its hash: {}", taken.text);
}

#[tokio::test]
async fn an_application_is_made_once_and_its_secret_is_told_once() {
    let world = World::open().await;
    let make = async |key: &str, body: &str| {
        let headers = [("idempotency-key", key)];
        send(&world, Method::POST, "/api/v1/applications", &headers, body).await
    };
    let made = make("k1", "{\"name\":\"shop\"}").await;
    assert_eq!(made.status, StatusCode::CREATED, "{}", made.text);
    let sid = made.body["resource"]["key"].as_str().unwrap().to_owned();
    assert_eq!(sid.len(), 32);
    assert_eq!(made.body["minted"][0]["name"], "webhook_secret");
    assert!(made.body["minted"][0]["secret"].as_str().unwrap().starts_with("whsec_"));

    let again = make("k1", "{\"name\":\"shop\"}").await;
    assert_eq!(
        (again.status, again.header("idempotent-replayed")),
        (StatusCode::CREATED, Some("true"))
    );
    assert_eq!(again.body, json!({ "resource": made.body["resource"] }), "without the secret");
    assert_eq!(make("k1", "{}").await.body["code"], "idempotency_conflict");
    assert_ne!(make("k2", "").await.body["resource"]["key"], json!(sid), "an empty body will do");
    assert_eq!(make("k3", "{\"sid\":\"x\"}").await.body["field"], "sid");

    let (one, other) = tokio::join!(make("k4", "{}"), make("k4", "{}"));
    assert_eq!((one.status, other.status), (StatusCode::CREATED, StatusCode::CREATED));
    assert_eq!(one.body["resource"], other.body["resource"], "sent twice at once, it is one");

    // A file's `webhook_secret` is an initial value; here it would seem to be taken.
    let path = format!("/api/v1/applications/{sid}");
    let other = json!({ "sid": sid, "webhook_secret": "whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3" });
    assert_eq!(put(&world, &path, &other).await.body["field"], "webhook_secret");
}

#[tokio::test]
async fn an_agents_passwords_are_shown_as_marks_and_changed_by_new_ones() {
    let world = World::open().await;
    let path = "/api/v1/agents/1001";
    let agent = json!({ "number": "1001", "phone": "sip", "password": "first-one", "sip_password": "of-the-phone" });
    let made = put(&world, path, &agent).await;
    assert_eq!(made.status, StatusCode::CREATED, "{}", made.text);
    let secrets = |got: &Got| got.body["resource"]["secrets"].clone();
    let first = secrets(&made);
    assert!(first["password"]["set"] == true && first["sip_password"]["set"] == true, "{first}");
    assert!(!made.text.contains("first-one") && !made.text.contains("of-the-phone"));

    let shown = made.body["resource"]["document"].clone();
    assert_eq!(secrets(&put(&world, path, &shown).await), first, "left out, they stay");
    let mut with_marks = shown.clone();
    with_marks["password"] = first["password"].clone();
    assert_eq!(secrets(&put(&world, path, &with_marks).await), first, "sent back, they stay");
    with_marks["password"] = json!("second-one");
    let second = secrets(&put(&world, path, &with_marks).await);
    assert_ne!(second["password"], first["password"]);
    assert_eq!(second["sip_password"], first["sip_password"]);
    with_marks["password"] = json!({ "set": false });
    assert_eq!(secrets(&put(&world, path, &with_marks).await)["password"], Value::Null);

    // The marks of another one's: it has no password to keep.
    with_marks["number"] = json!("1002");
    with_marks["sip_password"] = first["sip_password"].clone();
    let copied = put(&world, "/api/v1/agents/1002", &with_marks).await;
    assert_eq!(copied.status, StatusCode::BAD_REQUEST, "{}", copied.text);
    assert_eq!(copied.body["field"], "sip_password");
}

#[tokio::test]
async fn the_operator_has_accounts_trunks_and_routes() {
    let world = World::open().await;
    let token = format!("Bearer {}", world.operator_token());
    let ask =
        async |method: Method, path: &str, body: Value| world.ask(method, path, &token, body).await;
    let account = ask(Method::POST, "/api/v1/accounts", json!({ "name": "New" })).await;
    assert_eq!(account.status, StatusCode::CREATED, "{}", account.text);
    let sid = account.body["resource"]["key"].as_str().unwrap();
    let minted = account.body["minted"][0]["secret"].as_str().unwrap();
    let own =
        world.ask(Method::GET, "/api/v1/applications", &basic(sid, minted), Value::Null).await;
    assert_eq!(own.body, json!({ "resources": [] }), "its token opens it: {}", own.text);
    let all = ask(Method::GET, "/api/v1/accounts", Value::Null).await;
    assert_eq!(all.body["resources"].as_array().unwrap().len(), 4);

    let route = json!({ "prefix": "+86139", "trunks": ["carrier-b"] });
    let dangling = ask(Method::PUT, "/api/v1/routes/%2B86139", route.clone()).await;
    assert_eq!(dangling.body["code"], "unknown_reference", "{}", dangling.text);
    let trunk = json!({ "name": "carrier-b", "uri": "sip:127.0.0.1:5072" });
    let trunk = ask(Method::PUT, "/api/v1/trunk-documents/carrier-b", trunk).await;
    assert_eq!(trunk.status, StatusCode::CREATED, "{}", trunk.text);
    let routed = ask(Method::PUT, "/api/v1/routes/%2B86139", route).await;
    assert_eq!(routed.status, StatusCode::CREATED, "{}", routed.text);
    let used = ask(Method::DELETE, "/api/v1/trunk-documents/carrier-b", Value::Null).await;
    assert_eq!(used.body["code"], "resource_in_use", "{}", used.text);
    assert!(used.body["detail"].as_str().unwrap().contains("route +86139"), "{}", used.text);
}

#[tokio::test]
async fn an_account_has_sub_accounts_and_touches_no_others() {
    let world = World::open().await;
    made_branch(&world).await;
    let path = "/api/v1/sub-accounts";
    let all = world.read(path).await;
    let keys: Vec<&Value> =
        all.body["resources"].as_array().unwrap().iter().map(|row| &row["key"]).collect();
    assert_eq!(keys, ["branch"], "neither itself nor the others");
    let minted = send(&world, Method::POST, path, &[], "{\"name\":\"Shop\"}").await;
    assert_eq!(minted.body["resource"]["document"]["parent"], ACCOUNT, "{}", minted.text);
    assert_eq!(minted.body["minted"][0]["name"], "token");

    for (key, document, status) in [
        ("other", json!({ "sid": "other", "parent": ACCOUNT }), 404),
        (ACCOUNT, json!({ "sid": ACCOUNT, "name": "me" }), 404),
        ("branch", json!({ "sid": "branch" }), 200),
        ("branch", json!({ "sid": "branch", "parent": "other" }), 403),
        ("mine", json!({ "sid": "mine", "parent": "other" }), 403),
    ] {
        let got = put(&world, &format!("{path}/{key}"), &document).await;
        assert_eq!(got.status.as_u16(), status, "{document}: {}", got.text);
    }
    let gone = send(&world, Method::DELETE, &format!("{path}/branch"), &[], "").await;
    assert_eq!(gone.status, StatusCode::NO_CONTENT, "{}", gone.text);
}

#[tokio::test]
async fn nobody_takes_over_what_a_deleted_account_left() {
    let world = World::open().await;
    let (editor, kind) = (Editor::from(&Operator::proven("test")), ResourceKind::Account);
    let document = Sent::Json(json!({ "sid": "gone" }).as_object().unwrap().clone());
    resources::put(&world.app, &editor, kind, "gone", document, Condition::Whatever).await.unwrap();
    resources::delete(&world.app, &editor, kind, "gone", Condition::Whatever).await.unwrap();
    made_branch(&world).await;
    send(&world, Method::DELETE, "/api/v1/sub-accounts/branch", &[], "").await;

    let refused = async |sid: &str| {
        let document = json!({ "sid": sid, "parent": ACCOUNT });
        let got = put(&world, &format!("/api/v1/sub-accounts/{sid}"), &document).await;
        assert_eq!(got.status, StatusCode::NOT_FOUND, "{sid}: {}", got.text);
        got.body["detail"].as_str().unwrap().replace(sid, "")
    };
    let told = refused("other").await;
    assert_eq!(refused("gone").await, told, "nobody learns whether there is one");
    assert_eq!(refused("branch").await, told, "not even one's own");
    let gone = world.read("/api/v1/sub-accounts/never").await;
    assert_eq!(gone.body["detail"].as_str().unwrap().replace("never", ""), told);
}
