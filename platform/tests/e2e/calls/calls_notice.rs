//! Voice notices over real SIP and RTP, from the request to the signed callback: each kind of
//! callee, each DTMF method, and failover.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::collections::{BTreeMap, BTreeSet};
use std::net::UdpSocket;
use std::time::{Duration, Instant};

use chrono::{DateTime, NaiveDateTime, TimeDelta};
use serde_json::{Value, json};

use crate::support::clients::api::AcceptedNotice;
use crate::support::customer::{Callback, Verify as _};
use crate::support::ports::Ports;
use crate::support::tenant::{APPID, carrier_caller_id};
use crate::support::world::{World, WorldConfig};

/// The fields of a notice's callback, which are all always present (docs/spec/interface-zh.txt).
const FIELDS: [&str; 13] = [
    "requestid",
    "callid",
    "appid",
    "to",
    "starttime",
    "ringtime",
    "answertime",
    "endtime",
    "duration",
    "result",
    "reason",
    "userdata",
    "inputkey",
];

/// How long the last SIP messages may lag behind the callback.
const SIP_SETTLE_TIMEOUT: Duration = Duration::from_secs(10);

/// Carrier options. Each carrier has its own caller ID.
const CARRIERS: &[&[&str]] = &[
    &[],
    &[],
    &["--keys", "info"],
    &["--keys", "inband", "--no-telephone-event"],
    // Presses keys during the first content, long before they are accepted.
    &["--press-after-ms", "300"],
];
const DEFAULT_CARRIER: usize = 0;
const SECOND_CARRIER: usize = 1;
const INFO_CARRIER: usize = 2;
const IN_BAND_CARRIER: usize = 3;
const EARLY_KEYS_CARRIER: usize = 4;

/// Caller IDs with more than one trunk, or with an unusual one.
const UNRESPONSIVE_FIRST: &str = "01080001201";
const CLOSED_FIRST: &str = "01080001202";
const OVER_TCP: &str = "01080001203";
const TWO_CARRIERS: &str = "01080001204";

/// The expected outcome of a call.
#[derive(Debug, Clone, Copy)]
enum Expected {
    /// `result` 0, with this `inputkey`.
    Answered { key: &'static str },
    /// `result` 1: `reason`, `callCause`, `sipCode`, and whether it rang.
    Failed { reason: &'static str, cause: &'static str, sip: &'static str, rang: bool },
}

const ANSWERED: Expected = Expected::Answered { key: "" };

const fn confirmed(key: &'static str) -> Expected {
    Expected::Answered { key }
}

const fn failed(sip: &'static str, rang: bool) -> Expected {
    Expected::Failed { reason: "2", cause: "failed", sip, rang }
}

/// One test call.
struct Case {
    name: &'static str,
    from: String,
    /// The number's last two digits, which select the handset's behaviour.
    digits: &'static str,
    /// Extra request fields.
    fields: Value,
    expected: Expected,
    /// Expected INVITEs as (carrier, count). Unlisted carriers get none.
    invites: &'static [(usize, usize)],
    /// Events expected at the last of those carriers, in order.
    events: &'static [&'static str],
}

impl Case {
    /// Returns the number to call, which is unique to the case.
    fn to(&self, index: usize) -> String {
        format!("1380001{index:02}{}", self.digits)
    }

