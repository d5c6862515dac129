//! Click-to-call SIP ladders with sipp, an independent user agent, as every party. Each party's
//! media socket has its own tone, so the tests also check which parties and prompts it hears.
//!
//! Long because a ladder is read as a whole.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::panic::AssertUnwindSafe;
use std::path::Path;
use std::time::{Duration, Instant};

use SippStep::{
    Bye, Cue, Glare, Info, Pause, ReceiveAck, ReceiveBye, ReceiveCancel, ReceiveInvite, Refuse,
    Reinvite, Respond, RespondWithSdp,
};
use futures_util::FutureExt as _;
use futures_util::future::join_all;
use serde_json::{Value, json};

use crate::support::audio::tone_prompts;
use crate::support::customer::{Callback, CustomerServer};
use crate::support::node::{Node, merge};
use crate::support::phones::handsets::{CALLEE_HZ, CALLER_HZ, THIRD_HZ};
use crate::support::phones::rtp_endpoint::RtpEndpoint;
use crate::support::phones::sipp::{Sipp, SippStep};
use crate::support::ports::Ports;
use crate::support::records::text;
use crate::support::{POLL_INTERVAL, TIMEOUT, tenant};

/// The ring timeout in this suite.
const RING_MS: u64 = 10_000;
/// The possible parties, each with its tone.
const PARTIES: [(&str, u16); 4] =
    [("caller", CALLER_HZ), ("callee", CALLEE_HZ), ("third", THIRD_HZ), ("fourth", 1_250)];
/// Timeout for a step. It allows for a busy machine, and for ringing and prompts that last seconds.
const STEP_TIMEOUT: Duration = Duration::from_secs(20);
/// A tone heard within this time counts as current.
const RECENT_US: i64 = 300_000;

/// One conversation: each party's ladder, and the expected CDR.
#[derive(Clone)]
struct Case {
    name: &'static str,
    /// In the order of [`PARTIES`]. An empty ladder means that the party is never called.
    ladders: [&'static [SippStep]; 4],
    /// Extra click2call fields.
    fields: Value,
    /// The script to run, as in the `steps` support module. A step is `cancel`, or a party and one
    /// of `cue` (its ladder continues), `joins`, `status STATUS` (a status callback arrives),
    /// `hears HZ` (now), `heard HZ` (at any time, for short tones), `misses HZ` (not now), `press
    /// KEY` and `gets KEY`.
    steps: &'static str,
    bye_type: &'static str,
    ended_by: &'static str,
    /// Each leg's cause and whether it has a `ringTime`, caller first.
    legs: &'static [(&'static str, bool)],
    /// All the tones that each party must have heard by the end. Not checked if empty.
    heard: &'static [&'static [u16]],
}

/// A phone that answers and finally receives a BYE.
const ANSWERS: &[SippStep] =
    &[ReceiveInvite, Respond(100), Respond(180), RespondWithSdp(200), ReceiveAck, ReceiveBye];
/// A phone that answers, and hangs up on cue.
const HANGS_UP: &[SippStep] =
    &[ReceiveInvite, Respond(180), RespondWithSdp(200), ReceiveAck, Cue, Bye];
/// A phone that answers on cue and finally receives a BYE.
const ANSWERS_ON_CUE: &[SippStep] =
    &[ReceiveInvite, Respond(180), Cue, RespondWithSdp(200), ReceiveAck, ReceiveBye];
const ANSWERS_AND_HANGS_UP_ON_CUE: &[SippStep] =
    &[ReceiveInvite, Respond(180), Cue, RespondWithSdp(200), ReceiveAck, Cue, Bye];
/// A phone that rings until it is cancelled.
const NEVER_ANSWERS: &[SippStep] = &[ReceiveInvite, Respond(180), ReceiveCancel];

