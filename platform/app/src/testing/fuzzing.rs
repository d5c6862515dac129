//! Fuzzes YAML files and JSON bodies: any input is parsed or rejected, with bounded cost and
//! message length.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::path::Path;

use yunling_domain::csv;
use yunling_fuzz::{Limits, Target};

use crate::config::documents;
use crate::config::settings::Settings;
use crate::outbound::notices::submit::NoticeRequest;

/// A parsed value tree is many times larger than its text.
const LIMITS: Limits = Limits { cpu_ms: 2_000, fixed_bytes: 8 << 20, bytes_per_byte: 1_024 };

const YAML_DICTIONARY: &[&str] = &[
    "set: ",
    "trunks:\n",
    "routes:\n",
    "accounts:\n",
    "  - ",
    "- {",
    "}",
    "[",
    "]",
    "&a ",
    "*a",
    "<<: *a",
    "!!binary ",
    "!tag ",
    "|\n",
    ">-\n",
    "\"",
    "'",
    "? ",
    "---\n",
    "...\n",
    "%YAML 1.1\n",
    "null",
    "~",
    "true",
    ".inf",
    "0x1F",
    "1_000",
    "2001-01-01",
    "{a: *a, b: *a}",
    "name: ",
    "uri: \"sip:",
    ";transport=tls\"",
    "max_calls: ",
    "number_format: ",
    "password: ",
    "sid: ",
    "token: ",
    "caller_ids: ",
    "applications: ",
    "media: ",
    "file: ",
    "users: ",
    "webhook_secret: \"whsec_",
    "token_env: X",
    "\u{4e91}",
    "\t",
    "\u{feff}",
    "node: ",
    "data_dir: ",
    "database: ",
    "http: ",
    "sip: ",
    "rtp: ",
    "ports: ",
    "listen: ",
    "calls: ",
];

const TENANT: &str = r#"
set: demo
trunks:
  - { name: carrier-a, uri: "sip:127.0.0.1:5070;transport=udp", max_calls: 500, max_cps: 50 }
  - { name: b, uri: "sip:b.example.com;transport=tls", username: u, password: p, number_format: {prefix: "9"} }
accounts:
  - sid: abcdefghijklmnopqrstuvwxyz012345
    token: "0123456789abcdef0123456789abcdef"
    name: &n Demo
    limits: { queue_max_len: 3 }
    caller_ids: [{ number: "01080001001", trunks: [carrier-a, b] }]
    applications:
      - { sid: "11111111111111111111111111111111", name: *n, notice_url: "http://127.0.0.1:9000/cdr" }
"#;

const NODE: &str = r#"
node: "10000"
data_dir: ./data
database: { url: "sqlite://./data/yunling.db" }
http: { listen: "127.0.0.1:8080", public_url: "http://127.0.0.1:8080" }
sip: { listen: ["udp:127.0.0.1:5060", "tcp:127.0.0.1:5060"] }
rtp: { address: "127.0.0.1", ports: "20000-29999" }
callbacks: { allow: ["127.0.0.0/8"] }
calls: { ring_ms: 60000, queue_max_wait: { notices_s: 30 } }
zone: Asia/Shanghai
"#;

/// Nested YAML aliases that expand a few hundred bytes into 10^9 values.
fn alias_bomb() -> String {
    let mut text = "a0: &a0 [x,x,x,x,x,x,x,x,x,x]\n".to_owned();
    for level in 1..9 {
        let previous = format!("*a{}", level - 1);
        text += &format!("a{level}: &a{level} [{}]\n", [previous.as_str(); 10].join(","));
    }
    text
}

#[test]
fn any_document_is_read_or_refused() {
    let folder = tempfile::tempdir().unwrap();
    let target = Target {
        name: "yaml_documents",
        cargo_args: "test -p yunling-app --lib fuzzing",
        seeds: vec![TENANT.into(), alias_bomb().into(), "[".repeat(2_000).into()],
        dictionary: YAML_DICTIONARY,
        max_len: 8_192,
        limits: LIMITS,
    };
    target.run(|input| {
        let text = String::from_utf8_lossy(input);
        match documents::read("tenant.yaml", &text, folder.path(), &|_| None) {
            Ok(document) => (true, document.resources.len()),
            Err(errors) => {
                let message = errors.to_string();
                assert!(message.contains("tenant.yaml"), "{message}");
                assert!(
                    message.len() < 16_384 + text.len() * 64,
                    "error message too long: {} bytes",
                    message.len()
                );
                (false, message.lines().count())
            }
        }
    });
}

