//! Merged writes share statements, and each still has its own outcome.
use futures_util::future::join_all;
use sea_orm::{ConnectionTrait, DbBackend, Statement};
use serde_json::json;
use yunling_store::attempts::{self, AttemptState, DialProgress, Invite};
use yunling_store::{DatabaseTransaction, MergeableWrite, StoreError, Urgency, WritePriority};

use crate::database::{TestDatabase, execute, query_i64, write};
use crate::group_commit::block_writer;
use crate::rows::{NOON, account, ending, node, queue_and_claim};

/// A write that inserts a number, or panics if it is negative. Its output is the size of its group.
struct Mark(i64);

impl MergeableWrite for Mark {
    type Output = usize;

    async fn write_all(tx: &DatabaseTransaction, marks: &[Self]) -> Result<Vec<usize>, StoreError> {
        let rows: Vec<_> = marks.iter().map(|mark| format!("({})", mark.0)).collect();
        tx.execute_unprepared(&format!("INSERT INTO mark VALUES {}", rows.join(", "))).await?;
        assert!(marks.iter().all(|mark| mark.0 >= 0));
        Ok(vec![marks.len(); marks.len()])
    }
}

async fn database() -> TestDatabase {
    let database = TestDatabase::fresh().await;
    execute(&database.store, "CREATE TABLE mark (n BIGINT PRIMARY KEY)").await.unwrap();
    database
}

/// Queues every write before the writer runs any of them.
async fn mark_all(
    database: &TestDatabase,
    urgency: Urgency,
    numbers: impl Iterator<Item = i64>,
) -> Vec<Result<usize, StoreError>> {
    let writer = database.store.writer();
    let (_, mut blocker) = block_writer(&database.store);
    blocker.entered().await;
    let marks = join_all(numbers.map(|n| writer.merge(WritePriority::Normal, urgency, Mark(n))));
    tokio::join!(biased; marks, async { drop(blocker) }).0
}

#[tokio::test]
async fn writes_that_wait_together_share_a_statement() {
    let database = database().await;
    let sizes = mark_all(&database, Urgency::Now, 0..20).await;
    assert!(sizes.iter().all(|size| matches!(size, Ok(20))), "{sizes:?}");
    // Ticks may split the writes, but no group exceeds the size limit.
    let sizes = mark_all(&database, Urgency::NextTick, 100..700).await;
    let largest = sizes.into_iter().map(Result::unwrap).max().unwrap();
    assert!((2..=256).contains(&largest), "{largest}");
    assert_eq!(query_i64(&database.store, "SELECT COUNT(*) FROM mark").await, 620);
}

#[tokio::test]
async fn failed_write_in_a_group_fails_only_its_own_caller() {
    for urgency in [Urgency::Now, Urgency::NextTick] {
        let database = database().await;
        let outcomes = mark_all(&database, urgency, [1, 2, 1, -1, 3].into_iter()).await;
        assert!(
            matches!(
                outcomes[..],
                [Ok(_), Ok(_), Err(StoreError::Conflict(_)), Err(StoreError::Panicked(_)), Ok(_)]
            ),
            "{outcomes:?}"
        );
        assert_eq!(query_i64(&database.store, "SELECT COUNT(*) FROM mark").await, 3);
        assert_eq!(database.store.writer().waiting(WritePriority::Normal), 0);
    }
}

#[tokio::test]
async fn next_tick_write_runs_before_later_normal_writes_and_before_close() {
    let database = database().await;
    let writer = database.store.writer();
    let later = writer.write(WritePriority::Normal, |tx| {
        Box::pin(
            async move { Ok(tx.execute_unprepared("DELETE FROM mark").await?.rows_affected()) },
        )
    });
    let (first, deleted) =
        tokio::join!(writer.merge(WritePriority::Normal, Urgency::NextTick, Mark(1)), later);
    assert_eq!((first.unwrap(), deleted.unwrap()), (1, 1));

    let last = writer.merge(WritePriority::Live, Urgency::NextTick, Mark(2));
    let (last, closed) = tokio::join!(last, database.store.clone().close());
    closed.unwrap();
    assert_eq!(last.unwrap(), 1);
}

