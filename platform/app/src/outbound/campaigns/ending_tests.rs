//! Tests the campaign-finished callback, retention, and which calls count towards caps.

#![expect(clippy::unwrap_used, reason = "tests")]
use std::collections::BTreeMap;

use serde_json::{Value, json};
use yunling_domain::AccountId;
use yunling_domain::campaign::{CallResult, Caps};
use yunling_domain::error_code::{CALLEE_AT_LIMIT, DO_NOT_CALL};
use yunling_store::PageRequest;
use yunling_store::campaigns::CampaignState;
use yunling_store::deliveries::{self, NewDelivery};

use super::change::CampaignAction;
use super::tests::{
    DAY_MS, apply_action, create_draft, definition, end_call, end_calls, list_of, open_attempts,
    run_feed, start_campaign, view_of,
};
use super::*;
use crate::auth::{ReadCalls, SendNotices};
use crate::compliance::do_not_call;
use crate::outbound::notices;
use crate::outbound::notices::submit::{NoticeRequest, RequestMetadata};
use crate::system;
use crate::testing::fakes::{ACCOUNT, APPID, TENANT, World};

const PAGE: PageRequest = PageRequest { after: None, limit: 100 };

/// Returns a campaign's finished callback, if any.
async fn finished_callback(world: &World, id: &RequestId) -> Option<NewDelivery> {
    let (reader, account) = (world.app.store().reader(), AccountId::new(ACCOUNT));
    let found = deliveries::get(reader, &account, &format!("msg_{id}")).await.unwrap();
    found.map(|(row, _)| row.event)
}

/// Ends every queued call.
async fn end_all(world: &World, id: &RequestId, result: CallResult) {
    end_calls(world, open_attempts(world, id).await, result, None).await;
}

#[tokio::test]
async fn sends_the_finished_callback_once_if_requested() {
    let world = World::open().await;
    let url = "https://example.com/over".to_owned();
    let with_callback = CampaignDefinition {
        finished_url: Some(url.clone()),
        userdata: Some("u1".to_owned()),
        ..definition()
    };
    let id = start_campaign(&world, &with_callback, &list_of(2)).await;
    let without_callback =
        start_campaign(&world, &definition(), "number,amount\n13900000001,1\n").await;
    run_feed(&world).await;
    end_all(&world, &id, CallResult::Confirmed).await;
    end_all(&world, &without_callback, CallResult::Confirmed).await;
    while run_feed(&world).await.live > 0 {}
    run_feed(&world).await;
    assert_eq!(finished_callback(&world, &without_callback).await, None);
    let callback = finished_callback(&world, &id).await.unwrap();
    assert_eq!(
        (callback.url.as_str(), callback.kind.as_str()),
        (url.as_str(), "campaign.finished")
    );
    let body: Value = serde_json::from_str(&callback.body).unwrap();
    assert_eq!(body["counts"]["confirmed"], 2, "{body}");
    assert_eq!(
        (&body["state"], &body["total"], &body["userdata"]),
        (&json!("finished"), &json!(2), &json!("u1"))
    );
    assert_eq!(view_of(&world, &id).await.finished_url, Some(url));
}

#[tokio::test]
async fn cancelled_campaign_reports_after_its_calls_end() {
    let world = World::open().await;
    let with_callback = CampaignDefinition {
        finished_url: Some("https://example.com/over".to_owned()),
        ..definition()
    };
    let id = start_campaign(&world, &with_callback, &list_of(300)).await;
    run_feed(&world).await;
    apply_action(&world, &id, CampaignAction::Cancel).await;
    run_feed(&world).await;
    assert_eq!(
        finished_callback(&world, &id).await,
        None,
        "no callback while calls are still open"
    );
    end_all(&world, &id, CallResult::Answered).await;
    while run_feed(&world).await.live > 0 {}
    let callback = finished_callback(&world, &id).await.unwrap();
    let body: Value = serde_json::from_str(&callback.body).unwrap();
    assert_eq!(
        (&body["state"], &body["counts"]["answered"], &body["counts"]["cancelled"]),
        (&json!("cancelled"), &json!(256), &json!(44))
    );
}

