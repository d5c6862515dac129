//! What meets a campaign on its way: retries beside a long list, more numbers, its end, narrower hours,
//! and caller IDs that are lost or rest.

#![expect(clippy::unwrap_used, reason = "tests")]
use super::brief::Brief;
use super::change::{self, Change};
use super::tests::{
    DAY_MS, changed, definition, end, end_together, fed, list_of, made, queued, read, retry,
    started, take,
};
use super::*;
use crate::auth::{ReadCalls, SendNotices};
use crate::fakes::{TENANT, World};
use yunling_domain::campaign::{CallResult, NumberResult, RestRule};
use yunling_domain::error_code::CONFLICT;
use yunling_store::campaigns::{CampaignState, ListKind};

const MINUTE_MS: i64 = 60_000;
const HOUR_MS: i64 = 60 * MINUTE_MS;

/// Ends whatever is out: the first call so, the others confirmed.
async fn end_out(world: &World, id: &RequestId, first: CallResult) {
    let mut out = queued(world, id).await;
    end(world, out.remove(0), first, None).await;
    end_together(world, out, CallResult::Confirmed, None).await;
}

fn count(view: &get::CampaignView, result: NumberResult) -> u32 {
    view.progress.campaign.count(result)
}

#[tokio::test]
async fn a_retry_does_not_wait_for_the_rest_of_the_list() {
    let world = World::open().await;
    let rules = Definition { retries: vec![retry("busy", &[10])], ..definition() };
    let id = started(&world, &rules, &list_of(800)).await;
    fed(&world).await;
    end_out(&world, &id, CallResult::Busy).await;
    assert_eq!(fed(&world).await.queued, 256);
    end_out(&world, &id, CallResult::Confirmed).await;
    world.clock.advance_ms(11 * MINUTE_MS);
    assert_eq!(fed(&world).await.queued, 256, "of 289");
    assert_eq!(queued(&world, &id).await[0].queued.to_shown, "13800000000");
}

#[tokio::test]
async fn numbers_are_added_and_none_is_lost_or_called_twice() {
    let world = World::open().await;
    let more = async |id: &RequestId, list: &str| {
        let taken = take(&world, id, ListKind::More, list.as_bytes()).await;
        taken.map(|taken| (taken.added, taken.now.total, taken.now.duplicates))
    };
    let id = made(&world, &definition(), "number,amount\n13800000001,1\nx,2\n").await;
    // As `rejected.csv` gives it back, corrected.
    let corrected = "number,amount,rejectedReason,rejectedLine\n13800000002,2,no number,3\n";
    assert_eq!(more(&id, corrected).await.unwrap(), (1, 2, 0));
    changed(&world, &id, Change::Start).await;
    assert_eq!(more(&id, corrected).await.unwrap_err().code, CONFLICT, "it runs");
    assert_eq!(fed(&world).await.queued, 2);
    end_out(&world, &id, CallResult::Confirmed).await;
    changed(&world, &id, Change::Pause).await;
    assert_eq!(more(&id, &list_of(4)).await.unwrap(), (2, 4, 2));
    let whole = take(&world, &id, ListKind::Whole, list_of(1).as_bytes()).await;
    assert_eq!(whole.unwrap_err().code, CONFLICT, "what became of its numbers would be forgotten");
    changed(&world, &id, Change::Resume).await;
    assert_eq!(fed(&world).await.queued, 2);
    let shown: Vec<String> =
        queued(&world, &id).await.into_iter().map(|row| row.queued.to_shown).collect();
    assert_eq!(shown, ["13800000000", "13800000003"]);
}

#[tokio::test]
async fn half_of_what_was_to_be_added_is_nothing() {
    let world = World::open().await;
    let id = made(&world, &definition(), &list_of(2)).await;
    world
        .execute(
            "INSERT INTO campaign_number (request_id, n, to_number, to_shown, variables, state, \
             due_at, busy, no_answer, failed, unconfirmed, calls) SELECT request_id, 2, 'x', 'x', \
             variables, 0, 0, 0, 0, 0, 0, 0 FROM campaign_number WHERE n = 0",
        )
        .await;
    world.execute("UPDATE campaign SET state = 'loading', node = '10000'").await;
    assert_eq!(reset_unfinished_lists(&world.app).await.unwrap(), 1);
    changed(&world, &id, Change::Start).await;
    assert_eq!(fed(&world).await.queued, 2, "the list is as it was");
}

