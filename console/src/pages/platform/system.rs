//! The platform's status: nodes, database and disk.

use leptos::prelude::*;

use crate::api::operations::{get_system, remove_operator_second_factor};
use crate::api::types::{NodeStatus, SystemStatus};
use crate::components::{
    Dialog, Form, FormValues, Mutation, PageHeader, Section, Tone, badge, column, description_list,
    icon, load, table, text, toast,
};
use crate::lang::t;
use crate::time;

/// The share of the disk above which it needs attention.
pub(super) const HIGH_DISK_USE: f64 = 0.85;

#[component]
pub fn SystemPage() -> impl IntoView {
    let system = load(get_system).poll(5);
    let open = RwSignal::new(false);
    let title = t("重置运营人员的两步验证", "Reset operator 2FA");
    view! {
        <PageHeader title=t("系统", "System") subtitle=t("节点、数据库和磁盘。", "Nodes, database and disk.")>
            <button type="button" on:click=move |_| open.set(true)>{icon("key")}{title}</button>
        </PageHeader>
        <Dialog open title><ResetSecondFactor open/></Dialog>
        {system.show(render)}
    }
}

/// Takes an email address, because operators belong to no account and appear in no user list.
#[component]
fn ResetSecondFactor(open: RwSignal<bool>) -> impl IntoView {
    let mutation = Mutation::new();
    let hint = t(
        "重新启用两步验证前，该用户仅凭密码即可登录。请先核实其身份。",
        "The operator can then sign in with only a password until 2FA is set up again. Verify their identity first.",
    );
    let email = text("email", t("运营人员邮箱", "Operator's email")).hint(hint).required();
    let on_submit = move |values: FormValues| {
        mutation.run(remove_operator_second_factor(&values.text("email")).send(), move |()| {
            open.set(false);
            toast(t("两步验证已关闭", "Two-factor authentication disabled"));
        });
    };
    view! { <Form mutation submit=t("关闭两步验证", "Disable 2FA") on_submit>{email.view(Some(mutation))}</Form> }
}

pub(super) fn format_bytes(bytes: u64) -> String {
    match bytes as f64 / 1e6 {
        mb if mb < 1e3 => format!("{mb:.1} MB"),
        mb => format!("{:.1} GB", mb / 1e3),
    }
}

fn role_label(role: &str) -> &str {
    match role {
        "api" => t("接口和控制台", "API and console"),
        "calls" => t("通话", "Calls"),
        "workers" => t("后台任务", "Jobs"),
        other => other,
    }
}

fn render(system: SystemStatus) -> AnyView {
    let disk = system.disk.map(|disk| {
        let used = disk.total.saturating_sub(disk.free);
        view! { <span class="progress-row"><meter aria-label=t("磁盘用量", "Disk usage") min="0" max=disk.total as f64 high=disk.total as f64 * HIGH_DISK_USE optimum="0" value=used as f64></meter>{format_bytes(disk.free)}{t(" 可用", " free")}</span> }.into_any()
    });
    let kind = if system.database.kind == "sqlite" { "SQLite" } else { "PostgreSQL" };
    let database = format!("{kind} · {}", format_bytes(system.database.bytes));
    let entries = vec![
        (t("版本", "Version"), system.version.into_any()),
        (
            t("正在通话", "Live calls"),
            view! { <span class="num">{system.calls_now}</span> }.into_any(),
        ),
        (t("数据库", "Database"), database.into_any()),
        (t("磁盘", "Disk"), disk.unwrap_or_else(|| "—".into_any())),
        (t("配置版本", "Configuration version"), system.config.version.into_any()),
    ];
    let columns = vec![
        column(t("节点", "Node"), "mono", |node: &NodeStatus| node.node.clone().into_any()),
        column(t("状态", "Status"), "", |node| {
            if node.is_alive {
                badge(Tone::Good, t("正常", "Online"))
            } else {
                badge(Tone::Bad, t("无响应", "Unresponsive"))
            }
        }),
        column(t("角色", "Roles"), "", |node| {
            node.roles
                .iter()
                .map(|role| role_label(role))
                .collect::<Vec<_>>()
                .join(t("、", ", "))
                .into_any()
        }),
        column(t("版本", "Version"), "", |node| node.version.clone().into_any()),
        column(t("启动时间", "Started"), "num", |node| {
            time::timestamp_opt(node.started_at.as_ref())
        }),
        column(t("失联时间", "Lost at"), "num", |node| {
            time::timestamp_opt((!node.is_alive).then_some(&node.lease_until))
        }),
    ];
    let nodes = table(&system.nodes, &columns, None);
    view! {
        <div class="panel">{description_list(entries)}</div>
        <Section title=t("节点", "Nodes")>{nodes}</Section>
    }
    .into_any()
}
