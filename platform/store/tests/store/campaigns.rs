//! Campaigns and do-not-call lists: list loading, dialling, results, recurring runs and account
//! isolation.
//!
//! Long because it covers the whole campaign lifecycle.
use chrono_tz::Tz;
use serde_json::json;
use yunling_domain::campaign::{
    CallResult, CallerIdRules, Caps, NumberResult, RetryCounts, Rule, Rules, Schedule, Window,
    Workdays, Zones,
};
use yunling_domain::{AccountId, ApplicationId, CallId, ConversationId, Micros, RequestId};
use yunling_store::attempts::{DialPriority, NewAttempt};
use yunling_store::campaigns::cross_tenant::{
    CountDelta, NewCampaignCall, NewRun, NumberUpdate, add_caller_id_usage, add_counts, begin_run,
    caller_id_calls, caller_id_usage, close, close_waiting, copy_entries, defer, dial_details, due,
    end_recurring, finish, finish_copy, finished_before, has_due, has_unapplied_results,
    has_unfinished_run, insert_calls, list_live, loading_on_node, lock_running, mark_dispatched,
    past_calls, purge, purge_rows, take_ended,
};
use yunling_store::campaigns::{
    Campaign, CampaignCallEnd, CampaignState, CampaignTransition, ListCounts, ListMode,
    NewCampaign, NewEntry,
};
use yunling_store::compliance::do_not_call;
use yunling_store::compliance::do_not_call::DoNotCallEntry;
use yunling_store::requests::NewRequest;
use yunling_store::{PageRequest, RequestKind, Store, StoreError, attempts, campaigns, requests};

use crate::database::{TestDatabase, query_i64, reader_with_writes, write};
use crate::rows::{NOON, account, attempt, node, request};

const CALLER_ID: &str = "+861080001001";

fn id(name: &str) -> RequestId {
    RequestId::new(format!("RQ{name}"))
}

fn rules() -> Rules {
    let (from, to) = ("00:00".parse().unwrap(), "24:00".parse().unwrap());
    Rules {
        schedule: Schedule {
            starts_at: None,
            ends_at: None,
            windows: vec![Window::daily(from, to)],
            holidays: [].into(),
            workdays: Workdays::default(),
        },
        zones: Zones::with_default(Tz::Asia__Shanghai),
        retries: Vec::new(),
        announcement_retries: Vec::new(),
        caps: Caps::default(),
        caller_ids: CallerIdRules {
            numbers: vec![CALLER_ID.to_owned()],
            rotate: true,
            sticky: false,
            local_presence: false,
            cooldown: None,
        },
        has_confirmation_key: true,
        queue: None,
        flow: None,
    }
}

async fn insert_draft(store: &Store, tenant: &str, name: &str, cron: Option<&str>) {
    let request = NewRequest { kind: RequestKind::Campaign, ..request(tenant, name) };
    let new = NewCampaign {
        id: id(name),
        account: account(tenant),
        application: ApplicationId::new("app"),
        name: name.to_owned(),
        rules: rules(),
        cron: cron.map(str::to_owned),
        created_at: NOON,
    };
    write!(store, |tx| async {
        requests::insert(tx, &request).await?;
        campaigns::insert(tx, &new).await
    })
    .unwrap();
}

fn entries(count: u32) -> Vec<NewEntry> {
    let entry = |n| NewEntry {
        n,
        to_number: format!("+86138{n:08}"),
        to_as_entered: format!("138{n:08}"),
        variables: json!({ "amount": n.to_string() }),
        userdata: (n == 0).then(|| "mine".to_owned()),
        area: None,
        cells: [format!("customer {n}")].into_iter().collect(),
    };
    (0..count).map(entry).collect()
}

async fn open_list(store: &Store, tenant: &str, name: &str) -> bool {
    let (tenant, id) = (account(tenant), id(name));
    write!(store, |tx| campaigns::begin_list(tx, &tenant, &id, ListMode::Replace, node(10_000)))
        .unwrap()
}

