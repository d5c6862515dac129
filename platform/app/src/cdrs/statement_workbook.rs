//! A monthly statement as a workbook, which joins each charge to its call record.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

use tokio::runtime::Handle;
use yunling_domain::error_code::{BAD_PARAMETER, INTERNAL, OVERLOADED};
use yunling_domain::i18n::call_type_label;
use yunling_domain::{AccountId, Lang, Micros};
use yunling_store::StoreError;
use yunling_store::billing::ledger::{EntryKind, LedgerEntry};
use yunling_store::billing::statements::{self, LedgerTotals};
use yunling_store::cdrs::BulkReader;
use yunling_store::cdrs::calls::{self, Cdr};

use super::{compose, exports};
use crate::auth::{Granted, ReadBilling, Scope, Scopes};
use crate::billing::statement::{self, Statement};
use crate::requests::xlsx::{Cell, Spreadsheet, XlsxDocument};
use crate::{App, AppError, background};

const PAGE_ROWS: u64 = 2_000;
/// How long a request waits for other statements.
const MAX_WAIT_S: u32 = 30;

/// Chinese and English.
type Label = (&'static str, &'static str);

const ACCOUNT: Label = ("账号", "Account");
const NAME: Label = ("名称", "Name");
const POSTED: Label = ("记账时间", "Posted at");
const NOTE: Label = ("说明", "Note");
const LEGS: Label = ("计费呼叫数", "Charged legs");
const CHARGES: Label = ("通话费用（元）", "Charges (yuan)");
const TOP_UPS: Label = ("充值（元）", "Top-ups (yuan)");
const ADJUSTMENTS: Label = ("调账（元）", "Adjustments (yuan)");
const CALL_DETAILS: [Label; 8] = [
    ("通话 ID", "Conversation ID"),
    ("应用 ID", "Application ID"),
    ("类型", "Type"),
    ("主叫号码", "Caller ID"),
    ("被叫", "Callee"),
    ("接听时间", "Answer time"),
    ("结束时间", "End time"),
    ("通话时长（秒）", "Talk time (s)"),
];

/// Returns one part of a month's statement. Every part has the whole month's totals.
///
/// # Errors
/// `BAD_PARAMETER` for an invalid month or part; `OVERLOADED` behind too many other statements.
pub async fn render(
    app: &App,
    principal: &Granted<ReadBilling>,
    month: Option<&str>,
    part: u64,
    lang: Lang,
) -> Result<XlsxDocument, AppError> {
    let statement = statement::get(app, principal, month).await?;
    let parts = statement.parts();
    if !(1..=parts).contains(&part) {
        let detail = format!("expected a part from 1 to {parts}");
        return Err(AppError::field(BAD_PARAMETER, "part", detail));
    }
    let permit = Arc::clone(&app.export_context().statement_permits).acquire_owned();
    let permit = tokio::time::timeout(Duration::from_secs(MAX_WAIT_S.into()), permit)
        .await
        .map_err(|_| AppError::new(OVERLOADED).retry_after(MAX_WAIT_S))?;
    let (app, scopes, runtime) = (app.clone(), principal.scopes().clone(), Handle::current());
    let written = background::run(move || {
        let _permit = permit;
        let reader = BulkReader::open(app.store())?;
        runtime.block_on(Renderer { reader, statement, scopes, part, lang }.write(&app))
    });
    Ok(written.await.map_err(|_| AppError::new(INTERNAL))??)
}

struct Renderer {
    reader: BulkReader,
    statement: Statement,
    scopes: Scopes,
    part: u64,
    lang: Lang,
}

impl Renderer {
    async fn write(self, app: &App) -> Result<XlsxDocument, StoreError> {
        let Statement { account, month, opening_balance, .. } = &self.statement;
        let mut book = Spreadsheet::new(self.lang, month.zone);
        self.write_summary(&mut book, app);
        self.write_totals(&mut book);
        if opening_balance.is_some() {
            self.write_operator_entries(&mut book).await?;
        }
        self.write_charges(&mut book).await?;
        let name = format!("{}_{account}_{month}", book.t("账单", "Statement"));
        Ok(book.finish(&match self.statement.parts() {
            1 => name,
            parts => format!("{name}_{}-{parts}", self.part),
        }))
    }

