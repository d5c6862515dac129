use yunling_domain::{AccountId, ApplicationId, Micros};
use yunling_store::deliveries::{DeliveryState, NewDelivery};

use super::*;

fn delivery(id: &str, endpoint: i64, conversation: &str, tries: u32) -> Delivery {
    Delivery {
        event: NewDelivery {
            id: id.to_owned(),
            application: ApplicationId::new("app"),
            conversation_id: (!conversation.is_empty()).then(|| ConversationId::new(conversation)),
            seq: 0,
            kind: "call.status".to_owned(),
            url: "http://receiver.example/".to_owned(),
            url_source: None,
            body: "{}".to_owned(),
            created_at: Micros(0),
        },
        account: AccountId::new(format!("account{endpoint}")),
        endpoint_id: endpoint,
        state: DeliveryState::Pending,
        next_at: Micros(0),
        tries,
        version: 0,
        delivered_at: None,
    }
}

fn first_attempts(ids: &[(&str, i64)]) -> Vec<Delivery> {
    ids.iter().map(|(id, endpoint)| delivery(id, *endpoint, "", 0)).collect()
}

fn ids(picked: &Picked) -> Vec<&str> {
    picked.ready.iter().map(|delivery| delivery.event.id.as_str()).collect()
}

fn queues(total: usize, per_endpoint: usize) -> EndpointQueues {
    EndpointQueues::new(Limits { total, per_endpoint })
}

#[test]
fn endpoints_take_turns_up_to_their_limit() {
    let mut queues = queues(5, 2);
    let picked = queues.pick(first_attempts(&[
        ("a1", 1),
        ("a2", 1),
        ("a3", 1),
        ("b1", 2),
        ("c1", 3),
        ("c2", 3),
    ]));
    assert_eq!(ids(&picked), ["a1", "b1", "c1", "a2", "c2"]);
    assert!(picked.has_backlog, "a3 waits");
    assert!(!queues.has_capacity());
    assert_eq!((queues.in_flight(), queues.busy_endpoints()), (5, 3));
    queues.release("a1", Some(true));
    assert_eq!(ids(&queues.pick(first_attempts(&[("a2", 1), ("a3", 1)]))), ["a3"]);
}

#[test]
fn a_delivery_in_flight_is_not_picked_again() {
    let mut queues = queues(8, 8);
    assert_eq!(ids(&queues.pick(first_attempts(&[("a1", 1)]))), ["a1"]);
    let again = queues.pick(first_attempts(&[("a1", 1)]));
    assert!(again.ready.is_empty() && !again.has_backlog);
}

#[test]
fn first_attempts_of_a_conversation_go_one_after_the_other() {
    let mut queues = queues(8, 8);
    let due = || {
        vec![
            delivery("x0", 1, "x", 0),
            delivery("x1", 1, "x", 0),
            delivery("y0", 1, "y", 0),
            delivery("x-other", 2, "x", 0),
            delivery("x-retry", 1, "x", 1),
        ]
    };
    let picked = queues.pick(due());
    assert_eq!(ids(&picked), ["x0", "x-other", "y0", "x-retry"]);
    assert!(picked.has_backlog, "x1 waits for x0");
    // The next delivery proceeds even though the first failed.
    queues.release("x0", Some(false));
    queues.release("y0", Some(true));
    queues.release("x-retry", Some(true));
    assert_eq!(ids(&queues.pick(vec![delivery("x1", 1, "x", 0)])), ["x1"]);
}

