//! Batches: visibility while loading, taking numbers, state changes and result counts.
use yunling_domain::batch::{BatchOutcome, CANCELLED_RULE};
use yunling_domain::{ApplicationId, CallId, ConversationId, Micros, RequestId};
use yunling_store::accounts::deleted_accounts;
use yunling_store::attempts::{DialPriority, NewAttempt};
use yunling_store::batches::cross_tenant::{
    LiveBatch, NEVER, finish, list_live, loading_on_node, requeue_paused, roll_up, roll_up_status,
    take_numbers,
};
use yunling_store::batches::{BatchNumber, BatchProgress, BatchState, BatchTransition, NewBatch};
use yunling_store::requests::{NewRequest, RequestState};
use yunling_store::{PageRequest, RequestKind, Store, StoreError, attempts, batches, requests};

use crate::database::{TestDatabase, execute, query_i64, reader_with_writes, write};
use crate::rows::{NOON, account, attempt, node, request};

fn id(name: &str) -> RequestId {
    RequestId::new(format!("RQ{name}"))
}

/// Stores a batch of `total` numbers and leaves it in the loading state.
async fn insert_loading(store: &Store, tenant: &str, name: &str, total: u32) {
    let request = NewRequest { kind: RequestKind::Batch, ..request(tenant, name) };
    let new = NewBatch {
        from_pool: None,
        request_id: id(name),
        account: account(tenant),
        application: ApplicationId::new("app"),
        node: node(10_000),
        from_number: None,
        total,
        duplicates: 1,
        created_at: NOON,
    };
    let numbers: Vec<BatchNumber> = (0..total)
        .map(|n| BatchNumber {
            n,
            to_number: format!("+86138{n:08}"),
            to_as_entered: format!("138{n:08}"),
        })
        .collect();
    write!(store, |tx| async {
        requests::insert(tx, &request).await?;
        batches::begin(tx, &new).await?;
        batches::add(tx, &new.request_id, &numbers).await
    })
    .unwrap();
}

async fn insert_ready(store: &Store, tenant: &str, name: &str, total: u32) {
    insert_loading(store, tenant, name, total).await;
    let (tenant, id) = (account(tenant), id(name));
    write!(store, |tx| batches::make_ready(tx, &tenant, &id)).unwrap();
}

async fn take_some(store: &Store, live_batch: &LiveBatch, limit: u32) -> Vec<u32> {
    let batch = live_batch.batch.clone();
    let taken = write!(store, |tx| take_numbers(tx, &batch, limit)).unwrap();
    taken.into_iter().map(|number| number.n).collect()
}

async fn read_progress(store: &Store, tenant: &str, name: &str) -> Option<BatchProgress> {
    batches::get(store.reader(), &account(tenant), &id(name), NOON).await.unwrap()
}

fn queued_attempt(tenant: &str, name: &str, call: &str) -> NewAttempt {
    NewAttempt {
        call_id: CallId::new(format!("CA{call}")),
        conversation_id: ConversationId::new(format!("CV{call}")),
        priority: DialPriority::Batch,
        request_id: id(name),
        deadline_at: NEVER,
        ..attempt(tenant, name)
    }
}

#[tokio::test]
async fn loading_batch_is_invisible() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_loading(store, "a", "half", 3).await;
    let page = PageRequest { after: None, limit: 10 };
    let listed = batches::list(store.reader(), &account("a"), NOON, &page).await.unwrap();
    assert_eq!((read_progress(store, "a", "half").await, listed.rows), (None, vec![]));
    assert_eq!(list_live(store.reader(), None).await.unwrap(), []);
    let (tenant, batch_id) = (account("a"), id("half"));
    let paused = write!(store, |tx| batches::pause(tx, &tenant, &batch_id)).unwrap();
    assert_eq!(paused, None);

    let loading = loading_on_node(store.reader(), node(10_000)).await.unwrap();
    assert_eq!(loading, [(account("a"), id("half"))]);
    assert_eq!(loading_on_node(store.reader(), node(10_001)).await.unwrap(), []);
    for dropped in [2, 1, 0] {
        let (tenant, batch_id) = (account("a"), id("half"));
        let deleted = write!(store, |tx| batches::drop_numbers(tx, &tenant, &batch_id, 2)).unwrap();
        assert_eq!(deleted, dropped);
    }
    let (tenant, batch_id) = (account("a"), id("half"));
    write!(store, |tx| batches::drop_unfinished_load(tx, &tenant, &batch_id)).unwrap();
    for table in ["batch", "batch_number", "request"] {
        assert_eq!(query_i64(store, &format!("SELECT COUNT(*) FROM {table}")).await, 0, "{table}");
    }
}

