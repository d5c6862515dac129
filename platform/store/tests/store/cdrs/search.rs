//! CDR search by outcome and by user data.
use std::collections::BTreeMap;

use yunling_domain::records::call_outcome::CallOutcome;
use yunling_store::cdrs::calls::CallFilter;
use yunling_store::cdrs::{CdrFilter, SearchWindow, calls};
use yunling_store::{PageRequest, Store, cdrs};

use crate::database::{TestDatabase, execute};
use crate::rows::account;

const WINDOW: SearchWindow<'static> =
    SearchWindow { after: None, limit: 1_000, skip: 0, max_scanned_rows: 50_000 };

async fn conversations(
    store: &Store,
    tenant: &str,
    filter: &CdrFilter,
    window: &SearchWindow<'_>,
) -> Vec<String> {
    let rows = cdrs::find(store.reader(), &account(tenant), filter, window).await.unwrap().rows;
    rows.iter().map(|row| row.conversation_id.to_string()).collect()
}

#[tokio::test]
async fn outcome_filter_matches_the_displayed_outcome() {
    use CallOutcome::{
        Answered, Busy, Declined, Failed, NoAnswer, NoSuchNumber, NotConnected, NotDialled,
    };

    let database = TestDatabase::fresh().await;
    let store = &database.store;
    // kind, bye_type, result, cause, trunk, answered_at, sip_code, q850, role, agent
    let answered_first_leg = "'click', 2, 0, 'completed', 't', 1, 200, NULL, NULL, NULL";
    let cases: [(CallOutcome, &[&str]); 14] = [
        (Answered, &["'notice', NULL, 0, 'completed', 't', 1, 200, NULL, NULL, NULL"]),
        (Busy, &["'notice', NULL, 1, 'failed', 't', NULL, 486, NULL, NULL, NULL"]),
        (Busy, &["'notice', NULL, 1, 'failed', 't', NULL, 480, 17, NULL, NULL"]),
        (Declined, &["'notice', NULL, 1, 'failed', 't', NULL, 603, NULL, NULL, NULL"]),
        (NoSuchNumber, &["'notice', NULL, 1, 'failed', 't', NULL, 404, NULL, NULL, NULL"]),
        (NoAnswer, &["'notice', NULL, 1, 'time-out', 't', NULL, NULL, NULL, NULL, NULL"]),
        (Failed, &["'notice', NULL, 1, 'failed', 't', NULL, NULL, NULL, NULL, NULL"]),
        (NotDialled, &["'notice', NULL, 1, 'failed', NULL, NULL, NULL, NULL, NULL, NULL"]),
        (Answered, &["'click', 3, 0, 'completed', 't', 1, 200, NULL, NULL, NULL"]),
        (Busy, &[answered_first_leg, "'click', 2, 1, 'failed', 't', NULL, 486, NULL, NULL, NULL"]),
        (NotConnected, &["'click', 1, 0, 'completed', 't', 1, 200, NULL, NULL, NULL"]),
        (NotConnected, &["'inbound', 1, 1, 'no-answer', 't', NULL, 487, NULL, 'customer', NULL"]),
        (NotConnected, &["'agent', 0, 1, 'failed', NULL, NULL, 486, NULL, 'handler', '1001'"]),
        (Busy, &["'agent', 2, 1, 'failed', NULL, NULL, 486, NULL, 'customer', '1002'"]),
    ];
    for (n, (_, legs)) in cases.iter().enumerate() {
        for (leg, values) in legs.iter().enumerate() {
            let sql = format!(
                "INSERT INTO \"call\" (call_id, conversation_id, request_id, account, application, \
                 from_number, to_number, started_at, ended_at, duration_s, leg, kind, bye_type, \
                 result, cause, trunk, answered_at, sip_code, q850, role, agent) \
                 VALUES ('CA{n}-{leg}', 'CV{n}', 'RQ', 'a', 'app', '1', '2', {}, 0, 0, {leg}, {values})",
                1_000 - 10 * n + leg
            );
            execute(store, &sql).await.unwrap();
        }
    }
    let page = PageRequest { after: None, limit: 100 };
    let legs = calls::list(store.reader(), &account("a"), &CallFilter::default(), &page).await;
    let oldest_first = legs.unwrap().rows.into_iter().rev();
    let displayed_outcomes: BTreeMap<String, CallOutcome> =
        oldest_first.map(|leg| (leg.conversation_id.to_string(), cdrs::outcome(&leg))).collect();
    for (n, (outcome, _)) in cases.iter().enumerate() {
        assert_eq!(displayed_outcomes[&format!("CV{n}")], *outcome, "{n}");
        let cases_with_outcome =
            cases.iter().enumerate().filter(|(_, (other, _))| other == outcome);
        let expected: Vec<String> = cases_with_outcome.map(|(n, _)| format!("CV{n}")).collect();
        let filter = CdrFilter { outcome: Some(*outcome), ..CdrFilter::default() };
        assert_eq!(conversations(store, "a", &filter, &WINDOW).await, expected, "{outcome:?}");
    }
}

