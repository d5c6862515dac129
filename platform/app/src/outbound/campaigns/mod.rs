//! Campaigns: a voice notification (notice) to a list of numbers, with rules for hours, caps,
//! retries, caller IDs and exclusions.

mod call_results;
pub mod call_speech;
pub mod change;
pub mod create;
mod definition;
#[cfg(test)]
mod ending_tests;
pub mod expire;
pub mod feed;
mod pacing;
pub mod plan;
pub mod prepare_call;
pub mod preview;
pub mod query;
#[cfg(test)]
mod queue_tests;
mod recur;
pub mod redefine;
#[cfg(test)]
mod redefine_tests;
pub mod redial;
pub mod report;
#[cfg(test)]
mod running_tests;
#[cfg(test)]
mod tests;
pub mod upload_list;
#[cfg(test)]
mod workday_tests;
pub mod xlsx;

pub use definition::{CampaignDefinition, ContentInput, RetryInput, WindowInput};
pub use upload_list::{abort_interrupted_imports, abort_orphaned_imports};
use yunling_domain::RequestId;
use yunling_domain::error_code::NOT_FOUND;

use crate::AppError;

/// The key of the campaign-finished callback URL in a request's `urls`.
const FINISHED_URL_KEY: &str = "finished";

fn not_found(id: &RequestId) -> AppError {
    AppError::new(NOT_FOUND).with_detail(format!("campaign {id} not found"))
}
