//! Background work: queues, what was given up, what comes again by a schedule.

use leptos::prelude::*;

use crate::api::operations::{
    delete_dead_letter, list_dead_letters, list_job_schedules, list_jobs, run_dead_letter, run_job,
};
use crate::api::types::{
    DeadLetter, DeadLetterPage, JobQueue, JobQueues, JobSchedule, ScheduledKind,
};
use crate::lang::t;
use crate::part::{
    Column, Load, Tone, badge, button, column, column_with, confirm, cursor, empty, head, id, json,
    listing, load, nothing, tabs, toast,
};
use crate::time;

pub fn page() -> AnyView {
    let about =
        t("后台任务的队列、死信和定时计划。", "Background job queues, dead letters and schedules.");
    view! {
        {head(t("后台任务", "Jobs"), about, nothing())}
        {tabs(vec![("queues", t("队列", "Queues")), ("letters", t("死信", "Dead letters")), ("schedules", t("定时任务", "Schedules"))], |tab| match tab {
            "letters" => letters(),
            "schedules" => schedules(),
            _ => queues(),
        })}
    }
    .into_any()
}

fn none(title: &'static str) -> AnyView {
    empty(title, "", nothing())
}

fn queues() -> AnyView {
    let found = load(list_jobs).every(3);
    let none = || none(t("暂无队列", "No queues"));
    listing(found, |page: JobQueues| (page.queues, None), move || of_queues(found), None, none)
}

fn of_queues(found: Load<JobQueues>) -> Vec<Column<JobQueue>> {
    vec![
        column(t("队列", "Queue"), "mono", |one: &JobQueue| one.name.clone().into_any()),
        column(t("等待", "Waiting"), "num", |one| match one.oldest_waiting_s {
            Some(oldest) if oldest > 60 => {
                badge(Tone::Warn, &format!("{} · {}", one.waiting, time::length(oldest as f64)))
            }
            _ => one.waiting.into_any(),
        }),
        column(t("进行中", "Running"), "num", |one| one.running.into_any()),
        column(t("完成", "Completed"), "num", |one| one.done.into_any()),
        column(t("失败", "Failed"), "num", |one| one.failed.into_any()),
        column(t("上次运行", "Last run"), "num", |one| {
            time::when_some(one.last_run_at.as_ref())
        }),
        column(t("耗时", "Latency"), "num", |one| {
            one.last_duration_ms.map(|ms| format!("{ms} ms")).into_any()
        }),
        column(t("最近错误", "Last error"), "wide", |one| {
            view! { <small class="soft">{one.last_error.clone()}</small> }.into_any()
        }),
        column_with("", "", move |one: &JobQueue| {
            let name = one.name.clone();
            button("try", t("立即运行", "Run now"), move |work| {
                work.run(run_job(&name).send(), move |()| {
                    toast(t("已加入队列", "Job queued"));
                    found.again();
                });
            })
        }),
    ]
}

fn letters() -> AnyView {
    let found = load(|| list_dead_letters().with("limit", "50").with("cursor", &cursor()));
    let none = || none(t("暂无死信", "No dead letters"));
    let rows = |page: DeadLetterPage| (page.dead_letters, page.next_cursor);
    listing(found, rows, move || of_letters(found), None, none)
}

fn of_letters(found: Load<DeadLetterPage>) -> Vec<Column<DeadLetter>> {
    vec![
        column(t("失败时间", "Failed at"), "num", |one: &DeadLetter| time::when(&one.at)),
        column(t("队列", "Queue"), "mono", |one| one.queue.clone().into_any()),
        column(t("尝试次数", "Attempts"), "num", |one| one.attempts.into_any()),
        column(t("错误", "Error"), "wide", |one| {
            let held = one.held.then(|| badge(Tone::Bad, t("已挂起", "Held")));
            view! { <span class="stack">{held}{one.error.clone()}</span> }.into_any()
        }),
        column(t("内容", "Payload"), "wide", |one| {
            let is_empty = one.payload.as_object().is_none_or(serde_json::Map::is_empty);
            if is_empty { nothing() } else { json(&one.payload) }
        }),
        column_with("", "", move |one: &DeadLetter| {
            let (run, gone) = (one.id.clone(), one.id.clone());
            let again = button("again", t("重试", "Retry"), move |work| {
                work.run(run_dead_letter(&run).send(), move |()| found.again());
            });
            let what =
                t("该任务将被删除，不再重试。", "The job is deleted and will not be retried.");
            let delete = confirm(t("删除", "Delete"), what, move |work, open| {
                work.run(delete_dead_letter(&gone).send(), move |()| {
                    open.set(false);
                    found.again();
                });
            });
            view! { <span class="stack">{again}{delete}</span> }.into_any()
        }),
    ]
}

fn schedules() -> AnyView {
    let found = load(|| list_job_schedules().with("limit", "50").with("cursor", &cursor()));
    let columns = || {
        vec![
            column(t("下次", "Next"), "num", |one: &JobSchedule| time::when(&one.next_at)),
            column(t("类型", "Type"), "", |one| match one.kind {
                ScheduledKind::Campaign => t("外呼任务", "Campaign").into_any(),
                ScheduledKind::CdrExport => t("话单导出", "Call record export").into_any(),
            }),
            column("cron", "mono", |one| one.cron.clone().into_any()),
            column(t("账号", "Account"), "mono", |one| id(&one.account_sid)),
            column("ID", "mono", |one| id(&one.id)),
        ]
    };
    let none = || none(t("暂无定时任务", "No scheduled jobs"));
    listing(found, |page| (page.schedules, page.next_cursor), columns, None, none)
}
