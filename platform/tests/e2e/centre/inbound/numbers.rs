//! Inbound numbers: refusals, forwarding, the caller's identity, and steering by the back end.

use serde_json::{Value, json};

use crate::support::audio::audio_receiver::{AudioReceiver, connected};
use crate::support::centre::{
    self, A, B, CUSTOMERS, HOTLINE, MUSIC, assert_has, call_in, dial, hotline,
    wait_for_conversation,
};
use crate::support::clients::agent::Agent;
use crate::support::clients::conversations::ConversationWorld;
use crate::support::customer::{CustomerServer, ResponseMode, Verify as _};
use crate::support::phones::carrier_calls::carrier_calls;
use crate::support::phones::handsets::{CALLER_HZ, Handset};
use crate::support::phones::sipp::{Sipp, SippStep};
use crate::support::ports::Ports;
use crate::support::records::text;
use crate::support::tenant::carrier_caller_id;

#[tokio::test]
async fn refused_calls_are_not_forwarded_and_have_no_cdr() {
    const FORWARDED: &str = "01080002001";
    const SUSPENDED: &str = "01080002002";
    let forward = json!({ "number": A.pstn });
    let account = json!({
        "limits": { "max_calls": 2 },
        "inbound_numbers": [
            hotline(json!({ "to": { "queue": "support" } })),
            hotline(json!({ "number": FORWARDED, "to": forward })),
        ],
    });
    let other = "2".repeat(32);
    let suspended = json!({
        "sid": other, "token": "3".repeat(32), "name": "Suspended", "status": "suspended",
        "applications": [{ "sid": other, "name": "other" }],
        "inbound_numbers": [{ "number": SUSPENDED, "application": other, "to": forward }],
    });
    let add =
        |document: &mut Value| document["accounts"].as_array_mut().unwrap().push(suspended.clone());
    let ConversationWorld { world, .. } = &centre::start_with(account, add).await;

    let (ports, node) = (Ports::claim(), world.node.sip().to_string());
    for (name, source, to, code) in [
        ("not-a-trunk", "127.0.0.2", FORWARDED, 403),
        ("unknown-number", "127.0.0.1", B.pstn, 404),
        ("suspended", "127.0.0.1", SUSPENDED, 403),
    ] {
        let steps = [SippStep::Call { from: CUSTOMERS[3], to, code }];
        let (folder, network_args) = (world.node.folder(), ["-i", source, &node]);
        Sipp::spawn(name, folder, ports.nth(0), ports.other(0), &steps, &network_args)
            .finish()
            .await;
    }
    let accepted = [call_in(world, 0).await, call_in(world, 1).await];
    let over_limit = dial(world, 2, json!({ "to": FORWARDED })).await;
    assert_eq!(over_limit.wait_for("refused").await["code"], 486);

    for (caller, conversation) in &accepted {
        caller.has_heard(MUSIC.hz).await;
        caller.hang_up().await;
        assert_has(&conversation.wait_for_cdr().await, json!({ "result": "1", "byeType": "1" }));
    }
    let only_accepted = accepted
        .iter()
        .rev()
        .map(|(_, conversation)| json!({ "conversationSid": conversation.sid }));
    assert_has(&world.api.get("/api/v1/cdrs").await.body["cdrs"], only_accepted.collect());
    let dialled = carrier_calls(&world.carrier().events());
    assert!(dialled.is_empty(), "{dialled:?}");
}

#[tokio::test]
async fn a_forwarded_call_rings_until_it_is_cancelled_or_answered() {
    let account = json!({
        "caller_id_pools": [{ "name": "pool", "numbers": [carrier_caller_id(0)] }],
        "inbound_numbers": [hotline(json!({ "to": { "number": A.pstn }, "caller_id_pool": "pool" }))],
    });
    let ConversationWorld { world, .. } = &centre::start(account).await;
    let target = A.phone(world).await;
    let (caller, conversation) = call_in(world, 0).await;
    assert_eq!(caller.wait_for("ringing").await["code"], 180);
    assert_eq!(target.wait_for("ringing").await["from"], carrier_caller_id(0));
    caller.hang_up().await;
    assert_eq!(caller.wait_for("refused").await["code"], 487);
    assert_eq!(target.wait_for("ended").await["by"], "cancel");
    let legs = json!([{ "answerTime": "" }, { "answerTime": "" }]);
    assert_has(
        &conversation.wait_for_cdr().await,
        json!({ "result": "1", "byeType": "1", "cdrs": legs }),
    );

    let target = A.answering_phone(world).await;
    let (caller, conversation) = call_in(world, 1).await;
    connected((&caller, CALLER_HZ), (&target, A.hz)).await;
    caller.hang_up().await;
    let legs = json!([{ "from": carrier_caller_id(0), "to": A.pstn }, { "to": HOTLINE }]);
    assert_has(
        &conversation.wait_for_cdr().await,
        json!({ "result": "0", "byeType": "3", "cdrs": legs }),
    );
}

