//! Checks the mail server's connection, TLS and login, without sending an email.

use std::time::Duration;

use yunling_app::config::settings::Settings;
use yunling_app::ports::MailError;

use super::Bilingual;
use super::report::{Report, bilingual};
use crate::adapters::smtp::Smtp;

/// Shorter than for an email, because a person is waiting for the report.
const TIMEOUT: Duration = Duration::from_secs(10);

pub(super) async fn check(settings: &Settings, report: &mut Report) {
    let Some(mail) = &settings.mail else { return };
    let smtp = match Smtp::new(mail, settings) {
        Ok(smtp) => smtp,
        Err(problem) => {
            report.fail(
                "mail",
                bilingual!("{problem:#}", "{problem:#}"),
                bilingual!(
                    "按此修正 mail 设置；变量须在 doctor 的环境中同样存在",
                    "fix the mail settings; doctor needs the environment variable too"
                ),
            );
            return;
        }
    };
    let result = tokio::time::timeout(TIMEOUT, smtp.check_connection()).await;
    let sender = mail.from.email.as_str();
    match result {
        Ok(Ok(())) => report.ok(
            "mail",
            bilingual!(
                "邮件服务器可用，发件人 {sender}",
                "signed in to the mail server; the sender is {sender}"
            ),
        ),
        Ok(Err(MailError::Refused(reason))) => report.fail(
            "mail",
            bilingual!("邮件服务器拒绝：{reason}", "the mail server rejected the login: {reason}"),
            bilingual!(
                "检查 mail.server 的用户名和密码（@ 写作 %40），以及该端口是否支持 TLS 和登录",
                "check the username and password in mail.server (%40 for @), and that this port supports TLS and login"
            ),
        ),
        Ok(Err(MailError::Unavailable(reason))) => {
            report_unavailable(report, bilingual!("邮件服务器不可用：{reason}", "the mail server cannot be used: {reason}"));
        }
        Err(_) => report_unavailable(
            report,
            bilingual!(
                "邮件服务器在 {TIMEOUT:?} 内没有应答",
                "the mail server did not respond within {TIMEOUT:?}"
            ),
        ),
    }
}

fn report_unavailable(report: &mut Report, finding: Bilingual) {
    let advice = bilingual!(
        "检查 mail.server 的地址、端口和证书，以及防火墙；smtps:// 通常为 465，smtp:// 为 587",
        "check the address, port and certificate of mail.server, and the firewalls; smtps:// is usually 465, smtp:// 587"
    );
    report.fail("mail", finding, advice);
}
