//! The column `call.rating`: a charge's billed seconds, price, connection fee, first block and
//! increment, separated by spaces. One column costs less to write and to export than five.

use yunling_domain::billing::{Charge, Money, Rate};

use crate::StoreError;

pub(super) fn encode(charge: &Charge) -> String {
    let Rate { price, connection_fee, first_block_s, increment_s } = charge.rate;
    format!("{} {} {} {first_block_s} {increment_s}", charge.billed_s, price.0, connection_fee.0)
}

pub(super) fn decode(amount: i64, rating: &str) -> Result<Charge, StoreError> {
    parse(Money(amount), rating).ok_or_else(|| StoreError::Undecodable {
        table: "call",
        detail: format!("rating {rating}"),
    })
}

fn parse(amount: Money, rating: &str) -> Option<Charge> {
    let mut fields = rating.split(' ');
    let billed_s = fields.next()?.parse().ok()?;
    let rate = Rate {
        price: Money(fields.next()?.parse().ok()?),
        connection_fee: Money(fields.next()?.parse().ok()?),
        first_block_s: fields.next()?.parse().ok()?,
        increment_s: fields.next()?.parse().ok()?,
    };
    Some(Charge { amount, billed_s, rate })
}