/// Stores a running campaign with `count` numbers.
async fn insert_running(store: &Store, tenant: &str, name: &str, count: u32, cron: Option<&str>) {
    insert_draft(store, tenant, name, cron).await;
    assert!(open_list(store, tenant, name).await);
    let (tenant, id, entries) = (account(tenant), id(name), entries(count));
    let next = cron.map(|_| NOON.plus_ms(1_000));
    write!(store, |tx| async {
        campaigns::add_entries(tx, &id, &entries).await?;
        let counts = ListCounts { total: count, rejected: 1, duplicates: 2 };
        campaigns::complete_list(tx, &tenant, &id, counts).await?;
        campaigns::start(tx, &tenant, &id, next, NOON).await
    })
    .unwrap();
}

async fn read_progress(
    store: &Store,
    tenant: &str,
    name: &str,
) -> Option<campaigns::CampaignProgress> {
    campaigns::get(store.reader(), &account(tenant), &id(name)).await.unwrap()
}

async fn state(store: &Store, name: &str) -> CampaignState {
    read_progress(store, "a", name).await.unwrap().campaign.state
}

/// Queues an attempt and records a campaign call for each number.
async fn queue_calls(store: &Store, name: &'static str, numbers: &[u32]) {
    for n in numbers.iter().copied() {
        let attempt = NewAttempt {
            call_id: CallId::new(format!("CA{name}{n}")),
            conversation_id: ConversationId::new(format!("CV{name}{n}")),
            request_id: id(name),
            priority: DialPriority::Batch,
            to_number: format!("+86138{n:08}"),
            ..attempt("a", name)
        };
        let call = NewCampaignCall {
            call_id: attempt.call_id.clone(),
            account: account("a"),
            request_id: id(name),
            n,
            to_number: attempt.to_number.clone(),
            from_number: Some(CALLER_ID.to_owned()),
            at: NOON,
        };
        let is_dispatched = write!(store, |tx| async {
            let is_dispatched = mark_dispatched(tx, &id(name), n).await?;
            attempts::insert(tx, &[attempt]).await?;
            insert_calls(tx, &[call]).await?;
            add_caller_id_usage(tx, &id(name), CALLER_ID, 1).await?;
            Ok::<_, StoreError>(is_dispatched)
        });
        assert!(is_dispatched.unwrap(), "number {n}");
    }
}

async fn end_call(store: &Store, call: &str, result: CallResult) {
    let call = CallId::new(format!("CA{call}"));
    let ended = CampaignCallEnd {
        at: NOON.plus_ms(1_000),
        answered_at: result.is_answered().then(|| NOON.plus_ms(5_000)),
        ended_at: NOON.plus_ms(20_000),
        talk_s: if result.is_answered() { 15 } else { 0 },
        result,
        from_number: None,
    };
    write!(store, |tx| campaigns::record_result(tx, &call, &ended)).unwrap();
}

#[tokio::test]
async fn partial_list_is_ignored_and_replaced_by_the_next() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_draft(store, "a", "1", None).await;
    assert!(!open_list(store, "b", "1").await, "another account cannot open the list");
    assert!(open_list(store, "a", "1").await);
    assert!(!open_list(store, "a", "1").await, "a list that is loading cannot be opened again");
    write!(store, |tx| campaigns::add_entries(tx, &id("1"), &entries(5))).unwrap();
    let rejected = [(7, "no number".to_owned(), "x,1".to_owned())];
    write!(store, |tx| campaigns::add_rejected(tx, &id("1"), &rejected)).unwrap();
    let start = async |tenant: &str| {
        let tenant = account(tenant);
        write!(store, |tx| campaigns::start(tx, &tenant, &id("1"), None, NOON)).unwrap()
    };
    assert_eq!(start("a").await, Some(CampaignTransition::NotAllowedIn(CampaignState::Loading)));

    // The node crashes and restarts.
    let loading_lists = async |number| loading_on_node(store.reader(), node(number)).await.unwrap();
    assert!(loading_lists(10_001).await.is_empty(), "another node has no loading lists");
    assert_eq!(loading_lists(10_000).await, [(account("a"), id("1"))]);
    let tenant = account("a");
    write!(store, |tx| campaigns::abort_list(tx, &tenant, &id("1"))).unwrap();
    assert!(loading_lists(10_000).await.is_empty());
    assert_eq!(start("a").await, Some(CampaignTransition::Empty));
    assert!(open_list(store, "a", "1").await);
    for deleted in [3, 2, 1, 0] {
        assert_eq!(write!(store, |tx| campaigns::drop_entries(tx, &id("1"), 3)).unwrap(), deleted);
    }
    write!(store, |tx| campaigns::add_entries(tx, &id("1"), &entries(2))).unwrap();
    let counts = ListCounts { total: 2, rejected: 0, duplicates: 4 };
    let (tenant, other) = (account("a"), account("b"));
    let foreign = write!(store, |tx| campaigns::complete_list(tx, &other, &id("1"), counts));
    assert!(matches!(foreign, Err(StoreError::NotFound(_))), "{foreign:?}");
    write!(store, |tx| campaigns::complete_list(tx, &tenant, &id("1"), counts)).unwrap();
    let found = read_progress(store, "a", "1").await.unwrap();
    assert_eq!((found.campaign.total, found.campaign.duplicates, found.waiting()), (2, 4, 2));
    assert_eq!(read_progress(store, "b", "1").await, None);
    assert_eq!(start("b").await, None);
    assert_eq!(
        list_live(store.reader(), None).await.unwrap(),
        [] as [Campaign; 0],
        "a draft is not live"
    );
    assert_eq!(start("a").await, Some(CampaignTransition::Applied));
    assert_eq!(list_live(store.reader(), None).await.unwrap().len(), 1);
    assert!(!open_list(store, "a", "1").await, "a started campaign's list cannot be opened");
}