#[test]
fn any_flow_scenario_is_run_or_refused() {
    let examples = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples/flows");
    let tenants = documents::load_without_secrets(&[examples.join("hotline.yaml")]).unwrap();
    let target = Target {
        name: "flow_scenarios",
        cargo_args: "test -p yunling-app --lib fuzzing",
        seeds: vec![std::fs::read(examples.join("scenarios.yaml")).unwrap(), alias_bomb().into()],
        dictionary: &[
            "{ keys: \"1#\" }, ",
            "{ timeout: true }, ",
            "{ fail: late }, ",
            "{ reply: {} }, ",
        ],
        max_len: 8_192,
        limits: LIMITS,
    };
    target.run(|input| {
        match crate::centre::ivr::scenarios::run_scenarios(
            "s.yaml",
            &String::from_utf8_lossy(input),
            &tenants,
        ) {
            Ok(outcomes) => {
                (true, outcomes.iter().filter(|outcome| outcome.failures.is_empty()).count())
            }
            Err(error) => {
                assert_eq!(error.file, "s.yaml");
                (false, error.path.len())
            }
        }
    });
}

#[test]
fn any_settings_are_read_or_refused() {
    let target = Target {
        name: "yaml_settings",
        cargo_args: "test -p yunling-app --lib fuzzing",
        seeds: vec![NODE.into(), alias_bomb().into()],
        dictionary: YAML_DICTIONARY,
        max_len: 8_192,
        limits: LIMITS,
    };
    target.run(|input| {
        let text = String::from_utf8_lossy(input);
        match Settings::from_text("yunling.yaml", &text, Path::new("/srv/yunling")) {
            Ok(settings) => (true, settings.sip.listen.len(), String::new()),
            Err(error) => {
                let message = error.to_string();
                assert!(message.contains("yunling.yaml"), "{message}");
                assert!(
                    message.len() < 4_096 + text.len() * 8,
                    "error message too long: {} bytes",
                    message.len()
                );
                (false, 0, message.chars().filter(char::is_ascii_alphabetic).take(24).collect())
            }
        }
    });
}

#[test]
fn any_body_is_an_object_or_refused() {
    let target = Target {
        name: "json_notice",
        cargo_args: "test -p yunling-app --lib fuzzing",
        seeds: vec![
            br#"{"appid":"1","from":"01080001001","to":"13800100001","contents":[{"type":"voice","content":"a.wav"},{"type":"digits","content":123,"lang":"en"}],"times":2,"finishkey":"1","userdata":"\u4e91"}"#.to_vec(),
            br#"{"contents":"[{\"type\":\"money\",\"content\":\"2.14\"}]"}"#.to_vec(),
            [b"[".repeat(5_000), b"{\"a\":".repeat(1_000)].concat(),
        ],
        dictionary: &["\\u0000", "\\ud800", "1e400", "-0", "null", "true", "{\"", "\":", "[[", "]", ",", "\\\"", "contents"],
        max_len: 65_536,
        limits: Limits { cpu_ms: 500, fixed_bytes: 1 << 20, bytes_per_byte: 256 },
    };
    target.run(|input| match NoticeRequest::from_body(input) {
        Ok(request) => (true, request.contents.is_some(), request.to.text().is_some()),
        Err(error) => {
            assert!(!error.detail.is_empty() && error.detail.len() < 512, "{error}");
            (false, false, false)
        }
    });
}

#[test]
fn any_list_is_read_or_reported() {
    let target = Target {
        name: "lists",
        cargo_args: "xtask test unit --filter any_list",
        seeds: vec!["手机号,备注\r\n138 0010 0001,\"a\nb\"\r\n=\"01080001001\"\t1.38E+10\n".into()],
        dictionary: &[
            "\"", "\"\"", ",", "\t", ";", "，", "\r", "\n", "sep=", "\u{feff}", "+86", "转",
        ],
        max_len: 4_096,
        limits: LIMITS,
    };
    target.run(|input| {
        let text = String::from_utf8_lossy(input);
        for row in csv::do_not_call::rows(&text) {
            assert!(!row.numbers.is_empty() || row.problem.is_some(), "{row:?}");
        }
        let errors = csv::Records::new(&text).filter(Result::is_err).count();
        (errors == 0, errors)
    });
}
