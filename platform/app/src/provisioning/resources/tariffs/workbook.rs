//! A tariff as a workbook that the import reads back unchanged.

use yunling_domain::Lang;
use yunling_domain::billing::Direction;
use yunling_domain::error_code::INTERNAL;

use super::cells::may_lack_zero;
use super::query::parse_tariff;
use crate::auth::Operator;
use crate::config::documents::{RateDoc, ResourceKind};
use crate::provisioning::resources::{ResourceReader, get};
use crate::requests::xlsx::{Cell, Spreadsheet, XlsxDocument};
use crate::{App, AppError, background};

/// The hints are in the headers, because an example row would be imported.
const HEADERS: [(&str, &str); 7] = [
    ("号码前缀（* 表示全部）", "Prefix (* for all)"),
    ("方向（呼出或呼入）", "Direction (outbound or inbound)"),
    ("单价（元/分钟）", "Price (yuan per minute)"),
    ("接通费（元）", "Connection fee (yuan)"),
    ("首段时长（秒）", "First block (seconds)"),
    ("计费步长（秒）", "Increment (seconds)"),
    ("生效日期（可留空）", "Effective from (optional)"),
];

pub fn template(app: &App, lang: Lang) -> XlsxDocument {
    let book = start(app, lang);
    let name = book.t("费率导入模板", "rate-import-template");
    book.finish(name)
}

/// Returns a tariff's rates, in their stored order.
///
/// # Errors
/// `NOT_FOUND`.
pub async fn download(
    app: &App,
    operator: &Operator,
    name: &str,
    lang: Lang,
) -> Result<XlsxDocument, AppError> {
    let view = get(app, &ResourceReader::from(operator), ResourceKind::Tariff, name).await?;
    let app = app.clone();
    let write = move || {
        let (tariff, mut book) = (parse_tariff(view.document.into())?, start(&app, lang));
        for rate in &tariff.rates {
            push_rate(&mut book, rate);
        }
        let title = tariff.title.map_or(view.key, |title| title.to_string());
        let name = format!("{}-{title}", book.t("资费", "tariff"));
        Ok(book.finish(&name))
    };
    background::run(write).await.map_err(|_| AppError::new(INTERNAL))?
}

fn start(app: &App, lang: Lang) -> Spreadsheet {
    let mut book = Spreadsheet::new(lang, app.settings().zone.0);
    book.sheet(("费率", "Rates"), &HEADERS);
    book
}

fn push_rate(book: &mut Spreadsheet, doc: &RateDoc) {
    let (key, rate) = (doc.key(), doc.rate());
    let mut prefix = key.prefix.to_string();
    if may_lack_zero(&prefix) {
        prefix.push('*');
    }
    let direction = match key.direction {
        Direction::Outbound => book.t("呼出", "Outbound"),
        Direction::Inbound => book.t("呼入", "Inbound"),
    };
    book.row([
        Cell::from(prefix),
        direction.into(),
        rate.price.into(),
        rate.connection_fee.into(),
        rate.first_block_s.into(),
        rate.increment_s.into(),
        key.effective_from.into(),
    ]);
}
