//! Fuzz and error message tests for parsing back-end replies and agent operations.

use serde_json::{Map, Value};
use yunling_fuzz::{Limits, Target};

use super::ivr::Reply;
use super::operation::{BadParam, CallControl, Operation, Params, StatusChange};

fn target<'a>(name: &'a str, seeds: &[&str]) -> Target<'a> {
    Target {
        name,
        cargo_args: "test -p yunling-domain --lib fuzzing",
        seeds: seeds.iter().map(|seed| seed.as_bytes().to_vec()).collect(),
        dictionary: &[
            "\\u0000", "\\ud800", "1e400", "null", "[]", "{}", "\"\"", "+86", "云", "\u{feff}",
        ],
        max_len: 8_192,
        limits: Limits { cpu_ms: 500, fixed_bytes: 1 << 20, bytes_per_byte: 512 },
    }
}

/// Parses `name {params}`.
fn parse_operation(text: &str) -> Result<Operation, BadParam> {
    let (name, params) = text.split_once(' ').unwrap_or((text, ""));
    let params: Map<String, Value> = serde_json::from_str(params).unwrap_or_default();
    Operation::parse(name, Params(&params))
}

#[test]
fn any_reply_is_parsed_or_rejected() {
    let seeds = [
        r#"{"next":"vip","keep":{"name":"云","level":3,"known":true}}"#,
        r#"{"to":{"number":"+8613800100001","queue":"","agent":null}}"#,
    ];
    target("ivr_reply", &seeds).run(|input| match Reply::parse(input) {
        Ok(Reply { next, to, keep }) => {
            assert!(keep.len() <= 64);
            assert!(
                keep.keys()
                    .chain(keep.values())
                    .all(|text| text.len() <= 256 && !text.contains('\0'))
            );
            Ok((next.is_some(), to.is_some(), keep.len()))
        }
        Err(message) => {
            assert!((1..1_024).contains(&message.len()), "{message}");
            Err(message.len())
        }
    });
}

#[test]
fn any_operation_is_parsed_or_rejected() {
    let seeds = [
        "holdCall",
        r#"login {"phoneType":3,"workStatus":"2"}"#,
        r#"pause {"pauseCause":"午休","description":""}"#,
        r#"callOut {"userNumber":13800100001,"userData":"x"}"#,
        r#"transfer {"number":"010-80001001","queue":"","flow":null}"#,
        r#"consult {"agentNo":1001}"#,
        r#"whisper {"agentNo":"1001"}"#,
        r#"sendDtmf {"digits":"1*#"}"#,
        r#"disposition {"disposition":"solved"}"#,
    ];
    target("agent_operation", &seeds).run(|input| {
        match parse_operation(&String::from_utf8_lossy(input)) {
            Ok(parsed) => {
                match &parsed {
                    Operation::Call(CallControl::SendDtmf(digits)) => assert!(
                        digits.len() <= 32
                            && digits.chars().all(|key| "0123456789*#".contains(key))
                    ),
                    Operation::Status(StatusChange::Pause(cause)) => {
                        assert!(cause.chars().count() <= 64)
                    }
                    _ => {}
                }
                let copy = serde_json::to_value(&parsed).and_then(serde_json::from_value);
                assert_eq!(copy.ok().as_ref(), Some(&parsed));
                Ok(std::mem::discriminant(&parsed))
            }
            Err(BadParam { field, problem }) => {
                assert!(!field.is_empty() && (1..1_024).contains(&problem.len()), "{problem}");
                Err((field, problem.len()))
            }
        }
    });
}

#[test]
fn empty_values_in_a_reply_mean_absent() {
    for body in ["", "\u{feff}{}\n", r#"{"next":null,"to":"","keep":[]}"#] {
        assert_eq!(Reply::parse(body.as_bytes()), Ok(Reply::default()), "{body}");
    }
}

#[test]
fn errors_name_the_field_and_the_cause() {
    for (body, message) in [
        (r#"{"keep":{"id":[1]}}"#, "keep.id: expected a string"),
        (r#"{"keep":{"\u0000":1}}"#, "keep: a name must not contain NUL"),
        (r#"{"to":"sales"}"#, "to: expected an object"),
    ] {
        assert_eq!(Reply::parse(body.as_bytes()), Err(message.to_owned()));
    }
    for (text, message) in [
        ("dance", "op: unknown operation"),
        ("callOut", "userNumber: is required"),
        (r#"login {"phoneType":4}"#, "phoneType: expected one of 1, 2, 3"),
        (r#"consult {"queue":"q"}"#, "agentNo: expected agentNo or number"),
        (r#"sendDtmf {"digits":"A"}"#, "digits: expected only 0-9, * and #"),
    ] {
        assert_eq!(
            parse_operation(text).map_err(|error| error.to_string()),
            Err(message.to_owned())
        );
    }
}