    /// Returns the carrier that finally gets the call.
    fn carrier(&self) -> usize {
        self.invites.last().expect("a case has a carrier").0
    }
}

fn cases() -> Vec<Case> {
    let case = |name, digits, fields, expected, events| Case {
        name,
        from: carrier_caller_id(DEFAULT_CARRIER),
        digits,
        fields,
        expected,
        invites: &[(DEFAULT_CARRIER, 1)],
        events,
    };
    let via = |case: Case, from: &str, invites| Case { from: from.to_owned(), invites, ..case };
    let keys = |finish: &str, repeat: &str| json!({ "finishkey": finish, "repeatkey": repeat, "finishvoice": "prompt3.wav" });
    let none = || json!({});
    // The early key must arrive before the last content, even if the carrier stalls.
    let mut contents = vec![json!({ "type": "voice", "content": "prompt1.wav" }); 4];
    contents.push(json!({ "type": "digits", "content": "12" }));
    let mut long_notice = keys("1", "");
    long_notice["contents"] = contents.into();
    let played_events: &[&str] =
        &["invite", "ringing", "answered", "acked", "bye_received", "ended"];
    let key_events: &[&str] = &["answered", "key", "bye_received", "ended"];
    let refused_events: &[&str] = &["invite", "refused", "ended"];
    vec![
        case("00 listens", "00", none(), ANSWERED, played_events),
        case("any other number answers and presses no key", "55", none(), ANSWERED, played_events),
        case("one play", "00", json!({ "times": 1 }), ANSWERED, played_events),
        case("01 confirms by RFC 4733", "01", keys("1", ""), confirmed("1"), key_events),
        via(
            case("01 confirms by INFO", "01", keys("1", ""), confirmed("1"), key_events),
            &carrier_caller_id(INFO_CARRIER),
            &[(INFO_CARRIER, 1)],
        ),
        via(
            case("01 confirms in-band", "01", keys("1", ""), confirmed("1"), key_events),
            &carrier_caller_id(IN_BAND_CARRIER),
            &[(IN_BAND_CARRIER, 1)],
        ),
        case("02 asks for a replay", "02", keys("1", "2"), ANSWERED, key_events),
        case(
            "03 asks for a replay, then confirms",
            "03",
            keys("1", "2"),
            confirmed("1"),
            &["answered", "key", "key", "bye_received", "ended"],
        ),
        case("any key confirms", "02", keys("any", ""), confirmed("2"), key_events),
        case("confirming wins over a replay", "01", keys("any", "any"), confirmed("1"), key_events),
        case("a key that matches neither is ignored", "01", keys("5", "6"), ANSWERED, key_events),
        case("a repeat key alone is no confirmation", "02", keys("", "2"), ANSWERED, key_events),
        via(
            case(
                "a key before the last content is ignored",
                "01",
                long_notice,
                ANSWERED,
                key_events,
            ),
            &carrier_caller_id(EARLY_KEYS_CARRIER),
            &[(EARLY_KEYS_CARRIER, 1)],
        ),
        via(
            case("an unsolicited key", "01", none(), ANSWERED, key_events),
            &carrier_caller_id(EARLY_KEYS_CARRIER),
            &[(EARLY_KEYS_CARRIER, 1)],
        ),
        case("10 is busy", "10", none(), failed("486", false), refused_events),
        case(
            "11 rings and never answers",
            "11",
            none(),
            Expected::Failed { reason: "1", cause: "time-out", sip: "487", rang: true },
            &["invite", "ringing", "cancel", "refused", "acked"],
        ),
        case(
            "12 rejects after ringing",
            "12",
            none(),
            failed("603", true),
            &["invite", "ringing", "refused", "acked"],
        ),
        case("13 is unknown", "13", none(), failed("404", false), refused_events),
        case("14 is a carrier failure", "14", none(), failed("503", false), refused_events),
        case("15 plays early media, then answers", "15", none(), ANSWERED, played_events),
        case(
            "16 hangs up in mid-prompt",
            "16",
            none(),
            ANSWERED,
            &["answered", "bye_sent", "ended", "bye_answered"],
        ),
        case("17 is a machine", "17", json!({ "times": 1 }), ANSWERED, played_events),
        case("18 answers late", "18", json!({ "times": 1 }), ANSWERED, played_events),
        case("19 never replies", "19", none(), failed("", false), &["invite"]),
        case("20 loses packets", "20", json!({ "times": 1 }), ANSWERED, played_events),
        via(
            case("an unresponsive trunk is failed over", "00", none(), ANSWERED, played_events),
            UNRESPONSIVE_FIRST,
            &[(DEFAULT_CARRIER, 1)],
        ),
        via(
            case("an unreachable trunk is failed over", "00", none(), ANSWERED, played_events),
            CLOSED_FIRST,
            &[(DEFAULT_CARRIER, 1)],
        ),
        via(
            case("SIP over TCP", "01", keys("1", ""), confirmed("1"), key_events),
            OVER_TCP,
            &[(DEFAULT_CARRIER, 1)],
        ),
        via(
            case("503 is failed over", "14", none(), failed("503", false), refused_events),
            TWO_CARRIERS,
            &[(DEFAULT_CARRIER, 1), (SECOND_CARRIER, 1)],
        ),
        via(
            case("486 is not failed over", "10", none(), failed("486", false), refused_events),
            TWO_CARRIERS,
            &[(SECOND_CARRIER, 0), (DEFAULT_CARRIER, 1)],
        ),
        via(
            case("no failover after ringing", "12", none(), failed("603", true), &["refused"]),
            TWO_CARRIERS,
            &[(SECOND_CARRIER, 0), (DEFAULT_CARRIER, 1)],
        ),
    ]
}

/// Adds the unusual trunks and their caller IDs to the tenant's document. `unresponsive_port` is
/// the port of a socket that is never read, and `closed_port` is a port with no listener.
fn add_special_trunks(document: &mut Value, unresponsive_port: u16, closed_port: u16) {
    let default_uri = document["trunks"][DEFAULT_CARRIER]["uri"].as_str().unwrap().to_owned();
    let trunks = document["trunks"].as_array_mut().unwrap();
    for trunk in trunks.iter_mut() {
        // All cases start at once, and a rate limit would send them to the next trunk.
        trunk.as_object_mut().unwrap().remove("max_cps");
    }
    for (name, uri) in [
        ("unresponsive", format!("sip:127.0.0.1:{unresponsive_port};transport=udp")),
        ("closed", format!("sip:127.0.0.1:{closed_port};transport=tcp")),
        ("over-tcp", default_uri.replace("=udp", "=tcp")),
    ] {
        trunks.push(json!({ "name": name, "uri": uri }));
    }
    let caller_ids = document["accounts"][0]["caller_ids"].as_array_mut().unwrap();
    for (number, trunks) in [
        (UNRESPONSIVE_FIRST, ["unresponsive", "carrier-a"].as_slice()),
        (CLOSED_FIRST, &["closed", "carrier-a"]),
        (OVER_TCP, &["over-tcp"]),
        (TWO_CARRIERS, &["carrier-a", "carrier-b"]),
    ] {
        caller_ids.push(json!({ "number": number, "trunks": trunks }));
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_kind_of_callee_has_its_result() {
    let (unresponsive, ports) = (UdpSocket::bind("127.0.0.1:0").unwrap(), Ports::claim());
    let (unresponsive_port, closed_port) =
        (unresponsive.local_addr().unwrap().port(), ports.nth(0));
    let tenant =
        |document: &mut Value| add_special_trunks(document, unresponsive_port, closed_port);
    // Longer than the 8 s that suffix 18 takes to answer.
    let settings = json!({ "calls": { "ring_ms": 12_000 } });
    let mut world =
        World::start(WorldConfig { settings, carriers: CARRIERS, tenant: Some(&tenant) }).await;

    let cases = cases();
    let all = cases.iter().enumerate().map(|(index, case)| run_case(&world, case, case.to(index)));
    let failures: Vec<String> =
        futures_util::future::join_all(all).await.into_iter().flatten().collect();
    assert!(failures.is_empty(), "{} faults:\n{}", failures.len(), failures.join("\n"));

    let refused = world.api.notice_refused("110", &json!({})).await;
    assert_eq!(refused.body["statusCode"], "-5", "{refused:?}");

    // Shutdown delivers any callbacks still in flight.
    assert!(world.node.terminate().await.success(), "the node exits successfully");
    let callbacks = world.customer.callbacks();
    let requests: BTreeSet<String> =
        callbacks.iter().map(|callback| callback.field("requestid")).collect();
    let events: BTreeSet<&str> = callbacks.iter().map(Callback::id).collect();
    let counts = (callbacks.len(), requests.len(), events.len());
    assert_eq!(counts, (cases.len(), cases.len(), cases.len()), "one callback for each call");
}

/// Places one call and returns every failed check.
async fn run_case(world: &World, case: &Case, to: String) -> Vec<String> {
    let mut fields = case.fields.clone();
    fields["from"] = case.from.clone().into();
    fields["userdata"] = case.name.into();
    let accepted = world.api.notice(&to, &fields).await;
    let callback = world.customer.wait_for_result(&accepted.request_id).await;
    let mut failures = Failures { name: case.name, messages: Vec::new() };
    check_envelope(&mut failures, &callback, &accepted, case, &to);
    check_result(&mut failures, &callback.json(), case.expected);
    check_record(&mut failures, &callback.json(), &world.api.call(&accepted.call_id).await, case);
    check_network(&mut failures, world, &callback.json(), case, &to).await;
    if !failures.messages.is_empty() {
        failures.messages.push(format!("    (its callback: {})", callback.json()));
    }
    failures.messages
}

/// Collects the failed checks of one case, to report them together.
struct Failures {
    name: &'static str,
    messages: Vec<String>,
}

impl Failures {
    fn check_eq<T: PartialEq + std::fmt::Debug>(&mut self, label: &str, actual: T, expected: T) {
        if actual != expected {
            self.messages
                .push(format!("{}: {label} is {actual:?}, expected {expected:?}", self.name));
        }
    }

    fn check(&mut self, condition: bool, label: impl FnOnce() -> String) {
        if !condition {
            self.messages.push(format!("{}: {}", self.name, label()));
        }
    }
}

/// Checks the callback's request line, signature and fields.
fn check_envelope(
    failures: &mut Failures,
    callback: &Callback,
    accepted: &AcceptedNotice,
    case: &Case,
    to: &str,
) {
    failures.check_eq("the request line", (&*callback.method, &*callback.path), ("POST", "/cdr"));
    failures.check_eq("its signature", callback.verify(), Ok(()));
    failures.check(callback.header("content-type").starts_with("application/json"), || {
        format!("its type is {:?}", callback.header("content-type"))
    });
    let body = callback.json();
    let fields: BTreeMap<&String, &Value> = body.as_object().unwrap().iter().collect();
    let names: BTreeSet<&str> = fields.keys().map(|name| name.as_str()).collect();
    failures.check_eq("the set of fields", names, BTreeSet::from(FIELDS));
    for (name, value) in fields {
        failures.check(value.is_string(), || format!("{name} is not a string: {value}"));
    }
    for (name, expected) in [
        ("requestid", &*accepted.request_id),
        ("callid", &accepted.call_id),
        ("appid", APPID),
        ("to", to),
        ("userdata", case.name),
    ] {
        failures.check_eq(name, &*callback.field(name), expected);
    }
}

/// Checks the result and its timestamps.
fn check_result(failures: &mut Failures, body: &Value, expected: Expected) {
    let text = |name: &str| body[name].as_str().unwrap_or_default();
    let (result, reason, key, rang) = match expected {
        Expected::Answered { key } => ("0", "", key, true),
        Expected::Failed { reason, rang, .. } => ("1", reason, "", rang),
    };
    failures.check_eq("result", text("result"), result);
    failures.check_eq("reason", text("reason"), reason);
    failures.check_eq("inputkey", text("inputkey"), key);
    failures.check_eq("whether ringtime is set", !text("ringtime").is_empty(), rang);
    failures.check_eq("whether answertime is set", !text("answertime").is_empty(), result == "0");
    let stamps = ["starttime", "ringtime", "answertime", "endtime"].map(|name| (name, text(name)));
    let present = || stamps.iter().filter(|(_, stamp)| !stamp.is_empty());
    for (name, stamp) in present() {
        let is_14_digits = stamp.len() == 14 && stamp.bytes().all(|byte| byte.is_ascii_digit());
        failures.check(is_14_digits, || format!("{name} is {stamp:?}, not 14 digits"));
    }
    let in_order = present().map(|(_, stamp)| stamp).is_sorted();
    failures.check(in_order, || format!("its timestamps are out of order: {stamps:?}"));
    let duration = match result {
        "0" => (parse_stamp(text("endtime")) - parse_stamp(text("answertime")))
            .num_seconds()
            .to_string(),
        _ => "0".to_owned(),
    };
    failures.check_eq("duration", text("duration"), &duration);
}

/// Checks that the CDR matches the callback and has the expected cause.
fn check_record(failures: &mut Failures, body: &Value, record: &Value, case: &Case) {
    for name in FIELDS.into_iter().filter(|name| *name != "userdata") {
        failures.check_eq(&format!("the record's {name}"), &record[name], &body[name]);
    }
    failures.check_eq("the record's state", record["state"].as_str(), Some("ended"));
    failures.check_eq("the record's from", record["from"].as_str(), Some(&*case.from));
    match case.expected {
        Expected::Answered { .. } => {
            failures.check_eq("callCause", record["callCause"].as_str(), Some("completed"));
        }
        Expected::Failed { cause, sip, .. } => {
            failures.check_eq("callCause", record["callCause"].as_str(), Some(cause));
            failures.check_eq("sipCode", record["sipCode"].as_str(), Some(sip));
        }
    }
}

/// Checks the events that the carriers saw.
async fn check_network(
    failures: &mut Failures,
    world: &World,
    body: &Value,
    case: &Case,
    to: &str,
) {
    for (index, carrier) in world.carriers.iter().enumerate() {
        let expected = case.invites.iter().find(|(carrier_index, _)| *carrier_index == index);
        let expected = expected.map_or(0, |(_, count)| *count);
        failures.check_eq(
            &format!("INVITEs at carrier {index}"),
            carrier.count(to, "invite"),
            expected,
        );
    }
    let carrier = &world.carriers[case.carrier()];
    // The callback may arrive before the last SIP response.
    let deadline = Instant::now() + SIP_SETTLE_TIMEOUT;
    while !contains_in_order(&carrier.event_kinds(to), case.events) && Instant::now() < deadline {
        tokio::time::sleep(crate::support::POLL_INTERVAL).await;
    }
    let event_kinds = carrier.event_kinds(to);
    failures.check(contains_in_order(&event_kinds, case.events), || {
        format!("the network saw {event_kinds:?}, expected {:?}", case.events)
    });
    let events = carrier.events_for(to);
    let event = |kind: &str| events.iter().find(|event| event["kind"] == kind);
    let Some(invite) = event("invite") else { return };
    for header in ["from", "identity"] {
        failures.check_eq(
            &format!("the INVITE's {header}"),
            invite[header].as_str(),
            Some(&*case.from),
        );
    }
    let started = parse_stamp(body["starttime"].as_str().unwrap());
    let invited = event_time(invite);
    // An unresponsive trunk times out after 4 s.
    let wait_s = if case.from == UNRESPONSIVE_FIRST { 4..=7 } else { 0..=2 };
    failures.check(wait_s.contains(&(invited - started).num_seconds()), || {
        format!("starttime is {started}, the INVITE came at {invited}")
    });
    if let Some(cancel) = event("cancel") {
        failures.check_eq("whether the CANCEL came in time", &cancel["in_time"], &json!(true));
    }
    if let (Some(answered), Some(ended)) = (event("answered"), event("ended")) {
        let duration: i64 = body["duration"].as_str().unwrap().parse().unwrap_or(-1);
        let connected_s = (event_time(ended) - event_time(answered)).num_seconds();
        failures.check((connected_s - 1..=connected_s + 2).contains(&duration), || {
            format!("duration is {duration}, the handset talked for {connected_s} s")
        });
    }
}

/// Returns whether `kinds` occur in `events` in this order.
fn contains_in_order(events: &[String], kinds: &[&str]) -> bool {
    let mut wanted = kinds.iter().peekable();
    for kind in events {
        wanted.next_if(|next| **next == kind);
    }
    wanted.peek().is_none()
}

/// Parses a timestamp in the public API's format.
fn parse_stamp(stamp: &str) -> NaiveDateTime {
    NaiveDateTime::parse_from_str(stamp, "%Y%m%d%H%M%S").unwrap_or_default()
}

/// Returns the time of a carrier event in the account's time zone (Asia/Shanghai).
fn event_time(event: &Value) -> NaiveDateTime {
    let utc = DateTime::from_timestamp_micros(event["at_us"].as_i64().unwrap()).unwrap();
    utc.naive_utc() + TimeDelta::hours(8)
}
