//! CDR search and retention. A search returns one row per conversation, for any page size and scan
//! budget.
pub(crate) mod exports;
pub(crate) mod plans;
pub(crate) mod search;
pub(crate) mod usage;

use std::collections::BTreeSet;

use yunling_domain::conversation::ByeType;
use yunling_domain::records::call_quality::Mos;
use yunling_domain::{ApplicationId, CallId, RequestId};
use yunling_store::attempts::AttemptEnding;
use yunling_store::cdrs::calls::{CallFilter, Cdr};
use yunling_store::cdrs::{CdrFilter, SearchPage, SearchWindow, calls, cross_tenant};
use yunling_store::deliveries::NewDelivery;
use yunling_store::{
    Cursor, PageRequest, RequestKind, Store, TimeRange, attempts, cdrs, deliveries,
};

use crate::database::{TestDatabase, execute, query_i64, write};
use crate::rows::{NOON, account, delivery, ending, queue_and_claim};

/// Builds leg `seq` of the conversation that `template` belongs to.
fn leg(template: &Cdr, seq: u8, to: &str, start_ms: i64) -> Cdr {
    let started_at = NOON.plus_ms(start_ms);
    Cdr {
        call_id: match seq {
            0 => template.call_id.clone(),
            _ => CallId::new(format!("{}-{seq}", template.call_id)),
        },
        to_number: to.to_owned(),
        started_at,
        ended_at: started_at.plus_ms(20_000),
        leg: seq.into(),
        ..template.clone()
    }
}

/// Stores 40 conversations for account `a` and one for `b`. They are notices, and click-to-call
/// conversations of one to three legs that share a few numbers.
async fn insert_conversations(store: &Store) {
    for n in 0..41_u8 {
        let tenant = if n == 40 { "b" } else { "a" };
        let attempt = queue_and_claim(store, tenant, &n.to_string()).await;
        let mut end: AttemptEnding = ending(&attempt);
        let start_ms = i64::from(n / 3) * 1_000;
        let numbers = ["+861", "+862", "+863"];
        let template = Cdr {
            application: ApplicationId::new(if n % 5 == 0 { "other" } else { "app" }),
            trunk: Some(if n == 3 { "rare" } else { "usual" }.to_owned()),
            from_number: if n % 7 < 2 { "+862" } else { "01080001001" }.to_owned(),
            ..end.calls[0].clone()
        };
        end.calls = if n % 2 == 0 {
            let mut notice_leg = leg(&template, 0, numbers[usize::from(n % 3)], start_ms);
            notice_leg.result = u8::from(n % 4 == 0);
            notice_leg.cause =
                if notice_leg.result == 0 { "completed" } else { "no-answer" }.to_owned();
            vec![notice_leg]
        } else {
            let bye_type = ByeType::try_from(n % 6).unwrap();
            (0..=(n / 2) % 3)
                .map(|seq| Cdr {
                    kind: RequestKind::ClickToCall,
                    bye_type: Some(bye_type),
                    agent: ((n + seq) % 4 != 0).then(|| format!("100{}", (n + seq) % 2)),
                    queue: (seq > 0).then(|| if n < 20 { "sales" } else { "help" }.to_owned()),
                    cause: if seq == 2 { "failed" } else { "completed" }.to_owned(),
                    mos: [None, Some(400), Some(399), Some(100), Some(438)]
                        [usize::from((n + seq) % 5)]
                    .map(Mos),
                    // A time range may begin between a conversation's legs.
                    ..leg(
                        &template,
                        seq,
                        numbers[usize::from((n + seq) % 3)],
                        start_ms + i64::from(seq) * 700,
                    )
                })
                .collect()
        };
        let tenant = account(tenant);
        write!(store, |tx| attempts::finish_attempt(tx, &tenant, &end)).unwrap();
    }
}

async fn all_legs(store: &Store) -> Vec<Cdr> {
    let page = PageRequest { after: None, limit: 500 };
    calls::list(store.reader(), &account("a"), &CallFilter::default(), &page).await.unwrap().rows
}

