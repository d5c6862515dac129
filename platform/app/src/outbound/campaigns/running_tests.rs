//! Tests running campaigns: retries in a long list, added numbers, the end time, narrowed hours,
//! and caller IDs that are removed or in cooldown.

#![expect(clippy::unwrap_used, reason = "tests")]
use yunling_domain::campaign::{CallResult, CooldownRule, NumberResult};
use yunling_domain::error_code::CONFLICT;
use yunling_store::campaigns::{CampaignState, ListMode};

use super::change::{self, CampaignAction};
use super::prepare_call::PreparedCall;
use super::tests::{
    DAY_MS, apply_action, create_draft, definition, end_call, end_calls, list_of, open_attempts,
    retry, run_feed, start_campaign, upload_as, view_of,
};
use super::*;
use crate::auth::{ReadCalls, SendNotices};
use crate::testing::fakes::{TENANT, World};

const MINUTE_MS: i64 = 60_000;
const HOUR_MS: i64 = 60 * MINUTE_MS;

/// Ends all open calls: the first with `first`, the others as confirmed.
async fn end_open_calls(world: &World, id: &RequestId, first: CallResult) {
    let mut attempts = open_attempts(world, id).await;
    end_call(world, attempts.remove(0), first, None).await;
    end_calls(world, attempts, CallResult::Confirmed, None).await;
}

fn count(view: &query::CampaignView, result: NumberResult) -> u32 {
    view.progress.campaign.count(result)
}

#[tokio::test]
async fn a_retry_does_not_wait_for_the_rest_of_the_list() {
    let world = World::open().await;
    let rules = CampaignDefinition { retries: vec![retry("busy", &[10])], ..definition() };
    let id = start_campaign(&world, &rules, &list_of(800)).await;
    run_feed(&world).await;
    end_open_calls(&world, &id, CallResult::Busy).await;
    assert_eq!(run_feed(&world).await.queued, 256);
    end_open_calls(&world, &id, CallResult::Confirmed).await;
    world.clock.advance_ms(11 * MINUTE_MS);
    assert_eq!(run_feed(&world).await.queued, 256, "of 289");
    assert_eq!(open_attempts(&world, &id).await[0].queued.to_as_entered, "13800000000");
}

#[tokio::test]
async fn numbers_are_added_and_none_is_lost_or_called_twice() {
    let world = World::open().await;
    let add_numbers = async |id: &RequestId, list: &str| {
        let imported = upload_as(&world, id, ListMode::Append, list.as_bytes()).await;
        imported.map(|imported| (imported.added, imported.counts.total, imported.counts.duplicates))
    };
    let id = create_draft(&world, &definition(), "number,amount\n13800000001,1\nx,2\n").await;
    // A corrected row from `rejected.csv`.
    let corrected = "number,amount,rejectedReason,rejectedLine\n13800000002,2,no number,3\n";
    assert_eq!(add_numbers(&id, corrected).await.unwrap(), (1, 2, 0));
    apply_action(&world, &id, CampaignAction::Start).await;
    assert_eq!(
        add_numbers(&id, corrected).await.unwrap_err().code,
        CONFLICT,
        "a running campaign rejects new numbers"
    );
    assert_eq!(run_feed(&world).await.queued, 2);
    end_open_calls(&world, &id, CallResult::Confirmed).await;
    apply_action(&world, &id, CampaignAction::Pause).await;
    assert_eq!(add_numbers(&id, &list_of(4)).await.unwrap(), (2, 4, 2));
    let replacement = upload_as(&world, &id, ListMode::Replace, list_of(1).as_bytes()).await;
    assert_eq!(
        replacement.unwrap_err().code,
        CONFLICT,
        "replacing the list would lose its call results"
    );
    apply_action(&world, &id, CampaignAction::Resume).await;
    assert_eq!(run_feed(&world).await.queued, 2);
    let queued_numbers: Vec<String> =
        open_attempts(&world, &id).await.into_iter().map(|row| row.queued.to_as_entered).collect();
    assert_eq!(queued_numbers, ["13800000000", "13800000003"]);
}

#[tokio::test]
async fn a_partial_addition_is_discarded() {
    let world = World::open().await;
    let id = create_draft(&world, &definition(), &list_of(2)).await;
    world
        .execute(
            "INSERT INTO campaign_number (request_id, n, to_number, to_shown, variables, state, \
             due_at, busy, no_answer, failed, unconfirmed, calls) SELECT request_id, 2, 'x', 'x', \
             variables, 0, 0, 0, 0, 0, 0, 0 FROM campaign_number WHERE n = 0",
        )
        .await;
    world.execute("UPDATE campaign SET state = 'loading', node = '10000'").await;
    assert_eq!(abort_interrupted_imports(&world.app).await.unwrap(), 1);
    apply_action(&world, &id, CampaignAction::Start).await;
    assert_eq!(run_feed(&world).await.queued, 2, "the original list is intact");
}

