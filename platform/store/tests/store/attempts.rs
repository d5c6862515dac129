//! An attempt's lifecycle from the queue to its end, and recovery after a crash.
use serde_json::json;
use yunling_domain::{Micros, RequestId};
use yunling_store::attempts::cross_tenant::{
    DeadNode, OrphanScope, adopt_conversations, conversation_holders, dead_nodes,
    disown_conversations, held_elsewhere, orphans, purge_ended, release, renew_leases, take_over,
    unfinished,
};
use yunling_store::attempts::{AttemptState, Invite};
use yunling_store::cdrs::calls;
use yunling_store::{StoreError, attempts, conversations, requests};

use crate::database::{TestDatabase, execute, query_i64, write};
use crate::rows::{
    NOON, account, attempt, claim_request, ending, node, queue, queue_and_claim, request,
};

fn invite(node_number: u32) -> Invite {
    Invite {
        node: node(node_number),
        trunk: "carrier-a".to_owned(),
        try_no: 1,
        from_number: "01080001001".to_owned(),
        rule: Some("allowed".to_owned()),
        at: NOON.plus_ms(10),
        reservation: None,
    }
}

#[tokio::test]
async fn stores_invite_ringing_and_answer() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let id = queue_and_claim(store, "a", "1").await.id;
    let dialog = json!({"call_id": "x", "local_cseq": 1});
    let expected_dialog = dialog.clone();
    write!(store, |tx| async {
        let a = account("a");
        attempts::mark_invited(tx, &a, id, &invite(10_000)).await?;
        attempts::mark_ringing(tx, &a, id, NOON.plus_ms(900)).await?;
        attempts::mark_ringing(tx, &a, id, NOON.plus_ms(1_900)).await?;
        attempts::mark_answered(tx, &a, id, Some(NOON.plus_ms(1_900)), NOON.plus_ms(5_000), dialog)
            .await
    })
    .unwrap();
    let request = RequestId::new("RQ1");
    let stored = attempts::for_request(store.reader(), &account("a"), &request).await.unwrap();
    let stored = &stored[0];
    assert_eq!(stored.state, AttemptState::Answered);
    assert_eq!(stored.invited_at, Some(NOON.plus_ms(10)));
    assert_eq!(stored.ring_at, Some(NOON.plus_ms(900)));
    assert_eq!(stored.answered_at, Some(NOON.plus_ms(5_000)));
    assert_eq!(stored.dialog, Some(expected_dialog));
    assert_eq!(stored.trunk.as_deref(), Some("carrier-a"));
    assert_eq!(stored.try_no, 1);
    assert_eq!(stored.queued.from_number.as_deref(), Some("01080001001"));
    let call = stored.queued.call_id.clone();
    let found = attempts::for_call(store.reader(), &account("a"), &call).await.unwrap();
    assert_eq!(found.as_ref(), Some(stored));
    assert_eq!(attempts::for_call(store.reader(), &account("b"), &call).await.unwrap(), None);
}

#[tokio::test]
async fn only_the_claiming_node_can_dial() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let id = queue_and_claim(store, "a", "1").await.id;
    // (account, node)
    for (tenant, number) in [("a", 10_009), ("b", 10_000)] {
        let refused =
            write!(store, |tx| attempts::mark_invited(tx, &account(tenant), id, &invite(number)));
        assert!(matches!(&refused, Err(StoreError::Conflict(_))), "{refused:?}");
    }
    write!(store, |tx| attempts::mark_invited(tx, &account("a"), id, &invite(10_000))).unwrap();
    let twice = write!(store, |tx| attempts::mark_invited(tx, &account("a"), id, &invite(10_000)));
    assert!(
        matches!(&twice, Err(StoreError::Conflict(_))),
        "an attempt is dialled only once: {twice:?}"
    );
    // Failover to the next trunk uses the same attempt.
    let second = Invite { try_no: 2, trunk: "carrier-b".to_owned(), ..invite(10_000) };
    write!(store, |tx| attempts::mark_invited(tx, &account("a"), id, &second)).unwrap();
    write!(store, |tx| attempts::mark_answered(tx, &account("a"), id, None, NOON, json!({})))
        .unwrap();
    // An answered attempt cannot be dialled again.
    let refused =
        write!(store, |tx| attempts::mark_invited(tx, &account("a"), id, &invite(10_000)));
    assert!(matches!(&refused, Err(StoreError::Conflict(_))), "{refused:?}");
}

