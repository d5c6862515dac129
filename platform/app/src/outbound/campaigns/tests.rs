//! Campaign life-cycle tests.
//!
//! Long because it covers the whole life cycle and holds the shared helpers.

#![expect(clippy::unwrap_used, reason = "tests")]
use std::collections::BTreeMap;

use futures_util::future::join_all;
use yunling_domain::campaign::{CallResult, Caps, NumberResult, Rule};
use yunling_domain::conversation::{Party, Summary};
use yunling_domain::error_code::{BAD_PARAMETER, CALLER_ID_NOT_FOR_APPLICATION, CONFLICT};
use yunling_domain::records::call_cause::CallCause;
use yunling_domain::{AccountId, EndKind, Fault, Lang, Micros, Termination};
use yunling_store::attempts;
use yunling_store::attempts::{Attempt, DialPriority, for_request};
use yunling_store::campaigns::{CampaignState, ListCounts, ListMode};

use super::change::{self, CampaignAction};
use super::feed::{self, CampaignFeedReport};
use super::plan::DryRunOutcome;
use super::query::CampaignView;
use super::*;
use crate::auth::{ReadCalls, SendNotices};
use crate::conversations::finish::{ConversationDetails, LegRecord};
use crate::testing::fakes::{ACCOUNT, APPID, TENANT, World};
use crate::{cdrs, conversations};

pub(super) const DAY_MS: i64 = 24 * 3_600_000;

pub(super) fn definition() -> CampaignDefinition {
    CampaignDefinition {
        name: "spring".to_owned(),
        appid: APPID.to_owned(),
        contents: vec![
            ContentInput { kind: "voice".into(), content: "prompt1.wav".into(), lang: None },
            ContentInput { kind: "money".into(), content: "{amount}".into(), lang: None },
        ],
        finishkey: Some("1".to_owned()),
        ..CampaignDefinition::default()
    }
}

pub(super) fn retry(on: &str, after_min: &[u32]) -> RetryInput {
    RetryInput { on: on.to_owned(), after_min: after_min.to_vec(), other_caller_id: false }
}

pub(super) fn list_of(count: u32) -> String {
    let rows = (0..count).map(|n| format!("138{n:08},{n}.50\n"));
    format!("number,amount\n{}", rows.collect::<String>())
}

async fn upload(world: &World, id: &RequestId, file: &[u8]) -> Result<ListCounts, AppError> {
    Ok(upload_as(world, id, ListMode::Replace, file).await?.counts)
}

pub(super) async fn upload_as(
    world: &World,
    id: &RequestId,
    mode: ListMode,
    file: &[u8],
) -> Result<upload_list::ImportedList, AppError> {
    let principal = world.principal::<SendNotices>();
    let permit = world.app.batch_capacity().acquire(principal.account())?;
    upload_list::upload_list(&world.app, &principal, id, mode, file.into(), permit).await
}

pub(super) async fn create_draft(
    world: &World,
    definition: &CampaignDefinition,
    list: &str,
) -> RequestId {
    let principal = world.principal::<SendNotices>();
    let view =
        create::create_campaign(&world.app, &principal, definition, None).await.unwrap().outcome;
    let id = view.progress.campaign.id;
    upload(world, &id, list.as_bytes()).await.unwrap();
    id
}

pub(super) async fn start_campaign(
    world: &World,
    definition: &CampaignDefinition,
    list: &str,
) -> RequestId {
    let id = create_draft(world, definition, list).await;
    apply_action(world, &id, CampaignAction::Start).await;
    id
}

pub(super) async fn apply_action(
    world: &World,
    id: &RequestId,
    action: CampaignAction,
) -> CampaignView {
    change::change_campaign(&world.app, &world.principal::<SendNotices>(), id, action)
        .await
        .unwrap()
}

pub(super) async fn view_of(world: &World, id: &RequestId) -> CampaignView {
    query::get_campaign(&world.app, &world.principal::<ReadCalls>(), id).await.unwrap()
}

pub(super) async fn run_feed(world: &World) -> CampaignFeedReport {
    // As in production, only accounts that are due are fed.
    let live = yunling_store::campaigns::cross_tenant::list_live(world.app.store().reader(), None);
    let mut total = CampaignFeedReport { live: live.await.unwrap().len(), queued: 0 };
    for account in feed::accounts_due(&world.app).await.unwrap() {
        total.queued += feed::feed_campaigns(&world.app, Some(&account)).await.unwrap().queued;
    }
    total
}