#[tokio::test]
async fn a_batch_that_is_ready_is_not_dropped() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_ready(store, "a", "1", 3).await;
    assert_eq!(loading_on_node(store.reader(), node(10_000)).await.unwrap(), []);
    let (tenant, batch_id) = (account("a"), id("1"));
    assert_eq!(write!(store, |tx| batches::drop_numbers(tx, &tenant, &batch_id, 10)).unwrap(), 0);
    let (tenant, batch_id) = (account("a"), id("1"));
    write!(store, |tx| batches::drop_unfinished_load(tx, &tenant, &batch_id)).unwrap();
    let (tenant, batch_id) = (account("a"), id("1"));
    let again = write!(store, |tx| batches::make_ready(tx, &tenant, &batch_id));
    assert!(matches!(again, Err(StoreError::NotFound(_))), "{again:?}");
    let stored = read_progress(store, "a", "1").await.unwrap();
    assert_eq!((stored.batch.state, stored.waiting()), (BatchState::Running, 3));
    assert_eq!(read_progress(store, "b", "1").await, None, "another account cannot read the batch");
}

#[tokio::test]
async fn numbers_are_taken_out_in_order_and_once() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_ready(store, "a", "1", 5).await;
    let found = list_live(store.reader(), None).await.unwrap();
    assert_eq!(take_some(store, &found[0], 2).await, [0, 1]);
    assert_eq!(take_some(store, &found[0], 9).await, [2, 3, 4]);
    assert_eq!(take_some(store, &found[0], 9).await, [] as [u32; 0]);
    assert_eq!(list_live(store.reader(), None).await.unwrap()[0].batch.unqueued, 0);

    // A batch that was paused after it was read yields no numbers.
    insert_ready(store, "a", "2", 5).await;
    let found = list_live(store.reader(), None).await.unwrap().pop().unwrap();
    let (tenant, batch_id) = (account("a"), id("2"));
    write!(store, |tx| batches::pause(tx, &tenant, &batch_id)).unwrap();
    assert_eq!(take_some(store, &found, 9).await, [] as [u32; 0]);
}

#[tokio::test]
async fn a_batch_is_paused_resumed_and_cancelled_once_with_its_queued_attempts() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_ready(store, "a", "1", 5).await;
    let row = queued_attempt("a", "1", "x");
    write!(store, |tx| attempts::insert(tx, &[row])).unwrap();
    assert_eq!(list_live(store.reader(), None).await.unwrap()[0].queued, 1);
    let later = NOON.plus_ms(5_000);
    let attempt_state = async || {
        let row = attempts::for_call(store.reader(), &account("a"), &CallId::new("CAx")).await;
        let row = row.unwrap().unwrap().queued;
        (row.due_at, row.deadline_at, row.rule.unwrap_or_default())
    };
    let pause = async || {
        let (tenant, batch_id) = (account("a"), id("1"));
        write!(store, |tx| batches::pause(tx, &tenant, &batch_id)).unwrap()
    };
    let resume = async || {
        let (tenant, batch_id) = (account("a"), id("1"));
        write!(store, |tx| batches::resume(tx, &tenant, &batch_id, later)).unwrap()
    };
    let cancel = async |tenant: &str| {
        let (tenant, batch_id) = (account(tenant), id("1"));
        write!(store, |tx| batches::cancel(tx, &tenant, &batch_id, later)).unwrap()
    };
    assert_eq!(resume().await, Some(BatchTransition::Unchanged));
    assert_eq!(pause().await, Some(BatchTransition::Applied));
    assert_eq!(attempt_state().await, (NEVER, NEVER, "allowed".to_owned()));
    assert_eq!(pause().await, Some(BatchTransition::Unchanged));
    assert_eq!(resume().await, Some(BatchTransition::Applied));
    assert_eq!(attempt_state().await, (later, NEVER, "allowed".to_owned()));
    assert_eq!(cancel("b").await, None, "another account cannot cancel the batch");
    assert_eq!(cancel("a").await, Some(BatchTransition::Applied));
    assert_eq!(attempt_state().await, (later, later, CANCELLED_RULE.to_owned()));
    assert_eq!(cancel("a").await, Some(BatchTransition::Unchanged));
    assert_eq!(pause().await, Some(BatchTransition::NotAllowedIn(BatchState::Cancelled)));
    let stored = requests::get(store.reader(), &account("a"), &id("1")).await.unwrap().unwrap();
    assert_eq!(stored.state, RequestState::Cancelled);
}