#[tokio::test]
async fn a_campaign_is_retained_as_long_as_its_cdrs() {
    let world = World::open().await;
    let id = start_campaign(&world, &definition(), "number,amount\n13800000001,1\nx,1\n").await;
    let running = start_campaign(&world, &definition(), "number,amount\n13800000002,1\n").await;
    run_feed(&world).await;
    end_all(&world, &id, CallResult::Confirmed).await;
    run_feed(&world).await;
    assert_eq!(view_of(&world, &id).await.progress.campaign.state, CampaignState::Finished);
    world.clock.advance_ms(3 * DAY_MS);
    assert_eq!(
        expire::expire_campaigns(&world.app).await.unwrap(),
        0,
        "campaigns do not expire without a retention period"
    );
    let with_retention =
        TENANT.replace("    name: Demo\n", "    name: Demo\n    cdr_keep_days: 2\n");
    world.apply(&with_retention).await.unwrap();
    assert_eq!(
        expire::expire_campaigns(&world.app).await.unwrap(),
        0,
        "a campaign is retained while it has call records"
    );
    assert_eq!(crate::cdrs::expire(&world.app).await.unwrap(), 1);
    assert_eq!(expire::expire_campaigns(&world.app).await.unwrap(), 1);
    assert_eq!(expire::expire_campaigns(&world.app).await.unwrap(), 0);
    let error =
        query::get_campaign(&world.app, &world.principal::<ReadCalls>(), &id).await.unwrap_err();
    assert_eq!(error.code, NOT_FOUND);
    assert_eq!(
        view_of(&world, &running).await.progress.dispatched,
        1,
        "a running campaign is retained"
    );
    let page = query::list_campaigns(&world.app, &world.principal(), None, &PAGE).await.unwrap();
    assert_eq!(page.rows.len(), 1);
}

#[tokio::test]
async fn deleted_accounts_campaigns_are_cancelled_and_expire() {
    let world = World::open().await;
    create_draft(&world, &definition(), &list_of(1)).await;
    start_campaign(&world, &definition(), &list_of(2)).await;
    let paused = start_campaign(&world, &definition(), &list_of(3)).await;
    apply_action(&world, &paused, CampaignAction::Pause).await;
    assert_eq!(system::cancel_orphans(&world.app).await.unwrap(), 0, "the account still exists");
    world.prune("set: tenant.yaml\naccounts: []\n").await.unwrap();
    assert_eq!(system::cancel_orphans(&world.app).await.unwrap(), 3);
    assert_eq!(system::cancel_orphans(&world.app).await.unwrap(), 0);
    while run_feed(&world).await.live > 0 {}
    assert_eq!(
        expire::expire_campaigns(&world.app).await.unwrap(),
        0,
        "the retention period has not passed yet"
    );
    let keep_days = i64::from(world.app.settings().recordings.keep_days);
    world.clock.advance_ms(keep_days * DAY_MS + 1);
    assert_eq!(expire::expire_campaigns(&world.app).await.unwrap(), 3);
}

async fn submit_notice(world: &World, to: &str) -> Result<notices::submit::AcceptedCall, AppError> {
    let body = json!({
        "appid": APPID, "to": to, "contents": [{ "type": "digits", "content": "1" }],
    });
    let request = NoticeRequest::from_body(body.to_string().as_bytes())?;
    let principal = world.principal::<SendNotices>();
    notices::submit(&world.app, &principal, &request, RequestMetadata::default()).await
}

#[tokio::test]
async fn do_not_call_blocks_notices_but_not_captchas() {
    let world = World::open().await;
    let principal = world.principal::<SendNotices>();
    do_not_call::add_number(&world.app, &principal, "+86 138 0010 0001", "").await.unwrap();
    let error = submit_notice(&world, "13800100001").await.unwrap_err();
    assert_eq!(error.code, DO_NOT_CALL);
    submit_notice(&world, "13800100002").await.unwrap();
    let body = json!({ "appid": APPID, "to": "13800100001", "code": "1234" }).to_string();
    let captcha = notices::captcha::CaptchaRequest::from_body(body.as_bytes()).unwrap();
    notices::submit_captcha(&world.app, &principal, &captcha, RequestMetadata::default())
        .await
        .unwrap();
    do_not_call::remove_number(&world.app, &principal, "13800100001").await.unwrap();
    submit_notice(&world, "13800100001").await.unwrap();
}

#[tokio::test]
async fn account_caps_count_every_unsolicited_call() {
    let world = World::open().await;
    let capped =
        TENANT.replace("queue_max_len: 3 }", "queue_max_len: 3, calls_per_callee_a_day: 1 }");
    world.apply(&capped).await.unwrap();
    let (first, second) = ("13800000000", "13800000001");
    let accepted = submit_notice(&world, first).await.unwrap();
    submit_notice(&world, first).await.unwrap();
    let attempt = open_attempts(&world, &accepted.request_id).await.pop().unwrap();
    end_call(&world, attempt, CallResult::Answered, None).await;
    assert_eq!(submit_notice(&world, first).await.unwrap_err().code, CALLEE_AT_LIMIT);

    // The account's caps apply to a campaign without its own, and notices count towards them.
    let id = start_campaign(&world, &definition(), &list_of(2)).await;
    assert_eq!(run_feed(&world).await.queued, 1);
    let rows =
        report::list_numbers(&world.app, &world.principal(), &id, &Default::default(), None, 10)
            .await
            .unwrap();
    assert_eq!(rows[0].rule.as_deref(), Some("day_cap"), "{rows:?}");
    end_all(&world, &id, CallResult::NoAnswer).await;
    assert_eq!(submit_notice(&world, second).await.unwrap_err().code, CALLEE_AT_LIMIT);
    world.clock.advance_ms(DAY_MS);
    submit_notice(&world, second).await.unwrap();
    assert_eq!(run_feed(&world).await.queued, 1, "the capped number is called the next day");
}