/// Returns the attempts that have not ended.
pub(super) async fn open_attempts(world: &World, id: &RequestId) -> Vec<Attempt> {
    let reader = world.app.store().reader();
    let all = for_request(reader, &AccountId::new(ACCOUNT), id).await.unwrap();
    all.into_iter().filter(|item| item.state != attempts::AttemptState::Ended).collect()
}

pub(super) fn leg(attempt: &Attempt, result: CallResult, start: Micros) -> LegRecord {
    let answered = result.is_answered();
    let (reason, fault, code) = match result {
        CallResult::Confirmed | CallResult::Answered => (None, Fault::None, None),
        CallResult::Interrupted => (None, Fault::Platform, None),
        CallResult::OutcomeUnknown => (Some(2), Fault::Platform, None),
        CallResult::Busy => (Some(2), Fault::Callee, Some(486)),
        CallResult::NoAnswer => (Some(1), Fault::Callee, None),
        CallResult::Declined => (Some(2), Fault::Callee, Some(603)),
        CallResult::NoSuchNumber => (Some(2), Fault::Client, Some(404)),
        CallResult::Failed | CallResult::Refused | CallResult::Requeued => {
            (Some(2), Fault::Trunk, Some(503))
        }
    };
    let is_platform_failure =
        matches!(result, CallResult::OutcomeUnknown | CallResult::Interrupted);
    let mut termination =
        Termination::new(if is_platform_failure { EndKind::NoReply } else { EndKind::Rejected });
    termination.sip_code = code;
    LegRecord {
        answered_at: answered.then(|| start.plus_ms(10_000)),
        ended_at: start.plus_ms(30_000),
        trunk: Some("carrier-a".into()),
        cause: match reason {
            None => CallCause::Completed,
            Some(1) => CallCause::NoAnswer,
            Some(_) => CallCause::Failed,
        },
        termination: Some(termination),
        attempts: u8::from(result.was_dialled()),
        ..LegRecord::undialled(&attempt.queued, Party::FIRST, start, fault)
    }
}

/// Ends a call as the dispatcher would: after 30 s, with 20 s of talk time if answered.
pub(super) async fn end_call(
    world: &World,
    attempt: Attempt,
    result: CallResult,
    rule: Option<&str>,
) {
    let mut leg = leg(&attempt, result, world.app.clock().now());
    leg.rule = rule.map(str::to_owned).or(leg.rule);
    let input_key = (result == CallResult::Confirmed).then_some('1');
    let details = ConversationDetails::new(attempt, Summary::Notice { input_key }, vec![leg]);
    assert!(conversations::finish(&world.app, &details, &[]).await.unwrap());
}

/// Ends calls together. One by one, each would wait for its own delayed commit.
pub(super) async fn end_calls(
    world: &World,
    attempts: Vec<Attempt>,
    result: CallResult,
    rule: Option<&str>,
) {
    join_all(attempts.into_iter().map(|attempt| end_call(world, attempt, result, rule))).await;
}

/// Advances the test clock, which starts at 14:00 on Tuesday, 2026-11-24, Shanghai time.
fn advance_hours(world: &World, hours: i64) {
    world.clock.advance_ms(hours * 3_600_000);
}

fn counts(view: &CampaignView) -> BTreeMap<&'static str, u32> {
    let campaign = &view.progress.campaign;
    NumberResult::ALL
        .into_iter()
        .map(|result| (result.name(), campaign.count(result)))
        .filter(|(_, count)| *count > 0)
        .collect()
}