/// Evaluates a filter independently of the store: returns the first matching leg of each
/// conversation, if that leg started within the time range.
fn expected(legs: &[Cdr], filter: &CdrFilter) -> Vec<String> {
    let matches_if_set = |want: &Option<String>, found: Option<&str>| {
        want.as_deref().is_none_or(|want| found == Some(want))
    };
    let filters_legs = filter.to_number.is_some()
        || filter.number.is_some()
        || filter.from_number.is_some()
        || filter.agent.is_some()
        || filter.queue.is_some()
        || filter.poor_quality
        || filter.trunk.is_some()
        || filter.cause.is_some();
    let matches_dial_fields = |leg: &Cdr| {
        matches_if_set(&filter.to_number, Some(&leg.to_number))
            && matches_if_set(&filter.from_number, Some(&leg.from_number))
            && matches_if_set(&filter.trunk, leg.trunk.as_deref())
            && matches_if_set(&filter.cause, Some(&leg.cause))
    };
    let matches_number = |leg: &Cdr| {
        filter.number.as_ref().is_none_or(|digits| {
            leg.to_number.ends_with(digits) || leg.from_number.ends_with(digits)
        })
    };
    let matches_agent = |leg: &Cdr| matches_if_set(&filter.agent, leg.agent.as_deref());
    let matches_queue = |leg: &Cdr| matches_if_set(&filter.queue, leg.queue.as_deref());
    let matches_quality = |leg: &Cdr| !filter.poor_quality || leg.mos.is_some_and(Mos::is_poor);
    let is_match = |leg: &Cdr| {
        let answered = leg.bye_type.map_or(leg.result == 0, |bye_type| bye_type.number() >= 3);
        let all = || legs.iter().filter(|other| other.conversation_id == leg.conversation_id);
        let is_listed_leg = match (&filter.to_number, &filter.agent, &filter.queue) {
            _ if filter.number.is_some() => matches_number(leg),
            (None, Some(_), _) => matches_agent(leg),
            (None, None, Some(_)) => matches_queue(leg),
            (None, None, None) if filter.poor_quality => matches_quality(leg),
            _ => matches_dial_fields(leg),
        };
        is_listed_leg
            && all().any(matches_dial_fields)
            && all().any(matches_agent)
            && all().any(matches_queue)
            && all().any(matches_quality)
            && filter.application.as_ref().is_none_or(|want| leg.application == *want)
            && filter.request_id.as_ref().is_none_or(|want| leg.request_id == *want)
            && filter.kind.is_none_or(|want| leg.kind == want)
            && filter.bye_type.is_none_or(|want| leg.bye_type == Some(want))
            && filter.result.is_none_or(|want| (want == 0) == answered)
    };
    let is_in_range = |leg: &Cdr| {
        filter.started.from.is_none_or(|from| leg.started_at >= from)
            && filter.started.to.is_none_or(|to| leg.started_at < to)
    };
    let matching: Vec<&Cdr> = legs.iter().filter(|leg| is_match(leg)).collect();
    let is_first = |leg: &Cdr| match filters_legs {
        true => !matching
            .iter()
            .any(|other| other.conversation_id == leg.conversation_id && other.leg < leg.leg),
        false => leg.leg == 0,
    };
    let listed_legs = matching.iter().filter(|leg| is_first(leg) && is_in_range(leg));
    listed_legs.map(|leg| leg.call_id.to_string()).collect()
}

fn filters() -> Vec<CdrFilter> {
    let any = CdrFilter::default;
    let some = |text: &str| Some(text.to_owned());
    let early = TimeRange { from: Some(NOON.plus_ms(2_500)), to: Some(NOON.plus_ms(7_100)) };
    vec![
        any(),
        CdrFilter { to_number: some("+861"), ..any() },
        CdrFilter { number: some("+862"), ..any() },
        CdrFilter { number: some("1001"), started: early, ..any() },
        CdrFilter { number: some("+862"), agent: some("1001"), ..any() },
        CdrFilter { number: some("+862"), to_number: some("+861"), ..any() },
        CdrFilter { to_number: some("+869"), ..any() },
        CdrFilter { from_number: some("01080001001"), ..any() },
        CdrFilter { application: Some(ApplicationId::new("other")), ..any() },
        CdrFilter { request_id: Some(RequestId::new("RQ7")), ..any() },
        CdrFilter { started: early, ..any() },
        CdrFilter { agent: some("1000"), ..any() },
        CdrFilter { agent: some("1001"), ..any() },
        CdrFilter { agent: some("1000"), cause: some("failed"), ..any() },
        CdrFilter { queue: some("sales"), ..any() },
        CdrFilter { agent: some("1001"), queue: some("help"), ..any() },
        CdrFilter { to_number: some("+861"), agent: some("1001"), ..any() },
        CdrFilter { poor_quality: true, ..any() },
        CdrFilter { poor_quality: true, agent: some("1001"), ..any() },
        CdrFilter { poor_quality: true, to_number: some("+861"), ..any() },
        CdrFilter { poor_quality: true, cause: some("failed"), ..any() },
        CdrFilter { trunk: some("rare"), ..any() },
        CdrFilter { cause: some("failed"), ..any() },
        CdrFilter { kind: Some(RequestKind::ClickToCall), ..any() },
        CdrFilter { result: Some(0), ..any() },
        CdrFilter { result: Some(1), ..any() },
        CdrFilter { bye_type: Some(ByeType::CallerHungUp), ..any() },
        CdrFilter { to_number: some("+862"), cause: some("completed"), started: early, ..any() },
        CdrFilter {
            application: Some(ApplicationId::new("app")),
            to_number: some("+863"),
            from_number: some("01080001001"),
            request_id: Some(RequestId::new("RQ11")),
            ..any()
        },
    ]
}