#[tokio::test]
async fn number_is_selected_when_due_and_queued_once() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_running(store, "a", "1", 4, None).await;
    let due_numbers = async |limit| -> Vec<u32> {
        let found = write!(store, |tx| async {
            assert!(lock_running(tx, &id("1")).await?.is_some());
            due(tx, &id("1"), NOON, limit).await
        });
        found.unwrap().into_iter().map(|number| number.n).collect()
    };
    assert_eq!(due_numbers(2).await, [0, 1]);
    let later = NOON.plus_ms(5_000);
    write!(store, |tx| defer(tx, &id("1"), 0, later, Rule::CallingWindow)).unwrap();
    assert_eq!(due_numbers(9).await, [1, 2, 3]);
    queue_calls(store, "1", &[1, 2]).await;
    assert!(
        !write!(store, |tx| mark_dispatched(tx, &id("1"), 1)).unwrap(),
        "an entry is dispatched only once"
    );
    let refused = NumberResult::Refused;
    let close_number =
        async |n| write!(store, |tx| close(tx, &id("1"), n, refused, "do_not_call")).unwrap();
    assert!(close_number(3).await && !close_number(3).await && !close_number(1).await);
    assert_eq!(due_numbers(9).await, [] as [u32; 0]);
    assert!(!has_due(store.reader(), &id("1"), NOON).await.unwrap());
    assert!(has_due(store.reader(), &id("1"), later).await.unwrap());
    let progress = read_progress(store, "a", "1").await.unwrap();
    assert_eq!(progress.dispatched, 2);
    let rows =
        campaigns::numbers(store.reader(), &account("a"), &id("1"), &Default::default(), None, 9)
            .await
            .unwrap();
    let actual: Vec<_> = rows
        .iter()
        .map(|row| (row.is_dispatched, row.due_at, row.rule.as_deref(), row.result))
        .collect();
    assert_eq!(
        actual,
        [
            (false, Some(later), Some("calling_window"), None),
            (true, None, None, None),
            (true, None, None, None),
            (false, None, Some("do_not_call"), Some(refused)),
        ]
    );
    let foreign =
        campaigns::numbers(store.reader(), &account("b"), &id("1"), &Default::default(), None, 9)
            .await;
    assert!(matches!(foreign, Err(StoreError::NotFound(_))), "{foreign:?}");
    assert_eq!(caller_id_usage(store.reader(), &id("1")).await.unwrap()[CALLER_ID], 2);

    let details = dial_details(store.reader(), &CallId::new("CA11")).await.unwrap().unwrap();
    assert_eq!((details.state, details.is_do_not_call), (CampaignState::Running, false));
    assert_eq!((details.variables, details.userdata), (json!({ "amount": "1" }), None));
    assert_eq!(dial_details(store.reader(), &CallId::new("CAx")).await.unwrap(), None);

    // The call history of callees and caller IDs is per account.
    for (tenant, since, count) in [("a", NOON, 1), ("a", NOON.plus_ms(1), 0), ("b", NOON, 0)] {
        let numbers = ["+8613800000001"];
        let past = past_calls(store.reader(), &account(tenant), &numbers, since).await.unwrap();
        assert_eq!(past.values().map(Vec::len).sum::<usize>(), count, "{tenant}");
    }
    let recent = caller_id_calls(store.reader(), &account("a"), CALLER_ID, 9).await.unwrap();
    assert_eq!(recent, [], "no call has ended yet");
    // A call that never got a channel counts for neither the callee nor the caller ID, even before
    // its result is taken.
    end_call(store, "11", CallResult::Requeued).await;
    let past = past_calls(store.reader(), &account("a"), &["+8613800000001"], NOON).await.unwrap();
    assert!(past.is_empty(), "{past:?}");
    assert_eq!(caller_id_calls(store.reader(), &account("a"), CALLER_ID, 9).await.unwrap(), []);
}

