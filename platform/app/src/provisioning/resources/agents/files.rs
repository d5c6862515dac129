//! The import's template, and the workbook of generated passwords.

use yunling_domain::{AccountId, Lang};

use super::AgentPassword;
use crate::App;
use crate::requests::xlsx::{Cell, Spreadsheet, XlsxDocument};
use crate::secrets::PlainSecret;

/// Returns the template. Its hints are in the headers, because an example row would be imported.
pub fn template(app: &App, lang: Lang) -> XlsxDocument {
    let mut book = Spreadsheet::new(lang, app.settings().zone.0);
    let headers = [
        ("坐席工号（必填）", "Agent number (required)"),
        ("姓名", "Name"),
        ("队列（如：销售、售后）", "Queues (Sales, Support)"),
        ("技能（如：英语:8、粤语）", "Skills (English:8, Billing)"),
        ("接听方式（网页电话、SIP 话机或普通电话）", "Phone type (WebPhone, SIP or PSTN)"),
        ("电话号码（普通电话必填）", "Phone number (for PSTN)"),
        ("关联用户（邮箱，留空则用工号登录）", "Linked user (email, optional)"),
    ];
    book.sheet(("坐席", "Agents"), &headers);
    let name = book.t("坐席导入模板", "agent-import-template");
    book.finish(name)
}

/// Returns a workbook with one row to hand to each agent.
pub fn password_file(
    app: &App,
    account: &AccountId,
    passwords: &[AgentPassword],
    lang: Lang,
) -> Vec<u8> {
    let mut book = Spreadsheet::new(lang, app.settings().zone.0);
    let mut headers = vec![
        ("坐席工号", "Agent number"),
        ("姓名", "Name"),
        ("初始密码", "Initial password"),
        ("登录地址", "Sign-in link"),
    ];
    if passwords.iter().any(|agent| agent.sip_password.is_some()) {
        headers.push(("SIP 话机密码", "SIP phone password"));
    }
    book.sheet(("初始密码", "Initial passwords"), &headers);
    let url = format!("{}/desk?company={account}", app.settings().public_url());
    for agent in passwords {
        let password = agent.password.as_ref().map(PlainSecret::expose);
        let cells = [
            Some(agent.number.as_str()),
            agent.name.as_deref(),
            password,
            password.and(Some(url.as_str())),
            agent.sip_password.as_ref().map(PlainSecret::expose),
        ];
        book.row(cells.into_iter().take(headers.len()).map(Cell::from));
    }
    book.finish("passwords").bytes
}
