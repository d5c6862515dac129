//! Campaigns: lists of numbers that are called by a plan.

mod change;
mod draft;
mod list;
mod new;
mod numbers;
mod one;
mod plan;
mod rehearsal;
mod report;
mod runs;

use leptos::prelude::*;

use crate::address::part;
use crate::api::operations::list_campaigns;
use crate::api::types::{Campaign, CampaignCounts, CampaignSummary};
use crate::lang::t;
use crate::part::{
    Column, Slice, Tone, badge, column, cursor, empty, head, link, listing, load, nothing,
};
use crate::{session, time};

pub use new::page as new;
pub use one::page as one;

/// Who may make and steer them.
const SCOPE: &str = "notices:send";

pub fn page() -> AnyView {
    let found = load(|| list_campaigns().with("limit", "50").with("cursor", &cursor())).every(5);
    let make = || {
        if session::may(SCOPE) {
            link("/campaigns/~new", "plus", t("新建任务", "New campaign"))
        } else {
            nothing()
        }
    };
    let none = move || {
        empty(
            t("还没有外呼任务", "No campaigns yet"),
            t(
                "上传号码表，设置呼叫时段和重拨规则，系统将按计划自动外呼。",
                "Upload a contact list and set calling hours and retry rules. The numbers are then dialled automatically.",
            ),
            make(),
        )
    };
    let about = t("按计划对号码表自动外呼。", "Scheduled outbound calls to a contact list.");
    view! {
        {head(t("外呼任务", "Campaigns"), about, make())}
        {listing(found, |page| (page.campaigns, page.next_cursor), columns, Some(|one| format!("/campaigns/{}", one.campaign_id)), none)}
    }
    .into_any()
}

fn columns() -> Vec<Column<CampaignSummary>> {
    vec![
        column(t("名称", "Name"), "", |one: &CampaignSummary| one.name.clone().into_any()),
        column(t("状态", "Status"), "", state),
        column(t("进度", "Progress"), "", |one| progress(one.total, done(one))),
        column(t("号码", "Numbers"), "num", |one| one.total.into_any()),
        column(t("接听", "Answered"), "num", |one| {
            (one.counts.answered + one.counts.confirmed).into_any()
        }),
        column(t("创建时间", "Created"), "num", |one| time::when(&one.created_at)),
    ]
}

/// The columns that its message takes from the contact list.
fn columns_of(campaign: &Campaign) -> Vec<String> {
    let contents = campaign.definition.contents.iter().flatten();
    yunling_console_pure::lists::columns(contents.map(|item| item.content.as_str()))
}

/// How many numbers need no call any more.
fn done(one: &CampaignSummary) -> u32 {
    one.total.saturating_sub(one.counts.waiting + one.counts.out)
}

/// How far something is, as a bar and a figure.
pub fn progress(total: u32, done: u32) -> AnyView {
    let percent = u64::from(done) * 100 / u64::from(total.max(1));
    view! { <span class="far"><progress max=total.max(1) value=done aria-label=t("进度", "Progress")></progress><span class="num">{percent}" %"</span></span> }
        .into_any()
}

/// How a campaign or a batch stands.
pub fn state_of(state: &str) -> AnyView {
    match state {
        "draft" => badge(Tone::Plain, t("草稿", "Draft")),
        "loading" => badge(Tone::Busy, t("导入中", "Importing")),
        "running" => badge(Tone::Busy, t("进行中", "Running")),
        "paused" => badge(Tone::Warn, t("已暂停", "Paused")),
        "finished" => badge(Tone::Good, t("已完成", "Completed")),
        "cancelled" => badge(Tone::Plain, t("已取消", "Cancelled")),
        other => badge(Tone::Plain, other),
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
        other => other,
    };
    Some(view! { <small class="soft">{text.to_owned()}</small> }.into_any())
}

/// A campaign's state, with the next time of a recurring one, and of a run the way to its pattern.
fn state(one: &CampaignSummary) -> AnyView {
    let reason = pause_reason(one.pause_reason.as_deref());
    let next = one.next_run_at.as_ref();
    let next = next.map(
        |next| view! { <small class="soft">{t("下次 ", "Next run ")}{time::when(next)}</small> },
    );
    let skipped = one.skipped_run_at.as_ref().map(|at| {
        let why = t(
            "上一次执行尚未结束，本次已跳过",
            "Skipped because the previous run had not finished",
        );
        view! { <small class="soft" title=why>{t("已跳过 ", "Skipped ")}{time::when(at)}</small> }
    });
    let pattern = one.run_of.as_ref().map(|pattern| {
        let to = crate::address::href(&format!("/campaigns/{}", part(pattern)));
        view! { <small><a href=to>{t("所属定期任务", "Recurring campaign")}</a></small> }
    });
    view! { <span class="stack">{state_of(&one.state)}{reason}{next}{skipped}{pattern}</span> }
        .into_any()
}

/// What the numbers of a campaign came to.
fn slices(counts: &CampaignCounts) -> Vec<Slice> {
    let slice = |tone, word, count| Slice { tone, word, count };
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
        slice(Tone::Plain, t("等待", "Waiting"), counts.waiting),
        slice(Tone::Plain, t("已取消", "Cancelled"), counts.cancelled),
    ]
}
