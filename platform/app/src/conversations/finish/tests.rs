#![expect(clippy::unwrap_used, reason = "tests")]
use std::sync::atomic::Ordering;

use serde_json::{Value, json};
use yunling_domain::conversation::Party;
use yunling_domain::event::EventBody;
use yunling_domain::records::call_cause::CallCause;
use yunling_domain::{AccountId, Fault, Micros, Termination};
use yunling_store::attempts::Attempt;
use yunling_store::cdrs::calls::CallFilter;
use yunling_store::deliveries::{DeliveryFilter, DeliveryState, Resend};
use yunling_store::requests::RequestState;
use yunling_store::{PageRequest, attempts};

use super::*;
use crate::auth::{ReadCalls, ReadDeliveries, ResendDeliveries};
use crate::cdrs::CallView;
use crate::outbound::notices;
use crate::outbound::notices::submit::{AcceptedCall, NoticeRequest, RequestMetadata};
use crate::testing::fakes::{ACCOUNT, APPID, TENANT, World};
use crate::{callbacks, cdrs};

const PAGE: PageRequest = PageRequest { after: None, limit: 10 };

async fn submit(world: &World, extra_fields: Value) -> (AcceptedCall, Attempt) {
    let mut body = json!({
        "appid": APPID, "to": "13800100001", "userdata": "ud",
        "contents": [{"type": "voice", "content": "prompt1.wav"}], "finishkey": "1",
    });
    body.as_object_mut().unwrap().extend(extra_fields.as_object().unwrap().clone());
    let request = NoticeRequest::from_body(body.to_string().as_bytes()).unwrap();
    let accepted = crate::outbound::notices::submit(
        &world.app,
        &world.principal(),
        &request,
        RequestMetadata::default(),
    )
    .await
    .unwrap();
    let account = AccountId::new(ACCOUNT);
    let attempt = attempts::for_call(world.app.store().reader(), &account, &accepted.call_id)
        .await
        .unwrap()
        .unwrap();
    (accepted, attempt)
}

fn answered_call(attempt: Attempt) -> ConversationDetails {
    let start = attempt.queued.created_at.plus_ms(100);
    let leg = LegRecord {
        attempts: 1,
        ring_at: Some(start.plus_ms(1_000)),
        answered_at: Some(start.plus_ms(5_000)),
        ended_at: start.plus_ms(15_000),
        trunk: Some("carrier-a".into()),
        caller_id: "01080001001".into(),
        media_stats: Some(json!({"lost": 0})),
        cause: CallCause::Completed,
        termination: Some(Termination::new(yunling_domain::EndKind::LocalBye)),
        ..LegRecord::undialled(&attempt.queued, Party::FIRST, start, Fault::None)
    };
    ConversationDetails::new(attempt, Summary::Notice { input_key: Some('1') }, vec![leg])
}

fn event_log(at: Micros) -> Vec<ConversationEvent> {
    vec![ConversationEvent { seq: 0, at, party: None, body: EventBody::Answered }]
}

