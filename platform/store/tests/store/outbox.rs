//! The callback outbox: at-least-once delivery per endpoint, with every attempt stored.
use yunling_domain::{ConversationId, Micros};
use yunling_store::deliveries::cross_tenant::{
    Acknowledged, DeliveryAttempt, DueQuery, FailureAction, PendingFilter, acknowledge, claim,
    disable_pending, due, first_of_round, list_pending, next_due_at, postpone, record_failure,
};
use yunling_store::deliveries::{Delivery, DeliveryFilter, DeliveryState, NewDelivery, endpoints};
use yunling_store::{PageRequest, Store, StoreError, deliveries};

use crate::database::{TestDatabase, query_i64, write};
use crate::rows::{NOON, account, delivery};

const HEALTHY_URL: &str = "http://127.0.0.1:9000/cdr";
const DEAD_URL: &str = "http://127.0.0.1:9001/dead";

async fn insert(store: &Store, tenant: &str, new: NewDelivery) {
    let tenant = account(tenant);
    write!(store, |tx| deliveries::insert(tx, &tenant, &new)).unwrap();
}

async fn due_deliveries(store: &Store, now: Micros) -> Vec<Delivery> {
    due(store.reader(), &due_query(now)).await.unwrap().deliveries
}

fn due_query(now: Micros) -> DueQuery {
    DueQuery {
        now,
        per_endpoint: 2,
        max_endpoints: 10,
        limit: 10,
        after_endpoint: 0,
        exclude_endpoints: Vec::new(),
        exclude_accounts: Vec::new(),
    }
}

fn ids(deliveries: &[Delivery]) -> Vec<&str> {
    deliveries.iter().map(|delivery| delivery.event.id.as_str()).collect()
}

fn attempt_with(status: Option<u16>) -> DeliveryAttempt {
    DeliveryAttempt {
        at: NOON.plus_ms(100),
        status,
        latency_ms: 20,
        error: status.is_none().then(|| "connection refused".to_owned()),
        response_head: status.map(|_| "answer".to_owned()),
    }
}

/// Claims a delivery and records a failed attempt.
async fn fail(
    store: &Store,
    delivery: &Delivery,
    status: Option<u16>,
    action: FailureAction,
) -> bool {
    let (id, version) = (delivery.event.id.clone(), delivery.version);
    write!(store, |tx| async {
        let claimed_ids = claim(tx, &[(&id, version)], NOON.plus_ms(60_000)).await?;
        assert!(claimed_ids.contains(&id));
        record_failure(tx, &id, version + 1, &attempt_with(status), action).await
    })
    .unwrap()
}

/// Claims the deliveries and records them as acknowledged.
async fn succeed(store: &Store, deliveries: &[Delivery]) {
    let versions: Vec<_> =
        deliveries.iter().map(|row| (row.event.id.clone(), row.version)).collect();
    let acks: Vec<_> = deliveries
        .iter()
        .map(|row| Acknowledged {
            id: row.event.id.clone(),
            endpoint_id: row.endpoint_id,
            version: row.version + 1,
            attempt: attempt_with(Some(204)),
        })
        .collect();
    write!(store, |tx| async {
        let versions: Vec<_> =
            versions.iter().map(|(id, version)| (id.as_str(), *version)).collect();
        assert_eq!(claim(tx, &versions, NOON.plus_ms(60_000)).await?.len(), acks.len());
        acknowledge(tx, &acks).await
    })
    .unwrap();
}

/// Disables deliveries in chunks of one, to exercise the paging that a long backlog needs.
async fn disable_all(store: &Store, scope: &PendingFilter) -> u64 {
    let (mut disabled, mut after) = (0, None);
    while let Some(row) =
        list_pending(store.reader(), scope, after.as_ref(), 1).await.unwrap().pop()
    {
        let ids = [row.id.clone()];
        disabled += write!(store, |tx| disable_pending(tx, &ids)).unwrap();
        after = Some(row);
    }
    disabled
}

/// Resends the deliveries of account `a` that match the filter, in chunks of one.
async fn resend(store: &Store, filter: DeliveryFilter, now: Micros) -> u64 {
    let (mut sent, mut after) = (0, None);
    let a = account("a");
    loop {
        let reader = store.reader();
        let page =
            deliveries::list_resendable(reader, &a, &filter, after.as_ref(), 1).await.unwrap();
        let Some(row) = page.into_iter().next() else { return sent };
        let (a, filter, ids) = (a.clone(), filter.clone(), [row.id.clone()]);
        sent += write!(store, |tx| deliveries::resend_many(tx, &a, &filter, &ids, now)).unwrap();
        after = Some(row);
    }
}