    fn write_summary(&self, book: &mut Spreadsheet, app: &App) {
        let Statement { account, month, total, opening_balance, paid_by_parent, .. } =
            &self.statement;
        let name = app.config().account(account).map(|account| account.name.clone());
        let (now, parts) = (app.clock().now(), self.statement.parts());
        let rows: [(Label, Cell); 13] = [
            (ACCOUNT, account.as_str().into()),
            (NAME, name.into()),
            (("账期", "Month"), month.to_string().into()),
            (("时区", "Time zone"), month.zone.name().into()),
            (
                ("账期未结束，数据截至", "Provisional, as of"),
                (now < month.period().end).then_some(now).into(),
            ),
            (("期初余额（元）", "Opening balance (yuan)"), (*opening_balance).into()),
            (TOP_UPS, opening_balance.and(Some(total.top_ups)).into()),
            (ADJUSTMENTS, opening_balance.and(Some(total.adjustments)).into()),
            (CHARGES, total.charges.into()),
            (
                ("其中由上级账号支付（元）", "Of which paid by the parent account (yuan)"),
                (paid_by_parent.0 > 0).then_some(*paid_by_parent).into(),
            ),
            (("期末余额（元）", "Closing balance (yuan)"), self.statement.closing_balance().into()),
            (LEGS, total.legs.cast_signed().into()),
            (
                ("通话明细分为多个文件，本文件为", "The calls span several files; this is"),
                (parts > 1).then(|| format!("{} / {parts}", self.part)).into(),
            ),
        ];
        book.sheet(("汇总", "Summary"), &[("项目", "Item"), ("内容", "Value")]);
        for ((zh, en), value) in rows.into_iter().filter(|(_, value)| *value != Cell::Empty) {
            book.row([book.t(zh, en).into(), value]);
        }
    }

    fn write_totals(&self, book: &mut Spreadsheet) {
        book.sheet(("按日", "By day"), &[("日期", "Date"), LEGS, CHARGES, TOP_UPS, ADJUSTMENTS]);
        for (&date, day) in &self.statement.days {
            let amounts = [day.charges, day.top_ups, day.adjustments].map(Cell::from);
            book.row([Cell::from(date), day.legs.cast_signed().into()].into_iter().chain(amounts));
        }
        book.sheet(("按账号", "By account"), &[ACCOUNT, NAME, LEGS, CHARGES]);
        for (id, account) in &self.statement.accounts {
            let (name, LedgerTotals { legs, charges, .. }) = (account.name.clone(), account.totals);
            book.row([id.as_str().into(), name.into(), legs.cast_signed().into(), charges.into()]);
        }
    }

    async fn write_operator_entries(&self, book: &mut Spreadsheet) -> Result<(), StoreError> {
        let (amount, reference) = (("金额（元）", "Amount (yuan)"), ("单号", "Reference"));
        let headers = [POSTED, ("类型", "Type"), amount, reference, NOTE];
        book.sheet(("充值与调账", "Top-ups and adjustments"), &headers);
        for (mut range, _) in self.statement.ranges.iter().cloned() {
            loop {
                let entries = statements::operator_entries(&self.reader, &range, PAGE_ROWS).await?;
                let Some(last) = entries.last() else { break };
                range.period.start = Micros(last.at.0 + 1);
                for LedgerEntry { at, kind, amount, reference, note, .. } in entries {
                    let kind = match kind == EntryKind::TopUp {
                        true => book.t("充值", "Top-up"),
                        false => book.t("调账", "Adjustment"),
                    };
                    book.row([
                        at.into(),
                        kind.into(),
                        amount.into(),
                        reference.into(),
                        note.into(),
                    ]);
                }
            }
        }
        Ok(())
    }

