//! Conversation scripts. Steps run in order, and each waits for the state that it needs. A step is
//! `cancel`, or a party (`caller`, `callee`, `third`, `fourth`) followed by:
//!
//! - `answer`, `hang_up`, `mute`, `speak`, `hold`, `retrieve`: a handset command;
//! - `refuse CODE`, `refuse CODE CAUSE`: refuses, optionally with a Q.850 cause;
//! - `press KEY`: sends a DTMF key;
//! - `invited`, `rings`, `gone`: waits for that carrier event;
//! - `hears HZ`: waits for a tone;
//! - `status STATUS`: waits for the party's status callback;
//! - `joins`: adds the party with addCall.

use serde_json::{Value, json};

use super::conversations::Conversation;
use crate::support::phones::handsets::Handsets;

/// Runs comma-separated steps.
pub(crate) async fn run(
    name: &str,
    conversation: &Conversation<'_>,
    handsets: &Handsets<'_>,
    add_call_fields: &Value,
    steps: &str,
) {
    for step in steps.split(',').map(str::trim).filter(|step| !step.is_empty()) {
        let tokens: Vec<&str> = step.split(' ').collect();
        if tokens == ["cancel"] {
            let reply = conversation.cancel().await;
            assert_eq!(reply.body["statusCode"], "00000", "{name}: {reply:?}");
            continue;
        }
        let handset = &handsets[tokens[0]];
        match tokens[1..] {
            ["joins"] => conversation.add_accepted(handset, add_call_fields).await,
            ["answer"] => handset.answer().await,
            ["invited"] => drop(handset.wait_for("invite").await),
            ["rings"] => drop(handset.wait_for("ringing").await),
            ["gone"] => drop(handset.wait_for("ended").await),
            ["status", status] => conversation.wait_for_status(handset, status).await,
            ["hears", hz] => drop(handset.hears(hz.parse().unwrap()).await),
            ["press", key] => handset.command(json!({ "press": key })).await,
            ["refuse", code] => refuse(handset, code, None).await,
            ["refuse", code, cause] => refuse(handset, code, Some(cause)).await,
            [command @ ("hang_up" | "mute" | "speak" | "hold" | "retrieve")] => {
                handset.command(json!(command)).await;
            }
            _ => panic!("{name}: unknown step {step:?}"),
        }
    }
}

async fn refuse(
    handset: &crate::support::phones::handsets::Handset<'_>,
    code: &str,
    cause: Option<&str>,
) {
    handset.wait_for("invite").await;
    let code: u16 = code.parse().unwrap();
    let reason = cause.map(|cause| format!("Q.850;cause={cause}"));
    handset.command(json!({ "refuse": { "code": code, "reason": reason } })).await;
}