#[tokio::test]
async fn scan_is_bounded_and_resumes_where_it_stopped() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    for n in 0..5 {
        for tenant in ["a", "b"] {
            let url = format!("http://receiver{n}.example/");
            insert(store, tenant, delivery(&format!("{tenant}{n}"), &url)).await;
        }
    }
    let only_a = |after_endpoint| DueQuery {
        max_endpoints: 2,
        after_endpoint,
        exclude_accounts: vec![account("b")],
        ..due_query(NOON)
    };
    let mut after_endpoint = 0;
    for expected in [&["msg_a0", "msg_a1"][..], &["msg_a2", "msg_a3"], &["msg_a4"]] {
        let found = due(store.reader(), &only_a(after_endpoint)).await.unwrap();
        assert_eq!(ids(&found.deliveries), expected);
        assert_eq!(found.resume_after.is_none(), expected.len() == 1);
        after_endpoint = found.resume_after.unwrap_or_default();
    }
    let three = due(store.reader(), &DueQuery { limit: 3, ..due_query(NOON) }).await.unwrap();
    assert_eq!(three.deliveries.len(), 3);
    assert!(three.resume_after.is_some());
}

#[tokio::test]
async fn paths_of_one_server_are_one_receiver_and_are_disabled_one_by_one() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let urls = ["http://127.0.0.1:9000/cdr?order=1", "http://127.0.0.1:9000/cdr?order=2"];
    insert(store, "a", delivery("1", urls[0])).await;
    insert(store, "a", delivery("2", urls[1])).await;
    let a = account("a");
    assert_eq!(endpoints::list(store.reader(), &a).await.unwrap().len(), 1);
    let receiver = due_deliveries(store, NOON).await[0].endpoint_id;
    write!(store, |tx| endpoints::cross_tenant::disable_url(tx, &a, urls[0], "410 Gone", NOON))
        .unwrap()
        .unwrap();
    let scope = PendingFilter { endpoint_id: receiver, url: Some(urls[0].to_owned()) };
    assert_eq!(disable_all(store, &scope).await, 1);
    insert(store, "a", delivery("3", urls[0])).await;
    assert_eq!(ids(&due_deliveries(store, NOON).await), ["msg_2"]);
    let enabled = write!(store, |tx| endpoints::cross_tenant::enable_receiver_and_url(
        tx,
        &account("a"),
        receiver,
        urls[0]
    ))
    .unwrap();
    assert_eq!(enabled.len(), 1);
    // The URL's row is unreferenced, whereas the receiver's row has deliveries.
    let purge = async |before| {
        write!(store, |tx| endpoints::cross_tenant::purge_idle(tx, before, 10)).unwrap()
    };
    assert_eq!(purge(NOON).await, 0, "a recently used endpoint is not purged");
    assert_eq!(purge(NOON.plus_ms(1)).await, 1);
    let left = endpoints::list(store.reader(), &account("a")).await.unwrap();
    assert_eq!((left.len(), left[0].id), (1, receiver));
}

#[tokio::test]
async fn delivery_is_postponed_without_an_attempt() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert(store, "a", delivery("1", HEALTHY_URL)).await;
    let version = due_deliveries(store, NOON).await[0].version;
    let later = NOON.plus_ms(60_000);
    assert!(write!(store, |tx| postpone(tx, "msg_1", version, later)).unwrap());
    assert!(!write!(store, |tx| postpone(tx, "msg_1", version, later)).unwrap());
    assert!(due_deliveries(store, NOON.plus_ms(59_999)).await.is_empty());
    let again = due_deliveries(store, later).await.remove(0);
    assert_eq!(again.tries, 0);
    assert_eq!(first_of_round(store.reader(), "msg_1", 0).await.unwrap(), None);
    fail(store, &again, None, FailureAction::Retry(NOON)).await;
    let again = due_deliveries(store, NOON).await.remove(0);
    fail(store, &again, Some(500), FailureAction::Retry(NOON)).await;
    let first = first_of_round(store.reader(), "msg_1", 2).await.unwrap();
    assert_eq!(first, Some(attempt_with(None)));
}

