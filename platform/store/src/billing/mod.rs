//! Balances and their ledger. A leg's reservation is part of its [attempt](crate::attempts).

pub mod balances;
pub mod ledger;
pub mod statements;
