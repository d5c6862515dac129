//! Background jobs: queues, dead letters and schedules.

use leptos::prelude::*;

use crate::api::operations::{
    delete_dead_letter, list_accounts, list_dead_letters, list_job_schedules, list_jobs,
    run_dead_letter, run_job,
};
use crate::api::types::{
    AccountResources, DeadLetter, DeadLetterPage, JobQueue, JobQueues, JobSchedule,
    JobSchedulePage, ScheduledKind,
};
use crate::components::{
    ActionButton, Column, Confirm, EmptyState, Listing, Load, Mutation, PageHeader, Tabs, Tone,
    badge, column, column_with, cursor, id_chip, load, toast,
};
use crate::lang::t;
use crate::time;

/// A job that has waited longer needs attention.
pub(super) const LATE_S: u64 = 60;

#[component]
pub fn JobsPage() -> impl IntoView {
    let subtitle = t(
        "回调、导出、数据清理等任务的运行情况。",
        "Callbacks, exports, clean-up and other background work.",
    );
    let tabs = vec![
        ("queues", t("运行情况", "Activity")),
        ("letters", t("失败的任务", "Failed jobs")),
        ("schedules", t("定时任务", "Schedules")),
    ];
    let show = |tab: &str| match tab {
        "letters" => view! { <DeadLetters/> }.into_any(),
        "schedules" => view! { <Schedules/> }.into_any(),
        _ => view! { <Queues/> }.into_any(),
    };
    view! { <PageHeader title=t("后台任务", "Jobs") subtitle/><Tabs tabs show/> }
}

pub(crate) fn queue_label(queue: &str) -> &str {
    match queue {
        "feed_batches" => t("批量通知排队", "Queue batch calls"),
        "feed_campaigns" => t("外呼任务排队", "Queue campaign calls"),
        "wake_delivery" => t("重试回调", "Retry callbacks"),
        "exports" => t("导出话单", "Export call records"),
        "sweep" => t("恢复中断的任务", "Recover interrupted work"),
        "call_counts" => t("汇总通话量", "Update call counts"),
        "recordings" => t("清理过期录音", "Expire recordings"),
        "call_records" => t("清理过期话单", "Expire call records"),
        "dead_endpoints" => t("停用失效的回调地址", "Disable failing callback URLs"),
        "retention" => t("清理临时数据", "Remove temporary data"),
        other => other,
    }
}

/// The tooltip has the name that logs and metrics use.
fn queue_name(queue: &str) -> AnyView {
    view! { <span title=queue.to_owned()>{queue_label(queue).to_owned()}</span> }.into_any()
}

fn load_accounts() -> Load<AccountResources> {
    load(|| list_accounts().param("limit", "500"))
}

fn account_name(accounts: &AccountResources, sid: &str) -> AnyView {
    let account = accounts.resources.iter().find(|account| account.key == sid);
    account
        .and_then(|account| account.document.name.clone())
        .map_or_else(|| id_chip(sid), IntoAny::into_any)
}

/// What a failed job was working on.
fn subject(accounts: &AccountResources, job: &DeadLetter) -> AnyView {
    let entries = job.payload.as_object().into_iter().flatten().filter(|(_, id)| !id.is_null());
    let entries = entries.map(|(key, id)| {
        let id = id.as_str().map_or_else(|| id.to_string(), str::to_owned);
        let label = match key.as_str() {
            "account" => return account_name(accounts, &id),
            "endpoint" => t("回调地址 ", "Callback URL "),
            "exportId" => t("导出任务 ", "Export "),
            _ => "",
        };
        view! { <span>{label}{id_chip(&id)}</span> }.into_any()
    });
    view! { <span class="stack">{entries.collect_view()}</span> }.into_any()
}

#[component]
fn Queues() -> impl IntoView {
    let data = load(list_jobs).poll(3);
    view! {
        <Listing data rows=|page: JobQueues| (page.queues, None) columns=move || queue_columns(data)>
            <EmptyState title=t("暂无任务", "No jobs")/>
        </Listing>
    }
}

fn queue_columns(list: Load<JobQueues>) -> Vec<Column<JobQueue>> {
    vec![
        column(t("任务", "Job"), "", |queue: &JobQueue| queue_name(&queue.name)),
        column(t("等待", "Waiting"), "num", |queue| match queue.oldest_waiting_s {
            Some(oldest) if oldest > LATE_S => badge(
                Tone::Warn,
                &format!("{} · {}", queue.waiting, time::format_duration(oldest as f64)),
            ),
            _ => queue.waiting.into_any(),
        }),
        column(t("进行中", "Running"), "num", |queue| queue.running.into_any()),
        column(t("成功次数", "Successful runs"), "num", |queue| queue.done.into_any()),
        column(t("失败次数", "Failed runs"), "num", |queue| queue.failed.into_any()),
        column(t("上次运行", "Last run"), "num", |queue| {
            time::timestamp_opt(queue.last_run_at.as_ref())
        }),
        column(t("耗时", "Duration"), "num", |queue| {
            queue.last_duration_ms.map(|ms| format!("{ms} ms")).into_any()
        }),
        column(t("最近错误", "Last error"), "wide", |queue| {
            view! { <small class="soft">{queue.last_error.clone()}</small> }.into_any()
        }),
        column_with("", "", move |queue: &JobQueue| {
            let name = queue.name.clone();
            let on_click = move |mutation: Mutation| {
                mutation.run(run_job(&name).send(), move |()| {
                    toast(t("已加入队列", "Job queued"));
                    list.reload();
                });
            };
            view! { <ActionButton icon="try" label=t("立即运行", "Run now") on_click/> }.into_any()
        }),
    ]
}