async fn search(store: &Store, filter: &CdrFilter, window: &SearchWindow<'_>) -> SearchPage {
    let page = cdrs::find(store.reader(), &account("a"), filter, window).await.unwrap();
    let bulk = cdrs::BulkReader::open(store).unwrap();
    assert_eq!(cdrs::find(&bulk, &account("a"), filter, window).await.unwrap(), page, "{filter:?}");
    page
}

/// See docs/spec/RESOLUTIONS.md, "CDR push, re-push, batch push, query".
#[tokio::test]
async fn every_page_and_budget_gives_the_same_results() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_conversations(store).await;
    let legs = all_legs(store).await;
    assert!(legs.iter().any(|leg| leg.leg == 2), "the fixture has a multi-leg conversation");
    for filter in filters() {
        let expected = expected(&legs, &filter);
        for (limit, scanned_rows) in [(1, 1), (3, 4), (100, 7), (7, 1_000), (100, 50_000)] {
            let (mut all, mut after) = (Vec::new(), None::<Cursor>);
            for _ in 0..200 {
                let window = SearchWindow {
                    after: after.as_ref(),
                    limit,
                    skip: 0,
                    max_scanned_rows: scanned_rows,
                };
                let page = search(store, &filter, &window).await;
                assert!(page.rows.len() as u64 <= limit);
                assert_eq!(
                    page.scanned_until.is_some(),
                    page.next.is_some() && (page.rows.len() as u64) < limit,
                    "{filter:?}"
                );
                all.extend(page.rows.iter().map(|row| row.call_id.to_string()));
                after = page.next;
                if after.is_none() {
                    break;
                }
            }
            assert_eq!(after, None, "pagination terminates");
            assert_eq!(
                all, expected,
                "{filter:?} with limit {limit} and scan budget {scanned_rows}"
            );
        }
    }
}

/// Recurring exports cover consecutive ranges.
#[tokio::test]
async fn adjacent_ranges_return_each_conversation_once() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_conversations(store).await;
    let window = SearchWindow { after: None, limit: 100, skip: 0, max_scanned_rows: 50_000 };
    // The cut falls between the legs of some conversations.
    let cut = Some(NOON.plus_ms(3_500));
    for filter in filters() {
        let call_ids_between = async |from, to| {
            let filter = CdrFilter { started: TimeRange { from, to }, ..filter.clone() };
            let rows = search(store, &filter, &window).await.rows;
            rows.iter().map(|row| row.call_id.to_string()).collect::<Vec<_>>()
        };
        let halves =
            [call_ids_between(cut, None).await, call_ids_between(None, cut).await].concat();
        assert_eq!(halves, call_ids_between(None, None).await, "{filter:?}");
    }
}

#[tokio::test]
async fn pages_can_be_selected_by_offset() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_conversations(store).await;
    let filter = CdrFilter::default();
    let all = expected(&all_legs(store).await, &filter);
    let window = |skip| SearchWindow { after: None, limit: 7, skip, max_scanned_rows: 50_000 };
    for page in 0..6 {
        let rows = search(store, &filter, &window(page * 7)).await.rows;
        let names: Vec<_> = rows.iter().map(|row| row.call_id.to_string()).collect();
        let from = page as usize * 7;
        assert_eq!(names, all[from..(from + 7).min(all.len())], "{page}");
    }
    assert!(search(store, &filter, &window(70)).await.rows.is_empty());
}

