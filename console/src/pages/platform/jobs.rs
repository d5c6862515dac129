//! Background jobs: queues, dead letters and schedules.

use leptos::prelude::*;

use crate::api::operations::{
    delete_dead_letter, list_dead_letters, list_job_schedules, list_jobs, run_dead_letter, run_job,
};
use crate::api::types::{
    DeadLetter, DeadLetterPage, JobQueue, JobQueues, JobSchedule, ScheduledKind,
};
use crate::components::{
    Column, Load, Tone, badge, button, column, column_with, confirm, cursor, empty_state, id_chip,
    json, listing, load, nothing, page_header, tabs, toast,
};
use crate::lang::t;
use crate::time;

pub fn page() -> AnyView {
    let subtitle =
        t("后台任务的队列、死信和定时计划。", "Background job queues, dead letters and schedules.");
    view! {
        {page_header(t("后台任务", "Jobs"), subtitle, nothing())}
        {tabs(vec![("queues", t("队列", "Queues")), ("letters", t("死信", "Dead letters")), ("schedules", t("定时任务", "Schedules"))], |tab| match tab {
            "letters" => dead_letters(),
            "schedules" => schedules(),
            _ => queues(),
        })}
    }
    .into_any()
}

fn titled_empty_state(title: &'static str) -> AnyView {
    empty_state(title, "", nothing())
}

fn queues() -> AnyView {
    let list = load(list_jobs).poll(3);
    let empty_view = || titled_empty_state(t("暂无队列", "No queues"));
    listing(
        list,
        |page: JobQueues| (page.queues, None),
        move || queue_columns(list),
        None,
        empty_view,
    )
}

fn queue_columns(list: Load<JobQueues>) -> Vec<Column<JobQueue>> {
    vec![
        column(t("队列", "Queue"), "mono", |queue: &JobQueue| queue.name.clone().into_any()),
        column(t("等待", "Waiting"), "num", |queue| match queue.oldest_waiting_s {
            Some(oldest) if oldest > 60 => badge(
                Tone::Warn,
                &format!("{} · {}", queue.waiting, time::format_duration(oldest as f64)),
            ),
            _ => queue.waiting.into_any(),
        }),
        column(t("进行中", "Running"), "num", |queue| queue.running.into_any()),
        column(t("完成", "Completed"), "num", |queue| queue.done.into_any()),
        column(t("失败", "Failed"), "num", |queue| queue.failed.into_any()),
        column(t("上次运行", "Last run"), "num", |queue| {
            time::timestamp_opt(queue.last_run_at.as_ref())
        }),
        column(t("耗时", "Latency"), "num", |queue| {
            queue.last_duration_ms.map(|ms| format!("{ms} ms")).into_any()
        }),
        column(t("最近错误", "Last error"), "wide", |queue| {
            view! { <small class="soft">{queue.last_error.clone()}</small> }.into_any()
        }),
        column_with("", "", move |queue: &JobQueue| {
            let name = queue.name.clone();
            button("try", t("立即运行", "Run now"), move |mutation| {
                mutation.run(run_job(&name).send(), move |()| {
                    toast(t("已加入队列", "Job queued"));
                    list.reload();
                });
            })
        }),
    ]
}

fn dead_letters() -> AnyView {
    let list = load(|| list_dead_letters().param("limit", "50").param("cursor", &cursor()));
    let empty_view = || titled_empty_state(t("暂无死信", "No dead letters"));
    let rows = |page: DeadLetterPage| (page.dead_letters, page.next_cursor);
    listing(list, rows, move || dead_letter_columns(list), None, empty_view)
}

fn dead_letter_columns(list: Load<DeadLetterPage>) -> Vec<Column<DeadLetter>> {
    vec![
        column(t("失败时间", "Failed at"), "num", |job: &DeadLetter| time::timestamp(&job.at)),
        column(t("队列", "Queue"), "mono", |job| job.queue.clone().into_any()),
        column(t("尝试次数", "Attempts"), "num", |job| job.attempts.into_any()),
        column(t("错误", "Error"), "wide", |job| {
            let held = job.held.then(|| badge(Tone::Bad, t("已挂起", "Held")));
            view! { <span class="stack">{held}{job.error.clone()}</span> }.into_any()
        }),
        column(t("内容", "Payload"), "wide", |job| {
            let is_empty = job.payload.as_object().is_none_or(serde_json::Map::is_empty);
            if is_empty { nothing() } else { json(&job.payload) }
        }),
        column_with("", "", move |job: &DeadLetter| {
            let (retry_id, delete_id) = (job.id.clone(), job.id.clone());
            let retry = button("again", t("重试", "Retry"), move |mutation| {
                mutation.run(run_dead_letter(&retry_id).send(), move |()| list.reload());
            });
            let message =
                t("该任务将被删除，不再重试。", "The job is deleted and will not be retried.");
            let delete = confirm(t("删除", "Delete"), message, move |mutation, open| {
                mutation.run(delete_dead_letter(&delete_id).send(), move |()| {
                    open.set(false);
                    list.reload();
                });
            });
            view! { <span class="stack">{retry}{delete}</span> }.into_any()
        }),
    ]
}

fn schedules() -> AnyView {
    let list = load(|| list_job_schedules().param("limit", "50").param("cursor", &cursor()));
    let columns = || {
        vec![
            column(t("下次", "Next"), "num", |schedule: &JobSchedule| {
                time::timestamp(&schedule.next_at)
            }),
            column(t("类型", "Type"), "", |schedule| match schedule.kind {
                ScheduledKind::Campaign => t("外呼任务", "Campaign").into_any(),
                ScheduledKind::CdrExport => t("话单导出", "Call record export").into_any(),
            }),
            column("cron", "mono", |schedule| schedule.cron.clone().into_any()),
            column(t("账号", "Account"), "mono", |schedule| id_chip(&schedule.account_sid)),
            column("ID", "mono", |schedule| id_chip(&schedule.id)),
        ]
    };
    let empty_view = || titled_empty_state(t("暂无定时任务", "No scheduled jobs"));
    listing(list, |page| (page.schedules, page.next_cursor), columns, None, empty_view)
}
