#![expect(clippy::unwrap_used, reason = "tests")]
use std::path::Path;

use serde_json::{Value, json};
use yunling_domain::Micros;

use super::*;
use crate::config::documents::read;
use crate::config::stored::{SealedSecret, StoredSecret};

const NO_FORCE: PlanOptions = PlanOptions { force: false, prune: false };
const FORCE: PlanOptions = PlanOptions { force: true, prune: false };
const PRUNE: PlanOptions = PlanOptions { force: false, prune: true };
const FORCE_PRUNE: PlanOptions = PlanOptions { force: true, prune: true };

fn file(text: &str) -> DocumentFile {
    let file = read("t.yaml", text, Path::new("."), &|_| None).unwrap();
    DocumentFile { set_given: true, ..file }
}

fn fingerprint_secret(secret: &PlainSecret) -> Fingerprint {
    Fingerprint::from_text(secret.expose())
}

fn plan_of(stored: &[StoredDoc], files: &[DocumentFile], options: PlanOptions) -> Plan {
    compute(7, stored, files, options, &fingerprint_secret)
}

/// Stores a plan's writes, with fake sealed secrets.
fn execute(stored: &mut Vec<StoredDoc>, plan: Plan) {
    for step in plan.steps {
        let index = stored.iter().position(|row| {
            (row.kind, row.account.as_str(), row.key.as_str())
                == (step.kind, step.account.as_str(), step.key.as_str())
        });
        match step.write {
            None => {}
            Some(Write::Delete) => drop(stored.remove(index.unwrap())),
            Some(Write::Put(put)) => {
                let Put { mut row, new_secrets, .. } = *put;
                for (name, secret) in new_secrets {
                    let fingerprint = secret
                        .as_ref()
                        .map_or_else(|| Fingerprint::from_text("minted"), fingerprint_secret);
                    row.secrets.insert(name, sealed(fingerprint));
                }
                match index {
                    Some(index) => stored[index] = row,
                    None => stored.push(row),
                }
            }
        }
    }
}

fn sealed(fingerprint: Fingerprint) -> StoredSecret {
    let sealed = serde_json::from_value(json!("k:x")).unwrap();
    StoredSecret::Sealed { active: vec![SealedSecret { sealed, fingerprint, since: Micros(0) }] }
}

fn applied(text: &str) -> Vec<StoredDoc> {
    let mut stored = Vec::new();
    execute(&mut stored, plan_of(&[], &[file(text)], NO_FORCE));
    stored
}

fn actions(plan: &Plan) -> Vec<(ResourceKind, Action)> {
    plan.steps.iter().map(|step| (step.kind, step.action)).collect()
}

fn set_field(stored: &mut [StoredDoc], key: &str, field: &str, value: Value) {
    let row = stored.iter_mut().find(|row| row.key == key).unwrap();
    row.fields.insert(field.to_owned(), value);
}

const TRUNK: &str =
    "trunks: [{ name: t, uri: \"sip:x\", max_calls: 5, username: u, password: one }]\n";

#[test]
fn unchanged_file_preserves_console_changes() {
    let mut stored = applied(TRUNK);
    assert!(plan_of(&stored, &[file(TRUNK)], NO_FORCE).is_empty());
    set_field(&mut stored, "t", "max_calls", json!(9));
    let plan = plan_of(&stored, &[file(TRUNK)], NO_FORCE);
    assert!(plan.is_empty(), "{plan}");
    assert!(!plan.has_open_conflicts());
}

#[test]
fn a_changed_field_is_applied_and_the_other_side_stays() {
    let mut stored = applied(TRUNK);
    set_field(&mut stored, "t", "max_cps", json!(3));
    let plan = plan_of(&stored, &[file(&TRUNK.replace("max_calls: 5", "max_calls: 6"))], NO_FORCE);
    assert_eq!(actions(&plan), [(ResourceKind::Trunk, Action::Change)]);
    execute(&mut stored, plan);
    assert_eq!(
        (&stored[0].fields["max_calls"], &stored[0].fields["max_cps"]),
        (&json!(6), &json!(3))
    );
}

