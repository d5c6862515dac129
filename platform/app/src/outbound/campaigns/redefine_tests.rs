//! Tests changes to a draft or paused campaign, and new lists made from a campaign's results.

#![expect(clippy::unwrap_used, reason = "tests")]
use yunling_domain::Lang;
use yunling_domain::campaign::CallResult;
use yunling_domain::error_code::{BAD_PARAMETER, CONFLICT};
use yunling_store::campaigns::{self, CampaignState, DraftList, ListMode, NumberFilter, NumberRow};
use yunling_store::{StoreError, WritePriority};

use super::change::CampaignAction;
use super::query::CampaignView;
use super::tests::{
    DAY_MS, apply_action, create_draft, definition, end_call, list_of, open_attempts, retry,
    run_feed, start_campaign, upload_as, view_of,
};
use super::*;
use crate::auth::SendNotices;
use crate::requests::idempotency::Idempotency;
use crate::requests::list_text::ListFile;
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
    let id = start_campaign(&world, &definition(), &list_of(1)).await;
    apply_action(&world, &id, CampaignAction::Pause).await;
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

fn speaking(amount: &str) -> CampaignDefinition {
    let item = ContentInput { kind: "money".into(), content: amount.into(), lang: None };
    CampaignDefinition { contents: vec![item], ..definition() }
}

async fn rows_after(world: &World, id: &RequestId, after: Option<u32>) -> Vec<NumberRow> {
    let all = NumberFilter::default();
    report::list_numbers(&world.app, &world.principal(), id, &all, after, 9).await.unwrap()
}

#[tokio::test]
async fn a_drafts_new_message_must_fit_every_row() {
    let world = World::open().await;
    let rows =
        (0..600).map(|n| format!("138{n:08}\t1\t{n}\t1\t1\t1\n")).collect::<Vec<_>>().concat();
    let long = "1".repeat(201);
    let list = format!("number\tamount\tFee\ta\tb\tc\n{rows}13900000000\t1\t7\t\tmuch\t{long}\n");
    let id = create_draft(&world, &definition(), &list).await;
    let before = view_of(&world, &id).await.contents;
    for (content, expected) in [
        ("{due}", "no stored column \"due\""),
        ("{a}", "13900000000: a: the value is empty"),
        ("{b}", "13900000000: b: "),
        ("{c}", "13900000000: c: the stored value may be incomplete"),
    ] {
        let error = try_redefine(&world, &id, &speaking(content)).await.unwrap_err();
        assert_eq!((error.code, error.field.as_deref()), (CONFLICT, Some("contents")));
        assert!(error.detail.contains(expected), "{error}");
        assert_eq!(view_of(&world, &id).await.contents, before);
    }
    let message = try_redefine(&world, &id, &speaking("{fee}")).await.unwrap().contents;
    for (after, expected) in [(Some(2), "3"), (Some(599), "7")] {
        let variables = rows_after(&world, &id, after).await.swap_remove(0).variables;
        let spoken = message.fill(&serde_json::from_value(variables).unwrap()).unwrap();
        assert_eq!(spoken.contents[0].0.text(), expected);
    }
}

#[tokio::test]
async fn of_an_overlapping_upload_and_new_message_the_later_fails() {
    let world = World::open().await;
    let (app, principal) = (&world.app, world.principal::<SendNotices>());
    let (account, list) = (principal.account(), list_of(2));
    let id = create_draft(&world, &definition(), "number,amount,fee\n13900000000,1,2").await;
    let parsed =
        upload_list::parse_list(app, &principal, &id, list.as_bytes().into()).await.unwrap();
    let view = try_redefine(&world, &id, &speaking("{fee}")).await.unwrap();
    let permit = app.batch_capacity().acquire(account).unwrap();
    let stored =
        upload_list::store_list(app, account, &id, ListMode::Replace, parsed, permit).await;
    assert_eq!(stored.unwrap_err().code, CONFLICT);
    assert_eq!(view_of(&world, &id).await, view, "the list is intact");

    upload_as(&world, &id, ListMode::Append, b"number,fee\n13900000001,2").await.unwrap();
    let checked =
        DraftList { account: account.clone(), id, version: view.progress.campaign.list_version };
    let changed = app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move { checked.set_message(tx, &view.contents).await })
    });
    assert!(matches!(changed.await, Err(StoreError::Conflict(_))));
}

