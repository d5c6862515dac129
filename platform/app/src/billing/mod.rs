//! Charges for calls: a leg [reserves](reserve) funds before it starts, and is [settled](settle)
//! with its CDR.

pub(crate) mod alerts;
pub mod balance;
pub mod funds;
pub mod ledger;
pub mod pause;
pub mod reserve;
pub mod revenue;
pub(crate) mod settle;
pub mod statement;

#[cfg(test)]
mod tests;