#[test]
fn a_field_changed_on_both_sides_waits_for_force() {
    let mut stored = applied(TRUNK);
    set_field(&mut stored, "t", "max_calls", json!(9));
    let changed = [file(&TRUNK.replace("max_calls: 5", "max_calls: 6"))];
    let plan = plan_of(&stored, &changed, NO_FORCE);
    assert_eq!(actions(&plan), [(ResourceKind::Trunk, Action::Conflict)]);
    assert!(plan.has_open_conflicts() && plan.is_empty());
    insta::assert_snapshot!(plan.to_string());
    execute(&mut stored, plan);
    assert!(
        plan_of(&stored, &changed, NO_FORCE).has_open_conflicts(),
        "the conflict persists after apply"
    );
    let forced = plan_of(&stored, &changed, FORCE);
    assert!(!forced.has_open_conflicts());
    execute(&mut stored, forced);
    assert_eq!(stored[0].fields["max_calls"], json!(6));
    assert!(plan_of(&stored, &changed, NO_FORCE).is_empty());
}

#[test]
fn a_trunks_password_follows_the_file_until_it_is_changed_elsewhere() {
    let mut stored = applied(TRUNK);
    let changed = [file(&TRUNK.replace("password: one", "password: two"))];
    let plan = plan_of(&stored, &changed, NO_FORCE);
    assert_eq!(plan.steps[0].secrets[0].effect, SecretEffect::Set);
    stored[0].secrets.insert(SecretName::Password, sealed(Fingerprint::from_text("rotated")));
    let plan = plan_of(&stored, &changed, NO_FORCE);
    assert_eq!(plan.steps[0].secrets[0].effect, SecretEffect::Conflict);
    execute(&mut stored, plan);
    assert_eq!(stored[0].secrets[&SecretName::Password].fingerprint().unwrap().as_str(), "rotated");
    let forced = plan_of(&stored, &changed, FORCE);
    execute(&mut stored, forced);
    assert_eq!(stored[0].secrets[&SecretName::Password].fingerprint().unwrap().as_str(), "two");
}

#[test]
fn tokens_and_webhook_secrets_are_initial_values_only() {
    let text = "accounts: [{ sid: a, token: 0123456789abcdef, applications: [{ sid: x }] }]\n";
    let mut stored = applied(text);
    let fingerprints = |stored: &[StoredDoc]| -> Vec<String> {
        stored
            .iter()
            .flat_map(|row| row.secrets.values())
            .map(|s| s.fingerprint().unwrap().to_string())
            .collect()
    };
    assert_eq!(fingerprints(&stored), ["0123456789abcdef", "minted"]);
    let other = [file(&text.replace("0123456789abcdef", "fedcba9876543210"))];
    for options in [NO_FORCE, FORCE] {
        let plan = plan_of(&applied(text), &other, options);
        assert!(plan.steps[0].notes[0].contains("initial value only"), "{plan}");
        execute(&mut stored, plan);
        assert_eq!(fingerprints(&stored), ["0123456789abcdef", "minted"]);
    }
    assert!(
        plan_of(&stored, &other, NO_FORCE).steps[0].notes.is_empty(),
        "the note is shown only once"
    );
}

#[test]
fn resource_of_another_set_is_left_alone() {
    let stored = applied(TRUNK);
    let other = DocumentFile { set: "other.yaml".into(), ..file(&TRUNK.replace("5", "6")) };
    let plan = plan_of(&stored, std::slice::from_ref(&other), NO_FORCE);
    assert_eq!(actions(&plan), [(ResourceKind::Trunk, Action::Conflict)]);
    assert!(plan.is_empty());
    assert!(plan.steps[0].notes[0].contains("managed by t.yaml"));
    let forced = plan_of(&stored, &[other], FORCE);
    assert_eq!(actions(&forced), [(ResourceKind::Trunk, Action::Adopt)]);
}

#[test]
fn file_adopts_a_resource_created_in_the_console() {
    let mut stored = applied(TRUNK);
    (stored[0].owner, stored[0].applied) = (Owner::Console, None);
    let plan = plan_of(&stored, &[file(TRUNK)], NO_FORCE);
    assert_eq!(actions(&plan), [(ResourceKind::Trunk, Action::Adopt)]);
    assert!(plan.steps[0].changes.is_empty());
    execute(&mut stored, plan);
    assert!(plan_of(&stored, &[file(TRUNK)], NO_FORCE).is_empty());
}

