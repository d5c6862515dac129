//! A leg's charge in responses.

use poem_openapi::Object;
use yunling_domain::billing::Charge;

/// A billed leg's charge and the rate applied, once its conversation has ended. Amounts are in yuan.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
pub(crate) struct CallCharge {
    /// Zero if the leg was not answered.
    amount: String,
    /// Talk time in seconds, rounded up to the first block and whole increments.
    billed_s: u32,
    /// The price per minute, in yuan.
    price: String,
    connection_fee: String,
    first_block_s: u32,
    increment_s: u32,
}

impl From<Charge> for CallCharge {
    fn from(Charge { amount, billed_s, rate }: Charge) -> Self {
        Self {
            amount: amount.to_string(),
            billed_s,
            price: rate.price.to_string(),
            connection_fee: rate.connection_fee.to_string(),
            first_block_s: rate.first_block_s,
            increment_s: rate.increment_s,
        }
    }
}