#[tokio::test]
async fn masked_numbers_are_not_found_by_guessing() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_conversations(store).await;
    // Conversation 5 has at least two legs, and the first is the caller's.
    let insert_masked_sql = "INSERT INTO click (conversation_id, account, application, request_id, \
                  caller_call_id, masked, created_at) VALUES ('CV5', 'a', 'app', 'RQ5', 'CA5', 1, 0)";
    execute(store, insert_masked_sql).await.unwrap();
    let legs: Vec<Cdr> = all_legs(store)
        .await
        .into_iter()
        .filter(|leg| leg.conversation_id.as_str() == "CV5")
        .collect();
    assert!(legs.len() > 1);
    for leg in legs {
        let filter = |masked_numbers| CdrFilter {
            to_number: Some(leg.to_number.clone()),
            masked_numbers,
            ..CdrFilter::default()
        };
        let window = SearchWindow { after: None, limit: 100, skip: 0, max_scanned_rows: 50_000 };
        let is_found = async |masked_numbers| {
            let page = search(store, &filter(masked_numbers), &window).await;
            page.rows.iter().any(|row| row.conversation_id.as_str() == "CV5")
        };
        assert!(is_found(false).await, "{}", leg.call_id);
        assert_eq!(is_found(true).await, leg.leg == 0, "{}", leg.call_id);
        let number = Some(leg.to_number.clone());
        let by_number = CdrFilter { to_number: None, number, ..filter(true) };
        let rows = search(store, &by_number, &window).await.rows;
        assert_eq!(rows.iter().any(|row| row.conversation_id.as_str() == "CV5"), leg.leg == 0);
        let to_suffix = Some(leg.to_number[1..].to_owned());
        let by_suffix = CdrFilter { to_number: None, to_suffix, ..filter(true) };
        let rows = search(store, &by_suffix, &window).await.rows;
        assert_eq!(rows.iter().any(|row| row.conversation_id.as_str() == "CV5"), leg.leg == 0);
    }
}

