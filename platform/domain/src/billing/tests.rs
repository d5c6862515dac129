#![expect(clippy::unwrap_used, reason = "tests")]

use proptest::prelude::*;

use super::*;
use crate::policy::Rule;
use crate::time::parse_instant;
use crate::{AccountId, Micros, Number};

fn yuan(text: &str) -> Money {
    text.parse().unwrap()
}

fn rate(price: &str, first_block_s: u32, increment_s: u32) -> Rate {
    Rate { price: yuan(price), connection_fee: Money::ZERO, first_block_s, increment_s }
}

fn beijing(time: &str) -> Micros {
    parse_instant(&format!("{time}:00+08:00")).unwrap()
}

const PREPAID: SpendingLimits =
    SpendingLimits { credit: Money::ZERO, daily: None, monthly: None, zone: chrono_tz::PRC };

#[test]
fn amounts_are_exact() {
    for (text, printed) in [
        ("0", "0.00"),
        (" +12.5 ", "12.50"),
        ("-.045", "-0.045"),
        ("0.0000010", "0.000001"),
        ("999999999.999999", "999999999.999999"),
    ] {
        assert_eq!(yuan(text).to_string(), printed);
    }
    for text in ["", ".", "-", "--1", "1e3", "1,000", "0.0000001", "1000000000", "1.2.3", "¥1"] {
        assert!(text.parse::<Money>().is_err(), "{text:?}");
    }
}

#[test]
fn the_longest_prefix_in_effect_gives_the_rate() {
    let row = |prefix: &str, direction, from: Option<i64>, price| TariffRow {
        prefix: prefix.parse().ok(),
        direction,
        effective_from: from.map(Micros),
        rate: rate(price, 60, 60),
    };
    let tariff = Tariff::from_iter([
        row("139", Direction::Outbound, Some(20), "3"),
        row("139", Direction::Outbound, Some(10), "2"),
        row("+86", Direction::Outbound, None, "1"),
        row("*", Direction::Inbound, None, "4"),
    ]);
    for (direction, number, at, price) in [
        (Direction::Outbound, "13900100001", 9, Some("1")),
        (Direction::Outbound, "13900100001", 10, Some("2")),
        (Direction::Outbound, "13900100001", 20, Some("3")),
        (Direction::Outbound, "4008001234", 20, None),
        (Direction::Inbound, "4008001234", 20, Some("4")),
    ] {
        let found = tariff.find(direction, &Number::parse_dialable(number).unwrap(), Micros(at));
        assert_eq!(found.map(|rate| rate.price), price.map(yuan), "{number} at {at}");
    }
}

#[test]
fn a_free_call_needs_no_funds_and_credit_counts_as_funds() {
    let (mut balance, now) = (Balance { amount: yuan("-5"), ..Balance::default() }, Micros(0));
    assert_eq!(balance.check(Money::ZERO, &PREPAID, now), Ok(()));
    let limits = SpendingLimits { credit: yuan("6"), ..PREPAID };
    assert_eq!(balance.check(yuan("1"), &limits, now), Ok(()));
    balance.reserved = Money(1);
    assert!(balance.check(yuan("1"), &limits, now).unwrap_err().is_temporary);
    assert!(!balance.check(yuan("1.01"), &limits, now).unwrap_err().is_temporary);
}

#[test]
fn spending_limits_restart_at_the_payers_midnight_and_not_at_a_top_up() {
    let limits = SpendingLimits { daily: Some(yuan("2")), monthly: Some(yuan("3")), ..PREPAID };
    let refusal = |balance: &Balance, time| {
        balance.check(yuan("1"), &limits, beijing(time)).err().map(|shortfall| shortfall.rule)
    };
    let mut balance = Balance::default();
    balance.post_charge(yuan("2"), limits.zone, beijing("2026-11-29T07:00"));
    balance.post(yuan("100"), limits.zone, beijing("2026-11-29T09:00"));
    assert_eq!(refusal(&balance, "2026-11-29T23:59"), Some(Rule::DailySpend));
    assert_eq!(refusal(&balance, "2026-11-30T00:00"), None);
    balance.post_charge(yuan("1"), limits.zone, beijing("2026-11-30T00:00"));
    assert_eq!(refusal(&balance, "2026-11-30T23:59"), Some(Rule::MonthlySpend));
    assert_eq!(refusal(&balance, "2026-12-01T00:00"), None);
}

/// Runs a leg until it is cut off, with funds that depend on the time. Returns the times of the
/// warnings and of the end, in milliseconds.
fn run_meter(rate: Rate, funds_at: impl Fn(i64) -> Money) -> (Vec<i64>, i64) {
    let mut reservation = Reservation::opening(AccountId::new("a"), rate);
    let mut meter = Meter::new(Micros(0), reservation.covered_s.unwrap());
    let (mut now, mut warnings) = (meter.renew_at(), Vec::new());
    loop {
        let ms = now.ms_since(Micros(0));
        let available = funds_at(ms) - reservation.amount();
        reservation = reservation.resized(Some(meter.wanted_s(now)), available);
        now = match meter.on_renewed(reservation.covered_s.unwrap(), now) {
            MeterAction::RenewAt(at) => at,
            MeterAction::WarnAndRenewAt(at) => {
                warnings.push(ms);
                at
            }
            MeterAction::HangUpAt(at) => return (warnings, at.ms_since(Micros(0))),
        };
    }
}

#[test]
fn a_top_up_after_the_warning_saves_the_call() {
    let funds_at = |ms| yuan(if ms < 56_000 { "1" } else { "3" });
    assert_eq!(run_meter(rate("1", 60, 60), funds_at), (vec![44_500, 164_500], 179_500));
}

#[test]
fn a_renewal_that_an_outage_delayed_still_warns_first() {
    let (mut meter, late) = (Meter::new(Micros(0), 60), Micros(0).plus_ms(300_000));
    assert_eq!(meter.wanted_s(late), 360);
    assert!(matches!(meter.on_renewed(120, late), MeterAction::WarnAndRenewAt(_)));
    assert!(matches!(meter.on_renewed(120, late.plus_ms(1_000)), MeterAction::RenewAt(_)));
    assert_eq!(
        meter.on_renewed(120, late.plus_ms(2_500)),
        MeterAction::HangUpAt(late.plus_ms(5_000))
    );
}

proptest! {
    #[test]
    fn a_call_is_warned_once_and_lasts_as_long_as_its_funds(
        first_block_s in 0..200_u32,
        increment_s in 1..200_u32,
        spare in 0..1_000_000_i64,
    ) {
        let rate = rate("0.13", first_block_s, increment_s);
        let funds = rate.opening_amount() + Money(spare);
        let (warnings, ended_ms) = run_meter(rate, |_| funds);
        prop_assert_eq!(warnings, [ended_ms - 15_000]);
        let talk_s = u32::try_from(ended_ms).unwrap().div_ceil(1_000);
        prop_assert!(rate.amount(talk_s) <= funds && rate.amount(talk_s + 1) > funds);
    }
}