/// A leg that rang and was answered.
const COMPLETED: (&str, bool) = ("completed", true);
/// Prefixes the steps that add a third party.
macro_rules! three {
    ($then:literal) => {
        concat!(
            "caller hears 850, third joins, third status ringing, caller hears 450, third cue, ",
            "caller hears 1050, callee hears 1050, third hears 650, third hears 850, ",
            $then
        )
    };
}

fn case(
    name: &'static str,
    caller: &'static [SippStep],
    callee: &'static [SippStep],
    (bye_type, ended_by): (&'static str, &'static str),
    legs: &'static [(&'static str, bool)],
) -> Case {
    let (steps, heard) = ("", [].as_slice());
    let ladders = [caller, callee, &[], &[]];
    Case { name, ladders, fields: json!({}), steps, bye_type, ended_by, legs, heard }
}

/// Returns the cases for each kind of response to the INVITE.
fn answer_cases() -> Vec<Case> {
    const CALLEE_HUNG_UP: (&str, &str) = ("4", "callee");
    const NOT_REACHED: (&str, &str) = ("2", "callee");
    vec![
        Case {
            steps: "caller hears 450, callee cue, caller hears 850, callee hears 650, callee cue",
            heard: &[&[450, CALLEE_HZ], &[CALLER_HZ]],
            ..case(
                "180 and an answer",
                ANSWERS,
                ANSWERS_AND_HANGS_UP_ON_CUE,
                CALLEE_HUNG_UP,
                &[COMPLETED, COMPLETED],
            )
        },
        Case {
            steps: "caller hears 850, callee cue, callee hears 650, callee cue",
            // Early media is passed through, with no local tone over it.
            heard: &[&[CALLEE_HZ], &[CALLER_HZ]],
            ..case(
                "183 with media",
                ANSWERS,
                &[
                    ReceiveInvite,
                    RespondWithSdp(183),
                    Cue,
                    RespondWithSdp(200),
                    ReceiveAck,
                    Cue,
                    Bye,
                ],
                CALLEE_HUNG_UP,
                &[COMPLETED, COMPLETED],
            )
        },
        case(
            "183 with media, then 180",
            ANSWERS,
            &[
                ReceiveInvite,
                RespondWithSdp(183),
                Pause(200),
                Respond(180),
                Pause(200),
                RespondWithSdp(200),
                ReceiveAck,
                Bye,
            ],
            CALLEE_HUNG_UP,
            &[COMPLETED, COMPLETED],
        ),
        case(
            "183 without media",
            ANSWERS,
            &[ReceiveInvite, Respond(183), Pause(200), RespondWithSdp(200), ReceiveAck, Bye],
            CALLEE_HUNG_UP,
            &[COMPLETED, COMPLETED],
        ),
        case(
            "a bare 200",
            ANSWERS,
            &[ReceiveInvite, RespondWithSdp(200), ReceiveAck, Pause(300), Bye],
            CALLEE_HUNG_UP,
            &[COMPLETED, ("completed", false)],
        ),
        Case {
            heard: &[&[450], &[]],
            ..case(
                "busy",
                ANSWERS,
                &[ReceiveInvite, Respond(486), ReceiveAck],
                NOT_REACHED,
                &[COMPLETED, ("failed", false)],
            )
        },
        case(
            "declined after ringing",
            ANSWERS,
            &[ReceiveInvite, Respond(180), Pause(300), Respond(603), ReceiveAck],
            NOT_REACHED,
            &[COMPLETED, ("failed", true)],
        ),
        case("no answer", ANSWERS, NEVER_ANSWERS, NOT_REACHED, &[COMPLETED, ("time-out", true)]),
        case(
            "the network reports no answer",
            ANSWERS,
            &[ReceiveInvite, Respond(180), Respond(480), ReceiveAck],
            NOT_REACHED,
            &[COMPLETED, ("no-answer", true)],
        ),
        case(
            "Q.850 reports no answer",
            ANSWERS,
            &[ReceiveInvite, Refuse(503, "Q.850;cause=19"), ReceiveAck],
            NOT_REACHED,
            &[COMPLETED, ("no-answer", false)],
        ),
        Case {
            fields: json!({
                "ringbackMode": "1",
                "ringbackVoice": tone_prompts::RINGBACK.name,
                "failVoice": tone_prompts::FAIL.name,
            }),
            steps: "caller hears 1850, callee cue, caller heard 2050",
            heard: &[&[1_850, 2_050], &[]],
            ..case(
                "ringbackMode 1: prompts replace the network's audio",
                ANSWERS,
                &[ReceiveInvite, RespondWithSdp(183), Cue, Respond(486), ReceiveAck],
                NOT_REACHED,
                &[COMPLETED, ("failed", true)],
            )
        },
        case(
            "the caller is busy",
            &[ReceiveInvite, Respond(486), ReceiveAck],
            &[],
            ("0", "caller"),
            &[("failed", false)],
        ),
        case(
            "the caller does not answer",
            NEVER_ANSWERS,
            &[],
            ("0", "caller"),
            &[("time-out", true)],
        ),
    ]
}

