//! Tariffs as spreadsheets, and the rates that an account may see.

mod cells;
mod import;
mod query;
mod rate_list;
mod workbook;

pub use import::{ImportOptions, ImportReport, import};
pub use query::{TariffSummary, selling_rates, summaries};
pub use workbook::{download, template};
