//! Queries behind overviews and logs: call counts per quarter-hour, live calls, API requests and
//! audit entries.
use yunling_domain::{AccountId, ConversationId, Micros};
use yunling_store::accounts::audit;
use yunling_store::accounts::audit::{AuditEntry, AuditFilter};
use yunling_store::attempts::{AccountLoad, finish_attempt};
use yunling_store::cdrs::call_counts;
use yunling_store::cdrs::call_counts::cross_tenant::roll_up;
use yunling_store::cdrs::call_counts::{CallCount, QUARTER_HOUR_US};
use yunling_store::requests::api_requests;
use yunling_store::requests::api_requests::{ApiRequest, ApiRequestFilter};
use yunling_store::{Cursor, PageRequest, TimeRange, attempts};

use crate::database::{TestDatabase, query_i64, write};
use crate::rows::{NOON, account, attempt, ending, queue, queue_and_claim};

#[tokio::test]
async fn calls_are_counted_once_before_and_after_aggregation() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let bucket_start = Micros(NOON.0 - NOON.0.rem_euclid(QUARTER_HOUR_US));
    for (n, name) in ["1", "2", "3", "4"].into_iter().enumerate() {
        let claimed_attempt = queue_and_claim(store, "a", name).await;
        let (tenant, mut ending) = (account("a"), ending(&claimed_attempt));
        if name == "3" {
            ending.calls[0].result = 1;
            ending.calls[0].duration_s = 0;
        }
        if name == "4" {
            ending.calls[0].started_at = Micros(bucket_start.0 + QUARTER_HOUR_US);
        }
        assert!(write!(store, |tx| finish_attempt(tx, &tenant, &ending)).unwrap());
        if n % 2 == 0 {
            assert_eq!(write!(store, |tx| roll_up(tx, 500)).unwrap(), if n == 0 { 1 } else { 2 });
        }
    }
    let count = |at, calls, answered, talk_s| CallCount { at, calls, answered, talk_s };
    let next = Micros(bucket_start.0 + QUARTER_HOUR_US);
    let all = TimeRange::default();
    let list = async |tenant: &str, range| {
        call_counts::list(store.reader(), &account(tenant), range).await.unwrap()
    };
    assert_eq!(list("a", all).await, [count(bucket_start, 3, 2, 30), count(next, 1, 1, 15)]);
    assert_eq!(list("a", TimeRange { from: Some(next), to: None }).await.len(), 1);
    assert_eq!(list("b", all).await, []);
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM call_tally").await, 1);
    assert_eq!(write!(store, |tx| call_counts::cross_tenant::purge(tx, next, 10)).unwrap(), 1);
}

#[tokio::test]
async fn live_calls_are_found_by_account_and_conversation() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let claimed_attempt = queue_and_claim(store, "a", "1").await;
    queue(store, attempt("a", "2")).await;
    let reader = store.reader();
    let load = async |tenant: &str| attempts::account_load(reader, &account(tenant)).await.unwrap();
    assert_eq!(load("a").await, AccountLoad { conversations: 0, calls: 0, queued: 2 });
    let invite = attempts::Invite {
        node: claimed_attempt.node.as_deref().unwrap().parse().unwrap(),
        trunk: "carrier-a".to_owned(),
        from_number: "01080001001".to_owned(),
        try_no: 1,
        rule: None,
        at: NOON,
        reservation: None,
    };
    let (tenant, id) = (account("a"), claimed_attempt.id);
    write!(store, |tx| attempts::mark_invited(tx, &tenant, id, &invite)).unwrap();
    assert_eq!(load("a").await, AccountLoad { conversations: 1, calls: 1, queued: 1 });
    assert_eq!(load("b").await, AccountLoad::default());
    assert_eq!(attempts::cross_tenant::count_active_calls(reader).await.unwrap(), 1);
    for (tenant, conversation, expected_count) in [
        ("a", claimed_attempt.queued.conversation_id.clone(), 1),
        ("a", attempt("a", "2").conversation_id, 1),
        ("b", claimed_attempt.queued.conversation_id.clone(), 0),
        ("a", ConversationId::new("CV0"), 0),
    ] {
        let rows = attempts::for_live_conversation(reader, &account(tenant), &conversation).await;
        assert_eq!(rows.unwrap().len(), expected_count, "{tenant} {conversation}");
    }
    assert_eq!(attempts::list_active(reader, &account("a"), 10).await.unwrap().len(), 1);
}

fn request(id: &str, at: Micros) -> ApiRequest {
    ApiRequest {
        id: id.to_owned(),
        account: AccountId::new("a"),
        at,
        method: "POST".to_owned(),
        path: "/Accounts/a/VoiceNotices".to_owned(),
        status: 200,
        code: Some("-4".to_owned()),
        error_code: Some("12001".to_owned()),
        latency_ms: 3,
        credential: None,
        address: "127.0.0.1".to_owned(),
        request_id: Some(format!("RQ{id}")),
        request_body: Some("{}".to_owned()),
        response_body: None,
    }
}