/// Returns the cases for each way and time of ending a conversation.
fn ending_cases() -> Vec<Case> {
    let with_greeting = || json!({ "greetVoice": tone_prompts::LONG_GREET.name });
    vec![
        Case {
            steps: "caller status ringing, cancel",
            ..case(
                "cancelled while the caller rings",
                NEVER_ANSWERS,
                &[],
                ("0", "api"),
                &[("failed", true)],
            )
        },
        Case {
            fields: with_greeting(),
            steps: "caller hears 1650, cancel",
            ..case("cancelled in the greeting", ANSWERS, &[], ("1", "api"), &[COMPLETED])
        },
        Case {
            steps: "callee status ringing, caller hears 450, caller cue",
            ..case(
                "the caller leaves while the callee rings",
                HANGS_UP,
                NEVER_ANSWERS,
                ("1", "caller"),
                &[COMPLETED, ("failed", true)],
            )
        },
        Case {
            steps: "callee status ringing, cancel",
            ..case(
                "cancelled while the callee rings",
                ANSWERS,
                NEVER_ANSWERS,
                ("1", "api"),
                &[COMPLETED, ("failed", true)],
            )
        },
        Case {
            fields: json!({ "calleeVoice": tone_prompts::LONG_TO_CALLEE.name }),
            steps: "callee hears 2450, cancel",
            ..case(
                "cancelled in a whisper prompt",
                ANSWERS,
                ANSWERS,
                ("3", "api"),
                &[COMPLETED, COMPLETED],
            )
        },
        Case {
            steps: "caller hears 850, callee hears 650, cancel, cancel",
            ..case(
                "cancelled while connected",
                ANSWERS,
                ANSWERS,
                ("3", "api"),
                &[COMPLETED, COMPLETED],
            )
        },
        Case {
            fields: json!({ "maxDuration": 2 }),
            steps: "caller heard 850, callee heard 650",
            ..case(
                "maxDuration is reached",
                ANSWERS,
                ANSWERS,
                ("5", "time_limit"),
                &[COMPLETED, COMPLETED],
            )
        },
        Case {
            fields: json!({ "maxDuration": 62, "lastMinVoice": tone_prompts::LAST_MINUTE.name }),
            steps: "caller heard 2650, callee heard 2650, caller cue",
            ..case(
                "the last minute is announced",
                HANGS_UP,
                ANSWERS,
                ("3", "caller"),
                &[COMPLETED, COMPLETED],
            )
        },
        Case {
            fields: json!({
                "greetVoice": tone_prompts::GREET.name,
                "callerVoice": tone_prompts::TO_CALLER.name,
                "calleeVoice": tone_prompts::TO_CALLEE.name,
            }),
            steps: "caller heard 1650, callee status ringing, caller hears 450, callee cue, \
                    caller heard 2250, callee heard 2450, caller hears 850, callee hears 650, \
                    callee cue",
            heard: &[&[450, CALLEE_HZ, 1_650, 2_250], &[CALLER_HZ, 2_450]],
            ..case(
                "each party hears only its own prompts",
                ANSWERS,
                ANSWERS_AND_HANGS_UP_ON_CUE,
                ("4", "callee"),
                &[COMPLETED, COMPLETED],
            )
        },
    ]
}