#[tokio::test]
async fn a_forward_that_is_diverted_back_to_its_hotline_is_refused() {
    let account = json!({ "inbound_numbers": [hotline(json!({ "to": { "number": A.pstn } }))] });
    let ConversationWorld { world, .. } = &centre::start(account).await;
    let target = A.phone(world).await;
    let (caller, conversation) = call_in(world, 0).await;
    let caller_id = text(&target.wait_for("ringing").await, "from").to_owned();
    let trace =
        world.api.get(&format!("/api/v1/conversations/{}/sip", conversation.sid)).await.body;
    assert!(trace.to_string().contains("Max-Forwards: 69"), "{trace}");

    // The carrier resets Max-Forwards.
    let diverted = Handset::new(world.carrier(), caller_id, CALLER_HZ, json!({})).await;
    diverted.command(json!({ "dial": { "address": world.node.sip(), "to": HOTLINE } })).await;
    assert_eq!(diverted.wait_for("refused").await["code"], 482);
    assert_eq!(target.count("invite"), 1);
    target.answer().await;
    connected((&caller, CALLER_HZ), (&target, A.hz)).await;
}

#[tokio::test]
async fn a_withheld_caller_with_a_late_offer_is_served() {
    let ConversationWorld { world, .. } =
        &centre::start(json!({ "agents": [A.reachable_when_signed_off()] })).await;
    let agent = A.answering_phone(world).await;
    let caller = dial(world, 0, json!({ "withheld": true, "late_offer": true })).await;
    connected((&caller, CALLER_HZ), (&agent, A.hz)).await;
    caller.hang_up().await;
    let record = wait_for_conversation(world, "from", "").await.wait_for_cdr().await;
    assert_has(&record, json!({ "result": "0", "cdrs": [{}, { "from": "", "to": HOTLINE }] }));
}

#[tokio::test]
async fn mask_numbers_hides_the_caller_in_every_callback() {
    const MASKED: &str = "138****0051";
    let number = hotline(json!({ "to": { "queue": "support" }, "mask_numbers": true }));
    let account = json!({ "inbound_numbers": [number], "agents": [A.reachable_when_signed_off()] });
    let ConversationWorld { world, .. } = &centre::start(account).await;
    let agent = A.answering_phone(world).await;
    let caller = dial(world, 0, json!({})).await;
    connected((&caller, CALLER_HZ), (&agent, A.hz)).await;
    caller.hang_up().await;
    let record = wait_for_conversation(world, "from", MASKED).await.wait_for_cdr().await;
    assert_has(&record["cdrs"], json!([{}, { "from": MASKED, "to": HOTLINE }]));
    assert_eq!(Agent::new(world, A).expect("up/2 completed/2").await["userNumberShown"], MASKED);
    for callback in world.customer.callbacks() {
        let body = callback.json().to_string();
        assert!(!body.contains(&caller.number), "{body}");
    }
}

#[tokio::test]
async fn the_back_end_steers_a_number_without_a_destination() {
    let back_end = CustomerServer::start().await;
    let account = json!({ "inbound_numbers": [hotline(json!({}))], "agents": [A.reachable_when_signed_off()] });
    let steer = |document: &mut Value| {
        document["accounts"][0]["applications"][0]["inbound_url"] = back_end.url("/route").into();
    };
    let ConversationWorld { world, .. } = &centre::start_with(account, steer).await;
    let reply = json!({ "to": { "agent": A.number }, "keep": { "level": "金卡" } });
    back_end.respond_with(ResponseMode::Body(reply.to_string()));
    let agent = A.answering_phone(world).await;
    let (caller, conversation) = call_in(world, 0).await;
    connected((&caller, CALLER_HZ), (&agent, A.hz)).await;
    let request = &back_end.callbacks_with("conversationSid", &conversation.sid)[0];
    request.verify().unwrap();
    assert_has(
        &request.json(),
        json!({ "type": "inbound.route", "caller": caller.number, "called": HOTLINE }),
    );
    assert_eq!(Agent::new(world, A).expect("up/2").await["variables"], r#"{"level":"金卡"}"#);

    back_end.respond_with(ResponseMode::Status(500));
    let (caller, conversation) = call_in(world, 1).await;
    assert_eq!(caller.wait_for("refused").await["code"], 480);
    assert_has(&conversation.wait_for_cdr().await, json!({ "result": "1", "byeType": "2" }));
}