#[tokio::test]
async fn a_recurring_campaign_gets_a_new_list_and_tells_what_it_left_out() {
    let world = World::open().await;
    let daily = Definition { cron: Some("0 9 * * *".to_owned()), ..definition() };
    let id = started(&world, &daily, &list_of(1)).await;
    changed(&world, &id, Change::Pause).await;
    let taken = take(&world, &id, ListKind::Whole, list_of(3).as_bytes()).await.unwrap();
    assert_eq!((taken.added, taken.now.total), (3, 3));
    assert_eq!(read(&world, &id).await.progress.campaign.state, CampaignState::Paused);
    let resumed = changed(&world, &id, Change::Resume).await.progress.campaign;
    let plan = plan::run(&world.app, &world.caller::<ReadCalls>(), &id).await.unwrap();
    assert_eq!((Some(plan.at), plan.now), (resumed.next_fire_at, 3), "as it will be at nine");
    world.clock.advance_ms(19 * HOUR_MS);
    // A run is begun, then filled, then fed.
    for queued in [0, 0, 3] {
        assert_eq!(fed(&world).await.queued, queued);
    }
    world.clock.advance_ms(DAY_MS);
    fed(&world).await;
    let pattern = read(&world, &id).await.progress.campaign;
    assert_eq!(pattern.skipped_at, resumed.next_fire_at.map(|at| at.plus_ms(DAY_MS)));
}

#[tokio::test]
async fn a_campaign_is_over_at_its_end_and_cannot_begin_after_it() {
    let world = World::open().await;
    let now = world.app.clock().now();
    let short = Definition {
        ends_at: Some(now.plus_ms(2 * HOUR_MS)),
        retries: vec![retry("no_answer", &[1_440])],
        ..definition()
    };
    let late = made(&world, &short, &list_of(1)).await;
    let id = started(&world, &short, &list_of(1)).await;
    fed(&world).await;
    end_out(&world, &id, CallResult::NoAnswer).await;
    assert_eq!(fed(&world).await.live, 1, "its end may still be put off");
    world.clock.advance_ms(2 * HOUR_MS);
    while fed(&world).await.live > 0 {}
    let view = read(&world, &id).await;
    assert_eq!(view.progress.campaign.state, CampaignState::Finished);
    assert_eq!(count(&view, NumberResult::NoAnswer), 1);
    let caller = world.caller::<SendNotices>();
    let refusal = change::run(&world.app, &caller, &late, Change::Start).await.unwrap_err();
    assert_eq!(refusal.field.as_deref(), Some("endsAt"));

    // A recurring one begins with the time that is its very start.
    let tomorrow = now.plus_ms(19 * HOUR_MS);
    let cron = Some("0 9 * * *".to_owned());
    let daily = Definition { cron, starts_at: Some(tomorrow), ..definition() };
    let id = started(&world, &daily, &list_of(1)).await;
    assert_eq!(read(&world, &id).await.progress.campaign.next_fire_at, Some(tomorrow));
}

#[tokio::test]
async fn who_was_called_before_a_cancellation_keeps_what_it_came_to() {
    let world = World::open().await;
    let rules = Definition { retries: vec![retry("busy", &[10])], ..definition() };
    let id = started(&world, &rules, &list_of(300)).await;
    fed(&world).await;
    end_out(&world, &id, CallResult::Busy).await;
    assert_eq!(fed(&world).await.queued, 44);
    changed(&world, &id, Change::Cancel).await;
    end_together(
        &world,
        queued(&world, &id).await,
        CallResult::PutBack,
        Some("campaign_cancelled"),
    )
    .await;
    while fed(&world).await.live > 0 {}
    let view = read(&world, &id).await;
    let counts = [NumberResult::Busy, NumberResult::Cancelled, NumberResult::Confirmed];
    assert_eq!(counts.map(|result| count(&view, result)), [1, 44, 255]);
}

#[tokio::test]
async fn hours_that_the_operator_narrows_hold_for_campaigns_that_run() {
    let mut world = World::open().await;
    let id = started(&world, &definition(), &list_of(1)).await;
    let mut settings = world.app.settings().clone();
    settings.calls.campaign_hours.to = "14:00".parse().unwrap();
    world.app = world.reopened_under(settings).await;
    assert_eq!(fed(&world).await.queued, 0, "it is two in the afternoon");
    assert_eq!(read(&world, &id).await.progress.waiting(), 1);
}

