//! Reservations and charges of each kind of leg. A minute costs 1 yuan.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use yunling_domain::billing::{Balance, Money};
use yunling_domain::{AccountId, CallId};
use yunling_store::billing::balances;
use yunling_store::cdrs::calls::Cdr;
use yunling_store::{WritePriority, attempts};
use yunling_switch_contract::{Command, EventSink as _, LegId, PlayMode, TerminationKind};

use super::busy_node::{add_hotline, invite};
use super::exchange::{CALLEE, CALLER, Exchange, THIRD, default_spec, third_party_spec};
use super::rig::{self, ACCOUNT, Limits, Rig, Script};

const YUAN: Money = Money(1_000_000);

fn add_billing(tenant: &mut Value) {
    let inbound = json!({ "prefix": "*", "direction": "inbound", "price": "1" });
    tenant["tariffs"] = json!([
        { "name": "retail", "rates": [{ "prefix": "+86", "price": "1" }, inbound] },
        { "name": "carrier", "rates": [{ "prefix": "+86", "price": "0.4" }] },
    ]);
    tenant["trunks"][1]["cost_tariff"] = "carrier".into();
    tenant["accounts"][0]["billing"] = json!({ "tariff": "retail" });
}

async fn start_billing(rig: &Rig, yuan: i64) {
    rig.edit_config(add_billing).await;
    let stored = rig.app.store().writer().write(WritePriority::Live, move |tx| {
        Box::pin(async move {
            let payer = AccountId::new(ACCOUNT);
            let balance = balances::lock(tx, &payer).await?;
            balances::save(tx, &payer, &Balance { amount: YUAN.times(yuan), ..balance }).await
        })
    });
    stored.await.expect("the balance is stored");
}

async fn wait_for_balance(rig: &Rig, yuan: i64, reserved: i64) {
    let (payer, expected) = (AccountId::new(ACCOUNT), (YUAN.times(yuan), YUAN.times(reserved)));
    rig.until(&format!("{yuan} yuan with {reserved} reserved"), async || {
        let balance = balances::get(rig.app.store().reader(), &payer).await.expect("a read");
        ((balance.amount, balance.reserved) == expected).then_some(())
    })
    .await;
}

fn charged(record: &Cdr) -> Option<Money> {
    record.charge.map(|charge| charge.amount)
}

async fn answer_in_the_past(exchange: &Exchange, number: &str, seconds: u64) {
    let leg = exchange.leg(number).await;
    exchange.rig.script.emit_earlier(&leg, rig::answered(), Duration::from_secs(seconds));
}

#[tokio::test]
async fn a_failover_is_charged_once_and_costs_the_last_trunks_rate() {
    let rig = Rig::start(Script::new(|command| match command {
        Command::Dial(dial) if dial.attempt == 0 => vec![rig::rejected(503)],
        other => super::always_answer(other),
    }))
    .await;
    start_billing(&rig, 1).await;
    let record = rig.wait_for_cdr(&rig.submit(CALLEE).await).await;
    assert_eq!((charged(&record), record.cost), (Some(YUAN), Some(Money(400_000))));
    wait_for_balance(&rig, 0, 0).await;
}

#[tokio::test]
async fn every_leg_reserves_renews_and_frees_its_own_funds() {
    let exchange = Exchange::open().await;
    start_billing(&exchange.rig, 9).await;
    let click = exchange.start_click_to_call(&default_spec()).await;
    answer_in_the_past(&exchange, CALLER, 61).await;
    exchange.simulate(CALLEE, "answers").await;
    exchange.wait_for_audio_sources(CALLEE, &[CALLER]).await;
    wait_for_balance(&exchange.rig, 9, 4).await;
    let added =
        exchange.add_party(&Exchange::account(), &click.conversation, third_party_spec()).await;
    added.expect("a third party");
    wait_for_balance(&exchange.rig, 9, 5).await;
    exchange.simulate(THIRD, "rejects 486").await;
    wait_for_balance(&exchange.rig, 9, 4).await;
    exchange.simulate(CALLEE, "leaves").await;
    wait_for_balance(&exchange.rig, 6, 0).await;
    let mut records = exchange.records(&click).await;
    records.sort_by_key(|record| record.leg);
    let charges: Vec<_> = records.iter().map(charged).collect();
    assert_eq!(charges, [2, 1, 0].map(|yuan| Some(YUAN.times(yuan))));
}

#[tokio::test]
async fn a_call_that_outlasts_its_funds_is_warned_and_ended() {
    let exchange = Exchange::open().await;
    start_billing(&exchange.rig, 2).await;
    let click = exchange.start_click_to_call(&default_spec()).await;
    exchange.simulate(CALLER, "answers").await;
    answer_in_the_past(&exchange, CALLEE, 58).await;
    let end = exchange.wait_for_end(&click).await;
    assert_eq!((end.bye_type.number(), &*end.hangup_reason), (5, "out_of_funds"));
    for number in [CALLER, CALLEE] {
        assert_eq!(exchange.last_play(&exchange.leg(number).await).await.mode, PlayMode::Overlay);
    }
    wait_for_balance(&exchange.rig, 0, 0).await;
}

