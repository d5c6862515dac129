//! Scheduled exports.

use leptos::prelude::*;

use super::{conditions, exports};
use crate::api::operations::{delete_cdr_export_schedule, list_cdr_export_schedules};
use crate::api::types::{CdrExportSchedule, CdrExportSchedules};
use crate::components::{
    Column, Load, column, column_with, confirm, empty_state, link, listing, load,
};
use crate::lang::t;
use crate::time;

pub fn view() -> AnyView {
    let schedules = load(list_cdr_export_schedules);
    let empty_view = || {
        empty_state(
            t("没有定期导出", "No scheduled exports"),
            t(
                "在话单页设置筛选条件，点击“导出”，再选择“定期导出”。",
                "Set filters on the Call records page, then choose Export and Recurring.",
            ),
            link("/calls", "list", t("话单", "Call records")),
        )
    };
    listing(schedules, |list| (list.schedules, None), move || columns(schedules), None, empty_view)
}

fn columns(schedules: Load<CdrExportSchedules>) -> Vec<Column<CdrExportSchedule>> {
    vec![
        column(
            t("执行周期（cron）", "Schedule (cron)"),
            "mono",
            |schedule: &CdrExportSchedule| {
                let zone = schedule.zone.clone();
                view! { <span class="two-lines">{schedule.cron.clone()}<small class="faint">{zone}</small></span> }
                .into_any()
            },
        ),
        column(t("筛选条件", "Filters"), "wide", |schedule| {
            conditions::describe(&schedule.conditions).into_any()
        }),
        column(t("格式", "Format"), "", |schedule| {
            let notified = schedule.notify_application.clone();
            let notified = notified
                .map(|sid| view! { <small class="faint">{t("通知 ", "Notifies ")}{sid}</small> });
            view! { <span class="two-lines">{exports::format_label(schedule.format)}{notified}</span> }
                .into_any()
        }),
        column(t("下次", "Next"), "num", |schedule| time::timestamp(&schedule.next_at)),
        column_with("", "", move |schedule: &CdrExportSchedule| {
            let id = schedule.id.clone();
            let message = t(
                "将停止该定期导出，已导出的文件会保留。",
                "This stops the scheduled export. Existing files are kept.",
            );
            confirm(t("删除", "Delete"), message, move |mutation, open| {
                mutation.run(delete_cdr_export_schedule(&id).send(), move |()| {
                    open.set(false);
                    schedules.reload();
                });
            })
        }),
    ]
}