#[tokio::test]
async fn narrower_hours_hold_for_calls_that_wait_for_a_line() {
    let mut world = World::open().await;
    let id = started(&world, &definition(), &list_of(1)).await;
    fed(&world).await;
    let usual = world.app.settings().clone();
    let mut at_night = usual.clone();
    at_night.calls.campaign_hours.from = "22:00".parse().unwrap();
    at_night.calls.campaign_hours.to = "23:00".parse().unwrap();
    world.app = world.reopened_under(at_night).await;
    let attempt = queued(&world, &id).await.pop().unwrap();
    let spec = serde_json::to_value(read(&world, &id).await.contents).unwrap();
    let told = brief::run(&world.app, &attempt.queued, spec).await.unwrap();
    assert_eq!(told, Brief::Withhold("calling_window"));
    end(&world, attempt, CallResult::PutBack, Some("calling_window")).await;
    world.clock.advance_ms(MINUTE_MS);
    assert_eq!(fed(&world).await.queued, 0);
    let plan = plan::run(&world.app, &world.caller::<ReadCalls>(), &id).await.unwrap();
    assert_eq!(plan.never, [("calling_window", 1)].into());
    world.app = world.reopened_under(usual).await;
    assert_eq!(fed(&world).await.queued, 1, "the hours are back");
}

#[tokio::test]
async fn a_callee_sees_the_same_caller_id_for_half_a_year() {
    let world = World::open().await;
    world.apply(&TENANT.replace(", applications: [\"22\"]", "")).await.unwrap();
    let both = ["01080001001", "01080001002"].map(str::to_owned);
    // (days since the call before, caller IDs of the campaign, shown)
    let cases = [
        (0, &both[1..], "+861080001002"),
        (1, &both[..], "+861080001002"),
        (30, &both[..], "+861080001002"),
        (179, &both[..], "+861080001002"),
        (181, &both[..], "+861080001001"),
    ];
    for (days, caller_ids, shown) in cases {
        world.clock.advance_ms(days * DAY_MS);
        let rules = Definition { caller_ids: caller_ids.to_vec(), sticky: true, ..definition() };
        let id = started(&world, &rules, &list_of(1)).await;
        fed(&world).await;
        let attempt = queued(&world, &id).await.pop().unwrap();
        assert_eq!(attempt.queued.from_number.as_deref(), Some(shown), "after {days} days");
        end(&world, attempt, CallResult::Confirmed, None).await;
    }
}

#[tokio::test]
async fn a_call_that_lost_its_caller_id_gets_another_one() {
    let world = World::open().await;
    world.apply(&TENANT.replace(", applications: [\"22\"]", "")).await.unwrap();
    let caller_ids = ["01080001002", "01080001001"].map(str::to_owned).to_vec();
    let mut other = retry("busy", &[10]);
    other.other_caller_id = true;
    let rules = Definition { caller_ids, retries: vec![other], ..definition() };
    let id = started(&world, &rules, &list_of(1)).await;
    let shown = async |result, rule: Option<&str>| {
        fed(&world).await;
        let attempt = queued(&world, &id).await.pop().unwrap();
        let shown = attempt.queued.from_number.clone().unwrap();
        end(&world, attempt, result, rule).await;
        fed(&world).await;
        world.clock.advance_ms(11 * MINUTE_MS);
        shown
    };
    assert_eq!(shown(CallResult::Busy, None).await, "+861080001002");
    assert_eq!(shown(CallResult::PutBack, Some("queue_max_wait")).await, "+861080001001");
    assert_eq!(shown(CallResult::PutBack, None).await, "+861080001001", "it is still avoided");
    // The line is taken away while the call waits.
    let id = started(&world, &Definition { retries: vec![], ..rules }, &list_of(1)).await;
    fed(&world).await;
    let attempt = queued(&world, &id).await.pop().unwrap();
    assert_eq!(attempt.queued.from_number.as_deref(), Some("+861080001002"));
    world.apply(TENANT).await.unwrap();
    end(&world, attempt, CallResult::Refused, Some("caller_id_for_application")).await;
    world.clock.advance_ms(MINUTE_MS);
    fed(&world).await;
    let attempt = queued(&world, &id).await.pop().unwrap();
    assert_eq!(attempt.queued.from_number.as_deref(), Some("+861080001001"));
}

#[tokio::test]
async fn a_caller_id_that_rests_is_not_shown_by_calls_that_waited() {
    let world = World::open().await;
    let rules = Definition {
        caller_ids: vec!["01080001001".to_owned()],
        rest: Some(RestRule { below_percent: 50, over_calls: 2, rest_min: 60 }),
        ..definition()
    };
    let id = started(&world, &rules, &list_of(3)).await;
    fed(&world).await;
    let mut out = queued(&world, &id).await;
    let last = out.pop().unwrap();
    let spec = serde_json::to_value(read(&world, &id).await.contents).unwrap();
    let told = async || brief::run(&world.app, &last.queued, spec.clone()).await.unwrap();
    assert!(matches!(told().await, Brief::Say(_)));
    end_together(&world, out, CallResult::NoAnswer, None).await;
    assert_eq!(told().await, Brief::Withhold("caller_ids_rest"));
}
