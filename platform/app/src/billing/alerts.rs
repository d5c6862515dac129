//! The callback and email that report a low balance, once each time it falls to its threshold.

use serde_json::json;
use yunling_domain::billing::{Balance, Money};
use yunling_domain::{AccountId, Micros};
use yunling_store::deliveries::{self, NewDelivery, UrlSource};
use yunling_store::{DatabaseTransaction, StoreError};

use super::balance::{own_billing, reached_threshold};
use crate::accounts::users::alert_recipients;
use crate::{App, mail};

const CALLBACK_KIND: &str = "balance.low";

/// An alert whose callbacks are in the outbox.
#[derive(Debug, Clone)]
pub(crate) struct LowBalance {
    payer: AccountId,
    balance: Balance,
    credit: Money,
    threshold: Money,
}

/// Allows another alert if the balance is no longer low.
pub(super) fn rearm(app: &App, payer: &AccountId, balance: &mut Balance) {
    let config = app.config();
    let billing = config.account(payer).and_then(|account| own_billing(account));
    balance.is_alerted &= billing.and_then(|billing| reached_threshold(billing, balance)).is_some();
}

/// Queues the callbacks if the balance has become low, and otherwise runs no statement. The caller
/// must save `balance`, and call [`LowBalance::notify`] after the commit.
pub(super) async fn queue_if_low(
    tx: &DatabaseTransaction,
    app: &App,
    payer: &AccountId,
    balance: &mut Balance,
    now: Micros,
) -> Result<Option<LowBalance>, StoreError> {
    let config = app.config();
    let Some(account) = config.account(payer) else { return Ok(None) };
    let Some(billing) = own_billing(account) else { return Ok(None) };
    let threshold = reached_threshold(billing, balance);
    let was_alerted = std::mem::replace(&mut balance.is_alerted, threshold.is_some());
    let Some(threshold) = threshold.filter(|_| !was_alerted) else { return Ok(None) };
    let credit = billing.limits.credit;
    for application in account.applications.values() {
        let Some(url) = &application.balance_url else { continue };
        let body = json!({
            "type": CALLBACK_KIND,
            "accountSid": payer,
            "appSid": application.id,
            "balance": balance.amount.to_string(),
            "creditLimit": credit.to_string(),
            "lowBalance": threshold.to_string(),
            "at": now.rfc3339(chrono_tz::UTC),
        });
        let mut id = [0; 16];
        app.random().fill(&mut id);
        let callback = NewDelivery {
            id: format!("msg_{}", hex::encode(id)),
            application: application.id.clone(),
            conversation_id: None,
            seq: 0,
            kind: CALLBACK_KIND.to_owned(),
            url: url.to_string(),
            url_source: Some(UrlSource::Balance),
            body: body.to_string(),
            created_at: now,
        };
        deliveries::insert(tx, payer, &callback).await?;
    }
    Ok(Some(LowBalance { payer: payer.clone(), balance: *balance, credit, threshold }))
}

impl LowBalance {
    /// Wakes the deliverer and queues the emails. A repeat sends nothing more.
    pub(crate) fn notify(&self, app: &App) {
        app.wake().deliveries();
        let (Self { payer, balance, credit, threshold }, config) = (self, app.config());
        let Some(account) = config.account(payer) else { return };
        let (name, amount, console) = (&account.name, balance.amount, app.settings().public_url());
        let subject = format!("云铃余额预警 Yunling low balance: {name}");
        let text = format!(
            "账号“{name}”的余额为 {amount} 元，授信额度为 {credit} 元，两者之和已不高于预警值 {threshold} 元。\n\
             额度用尽后，新的呼叫将被拒绝，批量任务和外呼任务将暂停。请联系服务商充值。\n\n\
             The account {name} has a balance of {amount} yuan and a credit limit of {credit} yuan, \
             whose sum is at or below its alert threshold of {threshold} yuan.\n\
             When the funds run out, new calls are refused, and batches and campaigns pause. \
             Ask your provider for a top-up.\n\n\
             {console}/billing\n"
        );
        let topic = format!("{payer}/{CALLBACK_KIND}/{}", balance.last_entry_at.0);
        mail::alerts::raise(app, topic, alert_recipients(&config, account), &subject, &text);
    }
}
