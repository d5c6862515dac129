//! Bulk call records, inserted directly into the database.

use serde_json::Value;
use yunling_store::{ConnectionTrait as _, OpenOptions, Store, WritePriority};

use super::tenant::{ACCOUNT, APPID};

const LEGS_PER_INSERT: usize = 10_000;
/// The start of the first leg. Legs are one second apart.
const FIRST_START_US: u64 = 1_790_000_000_000_000;

/// Inserts `count` legs, a multiple of 10,000. Of every four legs, two are notices and two form one
/// click-to-call.
pub(crate) async fn insert_legs(url: &str, count: u64) {
    let store = Store::open(url, OpenOptions::default()).await.unwrap();
    for from in (0..count).step_by(LEGS_PER_INSERT) {
        let sql = insert_sql(from, from + LEGS_PER_INSERT as u64);
        let inserted = store.writer().write(WritePriority::Bulk, move |tx| {
            Box::pin(async move { Ok(tx.execute_unprepared(&sql).await?.rows_affected()) })
        });
        assert_eq!(inserted.await.unwrap(), LEGS_PER_INSERT as u64);
    }
    store.close().await.unwrap();
}

fn insert_sql(from: u64, to: u64) -> String {
    format!(
        "INSERT INTO \"call\" (call_id, conversation_id, request_id, account, application, kind, \
         from_number, to_number, started_at, answered_at, ended_at, duration_s, result, cause, leg, \
         bye_type) \
         WITH RECURSIVE numbers (n) AS (SELECT CAST({from} AS BIGINT) UNION ALL \
         SELECT n + 1 FROM numbers WHERE n + 1 < {to}) \
         SELECT 'CA' || n, 'CV' || (CASE WHEN n % 4 = 3 THEN n - 1 ELSE n END), 'RQ1', \
         '{ACCOUNT}', '{APPID}', CASE WHEN n % 4 < 2 THEN 'notice' ELSE 'click' END, \
         '+861080001001', '+8613800' || n, {FIRST_START_US} + n * 1000000, {FIRST_START_US} + n * 1000000, \
         {FIRST_START_US} + (n + 9) * 1000000, 9, 0, 'completed', CASE WHEN n % 4 = 3 THEN 1 ELSE 0 END, \
         CASE WHEN n % 4 < 2 THEN NULL ELSE 4 END FROM numbers"
    )
}

/// The conversation IDs of the legs in `from..to`.
pub(crate) fn conversations(from: u64, to: u64) -> impl Iterator<Item = String> {
    (from..to).filter(|n| n % 4 != 3).map(|n| format!("CV{n}"))
}

/// A leg's start time, in the API's format.
pub(crate) fn start_time(leg: u64) -> String {
    let seconds = (FIRST_START_US / 1_000_000 + leg).cast_signed();
    chrono::DateTime::from_timestamp(seconds, 0).unwrap().to_rfc3339()
}

/// The conversations in a callback `{"cdrs":[…]}`.
pub(crate) fn conversation_sids(body: &[u8]) -> Vec<String> {
    let body: Value = serde_json::from_slice(body).unwrap();
    let sid = |record: &Value| record["conversationSid"].as_str().unwrap().to_owned();
    body["cdrs"].as_array().unwrap().iter().map(sid).collect()
}
