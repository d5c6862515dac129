//! Tests changes to a draft or paused campaign.

#![expect(clippy::unwrap_used, reason = "tests")]
use yunling_domain::campaign::CallResult;
use yunling_domain::error_code::{BAD_PARAMETER, CONFLICT};

use super::change::CampaignAction;
use super::query::CampaignView;
use super::tests::{
    DAY_MS, apply_action, create_draft, definition, end_call, list_of, open_attempts, retry,
    run_feed, start_campaign, view_of,
};
use super::*;
use crate::auth::SendNotices;
use crate::testing::fakes::World;

fn hours(from: &str, to: &str) -> Vec<WindowInput> {
    vec![WindowInput { days: vec![], from: from.to_owned(), to: to.to_owned() }]
}

async fn try_redefine(
    world: &World,
    id: &RequestId,
    definition: &CampaignDefinition,
) -> Result<CampaignView, AppError> {
    redefine::redefine_campaign(&world.app, &world.principal::<SendNotices>(), id, definition).await
}

#[tokio::test]
async fn a_paused_campaign_resumes_with_its_new_rules() {
    let world = World::open().await;
    let morning = CampaignDefinition { windows: hours("09:00", "12:00"), ..definition() };
    let id = start_campaign(&world, &morning, &list_of(3)).await;
    assert_eq!(run_feed(&world).await.queued, 0, "14:00 is outside the calling window");
    let longer = CampaignDefinition {
        name: "summer".to_owned(),
        windows: hours("09:00", "18:00"),
        ends_at: Some(world.app.clock().now().plus_ms(DAY_MS)),
        caller_ids: vec!["01080001001".to_owned()],
        ..definition()
    };
    let error = try_redefine(&world, &id, &longer).await.unwrap_err();
    assert_eq!((error.code, error.field.as_deref()), (CONFLICT, None));
    apply_action(&world, &id, CampaignAction::Pause).await;
    for _ in 0..2 {
        let view = try_redefine(&world, &id, &longer).await.unwrap();
        let campaign = view.progress.campaign;
        assert_eq!((campaign.name.as_str(), campaign.total), ("summer", 3));
        assert_eq!(campaign.rules.schedule.ends_at, longer.ends_at);
    }
    assert_eq!(run_feed(&world).await.queued, 0, "the campaign stays paused");
    apply_action(&world, &id, CampaignAction::Resume).await;
    assert_eq!(run_feed(&world).await.queued, 3, "the new calling window applies immediately");
    let first = open_attempts(&world, &id).await.swap_remove(0);
    assert_eq!(first.queued.from_number.as_deref(), Some("+861080001001"));
}

#[tokio::test]
async fn a_stale_feed_pass_queues_nothing() {
    let world = World::open().await;
    let id = start_campaign(&world, &definition(), &list_of(3)).await;
    let before = view_of(&world, &id).await.progress.campaign;
    apply_action(&world, &id, CampaignAction::Pause).await;
    let other_caller_ids = vec!["01080001001".to_owned()];
    let new = CampaignDefinition { caller_ids: other_caller_ids, ..definition() };
    try_redefine(&world, &id, &new).await.unwrap();
    apply_action(&world, &id, CampaignAction::Resume).await;
    let now = world.app.clock().now();
    assert_eq!(feed::queue_due_numbers(&world.app, &before, 9, now).await.unwrap(), 0);
    assert_eq!(run_feed(&world).await.queued, 3);
}

#[tokio::test]
async fn redefining_preserves_a_retry_delay() {
    let world = World::open().await;
    let with_retry = CampaignDefinition { retries: vec![retry("busy", &[60])], ..definition() };
    let id = start_campaign(&world, &with_retry, &list_of(1)).await;
    run_feed(&world).await;
    let attempt = open_attempts(&world, &id).await.pop().unwrap();
    end_call(&world, attempt, CallResult::Busy, None).await;
    run_feed(&world).await;
    apply_action(&world, &id, CampaignAction::Pause).await;
    try_redefine(&world, &id, &with_retry).await.unwrap();
    apply_action(&world, &id, CampaignAction::Resume).await;
    assert_eq!(run_feed(&world).await.queued, 0);
    world.clock.advance_ms(61 * 60_000);
    assert_eq!(run_feed(&world).await.queued, 1);
}

#[tokio::test]
async fn a_recurring_campaign_fires_after_its_new_start() {
    let world = World::open().await;
    let daily = CampaignDefinition { cron: Some("0 9 * * *".to_owned()), ..definition() };
    let id = start_campaign(&world, &daily, &list_of(1)).await;
    apply_action(&world, &id, CampaignAction::Pause).await;
    let start = world.app.clock().now().plus_ms(2 * DAY_MS);
    let later = CampaignDefinition { starts_at: Some(start), ..daily };
    let campaign = try_redefine(&world, &id, &later).await.unwrap().progress.campaign;
    assert_eq!(
        campaign.next_fire_at,
        Some(start.plus_ms(19 * 3_600_000)),
        "the first run is at 09:00 on the day after the new start"
    );
}

#[tokio::test]
async fn errors_name_the_immutable_field() {
    let world = World::open().await;
    let id = create_draft(&world, &definition(), &list_of(1)).await;
    let text = |text: &str| Some(text.to_owned());
    let base = definition;
    let cases = [
        (CampaignDefinition { contents: base().contents[..1].to_vec(), ..base() }, "contents"),
        (CampaignDefinition { times: Some(3), ..base() }, "times"),
        (CampaignDefinition { finishkey: text("2"), ..base() }, "finishkey"),
        (CampaignDefinition { repeatkey: text("2"), ..base() }, "repeatkey"),
        (CampaignDefinition { userdata: text("x"), ..base() }, "userdata"),
        (
            CampaignDefinition { finished_url: text("https://example.com/x"), ..base() },
            "finishedUrl",
        ),
        (CampaignDefinition { cron: text("0 9 * * *"), ..base() }, "cron"),
    ];
    for (definition, field) in cases {
        let error = try_redefine(&world, &id, &definition).await.unwrap_err();
        assert_eq!((error.code, error.field.as_deref()), (CONFLICT, Some(field)));
    }
    let invalid = CampaignDefinition { windows: hours("12:00", "12:00"), ..base() };
    let error = try_redefine(&world, &id, &invalid).await.unwrap_err();
    assert_eq!((error.code, error.field.as_deref()), (BAD_PARAMETER, Some("windows[0]")));
    assert_eq!(view_of(&world, &id).await.progress.campaign.name, "spring");
}

#[tokio::test]
async fn the_result_url_is_inherited_until_it_is_set() {
    let world = World::open().await;
    let id = create_draft(&world, &definition(), &list_of(1)).await;
    let inherited = Some("http://127.0.0.1:9000/cdr");
    assert_eq!(view_of(&world, &id).await.inherited_cdr_url.as_deref(), inherited);
    let (first, second) = (Some("https://example.com/1"), Some("https://example.com/2"));
    for (sent, stored) in
        [(inherited, None), (first, first), (second, second), (None, second), (Some(""), None)]
    {
        let changed = CampaignDefinition { cdr_url: sent.map(str::to_owned), ..definition() };
        let view = try_redefine(&world, &id, &changed).await.unwrap();
        assert_eq!(view.cdr_url.as_deref(), stored, "after sending {sent:?}");
    }
}
