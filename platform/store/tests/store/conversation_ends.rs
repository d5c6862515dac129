//! A click-to-call conversation's rows: its legs, and the transaction that ends them.
use serde_json::json;
use yunling_domain::conversation::ByeType;
use yunling_domain::{CallId, RecordingId};
use yunling_store::attempts::cross_tenant::{OrphanScope, claim_due, orphans};
use yunling_store::attempts::{Attempt, AttemptState, Invite, NewAttempt};
use yunling_store::conversations::conversation_ends;
use yunling_store::conversations::conversation_ends::ConversationEnd;
use yunling_store::{Store, StoreError, attempts, deliveries};

use crate::database::{TestDatabase, query_i64, write};
use crate::rows::{NOON, account, ending, node, queue_and_claim};

fn invite() -> Invite {
    Invite {
        node: node(10_000),
        trunk: "carrier-a".to_owned(),
        try_no: 1,
        from_number: "01080001001".to_owned(),
        rule: Some("passed".to_owned()),
        at: NOON.plus_ms(10),
        reservation: None,
    }
}

fn callee_of(caller: &Attempt) -> NewAttempt {
    NewAttempt { call_id: CallId::new("CAcallee"), ..caller.queued.clone() }
}

async fn add_leg(store: &Store, new: NewAttempt) -> Result<i64, StoreError> {
    let lease_until = NOON.plus_ms(60_000);
    write!(store, |tx| attempts::insert_invited(tx, &new, &invite(), lease_until))
}

async fn finish(
    store: &Store,
    tenant: &'static str,
    (end, conversation_end): (attempts::AttemptEnding, ConversationEnd),
) -> bool {
    match write!(store, |tx| attempts::finish_attempt(tx, &account(tenant), &end)) {
        Ok(false) | Err(StoreError::NotFound(_)) => return false,
        first => assert!(first.unwrap()),
    }
    write!(store, |tx| conversation_ends::finish(tx, &account(tenant), &conversation_end)).unwrap();
    true
}

fn conversation_end_of(caller: &Attempt) -> ConversationEnd {
    let queued = &caller.queued;
    ConversationEnd {
        conversation: queued.conversation_id.clone(),
        application: queued.application.clone(),
        request: queued.request_id.clone(),
        bye_type: ByeType::CalleeHungUp,
        ended_by: "callee".to_owned(),
        hangup_reason: "remote_bye".to_owned(),
        bridged_at: Some(NOON.plus_ms(9_000)),
        recording: Some(RecordingId::new("RE1")),
        ended_at: NOON.plus_ms(20_000),
    }
}

#[tokio::test]
async fn added_leg_is_leased_and_found_after_a_crash() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let a = account("a");
    let caller = queue_and_claim(store, "a", "1").await;
    let caller_attempt_id = caller.id;
    write!(store, |tx| attempts::mark_invited(tx, &account("a"), caller_attempt_id, &invite()))
        .unwrap();
    let new = callee_of(&caller);
    let id = add_leg(store, new.clone()).await.unwrap();
    let again = add_leg(store, new.clone()).await;
    assert!(matches!(again, Err(StoreError::Conflict(_))), "{again:?}");
    let orphaned = orphans(store.reader(), OrphanScope::Node(node(10_000)), 10).await.unwrap();
    let states: Vec<_> = orphaned.iter().map(|row| (row.id, row.state)).collect();
    assert_eq!(states, [(caller.id, AttemptState::Invited), (id, AttemptState::Invited)]);
    assert_eq!(orphaned[1].invited_at, Some(NOON.plus_ms(10)));
    assert_eq!((orphaned[1].trunk.as_deref(), orphaned[1].try_no), (Some("carrier-a"), 1));
    // The ringing time has not been stored by a write of its own.
    let rang_at = Some(NOON.plus_ms(900));
    let answered_at = NOON.plus_ms(2_000);
    write!(store, |tx| attempts::mark_answered(
        tx,
        &account("a"),
        id,
        rang_at,
        answered_at,
        json!({})
    ))
    .unwrap();
    write!(store, |tx| attempts::mark_left(
        tx,
        &account("a"),
        id,
        NOON.plus_ms(5_000),
        json!({ "cause": "no-answer" })
    ))
    .unwrap();
    let row = attempts::for_call(store.reader(), &a, &new.call_id).await.unwrap().unwrap();
    assert_eq!((row.ring_at, row.answered_at), (rang_at, Some(answered_at)));
    assert_eq!(row.ended_at, Some(NOON.plus_ms(5_000)));
    assert_eq!(row.leg_result, Some(json!({ "cause": "no-answer" })));
    assert_eq!(
        row.state,
        AttemptState::Answered,
        "the attempt stays answered until the conversation ends"
    );
}

