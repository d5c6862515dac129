pub(crate) mod balance;
pub(crate) mod ledger_entry;