#[tokio::test]
async fn a_recurring_campaign_takes_a_new_list_and_reports_skipped_runs() {
    let world = World::open().await;
    let daily = CampaignDefinition { cron: Some("0 9 * * *".to_owned()), ..definition() };
    let id = start_campaign(&world, &daily, &list_of(1)).await;
    apply_action(&world, &id, CampaignAction::Pause).await;
    let imported = upload_as(&world, &id, ListMode::Replace, list_of(3).as_bytes()).await.unwrap();
    assert_eq!((imported.added, imported.counts.total), (3, 3));
    assert_eq!(view_of(&world, &id).await.progress.campaign.state, CampaignState::Paused);
    let resumed = apply_action(&world, &id, CampaignAction::Resume).await.progress.campaign;
    let plan = plan::plan_campaign(&world.app, &world.principal::<ReadCalls>(), &id).await.unwrap();
    assert_eq!(
        (Some(plan.at), plan.now),
        (resumed.next_fire_at, 3),
        "the plan is for the next run at 09:00"
    );
    world.clock.advance_ms(19 * HOUR_MS);
    // A run takes three passes: creation, copying the list, and feeding.
    for queued in [0, 0, 3] {
        assert_eq!(run_feed(&world).await.queued, queued);
    }
    world.clock.advance_ms(DAY_MS);
    run_feed(&world).await;
    let recurring = view_of(&world, &id).await.progress.campaign;
    assert_eq!(recurring.skipped_at, resumed.next_fire_at.map(|at| at.plus_ms(DAY_MS)));
}

#[tokio::test]
async fn a_campaign_finishes_at_its_end_and_cannot_start_after_it() {
    let world = World::open().await;
    let now = world.app.clock().now();
    let short = CampaignDefinition {
        ends_at: Some(now.plus_ms(2 * HOUR_MS)),
        retries: vec![retry("no_answer", &[1_440])],
        ..definition()
    };
    let late = create_draft(&world, &short, &list_of(1)).await;
    let id = start_campaign(&world, &short, &list_of(1)).await;
    run_feed(&world).await;
    end_open_calls(&world, &id, CallResult::NoAnswer).await;
    assert_eq!(
        run_feed(&world).await.live,
        1,
        "the campaign stays live because its end can be extended"
    );
    world.clock.advance_ms(2 * HOUR_MS);
    while run_feed(&world).await.live > 0 {}
    let view = view_of(&world, &id).await;
    assert_eq!(view.progress.campaign.state, CampaignState::Finished);
    assert_eq!(count(&view, NumberResult::NoAnswer), 1);
    let principal = world.principal::<SendNotices>();
    let error = change::change_campaign(&world.app, &principal, &late, CampaignAction::Start)
        .await
        .unwrap_err();
    assert_eq!(error.field.as_deref(), Some("endsAt"));

    // A recurring campaign fires at a time equal to its start.
    let tomorrow = now.plus_ms(19 * HOUR_MS);
    let cron = Some("0 9 * * *".to_owned());
    let daily = CampaignDefinition { cron, starts_at: Some(tomorrow), ..definition() };
    let id = start_campaign(&world, &daily, &list_of(1)).await;
    assert_eq!(view_of(&world, &id).await.progress.campaign.next_fire_at, Some(tomorrow));
}

#[tokio::test]
async fn cancelling_preserves_earlier_results() {
    let world = World::open().await;
    let rules = CampaignDefinition { retries: vec![retry("busy", &[10])], ..definition() };
    let id = start_campaign(&world, &rules, &list_of(300)).await;
    run_feed(&world).await;
    end_open_calls(&world, &id, CallResult::Busy).await;
    assert_eq!(run_feed(&world).await.queued, 44);
    apply_action(&world, &id, CampaignAction::Cancel).await;
    end_calls(
        &world,
        open_attempts(&world, &id).await,
        CallResult::Requeued,
        Some("campaign_cancelled"),
    )
    .await;
    while run_feed(&world).await.live > 0 {}
    let view = view_of(&world, &id).await;
    let counts = [NumberResult::Busy, NumberResult::Cancelled, NumberResult::Confirmed];
    assert_eq!(counts.map(|result| count(&view, result)), [1, 44, 255]);
}

#[tokio::test]
async fn narrowed_hours_apply_to_running_campaigns() {
    let mut world = World::open().await;
    let id = start_campaign(&world, &definition(), &list_of(1)).await;
    let mut settings = world.app.settings().clone();
    settings.calls.campaign_hours.to = "14:00".parse().unwrap();
    world.app = world.reopen_with_settings(settings).await;
    assert_eq!(run_feed(&world).await.queued, 0, "14:00 is outside the campaign hours");
    assert_eq!(view_of(&world, &id).await.progress.waiting(), 1);
}

