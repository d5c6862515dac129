#![expect(clippy::unwrap_used, reason = "tests")]
use serde_json::json;

use super::*;

fn read_in(dir: &Path, text: &str) -> Result<DocumentFile, FileErrors> {
    let env = |name: &str| (name == "TOKEN").then(|| "fedcba9876543210fedcba9876543210".to_owned());
    read("conf/tenant.yaml", text, dir, &env)
}

fn docs(file: &DocumentFile) -> Vec<serde_json::Value> {
    let summaries = file.resources.iter().map(|resource| {
        let secrets: Vec<&str> = resource.secrets.iter().map(|(name, _)| name.as_str()).collect();
        json!([resource.kind, resource.account, resource.key, resource.doc, secrets])
    });
    summaries.collect()
}

#[test]
fn splits_a_tenant_file_into_resources() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("prompt1.wav"), crate::testing::fakes::tone_wav()).unwrap();
    let file = read_in(dir.path(), crate::testing::fakes::TENANT).unwrap();
    assert_eq!(file.set, "tenant.yaml");
    insta::assert_json_snapshot!(docs(&file));
    let caller_id =
        file.resources.iter().find(|resource| resource.kind == ResourceKind::CallerId).unwrap();
    assert_eq!(caller_id.origin.to_string(), "conf/tenant.yaml:12:9 accounts[0].caller_ids[0]");
    let round_tripped = DocumentFile::from_wire(file.to_wire()).unwrap();
    assert_eq!(docs(&round_tripped), docs(&file));
    assert_eq!(
        round_tripped.resources.iter().filter(|resource| resource.blob.is_some()).count(),
        2
    );
    let mut forged = file.to_wire();
    forged["resources"][0]["doc"]["uri"] = json!("nowhere");
    assert!(
        DocumentFile::from_wire(forged).unwrap_err().to_string().starts_with("trunk carrier-a: ")
    );
}

#[test]
fn secrets_are_read_from_files_and_the_environment() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("token"), "0123456789abcdef0123456789abcdef\n").unwrap();
    let text = "set: north\naccounts: [{ sid: a, token_file: token }, { sid: b, token_env: TOKEN }, { sid: c }]\n";
    let file = read_in(dir.path(), text).unwrap();
    assert_eq!(file.set, "north");
    let tokens: Vec<_> = file
        .resources
        .iter()
        .map(|resource| resource.secrets.first().map(|(_, secret)| secret.expose()))
        .collect();
    assert_eq!(
        tokens,
        [Some("0123456789abcdef0123456789abcdef"), Some("fedcba9876543210fedcba9876543210"), None]
    );
}

