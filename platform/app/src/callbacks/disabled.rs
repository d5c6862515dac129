//! Emails an account's administrators when a callback receiver is disabled.

use yunling_domain::AccountId;

use crate::App;
use crate::accounts::users::alert_recipients;
use crate::mail::alerts;

/// Why callbacks to a receiver were stopped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DisableCause {
    /// One of the receiver's URLs returned 410.
    Gone,
    /// Every attempt has failed for days.
    Dead,
}

/// Queues an email to the account's owners and administrators, if mail is configured.
pub fn mail_disabled(app: &App, account: &AccountId, url: &str, cause: DisableCause) {
    let config = app.config();
    let Some(account) = config.account(account) else { return };
    let recipients = alert_recipients(&config, account);
    // The rest of the URL may hold a secret.
    let receiver =
        url::Url::parse(url).map(|url| url.origin().ascii_serialization()).unwrap_or_default();
    let (reason_zh, reason_en) = match cause {
        DisableCause::Gone => ("该地址返回了 410", "the URL returned 410"),
        DisableCause::Dead => ("连续多日全部发送失败", "every attempt has failed for several days"),
    };
    let (name, console) = (&account.name, app.settings().public_url());
    let subject = format!("云铃回调已停用 Yunling callbacks disabled: {name}");
    let text = format!(
        "账号“{name}”在 {receiver} 上的回调地址已停用：{reason_zh}。\n\
         未送达的回调已保留。修复后请在控制台重发，任一回调成功即恢复。\n\n\
         A callback URL of the account {name} at {receiver} was disabled: {reason_en}.\n\
         Undelivered callbacks are kept. Fix the receiver, then resend them in the console. \
         The first success enables the URL again.\n\n\
         {console}/callbacks\n"
    );
    alerts::raise(app, format!("{} {receiver}", account.id), recipients, &subject, &text);
}
