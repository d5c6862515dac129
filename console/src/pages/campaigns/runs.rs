//! The runs of a recurring campaign, which is only a template. Each run is a campaign of its own
//! and makes the calls.

use leptos::prelude::*;

use super::{CampaignId, columns};
use crate::api::operations::list_campaigns;
use crate::api::types::{Campaign, CampaignSummary};
use crate::components::{EmptyState, Listing, Load, cursor, load};
use crate::lang::t;
use crate::router::encode_component;

pub fn is_recurring(campaign: Load<Campaign>) -> bool {
    campaign.get_untracked().is_some_and(|item| item.definition.cron.is_some())
}

/// The runs, newest first.
#[component]
pub fn Runs(id: CampaignId) -> impl IntoView {
    let runs_request =
        move || list_campaigns().param("runOf", &id.get_value()).param("limit", "50");
    let runs = load(move || runs_request().param("cursor", &cursor())).poll(5);
    let advice = t(
        "每次定期执行都会呼叫整张号码表，并显示在这里。",
        "Each scheduled run calls the whole contact list and appears here.",
    );
    let open = |run: &CampaignSummary| format!("/campaigns/{}", encode_component(&run.campaign_id));
    view! {
        <Listing data=runs rows=|page| (page.campaigns, page.next_cursor) columns open>
            <EmptyState title=t("还没有执行记录", "No runs yet") advice/>
        </Listing>
    }
}
