//! Group commit: a successful operation returns after its commit, and a failed one is rolled back
//! alone.
use std::collections::BTreeSet;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::Config;
use sea_orm::{ConnectionTrait, DbBackend, Statement};
use tokio::sync::{Barrier, watch};
use yunling_store::{
    BULK_ROWS, DatabaseTransaction, OpenOptions, Store, StoreError, WritePriority, Writer,
};

use crate::database::{TestDatabase, execute, query_i64};

/// The behaviour of an operation in the property test.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Behaviour {
    Succeeds,
    /// Writes, then returns an error.
    FailsAfterWriting,
    /// Writes, then violates a constraint.
    Collides,
    /// Writes, then panics.
    Panics,
    /// Writes, and its caller does not wait.
    Abandoned,
}

fn behaviour() -> impl Strategy<Value = Behaviour> {
    prop_oneof![
        4 => Just(Behaviour::Succeeds),
        1 => Just(Behaviour::FailsAfterWriting),
        1 => Just(Behaviour::Collides),
        1 => Just(Behaviour::Panics),
        1 => Just(Behaviour::Abandoned),
    ]
}

async fn create_table(store: &Store) {
    execute(store, "CREATE TABLE mark (n BIGINT PRIMARY KEY)").await.unwrap();
    execute(store, "INSERT INTO mark VALUES (-1)").await.unwrap();
}

/// Inserts `n`, then acts out the behaviour. Returns the result, and the row count that a reader
/// sees right afterwards.
async fn insert_mark(
    store: &Store,
    priority: WritePriority,
    n: usize,
    behaviour: Behaviour,
) -> (Result<(), StoreError>, i64) {
    let result = store
        .writer()
        .write(priority, move |tx| {
            Box::pin(async move {
                tx.execute_unprepared(&format!("INSERT INTO mark VALUES ({n})")).await?;
                match behaviour {
                    Behaviour::Succeeds | Behaviour::Abandoned => Ok(()),
                    Behaviour::FailsAfterWriting => Err(StoreError::NotFound("test row")),
                    Behaviour::Collides => {
                        tx.execute_unprepared("INSERT INTO mark VALUES (-1)").await?;
                        Ok(())
                    }
                    Behaviour::Panics => panic!("operation {n}"),
                }
            })
        })
        .await;
    (result, query_i64(store, &format!("SELECT COUNT(*) FROM mark WHERE n = {n}")).await)
}

proptest! {
    #![proptest_config(Config { cases: 12, failure_persistence: None, ..Config::default() })]

    #[test]
    fn only_successful_operations_are_committed(behaviours in vec(behaviour(), 1..120)) {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(2)
            .enable_all()
            .build()
            .unwrap();
        runtime.block_on(async {
            let database = TestDatabase::fresh().await;
            check(&database.store, &behaviours).await;
        });
    }
}

async fn check(store: &Store, behaviours: &[Behaviour]) {
    create_table(store).await;
    let barrier = Arc::new(Barrier::new(behaviours.len()));
    let tasks: Vec<_> = behaviours
        .iter()
        .enumerate()
        .map(|(n, behaviour)| {
            let (store, behaviour) = (store.clone(), *behaviour);
            let barrier = Arc::clone(&barrier);
            let priority = if n % 5 == 0 { WritePriority::Bulk } else { WritePriority::Live };
            tokio::spawn(async move {
                barrier.wait().await;
                let insert = insert_mark(&store, priority, n, behaviour);
                if behaviour == Behaviour::Abandoned {
                    // Polled once, which queues it, and then dropped.
                    let _ = insert.now_or_never();
                    return;
                }
                match (behaviour, insert.await) {
                    (Behaviour::Succeeds, (Ok(()), 1))
                    | (Behaviour::FailsAfterWriting, (Err(StoreError::NotFound(_)), 0))
                    | (Behaviour::Collides, (Err(StoreError::Conflict(_)), 0))
                    | (Behaviour::Panics, (Err(StoreError::Panicked(_)), 0)) => {}
                    (behaviour, wrong) => panic!("operation {n}, {behaviour:?}: {wrong:?}"),
                }
            })
        })
        .collect();
    for task in tasks {
        task.await.unwrap();
    }
    let expected: BTreeSet<usize> = behaviours
        .iter()
        .enumerate()
        .filter(|(_, behaviour)| matches!(behaviour, Behaviour::Succeeds | Behaviour::Abandoned))
        .map(|(n, _)| n)
        .collect();
    // Flush both queues, so that the abandoned writes have run.
    for priority in [WritePriority::Live, WritePriority::Bulk] {
        store.writer().write(priority, |_| Box::pin(async { Ok(()) })).await.unwrap();
    }
    for (n, behaviour) in behaviours.iter().enumerate() {
        let row_count = query_i64(store, &format!("SELECT COUNT(*) FROM mark WHERE n = {n}")).await;
        assert_eq!(row_count, i64::from(expected.contains(&n)), "operation {n}, {behaviour:?}");
    }
}

