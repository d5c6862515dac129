//! The cost estimate in a campaign's dry run.

use poem_openapi::Object;
use yunling_app::outbound::campaigns::plan::Estimate;

use crate::api::admin::billing::Amount;

/// What the pending numbers cost if each answers once. For a recurring campaign, it covers one run.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct CampaignEstimate {
    /// In yuan, without calls to agents and transfer targets.
    amount: Amount,
    /// The count of numbers in the amount.
    numbers: u32,
    /// The assumed talk time of each call, in seconds.
    assumed_duration_s: u32,
    /// The count of numbers without a rate, which will not be called.
    unrated: u32,
    /// Whether the available funds and the spending limits allow every call.
    is_covered: bool,
    /// What would pause the campaign: `funds`, `daily_spend` or `monthly_spend`.
    limited_by: Option<String>,
}

impl From<Estimate> for CampaignEstimate {
    fn from(estimate: Estimate) -> Self {
        Self {
            amount: estimate.amount.into(),
            numbers: estimate.numbers,
            assumed_duration_s: estimate.duration_s,
            unrated: estimate.unrated,
            is_covered: estimate.limited_by.is_none(),
            limited_by: estimate.limited_by.map(|rule| rule.name().to_owned()),
        }
    }
}