/// Returns the cases with three or more parties.
fn three_party_cases() -> Vec<Case> {
    const THREE_COMPLETED: &[(&str, bool)] = &[COMPLETED, COMPLETED, COMPLETED];
    vec![
        Case {
            ladders: [HANGS_UP, ANSWERS, ANSWERS_AND_HANGS_UP_ON_CUE, &[]],
            steps: three!("third cue, third status completed, callee hears 650, caller cue"),
            heard: &[&[450, CALLEE_HZ, THIRD_HZ], &[CALLER_HZ, THIRD_HZ], &[CALLER_HZ, CALLEE_HZ]],
            ..case("the third leaves, two remain", &[], &[], ("3", "caller"), THREE_COMPLETED)
        },
        Case {
            ladders: [HANGS_UP, ANSWERS, ANSWERS_AND_HANGS_UP_ON_CUE, &[]],
            steps: three!(
                "caller cue, caller status completed, callee misses 650, third misses 650, \
                 callee hears 1050, third hears 850, third cue"
            ),
            ..case(
                "the caller leaves, the others continue",
                &[],
                &[],
                ("3", "third_party"),
                THREE_COMPLETED,
            )
        },
        Case {
            ladders: [ANSWERS, HANGS_UP, ANSWERS_ON_CUE, &[]],
            steps: three!("callee cue"),
            ..case(
                "the callee leaves, ending the conversation",
                &[],
                &[],
                ("4", "callee"),
                THREE_COMPLETED,
            )
        },
        Case {
            ladders: [ANSWERS, HANGS_UP, ANSWERS_AND_HANGS_UP_ON_CUE, ANSWERS_ON_CUE],
            steps: three!(
                "third cue, third status completed, fourth joins, fourth status ringing, fourth cue, \
                 caller hears 1250, callee hears 1250, fourth hears 650, fourth hears 850, \
                 callee cue"
            ),
            ..case(
                "added twice",
                &[],
                &[],
                ("4", "callee"),
                &[COMPLETED, COMPLETED, COMPLETED, COMPLETED],
            )
        },
        Case {
            ladders: [
                ANSWERS,
                HANGS_UP,
                &[ReceiveInvite, Respond(180), Cue, Respond(486), ReceiveAck],
                &[],
            ],
            steps: "caller hears 850, third joins, third status ringing, third cue, \
                    third status completed, caller hears 850, callee hears 650, callee cue",
            ..case(
                "the third party is busy, the other two continue",
                &[],
                &[],
                ("4", "callee"),
                &[COMPLETED, COMPLETED, ("failed", true)],
            )
        },
        Case {
            ladders: [ANSWERS, ANSWERS, NEVER_ANSWERS, &[]],
            steps: "caller hears 850, third joins, third status ringing, cancel",
            ..case(
                "cancelled while the third rings",
                &[],
                &[],
                ("3", "api"),
                &[COMPLETED, COMPLETED, ("failed", true)],
            )
        },
    ]
}

