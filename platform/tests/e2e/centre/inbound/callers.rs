//! sipp and baresip call through a three-level menu to an agent.

use serde_json::json;

use crate::support::audio::audio_receiver::{AudioReceiver, connected};
use crate::support::audio::stereo::{StereoRecording, download, tone_spans};
use crate::support::centre::{
    self, A, B, CUSTOMERS, HOTLINE, MENUS, MUSIC, assert_has, flow, menu, wait_for_conversation,
};
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::phones::handsets::{CALLER_HZ, Handset};
use crate::support::phones::rtp_endpoint::RtpEndpoint;
use crate::support::phones::sipp::{Sipp, SippStep};
use crate::support::phones::softphone::Softphone;
use crate::support::ports::Ports;
use crate::support::records::text;
use crate::support::tenant::CALLER_ID;
use crate::support::world::World;

async fn three_level_menu() -> ConversationWorld {
    let steps = json!({
        "start": menu(MENUS[0], "1", "second"),
        "second": menu(MENUS[1], "2", "third"),
        "third": menu(MENUS[2], "3", "wait"),
        "wait": { "queue": { "queue": "support" } },
        "end": { "hang_up": {} },
    });
    centre::start(json!({ "flows": [flow(steps)], "agents": [A.reachable_when_signed_off()] }))
        .await
}

/// Presses a key in each menu and talks to the agent, whose phone it returns.
async fn reach_agent<'a>(
    world: &'a World,
    caller: &impl AudioReceiver,
    press: impl Fn(char),
) -> Handset<'a> {
    let agent = A.phone(world).await;
    for (menu, key) in MENUS.iter().zip("123".chars()) {
        caller.has_heard(menu.hz).await;
        press(key);
    }
    caller.hears_only(&[MUSIC.hz]).await;
    agent.answer().await;
    connected((caller, CALLER_HZ), (&agent, A.hz)).await;
    agent.wait_for_audio("a second of audio", |frames| frames.len() >= 50).await;
    assert_eq!(caller.tones(), [MENUS[0].hz, MENUS[1].hz, MENUS[2].hz, MUSIC.hz, A.hz]);
    assert_eq!(agent.tones(), [CALLER_HZ]);
    agent
}

/// Runs a complete call from sipp, which the agent ends.
async fn call_from_sipp<'a>(world: &'a World, transport: &str) -> Conversation<'a> {
    let (ports, rtp) = (Ports::claim(), RtpEndpoint::start(CALLER_HZ).await);
    let sipp_steps =
        [SippStep::Call { from: CUSTOMERS[0], to: HOTLINE, code: 200 }, SippStep::ReceiveBye];
    let network_args = ["-i", "127.0.0.1", "-t", transport, &world.node.sip().to_string()];
    let sipp = Sipp::spawn(
        "caller",
        world.node.folder(),
        ports.nth(0),
        rtp.port(),
        &sipp_steps,
        &network_args,
    );
    let caller_side =
        async { reach_agent(world, &rtp, |key| rtp.press(key)).await.hang_up().await };
    tokio::join!(caller_side, sipp.finish());
    wait_for_conversation(world, "from", CUSTOMERS[0]).await
}

#[tokio::test]
async fn sipp_reaches_an_agent_and_the_call_is_recorded() {
    let ConversationWorld { world, .. } = &three_level_menu().await;
    let conversation = call_from_sipp(world, "u1").await;

    let record = conversation.wait_for_cdr().await;
    let legs = json!([
        { "callSeq": "1", "from": CALLER_ID, "to": A.pstn, "agentNo": A.number, "queue": "support" },
        { "callSeq": "0", "from": CUSTOMERS[0], "to": HOTLINE, "queue": "support" },
    ]);
    assert_has(
        &record,
        json!({ "callType": "inbound", "result": "0", "byeType": "4", "cdrs": legs }),
    );
    for (to, direction, states) in [
        (HOTLINE, "inbound", "initiated answered completed"),
        (A.pstn, "outbound", "initiated ringing answered completed"),
    ] {
        let statuses = conversation.statuses().into_iter().filter(|status| status["to"] == to);
        let expected =
            states.split(' ').map(|state| json!({ "callStatus": state, "direction": direction }));
        assert_has(&statuses.collect(), expected.collect());
    }

    let recording = StereoRecording::from_wav(&download(text(&record, "recordingUrl")).await.1);
    let speakers = |channel| [CALLER_HZ, A.hz].map(|hz| !tone_spans(channel, hz).is_empty());
    assert_eq!(
        [speakers(&recording.left), speakers(&recording.right)],
        [[true, false], [false, true]]
    );

    let steps = ["start", "second", "third", "wait"].map(|step| json!({ "step": step }));
    assert_has(&conversation.timeline("flow_step").await.into(), json!(steps));
    let decision =
        json!([{ "agents": [A.number], "reason": "strategy", "strategy": "longest_idle" }]);
    assert_has(&conversation.timeline("routed").await.into(), decision);

    for (field, matching, other) in [
        ("from", CUSTOMERS[0], CUSTOMERS[1]),
        ("agent", A.number, B.number),
        ("queue", "support", "sales"),
    ] {
        let found = world.api.get(&format!("/api/v1/cdrs?{field}={matching}")).await;
        assert_has(
            &found.body["cdrs"],
            json!([{ "conversationSid": conversation.sid, "cdrs": legs }]),
        );
        let found = world.api.get(&format!("/api/v1/cdrs?{field}={other}")).await;
        assert_eq!(found.body["cdrs"], json!([]), "{field}");
    }
    assert_eq!(conversation.cdr_count(), 1);
}

#[tokio::test]
async fn sipp_reaches_an_agent_over_tcp() {
    let ConversationWorld { world, .. } = &three_level_menu().await;
    let conversation = call_from_sipp(world, "t1").await;
    assert_has(&conversation.wait_for_cdr().await, json!({ "result": "0", "byeType": "4" }));
}

#[tokio::test]
async fn baresip_reaches_an_agent() {
    let ConversationWorld { world, .. } = &three_level_menu().await;
    let account = format!("<sip:{}@127.0.0.1>;regint=0", CUSTOMERS[0]);
    let caller = Softphone::baresip(&account, CALLER_HZ).await;
    caller.run(&format!("dial sip:{HOTLINE}@{}", world.node.sip()));
    let agent = reach_agent(world, &caller, |key| caller.run(&format!("sndcode {key}"))).await;
    caller.run("hangup");
    agent.wait_for("bye_received").await;
    let conversation = wait_for_conversation(world, "from", CUSTOMERS[0]).await;
    assert_has(&conversation.wait_for_cdr().await, json!({ "result": "0", "byeType": "3" }));
}
