//! Every operation of the OpenAPI document, tried with every role. `roles.txt` has the expected
//! results.

use std::collections::BTreeMap;

use yunling_app::auth::Operator;
use yunling_app::config::documents;
use yunling_app::provisioning::apply::{PlanOptions, apply};

use super::support::operations;
use super::support::operations::{Operation, outcome_with};
use super::support::world::{ACCOUNT, APPID, SPEECH_SETTINGS, World};

const ROLES: [&str; 6] = ["agent", "analyst", "supervisor", "admin", "owner", "operator"];
/// The `roles.txt` entry of an operation that needs no session.
const ANYONE: &str = "anyone";

const EXTRA_USERS: &str = r#"
set: more
accounts:
  - sid: abcdefghijklmnopqrstuvwxyz012345
    users: [{ email: supervisor@example.com, password: "open sesame", role: supervisor }]
    inbound_numbers:
      - { number: "01080002000", application: "11111111111111111111111111111111" }
"#;

/// The allowed roles, by operation.
fn table() -> BTreeMap<&'static str, Vec<&'static str>> {
    let rows = include_str!("roles.txt").lines().filter(|line| !line.starts_with('#'));
    let mut table = BTreeMap::new();
    for mut columns in rows.map(str::split_whitespace) {
        let id = columns.next().unwrap();
        assert_eq!(table.insert(id, columns.collect()), None, "{id} has two rows");
    }
    table
}

/// Returns a path to objects that do not exist. A role must be rejected before it can learn that.
fn path(operation: &Operation) -> String {
    let fill = |segment| match segment {
        "{accountSid}" => ACCOUNT,
        "{applicationSid}" => APPID,
        // Only the operator may remove these, which is checked after the lookup.
        "{callerId}" => "01080001001",
        "{inboundNumber}" => "01080002000",
        "{email}" => "nobody@example.com",
        _ if str::starts_with(segment, '{') => "9999",
        _ => segment,
    };
    operation.path.split('/').map(fill).collect::<Vec<_>>().join("/")
}

#[tokio::test]
async fn every_operation_is_open_to_exactly_the_roles_in_its_row() {
    let world = World::with_users_and_settings(SPEECH_SETTINGS).await;
    let file = documents::read("more.yaml", EXTRA_USERS, world.folder.path(), &|_| None).unwrap();
    apply(&world.app, &Operator::authenticated("test"), &[file], PlanOptions::default())
        .await
        .unwrap();
    crate::calls::ContactCentres::without_calls(&world.app);
    let mut sessions = Vec::new();
    for role in ROLES {
        sessions.push((role, world.bearer(&format!("{role}@example.com")).await));
    }

    let (mut table, mut mismatches) = (table(), Vec::new());
    for operation in operations::all() {
        let id = &operation.id;
        let Some(allowed_roles) = table.remove(id.as_str()) else {
            mismatches.push(format!("{id} has no row"));
            continue;
        };
        assert_eq!(allowed_roles == [ANYONE], operation.is_sign_in_step(), "{id}");
        if allowed_roles == [ANYONE] {
            continue;
        }
        for (role, session) in &sessions {
            let mut headers = vec![("authorization", session.as_bytes())];
            if *role == "operator" && !operation.is_operator_only() {
                headers.push(("yunling-account", ACCOUNT.as_bytes()));
            }
            let actual = outcome_with(&world, &operation, &path(&operation), &headers).await;
            // Operations on the user's own secrets refuse the example's password.
            let is_signed_out = actual == "unauthenticated" && !operation.is_user_only();
            if is_signed_out || (actual != "forbidden") != allowed_roles.contains(role) {
                mismatches.push(format!("{id} as {role}: {actual}"));
            }
        }
    }
    mismatches.extend(table.keys().map(|id| format!("{id} is not an operation")));
    assert!(mismatches.is_empty(), "permissions differ from roles.txt:\n{}", mismatches.join("\n"));
}
