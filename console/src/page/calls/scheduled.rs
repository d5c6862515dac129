//! Exports that come again and again by themselves.

use leptos::prelude::*;

use super::{conditions, exports};
use crate::api::operations::{delete_cdr_export_schedule, list_cdr_export_schedules};
use crate::api::types::{CdrExportSchedule, CdrExportSchedules};
use crate::lang::t;
use crate::part::{Column, Load, column, column_with, confirm, empty, link, listing, load};
use crate::time;

pub fn view() -> AnyView {
    let schedules = load(list_cdr_export_schedules);
    let none = || {
        empty(
            t("没有定期导出", "No scheduled exports"),
            t(
                "在话单页设置筛选条件，点击“导出”，再选择“定期导出”。",
                "Set filters on the Call records page, then choose Export and Recurring.",
            ),
            link("/calls", "list", t("话单", "Call records")),
        )
    };
    listing(schedules, |found| (found.schedules, None), move || columns(schedules), None, none)
}

fn columns(schedules: Load<CdrExportSchedules>) -> Vec<Column<CdrExportSchedule>> {
    vec![
        column(
            t("执行周期（cron）", "Schedule (cron)"),
            "mono",
            |one: &CdrExportSchedule| {
                let zone = one.zone.clone();
                view! { <span class="two">{one.cron.clone()}<small class="faint">{zone}</small></span> }
                .into_any()
            },
        ),
        column(t("筛选条件", "Filters"), "wide", |one| {
            conditions::told(&one.conditions).into_any()
        }),
        column(t("格式", "Format"), "", |one| {
            let told = one.notify_application.clone();
            let told = told
                .map(|sid| view! { <small class="faint">{t("通知 ", "Notifies ")}{sid}</small> });
            view! { <span class="two">{exports::format(one.format)}{told}</span> }.into_any()
        }),
        column(t("下次", "Next"), "num", |one| time::when(&one.next_at)),
        column_with("", "", move |one: &CdrExportSchedule| {
            let id = one.id.clone();
            let what = t(
                "将停止该定期导出，已导出的文件会保留。",
                "This stops the scheduled export. Existing files are kept.",
            );
            confirm(t("删除", "Delete"), what, move |work, open| {
                work.run(delete_cdr_export_schedule(&id).send(), move |()| {
                    open.set(false);
                    schedules.again();
                });
            })
        }),
    ]
}
