//! An account's monthly statement.

use leptos::prelude::*;
use yunling_console_pure::money::is_zero;

use super::AccountSid;
use crate::api::operations::{download_statement, get_statement};
use crate::api::types::{MonthlyStatement, StatementAccount, StatementDay};
use crate::components::{Filters, Section, column, description_list, load, money, table};
use crate::lang::t;
use crate::pages::account::usage::month_filter;
use crate::pages::reports::XlsxButton;

/// How many months the filter offers.
const MONTHS: u32 = 36;

#[component]
pub fn Statement(account: AccountSid, amount: Memo<Option<String>>) -> impl IntoView {
    let statement =
        load(move || get_statement().in_account(&account.get_value()).router_params(&["month"]));
    Effect::watch(move || amount.get(), move |_, _, _| statement.reload(), false);
    // A redraw for each new charge would interrupt a download.
    let parts = Memo::new(move |_| statement.get().map_or(0, |statement| statement.parts));
    let download = move |part: u64| {
        let request = move || {
            let request = download_statement().in_account(&account.get_value());
            request.router_params(&["month"]).param("part", &part.to_string())
        };
        let name = (parts.get() > 1)
            .then(|| format!("{}{part}/{}{}", t("第 ", "Part "), parts.get(), t(" 部分", "")));
        view! { <span class="stack">{name}<XlsxButton request label=t("下载账单", "Download statement")/></span> }
    };
    view! {
        <div class="spaced report-tools">
            <Filters fields=vec![month_filter(MONTHS)]/>
            {move || (1..=parts.get()).map(download).collect_view()}
        </div>
        {statement.show(move |statement| render(statement, &account.read_value()))}
    }
}

fn render(statement: MonthlyStatement, account: &str) -> AnyView {
    let has_balance = statement.opening_balance.is_some();
    let amounts = [
        (t("期初余额", "Opening balance"), statement.opening_balance),
        (t("充值", "Top-ups"), has_balance.then_some(statement.top_ups)),
        (t("调账", "Adjustments"), has_balance.then_some(statement.adjustments)),
        (t("通话费用", "Charges"), Some(statement.charges)),
        (
            t("其中上级账号支付", "Paid by the parent"),
            Some(statement.paid_by_parent).filter(|paid| !is_zero(paid)),
        ),
        (t("期末余额", "Closing balance"), statement.closing_balance),
    ];
    let facts = amounts.into_iter().filter_map(|(name, amount)| Some((name, money(&amount?))));
    let legs = t("计费呼叫数", "Charged legs");
    let facts = facts.chain([(legs, statement.legs.into_any())]).collect();
    let accounts = statement.accounts.iter().any(|row| row.account != account).then(|| {
        let columns = [
            column(t("账号", "Account"), "brief", |row: &StatementAccount| {
                row.name
                    .as_ref()
                    .filter(|name| !name.is_empty())
                    .unwrap_or(&row.account)
                    .clone()
                    .into_any()
            }),
            column(legs, "num", |row| row.legs.into_any()),
            column(t("通话费用", "Charges"), "num", |row| money(&row.charges)),
        ];
        let rows = table(&statement.accounts, &columns, None);
        view! { <Section title=t("按账号", "By account")>{rows}</Section> }
    });
    let mut days = statement.days;
    days.retain(|day| day.legs > 0 || !is_zero(&day.top_ups) || !is_zero(&day.adjustments));
    days.reverse();
    let days = (!days.is_empty()).then(|| {
        let columns = [
            column(t("日期", "Date"), "num", |day: &StatementDay| day.date.clone().into_any()),
            column(legs, "num", |day| day.legs.into_any()),
            column(t("通话费用", "Charges"), "num", |day| money(&day.charges)),
            column(t("充值", "Top-ups"), "num", |day| money(&day.top_ups)),
            column(t("调账", "Adjustments"), "num", |day| money(&day.adjustments)),
        ];
        let rows = table(&days, if has_balance { &columns } else { &columns[..3] }, None);
        view! { <Section title=t("按日", "By day")>{rows}</Section> }
    });
    view! { <div class="panel summary">{description_list(facts)}</div>{accounts}{days} }.into_any()
}
