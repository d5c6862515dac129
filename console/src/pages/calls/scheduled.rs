//! Scheduled exports.

use leptos::prelude::*;

use super::{conditions, exports};
use crate::api::operations::{delete_cdr_export_schedule, list_cdr_export_schedules};
use crate::api::types::{CdrExportSchedule, CdrExportSchedules};
use crate::components::{
    ButtonLink, Column, Confirm, EmptyState, Listing, Load, Mutation, column, column_with, load,
};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::time;

#[component]
pub fn ScheduledExports() -> impl IntoView {
    let schedules = load(list_cdr_export_schedules);
    let advice = t(
        "在话单页设置筛选条件，点击“导出”，再选择“定期导出”。",
        "Set filters on the Call records page, then choose Export and Recurring.",
    );
    view! {
        <Listing data=schedules rows=|list: CdrExportSchedules| (list.schedules, None) columns=move || columns(schedules)>
            <EmptyState title=t("没有定期导出", "No scheduled exports") advice>
                <ButtonLink to="/calls" icon="list" label=t("话单", "Call records")/>
            </EmptyState>
        </Listing>
    }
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
                .map(|sid| view! { <small class="faint">{t("通知 ", "Notifies ")}{names::view(Kind::Application, &sid)}</small> });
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
            let on_confirm = move |mutation: Mutation, open: RwSignal<bool>| {
                mutation.run(delete_cdr_export_schedule(&id).send(), move |()| {
                    open.set(false);
                    schedules.reload();
                });
            };
            view! { <Confirm label=t("删除", "Delete") message on_confirm/> }.into_any()
        }),
    ]
}
