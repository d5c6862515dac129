//! `kill -9` with inbound calls in every state, on a trunk whose calls are not rescued.

use serde_json::{Value, json};

use crate::support::audio::audio_receiver::{AudioReceiver, connected};
use crate::support::centre::{
    self, A, CUSTOMERS, HOTLINE, MENUS, PROMPT, assert_has, call_in, customer_phone, flow, menu,
    queue, say, wait_for_conversation, wait_for_queue_totals,
};
use crate::support::clients::conversations::{Conversation, ConversationWorld};
use crate::support::phones::carrier_calls::carrier_calls;
use crate::support::phones::handsets::CALLER_HZ;
use crate::support::world::World;

/// Sets up four customers, in this order: talking, promised a call-back, queued and in the menu.
async fn set_up_calls(world: &World) -> Vec<String> {
    let agent = A.answering_phone(world).await;
    let mut conversations = Vec::new();
    for (index, next_hz) in
        [Some(A.hz), Some(PROMPT.hz), Some(PROMPT.hz), None].into_iter().enumerate()
    {
        let (caller, conversation) = call_in(world, index).await;
        caller.has_heard(MENUS[0].hz).await;
        if let Some(hz) = next_hz {
            caller.command(json!({ "press": "1" })).await;
            caller.has_heard(hz).await;
        }
        conversations.push(conversation.sid);
    }
    agent.has_heard(CALLER_HZ).await;
    world.carrier().command(CUSTOMERS[1], &json!({ "press": "9" })).await;
    world.api.poll("/api/v1/queue-calls", |pending| pending["calls"][0].is_object()).await;
    wait_for_queue_totals(world, |total| total["callBacks"] == 1).await;
    conversations
}

#[tokio::test]
async fn a_restart_ends_each_call_once_and_places_the_promised_call_back() {
    let steps = json!({
        "start": menu(MENUS[0], "1", "wait"),
        "wait": { "queue": { "queue": "support" } },
        "end": { "hang_up": {} },
    });
    let support = queue(json!({ "call_back": { "after_s": 0, "say": say(PROMPT), "key": "9" } }));
    let account = json!({ "flows": [flow(steps)], "queues": [support], "agents": [A.reachable_when_signed_off()] });
    let no_rescue = |document: &mut Value| document["trunks"][0]["rescue_calls"] = false.into();
    let ConversationWorld { world, .. } = &mut centre::start_with(account, no_rescue).await;
    let conversations = set_up_calls(world).await;
    world.node.kill_9();
    world.node.restart().await;

    world.carrier().wait_for(A.pstn, "bye_received").await;
    for (sid, number) in conversations.iter().zip(CUSTOMERS) {
        world.carrier().wait_for(number, "bye_received").await;
        let caller = json!({ "from": number, "to": HOTLINE });
        let expected = if number == CUSTOMERS[0] {
            json!({ "callType": "inbound", "result": "0", "cdrs": [{ "agentNo": A.number }, caller] })
        } else {
            json!({ "callType": "inbound", "result": "1", "cdrs": [caller] })
        };
        assert_has(&Conversation::from_sid(world, sid).wait_for_cdr().await, expected);
    }

    let (call_back_customer, agent) =
        (customer_phone(world, 1).await, A.answering_phone(world).await);
    call_back_customer.answer().await;
    connected((&call_back_customer, CALLER_HZ), (&agent, A.hz)).await;
    call_back_customer.hang_up().await;
    wait_for_conversation(world, "to", &call_back_customer.number).await.wait_for_cdr().await;

    let dialled: Vec<_> =
        carrier_calls(&world.carrier().events()).into_iter().map(|call| call.to).collect();
    assert_eq!(dialled, [A.pstn, CUSTOMERS[1], A.pstn]);
    assert!(conversations.iter().all(|sid| Conversation::from_sid(world, sid).cdr_count() == 1));
    let stored = world.api.get("/api/v1/cdrs?callType=inbound").await.body;
    let expected = conversations.iter().rev().map(|sid| json!({ "conversationSid": sid }));
    assert_has(&stored["cdrs"], expected.collect());
    wait_for_queue_totals(world, |total| total["abandoned"] == 1 && total["answered"] == 2).await;
}
