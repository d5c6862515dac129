//! The simulated carrier's announcements, as each type of call reports them.

use std::time::Duration;

use serde_json::{Value, json};
use yunling_assets::{encode_alaw, preview_wav};
use yunling_carrier_sim::announcements::RECORDINGS;

use crate::support::centre::{self, A, assert_has};
use crate::support::clients::agent::Agent;
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::clients::operator::Operator;
use crate::support::clients::{batch, campaign};
use crate::support::{TIMEOUT, until};

#[tokio::test]
async fn every_call_type_reports_the_announcement() {
    tokio::join!(Box::pin(call_every_type(false)), Box::pin(call_every_type(true)));
}

async fn call_every_type(hangs_up: bool) {
    let account = json!({ "agents": [A.document(json!({}))] });
    let trunk =
        |document: &mut Value| document["trunks"][0]["hang_up_on_announcement"] = hangs_up.into();
    let ConversationWorld { world, .. } = &centre::start_with(account, trunk).await;
    let (api, operator, defaults) = (&world.api, Operator::new(&world.node), json!({}));
    for recording in &RECORDINGS[..5] {
        let path = format!("/api/v1/announcement-samples?label={}", recording.name);
        operator.upload(&path, preview_wav(&encode_alaw(&recording.pcm()))).await;
    }
    // The 4x numbers repeat their announcement until cancelled. The 3x numbers send 480 after it.
    let (tens, sip_code, reason) =
        if hangs_up { (4, "487", "announcement") } else { (3, "480", "rejected") };
    let number = |class: u8| format!("138001400{tens}{class}");

    let notice = api.notice(&number(1), &json!({ "contents": centre::say(centre::PROMPT) })).await;
    let rules = json!({
        "retries": [{ "on": "no_answer", "afterMin": [60] }],
        "announcementRetries": [{ "on": "nonexistent" }],
    });
    let campaign = campaign::start(api, &[number(2)], &rules).await;
    let batch = batch::send(api, &[number(3)], &defaults).await;
    let click = api.click_to_call(&number(4), "13800100001", &defaults).await;
    let _phone = A.answering_phone(world).await;
    let mut agent = Agent::login(world, A).await;
    agent.act_with("callOut", json!({ "userNumber": "13800140045" })).await;

    let result = world.customer.wait_for_result(&notice.request_id).await.json();
    assert_has(&result, json!({ "result": "1", "reason": "1", "announcement": "switched_off" }));
    assert_has(
        &api.call(&notice.call_id).await,
        json!({ "callCause": "no-answer", "announcement": "switched_off" }),
    );

    let is_finished = |progress: &Value| progress["state"] == "finished";
    campaign::wait_until(api, &campaign, "finished", TIMEOUT, is_finished).await;
    for (class, found) in [("nonexistent", json!("nonexistent")), ("busy", Value::Null)] {
        let page =
            api.get(&format!("/api/v1/campaigns/{campaign}/numbers?announcement={class}")).await;
        assert_eq!(page.body["numbers"][0]["announcement"], found);
    }
    let batch = batch::wait_until(api, &batch, "finished", TIMEOUT, is_finished).await;
    assert_eq!(batch["announcements"], json!([{ "announcement": "out_of_credit", "count": 1 }]));

    let leg = json!({ "announcement": "busy", "sipCode": sip_code, "hangupReason": reason });
    let conversation = Conversation::from_sid(world, &click);
    assert_has(
        &conversation.wait_for_cdr().await,
        json!({ "byeType": "0", "endedBy": "caller", "cdrs": [leg] }),
    );
    let completed =
        || conversation.statuses().into_iter().find(|status| status["callStatus"] == "completed");
    until("the last status arrives", || completed().is_some()).await;
    assert_has(&completed().expect("it has arrived"), leg);
    let found = api.get("/api/v1/cdrs?announcement=busy").await.body;
    assert_eq!(found["cdrs"][0]["conversationSid"], click);
    assert_eq!(found["cdrs"][1], Value::Null);

    agent.expect("up/2° initiated/1 ringing/1").await;
    if !hangs_up {
        // Listening stops once the class is certain, or at the ring timeout.
        while world.node.metric("yunling_early_media_listeners").await > 0.0 {
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        agent.act("hangup").await;
    }
    let cause = if hangs_up { "no-answer" } else { "canceled" };
    assert_has(
        &agent.expect("failed/1").await,
        json!({ "failedCause": cause, "announcement": "unreachable" }),
    );
}