#[tokio::test]
async fn a_list_is_called_by_its_rules_and_counted() {
    let world = World::open().await;
    let rules = CampaignDefinition { retries: vec![retry("busy", &[10])], ..definition() };
    let id = start_campaign(&world, &rules, &list_of(4)).await;
    assert_eq!(run_feed(&world).await, CampaignFeedReport { live: 1, queued: 4 });
    assert_eq!(run_feed(&world).await.queued, 0, "all numbers are already queued");
    let view = view_of(&world, &id).await;
    assert_eq!((view.progress.waiting(), view.progress.dispatched), (0, 4));

    let attempts = open_attempts(&world, &id).await;
    let first = &attempts[0].queued;
    assert_eq!(
        (first.priority, first.to_as_entered.as_str()),
        (DialPriority::Batch, "13800000000")
    );
    let nine_in_the_evening = world.app.clock().now().plus_ms(7 * 3_600_000);
    assert_eq!(
        first.deadline_at, nine_in_the_evening,
        "the deadline is the end of the calling hours"
    );
    let spec = serde_json::to_value(&view.contents).unwrap();
    let prepared = prepare_call::prepare_call(&world.app, &attempts[3].queued, spec).await.unwrap();
    let prepare_call::PreparedCall::Notice(spec) = prepared else { panic!("{prepared:?}") };
    assert_eq!(spec.contents[1].0.text(), "3.50", "each call uses its own row's amount");

    let results =
        [CallResult::Confirmed, CallResult::Answered, CallResult::Busy, CallResult::NoSuchNumber];
    for (attempt, result) in attempts.into_iter().zip(results) {
        end_call(&world, attempt, result, None).await;
    }
    assert_eq!(run_feed(&world).await.queued, 0);
    let view = view_of(&world, &id).await;
    assert_eq!(
        counts(&view),
        BTreeMap::from([("confirmed", 1), ("answered", 1), ("no_such_number", 1)])
    );
    assert_eq!((view.progress.waiting(), view.progress.campaign.calls), (1, 4));

    // The busy number is retried ten minutes after its call ended.
    world.clock.advance_ms(10 * 60_000);
    assert_eq!(run_feed(&world).await.queued, 0, "the retry delay starts when the 30 s call ends");
    world.clock.advance_ms(30_000);
    assert_eq!(run_feed(&world).await.queued, 1);
    let again = open_attempts(&world, &id).await.pop().unwrap();
    assert_eq!(again.queued.to_as_entered, "13800000002");
    end_call(&world, again, CallResult::Busy, None).await;
    assert_eq!(run_feed(&world).await.live, 1);
    assert_eq!(run_feed(&world).await.live, 0, "the campaign has finished");
    let view = view_of(&world, &id).await;
    assert_eq!(view.progress.campaign.state, CampaignState::Finished);
    assert_eq!(view.progress.campaign.count(NumberResult::Busy), 1);

    let report =
        report::get_report(&world.app, &world.principal::<ReadCalls>(), &id).await.unwrap();
    assert_eq!((report.total_calls(), report.answered(), report.talk_s()), (5, 2, 40));
    assert_eq!(report.hours.len(), 1);
    let csv = report.to_csv(chrono_tz::Asia::Shanghai);
    assert!(csv.contains("14:00:00.000000+08:00,5,2,1,40\r\n"), "{csv}");
    assert!(csv.ends_with("all,5,2,1,40\r\n"), "{csv}");
}

#[tokio::test]
async fn rejected_rows_are_returned_with_their_reasons() {
    let world = World::open().await;
    let principal = world.principal::<SendNotices>();
    let id = create_draft(&world, &definition(), "number,amount\n1,1\n13800000001,much\n").await;
    let error = change::change_campaign(&world.app, &principal, &id, CampaignAction::Start)
        .await
        .unwrap_err();
    assert_eq!(error.code, CONFLICT);
    let list = "number,amount,userdata\n13800000001,1,a\n13800000001,2,b\nx,3,c\n";
    let counts = upload(&world, &id, list.as_bytes()).await.unwrap();
    assert_eq!((counts.total, counts.rejected, counts.duplicates), (1, 1, 1));
    let read_principal = world.principal::<ReadCalls>();
    let first =
        report::export_rejected(&world.app, &read_principal, &id, None, Lang::En).await.unwrap();
    let header = "number,amount,userdata,rejectedReason,rejectedLine\r\n";
    assert!(first.text.starts_with(&format!("{header}x,3,c,")), "{}", first.text);
    assert!(first.text.ends_with(",4\r\n"), "{}", first.text);
    assert_eq!(
        first.text.lines().count(),
        2,
        "the previous list's rejected rows are dropped: {}",
        first.text
    );
    let rest = report::export_rejected(&world.app, &read_principal, &id, first.after, Lang::En)
        .await
        .unwrap();
    assert_eq!((rest.text.as_str(), rest.after), ("", None));

    let bad = [&b"number\n1\n"[..], b"", b"number,amount\n\xff\n"];
    for file in bad {
        let error = upload(&world, &id, file).await.unwrap_err();
        assert_eq!((error.code, error.field.as_deref()), (BAD_PARAMETER, Some("body")));
    }
    assert_eq!(
        view_of(&world, &id).await.progress.campaign.total,
        1,
        "a failed upload leaves the previous list intact"
    );
    let gbk = b"\xba\xc5\xc2\xeb,amount\n13800000001,1\n13800000002,2\n";
    assert_eq!(
        upload(&world, &id, gbk).await.unwrap().total,
        2,
        "GBK, as saved by Chinese Excel, is accepted"
    );
    apply_action(&world, &id, CampaignAction::Start).await;
    let late_request = upload(&world, &id, list.as_bytes()).await;
    assert_eq!(late_request.unwrap_err().code, CONFLICT);
}

