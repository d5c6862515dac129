//! Campaigns: scheduled calls to a contact list.

mod contact_list;
mod detail;
mod draft;
mod estimate;
mod new;
mod numbers;
mod plan;
mod preview;
mod redial;
mod report;
mod runs;
mod settings;

pub use detail::CampaignPage;
use leptos::prelude::*;
pub use new::NewCampaignPage;

use crate::api::operations::list_campaigns;
use crate::api::types::{Campaign, CampaignCounts, CampaignSummary};
use crate::components::{
    ButtonLink, Column, EmptyState, Listing, PageHeader, Slice, Tone, badge, column, cursor, load,
};
use crate::lang::t;
use crate::router::encode_component;
use crate::{session, time};

/// The scope required to create and control campaigns.
const SCOPE: &str = "notices:send";

type CampaignId = StoredValue<String>;

#[component]
pub fn CampaignsPage() -> impl IntoView {
    let campaigns =
        load(|| list_campaigns().param("limit", "50").param("cursor", &cursor())).poll(5);
    let new_link = || {
        session::has_scope(SCOPE).then(|| {
            view! { <ButtonLink to="/campaigns/~new" icon="plus" primary=true label=t("新建任务", "New campaign")/> }
        })
    };
    let advice = t(
        "上传号码表，设置呼叫时段和重拨规则，系统将按计划自动外呼。",
        "Upload a contact list and set calling hours and retry rules. The numbers are then dialled automatically.",
    );
    let subtitle = t("按计划对号码表自动外呼。", "Scheduled outbound calls to a contact list.");
    view! {
        <PageHeader title=t("外呼任务", "Campaigns") subtitle>{new_link()}</PageHeader>
        <Listing
            data=campaigns
            rows=|page| (page.campaigns, page.next_cursor)
            columns
            open=|campaign| format!("/campaigns/{}", campaign.campaign_id)
        >
            <EmptyState title=t("还没有外呼任务", "No campaigns yet") advice>{new_link()}</EmptyState>
        </Listing>
    }
}

fn columns() -> Vec<Column<CampaignSummary>> {
    vec![
        column(t("名称", "Name"), "", |campaign: &CampaignSummary| {
            campaign.name.clone().into_any()
        }),
        column(t("状态", "Status"), "", state),
        column(t("进度", "Progress"), "", |campaign| {
            progress(campaign.total, done_count(campaign))
        }),
        column(t("号码", "Numbers"), "num", |campaign| campaign.total.into_any()),
        column(t("接听", "Answered"), "num", |campaign| {
            (campaign.counts.answered + campaign.counts.confirmed).into_any()
        }),
        column(t("创建时间", "Created"), "num", |campaign| {
            time::timestamp(&campaign.created_at)
        }),
    ]
}

/// The columns that a campaign's message takes from the contact list.
fn list_columns(campaign: &Campaign) -> Vec<String> {
    let contents = campaign.definition.contents.iter().flatten();
    yunling_console_pure::lists::columns(contents.map(|item| item.content.as_str()))
}

/// How many numbers need no further call. The API counts calls in progress as `out`.
fn done_count(campaign: &CampaignSummary) -> u32 {
    campaign.total.saturating_sub(campaign.counts.waiting + campaign.counts.out)
}

/// A progress bar with its percentage.
pub fn progress(total: u32, done: u32) -> AnyView {
    let percent = u64::from(done) * 100 / u64::from(total.max(1));
    view! { <span class="progress-row"><progress max=total.max(1) value=done aria-label=t("进度", "Progress")></progress><span class="num">{percent}" %"</span></span> }
        .into_any()
}

/// The badge for the state of a campaign or a batch.
pub fn state_badge(state: &str) -> AnyView {
    match state {
        "draft" => badge(Tone::Neutral, t("草稿", "Draft")),
        "loading" => badge(Tone::Busy, t("导入中", "Importing")),
        "running" => badge(Tone::Busy, t("进行中", "Running")),
        "paused" => badge(Tone::Warn, t("已暂停", "Paused")),
        "finished" => badge(Tone::Good, t("已完成", "Completed")),
        "cancelled" => badge(Tone::Neutral, t("已取消", "Cancelled")),
        other => badge(Tone::Neutral, other),
    }
}