#[tokio::test]
async fn requests_are_logged_once_found_and_expired() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let rows = [request("1", NOON), request("2", NOON.plus_ms(1)), request("3", NOON.plus_ms(2))];
    for _ in 0..2 {
        let rows = rows.clone();
        write!(store, |tx| api_requests::cross_tenant::insert(tx, &rows)).unwrap();
    }
    let find = async |tenant: &str, filter: ApiRequestFilter, after: Option<Cursor>| {
        let page = PageRequest { after, limit: 2 };
        let scan_limit = api_requests::MAX_SCANNED_ROWS;
        let tenant = account(tenant);
        api_requests::list(store.reader(), &tenant, &filter, &page, scan_limit).await.unwrap()
    };
    let any = ApiRequestFilter::default;
    let first = find("a", any(), None).await;
    assert_eq!(first.rows, [rows[2].clone(), rows[1].clone()]);
    assert_eq!(find("a", any(), first.next).await.rows, [rows[0].clone()]);
    assert_eq!(find("b", any(), None).await.rows, []);
    let some = |text: &str| Some(text.to_owned());
    for (filter, count) in [
        (ApiRequestFilter { path: some("/Accounts/a/Voice"), ..any() }, 2),
        (ApiRequestFilter { path: some("/accounts/A/"), ..any() }, 2),
        (ApiRequestFilter { path: some("/Accounts/_/"), ..any() }, 0),
        (ApiRequestFilter { path: some("%Voice"), ..any() }, 0),
        (ApiRequestFilter { path: some("/api"), ..any() }, 0),
        (ApiRequestFilter { code: some("12001"), method: some("POST"), ..any() }, 2),
        (ApiRequestFilter { code: some("-4"), status: Some(500), ..any() }, 0),
        (ApiRequestFilter { request_id: some("RQ2"), ..any() }, 1),
        (ApiRequestFilter { request_id: some("2"), ..any() }, 1),
        (ApiRequestFilter { request_id: some("2"), method: some("GET"), ..any() }, 0),
        (ApiRequestFilter { request_id: some("4"), ..any() }, 0),
    ] {
        assert_eq!(find("a", filter.clone(), None).await.rows.len(), count, "{filter:?}");
    }
    let by_request_id = ApiRequestFilter { request_id: some("2"), ..any() };
    assert_eq!(find("b", by_request_id, None).await.rows, []);

    // Each page scans two rows, and the match is beyond the first two.
    let old_path_filter = ApiRequestFilter { path: some("/Accounts/a/Old"), ..any() };
    let old = ApiRequest { path: "/Accounts/a/Old".to_owned(), ..request("0", NOON.plus_ms(-1)) };
    let stored = [old.clone()];
    write!(store, |tx| api_requests::cross_tenant::insert(tx, &stored)).unwrap();
    let (mut page, mut pages) = (PageRequest { after: None, limit: 2 }, Vec::new());
    loop {
        let tenant = account("a");
        let found =
            api_requests::list(store.reader(), &tenant, &old_path_filter, &page, 2).await.unwrap();
        pages.push(found.rows);
        page.after = found.next;
        if page.after.is_none() {
            break;
        }
    }
    assert_eq!(pages.concat(), [old]);
    assert!(pages[0].is_empty() && pages.len() <= 3, "{pages:?}");
    let until = NOON.plus_ms(2);
    assert_eq!(write!(store, |tx| api_requests::cross_tenant::purge(tx, until, 500)).unwrap(), 3);
}

#[tokio::test]
async fn audit_filters_ignore_ascii_case_and_have_no_wildcards() {
    let database = TestDatabase::fresh().await;
    let (store, owner) = (&database.store, AccountId::new("a"));
    let entry = AuditEntry {
        at: NOON,
        account: owner.clone(),
        actor: "key Émile 100%!\\".to_owned(),
        action: "api_key.mint".to_owned(),
        object: "Key/1".to_owned(),
        detail: serde_json::json!({}),
    };
    write!(store, |tx| audit::append(tx, &entry)).unwrap();
    let (any, some) = (AuditFilter::default, |text: &str| Some(text.to_owned()));
    for (filter, count) in [
        (AuditFilter { actor: some("ÉMILE 100%!\\"), ..any() }, 1),
        (AuditFilter { actor: some("émile"), ..any() }, 0),
        (AuditFilter { actor: some("key%100"), ..any() }, 0),
        (AuditFilter { action: some("API_KEY"), ..any() }, 1),
        (AuditFilter { action: some("api_key_"), ..any() }, 0),
        (AuditFilter { object: some("key/"), ..any() }, 1),
    ] {
        let page = PageRequest { after: None, limit: 10 };
        let found = audit::search(store.reader(), &owner, &filter, &page).await.unwrap();
        assert_eq!(found.rows.len(), count, "{filter:?}");
    }
}
