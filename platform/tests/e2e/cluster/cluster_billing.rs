//! Nodes that share a balance spend it exactly once, even if one of them crashes.

#![expect(clippy::unwrap_used, reason = "tests")]

use futures_util::future::join_all;
use serde_json::{Value, json};
use yunling_domain::billing::Money;

use crate::support::clients::api::{Api, notice_body};
use crate::support::clients::operator::Operator;
use crate::support::node::Node;
use crate::support::phones::carrier::Carrier;
use crate::support::phones::carrier_calls::carrier_calls;
use crate::support::records::text;
use crate::support::servers::postgres::{Server, wait_until_in};
use crate::support::tenant::ACCOUNT;
use crate::support::world::{World, WorldConfig};

const CALLS: usize = 200;
const AFFORDABLE_CALLS: usize = 50;
/// These are placed before the rest, so that one node cannot win the whole balance.
const FIRST_CALLS: usize = 6;
const CHARGE: &str = "0.10";
const TOP_UP: &str = "5.00";

fn turn_billing_on(document: &mut Value) {
    // The first block outlasts the test, so every answered call costs `CHARGE`.
    let rate = json!({ "prefix": "*", "price": "0.01", "first_block_s": 600 });
    document["tariffs"] = json!([{ "name": "retail", "rates": [rate] }]);
    document["accounts"][0]["billing"] = json!({ "tariff": "retail" });
    document["trunks"][0]["max_cps"] = json!(1_000);
}

/// Requests notices that play for minutes, through each node in turn. Returns how many were
/// accepted; the rest must be refused for lack of funds.
async fn place_calls(apis: [Api; 2], carrier: &Carrier) -> usize {
    let number = |n: usize| format!("138{n:06}00");
    let contents = vec![json!({ "type": "voice", "content": "prompt2.wav" }); 40];
    let fields = json!({ "contents": contents, "times": 3 });
    for n in 0..FIRST_CALLS {
        apis[n % 2].notice(&number(n), &fields).await;
        carrier.wait_for(&number(n), "invite").await;
    }
    let request = async |n: usize| apis[n % 2].post_notice(&notice_body(&number(n), &fields)).await;
    let mut refused = join_all((FIRST_CALLS..CALLS).map(request)).await;
    refused.retain(|reply| reply.body["statusCode"] != "0");
    for reply in &refused {
        assert_eq!(reply.body["statusCode"], "-5", "{reply:?}");
    }
    CALLS - refused.len()
}

fn numbers_called_by(node: &Node, carrier: &Carrier) -> Vec<String> {
    let (mut invites, source) = (carrier.events(), node.sip().to_string());
    invites.retain(|event| event["kind"] == "invite" && event["source"] == *source);
    invites.iter().map(|invite| text(invite, "to").to_owned()).collect()
}

async fn hang_up(numbers: &[String], carrier: &Carrier) {
    for number in numbers {
        carrier.command(number, &json!("hang_up")).await;
    }
}

fn money(amount: &Value) -> Money {
    amount.as_str().map_or(Money::ZERO, |amount| amount.parse().unwrap())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_burst_through_two_nodes_and_a_crash_spend_the_balance_exactly_once() {
    let server = Server::start().await;
    let database = server.create_database().await;
    let settings = json!({ "database": { "url": database } });
    let config = WorldConfig { settings, tenant: Some(&turn_billing_on), ..WorldConfig::default() };
    let mut world = World::start(config).await;
    let mut second = world.node.add_second().await;
    let (carrier, api) = (&world.carriers[0], &world.api);
    let path = format!("/api/v1/system/balances/{ACCOUNT}/top-ups");
    Operator::new(&second).post(&path, &json!({ "amount": TOP_UP, "reference": "first" })).await;

    let accepted = place_calls([world.node.api(), second.api()], carrier).await;
    // An answer that a crash loses is not charged, so its funds could pay for another call.
    let answers = format!("(SELECT count(answered_at) FROM attempt) >= {AFFORDABLE_CALLS}");
    wait_until_in(&database, &answers).await;
    let balance = api.get("/api/v1/billing/balance").await.body;
    assert_eq!([&balance["amount"], &balance["reserved"]], [TOP_UP; 2], "{balance}");

    carrier.catch_up().await;
    let mut nodes =
        [&mut world.node, &mut second].map(|node| (numbers_called_by(node, carrier), node));
    nodes.sort_by_key(|(numbers, _)| numbers.len());
    let [(surviving_calls, _), (lost_calls, busier_node)] = nodes;
    assert!(!surviving_calls.is_empty(), "one node has all the calls");
    // At the crash, a third of the node's calls are settled, a third are ending and a third are up.
    let mut thirds = lost_calls.chunks(lost_calls.len() / 3);
    hang_up(thirds.next().unwrap(), carrier).await;
    api.poll("/api/v1/billing/balance", |balance| balance["amount"] != TOP_UP).await;
    hang_up(thirds.next().unwrap(), carrier).await;
    busier_node.kill_9();
    hang_up(&surviving_calls, carrier).await;
    busier_node.restart().await;

    let rows = |page: &Value, name: &str| page[name].as_array().unwrap().clone();
    let page =
        api.poll("/api/v1/cdrs?limit=500", |page| rows(page, "cdrs").len() >= accepted).await;
    let mut charges: Vec<_> = rows(&page, "cdrs")
        .iter()
        .map(|cdr| (text(&cdr["cdrs"][0], "callSid").to_owned(), money(&cdr["totalCharge"])))
        .collect();
    assert_eq!(charges.len(), accepted, "one CDR for each accepted call");
    charges.retain(|(_, charge)| *charge != Money::ZERO);
    charges.sort();
    let amounts: Vec<_> = charges.iter().map(|(_, charge)| charge.to_string()).collect();
    assert_eq!(amounts, [CHARGE; AFFORDABLE_CALLS]);

    let page = api.get("/api/v1/billing/ledger?kind=charge&limit=500").await.body;
    let mut entries: Vec<_> = rows(&page, "entries")
        .iter()
        .map(|entry| (text(entry, "reference").to_owned(), -money(&entry["amount"])))
        .collect();
    entries.sort();
    assert_eq!(entries, charges, "the ledger and the CDRs");
    let balance = api.get("/api/v1/billing/balance").await.body;
    assert_eq!([&balance["amount"], &balance["reserved"]], ["0.00"; 2], "{balance}");
    carrier.catch_up().await;
    assert_eq!(carrier_calls(&carrier.events()).len(), AFFORDABLE_CALLS, "calls at the carrier");
}