/// Keeps the writer busy until released, so that a test can fill the queue behind it.
pub(crate) fn block_writer(
    store: &Store,
) -> (tokio::task::JoinHandle<Result<(), StoreError>>, WriterBlocker) {
    let (entered_tx, entered) = watch::channel(());
    let (release, mut released) = watch::channel(());
    let store = store.clone();
    let task = tokio::spawn(async move {
        store
            .writer()
            .write(WritePriority::Live, move |_| {
                Box::pin(async move {
                    entered_tx.send(()).unwrap();
                    let _ = released.changed().await;
                    Ok(())
                })
            })
            .await
    });
    (task, WriterBlocker { entered, _release: release })
}

pub(crate) struct WriterBlocker {
    entered: watch::Receiver<()>,
    /// Releases the writer when dropped.
    _release: watch::Sender<()>,
}

impl WriterBlocker {
    pub(crate) async fn entered(&mut self) {
        self.entered.changed().await.unwrap();
    }
}

#[tokio::test]
async fn full_queue_rejects_writes_unless_they_opt_to_wait() {
    let options = OpenOptions { live_queue: 3, bulk_queue: 1, ..OpenOptions::default() };
    let database = TestDatabase::sqlite(options).await;
    let store = &database.store;
    create_table(store).await;
    let (blocking_write, mut blocker) = block_writer(store);
    blocker.entered().await;
    // The blocking operation takes one slot.
    let queued: Vec<_> = (0..2)
        .map(|n| {
            let store = store.clone();
            tokio::spawn(async move {
                insert_mark(&store, WritePriority::Live, n, Behaviour::Succeeds).await.0
            })
        })
        .collect();
    while store.writer().waiting(WritePriority::Live) < 2 {
        tokio::task::yield_now().await;
    }
    let (refused, _) = insert_mark(store, WritePriority::Live, 100, Behaviour::Succeeds).await;
    assert!(
        matches!(
            refused,
            Err(StoreError::Overloaded { priority: WritePriority::Live, capacity: 3 })
        ),
        "{refused:?}"
    );
    let waiting_write = store.writer().write_with_backpressure(WritePriority::Live, |tx| {
        Box::pin(async move {
            tx.execute_unprepared("INSERT INTO mark VALUES (200)").await?;
            Ok(())
        })
    });
    let mut waiting_write = Box::pin(waiting_write);
    assert!((&mut waiting_write).now_or_never().is_none());
    drop(blocker);
    blocking_write.await.unwrap().unwrap();
    for task in queued {
        task.await.unwrap().unwrap();
    }
    waiting_write.await.unwrap();
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM mark WHERE n >= 0").await, 3);
}