#[component]
fn DeadLetters() -> impl IntoView {
    let data = load(|| list_dead_letters().param("limit", "50").param("cursor", &cursor()));
    let accounts = load_accounts();
    let rows = |page: DeadLetterPage| (page.dead_letters, page.next_cursor);
    let columns = move || dead_letter_columns(data, accounts.get().unwrap_or_default());
    view! { <Listing data rows columns><EmptyState title=t("没有失败的任务", "No failed jobs")/></Listing> }
}

fn dead_letter_columns(
    list: Load<DeadLetterPage>,
    accounts: AccountResources,
) -> Vec<Column<DeadLetter>> {
    vec![
        column(t("失败时间", "Failed at"), "num", |job: &DeadLetter| time::timestamp(&job.at)),
        column(t("任务", "Job"), "", |job| queue_name(&job.queue)),
        column(t("尝试次数", "Attempts"), "num", |job| job.attempts.into_any()),
        column(t("错误", "Error"), "wide", |job| {
            let held = job.held.then(|| badge(Tone::Bad, t("已挂起", "Held")));
            view! { <span class="stack">{held}{job.error.clone()}</span> }.into_any()
        }),
        column_with(t("对象", "Subject"), "", move |job: &DeadLetter| subject(&accounts, job)),
        column_with("", "", move |job: &DeadLetter| {
            let (retry_id, delete_id) = (job.id.clone(), job.id.clone());
            let retry = move |mutation: Mutation| {
                mutation.run(run_dead_letter(&retry_id).send(), move |()| list.reload());
            };
            let message =
                t("该任务将被删除，不再重试。", "The job is deleted and will not be retried.");
            let delete = move |mutation: Mutation, open: RwSignal<bool>| {
                mutation.run(delete_dead_letter(&delete_id).send(), move |()| {
                    open.set(false);
                    list.reload();
                });
            };
            view! {
                <span class="stack">
                    <ActionButton icon="again" label=t("重试", "Retry") on_click=retry/>
                    <Confirm label=t("删除", "Delete") message on_confirm=delete/>
                </span>
            }
            .into_any()
        }),
    ]
}

#[component]
fn Schedules() -> impl IntoView {
    let accounts = load_accounts();
    let data = load(|| list_job_schedules().param("limit", "50").param("cursor", &cursor()));
    let columns = move || {
        let accounts = accounts.get().unwrap_or_default();
        vec![
            column(t("下次运行", "Next run"), "num", |schedule: &JobSchedule| {
                time::timestamp(&schedule.next_at)
            }),
            column(t("类型", "Type"), "", |schedule| match schedule.kind {
                ScheduledKind::Campaign => t("外呼任务", "Campaign").into_any(),
                ScheduledKind::CdrExport => t("话单导出", "Call record export").into_any(),
            }),
            column(t("重复", "Repeats"), "", |schedule| describe_cron(&schedule.cron).into_any()),
            column_with(t("账号", "Account"), "", move |schedule: &JobSchedule| {
                account_name(&accounts, &schedule.account_sid)
            }),
            column(t("编号", "ID"), "mono", |schedule| id_chip(&schedule.id)),
        ]
    };
    let rows = |page: JobSchedulePage| (page.schedules, page.next_cursor);
    view! { <Listing data rows columns><EmptyState title=t("暂无定时任务", "No scheduled jobs")/></Listing> }
}

/// Puts a daily, weekly or monthly cron expression into words. Others are shown as they are.
pub(crate) fn describe_cron(cron: &str) -> String {
    let describe = || {
        let fields: Vec<_> = cron.split_whitespace().collect();
        let [minute, hour, day, "*", weekday] = fields[..] else { return None };
        let number = |field: &str| field.parse::<usize>().ok();
        let days = match (day, weekday) {
            ("*", "*") => t("每天", "Daily").to_owned(),
            ("*", "1-5") => t("周一至周五", "Mon to Fri").to_owned(),
            ("*", _) => {
                let mut names = t("日 一 二 三 四 五 六", "Sun Mon Tue Wed Thu Fri Sat").split(' ');
                format!("{}{}", t("每周", "Every "), names.nth(number(weekday)? % 7)?)
            }
            (_, "*") => {
                format!("{}{}{}", t("每月 ", "Monthly on day "), number(day)?, t(" 日", ""))
            }
            _ => return None,
        };
        Some(format!("{days}{}{:02}:{:02}", t(" ", " at "), number(hour)?, number(minute)?))
    };
    describe().unwrap_or_else(|| cron.to_owned())
}