#[test]
fn errors_name_location_field_and_expectation() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("empty"), "\n").unwrap();
    let texts = [
        "accounts:\n  - sid: a\n    caller_ids:\n      - number: \"0108000100\"\n",
        "accounts:\n  - sid: a\n    caller_ids:\n      - number: 110\n",
        "accounts:\n  - sid: a b\n",
        "accounts:\n  - name: nobody\n",
        "accounts:\n  - sid: a\n    tokn: x\n",
        "accounts:\n  - sid: a\n    token: short\n",
        "accounts:\n  - sid: a\n    token_file: nowhere\n",
        "accounts:\n  - sid: a\n    token_file: empty\n",
        "accounts:\n  - sid: a\n    token_env: NOWHERE\n",
        "accounts:\n  - sid: a\n    token: 0123456789abcdef\n    token_env: TOKEN\n",
        "accounts:\n  - sid: a\n    zone: Asia/Peking\n",
        "accounts:\n  - sid: a\n    status: gone\n",
        "accounts:\n  - sid: a\n    limits: { max_calls: 0 }\n",
        "accounts:\n  - sid: a\n    users: [{ email: nobody, role: admin }]\n",
        "accounts:\n  - sid: a\n    users: [{ email: a@b, role: king }]\n",
        "accounts:\n  - sid: a\n    users: [{ email: a@b, role: admin, password: x }]\n",
        "accounts:\n  - sid: a\n  - sid: a\n",
        "accounts:\n  - sid: a\n    applications: [{ sid: x, notice_url: ftp://x }]\n",
        "accounts:\n  - sid: a\n    applications: [{ sid: x, webhook_secret: whsec_x }]\n",
        "accounts:\n  - sid: a\n    applications: [{ sid: x, destinations: [emergency] }]\n",
        "accounts:\n  - sid: a\n    applications:\n      - sid: x\n        media: [{ name: a/b, file: x }]\n",
        "accounts:\n  - sid: a\n    applications:\n      - sid: x\n        media: [{ name: a, file: nowhere.wav }]\n",
        "accounts:\n  - sid: a\n    caller_ids: [{ number: \"13800100001\", trunk: t, trunks: [u] }]\n",
        "trunks:\n  - { name: t, uri: \"sip:u@x\" }\n",
        "trunks:\n  - { name: t, uri: \"sip:x\", number_format: local }\n",
        "trunks:\n  - { name: t, uri: \"sip:x\", number_format: { prefix: \"x\" } }\n",
        "trunks:\n  - { name: t, uri: \"sip:x\", home_area: \"10\" }\n",
        "trunks:\n  - { name: t, uri: \"sip:x\", password: p }\n",
        "trunks:\n  - { name: t, uri: \"sip:x\", register: true }\n",
        "trunks:\n  - { name: t, uri: \"sip:x\", codecs: [] }\n",
        "trunks: nothing\n",
        "trunks: [\n",
    ];
    let dir_name = dir.path().display().to_string();
    let messages: Vec<String> = texts
        .iter()
        .map(|text| read_in(dir.path(), text).unwrap_err().to_string().replace(&dir_name, "FOLDER"))
        .collect();
    insta::assert_snapshot!(messages.join("\n"));
}

/// The smallest certificate that passes document validation.
const PEM: &str = "-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n";

#[test]
fn all_trunk_fields_are_preserved() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("ca.pem"), PEM).unwrap();
    let text = r#"
trunks:
  - name: t
    uri: sips:carrier.example
    tls: { ca_file: ca.pem }
    from_domain: sip.example.com
    session_timer: { interval_s: 600, refresher: us }
    reliable: required
    register: true
    register_user: "01080001000"
    register_expires_s: 600
    probe_s: 0
  - { name: pinned, uri: "sip:x;transport=tls", tls: { fingerprint: FINGERPRINT }, session_timer: off }
routes:
  - { prefix: 0086139, trunks: [t, pinned] }
  - { prefix: "010", trunks: [t] }
"#;
    let file = read_in(dir.path(), &text.replace("FINGERPRINT", &"ab".repeat(32))).unwrap();
    let docs: Vec<_> =
        file.resources.iter().map(|resource| (&*resource.key, &resource.doc)).collect();
    assert_eq!(
        serde_json::to_value(docs[0].1).unwrap(),
        json!({
            "name": "t", "uri": "sip:carrier.example;transport=tls", "tls": { "ca": PEM },
            "from_domain": "sip.example.com", "reliable": "required", "register": true,
            "session_timer": { "interval_s": 600, "min_s": 90, "refresher": "us" },
            "register_user": "01080001000", "register_expires_s": 600, "probe_s": 0,
        })
    );
    assert_eq!(docs[1].1["session_timer"], "off");
    assert_eq!(docs[1].1["tls"], json!({ "fingerprint": "ab".repeat(32) }));
    assert_eq!((docs[2].0, &docs[2].1["prefix"]), ("+86139", &json!("+86139")));
    assert_eq!((docs[3].0, &docs[3].1["trunks"]), ("+8610", &json!(["t"])));
    let round_tripped = DocumentFile::from_wire(file.to_wire()).unwrap();
    assert_eq!(self::docs(&round_tripped), self::docs(&file));
}