#[tokio::test]
async fn dead_receiver_gets_only_its_per_endpoint_limit() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    for n in 0..5 {
        insert(store, "a", delivery(&format!("dead{n}"), DEAD_URL)).await;
    }
    insert(
        store,
        "a",
        NewDelivery { created_at: NOON.plus_ms(1), ..delivery("live", HEALTHY_URL) },
    )
    .await;
    assert!(due_deliveries(store, NOON.plus_ms(-1)).await.is_empty());
    let all = due_deliveries(store, NOON.plus_ms(1)).await;
    assert_eq!(ids(&all), ["msg_dead0", "msg_dead1", "msg_live"]);
    let without_dead = DueQuery {
        per_endpoint: 9,
        exclude_endpoints: vec![all[0].endpoint_id],
        ..due_query(NOON.plus_ms(1))
    };
    let rest = due(store.reader(), &without_dead).await.unwrap();
    assert_eq!(ids(&rest.deliveries), ["msg_live"]);
    assert_eq!(next_due_at(store.reader()).await.unwrap(), Some(NOON));
}

#[tokio::test]
async fn claim_is_exclusive_and_expires() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert(store, "a", delivery("1", HEALTHY_URL)).await;
    let due_delivery = due_deliveries(store, NOON).await.remove(0);
    let version = due_delivery.version;
    let until = NOON.plus_ms(20_000);
    let try_claim = async |version, until| {
        write!(store, |tx| claim(tx, &[("msg_1", version)], until)).unwrap().len()
    };
    assert_eq!(try_claim(version, until).await, 1);
    assert_eq!(try_claim(version, until).await, 0);
    assert!(due_deliveries(store, NOON.plus_ms(19_999)).await.is_empty());
    // The worker died, so the delivery is due again and that worker's late result is ignored.
    let again = due_deliveries(store, until).await.remove(0);
    let current_version = again.version;
    assert_eq!(try_claim(current_version, NOON.plus_ms(40_000)).await, 1);
    let is_applied = write!(store, |tx| record_failure(
        tx,
        "msg_1",
        version + 1,
        &attempt_with(Some(500)),
        FailureAction::Retry(NOON)
    ))
    .unwrap();
    assert!(!is_applied);
    let (stored, attempts) =
        deliveries::get(store.reader(), &account("a"), "msg_1").await.unwrap().unwrap();
    assert_eq!(stored.next_at, NOON.plus_ms(40_000));
    assert_eq!(attempts.len(), 1, "the delivery attempt is still recorded");
}

#[tokio::test]
async fn attempts_and_their_outcomes_are_stored() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let new = delivery("1", HEALTHY_URL);
    insert(store, "a", new.clone()).await;
    let first = due_deliveries(store, NOON).await.remove(0);
    let retry_at = NOON.plus_ms(5_000);
    assert!(fail(store, &first, None, FailureAction::Retry(retry_at)).await);
    assert!(due_deliveries(store, NOON.plus_ms(4_999)).await.is_empty());
    let second = due_deliveries(store, retry_at).await.remove(0);
    assert_eq!((second.tries, second.event.body.as_str()), (1, new.body.as_str()));
    let failure_count_sql = "SELECT CAST(consecutive_failures AS BIGINT) FROM endpoint";
    assert_eq!(query_i64(store, failure_count_sql).await, 1);
    let receiver = async || endpoints::list(store.reader(), &account("a")).await.unwrap().remove(0);
    let failing = receiver().await;
    assert!(failing.failing_since.is_some() && failing.last_error.is_some(), "{failing:?}");
    succeed(store, &[second]).await;
    assert_eq!(query_i64(store, failure_count_sql).await, 0);
    assert_eq!((receiver().await.failing_since, receiver().await.last_error), (None, None));
    let (stored, attempts) =
        deliveries::get(store.reader(), &account("a"), "msg_1").await.unwrap().unwrap();
    assert_eq!(stored.state, DeliveryState::Delivered);
    assert_eq!(stored.delivered_at, Some(NOON.plus_ms(120)));
    assert_eq!(stored.tries, 2);
    assert_eq!(attempts, [attempt_with(None), attempt_with(Some(204))]);
    assert_eq!(stored.event, new);
    assert!(deliveries::get(store.reader(), &account("b"), "msg_1").await.unwrap().is_none());
}

#[tokio::test]
async fn acknowledges_in_bulk_and_ignores_a_stale_acknowledgement() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    for (name, url) in [("1", HEALTHY_URL), ("2", HEALTHY_URL), ("3", DEAD_URL), ("4", DEAD_URL)] {
        insert(store, "a", delivery(name, url)).await;
    }
    let mut due_rows = due_deliveries(store, NOON).await;
    let resent = due_rows.remove(3);
    succeed(store, &due_rows).await;
    // The customer resends a claimed delivery. The attempt in flight is recorded, and the delivery
    // stays pending.
    let (id, version, a) = (resent.event.id.clone(), resent.version, account("a"));
    write!(store, |tx| async {
        claim(tx, &[(&id, version)], NOON.plus_ms(60_000)).await?;
        deliveries::resend_one(tx, &a, &id, NOON.plus_ms(1)).await
    })
    .unwrap();
    let stale_ack = [Acknowledged {
        id: resent.event.id.clone(),
        endpoint_id: resent.endpoint_id,
        version: version + 1,
        attempt: attempt_with(Some(200)),
    }];
    write!(store, |tx| acknowledge(tx, &stale_ack)).unwrap();
    assert_eq!(ids(&due_deliveries(store, NOON.plus_ms(1)).await), ["msg_4"]);
    for (name, state) in [("msg_1", DeliveryState::Delivered), ("msg_4", DeliveryState::Pending)] {
        let stored = deliveries::get(store.reader(), &account("a"), name).await.unwrap();
        let (stored, attempts) = stored.unwrap();
        assert_eq!((stored.state, attempts.len()), (state, 1), "{name}");
    }
}

