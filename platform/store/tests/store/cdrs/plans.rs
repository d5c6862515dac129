//! Query plans of CDR searches. With millions of rows, any other index would be slow.
use yunling_domain::conversation::ByeType;
use yunling_domain::{ApplicationId, RequestId};
use yunling_store::cdrs::{self, CdrFilter, SearchWindow};
use yunling_store::{Cursor, JobPool, Store, TimeRange};

use crate::database::{TestDatabase, execute};
use crate::rows::{NOON, account};

/// Inserts 20,000 calls for account `a`, a second apart, to 1,000 numbers, for two applications.
/// Half of them belong to ten agents in four queues.
const INSERT_CALLS_SQL: &str = "INSERT INTO \"call\" (call_id, conversation_id, request_id, account, \
    application, kind, from_number, to_number, started_at, ended_at, duration_s, result, cause, leg, \
    agent, queue, mos) \
    WITH RECURSIVE numbers (n) AS (SELECT CAST(10000 AS BIGINT) UNION ALL SELECT n + 1 FROM numbers WHERE n < 29999) \
    SELECT 'CA' || n, 'CV' || n, 'RQ' || n / 10, 'a', \
        CASE WHEN n % 3 = 0 THEN 'other' ELSE 'app' END, 'notice', '+8610' || n % 10, \
        '+86138' || n % 1000, CAST(1790000000000000 AS BIGINT) + n * 1000000, \
        CAST(1790000000000000 AS BIGINT) + n * 1000000, 0, n % 2, 'completed', 0, \
        CASE WHEN n % 2 = 0 THEN '10' || n % 20 END, CASE WHEN n % 2 = 0 THEN 'q' || n % 8 END, \
        CASE WHEN n % 10 = 0 THEN 250 ELSE 438 END FROM numbers";

/// Gives each agent's call a note, because PostgreSQL scans an empty table.
const INSERT_NOTES_SQL: &str = "INSERT INTO call_note (account, conversation_id, agent, called_at, note) \
    SELECT account, conversation_id, agent, started_at, 'note' FROM \"call\" WHERE agent IS NOT NULL";

fn some(text: &str) -> Option<String> {
    Some(text.to_owned())
}

/// Returns each search with the index (less its table prefix) that must serve it without a sort.
fn indexed_searches() -> Vec<(CdrFilter, &'static str)> {
    let any = CdrFilter::default;
    let late = TimeRange { from: Some(NOON.plus_ms(20_000_000)), to: None };
    let to_number = some("+86138500");
    vec![
        (any(), "account_started_at_call_id"),
        (CdrFilter { started: late, ..any() }, "account_started_at_call_id"),
        (CdrFilter { agent: some("1010"), ..any() }, "account_agent_started_at_call_id"),
        (CdrFilter { queue: some("q2"), ..any() }, "account_queue_started_at_call_id"),
        (CdrFilter { poor_quality: true, ..any() }, "account_poor_started_at_call_id"),
        (CdrFilter { to_number: to_number.clone(), ..any() }, "account_to_number_tail"),
        (CdrFilter { to_number, masked_numbers: true, ..any() }, "account_to_number_tail"),
        (CdrFilter { from_number: some("+86105"), ..any() }, "account_from_number_tail"),
        (
            CdrFilter { application: Some(ApplicationId::new("app")), ..any() },
            "account_application_started_at_call_id",
        ),
        (
            CdrFilter { request_id: Some(RequestId::new("RQ1500")), ..any() },
            "account_request_id_started_at_call_id",
        ),
    ]
}

/// Returns the searches that scan a few hundred rows, which PostgreSQL may sort, each with its
/// index.
fn scanning_searches() -> Vec<(CdrFilter, &'static str)> {
    let any = CdrFilter::default;
    let application = Some(ApplicationId::new("app"));
    vec![
        (CdrFilter { number: some("8500"), ..any() }, "account_to_number_tail"),
        (
            CdrFilter { number: some("8500"), masked_numbers: true, ..any() },
            "account_from_number_tail",
        ),
        (CdrFilter { to_suffix: some("38500"), ..any() }, "account_to_number_tail"),
        (CdrFilter { missed: Some(true), ..any() }, "account_centre_started_at_call_id"),
        (CdrFilter { note: some("refund"), ..any() }, "account_any_agent_started_at_call_id"),
        (CdrFilter { trunk: some("nowhere"), ..any() }, "account_started_at_call_id"),
        (CdrFilter { cause: some("failed"), ..any() }, "account_started_at_call_id"),
        (
            CdrFilter { agent: some("1010"), cause: some("failed"), ..any() },
            "account_agent_started_at_call_id",
        ),
        (CdrFilter { result: Some(0), ..any() }, "account_started_at_call_id"),
        (
            CdrFilter { bye_type: Some(ByeType::CallerHungUp), ..any() },
            "account_started_at_call_id",
        ),
        (
            CdrFilter { from_number: some("+86105"), application, ..any() },
            "account_from_number_tail",
        ),
    ]
}

async fn check_plans(store: &Store, label: &str) {
    for (filter, index) in indexed_searches() {
        check_plan(
            store,
            label,
            &filter,
            index,
            &["TEMP B-TREE", "SCAN c", "Seq Scan on call", "Sort"],
        )
        .await;
    }
    for (filter, index) in scanning_searches() {
        check_plan(store, label, &filter, index, &["TEMP B-TREE", "SCAN c", "Seq Scan on call"])
            .await;
    }
}

async fn check_plan(
    store: &Store,
    label: &str,
    filter: &CdrFilter,
    index: &str,
    forbidden: &[&str],
) {
    let deep_cursor = Cursor { at: NOON.plus_ms(15_000_000), id: "CA15000".to_owned() };
    for after in [None, Some(&deep_cursor)] {
        let window = SearchWindow { after, limit: 100, skip: 0, max_scanned_rows: 500 };
        let plan = cdrs::plan(store.reader(), &account("a"), filter, &window).await.unwrap();
        let text = plan.join("\n");
        assert!(
            text.contains(&format!("call_{index}")),
            "{label}: {index} for {filter:?}:\n{text}"
        );
        for forbidden in forbidden {
            assert!(!text.contains(forbidden), "{label}: {forbidden} for {filter:?}:\n{text}");
        }
    }
}

#[tokio::test]
async fn every_search_uses_its_index_order() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    execute(store, INSERT_CALLS_SQL).await.unwrap();
    execute(store, INSERT_NOTES_SQL).await.unwrap();
    if matches!(store.job_pool(), JobPool::Sqlite(_)) {
        // Simulates a database that has grown since its statistics were gathered.
        check_plans(store, "without statistics").await;
    }
    execute(store, "ANALYZE").await.unwrap();
    check_plans(store, "with statistics").await;
}
