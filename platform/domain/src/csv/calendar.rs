//! Reads a national calendar: one row per day or period, or one per holiday with its make-up days.

use chrono::NaiveDate;

use super::table::header_name;
use super::{RowCounts, Table};
use crate::time;
use crate::time::calendar::{DayKind, Period, Years, by_year};

const MAX_ROWS: usize = 2_000;
const MAX_WORKDAYS_PER_ROW: usize = 10;
#[rustfmt::skip]
const COLUMNS: [&[&str]; 6] = [
    &["开始日期", "起始日期", "开始", "开始时间", "放假开始", "放假开始日期", "放假日期", "放假时间", "日期",
      "firstday", "from", "start", "startdate", "date", "dates"],
    &["结束日期", "截止日期", "终止日期", "结束", "结束时间", "放假结束", "放假结束日期", "lastday", "to", "end", "enddate"],
    &["类型", "类别", "安排", "日期类型", "是否放假", "type", "kind", "isoffday", "isholiday"],
    &["名称", "节日", "节日名称", "节假日", "节假日名称", "假期", "假期名称", "name", "holiday", "holidayname"],
    &["调休上班", "调休上班日", "调休上班日期", "上班日期", "补班", "补班日", "补班日期", "workdays", "makeupworkdays"],
    &["备注", "说明", "note", "notes"],
];
const KIND_COLUMN: usize = 2;

/// Returns the file's periods. Consecutive days of one holiday are joined.
///
/// # Errors
/// The file has no header, or too many rows.
pub fn read(text: &str) -> Result<(Years, RowCounts), String> {
    let table = Table::open(text, COLUMNS, 1)
        .ok_or("no header row was found: name the columns Name, Type, First day and Last day")?;
    let has_kind = table.has(KIND_COLUMN);
    let (mut periods, mut counts) = (Vec::<Period>::new(), RowCounts::default());
    for (index, (line, cells)) in table.enumerate() {
        if index == MAX_ROWS {
            return Err(format!("a calendar file may have at most {MAX_ROWS} rows"));
        }
        let count = periods.len();
        let added = cells
            .and_then(|cells| parse_row(cells, has_kind))
            .and_then(|row| row.into_iter().try_for_each(|period| add(&mut periods, period)));
        match added {
            Ok(()) => counts.duplicates += u64::from(periods.len() == count),
            Err(reason) => {
                periods.truncate(count);
                counts.reject(line, reason);
            }
        }
    }
    periods.sort();
    periods.dedup_by(|next, first| {
        let joined = Period { to: next.to, ..first.clone() };
        let continues = first.to.succ_opt() == Some(next.from)
            && (first.kind, &first.name) == (next.kind, &next.name)
            && joined.problem().is_none();
        if continues {
            *first = joined;
        }
        continues
    });
    Ok((by_year(periods), counts))
}

fn add(periods: &mut Vec<Period>, period: Period) -> Result<(), String> {
    if let Some((_, problem)) = period.problem() {
        return Err(problem);
    }
    if !periods.contains(&period) {
        periods.iter().find_map(|other| period.overlap(other)).map_or(Ok(()), Err)?;
        periods.push(period);
    }
    Ok(())
}

fn parse_row(cells: [String; 6], has_kind: bool) -> Result<Vec<Period>, String> {
    let [from, to, kind, name, workdays, note] = cells;
    let name = name.split_whitespace().collect::<Vec<_>>().join(" ");
    let (from, to) = match from.split_once(['至', '到', '~', '～']) {
        Some(range) if to.is_empty() => range,
        _ => (from.as_str(), if is_none(&to) { from.as_str() } else { to.as_str() }),
    };
    let (from, to) = (parse_date(from)?, parse_date(to)?);
    let kind = if has_kind {
        parse_kind(&kind)?
    } else if name.contains('班') || name.to_lowercase().contains("workday") {
        DayKind::Workday
    } else if name.contains("调休") || note == "调休" {
        // The word is used for both the day off and the day that is worked for it.
        parse_kind("调休")?
    } else {
        parse_kind(&note).unwrap_or(DayKind::Holiday)
    };
    let mut periods = vec![Period { from, to, kind, name: name.clone() }];
    let workdays = workdays.splitn(MAX_WORKDAYS_PER_ROW, ['、', ',', '，', ';', '；', '\n', ' ']);
    for date in workdays.filter(|date| !is_none(date.trim())) {
        let date = parse_date(date)?;
        periods.push(Period { from: date, to: date, kind: DayKind::Workday, name: name.clone() });
    }
    Ok(periods)
}

