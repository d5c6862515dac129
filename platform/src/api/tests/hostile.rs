//! Hostile bodies and queries must never cause a 5xx, a response outside the API's format, or a
//! leak of internal details.

use poem::http::{Method, StatusCode, Uri};
use serde_json::{Value, json};
use yunling_fuzz::{Limits, Target};

use super::ctc;
use super::support::world::{
    ACCOUNT, HttpResponse, TOKEN, World, basic, notices_path, sample, sample_with,
};

const API_KEYS: &str = "/api/v1/api-keys";

async fn post(world: &World, path: &str, body: &[u8]) -> HttpResponse {
    let authorization = basic(ACCOUNT, TOKEN);
    let headers =
        [("authorization", authorization.as_bytes()), ("content-type", &b"application/json"[..])];
    world.send(Method::POST, path, &headers, body.to_vec()).await
}

fn nested(open: &str, close: &str, levels: usize) -> String {
    open.repeat(levels) + &close.repeat(levels)
}

#[tokio::test]
async fn pathological_bodies_are_rejected_with_the_right_error() {
    let world = World::open().await;
    let digits = "9".repeat(5_000);
    let deep_lists = [127, 129, 30_000].map(|levels| nested("[", "]", levels));
    let objects = nested("{\"a\":", "}", 129).replace("\"a\":}", "\"a\":1}");
    let bodies: [(&str, String); 7] = [
        ("129 lists", deep_lists[1].clone()),
        ("30,000 lists", deep_lists[2].clone()),
        ("129 objects", objects),
        ("a huge number", format!("{{\"to\": {digits}e{digits}}}")),
        ("half a surrogate", "{\"to\": \"\\ud800\"}".to_owned()),
        ("a raw NUL", "{\"to\": \"\0\"}".to_owned()),
        ("not a number", "{\"to\": NaN}".to_owned()),
    ];
    for (name, body) in bodies {
        let response = post(&world, &notices_path(), body.as_bytes()).await;
        assert_eq!(
            (response.status, response.envelope()[0]),
            (StatusCode::OK, "-2"),
            "{name}: {}",
            response.text
        );
        assert!(response.envelope()[3].contains("line 1 column"), "{name}: {}", response.text);
        let response = post(&world, API_KEYS, body.as_bytes()).await;
        assert_eq!(response.status, StatusCode::BAD_REQUEST, "{name}: {}", response.text);
        assert!(response.text.len() < 1_024, "{name}: {}", response.text);
    }
    let list: Value = serde_json::from_str(&nested("[", "]", 100)).unwrap();
    let long_text = "x".repeat(60_000);
    let fields = [
        (json!({ "to": list }), "-4"),
        (json!({ "contents": list }), "-4"),
        (json!({ "contents": [{ "type": "digits", "content": list }] }), "-4"),
        (json!({ "contents": nested("[", "]", 30_000) }), "-4"),
        (json!({ "to": "1\u{0}3800100001" }), "-4"),
        (json!({ "to": "13800100001\r\nX: y" }), "-4"),
        (json!({ "from": "\u{202e}01080001001" }), "-4"),
        (json!({ "appid": long_text }), "-3"),
        (json!({ "to": long_text }), "-4"),
        (json!({ "contents": [{ "type": "voice", "content": long_text }] }), "-4"),
        (json!({ "contents": [{ "type": "money", "content": 1e308 }] }), "-4"),
        (json!({ "contents": [{ "type": "digits", "content": "\u{1f600}" }] }), "-4"),
        (json!({ "times": 1e308 }), "-4"),
        (json!({ "times": u64::MAX }), "-4"),
        (json!({ "times": -1 }), "-4"),
        (json!({ "cdrUrl": format!("http://{}/", "a.".repeat(5_000)) }), "-4"),
    ];
    for (changes, status_code) in fields {
        let response = world.send_notice(&sample_with(&changes)).await;
        let excerpt: String = changes.to_string().chars().take(60).collect();
        assert_eq!(response.envelope()[0], status_code, "{excerpt}: {}", response.text);
        assert!(response.text.len() < 2_048, "{excerpt}: long input is not echoed in full");
    }
    assert_eq!(world.queued_calls().await, 0, "no invalid request queues a call");
}

