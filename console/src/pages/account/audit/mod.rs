//! The audit log and the API request log.

mod details;
mod labels;
mod requests;

use leptos::prelude::*;

use self::details::EntryDetails;
pub use self::labels::actor;
use self::labels::{ACTIONS, Labels, OBJECTS, PLATFORM_ONLY};
pub use self::requests::{RequestLogPage, request_details};
use crate::api::operations::{list_audit, list_system_audit};
use crate::api::types::{self, AuditEntry};
use crate::components::{
    Column, Dialog, EmptyState, Field, Filters, Listing, PageHeader, choice, choice_of, column,
    column_with, cursor, datetime, load, text,
};
use crate::lang::t;
use crate::names::{self, Kind};
use crate::{router, time};

/// The account's audit log.
#[component]
pub fn AuditPage() -> impl IntoView {
    view! { <AuditLog is_platform=false/> }
}

/// The audit log of the whole platform.
#[component]
pub fn PlatformAuditPage() -> impl IntoView {
    view! { <AuditLog is_platform=true/> }
}

#[component]
fn AuditLog(is_platform: bool) -> impl IntoView {
    let log = load(move || {
        let request = if is_platform { list_system_audit() } else { list_audit() };
        request
            .param("limit", "50")
            .param("cursor", &cursor())
            .param("who", labels::actor_search_text(&router::query_param("who")))
            .param("objectName", labels::search_text(&router::query_param("objectName")))
            .router_params(&["action", "object", "accountSid"])
            .router_time_params(&["since", "until"])
    });
    let fields = vec![
        text("who", t("操作人", "Actor"))
            .placeholder(t("姓名、邮箱或密钥名称", "Name, email or key")),
        prefix_filter("action", t("操作", "Action"), ACTIONS, is_platform),
        prefix_filter("object", t("对象类型", "Object type"), OBJECTS, is_platform),
        text("objectName", t("对象名称", "Object name")),
    ];
    let mut more = vec![
        datetime("since", t("开始时间", "Start time")),
        datetime("until", t("结束时间", "End time")),
    ];
    if is_platform {
        more.push(choice_of("accountSid", t("账号", "Account"), Kind::Account));
    }
    let title = if is_platform {
        t("平台审计", "Platform audit")
    } else {
        t("审计日志", "Audit log")
    };
    let (open, selected) = (RwSignal::new(false), RwSignal::new(None::<AuditEntry>));
    view! {
        <PageHeader title subtitle=t("操作和变更记录。", "A history of changes.")/>
        <Filters fields more/>
        <Listing data=log rows=|page: types::AuditPage| (page.entries, page.next_cursor)
            columns=move || columns(is_platform, open, selected)>
            <EmptyState title=t("没有符合条件的记录", "No matching entries")/>
        </Listing>
        <Dialog open title=t("操作详情", "Entry details") wide=true>
            {move || selected.get().map(|entry| view! { <EntryDetails entry/> })}
        </Dialog>
    }
}

fn prefix_filter(
    name: &'static str,
    label: &'static str,
    labels: Labels,
    is_platform: bool,
) -> Field {
    let current = router::query_param(name);
    let mut options = vec![("", t("全部", "All").to_owned())];
    for &(value, zh, en) in labels {
        if is_platform || !PLATFORM_ONLY.iter().any(|prefix| value.starts_with(prefix)) {
            options.push((value, t(zh, en).replace("{}", t("配置", "settings"))));
        }
    }
    // A link may have any prefix.
    if options.iter().all(|(value, _)| *value != current) {
        options.push((&current, current.clone()));
    }
    let options: Vec<_> = options.iter().map(|(value, label)| (*value, label.as_str())).collect();
    choice(name, label, &options)
}

fn columns(
    is_platform: bool,
    open: RwSignal<bool>,
    selected: RwSignal<Option<AuditEntry>>,
) -> Vec<Column<AuditEntry>> {
    let mut columns = vec![
        column(t("时间", "Time"), "num", |entry: &AuditEntry| time::timestamp(&entry.at)),
        column(t("操作人", "Actor"), "brief", |entry| {
            actor(&entry.who, entry.who_name.as_deref()).into_any()
        }),
        column_with(t("操作", "Action"), "", move |entry: &AuditEntry| {
            let (action, entry) = (labels::action(entry), entry.clone());
            let show = move |_| {
                selected.set(Some(entry.clone()));
                open.set(true);
            };
            view! { <button type="button" class="ghost row log-open" on:click=show>{action}</button> }.into_any()
        }),
        column(t("对象", "Object"), "brief", |entry| labels::object(entry).into_any()),
        column(t("详情", "Details"), "", |entry| {
            let entry = entry.clone();
            view! { <span class="clipped soft">{move || details::summary(&entry)}</span> }
                .into_any()
        }),
    ];
    if is_platform {
        let account = |entry: &AuditEntry| match &entry.account_sid {
            Some(sid) => names::view(Kind::Account, sid),
            None => t("平台", "Platform").into_any(),
        };
        columns.insert(1, column(t("账号", "Account"), "brief", account));
    }
    columns
}