fn is_none(cell: &str) -> bool {
    matches!(cell, "" | "无" | "-" | "—" | "/")
}

fn parse_kind(text: &str) -> Result<DayKind, String> {
    match header_name(text).as_str() {
        "放假" | "休" | "休息" | "假期" | "节假日" | "法定节假日" | "放假调休" | "是"
        | "holiday" | "off" | "true" => Ok(DayKind::Holiday),
        "调休上班" | "上班" | "班" | "补班" | "调休补班" | "工作日" | "否" | "workday"
        | "makeupworkday" | "work" | "false" => Ok(DayKind::Workday),
        _ => Err(format!("expected the type Holiday or Workday, found {text:?}")),
    }
}

/// Parses a date and drops a time after it, such as the 23:59:59 of an exported calendar.
///
/// # Errors
/// Those of [`time::parse_date`].
pub fn parse_date(cell: &str) -> Result<NaiveDate, String> {
    let is_clock = |text: &str| {
        text.contains(':') && text.bytes().all(|byte| byte.is_ascii_digit() || byte == b':')
    };
    let timed = cell.trim().rsplit_once([' ', 'T']).filter(|(_, time)| is_clock(time));
    time::parse_date(timed.map_or(cell, |(date, _)| date))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn common_layouts_give_the_same_calendar() {
        let period = |kind, from: &str, to: &str| Period {
            from: from.parse().unwrap(),
            to: to.parse().unwrap(),
            kind,
            name: "元旦".to_owned(),
        };
        let expected = Years::from([(
            2041,
            vec![
                period(DayKind::Workday, "2040-12-29", "2040-12-29"),
                period(DayKind::Holiday, "2040-12-31", "2041-01-01"),
            ],
        )]);
        for file in [
            "名称,类型,开始日期,结束日期\n元旦,放假,2040-12-31,2041-01-01\n元旦,调休上班,2040-12-29,",
            "放假安排\n\n*节日;放假时间（必填）;补班日期\n;;\n元旦;2040年12月31日（周一）至2041年1月1日;2040/12/29",
            "Date\tName\tisOffDay\n20410101\t元旦\tTRUE\n2040.12.31\t元旦\ttrue\n2040-12-29 00:00:00\t元旦\tfalse",
        ] {
            assert_eq!(read(file).unwrap(), (expected.clone(), RowCounts::default()), "{file}");
        }
    }

    #[test]
    fn a_doubtful_row_is_reported_with_its_line() {
        for (row, cause) in [
            ("放假,01/10/2041,", "year first"),
            ("放假,2041-02-30,", "year first"),
            ("放假,2041-05-01 - 2041-05-05,", "year first"),
            ("调休,2041-05-01,", "Holiday or Workday"),
            ("放假,2041-05-01,2042-05-05", "more than 31 days"),
            ("放假,2041-05-05,2041-05-01", "before the first"),
            ("上班,2041-10-03,", "2041-10-03 is already a holiday"),
        ] {
            let (years, counts) =
                read(&format!("类型,开始,结束\n休,2041-10-01,2041-10-07\n{row}")).unwrap();
            assert_eq!((years[&2041].len(), counts.reasons[0].0), (1, 3), "{row}");
            assert!(counts.reasons[0].1.contains(cause), "{row}: {counts:?}");
        }
    }
}