#[tokio::test(flavor = "multi_thread")]
async fn number_that_finishes_during_a_read_is_not_counted_as_waiting() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_running(store, "a", "1", 6, None).await;
    queue_calls(store, "1", &[0, 1, 2, 3]).await;
    let reader = reader_with_writes(store, async |store, n| {
        let done = NumberUpdate::Done { result: NumberResult::Answered, rule: None };
        let mut counts = CountDelta::default();
        counts.add_result(NumberResult::Answered);
        write!(store, |tx| async {
            done.store(tx, &id("1"), n, RetryCounts::default(), true).await?;
            add_counts(tx, &id("1"), &counts).await
        })
        .unwrap();
    });
    let progress = campaigns::get(&reader, &account("a"), &id("1")).await.unwrap().unwrap();
    assert_eq!(progress.waiting(), 2, "{progress:?}");
    let page = PageRequest { after: None, limit: 10 };
    let listed = campaigns::list(&reader, &account("a"), None, &page).await.unwrap().rows;
    assert_eq!(listed[0].waiting(), 2, "{listed:?}");
    assert!(listed[0].dispatched < progress.dispatched, "numbers finished between the reads");
}

#[tokio::test]
async fn result_is_taken_once_and_last_result_finishes_campaign() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_running(store, "a", "1", 3, None).await;
    queue_calls(store, "1", &[0, 1, 2]).await;
    assert!(!has_unapplied_results(store.reader(), &id("1")).await.unwrap());
    end_call(store, "10", CallResult::Confirmed).await;
    end_call(store, "11", CallResult::Busy).await;
    end_call(store, "12", CallResult::Requeued).await;
    end_call(store, "10", CallResult::Failed).await; // ignored: the call already has a result
    assert!(has_unapplied_results(store.reader(), &id("1")).await.unwrap());
    let mut taken = write!(store, |tx| take_ended(tx, &id("1"), 2)).unwrap();
    assert_eq!(taken.len(), 2);
    taken.extend(write!(store, |tx| take_ended(tx, &id("1"), 2)).unwrap());
    assert!(write!(store, |tx| take_ended(tx, &id("1"), 2)).unwrap().is_empty());
    taken.sort_by_key(|call| call.n);
    let results: Vec<CallResult> = taken.iter().map(|call| call.result).collect();
    assert_eq!(results, [CallResult::Confirmed, CallResult::Busy, CallResult::Requeued]);
    assert_eq!(
        query_i64(store, "SELECT COUNT(*) FROM campaign_call").await,
        2,
        "a requeued call is not stored as a campaign call"
    );

    let due_at = NOON.plus_ms(60_000);
    let mut busy = RetryCounts::default();
    busy.by_kind[0] = 1;
    let avoid = Some(CALLER_ID.to_owned());
    let retry = NumberUpdate::Retry {
        due_at,
        rule: "retry_pause",
        avoid_caller_id: avoid,
        last_result: NumberResult::Busy,
    };
    let done = NumberUpdate::Done { result: NumberResult::Confirmed, rule: None };
    for (n, update, tries, dialled) in [
        (0, done, RetryCounts::default(), true),
        (1, retry, busy, true),
        (2, NumberUpdate::Undialled(due_at), RetryCounts::default(), false),
    ] {
        write!(store, |tx| update.store(tx, &id("1"), n, tries, dialled)).unwrap();
    }
    let mut counts = CountDelta { calls: 2, talk_s: 15, ..CountDelta::default() };
    counts.add_result(NumberResult::Confirmed);
    write!(store, |tx| add_counts(tx, &id("1"), &counts)).unwrap();
    let progress = read_progress(store, "a", "1").await.unwrap();
    let campaign = &progress.campaign;
    assert_eq!((campaign.calls, campaign.talk_s, campaign.done()), (2, 15, 1));
    assert_eq!((progress.dispatched, progress.waiting()), (0, 2));
    let again = write!(store, |tx| due(tx, &id("1"), due_at, 9)).unwrap();
    let actual: Vec<_> = again
        .iter()
        .map(|number| {
            (
                number.n,
                number.tries.by_kind[0],
                number.avoid_caller_id.as_deref(),
                number.last_result,
            )
        })
        .collect();
    assert_eq!(actual, [(1, 1, Some(CALLER_ID), Some(NumberResult::Busy)), (2, 0, None, None)]);

    assert!(
        !write!(store, |tx| finish(tx, &id("1"), due_at)).unwrap(),
        "a campaign with two pending numbers cannot finish"
    );
    let mut rest = CountDelta::default();
    rest.add_result(NumberResult::Busy);
    rest.add_result(NumberResult::Refused);
    write!(store, |tx| add_counts(tx, &id("1"), &rest)).unwrap();
    assert!(write!(store, |tx| finish(tx, &id("1"), due_at)).unwrap());
    assert!(!write!(store, |tx| finish(tx, &id("1"), due_at)).unwrap());
    assert_eq!(state(store, "1").await, CampaignState::Finished);

    let key = (account("a"), id("1"));
    let outcomes = campaigns::outcomes(store.reader(), &key.0, &key.1).await.unwrap();
    assert_eq!((outcomes[CallResult::Confirmed as usize], outcomes.iter().sum::<u32>()), (1, 2));
    let hours = campaigns::hourly_stats(store.reader(), &key.0, &key.1).await.unwrap();
    assert_eq!(
        (hours.len(), hours[0].calls, hours[0].answered, hours[0].confirmed, hours[0].talk_s),
        (1, 2, 1, 1, 15)
    );
    assert_eq!(campaigns::hourly_stats(store.reader(), &account("b"), &key.1).await.unwrap(), []);
    let recent = caller_id_calls(store.reader(), &key.0, CALLER_ID, 9).await.unwrap();
    assert_eq!(recent.iter().filter(|call| call.answered).count(), 1);
    assert_eq!(recent.len(), 2);
}

