//! Amounts and rates agree with the model.

use proptest::prelude::*;
use yunling_domain::billing::{Money, Rate};

use super::decimal::Decimal;
use super::model::ModelRate;

const AMOUNT: &str = r"-?[0-9]{1,9}(\.[0-9]{1,6})?";
const PRICE: &str = r"[0-9]{1,3}(\.[0-9]{1,6})?|0\.0000[0-9]{2}";

proptest! {
    #![proptest_config(ProptestConfig::with_cases(2_000))]

    #[test]
    fn amounts_parse_add_and_print_exactly(texts in prop::collection::vec(AMOUNT, 1..8)) {
        let sum: Money = texts.iter().map(|text| text.parse::<Money>().unwrap()).sum();
        let expected: Decimal = texts.iter().map(|text| Decimal::new(text)).sum();
        prop_assert_eq!(sum.to_string(), expected.to_string());
    }

    #[test]
    fn a_leg_is_rounded_once(
        price in PRICE,
        fee in PRICE,
        first_block_s in prop_oneof![0..7_u32, Just(60), 0..=3_600_u32],
        increment_s in prop_oneof![1..7_u32, Just(60), 1..=3_600_u32],
        talk_s in prop_oneof![0..8_u32, 59..62_u32, 0..86_400_u32],
    ) {
        let model = ModelRate {
            price: Decimal::new(&price),
            fee: Decimal::new(&fee),
            first_block_s,
            increment_s,
        };
        let (price, connection_fee) = (price.parse().unwrap(), fee.parse().unwrap());
        let rate = Rate { price, connection_fee, first_block_s, increment_s };
        prop_assert_eq!(rate.billed_s(talk_s), model.billed_s(talk_s));
        prop_assert_eq!(rate.amount(talk_s).to_string(), model.amount(Some(talk_s)).to_string());
    }
}