#[tokio::test]
async fn a_call_that_ends_while_calls_are_counted_counts_once() {
    let world = World::open().await;
    let capped =
        TENANT.replace("queue_max_len: 3 }", "queue_max_len: 3, calls_per_callee_a_day: 2 }");
    world.apply(&capped).await.unwrap();
    let accepted = submit_notice(&world, "13800000000").await.unwrap();
    let attempt = open_attempts(&world, &accepted.request_id).await.pop().unwrap();
    end_call(&world, attempt, CallResult::Answered, None).await;
    // Simulates a reader that sees the call first as active and then as ended.
    world.execute("UPDATE attempt SET state = 3, invited_at = created_at").await;
    submit_notice(&world, "13800000000").await.unwrap();
}

#[tokio::test]
async fn the_calls_of_batches_and_notices_count_for_a_campaigns_caps() {
    let world = World::open().await;
    let accepted = submit_notice(&world, "13800000000").await.unwrap();
    let attempt = open_attempts(&world, &accepted.request_id).await.pop().unwrap();
    end_call(&world, attempt, CallResult::Busy, None).await;
    let capped = CampaignDefinition { caps: Caps { a_day: Some(1), a_week: None }, ..definition() };
    let id = start_campaign(&world, &capped, &list_of(2)).await;
    let plan = plan::plan_campaign(&world.app, &world.principal(), &id).await.unwrap();
    assert_eq!((plan.now, plan.later.values().sum::<u32>()), (1, 1));
    assert_eq!(plan.never, BTreeMap::new());
    assert_eq!(run_feed(&world).await.queued, 1);
}

#[tokio::test]
async fn an_announcements_rule_replaces_the_results_rule() {
    use yunling_domain::announcement::AnnouncementClass::{Busy, Nonexistent, SwitchedOff};
    use yunling_domain::campaign::RetryRule;
    use yunling_domain::conversation::Summary;

    use super::{redial, report, tests};
    use crate::conversations::finish::{ConversationDetails, finish};

    let world = World::open().await;
    let rule = |on, after_min| RetryRule { on, after_min, other_caller_id: false };
    let rules = CampaignDefinition {
        retries: vec![tests::retry("no_answer", &[10])],
        announcement_retries: vec![rule(Nonexistent, vec![]), rule(SwitchedOff, vec![60, 60])],
        ..definition()
    };
    let id = start_campaign(&world, &rules, &list_of(3)).await;
    // (minutes waited, each number that is then called with its announcement)
    let rounds: [(i64, &[_]); 5] = [
        (0, &[('0', Some(Nonexistent)), ('1', Some(SwitchedOff)), ('2', Some(Busy))]),
        (11, &[('2', None)]),
        (50, &[('1', Some(SwitchedOff))]),
        (61, &[('1', Some(SwitchedOff))]),
        (61, &[]),
    ];
    for (minutes, calls) in rounds {
        world.clock.advance_ms(minutes * 60_000);
        run_feed(&world).await;
        let attempts = open_attempts(&world, &id).await;
        assert_eq!(attempts.len(), calls.len(), "{calls:?}");
        for (attempt, (last_digit, class)) in attempts.into_iter().zip(calls) {
            assert!(attempt.queued.to_number.ends_with(*last_digit));
            let mut leg = tests::leg(&attempt, CallResult::NoAnswer, world.app.clock().now());
            leg.termination.as_mut().unwrap().announcement = *class;
            let details =
                ConversationDetails::new(attempt, Summary::Notice { input_key: None }, vec![leg]);
            finish(&world.app, &details, &[]).await.unwrap();
        }
        run_feed(&world).await;
    }
    let results = report::get_report(&world.app, &world.principal(), &id).await.unwrap();
    assert_eq!(results.announcements, [(Nonexistent, 1), (SwitchedOff, 1)].into());
    assert_eq!(results.calls(CallResult::NoAnswer), 6);
    let (principal, request) = (world.principal(), redial::Redial::default());
    let draft = redial::redial_campaign(&world.app, &principal, &id, &request, None).await.unwrap();
    assert_eq!(draft.outcome.progress.campaign.total, 2, "the nonexistent number is left out");
}
