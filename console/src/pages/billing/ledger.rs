//! An account's charges, top-ups and adjustments.

use leptos::prelude::*;

use super::AccountSid;
use crate::api::operations::list_ledger;
use crate::api::types::{LedgerEntry, LedgerEntryKind, LedgerPage};
use crate::components::{
    Column, EmptyState, Filters, Listing, choice, column, column_with, cursor, datetime, id_chip,
    load, money, money_opt, text,
};
use crate::lang::t;
use crate::pages::account::audit::actor;
use crate::router::{self, encode_component};
use crate::{session, time};

#[component]
pub fn Ledger(account: AccountSid, amount: Memo<Option<String>>) -> impl IntoView {
    let entries = load(move || {
        list_ledger()
            .in_account(&account.get_value())
            .param("limit", "50")
            .param("cursor", &cursor())
            .router_params(&["kind", "reference"])
            .router_time_params(&["since", "until"])
    });
    Effect::watch(move || amount.get(), move |_, _, _| entries.reload(), false);
    let mut kinds = vec![("", t("全部", "All"))];
    kinds.extend(LedgerEntryKind::ALL.iter().map(|&kind| (kind.as_str(), kind_label(kind))));
    let fields = vec![
        choice("kind", t("类型", "Type"), &kinds),
        datetime("since", t("开始时间", "Start time")),
        datetime("until", t("结束时间", "End time")),
        text("reference", t("单号或呼叫 ID", "Reference or call ID")),
    ];
    let advice = t(
        "通话结束后扣费，未接通不收费。",
        "A call is charged when it ends. Unanswered calls are free.",
    );
    view! {
        <Filters fields/>
        <Listing data=entries rows=|page: LedgerPage| (page.entries, page.next_cursor) columns=move || columns(account)>
            <EmptyState title=t("暂无流水", "No entries") advice/>
        </Listing>
    }
}

fn kind_label(kind: LedgerEntryKind) -> &'static str {
    match kind {
        LedgerEntryKind::Charge => t("通话扣费", "Call charge"),
        LedgerEntryKind::TopUp => t("充值", "Top-up"),
        LedgerEntryKind::Adjustment => t("调账", "Adjustment"),
    }
}

fn columns(account: AccountSid) -> Vec<Column<LedgerEntry>> {
    let mut columns = vec![
        column(t("时间", "Time"), "num", |entry: &LedgerEntry| time::timestamp(&entry.at)),
        column(t("类型", "Type"), "", |entry| kind_label(entry.kind).into_any()),
        column(t("金额", "Amount"), "num", |entry| money(&entry.amount)),
        column(t("余额", "Balance"), "num", |entry| money_opt(entry.balance.as_deref())),
        column(t("单号或呼叫 ID", "Reference or call ID"), "brief", reference),
        column_with(t("备注", "Note"), "brief", move |entry: &LedgerEntry| {
            if entry.account_sid == *account.read_value() {
                return entry.note.clone().into_any();
            }
            (t("子账号 ", "Sub-account "), id_chip(&entry.account_sid)).into_any()
        }),
    ];
    if session::is_operator() {
        columns.push(column(t("操作人", "Posted by"), "", |entry| {
            entry.who.as_ref().map(|who| actor(who, None)).into_any()
        }));
    }
    columns
}

fn reference(entry: &LedgerEntry) -> AnyView {
    if entry.kind != LedgerEntryKind::Charge {
        return view! { <code>{entry.reference.clone()}</code> }.into_any();
    }
    // A call's page opens only in the call's own account.
    let link = (session::account().as_ref() == Some(&entry.account_sid)).then(|| {
        let to = router::href(&format!("/conversations/{}", encode_component(&entry.reference)));
        view! { <a href=to>{t("查看通话", "View call")}</a> }
    });
    view! { <span class="stack">{id_chip(&entry.reference)}{link}</span> }.into_any()
}