#[tokio::test]
async fn accepts_a_new_list_after_the_loading_node_died() {
    let world = World::open().await;
    let id = create_draft(&world, &definition(), &list_of(2)).await;
    world.execute("UPDATE campaign SET state = 'loading', node = '10009'").await;
    assert_eq!(upload(&world, &id, list_of(3).as_bytes()).await.unwrap_err().code, CONFLICT);
    assert_eq!(abort_orphaned_imports(&world.app).await.unwrap(), 1);
    assert_eq!(upload(&world, &id, list_of(3).as_bytes()).await.unwrap().total, 3);
}

#[tokio::test]
async fn a_loading_list_reports_its_stored_numbers() {
    let world = World::open().await;
    let id = create_draft(&world, &definition(), &list_of(5)).await;
    assert_eq!(view_of(&world, &id).await.stored_numbers, None);
    world.execute("UPDATE campaign SET state = 'loading', total = 2").await;
    assert_eq!(view_of(&world, &id).await.stored_numbers, Some(3));
    world.execute("DELETE FROM campaign_number WHERE n = 2").await;
    assert_eq!(view_of(&world, &id).await.stored_numbers, Some(0), "the old list is being dropped");
}

#[tokio::test]
async fn a_replaced_list_does_not_count_towards_the_limit() {
    let world = World::open().await;
    let id = create_draft(&world, &definition(), &list_of(3)).await;
    let mut settings = world.app.settings().clone();
    settings.calls.batch_max_waiting = 4;
    let app = world.reopen_with_settings(settings).await;
    let principal = world.principal::<SendNotices>();
    for (rows, is_accepted) in [(4, true), (5, false)] {
        let permit = app.batch_capacity().acquire(principal.account()).unwrap();
        let file = list_of(rows).into_bytes().into();
        let uploaded =
            upload_list::upload_list(&app, &principal, &id, ListMode::Replace, file, permit).await;
        assert_eq!(uploaded.is_ok(), is_accepted, "{rows}");
    }
}

#[tokio::test]
async fn a_number_without_a_channel_is_requeued_without_a_record() {
    let world = World::open().await;
    let id = start_campaign(&world, &definition(), &list_of(1)).await;
    run_feed(&world).await;
    let attempt = open_attempts(&world, &id).await.pop().unwrap();
    end_call(&world, attempt, CallResult::Requeued, Some("queue_max_wait")).await;
    let read_principal = world.principal::<ReadCalls>();
    let page = yunling_store::PageRequest { after: None, limit: 10 };
    let calls = crate::outbound::notices::list_calls(&world.app, &read_principal, &id, &page)
        .await
        .unwrap();
    assert!(calls.rows.is_empty(), "a call that was never placed has no record");
    world.clock.advance_ms(60_000);
    assert_eq!(run_feed(&world).await.queued, 1, "the requeued number is called later");
    let again = open_attempts(&world, &id).await.pop().unwrap();
    end_call(&world, again, CallResult::Refused, Some("destination_class")).await;
    run_feed(&world).await;
    assert_eq!(counts(&view_of(&world, &id).await), BTreeMap::from([("refused", 1)]));
    let calls = crate::outbound::notices::list_calls(&world.app, &read_principal, &id, &page)
        .await
        .unwrap();
    assert_eq!(calls.rows.len(), 1, "a permanent policy rejection produces a call record");
    let rows =
        report::list_numbers(&world.app, &read_principal, &id, &Default::default(), None, 10)
            .await
            .unwrap();
    assert_eq!(
        rows[0].rule.as_deref(),
        Some("destination_class"),
        "the number's row names the rule"
    );
}

#[tokio::test]
async fn a_possibly_dialled_number_is_not_requeued() {
    let world = World::open().await;
    let id = start_campaign(&world, &definition(), &list_of(1)).await;
    run_feed(&world).await;
    let mut attempt = open_attempts(&world, &id).await.pop().unwrap();
    // A restored row is marked like this if its call may have been made after the backup.
    attempt.invited_at = Some(world.app.clock().now());
    end_call(&world, attempt, CallResult::Requeued, None).await;
    world.clock.advance_ms(60_000);
    assert_eq!(run_feed(&world).await.queued, 0);
    assert_eq!(counts(&view_of(&world, &id).await), BTreeMap::from([("failed", 1)]));
}