/// Returns the cases with mid-call changes and DTMF.
fn mid_call_cases() -> Vec<Case> {
    vec![
        Case {
            steps: "caller hears 850, callee hears 650, \
                    callee cue, callee misses 650, caller hears 850, \
                    callee cue, callee cue, callee hears 650, caller hears 850, caller cue",
            ..case(
                "held and retrieved by re-INVITE",
                HANGS_UP,
                &[
                    ReceiveInvite,
                    Respond(180),
                    RespondWithSdp(200),
                    ReceiveAck,
                    Cue,
                    Reinvite("sendonly", "recvonly"),
                    Cue,
                    Reinvite("inactive", "inactive"),
                    Cue,
                    Reinvite("sendrecv", "sendrecv"),
                    ReceiveBye,
                ],
                ("3", "caller"),
                &[COMPLETED, COMPLETED],
            )
        },
        Case {
            steps: "caller hears 850, callee hears 650, caller cue, callee cue, \
                    caller misses 850, callee misses 650, caller cue, callee cue, \
                    caller hears 850, callee hears 650, callee cue",
            ..case(
                "both hold at once",
                &[
                    ReceiveInvite,
                    Respond(180),
                    RespondWithSdp(200),
                    ReceiveAck,
                    Cue,
                    Reinvite("sendonly", "recvonly"),
                    Cue,
                    Reinvite("sendrecv", "sendrecv"),
                    ReceiveBye,
                ],
                &[
                    ReceiveInvite,
                    Respond(180),
                    RespondWithSdp(200),
                    ReceiveAck,
                    Cue,
                    Reinvite("sendonly", "recvonly"),
                    Cue,
                    Reinvite("sendrecv", "sendrecv"),
                    Cue,
                    Bye,
                ],
                ("4", "callee"),
                &[COMPLETED, COMPLETED],
            )
        },
        Case {
            steps: "caller hears 850, callee hears 650, callee cue, callee cue",
            ..case(
                "both offer at once",
                ANSWERS,
                &[
                    ReceiveInvite,
                    Respond(180),
                    RespondWithSdp(200),
                    ReceiveAck,
                    Cue,
                    Glare,
                    Cue,
                    Bye,
                ],
                ("4", "callee"),
                &[COMPLETED, COMPLETED],
            )
        },
        Case {
            steps: "caller hears 850, callee hears 650, caller press 5, callee gets 5, \
                    callee press #, caller gets #, caller cue",
            ..case(
                "keys cross the bridge",
                HANGS_UP,
                ANSWERS,
                ("3", "caller"),
                &[COMPLETED, COMPLETED],
            )
        },
        Case {
            steps: "caller hears 850, callee hears 650, callee cue, caller gets 7, caller cue",
            ..case(
                "a key by INFO crosses the bridge",
                HANGS_UP,
                &[
                    ReceiveInvite,
                    Respond(180),
                    RespondWithSdp(200),
                    ReceiveAck,
                    Cue,
                    Info('7'),
                    ReceiveBye,
                ],
                ("3", "caller"),
                &[COMPLETED, COMPLETED],
            )
        },
    ]
}

/// The fixtures that all conversations share.
struct Rig {
    node: Node,
    customer: CustomerServer,
    /// The ports of the sipp instances.
    ports: Ports,
    folder: tempfile::TempDir,
}

impl Rig {
    /// Starts a node with a trunk and a caller ID for every party of every case.
    async fn start(cases: usize, library: &Path) -> Self {
        let (customer, ports) = (CustomerServer::start().await, Ports::claim());
        let mut document = tenant::document(&[], &customer.url("/notices"));
        let (mut trunks, mut caller_ids) = (Vec::new(), Vec::new());
        for (index, party_index) in
            (0..cases).flat_map(|index| [(index, 0), (index, 1), (index, 2), (index, 3)])
        {
            let uri = format!(
                "sip:127.0.0.1:{};transport=udp",
                ports.other(port_offset(index, party_index))
            );
            let name = format!("sipp-{party_index}-{index}");
            trunks.push(
                json!({ "name": name, "uri": uri, "number_format": "national", "probe_s": 0 }),
            );
            caller_ids.push(json!({ "number": caller_id(index, party_index), "trunks": [name] }));
        }
        document["trunks"] = trunks.into();
        document["accounts"][0]["caller_ids"] = caller_ids.into();
        let application = &mut document["accounts"][0]["applications"][0];
        application["status_url"] = customer.url("/status").into();
        application["cdr_url"] = customer.url("/cdr").into();
        application["media"] = tone_prompts::library_with_long(library);
        let node = Node::start(&json!({ "calls": { "ring_ms": RING_MS } }), &document).await;
        Self { node, customer, ports, folder: tempfile::tempdir().unwrap() }
    }

