//! What may be changed of a campaign that is not calling, and what comes of it.

#![expect(clippy::unwrap_used, reason = "tests")]
use super::change::Change;
use super::get::CampaignView;
use super::tests::{
    DAY_MS, changed, definition, end, fed, list_of, made, queued, read, retry, started,
};
use super::*;
use crate::auth::SendNotices;
use crate::fakes::World;
use yunling_domain::campaign::CallResult;
use yunling_domain::error_code::{BAD_PARAMETER, CONFLICT};

fn hours(from: &str, to: &str) -> Vec<WindowText> {
    vec![WindowText { days: vec![], from: from.to_owned(), to: to.to_owned() }]
}

async fn redefined(
    world: &World,
    id: &RequestId,
    definition: &Definition,
) -> Result<CampaignView, AppError> {
    redefine::run(&world.app, &world.caller::<SendNotices>(), id, definition).await
}

#[tokio::test]
async fn a_paused_campaign_goes_on_by_its_new_rules() {
    let world = World::open().await;
    let morning = Definition { windows: hours("09:00", "12:00"), ..definition() };
    let id = started(&world, &morning, &list_of(3)).await;
    assert_eq!(fed(&world).await.queued, 0, "it is two in the afternoon");
    let longer = Definition {
        name: "summer".to_owned(),
        windows: hours("09:00", "18:00"),
        ends_at: Some(world.app.clock().now().plus_ms(DAY_MS)),
        caller_ids: vec!["01080001001".to_owned()],
        ..definition()
    };
    let running = redefined(&world, &id, &longer).await.unwrap_err();
    assert_eq!((running.code, running.field.as_deref()), (CONFLICT, None));
    changed(&world, &id, Change::Pause).await;
    for _ in 0..2 {
        let view = redefined(&world, &id, &longer).await.unwrap();
        let campaign = view.progress.campaign;
        assert_eq!((campaign.name.as_str(), campaign.total), ("summer", 3));
        assert_eq!(campaign.rules.schedule.ends_at, longer.ends_at);
    }
    assert_eq!(fed(&world).await.queued, 0, "it is paused all the same");
    changed(&world, &id, Change::Resume).await;
    assert_eq!(fed(&world).await.queued, 3, "now, and not tomorrow at nine");
    let first = queued(&world, &id).await.swap_remove(0);
    assert_eq!(first.queued.from_number.as_deref(), Some("+861080001001"));
}

#[tokio::test]
async fn whoever_looked_before_the_change_calls_nobody_by_the_old_rules() {
    let world = World::open().await;
    let id = started(&world, &definition(), &list_of(3)).await;
    let before = read(&world, &id).await.progress.campaign;
    changed(&world, &id, Change::Pause).await;
    let other_line = vec!["01080001001".to_owned()];
    let new = Definition { caller_ids: other_line, ..definition() };
    redefined(&world, &id, &new).await.unwrap();
    changed(&world, &id, Change::Resume).await;
    let now = world.app.clock().now();
    assert_eq!(feed::ask(&world.app, &before, 9, now).await.unwrap(), 0);
    assert_eq!(fed(&world).await.queued, 3);
}

#[tokio::test]
async fn a_pause_before_a_retry_is_kept() {
    let world = World::open().await;
    let again = Definition { retries: vec![retry("busy", &[60])], ..definition() };
    let id = started(&world, &again, &list_of(1)).await;
    fed(&world).await;
    let out = queued(&world, &id).await.pop().unwrap();
    end(&world, out, CallResult::Busy, None).await;
    fed(&world).await;
    changed(&world, &id, Change::Pause).await;
    redefined(&world, &id, &again).await.unwrap();
    changed(&world, &id, Change::Resume).await;
    assert_eq!(fed(&world).await.queued, 0);
    world.clock.advance_ms(61 * 60_000);
    assert_eq!(fed(&world).await.queued, 1);
}

#[tokio::test]
async fn a_recurring_campaign_comes_round_by_its_new_start() {
    let world = World::open().await;
    let daily = Definition { cron: Some("0 9 * * *".to_owned()), ..definition() };
    let id = started(&world, &daily, &list_of(1)).await;
    changed(&world, &id, Change::Pause).await;
    let start = world.app.clock().now().plus_ms(2 * DAY_MS);
    let later = Definition { starts_at: Some(start), ..daily };
    let campaign = redefined(&world, &id, &later).await.unwrap().progress.campaign;
    assert_eq!(campaign.next_fire_at, Some(start.plus_ms(19 * 3_600_000)), "at nine the day after");
}

#[tokio::test]
async fn what_cannot_be_changed_is_named() {
    let world = World::open().await;
    let id = made(&world, &definition(), &list_of(1)).await;
    let text = |text: &str| Some(text.to_owned());
    let base = definition;
    let cases = [
        (Definition { contents: base().contents[..1].to_vec(), ..base() }, "contents"),
        (Definition { times: Some(3), ..base() }, "times"),
        (Definition { finishkey: text("2"), ..base() }, "finishkey"),
        (Definition { repeatkey: text("2"), ..base() }, "repeatkey"),
        (Definition { userdata: text("x"), ..base() }, "userdata"),
        (Definition { finished_url: text("https://example.com/x"), ..base() }, "finishedUrl"),
        (Definition { cron: text("0 9 * * *"), ..base() }, "cron"),
    ];
    for (definition, field) in cases {
        let refusal = redefined(&world, &id, &definition).await.unwrap_err();
        assert_eq!((refusal.code, refusal.field.as_deref()), (CONFLICT, Some(field)));
    }
    let wrong = Definition { windows: hours("12:00", "12:00"), ..base() };
    let refusal = redefined(&world, &id, &wrong).await.unwrap_err();
    assert_eq!((refusal.code, refusal.field.as_deref()), (BAD_PARAMETER, Some("windows[0]")));
    assert_eq!(read(&world, &id).await.progress.campaign.name, "spring");
}

#[tokio::test]
async fn the_result_url_is_inherited_until_it_is_set() {
    let world = World::open().await;
    let id = made(&world, &definition(), &list_of(1)).await;
    let inherited = Some("http://127.0.0.1:9000/cdr");
    assert_eq!(read(&world, &id).await.inherited_cdr_url.as_deref(), inherited);
    let (first, second) = (Some("https://example.com/1"), Some("https://example.com/2"));
    for (sent, stored) in
        [(inherited, None), (first, first), (second, second), (None, second), (Some(""), None)]
    {
        let changed = Definition { cdr_url: sent.map(str::to_owned), ..definition() };
        let view = redefined(&world, &id, &changed).await.unwrap();
        assert_eq!(view.cdr_url.as_deref(), stored, "after sending {sent:?}");
    }
}
