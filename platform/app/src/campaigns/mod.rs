//! Campaigns: a notice to a list of numbers, by rules: when, how often, again after which calls, with
//! which caller ID, and to whom not.

pub mod brief;
pub mod call_speech;
pub mod change;
pub mod create;
mod definition;
#[cfg(test)]
mod ending_tests;
pub mod expire;
pub mod feed;
pub mod get;
pub mod list;
mod pacing;
pub mod plan;
pub mod preview_list;
pub mod preview_message;
#[cfg(test)]
mod queue_tests;
mod recur;
pub mod redefine;
#[cfg(test)]
mod redefine_tests;
pub mod report;
mod settle;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod under_way_tests;
pub mod upload_list;
#[cfg(test)]
mod workday_tests;

pub use definition::{Definition, ItemText, RetryText, WindowText};
pub use upload_list::{reset_lost_lists, reset_unfinished_lists};

use crate::AppError;
use yunling_domain::RequestId;
use yunling_domain::error_code::NOT_FOUND;

/// Under this name a campaign's request keeps where it is told that the campaign is over.
const FINISHED_URL: &str = "finished";

fn not_found(id: &RequestId) -> AppError {
    AppError::new(NOT_FOUND).with_detail(format!("campaign {id} not found"))
}