#[test]
fn unresponsive_receivers_get_one_slot_each_and_half_in_total() {
    let mut queues = queues(4, 4);
    for (id, endpoint) in [("a", 1), ("b", 2), ("c", 3)] {
        assert_eq!(ids(&queues.pick(first_attempts(&[(id, endpoint)]))), [id]);
        queues.release(id, Some(false));
    }
    let picked =
        queues.pick(first_attempts(&[("a1", 1), ("a2", 1), ("b1", 2), ("c1", 3), ("d1", 4)]));
    assert_eq!(
        ids(&picked),
        ["a1", "b1", "d1"],
        "one per failing endpoint, two in total; d is healthy"
    );
    assert!(picked.has_backlog);
    let mut full = queues.full_endpoints();
    full.sort_unstable();
    assert_eq!(full, [1, 2, 3]);
    // The first response restores the endpoint's full concurrency.
    queues.release("a1", Some(true));
    assert_eq!(ids(&queues.pick(first_attempts(&[("a2", 1), ("a3", 1)]))), ["a2", "a3"]);
}

#[test]
fn an_account_gets_at_most_half_of_the_slots() {
    let mut queues = queues(4, 4);
    let for_account = |account: &str, ids: &[(&str, i64)]| {
        let account = AccountId::new(account);
        let due = first_attempts(ids).into_iter();
        due.map(|delivery| Delivery { account: account.clone(), ..delivery }).collect::<Vec<_>>()
    };
    let hostile = for_account("hostile", &[("a", 1), ("b", 2), ("c", 3), ("d", 4)]);
    let picked = queues.pick([hostile, for_account("other", &[("x", 9), ("y", 9)])].concat());
    assert_eq!(ids(&picked), ["a", "b", "x", "y"]);
    assert!(picked.has_backlog);
    let mut full: Vec<String> =
        queues.full_accounts().iter().map(|account| account.to_string()).collect();
    full.sort_unstable();
    assert_eq!(full, ["hostile", "other"]);
    for id in ["a", "x", "y"] {
        queues.release(id, Some(true));
    }
    assert!(queues.full_accounts().is_empty());
    assert_eq!(ids(&queues.pick(for_account("hostile", &[("c", 3), ("d", 4)]))), ["c"]);
}

#[test]
fn dead_receivers_get_at_most_half_of_their_accounts_slots() {
    let mut queues = queues(8, 4);
    let for_account = |ids: &[(&str, i64)]| {
        let account = AccountId::new("one");
        let due = first_attempts(ids).into_iter();
        due.map(|delivery| Delivery { account: account.clone(), ..delivery }).collect::<Vec<_>>()
    };
    for (id, endpoint) in [("a", 1), ("b", 2), ("c", 3), ("d", 4)] {
        queues.pick(for_account(&[(id, endpoint)]));
        queues.release(id, Some(false));
    }
    let picked = queues.pick(for_account(&[("a1", 1), ("b1", 2), ("c1", 3), ("d1", 4), ("x", 9)]));
    assert_eq!(ids(&picked), ["a1", "b1", "x"]);
}

#[test]
fn healthy_idle_queues_are_removed() {
    let mut queues = queues(4, 4);
    queues.pick(first_attempts(&[("a", 1), ("b", 2), ("c", 3)]));
    queues.release("a", Some(true));
    queues.release("b", Some(false));
    queues.release("c", None);
    queues.release("unknown", Some(true));
    assert_eq!(queues.in_flight(), 0);
    assert!(queues.accounts.is_empty());
    assert_eq!(queues.queues.keys().copied().collect::<Vec<_>>(), [2]);
}

#[test]
fn a_paused_endpoint_takes_nothing_and_resumes_one_at_a_time() {
    let mut queues = queues(8, 4);
    queues.pick(first_attempts(&[("a1", 1)]));
    queues.release("a1", Some(false));
    queues.pause(1, Micros(200));
    queues.pause(1, Micros(100));
    queues.resume(Micros(199));
    assert_eq!(queues.full_endpoints(), [1]);
    assert_eq!(ids(&queues.pick(first_attempts(&[("a2", 1), ("b1", 2)]))), ["b1"]);
    queues.resume(Micros(200));
    assert_eq!(ids(&queues.pick(first_attempts(&[("a2", 1), ("a3", 1)]))), ["a2"]);
    queues.release("a2", Some(true));
    assert_eq!(ids(&queues.pick(first_attempts(&[("a3", 1), ("a4", 1)]))), ["a3", "a4"]);
}