#[tokio::test]
async fn a_second_leg_without_funds_is_not_dialled() {
    let exchange = Exchange::open().await;
    start_billing(&exchange.rig, 1).await;
    let click = exchange.start_click_to_call(&default_spec()).await;
    exchange.simulate(CALLER, "answers").await;
    let (reader, account) = (exchange.rig.app.store().reader(), Exchange::account());
    let second_leg = async || {
        let rows = attempts::for_request(reader, &account, &click.request).await;
        rows.expect("a read").into_iter().nth(1)
    };
    let refused = exchange.rig.until("the second leg", second_leg).await;
    exchange.cancel(&account, &click.conversation).await;
    let record = exchange.rig.wait_for_cdr(&refused.queued.call_id).await;
    assert_eq!((record.rule.as_deref(), record.trunk, record.charge), (Some("funds"), None, None));
    assert_eq!(exchange.rig.script.dials().len(), 1);
    wait_for_balance(&exchange.rig, 0, 0).await;
}

/// Returns the leg of a caller to a queue whose agent has a mobile.
async fn call_hotline(yuan: i64) -> (Rig, LegId) {
    let rig = Rig::start(Script::new(|command| match command {
        Command::Answer { .. } | Command::Dial(_) => vec![rig::answered()],
        Command::HangUp { .. } => vec![rig::ended(TerminationKind::LocalBye)],
        _ => Vec::new(),
    }))
    .await;
    start_billing(&rig, yuan).await;
    rig.edit_config(|tenant| {
        add_billing(tenant);
        add_hotline(tenant);
    })
    .await;
    assert!(rig.context().event_router.incoming(invite()));
    let caller = rig.script.wait_for("Accept", |all| Some(all.first()?.leg().clone())).await;
    (rig, caller)
}

#[tokio::test]
async fn an_inbound_call_pays_for_the_caller_and_the_agents_mobile() {
    let (rig, caller) = call_hotline(3).await;
    let is_ack = |command: &&Command| matches!(command, Command::Acknowledge { .. });
    rig.script.wait_for("two answers", |all| all.iter().filter(is_ack).nth(1).map(drop)).await;
    wait_for_balance(&rig, 3, 2).await;
    rig.script.emit(&caller, rig::ended(TerminationKind::RemoteBye));
    wait_for_balance(&rig, 1, 0).await;
}

#[tokio::test]
async fn an_inbound_call_without_funds_is_not_answered() {
    let (rig, caller) = call_hotline(0).await;
    let record = rig.wait_for_cdr(&CallId::new(caller.as_str())).await;
    assert_eq!((record.answered_at, record.hangup_reason.as_deref()), (None, Some("out_of_funds")));
    wait_for_balance(&rig, 0, 0).await;
}

#[test]
fn a_restart_charges_a_notice_only_until_the_crash() {
    let runtime = || tokio::runtime::Runtime::new().expect("a runtime");
    let dir = rig::temp_dir();
    let call = runtime().block_on(async {
        let script = Script::new(|command| match command {
            Command::Dial(_) => vec![rig::answered()],
            _ => Vec::new(),
        });
        let rig = Rig::open(script, Arc::clone(&dir), &Limits::default()).await;
        start_billing(&rig, 1).await;
        rig.edit_config(|tenant| {
            add_billing(tenant);
            tenant["tariffs"][0]["rates"] =
                json!([{ "prefix": "+86", "price": "1", "first_block_s": 1, "increment_s": 1 }]);
        })
        .await;
        let (call, account) = (rig.submit(CALLEE).await, AccountId::new(ACCOUNT));
        rig.until("the stored answer", async || {
            let row = attempts::for_call(rig.app.store().reader(), &account, &call).await;
            row.expect("a read")?.answered_at
        })
        .await;
        call
    });
    std::thread::sleep(Duration::from_secs(2));
    runtime().block_on(async {
        let script = Script::new(|_| vec![rig::ended(TerminationKind::LocalBye)]);
        let rig = Rig::open(script, dir, &Limits::default()).await;
        let record = rig.wait_for_cdr(&call).await;
        let charge = record.charge.expect("a charge");
        assert!(charge.billed_s < record.duration_s, "{record:?}");
        let balance = balances::get(rig.app.store().reader(), &AccountId::new(ACCOUNT)).await;
        let balance = balance.expect("a read");
        assert_eq!((balance.amount, balance.reserved), (YUAN - charge.amount, Money::ZERO));
    });
}
