//! The operator's revenue, cost and margin.

use leptos::prelude::*;
use yunling_console_pure::money::yuan;

use crate::api::operations::{download_revenue, get_revenue};
use crate::api::types::{RevenueReport, RevenueRow};
use crate::components::{
    Callout, EmptyState, Filters, PageHeader, Section, StatCard, Tone, badge, column, date, load,
    money, table,
};
use crate::lang::t;
use crate::pages::reports::{XlsxButton, percent};
use crate::time;

const PERIOD: &[&str] = &["firstDay", "lastDay"];

#[component]
pub fn RevenuePage() -> impl IntoView {
    let report = load(|| get_revenue().router_params(PERIOD));
    let fields = vec![
        date("firstDay", t("开始日期", "First day")),
        date("lastDay", t("结束日期", "Last day")),
    ];
    let subtitle = t(
        "收入按账号的资费计算，成本按线路的成本资费计算。",
        "Revenue follows each account's tariff, and cost follows each trunk's cost tariff.",
    );
    view! {
        <PageHeader title=t("收入与成本", "Revenue") subtitle>
            <XlsxButton request=|| download_revenue().router_params(PERIOD)/>
        </PageHeader>
        <Filters fields/>
        {report.show(render)}
    }
}

fn render(report: RevenueReport) -> AnyView {
    let RevenueReport { first_day, last_day, zone, total, accounts, trunks } = report;
    let period = format!("{first_day}{}{last_day} · {zone}", t(" 至 ", " to "));
    let period = view! { <p class="soft num summary">{period}</p> };
    if total.legs == 0 {
        let advice = t(
            "请选择其他日期，或先为账号和线路设置资费。",
            "Choose other days, or give accounts and trunks a tariff first.",
        );
        return view! { {period}<EmptyState title=t("该时段没有计费通话", "No rated calls in this period") advice/> }.into_any();
    }
    let warning = (total.uncosted_legs > 0).then(|| {
        let text = t(
            "部分呼叫的线路没有成本费率，毛利因此偏高，毛利率不含这些呼叫。涉及收入：",
            "Some legs had no cost rate, so the margin is overstated and the margin rate leaves them out. Their revenue: ",
        );
        view! { <Callout tone=Tone::Warn>{text}{money(&total.uncosted_revenue)}</Callout> }
    });
    view! {
        {period}{warning}
        <div class="figures amounts">
            <StatCard name=t("收入", "Revenue") value=yuan(&total.revenue)/>
            <StatCard name=t("成本", "Cost") value=yuan(&total.cost)/>
            <StatCard name=t("毛利", "Margin") value=yuan(&total.margin)/>
            <StatCard name=t("毛利率", "Margin rate") value=percent(total.margin_rate)/>
        </div>
        <Section title=t("按账号", "By account")>{totals(t("账号", "Account"), &accounts)}</Section>
        <Section title=t("按线路", "By trunk")>{totals(t("线路", "Trunk"), &trunks)}</Section>
    }
    .into_any()
}

fn totals(title: &'static str, rows: &[RevenueRow]) -> AnyView {
    let columns = [
        column(title, "brief", |row: &RevenueRow| {
            let name = row.name.as_ref().filter(|name| !name.is_empty()).unwrap_or(&row.id).clone();
            let mark =
                row.parent.as_ref().map(|_| badge(Tone::Neutral, t("子账号", "Sub-account")));
            view! { <span class="stack">{name}{mark}</span> }.into_any()
        }),
        column(t("呼叫数", "Legs"), "num", |row| row.totals.legs.into_any()),
        column(t("通话时长", "Talk time"), "num", |row| {
            time::format_duration(row.totals.talk_s as f64).into_any()
        }),
        column(t("收入", "Revenue"), "num", |row| money(&row.totals.revenue)),
        column(t("成本", "Cost"), "num", |row| money(&row.totals.cost)),
        column(t("毛利", "Margin"), "num", |row| money(&row.totals.margin)),
        column(t("毛利率", "Margin rate"), "num", |row| {
            percent(row.totals.margin_rate).into_any()
        }),
        column(t("无成本费率的呼叫", "Legs without a cost"), "num", |row| {
            row.totals.uncosted_legs.into_any()
        }),
    ];
    table(rows, &columns, None)
}
