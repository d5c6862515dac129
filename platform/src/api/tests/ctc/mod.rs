//! Shared helpers for the click-to-call tests.

mod cdr_batches;
pub(crate) mod inputs;
mod links;
pub(crate) mod pages;
pub(crate) mod privacy;
pub(crate) mod recordings;
pub(crate) mod rules;

use std::sync::Arc;

use poem::http::Method;
use serde_json::{Value, json};
use yunling_app::auth::Operator;
use yunling_app::config::documents;
use yunling_app::conversations;
use yunling_app::conversations::finish::{ConversationDetails, LegRecord};
use yunling_app::ports::{ConversationPhase, ConversationState, LiveLeg};
use yunling_app::provisioning::apply::{PlanOptions, apply};
use yunling_domain::conversation::{ByeType, CallStatus, EndedBy, Ending, Party, Summary};
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_domain::records::call_cause::CallCause;
use yunling_domain::{AccountId, CallId, ConversationId, Fault};
use yunling_store::conversations::conversation_starts;
use yunling_store::conversations::conversation_starts::ConversationStart;

use super::support::fake_conversations::FakeConversations;
use super::support::world::{ACCOUNT, APPID, HttpResponse, TENANTS, TOKEN, World, basic};

/// A web origin that the sample application allows.
pub(super) const ORIGIN: &str = "https://crm.example.com";

/// Opens a world with a fake conversation runtime, in which pages from `ORIGIN` may dial.
pub(super) async fn open() -> (World, Arc<FakeConversations>) {
    open_with("").await
}

/// [`open`], with one more line in the application's settings.
async fn open_with(setting: &str) -> (World, Arc<FakeConversations>) {
    let world = World::open().await;
    let application_settings = format!(
        "notice_url: \"http://127.0.0.1:9000/cdr\"\n        cdr_url: \"http://127.0.0.1:9000/ctc-cdr\"\n        \
         status_url: \"http://127.0.0.1:9000/status\"\n        origins: [\"{ORIGIN}\"]\n        {setting}"
    );
    let text = TENANTS.replace("notice_url: \"http://127.0.0.1:9000/cdr\"", &application_settings);
    let document = documents::read("tenants.yaml", &text, world.folder.path(), &|_| None).unwrap();
    let operator = Operator::authenticated("test");
    apply(&world.app, &operator, &[document], PlanOptions::default()).await.unwrap();
    let conversations = FakeConversations::install(&world.app);
    (world, conversations)
}

pub(super) fn path() -> String {
    application_path(APPID)
}

pub(super) fn application_path(application: &str) -> String {
    format!("/Accounts/{ACCOUNT}/Applications/{application}/ctc/Conversations")
}

pub(super) fn sample() -> Value {
    json!({ "action": "click2call", "caller": "13800100001", "callee": "13800100002" })
}

pub(super) fn sample_with(changes: &Value) -> Value {
    let mut body = sample();
    body.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    body
}

/// POSTs as the sample account.
pub(super) async fn post(world: &World, path: &str, body: &Value) -> HttpResponse {
    world.request(Method::POST, path, &basic(ACCOUNT, TOKEN), body.clone()).await
}

/// Sends a click2call that must be accepted, and returns its `conversationSid`.
pub(super) async fn start_click_to_call(world: &World, changes: &Value) -> String {
    let response = post(world, &path(), &sample_with(changes)).await;
    assert_eq!(response.body["statusCode"], "00000", "{}", response.text);
    response.body["conversationSid"].as_str().unwrap().to_owned()
}

/// Returns `statusCode`, `statusMsg` and `errorDetail`.
pub(super) fn envelope(response: &HttpResponse) -> [&str; 3] {
    ["statusCode", "statusMsg", "errorDetail"]
        .map(|name| response.body[name].as_str().unwrap_or(""))
}

