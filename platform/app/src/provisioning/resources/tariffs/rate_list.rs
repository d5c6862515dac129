//! Reads the rates of an uploaded file.

use std::collections::HashMap;

use yunling_domain::billing::Rate;
use yunling_domain::csv::{RowCounts, Table};
use yunling_domain::time::DocumentDate;

use super::cells::{self, PER_CALL, PER_MINUTE};
use crate::AppError;
use crate::config::documents::{MAX_RATES, RateDoc, RateKey};
use crate::config::yaml::Parsed;
use crate::requests::fields::bad_field;
use crate::requests::list_text::ListFile;

#[rustfmt::skip]
const HEADERS: [&[&str]; 7] = [
    &["号码前缀", "前缀", "被叫前缀", "被叫号码前缀", "费率前缀", "字冠", "被叫字冠", "号段", "区号",
      "prefix", "prefixes", "numberprefix", "dialprefix", "dialcode", "code"],
    &["单价", "每分钟单价", "每分钟价格", "费率", "价格", "资费",
      "price", "priceperminute", "price/min", "unitprice", "rate", "rateperminute", "rate/min"],
    &["方向", "呼叫方向", "通话方向", "呼叫类型", "direction", "calldirection"],
    &["接通费", "接续费", "连接费", "connectionfee", "connectfee", "connectioncharge", "setupfee"],
    &["首段时长", "首段", "首次计费时长", "起步时长", "最低计费时长",
      "firstblock", "firstblocks", "initialblock", "minimumduration"],
    &["计费步长", "步长", "计费增量", "递增时长", "续计时长", "计费单位", "计费周期", "计费方式",
      "increment", "increments", "billingincrement", "billingblock"],
    &["生效日期", "生效时间", "生效日", "开始日期", "effectivefrom", "effectivedate", "effective", "validfrom", "startdate"],
];
const PREFIX: usize = 0;
const PRICE: usize = 1;
const DIRECTION: usize = 2;
const FEE: usize = 3;
const FIRST_BLOCK: usize = 4;
const INCREMENT: usize = 5;
const DATE: usize = 6;
const REQUIRED_COLUMNS: usize = 2;
const MAX_LISTED_REMARKS: usize = 100;

#[derive(Default)]
pub(super) struct RateList {
    /// In file order, without repeats.
    pub(super) rates: Vec<RateDoc>,
    pub(super) counts: RowCounts,
    pub(super) ignored_columns: Vec<String>,
    first_lines: HashMap<RateKey, (u32, Rate)>,
}

impl RateList {
    /// # Errors
    /// `BAD_PARAMETER` if the file as a whole is unusable.
    pub(super) fn read(file: &ListFile) -> Result<Self, AppError> {
        let (sheet, mut notes) =
            file.open_unrounded(|sheet| Table::resemblance(sheet, HEADERS, REQUIRED_COLUMNS))?;
        // A filter that was left on must not remove rates.
        notes.include_hidden(&sheet);
        let table = Table::open(&sheet.text, HEADERS, REQUIRED_COLUMNS).ok_or_else(|| {
            bad_field("body", "no header row was found: name the columns Prefix and Price")
        })?;
        let headers = std::array::from_fn(|column| table.header(column).to_owned());
        check_units(&headers).map_err(|problem| bad_field("body", problem))?;
        let mut list = Self { ignored_columns: table.ignored(), ..Self::default() };
        list.check_second_price(&headers[PRICE])?;
        for (line, row) in table {
            if row.as_ref().is_ok_and(is_remark) {
                if notes.skipped.len() < MAX_LISTED_REMARKS {
                    notes
                        .skipped
                        .push((line, "the row has neither a prefix nor a price".to_owned()));
                }
                continue;
            }
            let rates = row.and_then(|row| read_row(&headers, row));
            if let Err(reason) = rates.and_then(|rates| list.add(line, rates)) {
                list.counts.reject(line, reason);
            }
            if list.rates.len() > MAX_RATES {
                return Err(bad_field("body", format!("the file has more than {MAX_RATES} rates")));
            }
        }
        if list.rates.is_empty() && list.counts.rejected == 0 {
            let problem = "the file is empty: expected a header row followed by data rows";
            return Err(bad_field("body", problem));
        }
        let has_other_increments = list.rates.iter().any(|doc| doc.rate().increment_s != 60);
        if has_other_increments && !cells::mentions_minutes(&headers[PRICE]) {
            notes.warn("prices are read as yuan per minute, not per increment".to_owned());
        }
        list.counts.notes = notes;
        Ok(list)
    }