    async fn write_charges(&self, book: &mut Spreadsheet) -> Result<(), StoreError> {
        let mut headers = vec![POSTED, ACCOUNT, ("呼叫 ID", "Call ID")];
        headers.extend(CALL_DETAILS);
        headers
            .extend(exports::charge_headers(Some(self.lang), false).map(|(_, text)| (text, text)));
        headers.push(NOTE);
        book.sheet(("通话明细", "Calls"), &headers);
        for (range, positions) in self.statement.part(self.part) {
            let (mut range, mut skip) = (range.clone(), positions.start);
            let mut remaining = positions.end - positions.start;
            while remaining > 0 {
                let limit = remaining.min(PAGE_ROWS);
                let entries = statements::charges(&self.reader, &range, skip, limit).await?;
                let Some(last) = entries.last() else { break };
                (range.period.start, skip) = (Micros(last.at.0 + 1), 0);
                remaining -= limit;
                let legs = self.load_legs(&entries).await?;
                for entry in &entries {
                    self.write_charge(book, entry, legs.get(&entry.reference));
                }
            }
        }
        Ok(())
    }

    fn write_charge(&self, book: &mut Spreadsheet, entry: &LedgerEntry, leg: Option<&Cdr>) {
        let account = account_of(entry);
        let posting =
            [Cell::from(entry.at), account.as_str().into(), entry.reference.as_str().into()];
        let details: Option<[Cell; CALL_DETAILS.len()]> = leg.map(|leg| {
            [
                leg.conversation_id.as_str().into(),
                leg.application.as_str().into(),
                call_type_label(leg.kind.as_str(), self.lang).into(),
                leg.from_number.as_str().into(),
                leg.to_number.as_str().into(),
                leg.answered_at.into(),
                leg.ended_at.into(),
                leg.duration_s.into(),
            ]
        });
        let note = match leg {
            Some(_) => "",
            None if self.may_read_calls(account) => {
                book.t("话单已过保留期", "The call record has expired")
            }
            None => book.t("无权查看该话单", "You may not read this call record"),
        };
        let charge = leg.and_then(|leg| leg.charge);
        book.row(posting.into_iter().chain(details.unwrap_or_default()).chain([
            (-entry.amount).into(),
            charge.map(|charge| charge.billed_s).into(),
            charge.map(|charge| charge.rate.price).into(),
            charge.map(|charge| charge.rate.connection_fee).into(),
            charge.map(|charge| charge.rate.first_block_s).into(),
            charge.map(|charge| charge.rate.increment_s).into(),
            note.into(),
        ]));
    }

    fn may_read_calls(&self, account: &AccountId) -> bool {
        self.scopes.includes(Scope::ReadCalls)
            && (*account == self.statement.account || self.scopes.includes(Scope::ManageAccounts))
    }

    /// Returns the records that the client may read, by call ID, with their numbers as displayed.
    async fn load_legs(&self, entries: &[LedgerEntry]) -> Result<HashMap<String, Cdr>, StoreError> {
        let mut ids: BTreeMap<&AccountId, Vec<&str>> = BTreeMap::new();
        for entry in entries.iter().filter(|entry| self.may_read_calls(account_of(entry))) {
            ids.entry(account_of(entry)).or_default().push(&entry.reference);
        }
        let is_masking = !self.scopes.includes(Scope::ReadNumbers);
        let mut found = HashMap::with_capacity(entries.len());
        for (account, ids) in ids {
            let legs = calls::get_many(&self.reader, account, &ids).await?;
            let maskable = legs.iter().filter(|leg| is_masking && leg.bye_type.is_some());
            let maskable: BTreeSet<_> = maskable.map(|leg| leg.conversation_id.clone()).collect();
            let masked = compose::caller_calls_if_masked(&self.reader, account, &maskable).await?;
            for mut leg in legs {
                (leg.from_number, leg.to_number) =
                    compose::displayed_numbers(&leg, masked.get(&leg.conversation_id));
                found.insert(leg.call_id.to_string(), leg);
            }
        }
        Ok(found)
    }
}

fn account_of(entry: &LedgerEntry) -> &AccountId {
    entry.sub_account.as_ref().unwrap_or(&entry.payer)
}