#[tokio::test]
async fn ends_once_and_writes_every_row() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let attempt = queue_and_claim(store, "a", "1").await;
    let end = ending(&attempt);
    let tasks: Vec<_> = (0..8)
        .map(|n| {
            let (store, mut end) = (store.clone(), end.clone());
            end.deliveries[0].id = format!("msg_{n}");
            tokio::spawn(async move {
                write!(store, |tx| attempts::finish_attempt(tx, &account("a"), &end)).unwrap()
            })
        })
        .collect();
    let mut ended = 0;
    for task in tasks {
        ended += usize::from(task.await.unwrap());
    }
    assert_eq!(ended, 1);
    for (table, rows) in [("\"call\"", 1), ("conversation", 1), ("delivery", 1)] {
        assert_eq!(query_i64(store, &format!("SELECT COUNT(*) FROM {table}")).await, rows);
    }
    let a = account("a");
    let record = &end.calls[0];
    let call = calls::get(store.reader(), &a, &record.call_id).await.unwrap();
    assert_eq!(call.as_ref(), Some(record));
    let expected = end.conversation.unwrap();
    let conversation = conversations::get(store.reader(), &a, &expected.id).await.unwrap().unwrap();
    assert_eq!(conversation, expected);
    let events: Vec<String> = conversation.event_log.unpack().unwrap();
    assert_eq!(events, ["accepted", "answered"]);
    for other in ["b", ""] {
        let other = account(other);
        assert_eq!(calls::get(store.reader(), &other, &record.call_id).await.unwrap(), None);
        assert_eq!(conversations::get(store.reader(), &other, &expected.id).await.unwrap(), None);
    }
}

#[tokio::test]
async fn ending_is_atomic() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let mut end = ending(&queue_and_claim(store, "a", "1").await);
    // The second callback repeats the first one's ID.
    end.deliveries.push(end.deliveries[0].clone());
    let failed = write!(store, |tx| attempts::finish_attempt(tx, &account("a"), &end));
    assert!(matches!(&failed, Err(StoreError::Conflict(_))), "{failed:?}");
    for table in ["\"call\"", "conversation", "delivery"] {
        assert_eq!(query_i64(store, &format!("SELECT COUNT(*) FROM {table}")).await, 0, "{table}");
    }
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM attempt WHERE state = 4").await, 0);
    let foreign = ending(&queue_and_claim(store, "a", "2").await);
    let refused = write!(store, |tx| attempts::finish_attempt(tx, &account("b"), &foreign));
    assert!(matches!(&refused, Err(StoreError::NotFound("attempt"))), "{refused:?}");
}