#[tokio::test]
async fn answered_call_stores_cdr_event_log_and_one_callback() {
    let world = World::open().await;
    let (accepted, attempt) = submit(&world, json!({})).await;
    let reader = world.principal::<ReadCalls>();
    let live = cdrs::get_call(&world.app, &reader, &accepted.call_id).await.unwrap();
    assert!(matches!(live, CallView::Live(_)));
    let conversation = attempt.queued.conversation_id.clone();

    let details = answered_call(attempt);
    let events = event_log(details.legs[0].started_at);
    assert!(finish(&world.app, &details, &events).await.unwrap());
    assert!(!finish(&world.app, &details, &events).await.unwrap(), "finishing twice is a no-op");
    assert_eq!(world.wake.deliveries.load(Ordering::Relaxed), 1);

    let CallView::Ended(record) =
        cdrs::get_call(&world.app, &reader, &accepted.call_id).await.unwrap()
    else {
        panic!("expected an ended call");
    };
    assert_eq!((record.result, record.duration_s, record.input_key.as_deref()), (0, 10, Some("1")));
    assert_eq!((record.cause.as_str(), record.trunk.as_deref()), ("completed", Some("carrier-a")));
    assert_eq!(record.rule.as_deref(), Some("passed"));
    assert_eq!(cdrs::get_event_log(&world.app, &reader, &conversation).await.unwrap(), events);
    let request = notices::get(&world.app, &reader, &accepted.request_id).await.unwrap();
    assert_eq!(request.state, RequestState::Finished);
    let request_calls =
        notices::list_calls(&world.app, &reader, &accepted.request_id, &PAGE).await.unwrap();
    assert!(matches!(request_calls.rows.as_slice(), [CallView::Ended(_)]));
    let all = cdrs::list_calls(&world.app, &reader, &CallFilter::default(), &PAGE).await.unwrap();
    assert_eq!(all.rows.len(), 1);

    let deliveries =
        callbacks::list(&world.app, &world.principal(), &DeliveryFilter::default(), &PAGE)
            .await
            .unwrap();
    let delivery = &deliveries.rows[0].event;
    assert_eq!((deliveries.rows.len(), delivery.url.as_str()), (1, "http://127.0.0.1:9000/cdr"));
    assert_eq!(
        (delivery.kind.as_str(), delivery.id.clone()),
        ("notice.result", format!("msg_{}", accepted.call_id))
    );
    insta::assert_snapshot!(delivery.body);
}

#[tokio::test]
async fn undialled_call_is_reported_without_call_id() {
    let world = World::open().await;
    let (accepted, attempt) = submit(&world, json!({"cdrUrl": "https://own.example/x"})).await;
    world.clock.advance_ms(30_000);
    let leg = LegRecord::undialled(
        &attempt.queued,
        Party::FIRST,
        world.app.clock().now(),
        Fault::TenantConfiguration,
    );
    let leg = LegRecord { rule: Some("queue_wait".into()), ..leg };
    let details = ConversationDetails::new(attempt, Summary::Notice { input_key: None }, vec![leg]);
    assert!(finish(&world.app, &details, &[]).await.unwrap());
    let id = format!("msg_{}", accepted.call_id);
    let (delivery, attempts) = callbacks::get(&world.app, &world.principal(), &id).await.unwrap();
    assert_eq!((delivery.event.url.as_str(), attempts.len()), ("https://own.example/x", 0));
    insta::assert_snapshot!(delivery.event.body);
    let call = cdrs::get_call(&world.app, &world.principal(), &accepted.call_id).await.unwrap();
    assert!(
        matches!(call, CallView::Ended(record) if record.rule.as_deref() == Some("queue_wait"))
    );
}

#[tokio::test]
async fn only_a_lone_callback_to_an_offered_receiver_is_handed_off() {
    let world = World::open().await;
    let end_call = async |may_have_status_callbacks, to: &str| {
        let (accepted, attempt) = submit(&world, json!({ "to": to })).await;
        let details =
            ConversationDetails { seq: 3, may_have_status_callbacks, ..answered_call(attempt) };
        assert!(finish(&world.app, &details, &[]).await.unwrap());
        let id = format!("msg_{}", accepted.call_id);
        callbacks::get(&world.app, &world.principal(), &id).await.unwrap().0
    };
    let first = end_call(false, "13800100001").await;
    world.app.handoff().offer(first.endpoint_id, 25_000, tokio::time::Instant::now());
    let after_status = end_call(true, "13800100002").await;
    assert_eq!((first.version, after_status.version), (0, 0));
    assert!(world.app.handoff().take().is_empty());

    let mut stored = end_call(false, "13800100003").await;
    assert_eq!((stored.version, stored.next_at), (1, world.app.clock().now().plus_ms(25_000)));
    (stored.version, stored.next_at) = (0, stored.event.created_at);
    assert_eq!(world.app.handoff().take()[0].deliveries, [stored]);
    assert_eq!(world.wake.deliveries.load(Ordering::Relaxed), 2, "the third needs no poll");
}