#[tokio::test]
async fn batch_of_deleted_account_is_cancelled() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_loading(store, "a", "1", 1).await;
    insert_ready(store, "a", "2", 1).await;
    for expected in [1, 0] {
        let cancelled =
            write!(store, |tx| deleted_accounts::cross_tenant::cancel_unfinished(tx, NOON, 10));
        assert_eq!(cancelled.unwrap(), expected);
    }
    assert_eq!(read_progress(store, "a", "2").await.unwrap().batch.state, BatchState::Cancelled);
}

#[tokio::test]
async fn later_batch_is_interleaved_with_its_accounts_queued_rows() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let later = NOON.plus_ms(5_000);
    for (tenant, name, due_at) in
        [("a", "1", NOON), ("b", "2", NOON), ("a", "3", NEVER), ("a", "4", later)]
    {
        insert_ready(store, tenant, name, 3).await;
        let rows = [1, 2, 3]
            .map(|n| NewAttempt { due_at, ..queued_attempt(tenant, name, &format!("{name}{n}")) });
        write!(store, |tx| attempts::insert(tx, &rows)).unwrap();
    }
    let tenant = account("a");
    write!(store, |tx| attempts::interleave(tx, &tenant, later)).unwrap();

    let claim_request = crate::rows::claim_request(later, 20);
    let due =
        write!(store, |tx| attempts::cross_tenant::claim_due(tx, &claim_request)).unwrap().due;
    let (own, other): (Vec<_>, Vec<_>) =
        due.into_iter().map(|row| row.queued).partition(|row| row.account == account("a"));
    let order: Vec<_> = own.iter().map(|row| row.call_id.as_str()).collect();
    assert_eq!(order, ["CA11", "CA41", "CA12", "CA42", "CA13", "CA43"]);
    assert_eq!(other.iter().map(|row| row.due_at).collect::<Vec<_>>(), [NOON; 3]);
}

#[tokio::test]
async fn claimed_attempt_is_deferred_only_while_its_batch_is_paused() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_ready(store, "a", "1", 5).await;
    let row = queued_attempt("a", "1", "x");
    write!(store, |tx| attempts::insert(tx, &[row])).unwrap();
    let later = NOON.plus_ms(5_000);
    for (paused, due_at) in [(true, NEVER), (false, later)] {
        let claim_request = crate::rows::claim_request(NOON.plus_ms(1), 1);
        let claimed =
            write!(store, |tx| attempts::cross_tenant::claim_due(tx, &claim_request)).unwrap().due;
        assert_eq!(claimed.len(), 1);
        let (tenant, batch_id, ids) = (account("a"), id("1"), [claimed[0].id]);
        if paused {
            write!(store, |tx| batches::pause(tx, &tenant, &batch_id)).unwrap();
        }
        write!(store, |tx| requeue_paused(tx, node(10_000), &ids, later)).unwrap();
        let row = attempts::for_call(store.reader(), &account("a"), &CallId::new("CAx")).await;
        assert_eq!(row.unwrap().unwrap().queued.due_at, due_at, "{paused}");
        if paused {
            let (tenant, batch_id) = (account("a"), id("1"));
            write!(store, |tx| batches::resume(tx, &tenant, &batch_id, NOON)).unwrap();
        }
    }
}