#[tokio::test]
async fn live_goes_before_bulk_which_is_not_starved() {
    let database = TestDatabase::sqlite(OpenOptions::default()).await;
    let store = &database.store;
    let (blocking_write, mut blocker) = block_writer(store);
    blocker.entered().await;
    let order = Arc::new(AtomicUsize::new(0));
    let enqueue = |priority| {
        let (store, order) = (store.clone(), Arc::clone(&order));
        tokio::spawn(async move {
            store
                .writer()
                .write(priority, move |_| {
                    Box::pin(async move { Ok(order.fetch_add(1, Ordering::SeqCst)) })
                })
                .await
                .unwrap()
        })
    };
    let bulk = enqueue(WritePriority::Bulk);
    while store.writer().waiting(WritePriority::Bulk) == 0 {
        tokio::task::yield_now().await;
    }
    let live: Vec<_> = (0..20).map(|_| enqueue(WritePriority::Live)).collect();
    while store.writer().waiting(WritePriority::Live) < 20 {
        tokio::task::yield_now().await;
    }
    drop(blocker);
    blocking_write.await.unwrap().unwrap();
    let mut last_live = 0;
    for task in live {
        last_live = last_live.max(task.await.unwrap());
    }
    assert!(bulk.await.unwrap() > last_live, "live writes run before the bulk operation");

    // Bulk operations still run under an endless stream of live operations.
    let stop = Arc::new(AtomicUsize::new(0));
    let streams: Vec<_> = (0..32)
        .map(|_| {
            let (store, stop) = (store.clone(), Arc::clone(&stop));
            tokio::spawn(async move {
                while stop.load(Ordering::SeqCst) == 0 {
                    store.ping_writable().await.unwrap();
                }
            })
        })
        .collect();
    enqueue(WritePriority::Bulk).await.unwrap();
    stop.store(1, Ordering::SeqCst);
    for stream in streams {
        stream.await.unwrap();
    }
}

#[tokio::test]
async fn live_writes_overtake_normal_writes_up_to_a_limit() {
    use WritePriority::{Live, Normal};
    let database = TestDatabase::sqlite(OpenOptions::default()).await;
    let store = &database.store;
    // (arrival order, execution order). The operation that blocks the writer also counts as
    // overtaking.
    let before = [vec![Normal], vec![Live; 20]].concat();
    let after = [vec![Live; 18], vec![Normal], vec![Live; 2]].concat();
    for (arrivals, expected) in [
        (before, (1..=15).chain([0]).chain(16..=20).collect::<Vec<_>>()),
        (after, (0..=20).collect()),
    ] {
        // Reset the count of overtaking writes.
        store.writer().write(Normal, |_| Box::pin(async { Ok(()) })).await.unwrap();
        let (blocking_write, mut blocker) = block_writer(store);
        blocker.entered().await;
        let order = Arc::new(Mutex::new(Vec::new()));
        let mut waiting = Vec::new();
        for (n, priority) in arrivals.iter().copied().enumerate() {
            let before = store.writer().waiting(priority);
            let (store, order) = (store.clone(), Arc::clone(&order));
            waiting.push(tokio::spawn(async move {
                let write = store.writer().write(priority, move |_| {
                    Box::pin(async move {
                        order.lock().unwrap().push(n);
                        Ok(())
                    })
                });
                write.await.unwrap();
            }));
            while database.store.writer().waiting(priority) == before {
                tokio::task::yield_now().await;
            }
        }
        drop(blocker);
        blocking_write.await.unwrap().unwrap();
        for task in waiting {
            task.await.unwrap();
        }
        assert_eq!(*order.lock().unwrap(), expected, "{arrivals:?}");
    }
}

/// Returns a function that inserts one chunk of rows and counts the chunks.
fn chunk_inserter(
    chunks: Arc<AtomicUsize>,
) -> impl for<'t> Fn(&'t DatabaseTransaction, Vec<i64>) -> BoxFuture<'t, Result<(), StoreError>>
+ Clone
+ Send
+ 'static {
    move |tx, rows| {
        assert!(rows.len() <= BULK_ROWS);
        chunks.fetch_add(1, Ordering::SeqCst);
        let values: Vec<_> = rows.iter().map(|n| format!("({n})")).collect();
        let sql = format!("INSERT INTO mark VALUES {}", values.join(","));
        Box::pin(async move {
            tx.execute_unprepared(&sql).await?;
            Ok(())
        })
    }
}

#[tokio::test]
async fn bulk_rows_are_written_in_chunks_until_one_fails() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    create_table(store).await;
    let chunks = Arc::new(AtomicUsize::new(0));
    let insert = chunk_inserter(Arc::clone(&chunks));
    store.writer().write_rows((0..1_201).collect(), insert.clone()).await.unwrap();
    assert_eq!(chunks.load(Ordering::SeqCst), 3);
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM mark WHERE n >= 0").await, 1_201);
    // The second chunk contains a duplicate row.
    let mut rows: Vec<i64> = (2_000..3_500).collect();
    rows[700] = 5;
    let stopped = store.writer().write_rows(rows, insert).await.unwrap_err();
    assert_eq!(stopped.written, BULK_ROWS);
    assert!(matches!(stopped.error, StoreError::Conflict(_)), "{stopped}");
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM mark WHERE n >= 2000").await, 500);
}

