//! Claiming attempts: selection, order and exclusivity.
use std::collections::HashSet;

use yunling_store::Store;
use yunling_store::attempts::cross_tenant::{
    Backlog, ClaimRequest, ClaimedAttempts, claim_due, queue_lengths, read_backlog, release,
};
use yunling_store::attempts::{self, AttemptState, DialPriority, NewAttempt};

use crate::database::{TestDatabase, query_i64, write};
use crate::rows::{NOON, account, attempt, claim_request, node, queue};

async fn run_claim(store: &Store, request: ClaimRequest) -> ClaimedAttempts {
    write!(store, |tx| claim_due(tx, &request)).unwrap()
}

fn call_ids(claimed: &ClaimedAttempts) -> Vec<&str> {
    claimed.due.iter().map(|attempt| attempt.queued.call_id.as_str()).collect()
}

fn row(account: &str, name: &str, priority: DialPriority, due_ms: i64) -> NewAttempt {
    NewAttempt { priority, due_at: NOON.plus_ms(due_ms), ..attempt(account, name) }
}

#[tokio::test]
async fn claims_due_rows_by_priority_then_due_time() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    for new in [
        row("a", "batch", DialPriority::Batch, -9_000),
        row("a", "late", DialPriority::Notice, -1_000),
        row("a", "early", DialPriority::Notice, -2_000),
        row("a", "future", DialPriority::Notice, 1),
        row("a", "captcha", DialPriority::Captcha, 0),
    ] {
        queue(store, new).await;
    }
    let backlog = Backlog {
        due: [DialPriority::Captcha, DialPriority::Notice, DialPriority::Batch]
            .map(|priority| (priority, account("a")))
            .to_vec(),
        is_any_expired: false,
        next_due_at: Some(NOON.plus_ms(1)),
    };
    assert_eq!(read_backlog(store.reader(), NOON).await.unwrap(), backlog);
    let first =
        run_claim(store, ClaimRequest { limits: [0, 2, 1, 0], ..claim_request(NOON, 10) }).await;
    assert_eq!(call_ids(&first), ["CAcaptcha", "CAearly"]);
    for attempt in &first.due {
        assert_eq!(attempt.state, AttemptState::Claimed);
        assert_eq!(attempt.node.as_deref(), Some("10000"));
        assert_eq!(attempt.lease_until, Some(NOON.plus_ms(15_000)));
        assert_eq!(attempt.queued.account, account("a"));
    }
    assert_eq!(call_ids(&run_claim(store, claim_request(NOON, 10)).await), ["CAlate", "CAbatch"]);
    assert_eq!(run_claim(store, claim_request(NOON, 10)).await, ClaimedAttempts::default());
    assert_eq!(call_ids(&run_claim(store, claim_request(NOON.plus_ms(1), 10)).await), ["CAfuture"]);
    assert_eq!(read_backlog(store.reader(), NOON).await.unwrap(), Backlog::default());
}

#[tokio::test]
async fn backlog_predicts_whether_a_claim_finds_rows() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    for priority in DialPriority::ALL {
        queue(store, row("a", &format!("{priority:?}"), priority, 0)).await;
    }
    queue(store, row("b", "later", DialPriority::Notice, 5)).await;
    let backlog = read_backlog(store.reader(), NOON).await.unwrap();
    assert_eq!(backlog.due, DialPriority::ALL.map(|priority| (priority, account("a"))));
    assert_eq!(backlog.next_due_at, Some(NOON.plus_ms(5)));
    let claim_skipping = |skip: &[DialPriority], limits| ClaimRequest {
        limits,
        skip: skip.iter().map(|priority| (*priority, account("a"))).collect(),
        ..claim_request(NOON, 10)
    };
    for (request, expected) in [
        (claim_skipping(&[], [10; 4]), true),
        (claim_skipping(&DialPriority::ALL, [10; 4]), false),
        (claim_skipping(&DialPriority::ALL[1..], [0, 10, 10, 10]), false),
        (claim_skipping(&DialPriority::ALL[1..], [1, 0, 0, 0]), true),
    ] {
        assert_eq!(request.has_work(&backlog), expected, "{request:?}");
        let claimed = run_claim(store, request).await;
        assert_eq!(!claimed.due.is_empty(), expected);
        let ids: Vec<i64> = claimed.due.iter().map(|attempt| attempt.id).collect();
        write!(store, |tx| release(tx, node(10_000), &ids, NOON)).unwrap();
    }
    let late = read_backlog(store.reader(), NOON.plus_ms(3_600_000)).await.unwrap();
    assert!(late.is_any_expired && claim_skipping(&DialPriority::ALL, [0; 4]).has_work(&late));
}

#[tokio::test]
async fn accounts_take_turns_within_a_priority() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    for n in 0..20 {
        queue(store, row("big", &format!("big{n:02}"), DialPriority::Notice, n - 1_000)).await;
    }
    queue(store, row("small", "small", DialPriority::Notice, 0)).await;
    queue(store, row("tiny", "tiny", DialPriority::Notice, 0)).await;
    let claimed = run_claim(store, claim_request(NOON, 6)).await;
    // The big account gets the share that the small ones do not use.
    let mut claimed = call_ids(&claimed);
    assert_eq!(claimed[..3], ["CAbig00", "CAsmall", "CAtiny"]);
    claimed.sort_unstable();
    assert_eq!(claimed, ["CAbig00", "CAbig01", "CAbig02", "CAbig03", "CAsmall", "CAtiny"]);
}