const NAMED_LIST: &str = "姓名,号码,amount,userdata\n甲,13800000000,1,\n=乙,13800000001,2,b\n\
                          丙,13800000002,3,\n丁,13800000003,4,\n";

async fn finish_named_list(world: &World, id: &RequestId) {
    use CallResult::{Answered, Busy, NoAnswer, NoSuchNumber};

    run_feed(world).await;
    let mut attempts = open_attempts(world, id).await;
    attempts.sort_by_key(|attempt| attempt.queued.to_number.clone());
    for (attempt, result) in attempts.into_iter().zip([Answered, Busy, NoSuchNumber, NoAnswer]) {
        end_call(world, attempt, result, None).await;
    }
    run_feed(world).await;
}

#[tokio::test]
async fn unanswered_numbers_are_called_again_by_a_new_draft() {
    let world = World::open().await;
    let ends_at = Some(world.app.clock().now().plus_ms(3_600_000));
    let id =
        start_campaign(&world, &CampaignDefinition { ends_at, ..definition() }, NAMED_LIST).await;
    let (principal, request) = (world.principal(), redial::Redial::default());
    let key = || Some(Idempotency::new("once", b"").unwrap());
    let redial = || redial::redial_campaign(&world.app, &principal, &id, &request, key());
    assert_eq!(redial().await.unwrap_err().field.as_deref(), Some("results"));
    finish_named_list(&world, &id).await;
    world.clock.advance_ms(2 * 3_600_000);
    let original = view_of(&world, &id).await;

    let draft = redial().await.unwrap().outcome;
    assert_eq!(redial().await.unwrap().outcome, draft, "a repeat creates nothing");
    let copy = draft.progress.campaign;
    assert_eq!((copy.state, &draft.contents), (CampaignState::Draft, &original.contents));
    let rows = rows_after(&world, &copy.id, None).await;
    let names: Vec<_> =
        rows.iter().filter_map(|row| row.cells.values(&copy.columns).next()).collect();
    assert_eq!((names, rows[0].userdata.as_deref()), (vec!["=乙", "丁"], Some("b")));
    apply_action(&world, &copy.id, CampaignAction::Start).await;
    assert_eq!(run_feed(&world).await.queued, 2);
    assert_eq!(view_of(&world, &id).await, original);
}

#[tokio::test]
async fn a_run_has_the_columns_of_its_recurring_campaign() {
    let world = World::open().await;
    let daily = CampaignDefinition { cron: Some("0 9 * * *".to_owned()), ..definition() };
    start_campaign(&world, &daily, NAMED_LIST).await;
    world.clock.advance_ms(DAY_MS);
    for _ in 0..2 {
        run_feed(&world).await;
    }
    let live = campaigns::cross_tenant::list_live(world.app.store().reader(), None).await.unwrap();
    let run = live.iter().find(|campaign| campaign.parent.is_some()).unwrap();
    let rows = rows_after(&world, &run.id, None).await;
    assert_eq!(Vec::from_iter(rows[0].cells.values(&run.columns)), ["甲", "1"]);
}

#[tokio::test]
async fn workbooks_are_localised_and_can_be_uploaded_again() {
    let world = World::open().await;
    let list = format!("{NAMED_LIST}\"戊,己\",01080001234,much,\n");
    let id = start_campaign(&world, &definition(), &list).await;
    finish_named_list(&world, &id).await;
    let (principal, all) = (world.principal(), NumberFilter::default());
    for (lang, name, row) in [
        (Lang::Zh, "spring_呼叫结果_2026-11-24.xlsx", "13800000002,丙,3,空号,,1"),
        (Lang::En, "spring_Results_2026-11-24.xlsx", "13800000002,丙,3,Unallocated number,,1"),
    ] {
        let file = xlsx::numbers(&world.app, &principal, &id, &all, lang).await.unwrap();
        let text = ListFile::from(&file.bytes[..]).text().unwrap().replace('"', "");
        assert!(file.name == name && text.contains(row), "{}: {text}", file.name);

        let file = xlsx::rejected(&world.app, &principal, &id, lang).await.unwrap();
        let other = create_draft(&world, &speaking("1"), &list_of(1)).await;
        upload_as(&world, &other, ListMode::Replace, &file.bytes).await.unwrap();
        let row = rows_after(&world, &other, None).await.swap_remove(0);
        assert_eq!(row.to_as_entered, "01080001234");
        assert_eq!(Vec::from_iter(row.cells.iter()), ["戊,己", "much"]);
    }
}