#[tokio::test]
async fn a_call_record_has_the_rows_own_userdata_or_else_the_campaigns() {
    let world = World::open().await;
    let echoing = CampaignDefinition { userdata: Some("spring".to_owned()), ..definition() };
    let list = "number,amount,userdata\n13800000000,1,order 7\n13800000001,1,\n";
    let id = start_campaign(&world, &echoing, list).await;
    run_feed(&world).await;
    let cases = [("order 7", CallResult::Refused), ("spring", CallResult::Answered)];
    for (attempt, (expected, result)) in open_attempts(&world, &id).await.into_iter().zip(cases) {
        let call = attempt.queued.call_id.clone();
        end_call(&world, attempt, result, Some("destination_class")).await;
        run_feed(&world).await;
        let record = cdrs::get(&world.app, &world.principal::<ReadCalls>(), call.as_str()).await;
        assert_eq!(record.unwrap().user_data, expected);
    }
}

#[tokio::test]
async fn a_campaign_is_paused_resumed_and_cancelled() {
    let world = World::open().await;
    let id = start_campaign(&world, &definition(), &list_of(300)).await;
    assert_eq!(run_feed(&world).await.queued, 256, "the dial queue is filled to its limit");
    apply_action(&world, &id, CampaignAction::Pause).await;
    let attempts = open_attempts(&world, &id).await;
    let now = world.app.clock().now();
    assert!(
        attempts.iter().all(|item| item.queued.deadline_at == now),
        "pausing expires the queued attempts"
    );
    let spec = serde_json::to_value(view_of(&world, &id).await.contents).unwrap();
    let prepared = prepare_call::prepare_call(&world.app, &attempts[0].queued, spec).await.unwrap();
    assert_eq!(prepared, prepare_call::PreparedCall::Skip("campaign_paused"));
    end_calls(&world, attempts, CallResult::Requeued, Some("campaign_paused")).await;
    world.clock.advance_ms(60_000);
    let rule = feed::withdrawal_rule(&view_of(&world, &id).await.progress.campaign);
    assert_eq!((run_feed(&world).await.queued, rule), (0, Some("campaign_paused")));
    assert_eq!(view_of(&world, &id).await.progress.waiting(), 300);
    apply_action(&world, &id, CampaignAction::Resume).await;
    assert_eq!(run_feed(&world).await.queued, 256);
    apply_action(&world, &id, CampaignAction::Cancel).await;
    run_feed(&world).await;
    let view = view_of(&world, &id).await;
    assert_eq!(
        (view.progress.dispatched, counts(&view)),
        (256, BTreeMap::from([("cancelled", 44)]))
    );
    let mut attempts = open_attempts(&world, &id).await;
    end_call(&world, attempts.remove(0), CallResult::Confirmed, None).await;
    end_calls(&world, attempts, CallResult::Requeued, Some("campaign_cancelled")).await;
    while run_feed(&world).await.live > 0 {}
    let view = view_of(&world, &id).await;
    assert_eq!(counts(&view), BTreeMap::from([("cancelled", 299), ("confirmed", 1)]));
    assert_eq!(view.progress.campaign.state, CampaignState::Cancelled);
    let late_request =
        change::change_campaign(&world.app, &world.principal(), &id, CampaignAction::Resume)
            .await
            .unwrap_err();
    assert_eq!(late_request.code, CONFLICT);
}

#[tokio::test]
async fn a_caller_id_that_was_taken_away_is_replaced_by_the_others() {
    let world = World::open().await;
    let both = TENANT.replace(", applications: [\"22\"]", "");
    world.apply(&both).await.unwrap();
    let caller_ids = ["01080001002", "01080001001"].map(str::to_owned).to_vec();
    let id =
        start_campaign(&world, &CampaignDefinition { caller_ids, ..definition() }, &list_of(2))
            .await;
    world.apply(TENANT).await.unwrap();
    assert_eq!(run_feed(&world).await.queued, 2);
    let caller_ids_used: Vec<_> =
        open_attempts(&world, &id).await.into_iter().map(|row| row.queued.from_number).collect();
    assert_eq!(
        caller_ids_used,
        [Some("+861080001001".to_owned()), Some("+861080001001".to_owned())]
    );
}