#[tokio::test]
async fn no_account_starves_when_accounts_outnumber_the_limit() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    for tenant in ["a", "b", "c", "d", "e"] {
        for n in 0..40 {
            queue(store, row(tenant, &format!("{tenant}{n}"), DialPriority::Batch, 0)).await;
        }
    }
    let mut served = HashSet::new();
    for round in 0..40 {
        // Times are a prime number of microseconds apart, to be as irregular as a real clock's.
        let at = yunling_domain::Micros(NOON.0 + round * 10_007);
        for attempt in run_claim(store, claim_request(at, 2)).await.due {
            served.insert(attempt.queued.account);
        }
    }
    assert_eq!(served.len(), 5, "{served:?}");
}

#[tokio::test]
async fn accounts_at_their_limit_are_skipped() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    queue(store, row("full", "1", DialPriority::Captcha, 0)).await;
    queue(store, row("free", "2", DialPriority::Notice, 0)).await;
    let request = ClaimRequest {
        skip: vec![(DialPriority::Captcha, account("full"))],
        ..claim_request(NOON, 10)
    };
    assert_eq!(call_ids(&run_claim(store, request).await), ["CA2"]);
    assert_eq!(queue_lengths(store.reader()).await.unwrap(), [(account("full"), 1)]);
    assert_eq!(
        attempts::queue_len(store.reader(), &account("full"), DialPriority::Captcha).await.unwrap(),
        1
    );
    assert_eq!(
        attempts::queue_len(store.reader(), &account("free"), DialPriority::Notice).await.unwrap(),
        0
    );
}

#[tokio::test]
async fn expired_attempts_are_returned_separately() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    queue(store, row("a", "fresh", DialPriority::Notice, 20_000)).await;
    queue(store, row("b", "stale", DialPriority::Notice, 0)).await;
    let mut stale = row("a", "older", DialPriority::Notice, 0);
    stale.deadline_at = NOON.plus_ms(10_000);
    queue(store, stale).await;
    let mut request = claim_request(NOON.plus_ms(30_000), 10);
    request.skip = vec![(DialPriority::Notice, account("b"))];
    let claimed = run_claim(store, request).await;
    let expired: Vec<_> =
        claimed.expired.iter().map(|attempt| attempt.queued.call_id.as_str()).collect();
    // The deadline is noon + 30 s, except for `older`.
    assert_eq!(expired[0], "CAolder");
    assert_eq!(expired.len(), 3);
    assert!(claimed.due.is_empty());
    assert!(claimed.expired.iter().all(|attempt| attempt.state == AttemptState::Claimed));
}

#[tokio::test]
async fn many_claimants_never_get_the_same_row() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    for n in 0..60 {
        queue(store, row(["a", "b", "c"][n % 3], &n.to_string(), DialPriority::Batch, 0)).await;
    }
    let tasks: Vec<_> = (0..8)
        .map(|n| {
            let store = store.clone();
            tokio::spawn(async move {
                let mut claimed_ids = Vec::new();
                loop {
                    let request = ClaimRequest { node: node(10_000 + n), ..claim_request(NOON, 3) };
                    let claimed = run_claim(&store, request).await;
                    if claimed.due.is_empty() {
                        return claimed_ids;
                    }
                    claimed_ids.extend(claimed.due.into_iter().map(|attempt| attempt.id));
                }
            })
        })
        .collect();
    let mut all = HashSet::new();
    for task in tasks {
        for id in task.await.unwrap() {
            assert!(all.insert(id), "attempt {id} was claimed twice");
        }
    }
    assert_eq!(all.len(), 60);
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM attempt WHERE state = 1").await, 60);
}

#[tokio::test]
async fn queue_queries_use_indexes() {
    let database = TestDatabase::sqlite(yunling_store::OpenOptions::default()).await;
    let store = &database.store;
    for sql in [
        "SELECT id FROM attempt WHERE state = 0 AND lane = 1 AND account = 'a' AND due_at <= 5 ORDER BY due_at, id LIMIT 3",
        "SELECT id FROM attempt WHERE state = 0 AND deadline_at <= 5 ORDER BY deadline_at, id LIMIT 3",
        "SELECT MIN(account) FROM attempt WHERE state = 0 AND lane = 1 AND account > 'a'",
        "SELECT MIN(due_at) FROM attempt WHERE state = 0 AND lane = 1 AND account = 'a' AND due_at > 5",
        "SELECT MIN(deadline_at) FROM attempt WHERE state = 0",
        "SELECT id FROM attempt WHERE state IN (1, 2, 3) AND node = '10000'",
        "SELECT COUNT(*) FROM attempt WHERE state = 0 AND account = 'a'",
        "SELECT id FROM delivery WHERE state = 0 AND endpoint_id = 1 AND next_at <= 5 ORDER BY next_at LIMIT 3",
        "SELECT * FROM \"call\" WHERE account = 'a' AND substr('    ' || to_number, length(to_number) + 1) = '   1' AND to_number = '1' AND (started_at, call_id) < (5, 'x') ORDER BY started_at DESC, call_id DESC LIMIT 3",
    ] {
        use sea_orm::{ConnectionTrait, DbBackend, Statement};
        let rows = store
            .reader()
            .query_all_raw(Statement::from_string(
                DbBackend::Sqlite,
                format!("EXPLAIN QUERY PLAN {sql}"),
            ))
            .await
            .unwrap();
        let plan: Vec<String> =
            rows.iter().map(|row| row.try_get::<String>("", "detail").unwrap()).collect();
        let plan = plan.join("; ");
        assert!(plan.contains("SEARCH") && !plan.contains("SCAN"), "{sql}: {plan}");
        assert!(!plan.contains("TEMP B-TREE"), "{sql}: {plan}");
    }
}