    /// Waits for the conversation's first callback on `path` that satisfies `predicate`.
    async fn wait_for_callback(
        &self,
        name: &str,
        sid: &str,
        path: &str,
        predicate: impl Fn(&Value) -> bool,
    ) -> Value {
        let description = format!("{path} of {sid}, {name}");
        self.customer
            .wait_until(&description, TIMEOUT, |callbacks| {
                let matching = callbacks.iter().filter(|callback| {
                    callback.path == path && callback.field("conversationSid") == sid
                });
                matching.map(Callback::json).find(|body| predicate(body))
            })
            .await
    }
}

/// Returns the port offset for one party of a case. Each sipp takes six ports.
fn port_offset(index: usize, party_index: usize) -> u16 {
    u16::try_from(6 * (index * PARTIES.len() + party_index)).unwrap()
}

/// Returns the caller ID that routes to one party of a case.
fn caller_id(index: usize, party_index: usize) -> String {
    format!("0108000{party_index}{index:03}")
}

fn number(index: usize, party_index: usize) -> String {
    format!("1380{party_index}{index:04}99")
}

/// A running case.
struct Scenario<'a> {
    rig: &'a Rig,
    case: &'a Case,
    index: usize,
    sid: String,
    endpoints: Vec<RtpEndpoint>,
    sipps: Vec<Option<Sipp>>,
}

impl<'a> Scenario<'a> {
    async fn start(rig: &'a Rig, case: &'a Case, index: usize) -> Self {
        let mut endpoints = Vec::new();
        for (_, hz) in PARTIES {
            endpoints.push(RtpEndpoint::start(hz).await);
        }
        let mut sipps = Vec::new();
        for (party_index, (ladder, endpoint)) in case.ladders.iter().zip(&endpoints).enumerate() {
            let (name, port) = (
                format!("{index}-{party_index}"),
                rig.ports.other(port_offset(index, party_index)),
            );
            let start = Sipp::start(&name, rig.folder.path(), port, endpoint.port(), ladder);
            sipps.push(if ladder.is_empty() { None } else { Some(start.await) });
        }
        let mut fields =
            json!({ "callerCli": caller_id(index, 0), "calleeCli": caller_id(index, 1) });
        merge(&mut fields, &case.fields);
        let sid = rig.node.api().click_to_call(&number(index, 0), &number(index, 1), &fields).await;
        Self { rig, case, index, sid, endpoints, sipps }
    }

    /// Sends a command and asserts that it is accepted.
    async fn command(&self, action: &str, fields: &Value) {
        let reply = self.rig.node.api().ctc_command(&self.sid, action, fields).await;
        assert_eq!(reply.body["statusCode"], "00000", "{}: {action}: {reply:?}", self.case.name);
    }