#[tokio::test]
async fn close_drains_the_queue_and_rejects_new_writes() {
    let database = TestDatabase::fresh().await;
    let store = database.store.clone();
    create_table(&store).await;
    let (blocking_write, mut blocker) = block_writer(&store);
    blocker.entered().await;
    let queued: Vec<_> = (0..50)
        .map(|n| {
            let store = store.clone();
            tokio::spawn(async move {
                store
                    .writer()
                    .write(WritePriority::Live, move |tx| {
                        Box::pin(async move {
                            tx.execute_unprepared(&format!("INSERT INTO mark VALUES ({n})"))
                                .await?;
                            Ok(())
                        })
                    })
                    .await
            })
        })
        .collect();
    while store.writer().waiting(WritePriority::Live) < 50 {
        tokio::task::yield_now().await;
    }
    let closing = tokio::spawn(store.clone().close());
    drop(blocker);
    blocking_write.await.unwrap().unwrap();
    for task in queued {
        task.await.unwrap().unwrap();
    }
    closing.await.unwrap().unwrap();
    assert!(matches!(store.ping_writable().await, Err(StoreError::Closed)));
    let reopened = Store::open(&database.url, OpenOptions::default()).await.unwrap();
    assert_eq!(query_i64(&reopened, "SELECT COUNT(*) FROM mark WHERE n >= 0").await, 50);
}

#[tokio::test]
async fn slow_operation_times_out_without_affecting_others() {
    let options = OpenOptions { operation_limit_ms: 30, ..OpenOptions::default() };
    let database = TestDatabase::sqlite(options).await;
    let store = &database.store;
    create_table(store).await;
    let slow = store
        .writer()
        .write(WritePriority::Live, |tx| {
            Box::pin(async move {
                tx.execute_unprepared("INSERT INTO mark VALUES (1)").await?;
                std::future::pending::<()>().await;
                Ok(())
            })
        })
        .await;
    assert!(matches!(slow, Err(StoreError::TooSlow { limit_ms: 30 })), "{slow:?}");
    let (result, row_count) = insert_mark(store, WritePriority::Live, 2, Behaviour::Succeeds).await;
    result.unwrap();
    assert_eq!(row_count, 1);
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM mark WHERE n = 1").await, 0);
}

#[ignore = "needs PostgreSQL: the suite store_postgres runs it"]
#[tokio::test]
async fn an_express_write_does_not_wait_for_the_writer() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    create_table(store).await;
    let (blocking_write, mut blocker) = block_writer(store);
    blocker.entered().await;
    let express = store.express_writer().write(WritePriority::Live, |tx| {
        Box::pin(async move { Ok(tx.execute_unprepared("INSERT INTO mark VALUES (1)").await?) })
    });
    express.await.unwrap();
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM mark WHERE n = 1").await, 1);
    drop(blocker);
    // The blocking write would have timed out if the express write had waited for it.
    blocking_write.await.unwrap().unwrap();
}

async fn session_of(writer: &Writer) -> i32 {
    let write = writer.write(WritePriority::Live, |tx| {
        Box::pin(async move {
            let query = Statement::from_string(DbBackend::Postgres, "SELECT pg_backend_pid()");
            Ok(tx.query_one_raw(query).await?.unwrap().try_get_by_index(0)?)
        })
    });
    write.await.unwrap()
}

#[ignore = "needs PostgreSQL: the suite store_postgres runs it"]
#[tokio::test]
async fn one_writers_reconnect_replaces_the_others_sessions_once() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let sessions = async || {
        let mut sessions = Vec::new();
        for writer in [store.writer(), store.express_writer(), store.claim_writer()] {
            sessions.push(session_of(writer).await);
        }
        sessions
    };
    let before = sessions().await;
    let terminate = format!("SELECT pg_terminate_backend({})::int::bigint", before[0]);
    assert_eq!(query_i64(store, &terminate).await, 1);
    let count = format!("SELECT COUNT(*) FROM pg_stat_activity WHERE pid = {}", before[0]);
    while query_i64(store, &count).await > 0 {}
    let after = sessions().await;
    assert_eq!(before.iter().chain(&after).collect::<BTreeSet<_>>().len(), 6);
    assert_eq!(sessions().await, after);
}