#[tokio::test]
async fn only_uninvited_orphans_are_requeued() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    for name in ["1", "2", "3"] {
        queue(store, attempt("a", name)).await;
    }
    let initial_claim = claim_request(NOON, 10);
    let all =
        write!(store, |tx| attempts::cross_tenant::claim_due(tx, &initial_claim)).unwrap().due;
    let ids: Vec<i64> = all.iter().map(|attempt| attempt.id).collect();
    let (invited_id, attempt_ending) = (ids[1], ending(&all[2]));
    write!(store, |tx| async {
        attempts::mark_invited(tx, &account("a"), invited_id, &invite(10_000)).await?;
        attempts::finish_attempt(tx, &account("a"), &attempt_ending).await
    })
    .unwrap();
    let reader = store.reader();
    let ids_of = |attempts: Vec<attempts::Attempt>| -> Vec<i64> {
        attempts.iter().map(|attempt| attempt.id).collect()
    };
    let node_orphans = orphans(reader, OrphanScope::Node(node(10_000)), 10).await.unwrap();
    assert_eq!(ids_of(node_orphans), ids[..2]);
    assert_eq!(ids_of(unfinished(reader, node(10_000)).await.unwrap()), ids[..2]);
    assert!(orphans(reader, OrphanScope::Node(node(10_001)), 10).await.unwrap().is_empty());
    // A lease expires unless it is renewed.
    let expired = OrphanScope::LeaseExpired(NOON.plus_ms(15_000));
    assert_eq!(ids_of(orphans(reader, expired, 10).await.unwrap()), ids[..2]);
    let renewed = write!(store, |tx| renew_leases(tx, node(10_000), NOON.plus_ms(20_000))).unwrap();
    assert_eq!(renewed, 2);
    assert!(orphans(reader, expired, 10).await.unwrap().is_empty());
    // Only attempts that were never invited return to the queue.
    let to_release = ids.clone();
    let release_as = async |number: u32| {
        let to_release = to_release.clone();
        write!(store, |tx| release(tx, node(number), &to_release, NOON.plus_ms(500))).unwrap()
    };
    assert_eq!(release_as(10_001).await, 0, "a node cannot release another node's attempts");
    assert_eq!(release_as(10_000).await, 1);
    let early = claim_request(NOON.plus_ms(499), 10);
    let none = write!(store, |tx| attempts::cross_tenant::claim_due(tx, &early)).unwrap();
    assert!(none.due.is_empty());
    let again = claim_request(NOON.plus_ms(500), 10);
    let again = write!(store, |tx| attempts::cross_tenant::claim_due(tx, &again)).unwrap();
    assert_eq!(ids_of(again.due), ids[..1]);
    let ended_ids =
        attempts::cross_tenant::ended_ids(reader, NOON.plus_ms(20_001), 0, 10).await.unwrap();
    assert_eq!(ended_ids.len(), 1);
    assert!(
        attempts::cross_tenant::ended_ids(reader, NOON.plus_ms(20_001), ended_ids[0], 10)
            .await
            .unwrap()
            .is_empty()
    );
    // An attempt that has not ended is not deleted, even if it is listed.
    let to_purge = [ended_ids, ids.clone()].concat();
    let purged = write!(store, |tx| purge_ended(tx, &to_purge)).unwrap();
    assert_eq!(purged, 1);
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM attempt").await, 2);
    assert_eq!(query_i64(store, "SELECT COUNT(*) FROM \"call\"").await, 1);
}

#[tokio::test]
async fn exactly_one_node_takes_over_expired_attempts() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let ids =
        [queue_and_claim(store, "a", "1").await.id, queue_and_claim(store, "a", "2").await.id];
    let invited = ids[1];
    write!(store, |tx| attempts::mark_invited(tx, &account("a"), invited, &invite(10_000)))
        .unwrap();
    let (early, late) = (NOON.plus_ms(14_999), NOON.plus_ms(15_000));
    let find_dead_nodes = async |observer: u32, now: Micros| -> Vec<DeadNode> {
        dead_nodes(store.reader(), node(observer), now).await.unwrap()
    };
    let dead_node =
        |held_until: i64| DeadNode { node: "10000".to_owned(), lease_until: Micros(held_until) };
    assert!(
        find_dead_nodes(10_001, early).await.is_empty(),
        "a node with unexpired leases is not lost"
    );
    assert!(find_dead_nodes(10_000, late).await.is_empty(), "a node never reports itself as dead");
    assert_eq!(find_dead_nodes(10_001, late).await, [dead_node(0)]);
    let insert_lease_sql = "INSERT INTO node_lease (node, holder, until) VALUES ('10000', 'h', ";
    execute(store, &format!("{insert_lease_sql}{})", late.0 + 1)).await.unwrap();
    assert!(
        find_dead_nodes(10_001, late).await.is_empty(),
        "a node with a live node lease is not lost"
    );

    let take_over_as = async |successor: u32, now: Micros| {
        let dead_node = dead_node(0);
        write!(store, |tx| take_over(tx, &dead_node, node(successor), now)).unwrap()
    };
    assert!(take_over_as(10_001, late).await.is_empty(), "a live node is not taken over");
    // To a clock that is far ahead the lease has expired, but the node is still renewing it.
    let ahead = late.plus_ms(3_600_000);
    assert_eq!(find_dead_nodes(10_001, ahead).await, [dead_node(late.0 + 1)]);
    execute(store, "UPDATE node_lease SET until = until + 1").await.unwrap();
    assert_eq!(find_dead_nodes(10_001, ahead).await, [dead_node(late.0 + 2)]);
    let stale_view = dead_node(late.0 + 1);
    let none = write!(store, |tx| take_over(tx, &stale_view, node(10_001), ahead)).unwrap();
    assert!(none.is_empty(), "a renewed lease prevents the takeover");
    execute(store, "UPDATE node_lease SET roles = 'api,workers'").await.unwrap();
    assert_eq!(
        find_dead_nodes(10_001, late).await,
        [dead_node(0)],
        "a lease without the calls role does not prevent a takeover"
    );
    execute(store, "DELETE FROM node_lease").await.unwrap();
    assert!(take_over_as(10_001, early).await.is_empty());
    let taken_over = take_over_as(10_001, late).await;
    assert_eq!(taken_over.iter().map(|row| row.id).collect::<Vec<_>>(), ids);
    let has_expected_lease = |row: &attempts::Attempt| row.lease_until == Some(late);
    assert!(
        taken_over
            .iter()
            .all(|row| row.node.as_deref() == Some("10001") && has_expected_lease(row))
    );
    assert!(take_over_as(10_002, late).await.is_empty(), "attempts are taken over only once");
}