/// Inserts 5,000 requests of one call each. Every tenth has the user data `common`, and the others
/// have unique values. The first two calls belong to a campaign, and the first one's list entry has
/// its own user data.
const INSERT_ROWS_SQL: [&str; 5] = [
    "INSERT INTO request (id, account, application, kind, state, spec, to_raw, userdata, urls, \
     api_version, created_at) WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 \
     FROM numbers WHERE n < 5000) SELECT 'RQ' || n, 'a', 'app', 'notice', 'finished', '{}', '', \
     CASE WHEN n % 10 = 0 THEN 'common' ELSE 'order-' || n END, '{}', '', n FROM numbers",
    "INSERT INTO \"call\" (call_id, conversation_id, request_id, account, application, kind, \
     from_number, to_number, started_at, ended_at, duration_s, result, cause, leg) \
     SELECT 'CA' || created_at, 'CV' || created_at, CASE WHEN created_at < 3 THEN 'RQ1' ELSE id END, \
     account, application, CASE WHEN created_at < 3 THEN 'campaign' ELSE kind END, '1', '2', \
     created_at, created_at, 0, 0, 'completed', 0 FROM request",
    "INSERT INTO campaign (request_id, account, application, name, state, node, rules, total, \
     rejected, duplicates, calls, talk_s, confirmed, answered, busy, no_answer, declined, \
     no_such_number, failed, refused, cancelled, created_at) \
     VALUES ('RQ1', 'a', 'app', 'c', 'finished', '1', '{}', 2, 0, 0, 2, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0, 1)",
    "INSERT INTO campaign_number (request_id, n, to_number, to_shown, variables, userdata, state, \
     due_at, busy, no_answer, failed, unconfirmed, calls) \
     VALUES ('RQ1', 0, '2', '2', '{}', 'own', 2, 0, 0, 0, 0, 0, 1), \
     ('RQ1', 1, '3', '3', '{}', NULL, 2, 0, 0, 0, 0, 0, 1)",
    "INSERT INTO campaign_call (call_id, request_id, account, n, to_number, at, talk_s, state) \
     VALUES ('CA1', 'RQ1', 'a', 0, '2', 1, 0, 2), ('CA2', 'RQ1', 'a', 1, '3', 2, 0, 2)",
];

#[tokio::test]
async fn rare_user_data_is_found_by_index_and_common_by_scan() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    for sql in INSERT_ROWS_SQL {
        execute(store, sql).await.unwrap();
    }
    let long = "长".repeat(1_300);
    execute(store, &format!("UPDATE request SET userdata = '{long}' WHERE id = 'RQ7'"))
        .await
        .unwrap();
    execute(store, "ANALYZE").await.unwrap();
    let by_user_data =
        |text: &str| CdrFilter { user_data: Some(text.to_owned()), ..CdrFilter::default() };
    let short_scan = SearchWindow { max_scanned_rows: 10, ..WINDOW };
    let cases: [(&str, &[&str]); 6] = [
        ("order-42", &["CV42"]),
        ("order-", &[]),
        ("own", &["CV1"]),
        ("order-1", &["CV2"]),
        (&long, &["CV7"]),
        (&long[3..], &[]),
    ];
    for (text, expected) in cases {
        assert_eq!(
            conversations(store, "a", &by_user_data(text), &short_scan).await,
            expected,
            "{text}"
        );
        assert!(conversations(store, "b", &by_user_data(text), &WINDOW).await.is_empty(), "{text}");
    }
    assert_eq!(conversations(store, "a", &by_user_data("common"), &WINDOW).await.len(), 500);
    let plan = cdrs::plan(store.reader(), &account("a"), &by_user_data("order-42"), &WINDOW).await;
    let plan = plan.unwrap().join("\n");
    assert!(plan.contains("request_userdata") && plan.contains("call_conversation_id"), "{plan}");
    assert!(!plan.contains("call_account_started_at_call_id"), "{plan}");
}