#[tokio::test]
async fn caps_and_do_not_call_apply_across_campaigns() {
    let world = World::open().await;
    let capped = CampaignDefinition { caps: Caps { a_day: Some(1), a_week: None }, ..definition() };
    let first = start_campaign(&world, &capped, &list_of(2)).await;
    assert_eq!(run_feed(&world).await.queued, 2);
    let second = start_campaign(&world, &capped, &list_of(3)).await;
    assert_eq!(run_feed(&world).await.queued, 1, "two numbers have reached the daily cap");
    let write_principal = world.principal::<SendNotices>();
    crate::compliance::do_not_call::add_number(&world.app, &write_principal, "13800000002", "")
        .await
        .unwrap();
    let attempt = open_attempts(&world, &second).await.pop().unwrap();
    assert_eq!(
        attempt.queued.rule.as_deref(),
        Some("do_not_call"),
        "a queued call to a newly blocked number is stopped"
    );
    end_call(&world, attempt, CallResult::Requeued, Some("do_not_call")).await;
    world.clock.advance_ms(DAY_MS);
    assert_eq!(run_feed(&world).await.queued, 2);
    let view = view_of(&world, &second).await;
    assert_eq!(counts(&view), BTreeMap::from([("refused", 1)]));
    let read_principal = world.principal::<ReadCalls>();
    let rows =
        report::list_numbers(&world.app, &read_principal, &second, &Default::default(), None, 10)
            .await
            .unwrap();
    assert_eq!(rows[2].rule.as_deref(), Some("do_not_call"));
    assert_eq!(view_of(&world, &first).await.progress.dispatched, 2);
}

#[tokio::test]
async fn a_dry_run_reports_outcomes_and_changes_nothing() {
    let world = World::open().await;
    let list = "number,amount\n13800000001,1\n13800000002,1\n+442071234567,1\n+85221234567,1\n";
    let id = create_draft(&world, &definition(), list).await;
    let (write_principal, read_principal) =
        (world.principal::<SendNotices>(), world.principal::<ReadCalls>());
    crate::compliance::do_not_call::add_number(&world.app, &write_principal, "13800000002", "")
        .await
        .unwrap();
    let plan = plan::plan_campaign(&world.app, &read_principal, &id).await.unwrap();
    assert_eq!((plan.waiting, plan.now), (4, 1));
    assert_eq!(plan.never, BTreeMap::from([("do_not_call", 1)]));
    assert_eq!(plan.refused, BTreeMap::from([("destination_class", 1)]));
    // It is six in the morning in London.
    let opens = world.app.clock().now().plus_ms(2 * 3_600_000);
    assert_eq!(plan.later, BTreeMap::from([(opens, 1)]));
    let outcomes: Vec<&DryRunOutcome> = plan.numbers.iter().map(|item| &item.outcome).collect();
    assert_eq!(outcomes[0], &DryRunOutcome::Called { from: "01080001001".to_owned() });
    assert_eq!(outcomes[2], &DryRunOutcome::Later { at: opens, rule: Rule::CallingWindow });
    assert_eq!(view_of(&world, &id).await.progress.campaign.state, CampaignState::Draft);
    assert_eq!(run_feed(&world).await, CampaignFeedReport::default());
}