    /// Refuses to choose between columns such as `单价（成本）` and `单价（售价）`.
    fn check_second_price(&self, first: &str) -> Result<(), AppError> {
        let is_price = |header: &&String| Table::open(header, [HEADERS[PRICE]], 1).is_some();
        self.ignored_columns.iter().find(is_price).map_or(Ok(()), |second| {
            let problem =
                format!("the columns {first:?} and {second:?} are both prices: remove one");
            Err(bad_field("body", problem))
        })
    }

    fn add(&mut self, line: u32, rates: Vec<RateDoc>) -> Result<(), String> {
        for doc in rates {
            match self.first_lines.get(&doc.key()) {
                Some((_, rate)) if *rate == doc.rate() => self.counts.duplicates += 1,
                Some((first, _)) => {
                    let prefix = doc.prefix;
                    return Err(format!("{prefix} already has a different rate on line {first}"));
                }
                None => {
                    self.first_lines.insert(doc.key(), (line, doc.rate()));
                    self.rates.push(doc);
                }
            }
        }
        Ok(())
    }
}

fn is_remark([prefix, others @ ..]: &[String; 7]) -> bool {
    (prefix.is_empty() || cells::is_remark(prefix)) && others.iter().all(String::is_empty)
}

fn check_units(headers: &[String; 7]) -> Result<(), String> {
    let checks = [
        (PRICE, cells::names_other_price_unit(&headers[PRICE], PER_MINUTE)),
        (FEE, cells::names_other_price_unit(&headers[FEE], PER_CALL)),
        (FIRST_BLOCK, cells::mentions_minutes(&headers[FIRST_BLOCK])),
        (INCREMENT, cells::mentions_minutes(&headers[INCREMENT])),
    ];
    checks.into_iter().find(|(_, is_wrong)| *is_wrong).map_or(Ok(()), |(column, _)| {
        Err(format!(
            "the column {:?} has another unit: give prices in yuan per minute, fees in yuan and times in seconds",
            headers[column]
        ))
    })
}

/// Returns one rate for each prefix of the row.
fn read_row(headers: &[String; 7], mut row: [String; 7]) -> Result<Vec<RateDoc>, String> {
    let mut headers = headers.each_ref();
    // Carriers write the first block and the increment together, as 60/6 or 60+6.
    if let Some((first, increment)) = row[INCREMENT].clone().split_once(['/', '+'])
        && row[FIRST_BLOCK].is_empty()
        && !cells::is_blank(&row[INCREMENT])
    {
        (row[FIRST_BLOCK], row[INCREMENT]) = (first.to_owned(), increment.to_owned());
        headers[FIRST_BLOCK] = headers[INCREMENT];
    }
    let cell = |column: usize| (headers[column].as_str(), row[column].as_str());
    let prefixes = cells::prefixes(&row[PREFIX])?;
    let price = optional(cell(PRICE), |text| cells::price(text, PER_MINUTE))?;
    let price = price.ok_or("the price is missing: write 0 for free calls")?;
    let direction = optional(cell(DIRECTION), cells::direction)?;
    let fee = optional(cell(FEE), |text| cells::price(text, PER_CALL))?;
    let first_block_s = optional(cell(FIRST_BLOCK), cells::seconds)?;
    let increment_s = optional(cell(INCREMENT), cells::seconds)?;
    let date = optional(cell(DATE), cells::date)?;
    let rates = prefixes.into_iter().map(|prefix| RateDoc {
        prefix: Parsed(prefix),
        direction,
        price: Parsed(price),
        connection_fee: fee.map(Parsed),
        first_block_s,
        increment_s,
        effective_from: date.map(|date| Parsed(DocumentDate(date))),
    });
    Ok(rates.collect())
}

fn optional<T>(
    (header, cell): (&str, &str),
    parse: impl Fn(&str) -> Result<T, String>,
) -> Result<Option<T>, String> {
    let parsed = (!cells::is_blank(cell)).then(|| parse(cell)).transpose();
    parsed.map_err(|problem| format!("column {header:?}: {problem}"))
}
