//! Random sequences of payments and calls leave the database and the model with the same money.

use std::collections::BTreeMap;

use proptest::prelude::*;
use proptest::sample::{Index, select};
use yunling_domain::AccountId;
use yunling_store::PageRequest;
use yunling_store::attempts::NewAttempt;
use yunling_store::billing::ledger::LedgerFilter;
use yunling_store::cdrs::calls::CallFilter;

use super::decimal::Decimal;
use super::model::{ModelRate, Payer, Terms};
use super::platform;
use crate::auth::Operator;
use crate::billing::balance::{self, Funding};
use crate::billing::ledger::{self, Posting};
use crate::cdrs;
use crate::testing::fakes::World;

const PAYERS: &[&str] = &["parent", "own"];
const ACCOUNTS: &[&str] = &["parent", "shared", "own"];
const ALL_ROWS: PageRequest = PageRequest { after: None, limit: 500 };

/// A step may pick a used reference or an ended conversation.
#[derive(Debug, Clone)]
enum Step {
    Post { payer: &'static str, reference: u8, amount: Decimal },
    Dial { account: &'static str, rates: Vec<usize> },
    Renew { age: usize, leg: Index, wanted_s: Option<u32> },
    End { age: usize, talk_s: [Option<u32>; 3] },
    Wait { days: u32 },
}

fn decimals(pattern: &'static str) -> impl Strategy<Value = Decimal> {
    pattern.prop_map(|text| Decimal::new(&text))
}

/// Round prices let calls use exactly the last of the funds.
fn terms() -> impl Strategy<Value = Terms> {
    let rate = (
        decimals(r"0|0\.5|0\.[0-9]{1,6}|0\.[1-9]{6}"),
        decimals(r"0|0\.0[0-9]{1,5}"),
        select(vec![0, 6, 60, 180]),
        select(vec![1, 6, 7, 60]),
    );
    let rate = rate.prop_map(|(price, fee, first_block_s, increment_s)| ModelRate {
        price,
        fee,
        first_block_s,
        increment_s,
    });
    let limit = |pattern| prop::option::of(decimals(pattern));
    (prop::array::uniform3(rate), decimals("0|[1-3]"), limit("[2-5]"), limit("[4-9]"))
        .prop_map(|(rates, credit, daily, monthly)| Terms { rates, credit, daily, monthly })
}

fn step() -> impl Strategy<Value = Step> {
    let seconds = || prop::option::weighted(0.85, prop_oneof![0..70_u32, 0..400_u32]);
    let amount = prop_oneof![5 => decimals(r"2|[1-4]\.[0-9]{6}"), 1 => decimals("-[1-3]")];
    prop_oneof![
        3 => (select(PAYERS), 0..6_u8, amount)
            .prop_map(|(payer, reference, amount)| Step::Post { payer, reference, amount }),
        4 => (select(ACCOUNTS), prop::collection::vec(0..3_usize, 1..=3))
            .prop_map(|(account, rates)| Step::Dial { account, rates }),
        4 => (0..3_usize, any::<Index>(), seconds())
            .prop_map(|(age, leg, wanted_s)| Step::Renew { age, leg, wanted_s }),
        4 => (0..5_usize, prop::array::uniform3(seconds()))
            .prop_map(|(age, talk_s)| Step::End { age, talk_s }),
        1 => (1..5_u32).prop_map(|days| Step::Wait { days }),
    ]
}

fn payer_of(account: &'static str) -> &'static str {
    if account == "shared" { "parent" } else { account }
}

fn operator() -> Operator {
    Operator::authenticated("test")
}

struct Run {
    world: World,
    terms: Terms,
    today: u32,
    payers: BTreeMap<&'static str, Payer>,
    /// Newest first, so that a step's `age` is an index.
    conversations: Vec<(&'static str, Vec<NewAttempt>)>,
}

impl Run {
    async fn perform(&mut self, step: Step) {
        let Self { world, terms, today, payers, conversations } = self;
        match step {
            Step::Post { payer, reference, amount } => {
                let new = if amount.exceeds(Decimal::ZERO) {
                    Posting::top_up
                } else {
                    Posting::adjustment
                };
                let reference = reference.to_string();
                let posting = new(amount.to_string().parse().unwrap(), &reference, "").unwrap();
                let posted =
                    ledger::post(&world.app, &operator(), &AccountId::new(payer), &posting).await;
                let expected = payers.entry(payer).or_default().post(&reference, amount);
                assert_eq!(posted.ok().map(|posted| posted.replayed), expected);
            }
            Step::Dial { account, rates } => {
                let legs = platform::dial(&world.app, account, conversations.len(), &rates).await;
                let payer = payers.entry(payer_of(account)).or_default();
                for ((leg, is_paid), rate) in legs.iter().zip(rates) {
                    let call = leg.call_id.as_str();
                    assert_eq!(
                        *is_paid,
                        payer.dial(call, terms.rates[rate], terms, *today),
                        "{call}"
                    );
                }
                conversations.insert(0, (account, legs.into_iter().map(|(leg, _)| leg).collect()));
            }
            Step::Renew { age, leg, wanted_s } => {
                let Some((account, legs)) = conversations.get(age) else { return };
                let (leg, payer) = (leg.get(legs), payers.entry(payer_of(account)).or_default());
                platform::renew(&world.app, leg, wanted_s).await;
                payer.renew(leg.call_id.as_str(), wanted_s, terms, *today);
            }
            Step::End { age, talk_s } => {
                let Some((account, legs)) = conversations.get(age) else { return };
                Box::pin(platform::end(&world.app, legs, talk_s)).await;
                let payer = payers.entry(payer_of(account)).or_default();
                for (leg, talk_s) in legs.iter().zip(talk_s) {
                    payer.end(leg.call_id.as_str(), talk_s, account, *today);
                }
            }
            Step::Wait { days } => {
                world.clock.advance_ms(i64::from(days) * 86_400_000);
                *today += days;
            }
        }
    }

    async fn check_balances(&self) {
        for (sid, model) in &self.payers {
            let reader = operator().in_account(AccountId::new(*sid));
            let view = balance::get(&self.world.app, &reader).await.unwrap();
            let Funding::Own(funds) = view.funding else { panic!("{view:?}") };
            let actual = [
                funds.balance.amount,
                funds.balance.reserved,
                funds.spent_today,
                funds.spent_this_month,
            ];
            let actual = actual.map(|amount| Decimal::new(&amount.to_string()));
            let [day, month] = model.spent(self.today);
            assert_eq!(actual, [model.balance(), model.reserved(), day, month], "{sid}");

            // Only the operator's deductions can take a balance beyond its credit limit.
            let postings = model.entries.iter().filter(|entry| entry.charged.is_none());
            let deductions =
                postings.map(|entry| -entry.amount).filter(|amount| amount.exceeds(Decimal::ZERO));
            let [amount, reserved, ..] = actual;
            assert!(!reserved.exceeds(amount + self.terms.credit + deductions.sum()), "{sid}");
        }
    }

    async fn check_ledgers_and_cdrs(&self) {
        let (app, mut cdr_charges) = (&self.world.app, BTreeMap::new());
        for account in ACCOUNTS {
            let reader = operator().in_account(AccountId::new(*account));
            let calls = cdrs::list_calls(app, &reader, &CallFilter::default(), &ALL_ROWS).await;
            for call in calls.unwrap().rows {
                let charge = call.charge.map(|charge| Decimal::new(&charge.amount.to_string()));
                let charge = charge.filter(|charge| *charge != Decimal::ZERO);
                cdr_charges.extend(charge.map(|charge| (call.call_id.to_string(), charge)));
            }
        }
        for (sid, model) in &self.payers {
            let reader = operator().in_account(AccountId::new(*sid));
            let page =
                ledger::list(app, &reader, LedgerFilter::default(), &ALL_ROWS).await.unwrap();
            assert_eq!(page.rows.len(), model.entries.len(), "{sid}");
            let mut sum = Decimal::ZERO;
            for (entry, expected) in page.rows.into_iter().rev().zip(&model.entries) {
                sum = sum + expected.amount;
                assert_eq!(entry.reference, expected.reference);
                assert_eq!(entry.amount.to_string(), expected.amount.to_string());
                assert_eq!(entry.balance.to_string(), sum.to_string());
                if let Some((account, _)) = expected.charged {
                    assert_eq!(entry.sub_account.unwrap_or(entry.payer).as_str(), account);
                    assert_eq!(cdr_charges.remove(&entry.reference), Some(-expected.amount));
                }
            }
            assert_eq!(model.reserved(), Decimal::ZERO);
        }
        assert_eq!(cdr_charges, BTreeMap::new(), "charged in a CDR but not in a ledger");
    }
}

async fn compare(terms: Terms, steps: Vec<Step>) {
    let world = platform::open(&terms).await;
    let mut run =
        Run { world, terms, today: 0, payers: BTreeMap::new(), conversations: Vec::new() };
    let dials = steps.iter().filter(|step| matches!(step, Step::Dial { .. })).count();
    let ends = (0..dials).map(|age| Step::End { age, talk_s: [Some(61), Some(0), None] });
    for step in steps.into_iter().chain(ends) {
        run.perform(step).await;
        run.check_balances().await;
    }
    run.check_ledgers_and_cdrs().await;
}

proptest! {
    #![proptest_config(ProptestConfig {
        max_shrink_time: 20_000,
        ..ProptestConfig::with_cases(16)
    })]

    #[test]
    fn the_balance_is_the_ledgers_sum_and_each_leg_is_charged_once(
        terms in terms(),
        steps in prop::collection::vec(step(), 1..100),
    ) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(Box::pin(compare(terms, steps)));
    }
}
