//! The platform's status: nodes, database and disk.

use leptos::prelude::*;

use crate::api::operations::{get_system, remove_operator_second_factor};
use crate::api::types::{NodeStatus, SystemStatus};
use crate::components::{
    FormValues, Mutation, Tone, badge, column, description_list, dialog, form, icon, load,
    page_header, section, table, text, toast,
};
use crate::lang::t;
use crate::time;

pub fn page() -> AnyView {
    let system = load(get_system).poll(5);
    let open = RwSignal::new(false);
    let title = t("重置运营人员的两步验证", "Reset operator 2FA");
    let actions = view! {
        <button type="button" on:click=move |_| open.set(true)>{icon("key")}{title}</button>
        {dialog(open, title, move || reset_2fa_form(open))}
    };
    view! {
        {page_header(t("系统", "System"), t("节点、数据库和磁盘。", "Nodes, database and disk."), actions.into_any())}
        {system.show(render)}
    }
    .into_any()
}

/// Takes an email address, because operators belong to no account and appear in no user list.
fn reset_2fa_form(open: RwSignal<bool>) -> AnyView {
    let mutation = Mutation::new();
    let hint = t(
        "重新启用两步验证前，该用户仅凭密码即可登录。请先核实其身份。",
        "The operator can then sign in with only a password until 2FA is set up again. Verify their identity first.",
    );
    let email = text("email", t("运营人员邮箱", "Operator's email")).hint(hint).required();
    form(
        mutation,
        email.view(Some(mutation)),
        t("关闭两步验证", "Disable 2FA"),
        move |values: FormValues| {
            mutation.run(remove_operator_second_factor(&values.text("email")).send(), move |()| {
                open.set(false);
                toast(t("两步验证已关闭", "Two-factor authentication disabled"));
            });
        },
    )
}

fn render(system: SystemStatus) -> AnyView {
    let gb = |bytes: u64| format!("{:.1} GB", bytes as f64 / 1e9);
    let disk = system.disk.map(|disk| {
        let used = disk.total.saturating_sub(disk.free);
        view! { <span class="progress-row"><meter min="0" max=disk.total as f64 high=disk.total as f64 * 0.85 optimum="0" value=used as f64></meter>{gb(disk.free)}{t(" 可用", " free")}</span> }.into_any()
    });
    let database = format!("{} · {}", system.database.kind, gb(system.database.bytes));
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
        column(t("角色", "Roles"), "", |node| node.roles.join(t("、", ", ")).into_any()),
        column(t("版本", "Version"), "", |node| node.version.clone().into_any()),
        column(t("启动时间", "Started"), "num", |node| {
            time::timestamp_opt(node.started_at.as_ref())
        }),
        column(t("租约到期时间", "Lease expires"), "num", |node| {
            time::timestamp(&node.lease_until)
        }),
    ];
    view! {
        <div class="panel">{description_list(entries)}</div>
        {section(t("节点", "Nodes"), table(&system.nodes, &columns, None))}
    }
    .into_any()
}