#[tokio::test]
async fn aggregation_preserves_counts_and_last_result_finishes_batch() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_ready(store, "a", "1", 6).await;
    insert_ready(store, "a", "2", 1).await;
    let found = list_live(store.reader(), None).await.unwrap();
    take_some(store, &found[0], 6).await;
    for (n, outcome) in BatchOutcome::ALL.into_iter().enumerate() {
        let at = NOON.plus_ms(i64::try_from(n).unwrap() - 3);
        write!(store, |tx| batches::record_result(tx, &id("1"), at, outcome)).unwrap();
    }
    let expected = [1; 6];
    let before = read_progress(store, "a", "1").await.unwrap();
    assert_eq!((before.results, before.recent, before.waiting()), (expected, 3, 0));
    for before in [Micros(i64::MIN), NOON, Micros(i64::MAX)] {
        let found = roll_up_status(store.reader(), &id("1"), before).await.unwrap();
        assert!(found.is_complete);
        assert_eq!(found.has_older, before > Micros(i64::MIN));
        write!(store, |tx| roll_up(tx, &id("1"), before, 100)).unwrap();
        assert_eq!(read_progress(store, "a", "1").await.unwrap().results, expected, "{before:?}");
    }
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM batch_result").await, 0);
    let finished_at = NOON.plus_ms(9_000);
    assert!(
        !write!(store, |tx| finish(tx, &id("2"), finished_at)).unwrap(),
        "a batch with a pending number cannot finish"
    );
    assert!(write!(store, |tx| finish(tx, &id("1"), finished_at)).unwrap());
    assert!(!write!(store, |tx| finish(tx, &id("1"), finished_at)).unwrap());
    let finished = read_progress(store, "a", "1").await.unwrap().batch;
    assert_eq!((finished.state, finished.finished_at), (BatchState::Finished, Some(finished_at)));
    let request = requests::get(store.reader(), &account("a"), &id("1")).await.unwrap().unwrap();
    assert_eq!(request.state, RequestState::Finished);
    let page = PageRequest { after: None, limit: 1 };
    let first = batches::list(store.reader(), &account("a"), NOON, &page).await.unwrap();
    assert_eq!(first.rows[0].batch.request_id, id("2"), "newest first");
    let page = PageRequest { after: first.next, limit: 1 };
    let second = batches::list(store.reader(), &account("a"), NOON, &page).await.unwrap();
    assert_eq!((second.rows[0].results, second.next), (expected, None));
    assert_eq!(batches::count_unqueued(store.reader(), &account("a")).await.unwrap(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn call_that_ends_during_a_read_is_not_counted_as_waiting() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_ready(store, "a", "1", 6).await;
    let rows = ["0", "1", "2", "3"].map(|call| queued_attempt("a", "1", call));
    write!(store, |tx| attempts::insert(tx, &rows)).unwrap();
    execute(store, "UPDATE attempt SET state = 2").await.unwrap(); // invited
    let reader = reader_with_writes(store, async |store, n| {
        let end = format!("UPDATE attempt SET state = 4 WHERE call_id = 'CA{n}'");
        assert_eq!(execute(&store, &end).await.unwrap(), 1);
        let outcome = BatchOutcome::Answered;
        write!(store, |tx| batches::record_result(tx, &id("1"), NOON, outcome)).unwrap();
    });
    let progress = batches::get(&reader, &account("a"), &id("1"), NOON).await.unwrap().unwrap();
    assert_eq!((progress.waiting(), progress.in_progress), (2, 3), "{progress:?}");
}

#[tokio::test]
async fn batch_with_numbers_left_counts_as_live_request() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_ready(store, "a", "1", 2).await;
    let app = ApplicationId::new("app");
    let window = requests::ActiveRequestFilter::default();
    let found = requests::list_live(store.reader(), &account("a"), &app, &window, 9).await.unwrap();
    assert_eq!(found.len(), 1);
}