#[test]
fn reports_invalid_trunks_and_routes() {
    let dir = tempfile::tempdir().unwrap();
    std::fs::write(dir.path().join("no.pem"), "nothing").unwrap();
    // (trunk fields, invalid field, expected message)
    let trunks = [
        ("register_user: x", "register_user", "requires register: true"),
        ("register_expires_s: 600", "register_expires_s", "requires register: true"),
        ("register: true, register_user: a@b", "register_user", "without @"),
        (
            "register: true, username: u, register_expires_s: 59",
            "register_expires_s",
            "60 to 86400",
        ),
        ("probe_s: 3601", "probe_s", "0 to 3600"),
        ("tls: { fingerprint: ab }", "tls.fingerprint", "64 hex digits"),
        ("tls: { ca_file: no.pem }", "tls.ca", "expected certificates in PEM"),
        ("tls: { ca_file: nowhere }", "tls.ca_file", "cannot be read"),
        ("tls: { ca_env: TOKEN }", "tls.ca", "expected certificates in PEM"),
        ("tls: {}", "tls", "transport=tls or sips:"),
        ("from_domain: \"a b\"", "from_domain", "expected a host name"),
        ("session_timer: { min_s: 30 }", "session_timer", "min_s: expected 90"),
        ("session_timer: on", "session_timer", "expected off or"),
        ("reliable: maybe", "reliable", "unknown variant"),
    ];
    for (fields, field, expected) in trunks {
        let text = format!("trunks:\n  - {{ name: t, uri: \"sip:x\", {fields} }}\n");
        let message = read_in(dir.path(), &text).unwrap_err().to_string();
        assert!(message.contains(expected), "{fields}: {message}");
        assert!(
            message.starts_with("conf/tenant.yaml:2:")
                && message.contains(&format!("trunks[0].{field}")),
            "{fields}: {message}"
        );
    }
    let routes = [
        ("{ prefix: 1, trunks: [t] }", "routes[0].prefix", "several kinds"),
        ("{ prefix: \"139\", trunks: [] }", "routes[0].trunks", "at least one trunk"),
        ("{ prefix: \"139\", trunks: [t, t] }", "routes[0].trunks", "twice"),
        (
            "{ prefix: \"139\", trunks: [t] }, { prefix: \"+86139\", trunks: [t] }",
            "routes[1].prefix",
            "already",
        ),
    ];
    for (route, field, expected) in routes {
        let message = read_in(dir.path(), &format!("routes: [{route}]\n")).unwrap_err().to_string();
        assert!(message.contains(field) && message.contains(expected), "{route}: {message}");
    }
}

#[test]
fn reports_all_errors_in_a_file_together() {
    let text = "trunks: [{ name: t, uri: \"sip:x\", password: p }]\naccounts: [{ sid: a, token: x }, { sid: a }]\n";
    let errors = read_in(Path::new("."), text).unwrap_err();
    assert_eq!(errors.iter().count(), 3, "{errors}");
}

#[test]
fn existing_media_is_referenced_by_hash() {
    let dir = tempfile::tempdir().unwrap();
    let hash = format!("sha256: {}", "ab".repeat(32));
    for (application, media, expected) in [
        ("sid: x, existing: true", &*hash, "[x/m]"),
        ("sid: x", &hash, "[x,x/m]"),
        ("sid: x, existing: true, name: n", &hash, "the application is not changed"),
        ("sid: x", "sha256: abab", "expected 64 hex digits"),
        ("sid: x", "normalise: false", "expected a file, or the sha256"),
    ] {
        let text = format!(
            "accounts:\n  - sid: a\n    existing: true\n    applications:\n      - {{ {application}, media: [{{ name: m, {media} }}] }}\n"
        );
        let message = match read_in(dir.path(), &text) {
            Ok(file) => {
                let keys: Vec<_> =
                    file.resources.iter().map(|resource| resource.key.as_str()).collect();
                format!("[{}]", keys.join(","))
            }
            Err(errors) => errors.to_string(),
        };
        assert!(message.contains(expected), "{text}{message}");
    }
}