/// The last duplicate key wins, as in the JSON libraries that customers use.
#[tokio::test]
async fn last_duplicate_json_key_wins() {
    let world = World::open().await;
    let mut body = sample().to_string();
    body.insert_str(1, "\"to\": \"110\", \"to\": \"\", ");
    let response = post(&world, &notices_path(), body.as_bytes()).await;
    assert_eq!(response.envelope()[0], "0", "{}", response.text);
}

/// The first byte of a fuzz input selects the endpoint.
const NOTICE: u8 = b'N';
const API_KEY: u8 = b'K';
const QUERY: u8 = b'Q';
const CLICK_TO_CALL: u8 = b'C';
const FORM: u8 = b'F';

fn seeds() -> Vec<Vec<u8>> {
    let seed = |kind: u8, text: &str| [&[kind][..], text.as_bytes()].concat();
    vec![
        seed(NOTICE, &sample().to_string()),
        seed(
            NOTICE,
            &sample_with(&json!({ "times": 3, "userdata": "\u{4e91}", "lang": "en" })).to_string(),
        ),
        seed(API_KEY, &json!({ "label": "x", "scopes": ["calls:read"] }).to_string()),
        seed(
            CLICK_TO_CALL,
            &ctc::sample_with(&json!({ "record": true, "maxDuration": 61 })).to_string(),
        ),
        seed(
            FORM,
            "action=click2call&caller=%2B8613800100001&callee=1&record=2&userData=%E4%BA%91",
        ),
        seed(QUERY, "calls?limit=10&state=ended&from=2026-01-01T00:00:00Z"),
        seed(QUERY, "deliveries?cursor=abc&limit=1"),
        seed(QUERY, "calls/CA10000202601011200000000000000001"),
    ]
}

#[test]
fn mutated_requests_get_well_formed_responses() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let world = runtime.block_on(World::open());
    let authorization = basic(ACCOUNT, TOKEN);
    let target = Target {
        name: "http_bodies",
        cargo_args: "test -p yunling --bins api::tests::hostile",
        seeds: seeds(),
        dictionary: &[
            "\\u0000",
            "\\ud800",
            "1e400",
            "-0",
            "null",
            "true",
            "{",
            "}",
            "[",
            "]",
            "\":",
            "[[",
            "%00",
            "%ff",
            "&limit=",
            "cursor=",
            "=",
            "contents",
            "digits",
            "money",
            "date",
            "action=",
            "cancelCall",
            "addCall",
            "%2B",
            "%E4",
            "\u{202e}",
        ],
        max_len: 8_192,
        limits: Limits { cpu_ms: 2_000, fixed_bytes: 16 << 20, bytes_per_byte: 1_024 },
    };
    target.run(|input| {
        let Some((kind, rest)) = input.split_first() else { return (0, String::new()) };
        let response = match *kind {
            API_KEY => runtime.block_on(post(&world, API_KEYS, rest)),
            QUERY => {
                let path = format!("/api/v1/{}", String::from_utf8_lossy(rest));
                if path.parse::<Uri>().is_err() {
                    return (0, String::new());
                }
                let read = world.request(Method::GET, &path, &authorization, Value::Null);
                runtime.block_on(read)
            }
            CLICK_TO_CALL => runtime.block_on(post(&world, &ctc::path(), rest)),
            FORM => {
                let headers = [
                    ("authorization", authorization.as_bytes()),
                    ("content-type", &b"application/x-www-form-urlencoded"[..]),
                ];
                let path = ctc::path();
                runtime.block_on(world.send(Method::POST, &path, &headers, rest.to_vec()))
            }
            _ => runtime.block_on(post(&world, &notices_path(), rest)),
        };
        assert!(!response.status.is_server_error(), "{}: {}", response.status, response.text);
        assert!(
            response.body.is_object() || response.status.is_success(),
            "{}: {}",
            response.status,
            response.text
        );
        assert!(response.text.len() < 64 * 1024, "{} bytes", response.text.len());
        for internal_term in ["panicked", "sqlx", "SqliteError", ".rs:"] {
            assert!(!response.text.contains(internal_term), "{}", response.text);
        }
        let code = match response.body.get("errorCode").or_else(|| response.body.get("code")) {
            Some(Value::String(code)) => code.clone(),
            _ => String::new(),
        };
        (response.status.as_u16(), code)
    });
}