#[tokio::test]
async fn narrowed_hours_apply_to_queued_calls() {
    let mut world = World::open().await;
    let id = start_campaign(&world, &definition(), &list_of(1)).await;
    run_feed(&world).await;
    let default_settings = world.app.settings().clone();
    let mut at_night = default_settings.clone();
    at_night.calls.campaign_hours.from = "22:00".parse().unwrap();
    at_night.calls.campaign_hours.to = "23:00".parse().unwrap();
    world.app = world.reopen_with_settings(at_night).await;
    let attempt = open_attempts(&world, &id).await.pop().unwrap();
    let spec = serde_json::to_value(view_of(&world, &id).await.contents).unwrap();
    let prepared = prepare_call::prepare_call(&world.app, &attempt.queued, spec).await.unwrap();
    assert_eq!(prepared, PreparedCall::Skip("calling_window"));
    end_call(&world, attempt, CallResult::Requeued, Some("calling_window")).await;
    world.clock.advance_ms(MINUTE_MS);
    assert_eq!(run_feed(&world).await.queued, 0);
    let plan = plan::plan_campaign(&world.app, &world.principal::<ReadCalls>(), &id).await.unwrap();
    assert_eq!(plan.never, [("calling_window", 1)].into());
    world.app = world.reopen_with_settings(default_settings).await;
    assert_eq!(run_feed(&world).await.queued, 1, "calling resumes once the hours are restored");
}

#[tokio::test]
async fn a_callee_sees_the_same_caller_id_for_half_a_year() {
    let world = World::open().await;
    world.apply(&TENANT.replace(", applications: [\"22\"]", "")).await.unwrap();
    let both = ["01080001001", "01080001002"].map(str::to_owned);
    // (days since the previous call, the campaign's caller IDs, expected caller ID)
    let cases = [
        (0, &both[1..], "+861080001002"),
        (1, &both[..], "+861080001002"),
        (30, &both[..], "+861080001002"),
        (179, &both[..], "+861080001002"),
        (181, &both[..], "+861080001001"),
    ];
    for (days, caller_ids, expected) in cases {
        world.clock.advance_ms(days * DAY_MS);
        let rules =
            CampaignDefinition { caller_ids: caller_ids.to_vec(), sticky: true, ..definition() };
        let id = start_campaign(&world, &rules, &list_of(1)).await;
        run_feed(&world).await;
        let attempt = open_attempts(&world, &id).await.pop().unwrap();
        assert_eq!(attempt.queued.from_number.as_deref(), Some(expected), "after {days} days");
        end_call(&world, attempt, CallResult::Confirmed, None).await;
    }
}

#[tokio::test]
async fn a_call_that_lost_its_caller_id_gets_another_one() {
    let world = World::open().await;
    world.apply(&TENANT.replace(", applications: [\"22\"]", "")).await.unwrap();
    let caller_ids = ["01080001002", "01080001001"].map(str::to_owned).to_vec();
    let mut retry_rule = retry("busy", &[10]);
    retry_rule.other_caller_id = true;
    let rules = CampaignDefinition { caller_ids, retries: vec![retry_rule], ..definition() };
    let id = start_campaign(&world, &rules, &list_of(1)).await;
    let caller_id_used = async |result, rule: Option<&str>| {
        run_feed(&world).await;
        let attempt = open_attempts(&world, &id).await.pop().unwrap();
        let caller_id_used = attempt.queued.from_number.clone().unwrap();
        end_call(&world, attempt, result, rule).await;
        run_feed(&world).await;
        world.clock.advance_ms(11 * MINUTE_MS);
        caller_id_used
    };
    assert_eq!(caller_id_used(CallResult::Busy, None).await, "+861080001002");
    assert_eq!(caller_id_used(CallResult::Requeued, Some("queue_max_wait")).await, "+861080001001");
    assert_eq!(
        caller_id_used(CallResult::Requeued, None).await,
        "+861080001001",
        "the caller ID that got a busy result is still avoided"
    );
    // The caller ID is removed while the call waits.
    let id =
        start_campaign(&world, &CampaignDefinition { retries: vec![], ..rules }, &list_of(1)).await;
    run_feed(&world).await;
    let attempt = open_attempts(&world, &id).await.pop().unwrap();
    assert_eq!(attempt.queued.from_number.as_deref(), Some("+861080001002"));
    world.apply(TENANT).await.unwrap();
    end_call(&world, attempt, CallResult::Refused, Some("caller_id_for_application")).await;
    world.clock.advance_ms(MINUTE_MS);
    run_feed(&world).await;
    let attempt = open_attempts(&world, &id).await.pop().unwrap();
    assert_eq!(attempt.queued.from_number.as_deref(), Some("+861080001001"));
}

#[tokio::test]
async fn queued_calls_do_not_use_a_caller_id_in_cooldown() {
    let world = World::open().await;
    let rules = CampaignDefinition {
        caller_ids: vec!["01080001001".to_owned()],
        cooldown: Some(CooldownRule { below_percent: 50, sample_size: 2, cooldown_minutes: 60 }),
        ..definition()
    };
    let id = start_campaign(&world, &rules, &list_of(3)).await;
    run_feed(&world).await;
    let mut attempts = open_attempts(&world, &id).await;
    let last = attempts.pop().unwrap();
    let spec = serde_json::to_value(view_of(&world, &id).await.contents).unwrap();
    let prepared =
        async || prepare_call::prepare_call(&world.app, &last.queued, spec.clone()).await.unwrap();
    assert!(matches!(prepared().await, PreparedCall::Notice(_)));
    end_calls(&world, attempts, CallResult::NoAnswer, None).await;
    assert_eq!(prepared().await, PreparedCall::Skip("caller_ids_rest"));
}