#[tokio::test]
async fn state_changes_are_checked_and_expire_queued_attempts() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_running(store, "a", "1", 3, None).await;
    queue_calls(store, "1", &[0]).await;
    let now = NOON.plus_ms(2_000);
    let (pause, resume, cancel) = (
        async || {
            let tenant = account("a");
            write!(store, |tx| campaigns::pause(tx, &tenant, &id("1"), now)).unwrap()
        },
        async || {
            let tenant = account("a");
            write!(store, |tx| campaigns::resume(tx, &tenant, &id("1"))).unwrap()
        },
        async || {
            let tenant = account("a");
            write!(store, |tx| campaigns::cancel(tx, &tenant, &id("1"), now)).unwrap()
        },
    );
    let is_running = async || write!(store, |tx| lock_running(tx, &id("1"))).unwrap().is_some();
    assert_eq!(resume().await, Some(CampaignTransition::Unchanged));
    assert_eq!(pause().await, Some(CampaignTransition::Applied));
    assert_eq!(pause().await, Some(CampaignTransition::Unchanged));
    assert!(!is_running().await, "a paused campaign is not running");
    let queued = attempts::for_call(store.reader(), &account("a"), &CallId::new("CA10")).await;
    let queued = queued.unwrap().unwrap().queued;
    assert_eq!((queued.deadline_at, queued.rule.as_deref()), (now, Some("campaign_paused")));
    assert_eq!(resume().await, Some(CampaignTransition::Applied));
    assert!(is_running().await);
    assert_eq!(cancel().await, Some(CampaignTransition::Applied));
    assert_eq!(cancel().await, Some(CampaignTransition::Unchanged));
    assert_eq!(resume().await, Some(CampaignTransition::NotAllowedIn(CampaignState::Cancelled)));
    for closed in [1, 1, 0] {
        assert_eq!(write!(store, |tx| close_waiting(tx, &id("1"), 1)).unwrap(), closed);
    }
    let progress = read_progress(store, "a", "1").await.unwrap();
    assert_eq!((progress.dispatched, progress.campaign.count(NumberResult::Cancelled)), (1, 2));
    let unfinished = campaigns::count_unfinished(store.reader(), &account("a")).await.unwrap();
    assert_eq!(unfinished, (1, 1));
    assert_eq!(campaigns::count_unfinished(store.reader(), &account("b")).await.unwrap(), (0, 0));

    insert_draft(store, "a", "2", None).await;
    let tenant = account("a");
    write!(store, |tx| campaigns::cancel(tx, &tenant, &id("2"), now)).unwrap();
    let cancelled = read_progress(store, "a", "2").await.unwrap().campaign;
    assert_eq!(cancelled.finished_at, Some(now), "a cancelled draft finishes immediately");
}