#[tokio::test]
async fn each_attempt_of_a_statement_has_its_own_outcome() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let (one, two, three) = (
        queue_and_claim(store, "a", "1").await,
        queue_and_claim(store, "b", "2").await,
        queue_and_claim(store, "a", "3").await,
    );
    let ids = [one.id, two.id, three.id];
    let marked = write!(store, |tx| async {
        let (a, b) = (account("a"), account("b"));
        let own_invite = Invite {
            node: node(10_000),
            trunk: "carrier-a".to_owned(),
            try_no: 1,
            from_number: "01080001001".to_owned(),
            rule: None,
            at: NOON,
            reservation: None,
        };
        let other_node_invite = Invite { node: node(10_001), ..own_invite.clone() };
        let invites = [
            (&a, ids[0], &own_invite),
            (&a, ids[0], &own_invite),
            (&b, ids[1], &own_invite),
            (&a, ids[2], &other_node_invite),
        ];
        attempts::mark_all_invited(tx, &invites).await
    });
    assert_eq!(marked.unwrap(), [true, false, true, false]);

    let replies =
        [("a", ids[0], false), ("a", ids[0], true), ("b", ids[1], false), ("a", ids[2], true)];
    let replies = replies.map(|(tenant, id, is_answer)| {
        let answer = is_answer.then(|| (NOON.plus_ms(9), json!({ "tag": id })));
        let reply = DialProgress { account: account(tenant), id, ring_at: Some(NOON), answer };
        store.writer().merge(WritePriority::Live, Urgency::Now, reply)
    });
    let stored: Vec<_> = join_all(replies).await.into_iter().map(Result::unwrap).collect();
    assert_eq!(stored, [true, true, true, false]);
    for (attempt, state, dialog) in [
        (&one, AttemptState::Answered, Some(json!({ "tag": one.id }))),
        (&two, AttemptState::Invited, None),
        (&three, AttemptState::Claimed, None),
    ] {
        let queued = &attempt.queued;
        let row = attempts::for_call(store.reader(), &queued.account, &queued.call_id).await;
        let row = row.unwrap().unwrap();
        assert_eq!((row.state, row.dialog), (state, dialog));
    }

    let (first, second) = (ending(&one), ending(&two));
    let ended = write!(store, |tx| async {
        let (a, b) = (account("a"), account("b"));
        attempts::finish_attempts(tx, &[(&a, &first), (&b, &second), (&a, &first)]).await
    });
    assert_eq!(ended.unwrap(), [true, true, false]);
    for table in ["\"call\"", "call_tally", "conversation", "delivery"] {
        for tenant in ["a", "b"] {
            let sql = format!("SELECT COUNT(*) FROM {table} WHERE account = '{tenant}'");
            assert_eq!(query_i64(store, &sql).await, 1, "{sql}");
        }
    }
}

#[tokio::test]
#[ignore = "needs PostgreSQL: the suite store_postgres runs it"]
async fn a_merged_update_reads_only_its_rows_of_a_small_table() {
    const ROWS_READ_SQL: &str = "SELECT seq_tup_read + idx_tup_fetch FROM pg_stat_xact_user_tables \
                        WHERE relname = 'attempt'";
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let mut replies = Vec::new();
    for n in 0..60 {
        let id = queue_and_claim(store, "a", &n.to_string()).await.id;
        replies.push(DialProgress { account: account("a"), id, ring_at: Some(NOON), answer: None });
    }
    replies.truncate(20);
    let rows_read_by_update = write!(store, |tx| async {
        let rows_read = || async {
            let statement = Statement::from_string(DbBackend::Postgres, ROWS_READ_SQL);
            tx.query_one_raw(statement).await?.unwrap().try_get_by_index::<i64>(0)
        };
        let before = rows_read().await?;
        DialProgress::write_all(tx, &replies).await?;
        Ok(rows_read().await? - before)
    });
    assert_eq!(rows_read_by_update.unwrap(), 20);
}

#[tokio::test]
async fn a_merged_update_uses_the_key_although_sqlite_was_analysed_after_the_first_call() {
    let database = TestDatabase::sqlite(yunling_store::OpenOptions::default()).await;
    let store = &database.store;
    queue_and_claim(store, "a", "1").await;
    store.analyze().await.unwrap();
    let plan = write!(store, |tx| async {
        let sql = "EXPLAIN QUERY PLAN WITH input_rows (new_id, at) AS (VALUES (1, 1), (2, 2)) \
                   UPDATE attempt SET ring_at = at FROM input_rows WHERE id = new_id";
        let steps = tx.query_all_raw(Statement::from_string(DbBackend::Sqlite, sql)).await?;
        Ok(steps.iter().map(|step| step.try_get("", "detail").unwrap()).collect::<Vec<String>>())
    });
    let plan = plan.unwrap();
    assert!(plan.iter().any(|step| step.starts_with("SEARCH attempt")), "{plan:?}");
}