#[tokio::test]
async fn a_recurring_campaign_calls_its_list_each_time() {
    let world = World::open().await;
    let principal = world.principal::<SendNotices>();
    let never = CampaignDefinition { cron: Some("0 9 30 2 *".to_owned()), ..definition() };
    let id = create_draft(&world, &never, &list_of(1)).await;
    let error = change::change_campaign(&world.app, &principal, &id, CampaignAction::Start)
        .await
        .unwrap_err();
    assert_eq!(error.field.as_deref(), Some("cron"));

    let daily = CampaignDefinition { cron: Some("0 9 * * *".to_owned()), ..definition() };
    let id = start_campaign(&world, &daily, &list_of(700)).await;
    assert_eq!(
        run_feed(&world).await,
        CampaignFeedReport { live: 1, queued: 0 },
        "a recurring campaign places calls only through its runs"
    );
    let page = yunling_store::PageRequest { after: None, limit: 10 };
    let runs = async |count: usize| {
        let read_principal = world.principal::<ReadCalls>();
        let found = query::list_campaigns(&world.app, &read_principal, Some(&id), &page)
            .await
            .unwrap()
            .rows;
        assert_eq!(found.len(), count);
        found
    };
    runs(0).await;
    advance_hours(&world, 19);
    run_feed(&world).await;
    let first_run = runs(1).await.pop().unwrap().campaign;
    assert_eq!(first_run.state, CampaignState::Loading);
    assert_eq!(run_feed(&world).await.live, 2);
    assert_eq!(
        run_feed(&world).await.queued,
        256,
        "the copied list fills the dial queue to its limit"
    );
    let run = view_of(&world, &first_run.id).await;
    assert_eq!((run.progress.campaign.total, run.progress.dispatched), (700, 256));
    let spec = serde_json::to_value(&run.contents).unwrap();
    let attempts = open_attempts(&world, &first_run.id).await;
    let prepared = prepare_call::prepare_call(&world.app, &attempts[7].queued, spec).await.unwrap();
    assert!(
        matches!(prepared, prepare_call::PreparedCall::Notice(_)),
        "a run has its own copy of the list: {prepared:?}"
    );

    // The run is still active on the next day, so that fire time is skipped.
    advance_hours(&world, 24);
    run_feed(&world).await;
    runs(1).await;
    apply_action(&world, &first_run.id, CampaignAction::Cancel).await;
    end_calls(&world, attempts, CallResult::Confirmed, None).await;
    while run_feed(&world).await.live > 1 {}
    advance_hours(&world, 24);
    run_feed(&world).await;
    assert_eq!(runs(2).await.len(), 2, "a new run starts the next day");
    assert!(view_of(&world, &id).await.progress.campaign.next_fire_at.is_some());
    apply_action(&world, &id, CampaignAction::Cancel).await;
    assert_eq!(
        view_of(&world, &id).await.progress.campaign.next_fire_at,
        None,
        "a cancelled campaign has no next run"
    );
    advance_hours(&world, 48);
    run_feed(&world).await;
    runs(2).await;
}

#[tokio::test]
async fn a_recurring_campaign_skips_runs_missed_while_paused() {
    let world = World::open().await;
    let daily = CampaignDefinition { cron: Some("0 9 * * *".to_owned()), ..definition() };
    let id = start_campaign(&world, &daily, &list_of(1)).await;
    apply_action(&world, &id, CampaignAction::Pause).await;
    advance_hours(&world, 48);
    let resumed = apply_action(&world, &id, CampaignAction::Resume).await.progress.campaign;
    let tomorrow = world.app.clock().now().plus_ms(19 * 3_600_000);
    assert_eq!(resumed.next_fire_at, Some(tomorrow), "the next run is at 09:00, not on resume");
    assert_eq!(run_feed(&world).await.live, 1, "no run has started");
    advance_hours(&world, 19);
    run_feed(&world).await;
    assert_eq!(run_feed(&world).await.live, 2);
}

#[tokio::test]
async fn invalid_definitions_name_the_field() {
    let world = World::open().await;
    let window = |from: &str, to: &str| {
        vec![WindowInput { days: vec![], from: from.to_owned(), to: to.to_owned() }]
    };
    let item = |kind: &str, content: &str| {
        vec![ContentInput { kind: kind.to_owned(), content: content.to_owned(), lang: None }]
    };
    let base = definition;
    let cases = [
        (CampaignDefinition { name: " ".into(), ..base() }, "name"),
        (CampaignDefinition { appid: "nobody's".into(), ..base() }, "appid"),
        (CampaignDefinition { contents: vec![], ..base() }, "contents"),
        (
            CampaignDefinition { contents: item("voice", "gone.wav"), ..base() },
            "contents[0].content",
        ),
        (CampaignDefinition { contents: item("money", "{"), ..base() }, "contents[0].content"),
        (CampaignDefinition { contents: item("money", "x"), ..base() }, "contents[0]"),
        (CampaignDefinition { finishvoice: Some("gone.wav".into()), ..base() }, "finishvoice"),
        (CampaignDefinition { finishkey: Some("x".into()), ..base() }, "finishkey"),
        (CampaignDefinition { times: Some(4), ..base() }, "times"),
        (CampaignDefinition { windows: window("9", "12:00"), ..base() }, "windows[0].from"),
        (CampaignDefinition { windows: window("07:00", "12:00"), ..base() }, "windows[0]"),
        (CampaignDefinition { holidays: vec!["1.10.2026".into()], ..base() }, "holidays[0]"),
        (CampaignDefinition { zone: Some("Beijing".into()), ..base() }, "zone"),
        (
            CampaignDefinition { zones: vec![("x".into(), "UTC".into())], ..base() },
            "zones[0].prefix",
        ),
        (CampaignDefinition { retries: vec![retry("never", &[1])], ..base() }, "retries[0].on"),
        (
            CampaignDefinition { retries: vec![retry("busy", &[0])], ..base() },
            "retries[0].afterMin",
        ),
        (CampaignDefinition { cron: Some("daily".into()), ..base() }, "cron"),
        (
            CampaignDefinition { caller_ids: vec!["01080009999".into()], ..base() },
            "callerIds.numbers[0]",
        ),
        (
            CampaignDefinition { starts_at: Some(Micros(2)), ends_at: Some(Micros(1)), ..base() },
            "endsAt",
        ),
    ];
    let principal = world.principal::<SendNotices>();
    for (definition, field) in cases {
        let error =
            create::create_campaign(&world.app, &principal, &definition, None).await.unwrap_err();
        assert_eq!(error.field.as_deref(), Some(field), "{error}");
    }
    let others = CampaignDefinition { caller_ids: vec!["01080001002".into()], ..base() };
    let error = create::create_campaign(&world.app, &principal, &others, None).await.unwrap_err();
    assert_eq!(error.code, CALLER_ID_NOT_FOR_APPLICATION);
}

