//! Imports and exports a caller list.

use std::collections::HashMap;

use yunling_domain::centre::caller_list::CallerList;
use yunling_domain::csv::do_not_call::ListKind;
use yunling_domain::error_code::NOT_FOUND;
use yunling_domain::{Lang, Micros};
use yunling_store::compliance::caller_lists::{self, CallerFilter, ListedCaller};
use yunling_store::{BULK_ROWS, MAX_PAGE_SIZE, PageRequest, WritePriority};

use super::change::{check_capacity, check_expiry, is_unchanged};
use super::{CallerQuery, NewEntry, require};
use crate::auth::{Dial, Granted, ReadCalls, Scope};
use crate::compliance::list_upload::{ParsedFile, UploadReport};
use crate::compliance::number_privacy::national;
use crate::requests::list_text::{ImportPreview, ListFile};
use crate::requests::xlsx::{Cell, Spreadsheet, XlsxDocument};
use crate::{App, AppError};

/// Imports a file in chunks, so an interrupted upload can be repeated. `expires_at` applies to rows
/// without an expiry. A listed number retains the values that the upload does not give.
pub async fn upload(
    app: &App,
    principal: &Granted<Dial>,
    list: CallerList,
    expires_at: Option<Micros>,
    file: ListFile,
) -> Result<UploadReport, AppError> {
    let (parsed, mut known) = read(app, principal, list, file).await?;
    check_expiry(app, expires_at)?;
    for chunk in parsed.entries.chunks(BULK_ROWS) {
        let mut rows = Vec::new();
        for entry in chunk {
            let new = NewEntry {
                list,
                remark: entry.note.clone(),
                expires_at: if entry.has_expiry { entry.expires_at } else { expires_at },
            };
            let mut row = new.into_row(app, principal.actor(), entry.number.clone());
            if let Some(old) = known.remove(&entry.number) {
                if row.remark.is_empty() {
                    row.remark.clone_from(&old.remark);
                }
                row.expires_at = row.expires_at.or(old.expires_at.filter(|_| !entry.has_expiry));
                if is_unchanged(&old, &row) {
                    continue;
                }
                row.id = old.id;
            }
            rows.push(row);
        }
        let account = principal.account().clone();
        let write = app.store().writer().write_with_backpressure(WritePriority::Bulk, move |tx| {
            Box::pin(async move { caller_lists::put(tx, &account, &rows).await })
        });
        write.await?;
    }
    let object = format!("{}_caller", list.name());
    parsed.report.audit(app, principal, &format!("{object}.upload"), &object).await?;
    Ok(parsed.report)
}

/// Previews the result of [`upload`] without storing anything.
pub async fn preview(
    app: &App,
    principal: &Granted<Dial>,
    list: CallerList,
    file: ListFile,
) -> Result<ImportPreview, AppError> {
    Ok(read(app, principal, list, file).await?.0.into_preview())
}

/// Returns the file and the existing entries of its numbers. Numbers on the other list are
/// rejected, so that a file cannot block a VIP unnoticed.
async fn read(
    app: &App,
    principal: &Granted<Dial>,
    list: CallerList,
    file: ListFile,
) -> Result<(ParsedFile, HashMap<String, ListedCaller>), AppError> {
    require(principal.scopes(), Scope::ReadCalls)?;
    require(principal.scopes(), Scope::ReadNumbers)?;
    let mut parsed = ParsedFile::read(app, principal, file, ListKind::Callers).await?;
    let (reader, account, mut known) = (app.store().reader(), principal.account(), HashMap::new());
    for chunk in parsed.entries.chunks(BULK_ROWS) {
        let numbers = Some(chunk.iter().map(|entry| entry.number.clone()).collect());
        let filter = CallerFilter { numbers, ..CallerFilter::default() };
        let found = caller_lists::find(reader, account, &filter, app.clock().now()).await?;
        known.extend(found.into_iter().map(|entry| (entry.number.clone(), entry)));
    }
    let report = &mut parsed.report;
    parsed.entries.retain(|entry| {
        match known.get(&entry.number).map(|old| old.list) {
            None => report.added += 1,
            Some(same) if same == list => report.known += 1,
            Some(other) => {
                let number = national(&entry.number);
                let reason = match other {
                    CallerList::Vip => format!("{number} is a VIP: remove it from that list first"),
                    CallerList::Blocked => {
                        format!("{number} is blocked: remove it from that list first")
                    }
                };
                report.reject(entry.line, reason);
                return false;
            }
        }
        true
    });
    report.reasons.sort_by_key(|(line, _)| *line);
    check_capacity(app, account, "body", report.added).await?;
    Ok((parsed, known))
}

/// Returns a whole list as a workbook that can be uploaded again, newest first.
pub async fn export(
    app: &App,
    principal: &Granted<ReadCalls>,
    list: CallerList,
    lang: Lang,
) -> Result<XlsxDocument, AppError> {
    let zone = app.config().account(principal.account()).map(|account| account.zone);
    let zone = zone.ok_or_else(|| AppError::new(NOT_FOUND))?;
    let title = match list {
        CallerList::Blocked => ("来电黑名单", "Blocked callers"),
        CallerList::Vip => ("VIP 名单", "VIP callers"),
    };
    let mut book = Spreadsheet::new(lang, zone);
    let name = format!("{}_{}", book.t(title.0, title.1), app.clock().now().date(zone));
    book.sheet(
        title,
        &[("号码", "Number"), ("备注", "Remark"), ("到期时间", "Expires"), ("添加时间", "Added")],
    );
    let query = CallerQuery { list: Some(list), ..CallerQuery::default() };
    let mut request = PageRequest { after: None, limit: MAX_PAGE_SIZE };
    loop {
        let page = super::list(app, principal, &query, &request).await?;
        for ListedCaller { number, remark, expires_at, added_at, .. } in page.rows {
            book.row([Cell::from(number), remark.into(), expires_at.into(), added_at.into()]);
        }
        if page.next.is_none() {
            return Ok(book.finish(&name));
        }
        request.after = page.next;
    }
}