/// Why the platform paused a campaign or a batch, and what to do.
pub fn pause_reason(reason: Option<&str>) -> Option<AnyView> {
    let text = match reason? {
        "speech_not_set_up" => t(
            "语音合成未配置或配置有误，请联系平台运营方修复后继续",
            "Text to speech is not set up correctly. Resume once the platform operator has fixed it",
        ),
        "speech_unavailable" => t(
            "语音合成服务不可用，恢复后可继续",
            "Text to speech is unavailable. Resume once it is back",
        ),
        "insufficient_funds" => {
            t("余额不足，充值后自动继续", "Out of funds. Resumes by itself after a top-up")
        }
        "spending_limit" => t(
            "已达消费上限，额度恢复后自动继续",
            "Spending limit reached. Resumes by itself once the limit allows",
        ),
        "content_not_approved" => t(
            "内容未通过审核，通过后自动继续",
            "The content is not approved. Resumes by itself once it is",
        ),
        other => other,
    };
    Some(view! { <small class="soft">{text.to_owned()}</small> }.into_any())
}

/// Whether the platform ends this pause. Pausing again leaves that to the user.
pub fn resumes_by_itself(reason: Option<&str>) -> bool {
    matches!(reason, Some("insufficient_funds" | "spending_limit" | "content_not_approved"))
}

/// A campaign's state, with the next run of a recurring campaign, or a link from a run to its
/// recurring campaign.
fn state(campaign: &CampaignSummary) -> AnyView {
    let reason = pause_reason(campaign.pause_reason.as_deref());
    let next = campaign.next_run_at.as_ref();
    let next = next.map(
        |next| view! { <small class="soft">{t("下次 ", "Next run ")}{time::timestamp(next)}</small> },
    );
    let skipped = campaign.skipped_run_at.as_ref().map(|at| {
        let tooltip = t(
            "上一次执行尚未结束，本次已跳过",
            "Skipped because the previous run had not finished",
        );
        view! { <small class="soft" title=tooltip>{t("已跳过 ", "Skipped ")}{time::timestamp(at)}</small> }
    });
    let parent = campaign.run_of.as_ref().map(|parent| {
        let to = crate::router::href(&format!("/campaigns/{}", encode_component(parent)));
        view! { <small><a href=to>{t("所属定期任务", "Recurring campaign")}</a></small> }
    });
    view! { <span class="stack">{state_badge(&campaign.state)}{reason}{next}{skipped}{parent}</span> }
        .into_any()
}

/// The breakdown of a campaign's numbers by result.
fn slices(counts: &CampaignCounts) -> Vec<Slice> {
    let slice = |tone, label, count| Slice { tone, label, count };
    vec![
        slice(Tone::Good, t("按键确认", "Confirmed"), counts.confirmed),
        slice(Tone::Good, t("接听", "Answered"), counts.answered),
        slice(Tone::Warn, t("无人接听", "No answer"), counts.no_answer),
        slice(Tone::Warn, t("占线", "Busy"), counts.busy),
        slice(Tone::Warn, t("拒接", "Declined"), counts.declined),
        slice(Tone::Bad, t("空号", "Unallocated number"), counts.no_such_number),
        slice(Tone::Bad, t("接续失败", "Connection failed"), counts.failed),
        slice(Tone::Bad, t("规则拦截", "Blocked by policy"), counts.refused),
        slice(Tone::Busy, t("正在呼叫", "In progress"), counts.out),
        slice(Tone::Neutral, t("等待", "Waiting"), counts.waiting),
        slice(Tone::Neutral, t("已取消", "Cancelled"), counts.cancelled),
    ]
}