/// Simulates a month of one campaign on the real database, with random call results.
#[tokio::test]
async fn a_simulated_month_respects_hours_and_caps() {
    let world = World::open().await;
    let start = world.app.clock().now();
    let rules = CampaignDefinition {
        ends_at: Some(start.plus_ms(30 * DAY_MS)),
        windows: vec![WindowInput {
            days: ["mon", "tue", "wed", "thu", "fri"].map(str::to_owned).to_vec(),
            from: "09:00".to_owned(),
            to: "18:00".to_owned(),
        }],
        holidays: vec!["2026-11-25".to_owned()],
        retries: vec![
            retry("busy", &[10, 60, 240]),
            retry("no_answer", &[1_440, 1_440, 1_440]),
            retry("failed", &[5]),
            retry("unconfirmed", &[2_880]),
        ],
        caps: Caps { a_day: Some(2), a_week: Some(3) },
        ..definition()
    };
    let id = start_campaign(&world, &rules, &list_of(80)).await;
    let mut rng = 20_261_124_u64;
    let mut calls: BTreeMap<String, Vec<Micros>> = BTreeMap::new();
    for step in 0.. {
        assert!(step < 4_000, "the campaign finishes within the step limit");
        if run_feed(&world).await.live == 0 {
            break;
        }
        let attempts = open_attempts(&world, &id).await;
        if attempts.is_empty() {
            world.clock.advance_ms(20 * 60_000);
            continue;
        }
        let mut ends = Vec::new();
        for attempt in attempts {
            rng = rng.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            let result = match (rng >> 33) % 10 {
                0..3 => CallResult::Confirmed,
                3 => CallResult::Answered,
                4..6 => CallResult::Busy,
                6..9 => CallResult::NoAnswer,
                _ => CallResult::Failed,
            };
            let now = world.app.clock().now();
            calls.entry(attempt.queued.to_as_entered.clone()).or_default().push(now);
            ends.push(end_call(&world, attempt, result, None));
        }
        join_all(ends).await;
    }
    let view = view_of(&world, &id).await;
    let campaign = &view.progress.campaign;
    assert_eq!((campaign.state, campaign.done()), (CampaignState::Finished, 80));
    assert_eq!(campaign.calls as usize, calls.values().map(Vec::len).sum::<usize>());
    assert_eq!(calls.len(), 80, "every number was called");
    let zone = chrono_tz::Asia::Shanghai;
    for (number, times) in &calls {
        let days: Vec<String> =
            times.iter().map(|at| at.compact_timestamp(zone)[..8].to_owned()).collect();
        for (at, day) in times.iter().zip(&days) {
            let hour: u32 = at.compact_timestamp(zone)[8..10].parse().unwrap();
            assert!((9..18).contains(&hour) && day != "20261125", "{number} at {day} {hour}");
            let calls_that_day = days.iter().filter(|other| *other == day).count();
            assert!(calls_that_day <= 2, "{number} was called {calls_that_day} times on {day}");
        }
    }
    let report =
        report::get_report(&world.app, &world.principal::<ReadCalls>(), &id).await.unwrap();
    assert_eq!(report.total_calls(), campaign.calls);
    assert_eq!(report.hours.iter().map(|hour| hour.calls).sum::<u32>(), campaign.calls);
}
