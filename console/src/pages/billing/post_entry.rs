//! The operator's top-ups and adjustments.
//!
//! The server posts each reference once. An entry stays in the tab's storage until the server has
//! answered, so a retry has the same reference even after a reload.

use leptos::prelude::*;

use super::account_name;
use crate::api::operations::{adjust_balance, top_up_balance};
use crate::api::types::{AccountBalance, BalanceStatus, NewLedgerEntry};
use crate::api::{Failure, parse, random_id};
use crate::components::{
    Callout, Dialog, Form, FormValues, Mutation, Tone, description_list, money_opt, text, toast,
    toast_warnings,
};
use crate::lang::t;
use crate::session;

/// The state of the two dialogs.
#[derive(Clone, Copy)]
pub struct Posting {
    balance: StoredValue<AccountBalance>,
    is_topping_up: RwSignal<bool>,
    is_adjusting: RwSignal<bool>,
}

impl Posting {
    pub fn new() -> Self {
        let (balance, is_topping_up, is_adjusting) = Default::default();
        Self { balance, is_topping_up, is_adjusting }
    }

    /// The buttons that open the dialogs, if the account can have its own balance.
    pub fn buttons(self, balance: &AccountBalance) -> AnyView {
        let dialogs =
            [(self.is_topping_up, t("充值", "Top up")), (self.is_adjusting, t("调账", "Adjust"))];
        let buttons = dialogs.map(|(open, label)| {
            let balance = balance.clone();
            let show = move |_| {
                self.balance.set_value(balance.clone());
                open.set(true);
            };
            view! { <button type="button" on:click=show>{label}</button> }
        });
        (!matches!(balance.status, BalanceStatus::Parent | BalanceStatus::Deleted))
            .then(|| view! { <span class="row-actions">{buttons}</span> })
            .into_any()
    }
}

#[component]
pub fn EntryDialogs(posting: Posting, #[prop(into)] on_posted: Callback<()>) -> impl IntoView {
    let Posting { balance, is_topping_up, is_adjusting } = posting;
    let dialog = move |open, title, is_top_up| {
        view! { <Dialog open title><EntryForm balance=balance.get_value() is_top_up open on_posted/></Dialog> }
    };
    (
        dialog(is_topping_up, t("充值", "Top up"), true),
        dialog(is_adjusting, t("调账", "Adjust the balance"), false),
    )
}

#[component]
fn EntryForm(
    balance: AccountBalance,
    is_top_up: bool,
    open: RwSignal<bool>,
    on_posted: Callback<()>,
) -> impl IntoView {
    let mutation = Mutation::new();
    let facts = description_list(vec![
        (t("账号", "Account"), account_name(&balance).to_owned().into_any()),
        (t("当前余额", "Current balance"), money_opt(balance.amount.as_deref())),
    ]);
    let unconfirmed = read_unconfirmed(&storage_key(&balance.account_sid, is_top_up));
    let is_retry = unconfirmed.is_some();
    let warning = move || {
        let text = t(
            "上次提交未收到结果，可能已经入账。保持单号不变再次提交，不会重复入账。",
            "The last attempt got no answer, and may have been posted. Submit it again with the same reference: it cannot be posted twice.",
        );
        (is_retry || mutation.failure().is_some_and(|failure| failure.is_transient()))
            .then(|| view! { <Callout tone=Tone::Warn>{text}</Callout> })
    };
    let entry = unconfirmed
        .unwrap_or_else(|| NewLedgerEntry { reference: random_id(), ..NewLedgerEntry::default() });
    let on_submit = move |values: FormValues| {
        let entry = NewLedgerEntry {
            amount: values.text("amount"),
            reference: values.text("reference"),
            note: values.optional("note"),
        };
        mutation.run(post(balance.account_sid.clone(), is_top_up, entry), move |is_repeat| {
            open.try_set(false);
            on_posted.try_run(());
            if is_repeat {
                let text = t(
                    "该单号此前已入账，本次未重复入账",
                    "This reference was already posted. Nothing was added.",
                );
                toast_warnings(&[text.to_owned()]);
            } else {
                toast(t("已入账", "Posted"));
            }
        });
    };
    let (submit, amount_hint) = if is_top_up {
        (
            t("确认充值", "Top up"),
            t(
                "入账后不能撤销，只能通过调账更正。",
                "A mistake can be corrected only by an adjustment.",
            ),
        )
    } else {
        (
            t("确认调账", "Adjust"),
            t(
                "正数增加余额，负数扣减余额，如 -12.50。",
                "A negative amount, such as -12.50, reduces the balance.",
            ),
        )
    };
    let fields = [
        text("amount", t("金额（元）", "Amount (yuan)"))
            .value(&entry.amount)
            .hint(amount_hint)
            .required(),
        text("reference", t("单号", "Reference")).value(&entry.reference).required().hint(t(
            "同一单号只入账一次。可改为付款流水号。",
            "Each reference is posted once. You can replace it with a payment number.",
        )),
        text("note", t("备注", "Note"))
            .value(&entry.note.unwrap_or_default())
            .hint(t("客户可见，最多 200 字。", "The customer can read it. Up to 200 characters.")),
    ];
    view! { <Form mutation submit on_submit>{facts}{warning}{fields.map(|field| field.view(Some(mutation)))}</Form> }
}

/// Returns whether the entry had been posted before.
async fn post(account: String, is_top_up: bool, entry: NewLedgerEntry) -> Result<bool, Failure> {
    let key = storage_key(&account, is_top_up);
    let earlier = read_unconfirmed(&key);
    write_unconfirmed(&key, Some(&entry));
    let operation = if is_top_up { top_up_balance } else { adjust_balance };
    let result = operation(&account, &entry).send_and_detect_replay().await;
    match &result {
        Ok(_) => write_unconfirmed(&key, None),
        Err(failure) if failure.is_transient() => {}
        // A refusal says nothing about an earlier attempt.
        Err(_) => write_unconfirmed(&key, earlier.as_ref()),
    }
    result
}

fn storage_key(account: &str, is_top_up: bool) -> String {
    format!("yunling.{}.{account}", if is_top_up { "top-up" } else { "adjustment" })
}

fn read_unconfirmed(key: &str) -> Option<NewLedgerEntry> {
    parse(&session::tab_storage()?.get_item(key).ok()??).ok()
}

fn write_unconfirmed(key: &str, entry: Option<&NewLedgerEntry>) {
    let Some(storage) = session::tab_storage() else { return };
    let _ = match entry.and_then(|entry| serde_json::to_string(entry).ok()) {
        Some(json) => storage.set_item(key, &json),
        None => storage.remove_item(key),
    };
}