#[tokio::test]
async fn purge_deletes_old_conversations_and_related_rows() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert_conversations(store).await;
    // One conversation still has a pending callback; the others' were delivered.
    execute(store, "UPDATE delivery SET state = 1 WHERE id <> 'msg_2'").await.unwrap();
    execute(store, "UPDATE request SET state = 'finished'").await.unwrap();
    // Two are cancelled batches, and one of these still has numbers that await their results.
    execute(store, "UPDATE request SET state = 'cancelled' WHERE id IN ('RQ3', 'RQ4')")
        .await
        .unwrap();
    let insert_batches_sql = "INSERT INTO batch (request_id, account, application, state, node, total, \
        duplicates, unqueued, answered, unanswered, failed, refused, invalid, cancelled, created_at, \
        finished_at) VALUES ('RQ3', 'a', 'app', 'cancelled', '1', 1, 0, 0, 0, 0, 0, 0, 0, 1, 0, 1), \
        ('RQ4', 'a', 'app', 'cancelled', '1', 2, 0, 1, 0, 0, 0, 0, 0, 1, 0, NULL)";
    execute(store, insert_batches_sql).await.unwrap();
    let insert_traces_sql = "INSERT INTO sip_trace (conversation_id, account, started_at, messages, bytes, packed) \
                  VALUES ('CV1', 'a', 0, 1, 1, 'x'), ('CV39', 'a', 0, 1, 1, 'x')";
    execute(store, insert_traces_sql).await.unwrap();
    let before = NOON.plus_ms(2_000);
    let old_ids: BTreeSet<String> = all_legs(store)
        .await
        .iter()
        .filter(|leg| leg.started_at < before)
        .map(|leg| leg.conversation_id.to_string())
        .collect();
    assert!(old_ids.len() > 4, "{old_ids:?}");
    let (mut after, mut calls) = (None::<Cursor>, 0);
    loop {
        let reader = store.reader();
        let old = cross_tenant::started_before(reader, &account("a"), before, after.as_ref(), 2)
            .await
            .unwrap();
        let Some(last) = old.last() else { break };
        after = Some(last.cursor.clone());
        calls += write!(store, |tx| cross_tenant::purge(tx, &account("a"), &old)).unwrap();
    }
    assert!(calls >= old_ids.len() as u64);
    let remaining_ids: BTreeSet<String> =
        all_legs(store).await.iter().map(|leg| leg.conversation_id.to_string()).collect();
    assert!(remaining_ids.is_disjoint(&old_ids), "the purged conversations have no legs left");
    assert_eq!(remaining_ids.len() + old_ids.len(), 40);
    let old_ids = old_ids.iter().map(|id| format!("'{id}'")).collect::<Vec<_>>().join(", ");
    let count_conversations = format!("SELECT COUNT(*) FROM conversation WHERE id IN ({old_ids})");
    assert_eq!(query_i64(store, &count_conversations).await, 0);
    let count_deliveries =
        format!("SELECT COUNT(*) FROM delivery WHERE conversation_id IN ({old_ids})");
    assert_eq!(query_i64(store, &count_deliveries).await, 1, "a pending delivery is retained");
    let count_traces =
        format!("SELECT COUNT(*) FROM sip_trace WHERE conversation_id IN ({old_ids})");
    assert_eq!(query_i64(store, &count_traces).await, 0, "old SIP traces are purged");
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM sip_trace").await, 1);
    let requests = old_ids.replace("CV", "RQ");
    let count_requests = format!("SELECT COUNT(*) FROM request WHERE id IN ({requests})");
    assert_eq!(
        query_i64(store, &count_requests).await,
        1,
        "an unfinished batch's request is retained"
    );
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM batch WHERE finished_at IS NULL").await, 1);
    assert_eq!(
        query_i64(store, "SELECT COUNT(*) FROM batch").await,
        1,
        "the finished batch is purged"
    );
    let count_attempts =
        format!("SELECT COUNT(*) FROM attempt WHERE conversation_id IN ({old_ids})");
    assert_eq!(query_i64(store, &count_attempts).await, 0, "old attempts are purged");
    let others = i64::try_from(remaining_ids.len()).unwrap() + 1;
    assert_eq!(
        query_i64(store, "SELECT COUNT(*) FROM attempt").await,
        others,
        "other attempts of both accounts are retained"
    );
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM request WHERE account = 'b'").await, 1);
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM \"call\" WHERE account = 'b'").await, 1);
}

#[tokio::test]
async fn callbacks_without_a_conversation_are_purged_by_age() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    // (name, account, creation time, whether it has a conversation ID)
    let callbacks = [
        ("old", "a", 0, false),
        ("older", "a", -1, false),
        ("waits", "a", 0, false),
        ("young", "a", 5, false),
        // Still pending when its conversation was deleted.
        ("late", "a", 0, true),
        // Its conversation has not ended and has no CDR yet.
        ("begun", "a", 0, true),
        ("foreign", "b", 0, false),
    ];
    for (name, tenant, at_ms, has_conversation) in callbacks {
        let template = delivery(name, "http://127.0.0.1:9000/cdr");
        let conversation_id = template.conversation_id.clone().filter(|_| has_conversation);
        let new_delivery =
            NewDelivery { conversation_id, created_at: NOON.plus_ms(at_ms), ..template };
        let tenant = account(tenant);
        write!(store, |tx| deliveries::insert(tx, &tenant, &new_delivery)).unwrap();
    }
    execute(store, "UPDATE delivery SET state = 1 WHERE id <> 'msg_waits'").await.unwrap();
    let insert_click_to_call_sql = "INSERT INTO click (conversation_id, account, application, request_id, \
                 caller_call_id, masked, created_at) VALUES ('CVbegun', 'a', 'app', 'RQ', 'CA', 0, 0)";
    execute(store, insert_click_to_call_sql).await.unwrap();
    let purge = async || {
        let (tenant, before) = (account("a"), NOON.plus_ms(1));
        write!(store, |tx| cross_tenant::purge_callbacks(tx, &tenant, before, 1)).unwrap()
    };
    assert_eq!([purge().await, purge().await, purge().await, purge().await], [1, 1, 1, 0]);
    for name in ["waits", "young", "begun", "foreign"] {
        let count_sql = format!("SELECT COUNT(*) FROM delivery WHERE id = 'msg_{name}'");
        assert_eq!(query_i64(store, &count_sql).await, 1, "{name}");
    }
}