#[tokio::test]
async fn recurring_run_is_created_once_with_the_whole_list() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_running(store, "a", "daily", 5, Some("* * * * *")).await;
    let parent = read_progress(store, "a", "daily").await.unwrap().campaign;
    let due = parent.next_fire_at.unwrap();
    let begin = async |name: &str, next: Option<Micros>| {
        let (parent, run) = (
            parent.clone(),
            NewRun { id: id(name), fires_at: due, next_fire_at: next, created_at: due },
        );
        write!(store, |tx| begin_run(tx, &parent, &run)).unwrap()
    };
    assert!(begin("run1", None).await);
    assert!(!begin("run2", None).await, "each scheduled time starts only one run");
    assert!(has_unfinished_run(store.reader(), &parent.id).await.unwrap());
    for copied in [2, 2, 1, 0] {
        let found = write!(store, |tx| copy_entries(tx, &id("run1"), &id("daily"), 2)).unwrap();
        assert_eq!(found, copied);
    }
    let (tenant, copied) = (account("a"), account("a"));
    write!(store, |tx| finish_copy(tx, &copied, &id("run1"))).unwrap();
    let run = read_progress(store, "a", "run1").await.unwrap().campaign;
    assert_eq!((run.state, run.total, run.parent), (CampaignState::Running, 5, Some(id("daily"))));
    let rows =
        campaigns::numbers(store.reader(), &tenant, &id("run1"), &Default::default(), None, 9)
            .await
            .unwrap();
    assert_eq!((rows.len(), rows[0].userdata.as_deref()), (5, Some("mine")));
    let page = PageRequest { after: None, limit: 9 };
    let runs = campaigns::list(store.reader(), &tenant, Some(&id("daily")), &page).await.unwrap();
    assert_eq!(runs.rows.len(), 1);
    write!(store, |tx| end_recurring(tx, &id("daily"), NOON)).unwrap();
    assert_eq!(state(store, "daily").await, CampaignState::Finished);
}