#[tokio::test]
async fn no_callback_without_a_url() {
    let world = World::open().await;
    world
        .apply(&TENANT.replace("        notice_url: \"http://127.0.0.1:9000/cdr\"\n", ""))
        .await
        .unwrap();
    let (_, attempt) = submit(&world, json!({})).await;
    assert!(finish(&world.app, &answered_call(attempt), &[]).await.unwrap());
    assert_eq!(world.wake.deliveries.load(Ordering::Relaxed), 0);
    let deliveries =
        callbacks::list(&world.app, &world.principal(), &DeliveryFilter::default(), &PAGE)
            .await
            .unwrap();
    assert!(deliveries.rows.is_empty());
}

#[tokio::test]
async fn answerime_is_sent_if_enabled_and_times_use_the_account_zone() {
    let world = World::open().await;
    let text = TENANT
        .replace("    name: Demo", "    name: Demo\n    zone: UTC")
        .replace("notice_url:", "answerime: true\n        notice_url:");
    world.apply(&text).await.unwrap();
    let (accepted, attempt) = submit(&world, json!({})).await;
    assert!(finish(&world.app, &answered_call(attempt), &[]).await.unwrap());
    let id = format!("msg_{}", accepted.call_id);
    let (delivery, _) = callbacks::get(&world.app, &world.principal(), &id).await.unwrap();
    let body: Value = serde_json::from_str(&delivery.event.body).unwrap();
    assert_eq!(body["answerime"], body["answertime"]);
    let expected = world.app.clock().now().plus_ms(5_100).compact_timestamp(chrono_tz::UTC);
    assert_eq!(body["answertime"], json!(expected));
}

#[tokio::test]
async fn other_accounts_cannot_read_or_resend() {
    let world = World::open().await;
    let (accepted, attempt) = submit(&world, json!({})).await;
    let conversation = attempt.queued.conversation_id.clone();
    assert!(finish(&world.app, &answered_call(attempt), &[]).await.unwrap());
    let operator = crate::Operator::authenticated("test");
    let other = AccountId::new("other");
    let (calls, deliveries) = (
        operator.in_account::<ReadCalls>(other.clone()),
        operator.in_account::<ReadDeliveries>(other.clone()),
    );
    let resender = operator.in_account::<ResendDeliveries>(other);
    let id = format!("msg_{}", accepted.call_id);
    let app = &world.app;
    let errors = [
        cdrs::get_call(app, &calls, &accepted.call_id).await.err(),
        cdrs::get_event_log(app, &calls, &conversation).await.err(),
        notices::get(app, &calls, &accepted.request_id).await.err(),
        notices::list_calls(app, &calls, &accepted.request_id, &PAGE).await.err(),
        callbacks::get(app, &deliveries, &id).await.err(),
        callbacks::resend(app, &resender, Resend::One(id.clone()), None).await.err(),
    ];
    for error in errors {
        assert_eq!(error.unwrap().code.name, "not_found");
    }
    assert!(
        cdrs::list_calls(app, &calls, &CallFilter::default(), &PAGE).await.unwrap().rows.is_empty()
    );
    let all = Resend::Matching(DeliveryFilter {
        state: Some(DeliveryState::Pending),
        ..DeliveryFilter::default()
    });
    let none = callbacks::resend(app, &resender, all, None).await.unwrap();
    assert_eq!(none.outcome, 0);

    let one = callbacks::resend(app, &world.principal(), Resend::One(id), None).await.unwrap();
    assert_eq!(one.outcome, 1);
    let account = AccountId::new(ACCOUNT);
    let entries = yunling_store::accounts::audit::list(
        app.store().reader(),
        &account,
        Default::default(),
        &PAGE,
    )
    .await
    .unwrap()
    .rows;
    assert_eq!(
        (entries[0].action.as_str(), &entries[0].detail["resent"]),
        ("delivery.resend", &json!(1))
    );
}
