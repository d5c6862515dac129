//! The runs of a recurring campaign, which is only a template. Each run is a campaign of its own
//! and makes the calls.

use leptos::prelude::*;

use super::columns;
use crate::api::operations::list_campaigns;
use crate::api::types::{Campaign, CampaignSummary};
use crate::components::{Load, cursor, empty_state, listing, load, nothing};
use crate::lang::t;
use crate::router::encode_component;

pub fn is_recurring(campaign: Load<Campaign>) -> bool {
    campaign.get_untracked().is_some_and(|item| item.definition.cron.is_some())
}

/// The runs, newest first.
pub fn view(id: String) -> AnyView {
    let runs_request = move || list_campaigns().param("runOf", &id).param("limit", "50");
    let runs = load(move || runs_request().param("cursor", &cursor())).poll(5);
    let empty_view = || {
        empty_state(
            t("还没有执行记录", "No runs yet"),
            t(
                "每次定期执行都会呼叫整张号码表，并显示在这里。",
                "Each scheduled run calls the whole contact list and appears here.",
            ),
            nothing(),
        )
    };
    listing(
        runs,
        |page| (page.campaigns, page.next_cursor),
        columns,
        Some(|item: &CampaignSummary| {
            format!("/campaigns/{}", encode_component(&item.campaign_id))
        }),
        empty_view,
    )
}
