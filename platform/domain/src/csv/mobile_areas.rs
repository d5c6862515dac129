//! Reads a table of mobile prefixes and their area codes.

use std::collections::BTreeMap;

use super::{Resemblance, RowCounts, Sheet, Table};
use crate::numbers::mobile_areas::{AreaTable, MAX_PREFIXES, MobileArea, too_many_prefixes};

/// Some tables have both `prefix` (130) and `phone` (1300000), or both `city_code` (0531) and an
/// administrative `area_code` (370100), so the order matters.
#[rustfmt::skip]
const COLUMNS: [&[&str]; 2] = [
    &["手机号段", "号段", "号码段", "号码前缀", "手机号", "手机号码", "号码", "前缀", "segment", "phone", "mobile",
      "mobilenumber", "number", "mobileprefix", "prefix"],
    &["区号", "长途区号", "电话区号", "城市区号", "归属地区号", "citycode", "areacode", "area"],
];

pub fn resemblance(sheet: &Sheet) -> Resemblance {
    Table::resemblance(sheet, COLUMNS, 2)
}

/// Returns the file's prefixes. A row that contradicts an earlier one is rejected.
///
/// # Errors
/// The file has no header, or too many prefixes.
pub fn read(text: &str) -> Result<(AreaTable, RowCounts), String> {
    let table = Table::open(text, COLUMNS, 2)
        .ok_or("no header row was found: name the columns Prefix and Area code")?;
    let (mut areas, mut counts) = (BTreeMap::new(), RowCounts::default());
    for (line, cells) in table {
        match cells.and_then(|[prefix, code]| MobileArea::new(prefix.parse()?, &code)) {
            Err(reason) => counts.reject(line, reason),
            Ok(area) => {
                let prefix = area.prefix();
                let (first, first_line) = *areas.entry(prefix).or_insert((area, line));
                if first == area {
                    counts.duplicates += u64::from(first_line != line);
                } else {
                    let code = first.code();
                    counts.reject(
                        line,
                        format!("{prefix} has the area code {code} on line {first_line}"),
                    );
                }
            }
        }
        if areas.len() > MAX_PREFIXES {
            return Err(too_many_prefixes());
        }
    }
    Ok((areas.into_values().map(|(area, _)| area).collect(), counts))
}