#[test]
fn prune_deletes_only_the_sets_unmodified_resources() {
    let two = "trunks: [{ name: s, uri: \"sip:x\" }, { name: t, uri: \"sip:y\" }]\n";
    let mut stored = applied(two);
    let foreign =
        DocumentFile { set: "other".into(), ..file("trunks: [{ name: o, uri: \"sip:z\" }]\n") };
    execute(&mut stored, plan_of(&[], &[foreign], NO_FORCE));
    let one = [file("trunks: [{ name: s, uri: \"sip:x\" }]\n")];
    let unpruned = plan_of(&stored, &one, NO_FORCE);
    assert!(unpruned.is_empty(), "nothing is deleted without prune: {unpruned}");
    let plan = plan_of(&stored, &one, PRUNE);
    let gone: Vec<_> = plan
        .steps
        .iter()
        .filter(|step| step.action == Action::Delete)
        .map(|step| &step.key)
        .collect();
    assert_eq!(gone, ["t"]);
    set_field(&mut stored, "t", "max_calls", json!(1));
    let touched = plan_of(&stored, &one, PRUNE);
    assert_eq!(touched.count(Action::Delete), 0, "{touched}");
    assert_eq!(plan_of(&stored, &one, FORCE_PRUNE).count(Action::Delete), 1);
}

#[test]
fn prune_requires_an_explicit_set_name() {
    let stored = applied(TRUNK);
    for (text, problems) in [("trunks: []\n", 1), ("set: t.yaml\ntrunks: []\n", 0)] {
        let file = read("b/t.yaml", text, Path::new("."), &|_| None).unwrap();
        let plan = plan_of(&stored, std::slice::from_ref(&file), PRUNE);
        assert_eq!(plan.problems.len(), problems, "{plan}");
        for problem in &plan.problems {
            assert_eq!(problem.at, "t.yaml");
            assert!(problem.problem.starts_with("expected `set: NAME`"), "{}", problem.problem);
        }
        assert_eq!(
            plan_of(&stored, &[file], NO_FORCE).problems.len(),
            0,
            "`set` is optional without prune"
        );
    }
}

#[test]
fn dangling_reference_is_reported_with_its_location() {
    let tenant_yaml = "accounts: [{ sid: a, caller_ids: [{ number: \"13800100001\", trunk: t, applications: [x] }] }]\n";
    let plan = plan_of(&[], &[file(tenant_yaml)], NO_FORCE);
    let messages: Vec<String> =
        plan.problems.iter().map(|p| format!("{}: {}", p.at, p.problem)).collect();
    insta::assert_snapshot!(messages.join("\n"));
    let stored = applied(TRUNK);
    let without_applications = tenant_yaml.replace(", applications: [x]", "");
    assert!(
        plan_of(&stored, &[file(&without_applications)], NO_FORCE).problems.is_empty(),
        "a reference to a stored trunk is valid"
    );
    let caller_id_plan = plan_of(
        &stored,
        &[DocumentFile { set: "lines".into(), ..file(&without_applications) }],
        NO_FORCE,
    );
    let mut stored = stored;
    execute(&mut stored, caller_id_plan);
    let gone = plan_of(&stored, &[file("trunks: []\n")], PRUNE);
    assert_eq!(gone.problems.len(), 1, "a trunk used by a caller ID cannot be pruned: {gone}");
}

#[test]
fn one_resource_in_two_files_is_a_problem() {
    let other = DocumentFile { set: "other".into(), ..file(TRUNK) };
    let plan = plan_of(&[], &[file(TRUNK), other], NO_FORCE);
    assert!(plan.problems[0].problem.contains("is defined in two files"));
}