#[tokio::test]
async fn a_conversation_ends_exactly_once_with_all_its_legs() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let a = account("a");
    let caller = queue_and_claim(store, "a", "1").await;
    let caller_attempt_id = caller.id;
    write!(store, |tx| attempts::mark_invited(tx, &account("a"), caller_attempt_id, &invite()))
        .unwrap();
    let new = callee_of(&caller);
    let callee_attempt_id = add_leg(store, new.clone()).await.unwrap();
    write!(store, |tx| attempts::mark_left(
        tx,
        &account("a"),
        callee_attempt_id,
        NOON.plus_ms(5_000),
        json!({})
    ))
    .unwrap();
    let base = ending(&caller);
    let mut calls = base.calls.clone();
    calls.push(calls[0].clone());
    calls[1].call_id = new.call_id.clone();
    let mut deliveries = base.deliveries.clone();
    deliveries[0].conversation_id = Some(caller.queued.conversation_id.clone());
    deliveries[0].seq = 8;
    let conversation_end = conversation_end_of(&caller);
    let end = (
        attempts::AttemptEnding { calls, deliveries, ended_at: conversation_end.ended_at, ..base },
        conversation_end,
    );
    let other_account = account("b");
    assert!(!finish(store, "b", end.clone()).await, "another tenant cannot end the conversation");
    let outcomes = [finish(store, "a", end.clone()).await, finish(store, "a", end).await];
    assert_eq!(outcomes, [true, false]);
    for (table, rows) in [("\"call\"", 2), ("conversation", 1), ("talk", 1), ("delivery", 1)] {
        assert_eq!(
            query_i64(store, &format!("SELECT COUNT(*) FROM {table}")).await,
            rows,
            "{table}"
        );
    }
    let rows = attempts::for_request(store.reader(), &a, &caller.queued.request_id).await.unwrap();
    let ends: Vec<_> = rows.iter().map(|row| (row.state, row.ended_at)).collect();
    let ended = AttemptState::Ended;
    assert_eq!(
        ends,
        [(ended, Some(NOON.plus_ms(20_000))), (ended, Some(NOON.plus_ms(5_000)))],
        "a leg that ended earlier retains its end time"
    );
    let conversation = &caller.queued.conversation_id;
    let found = conversation_ends::get(store.reader(), &a, conversation).await.unwrap();
    assert_eq!(found, Some(conversation_end_of(&caller)));
    assert_eq!(
        conversation_ends::get(store.reader(), &other_account, conversation).await.unwrap(),
        None
    );
    let next = deliveries::next_seq(store.reader(), &a, conversation).await.unwrap();
    assert_eq!(next, 9);
    assert_eq!(
        deliveries::next_seq(store.reader(), &other_account, conversation).await.unwrap(),
        0
    );
}

/// A node that has claimed a cancelled click-to-call cannot dial it, and learns of the
/// cancellation.
#[tokio::test]
async fn cancelled_click_to_call_is_never_dialled() {
    let database = TestDatabase::fresh().await;
    let store = &database.store;
    let caller = queue_and_claim(store, "a", "1").await;
    let (id, request, conversation) =
        (caller.id, caller.queued.request_id.clone(), caller.queued.conversation_id.clone());
    let cancel = async |tenant: &'static str| {
        let (request, conversation) = (request.clone(), conversation.clone());
        write!(store, |tx| attempts::mark_cancelled(
            tx,
            &account(tenant),
            &request,
            &conversation,
            NOON.plus_ms(7)
        ))
        .unwrap()
    };
    assert!(!cancel("b").await, "another tenant cannot cancel the call");
    assert!(cancel("a").await);
    assert!(cancel("a").await, "cancelling is idempotent");
    let invited = write!(store, |tx| attempts::mark_invited(tx, &account("a"), id, &invite()));
    assert!(matches!(invited, Err(StoreError::Conflict(_))), "{invited:?}");
    let released =
        write!(store, |tx| attempts::cross_tenant::release(tx, node(10_000), &[id], NOON)).unwrap();
    assert_eq!(released, 1);
    let claim = crate::rows::claim_request(NOON, 1);
    let again = write!(store, |tx| claim_due(tx, &claim)).unwrap().due;
    assert_eq!((again.len(), again[0].cancelled_at), (1, Some(NOON.plus_ms(7))));

    let dialled = queue_and_claim(store, "a", "2").await;
    let (id, request, conversation) =
        (dialled.id, dialled.queued.request_id, dialled.queued.conversation_id);
    let requests = [caller.queued.request_id, request.clone()];
    write!(store, |tx| attempts::mark_invited(tx, &account("a"), id, &invite())).unwrap();
    let is_cancelled = write!(store, |tx| attempts::mark_cancelled(
        tx,
        &account("a"),
        &request,
        &conversation,
        NOON
    ))
    .unwrap();
    assert!(!is_cancelled, "cancelling fails once a party is dialled");
    let dialled_on =
        attempts::dialled_requests(store.reader(), &account("a"), &requests).await.unwrap();
    assert_eq!(dialled_on, [(requests[1].clone(), Some(invite().node.to_string()))]);
}