/// Reads a click-to-call's stored row.
pub(super) async fn stored_click_to_call(world: &World, sid: &str) -> ConversationStart {
    let (account, id) = (AccountId::new(ACCOUNT), ConversationId::new(sid));
    conversation_starts::get(world.app.store().reader(), &account, &id).await.unwrap().unwrap()
}

/// Makes the fake runtime report the conversation as connected.
pub(super) async fn mark_connected(
    world: &World,
    conversations: &FakeConversations,
    sid: &str,
) -> ConversationState {
    let click = stored_click_to_call(world, sid).await;
    let at = click.created_at;
    let leg = |party, call: &str, number: &str| LiveLeg {
        party,
        call: CallId::new(call),
        number: number.to_owned(),
        caller_id: "+861080001001".to_owned(),
        status: CallStatus::Answered,
        started_at: at,
        ring_at: Some(at.plus_ms(1_000)),
        answered_at: Some(at.plus_ms(2_000)),
        ended_at: None,
        outcome: None,
    };
    let event = |seq, party, body| ConversationEvent { seq, at, party, body };
    let state = ConversationState {
        conversation: click.conversation.clone(),
        request: click.request.clone(),
        application: click.application.clone(),
        started_at: at,
        phase: ConversationPhase::Connected,
        masked: click.masked,
        legs: vec![
            leg(Party::CALLER, click.caller_call.as_str(), "+8613800100001"),
            leg(Party::CALLEE, "CA2", "+8613800100002"),
        ],
        events: vec![
            event(0, Some(Party::CALLEE), EventBody::Accepted { to: "13800100002".to_owned() }),
            event(1, Some(Party::CALLER), EventBody::Answered),
            event(2, None, EventBody::Connected { parties: vec![Party::CALLER, Party::CALLEE] }),
        ],
    };
    let event_log = world.app.live_event_logs().begin(&click.account, &click.conversation);
    for event in &state.events {
        event_log.add(event.at, event.party, event.body.clone());
    }
    conversations.event_logs.lock().push(event_log);
    conversations.states.lock().push((ACCOUNT.to_owned(), state.clone()));
    state
}

/// Ends the conversation, with both parties having answered.
pub(super) async fn finish_click_to_call(world: &World, sid: &str) {
    let click = stored_click_to_call(world, sid).await;
    let at = click.created_at;
    let attempt = yunling_store::attempts::for_call(
        world.app.store().reader(),
        &click.account,
        &click.caller_call,
    );
    let attempt = attempt.await.unwrap().unwrap();
    let leg = |party, call: CallId, number: &str, as_entered: &str| LegRecord {
        role: conversations::finish::role_of(&attempt.queued, party),
        attempts: 1,
        party,
        call,
        number: number.to_owned(),
        number_as_entered: as_entered.to_owned(),
        caller_id: "+861080001001".to_owned(),
        trunk: Some("carrier-a".into()),
        started_at: at.plus_ms(i64::from(party.0)),
        ring_at: None,
        answered_at: Some(at.plus_ms(1_000)),
        ended_at: at.plus_ms(9_000),
        cause: CallCause::Completed,
        fault: Fault::None,
        hangup_reason: "hung_up",
        termination: None,
        media_stats: None,
        no_media: false,
        mos: None,
        rule: None,
        info: None,
        reservation: None,
    };
    let details = ConversationDetails {
        attempt: attempt.clone(),
        notes: Default::default(),
        summary: Summary::MultiLeg {
            ending: Ending { bye_type: ByeType::CalleeHungUp, by: EndedBy::Callee },
            hangup_reason: "hung_up",
        },
        bridged_at: Some(at.plus_ms(1_000)),
        survey: None,
        legs: vec![
            leg(Party::CALLER, click.caller_call.clone(), "+8613800100001", "13800100001"),
            leg(Party::CALLEE, CallId::new(format!("CA-{sid}")), "+8613800100002", "13800100002"),
        ],
        recording: None,
        is_masked: click.masked,
        seq: 8,
        may_have_status_callbacks: true,
    };
    assert!(conversations::finish(&world.app, &details, &[]).await.unwrap());
}