#[tokio::test]
async fn disabled_endpoint_holds_deliveries_and_loses_none() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    insert(store, "a", delivery("before", DEAD_URL)).await;
    insert(store, "a", delivery("other", HEALTHY_URL)).await;
    insert(store, "b", delivery("foreign", DEAD_URL)).await;
    let dead = due_deliveries(store, NOON).await;
    let dead = dead.iter().find(|delivery| delivery.event.id == "msg_before").unwrap().endpoint_id;
    write!(store, |tx| endpoints::cross_tenant::disable(tx, dead, "410 Gone", NOON)).unwrap();
    assert_eq!(disable_all(store, &PendingFilter { endpoint_id: dead, url: None }).await, 1);
    insert(store, "a", delivery("after", DEAD_URL)).await;
    assert_eq!(ids(&due_deliveries(store, NOON).await), ["msg_foreign", "msg_other"]);
    let disabled = endpoints::cross_tenant::list_disabled(store.reader()).await.unwrap();
    assert_eq!(disabled.len(), 1);
    assert_eq!(disabled[0].reason.as_deref(), Some("410 Gone"));
    let listed = endpoints::list(store.reader(), &account("a")).await.unwrap();
    assert_eq!(listed.len(), 2);
    let refused = write!(store, |tx| endpoints::enable(tx, &account("b"), dead));
    assert!(matches!(&refused, Err(StoreError::NotFound("endpoint"))), "{refused:?}");
    write!(store, |tx| endpoints::enable(tx, &account("a"), dead)).unwrap();
    assert_eq!(resend(store, DeliveryFilter::default(), NOON.plus_ms(7)).await, 2);
    let due = due_deliveries(store, NOON.plus_ms(7)).await;
    assert_eq!(ids(&due), ["msg_foreign", "msg_other", "msg_after", "msg_before"]);
}

#[tokio::test]
async fn resends_one_delivery_or_a_range() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    for n in 0..4_i64 {
        let name = n.to_string();
        let new = NewDelivery { created_at: NOON.plus_ms(n), ..delivery(&name, HEALTHY_URL) };
        insert(store, "a", new).await;
        let row = due_deliveries(store, NOON.plus_ms(n)).await.remove(0);
        if n == 3 {
            succeed(store, &[row]).await;
        } else {
            fail(store, &row, Some(500), FailureAction::GiveUp).await;
        }
    }
    let a = account("a");
    write!(store, |tx| deliveries::resend_one(tx, &a, "msg_3", NOON)).unwrap();
    let b = account("b");
    let foreign = write!(store, |tx| deliveries::resend_one(tx, &b, "msg_3", NOON));
    assert!(matches!(&foreign, Err(StoreError::NotFound("delivery"))), "{foreign:?}");
    let mut filter = DeliveryFilter::default();
    filter.created.from = Some(NOON.plus_ms(1));
    filter.conversation_id = None;
    assert_eq!(
        resend(store, filter, NOON).await,
        2,
        "only abandoned deliveries in the range are resent"
    );
    let page = PageRequest { after: None, limit: 10 };
    let list = async |filter: DeliveryFilter| {
        let found = deliveries::list(store.reader(), &account("a"), &filter, &page).await;
        ids(&found.unwrap().rows).into_iter().map(str::to_owned).collect::<Vec<_>>()
    };
    let failed = DeliveryFilter { state: Some(DeliveryState::Failed), ..Default::default() };
    assert_eq!(list(failed).await, ["msg_0"]);
    let pending = DeliveryFilter { state: Some(DeliveryState::Pending), ..Default::default() };
    assert_eq!(list(pending).await, ["msg_3", "msg_2", "msg_1"]);
    let by_conversation =
        DeliveryFilter { conversation_id: Some(ConversationId::new("CV2")), ..Default::default() };
    assert_eq!(list(by_conversation).await, ["msg_2"]);
}