#[tokio::test]
async fn do_not_call_list_is_per_account_and_stops_queued_calls() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_running(store, "a", "1", 2, None).await;
    queue_calls(store, "1", &[0, 1]).await;
    let dnc_entry = |n: u32, note: &str| DoNotCallEntry {
        number: format!("+86138{n:08}"),
        note: note.to_owned(),
        added_by: "token".to_owned(),
        added_at: NOON.plus_ms(i64::from(n)),
    };
    let add = async |tenant: &str, rows: Vec<DoNotCallEntry>| {
        let tenant = account(tenant);
        write!(store, |tx| do_not_call::add(tx, &tenant, &rows, NOON)).unwrap()
    };
    assert_eq!(add("b", vec![dnc_entry(0, "")]).await, 1);
    let deadline = async |call: &str| {
        let row = attempts::for_call(store.reader(), &account("a"), &CallId::new(call)).await;
        row.unwrap().unwrap().queued.deadline_at
    };
    assert_eq!(
        deadline("CA10").await,
        NOON.plus_ms(30_000),
        "another account's do-not-call list has no effect"
    );
    assert_eq!(add("a", vec![dnc_entry(0, "first"), dnc_entry(7, "")]).await, 2);
    assert_eq!(add("a", vec![dnc_entry(0, "second"), dnc_entry(8, "")]).await, 1);
    assert_eq!((deadline("CA10").await, deadline("CA11").await), (NOON, NOON.plus_ms(30_000)));
    let details = dial_details(store.reader(), &CallId::new("CA10")).await.unwrap().unwrap();
    assert!(details.is_do_not_call);

    let numbers = ["+8613800000000", "+8613800000001"];
    let listed_numbers =
        do_not_call::find_listed(store.reader(), &account("a"), &numbers).await.unwrap();
    assert_eq!(listed_numbers.into_iter().collect::<Vec<_>>(), [numbers[0]]);
    let page = |after, limit| PageRequest { after, limit };
    let reader = store.reader();
    let first = do_not_call::list(reader, &account("a"), None, &page(None, 2)).await.unwrap();
    let first_page_numbers: Vec<&str> = first.rows.iter().map(|row| row.number.as_str()).collect();
    assert_eq!(first_page_numbers, ["+8613800000008", "+8613800000007"]);
    let rest = do_not_call::list(reader, &account("a"), None, &page(first.next, 2)).await.unwrap();
    assert_eq!((rest.rows[0].note.as_str(), rest.next), ("first", None));
    let number = do_not_call::list(reader, &account("b"), Some(numbers[1]), &page(None, 2)).await;
    assert!(number.unwrap().rows.is_empty());
    let remove = async |tenant: &str| {
        let tenant = account(tenant);
        write!(store, |tx| do_not_call::remove(tx, &tenant, "+8613800000007")).unwrap()
    };
    assert_eq!((remove("b").await, remove("a").await, remove("a").await), (false, true, false));
}

#[tokio::test]
async fn finished_campaign_is_purged_once_unreferenced() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_running(store, "a", "1", 3, None).await;
    queue_calls(store, "1", &[0]).await;
    let tenant = account("a");
    let purge_some = async |tenant: &AccountId| {
        let tenant = tenant.clone();
        write!(store, |tx| purge_rows(tx, &tenant, &id("1"), 2)).unwrap()
    };
    assert_eq!(purge_some(&tenant).await, 0, "an unfinished campaign is not purged");
    let (account_a, now) = (tenant.clone(), NOON.plus_ms(1_000));
    write!(store, |tx| async {
        campaigns::cancel(tx, &account_a, &id("1"), now).await?;
        let mut counts = CountDelta::default();
        counts.results[NumberResult::Cancelled as usize] = 3;
        add_counts(tx, &id("1"), &counts).await?;
        finish(tx, &id("1"), now).await
    })
    .unwrap();
    let reader = store.reader();
    assert_eq!(finished_before(reader, &tenant, now, None, 9).await.unwrap(), []);
    let later = now.plus_ms(1);
    assert_eq!(finished_before(reader, &tenant, later, None, 9).await.unwrap(), [id("1")]);
    assert_eq!(finished_before(reader, &tenant, later, Some(&id("1")), 9).await.unwrap(), []);
    assert_eq!(finished_before(reader, &account("b"), later, None, 9).await.unwrap(), []);
    assert_eq!(purge_some(&account("b")).await, 0);
    for deleted in [2, 1, 1, 0] {
        assert_eq!(purge_some(&tenant).await, deleted);
    }
    let purge_campaign = async || {
        let tenant = account("a");
        write!(store, |tx| purge(tx, &tenant, &id("1"))).unwrap()
    };
    assert!(!purge_campaign().await, "a campaign with an attempt is not purged");
    crate::database::execute(store, "DELETE FROM attempt").await.unwrap();
    assert!(purge_campaign().await && !purge_campaign().await);
    for table in ["campaign", "campaign_number", "campaign_call", "campaign_line", "request"] {
        assert_eq!(query_i64(store, &format!("SELECT COUNT(*) FROM {table}")).await, 0, "{table}");
    }
}