    async fn step(&self, step: &str) {
        let name = self.case.name;
        if step == "cancel" {
            return self.command("cancelCall", &Value::Null).await;
        }
        let tokens: Vec<&str> = step.split(' ').collect();
        let party_index =
            PARTIES.iter().position(|(party, _)| *party == tokens[0]).expect("a party");
        let (endpoint, number) = (&self.endpoints[party_index], number(self.index, party_index));
        let until = async |condition: &dyn Fn() -> bool| {
            let started = Instant::now();
            while !condition() {
                let heard = || endpoint.received_audio().summary();
                assert!(
                    started.elapsed() < STEP_TIMEOUT,
                    "{name}: step {step:?} timed out; heard {:?}",
                    heard()
                );
                tokio::time::sleep(POLL_INTERVAL * 2).await;
            }
        };
        let heard_recently = |hz: &str| {
            let heard = endpoint.received_audio();
            let last_end = heard.tone_spans(hz.parse().unwrap()).last().map(|segment| segment.end);
            last_end.is_some_and(|end_us| {
                crate::support::phones::rtp_endpoint::now_us() - end_us < RECENT_US
            })
        };
        match tokens[1..] {
            ["cue"] => self.sipps[party_index].as_ref().expect("the party runs SIPp").cue().await,
            ["joins"] => {
                let fields =
                    json!({ "callee": number, "calleeCli": caller_id(self.index, party_index) });
                self.command("addCall", &fields).await;
            }
            ["status", status] => {
                let condition =
                    |body: &Value| body["to"] == *number && body["callStatus"] == status;
                self.rig.wait_for_callback(name, &self.sid, "/status", condition).await;
            }
            ["hears", hz] => until(&|| heard_recently(hz)).await,
            ["heard", hz] => {
                until(&|| !endpoint.received_audio().tone_spans(hz.parse().unwrap()).is_empty())
                    .await;
            }
            ["misses", hz] => until(&|| !heard_recently(hz)).await,
            ["press", key] => endpoint.press(key.parse().unwrap()),
            ["gets", key] => until(&|| endpoint.keys() == key).await,
            _ => panic!("{name}: unknown step {step:?}"),
        }
    }

    async fn run(self) {
        let Case { name, steps, .. } = *self.case;
        for step in steps.split(',').map(str::trim).filter(|step| !step.is_empty()) {
            self.step(step).await;
        }
        for sipp in self.sipps.into_iter().flatten() {
            sipp.finish().await;
        }
        let record = self.rig.wait_for_callback(name, &self.sid, "/cdr", |_| true).await;
        assert_eq!(
            (text(&record, "byeType"), text(&record, "endedBy")),
            (self.case.bye_type, self.case.ended_by),
            "{name}: {record:#}"
        );
        let legs = record["cdrs"].as_array().unwrap();
        let actual: Vec<(&str, bool)> = legs
            .iter()
            .rev()
            .map(|leg| (text(leg, "cause"), !text(leg, "ringTime").is_empty()))
            .collect();
        assert_eq!(actual, self.case.legs, "{name}: {record:#}");
        for (leg, party_index) in legs.iter().rev().zip(0..) {
            assert_eq!(text(leg, "from"), caller_id(self.index, party_index), "{name}: {record:#}");
        }
        for ((party, _), (endpoint, expected)) in
            PARTIES.iter().zip(self.endpoints.iter().zip(self.case.heard))
        {
            let heard = endpoint.received_audio().summary();
            // A party that waits for a third party hears hold music, which has a note at 450 Hz.
            let is_music = |hz| hz == 450 && !self.case.ladders[2].is_empty() && *party != "caller";
            let tones: Vec<u16> = heard.keys().copied().filter(|hz| !is_music(*hz)).collect();
            assert_eq!(tones, *expected, "{name}: the {party} heard {heard:?}");
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_end_follows_its_ladder() {
    let cases = [answer_cases(), ending_cases(), three_party_cases(), mid_call_cases()].concat();
    let library = tempfile::tempdir().unwrap();
    let rig = &Rig::start(cases.len(), library.path()).await;
    let run = |(index, case)| async move { Scenario::start(rig, case, index).await.run().await };
    let runs =
        cases.iter().enumerate().map(|indexed| AssertUnwindSafe(run(indexed)).catch_unwind());
    let outcomes = join_all(runs).await;
    let failed = cases
        .iter()
        .zip(&outcomes)
        .filter(|(_, outcomes)| outcomes.is_err())
        .map(|(case, _)| case.name);
    assert_eq!(failed.collect::<Vec<_>>(), [""; 0], "these cases failed; details are above");
}
