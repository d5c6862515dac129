//! sipp and baresip call through a three-level menu to an agent.

use serde_json::json;

use crate::support::centre::{
    self, A, B, CUSTOMERS, HOTLINE, MENUS, MUSIC, assert_has, conversation, flow, menu,
};
use crate::support::ear::{Ear, connected};
use crate::support::earpiece::Earpiece;
use crate::support::handsets::{CALLER_HZ, Handset};
use crate::support::ports::Ports;
use crate::support::records::text;
use crate::support::sipp::{Rung, Sipp};
use crate::support::softphone::Softphone;
use crate::support::stereo::{Stereo, download, stretches};
use crate::support::talks::{Talk, TalkWorld};
use crate::support::tenant::CALLER_ID;
use crate::support::world::World;

async fn three_level_menu() -> TalkWorld {
    let steps = json!({
        "start": menu(MENUS[0], "1", "second"),
        "second": menu(MENUS[1], "2", "third"),
        "third": menu(MENUS[2], "3", "wait"),
        "wait": { "queue": { "queue": "support" } },
        "end": { "hang_up": {} },
    });
    centre::start(json!({ "flows": [flow(steps)], "agents": [A.off_duty()] })).await
}

/// Presses a key in each menu and talks to the agent, whose phone it returns.
async fn reach_agent<'a>(world: &'a World, caller: &impl Ear, press: impl Fn(char)) -> Handset<'a> {
    let agent = A.phone(world).await;
    for (menu, key) in MENUS.iter().zip("123".chars()) {
        caller.has_heard(menu.hz).await;
        press(key);
    }
    caller.hears_only(&[MUSIC.hz]).await;
    agent.answer().await;
    connected((caller, CALLER_HZ), (&agent, A.hz)).await;
    agent.listen("a second of talk", |frames| frames.len() >= 50).await;
    assert_eq!(caller.tones(), [MENUS[0].hz, MENUS[1].hz, MENUS[2].hz, MUSIC.hz, A.hz]);
    assert_eq!(agent.tones(), [CALLER_HZ]);
    agent
}

/// The whole call from sipp, ended by the agent.
async fn call_from_sipp<'a>(world: &'a World, transport: &str) -> Talk<'a> {
    let (ports, ear) = (Ports::claim(), Earpiece::start(CALLER_HZ).await);
    let ladder = [Rung::Call { from: CUSTOMERS[0], to: HOTLINE, code: 200 }, Rung::ByeComes];
    let network = ["-i", "127.0.0.1", "-t", transport, &world.node.sip().to_string()];
    let sipp =
        Sipp::spawn("caller", world.node.folder(), ports.named(0), ear.port(), &ladder, &network);
    let talk = async { reach_agent(world, &ear, |key| ear.press(key)).await.hang_up().await };
    tokio::join!(talk, sipp.finish());
    conversation(world, "from", CUSTOMERS[0]).await
}

#[tokio::test]
async fn sipp_reaches_an_agent_and_the_call_is_recorded() {
    let TalkWorld { world, .. } = &three_level_menu().await;
    let talk = call_from_sipp(world, "u1").await;

    let record = talk.record().await;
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
        let statuses = talk.statuses().into_iter().filter(|status| status["to"] == to);
        let expected =
            states.split(' ').map(|state| json!({ "callStatus": state, "direction": direction }));
        assert_has(&statuses.collect(), expected.collect());
    }

    let recording = Stereo::read(&download(text(&record, "recordingUrl")).await.1);
    let speakers = |channel| [CALLER_HZ, A.hz].map(|hz| !stretches(channel, hz).is_empty());
    assert_eq!(
        [speakers(&recording.left), speakers(&recording.right)],
        [[true, false], [false, true]]
    );

    let steps = ["start", "second", "third", "wait"].map(|step| json!({ "step": step }));
    assert_has(&talk.timeline("flow_step").await.into(), json!(steps));
    let decision =
        json!([{ "agents": [A.number], "reason": "strategy", "strategy": "longest_idle" }]);
    assert_has(&talk.timeline("routed").await.into(), decision);

    for (field, own, other) in [
        ("from", CUSTOMERS[0], CUSTOMERS[1]),
        ("agent", A.number, B.number),
        ("queue", "support", "sales"),
    ] {
        let found = world.api.get(&format!("/api/v1/cdrs?{field}={own}")).await;
        assert_has(&found.body["cdrs"], json!([{ "conversationSid": talk.sid, "cdrs": legs }]));
        let found = world.api.get(&format!("/api/v1/cdrs?{field}={other}")).await;
        assert_eq!(found.body["cdrs"], json!([]), "{field}");
    }
    assert_eq!(talk.records(), 1);
}

#[tokio::test]
async fn sipp_reaches_an_agent_over_tcp() {
    let TalkWorld { world, .. } = &three_level_menu().await;
    let talk = call_from_sipp(world, "t1").await;
    assert_has(&talk.record().await, json!({ "result": "0", "byeType": "4" }));
}

#[tokio::test]
async fn baresip_reaches_an_agent() {
    let TalkWorld { world, .. } = &three_level_menu().await;
    let account = format!("<sip:{}@127.0.0.1>;regint=0", CUSTOMERS[0]);
    let caller = Softphone::baresip(&account, CALLER_HZ).await;
    caller.run(&format!("dial sip:{HOTLINE}@{}", world.node.sip()));
    let agent = reach_agent(world, &caller, |key| caller.run(&format!("sndcode {key}"))).await;
    caller.run("hangup");
    agent.wait_for("bye_received").await;
    let talk = conversation(world, "from", CUSTOMERS[0]).await;
    assert_has(&talk.record().await, json!({ "result": "0", "byeType": "3" }));
}
