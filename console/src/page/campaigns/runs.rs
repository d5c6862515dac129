//! A recurring campaign is a pattern that calls nobody itself: each time a run of it does, which is a
//! campaign of its own.

use leptos::prelude::*;

use super::columns;
use crate::address::part;
use crate::api::operations::list_campaigns;
use crate::api::types::{Campaign, CampaignSummary};
use crate::lang::t;
use crate::part::{Load, cursor, empty, listing, load, nothing};

/// Whether a campaign is such a pattern.
pub fn are_of(campaign: Load<Campaign>) -> bool {
    campaign.get_untracked().is_some_and(|one| one.definition.cron.is_some())
}

/// The runs of one, newest first.
pub fn view(id: String) -> AnyView {
    let runs = move || list_campaigns().with("runOf", &id).with("limit", "50");
    let found = load(move || runs().with("cursor", &cursor())).every(5);
    let none = || {
        empty(
            t("还没有执行记录", "No runs yet"),
            t(
                "每次定期执行都会呼叫整张号码表，并显示在这里。",
                "Each scheduled run calls the whole contact list and appears here.",
            ),
            nothing(),
        )
    };
    listing(
        found,
        |page| (page.campaigns, page.next_cursor),
        columns,
        Some(|one: &CampaignSummary| format!("/campaigns/{}", part(&one.campaign_id))),
        none,
    )
}
