//! Billing: an account's balance, ledger, statements and rates, and the operator's views of them.

mod balances;
mod ledger;
mod notice;
mod post_entry;
pub mod rates;
mod revenue;
mod statement;

pub use balances::BalancesPage;
use leptos::prelude::*;
pub use notice::FundsNotice;
pub use revenue::RevenuePage;
use yunling_console_pure::money::yuan;

use self::post_entry::{EntryDialogs, Posting};
use crate::api::operations::get_balance;
use crate::api::types::{AccountBalance, BalanceStatus};
use crate::components::{
    ButtonLink, Callout, EmptyState, Load, PageHeader, StatCard, Tabs, Tone, badge, load, money,
};
use crate::lang::t;
use crate::router::encode_component;
use crate::session;
use crate::shell::Features;

type AccountSid = StoredValue<String>;

/// The current account's billing. It shares its balance with the notice above the page.
#[component]
pub fn BillingPage() -> impl IntoView {
    let (account, balance) = (StoredValue::new(session::account()?), Features::current().balance?);
    let title = Signal::stored(t("费用中心", "Billing").to_owned());
    Some(view! { <Billing account balance title/> })
}

/// Any account's billing, for the operator.
#[component]
pub fn BalancePage(id: String) -> impl IntoView {
    let account = StoredValue::new(id);
    let balance = load(move || get_balance().in_account(&account.get_value())).poll(15);
    let title = Memo::new(move |_| {
        balance.get().as_ref().map_or(t("账号余额", "Balance"), account_name).to_owned()
    });
    view! { <Billing account balance title=title.into()/> }
}

#[component]
fn Billing(
    account: AccountSid,
    balance: Load<AccountBalance>,
    title: Signal<String>,
) -> impl IntoView {
    let posting = Posting::new();
    // The tabs reload when this changes.
    let amount = Memo::new(move |_| balance.get()?.amount);
    let has_records =
        Memo::new(move |_| amount.read().is_some() || balance.get().is_some_and(|own| own.enabled));
    let actions = move || {
        let current = balance.get().filter(|_| session::is_operator())?;
        Some(view! { {settings_link(&current)}{posting.buttons(&current)} })
    };
    let show = move |tab: &str| match tab {
        "statement" => view! { <statement::Statement account amount/> }.into_any(),
        "rates" => view! { <rates::AccountRates account/> }.into_any(),
        _ => view! { <ledger::Ledger account amount/> }.into_any(),
    };
    let tabs = || {
        vec![
            ("ledger", t("流水", "Ledger")),
            ("statement", t("月账单", "Statements")),
            ("rates", t("费率", "Rates")),
        ]
    };
    view! {
        {move || view! { <PageHeader title=title.get()>{actions}</PageHeader> }}
        {balance.show(summary)}
        {move || has_records.get().then(|| view! { <Tabs tabs=tabs() show/> })}
        <EntryDialogs posting on_posted=move || balance.reload()/>
    }
}

fn summary(balance: AccountBalance) -> AnyView {
    let is_shared = balance.status == BalanceStatus::Parent;
    let shared = is_shared.then(|| {
        let text = t(
            "本账号的通话费用从上级账号的余额中扣除。",
            "This account's calls are paid from its parent account's balance.",
        );
        view! { <Callout tone=Tone::Neutral>{text}</Callout> }
    });
    if balance.amount.is_none() {
        if is_shared {
            return shared.into_any();
        }
        let advice = t("本账号的通话不扣费。", "This account's calls are not charged.");
        return view! { <EmptyState title=t("未开启计费", "Billing is off") advice/> }.into_any();
    }
    let text = |amount: Option<String>| amount.as_deref().map_or_else(|| "—".to_owned(), yuan);
    let limit = |limit: Option<String>| match limit {
        Some(limit) => format!("{}{}", t("上限 ", "Limit "), yuan(&limit)),
        None => t("不限额", "No limit").to_owned(),
    };
    let threshold = balance.low_balance.map(|low| (t("预警值 ", "Alert at "), money(&low)));
    view! {
        {shared}
        <div class="figures amounts summary">
            <StatCard name=t("余额", "Balance") value=text(balance.amount)>
                <span class="stack">{status_badge(balance.status)}<span>{threshold}</span></span>
            </StatCard>
            <StatCard name=t("可用金额", "Available") value=text(balance.available)>
                <span class="stack">
                    <span>{t("授信额度 ", "Credit limit ")}{text(balance.credit_limit)}</span>
                    <span>{t("冻结金额 ", "Reserved ")}{text(balance.reserved)}</span>
                </span>
            </StatCard>
            <StatCard name=t("今日消费", "Spent today") value=text(balance.spent_today)>{limit(balance.daily_limit)}</StatCard>
            <StatCard name=t("本月消费", "Spent this month") value=text(balance.spent_this_month)>{limit(balance.monthly_limit)}</StatCard>
        </div>
    }
    .into_any()
}

fn account_name(balance: &AccountBalance) -> &str {
    if balance.account_name.is_empty() { &balance.account_sid } else { &balance.account_name }
}

fn settings_link(balance: &AccountBalance) -> AnyView {
    let to = format!("/accounts/{}", encode_component(&balance.account_sid));
    view! { <ButtonLink to icon="settings" label=t("计费设置", "Billing settings")/> }.into_any()
}

fn describe(status: BalanceStatus) -> (Tone, &'static str) {
    match status {
        BalanceStatus::Off => (Tone::Neutral, t("未开启计费", "Billing off")),
        BalanceStatus::Parent => (Tone::Neutral, t("上级账号支付", "Parent pays")),
        BalanceStatus::Ok => (Tone::Good, t("正常", "OK")),
        BalanceStatus::Low => (Tone::Warn, t("余额偏低", "Low")),
        BalanceStatus::Exhausted => (Tone::Bad, t("余额不足", "Out of funds")),
        BalanceStatus::DailyLimit => (Tone::Bad, t("已达每日上限", "Daily limit reached")),
        BalanceStatus::MonthlyLimit => (Tone::Bad, t("已达每月上限", "Monthly limit reached")),
        BalanceStatus::Deleted => (Tone::Neutral, t("账号已删除", "Account deleted")),
    }
}

fn status_badge(status: BalanceStatus) -> AnyView {
    let (tone, label) = describe(status);
    badge(tone, label)
}