#[tokio::test]
async fn conversations_are_disowned_and_then_adopted_once_by_account() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let mut ids = Vec::new();
    // Two conversations, a notice and a click-to-call that was never dialled.
    for (owner, name, change) in [
        ("a", "1", "lane = -1, invited_at = 1"),
        ("b", "2", "lane = -1, invited_at = 1"),
        ("a", "3", "invited_at = 1"),
        ("a", "4", "lane = -1"),
    ] {
        let id = queue_and_claim(store, owner, name).await.id;
        execute(store, &format!("UPDATE attempt SET {change} WHERE id = {id}")).await.unwrap();
        ids.push(id);
    }
    let lease = "INSERT INTO node_lease (node, holder, until) VALUES ('10000', 'h', 7)";
    execute(store, lease).await.unwrap();
    let seen = |until| DeadNode { node: "10000".to_owned(), lease_until: Micros(until) };
    for (dead, is_unchanged) in [(seen(6), false), (seen(7), true)] {
        assert_eq!(write!(store, |tx| dead.lock_if_unchanged(tx)).unwrap(), is_unchanged);
    }
    let dead = seen(7);
    let singles = write!(store, |tx| take_over(tx, &dead, node(10_001), NOON.plus_ms(60_000)));
    assert_eq!(singles.unwrap().iter().map(|row| row.id).collect::<Vec<_>>(), ids[2..]);

    let adopt = async |by| {
        let rows = write!(store, |tx| adopt_conversations(tx, &[account("a")], node(by))).unwrap();
        rows.iter().map(|row| (row.id, row.lease_until)).collect::<Vec<_>>()
    };
    assert_eq!(adopt(10_001).await, []);
    write!(store, |tx| disown_conversations(tx, "10000", Some(&account("b")), None)).unwrap();
    assert_eq!(held_elsewhere(store.reader(), node(10_000), &ids[..2]).await.unwrap(), [ids[1]]);
    write!(store, |tx| disown_conversations(tx, "10000", None, Some(NOON))).unwrap();
    assert_eq!((adopt(10_001).await, adopt(10_002).await), (vec![(ids[0], Some(NOON))], vec![]));
    let holders = conversation_holders(store.reader(), node(10_001)).await.unwrap();
    assert_eq!(holders, [("-10000".to_owned(), account("b"))]);
}

#[tokio::test]
async fn request_is_stored_once_and_only_its_account_changes_its_state() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let new = request("a", "1");
    let stored = new.clone();
    write!(store, |tx| requests::insert(tx, &stored)).unwrap();
    let twice = new.clone();
    let refused = write!(store, |tx| requests::insert(tx, &twice));
    assert!(matches!(&refused, Err(StoreError::Conflict(_))), "{refused:?}");
    let id = new.id.clone();
    let found = requests::get(store.reader(), &account("a"), &id).await.unwrap().unwrap();
    assert_eq!((found.accepted, found.state), (new, requests::RequestState::Accepted));
    let foreign = write!(store, |tx| requests::set_state(
        tx,
        &account("b"),
        &RequestId::new("RQ1"),
        requests::RequestState::Cancelled
    ));
    assert!(matches!(&foreign, Err(StoreError::NotFound("request"))), "{foreign:?}");
    write!(store, |tx| requests::set_state(
        tx,
        &account("a"),
        &RequestId::new("RQ1"),
        requests::RequestState::Finished
    ))
    .unwrap();
    let found = requests::cross_tenant::get(store.reader(), &id).await.unwrap().unwrap();
    assert_eq!(found.state, requests::RequestState::Finished);
}
