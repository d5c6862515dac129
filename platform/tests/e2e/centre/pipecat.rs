//! The example voice agent, on the real pipecat.

#![expect(clippy::unwrap_used, reason = "tests")]

use std::path::Path;
use std::process::Command;

use serde_json::json;

use crate::support::audio::audio_receiver::{AudioReceiver, connected};
use crate::support::centre::{self, A, GOODBYE, call_in, flow, say};
use crate::support::clients::agent::Agent;
use crate::support::clients::conversations::ConversationWorld;
use crate::support::phones::handsets::CALLER_HZ;
use crate::support::process::Process;
use crate::support::until;

/// The tone of the bot's long announcement.
const ANNOUNCEMENT_HZ: u16 = 450;

#[tokio::test]
async fn the_echo_bot_hears_is_heard_is_interrupted_and_hands_over() {
    let folder = tempfile::tempdir().unwrap();
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../examples/pipecat/echo_bot.py");
    let mut python = Command::new(std::env::var_os("YUNLING_PIPECAT").unwrap_or("python3".into()));
    let mut bot =
        Process::spawn("the bot", python.arg(script).arg("0"), &folder.path().join("out"));
    let mut url = None;
    until("the bot listens", || {
        bot.assert_running();
        let output = bot.output();
        let mut lines = output.split_inclusive('\n').filter(|line| line.ends_with('\n'));
        url = lines.find_map(|line| Some(line.strip_prefix("listening on ")?.trim().to_owned()));
        url.is_some()
    })
    .await;
    let steps = json!({
        "start": { "stream": { "url": url, "wait_s": 15, "next": ["end"], "otherwise": "end" } },
        "end": { "hang_up": { "say": say(GOODBYE) } },
    });
    let account = json!({ "flows": [flow(steps)], "agents": [A.document(json!({}))] });
    let ConversationWorld { world, .. } = &centre::start(account).await;
    let (phone, mut agent) = (A.answering_phone(world).await, Agent::login(world, A).await);
    let (caller, conversation) = call_in(world, 0).await;
    caller.hears_only(&[CALLER_HZ]).await;
    caller.command(json!({ "press": "1" })).await;
    caller.hears_only(&[ANNOUNCEMENT_HZ]).await;
    // The announcement outlasts the test's timeout, so only an interruption brings the echo back.
    caller.command(json!({ "press": "2" })).await;
    caller.hears_only(&[CALLER_HZ]).await;
    caller.command(json!({ "press": "0" })).await;
    connected((&caller, CALLER_HZ), (&phone, A.hz)).await;
    assert_eq!(agent.expect("up/2").await["variables"], r#"{"keys":"120"}"#);
    caller.hang_up().await;
    conversation.wait_for_cdr().await;
    assert!(conversation.timeline("stream_ended").await[0]["failure"].is_null());
}