#[test]
fn prints_a_readable_plan() {
    let text = "trunks: [{ name: t, uri: \"sip:x\", username: u, password: one }]\n\
                accounts: [{ sid: a, name: Demo, token: 0123456789abcdef, applications: [{ sid: x }] }]\n";
    insta::assert_snapshot!(plan_of(&[], &[file(text)], NO_FORCE).to_string());
    let mut stored = applied(text);
    set_field(&mut stored, "a", "name", json!("Stage"));
    let changed = text
        .replace("name: Demo", "name: Show, zone: Asia/Tokyo")
        .replace("password: one", "password: two");
    let changed = changed.replace("applications: [{ sid: x }]", "applications: []");
    let plan = plan_of(&stored, &[file(&changed)], PRUNE);
    insta::assert_snapshot!(plan.to_string());
    insta::assert_json_snapshot!(plan);
}

fn problems_of(stored: &[StoredDoc], text: &str) -> Vec<String> {
    let plan = plan_of(stored, &[file(text)], NO_FORCE);
    plan.problems.into_iter().map(|problem| problem.problem).collect()
}

#[test]
fn a_sid_or_inbound_number_of_another_account_is_refused() {
    let account = |account: &str, sid: &str, number: &str| {
        format!(
            "accounts: [{{ sid: {account}, applications: [{{ sid: {sid} }}], \
             inbound_numbers: [{{ number: '{number}', application: {sid} }}] }}]"
        )
    };
    let mut stored = Vec::new();
    execute(&mut stored, plan_of(&[], &[file(&account("a", "x", "01080001001"))], NO_FORCE));
    assert!(problems_of(&stored, &account("b", "y", "01080001002")).is_empty());
    let duplicate = account("b", "x", "+86 10 8000 1001");
    assert_eq!(
        problems_of(&stored, &duplicate),
        [
            "sid \"x\" is used by another account",
            "number \"01080001001\" is used by another account"
        ]
    );

    // Duplicates that an earlier release stored do not keep a node from applying its files.
    execute(&mut stored, plan_of(&[], &[file(&duplicate)], NO_FORCE));
    assert!(problems_of(&stored, &duplicate).is_empty());
    assert_eq!(problems_of(&stored, &duplicate.replace("sid: x", "sid: x, name: new")).len(), 1);
}

#[test]
fn a_routing_loop_is_refused_unless_it_waits_for_input() {
    let again = "again: { transfer: { to: { flow: f } } }";
    let menu =
        "menu: { say: [{ type: digits, content: '1' }], keys: { '1': again }, otherwise: again }";
    let cases = [
        (format!("flows: [{{ name: f, start: again, steps: {{ {again} }} }}]"), Some("flow f (step again) → flow f")),
        (format!("flows: [{{ name: f, start: m, steps: {{ m: {{ {menu} }}, {again} }} }}]"), None),
        (
            "queues: [{ name: p, when_nobody: { queue: q } }, { name: q, when_nobody: { queue: p } }]".into(),
            Some("queue p → queue q → queue p"),
        ),
        (
            "inbound_numbers: [{ number: '01080001001', application: x, to: { number: '010-80001001' } }]".into(),
            Some("inbound_number 01080001001 → inbound_number 01080001001"),
        ),
    ];
    for (lists, path) in cases {
        let text = format!("accounts: [{{ sid: a, applications: [{{ sid: x }}], {lists} }}]");
        let expected = path.map(|path| format!("routing loop with no wait or input: {path}"));
        assert_eq!(problems_of(&[], &text).first(), expected.as_ref(), "{lists}");
    }
}

#[test]
fn a_mistake_blocks_a_new_or_changed_document_but_not_a_stored_one() {
    let text = include_str!("../../../fixtures/schedule-short-year.yaml");
    // `applied` ignores problems, as the release that stored the document saw none.
    let stored = applied(text);
    let is_refused =
        |plan: &Plan| plan.problems.iter().any(|found| found.problem.contains("four-digit year"));
    assert!(is_refused(&plan_of(&[], &[file(text)], NO_FORCE)));

    let unchanged = plan_of(&stored, &[file(text)], NO_FORCE);
    assert!(!is_refused(&unchanged));
    assert!(unchanged.to_string().contains("special_days[0].from: expected a four-digit year"));

    for (date, expected) in [("27-02-06", true), ("2027-02-05", false)] {
        let changed = file(&text.replace("27-02-05", date));
        assert_eq!(is_refused(&plan_of(&stored, &[changed], NO_FORCE)), expected, "{date}");
    }
}
