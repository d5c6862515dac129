//! Query parameters of the `/Accounts` API's call list.

use chrono::NaiveDateTime;
use chrono_tz::Tz;
use yunling_app::AppError;
use yunling_domain::error_code::{BAD_NUMBER, BAD_PARAMETER};
use yunling_domain::{ApplicationId, Micros, Number, RequestId};
use yunling_store::cdrs::calls::CallFilter;
use yunling_store::{PageRequest, TimeRange};

use crate::api::paging;

/// The raw query parameters.
pub(super) struct CallQuery {
    pub(super) appid: Option<String>,
    pub(super) requestid: Option<String>,
    pub(super) to: Option<String>,
    pub(super) from: Option<String>,
    pub(super) result: Option<String>,
    pub(super) starttime: Option<String>,
    pub(super) endtime: Option<String>,
}

impl CallQuery {
    /// Parses the parameters into a filter.
    ///
    /// # Errors
    /// `-4` for the first invalid parameter.
    pub(super) fn into_filter(self, zone: Tz) -> Result<CallFilter, AppError> {
        let to = non_empty(self.to).map(|text| parse_number("to", &text)).transpose()?;
        let from = non_empty(self.from).map(|text| parse_number("from", &text)).transpose()?;
        let result = match non_empty(self.result).as_deref() {
            None => None,
            Some("0") => Some(0),
            Some("1") => Some(1),
            Some(_) => return Err(AppError::field(BAD_PARAMETER, "result", "expected 0 or 1")),
        };
        Ok(CallFilter {
            to_number: to.map(|number| number.stored()),
            from_number: from.map(|number| number.stored()),
            application: non_empty(self.appid).map(ApplicationId::new),
            request_id: non_empty(self.requestid).map(RequestId::new),
            result,
            masked_numbers: false,
            started: TimeRange {
                from: parse_timestamp("starttime", self.starttime, zone)?,
                to: parse_timestamp("endtime", self.endtime, zone)?,
            },
            ..CallFilter::default()
        })
    }
}

/// Parses the paging parameters.
///
/// # Errors
/// `-4` if the limit is not a number from 1 to 500, or the cursor is invalid.
pub(in crate::api) fn parse_page(
    limit: Option<String>,
    cursor: Option<String>,
) -> Result<PageRequest, AppError> {
    let limit = non_empty(limit).map(|text| text.trim().parse().ok());
    paging::parse_page(limit, non_empty(cursor).as_deref())
}

/// Treats `""` as absent.
fn non_empty(text: Option<String>) -> Option<String> {
    text.filter(|text| !text.is_empty())
}

fn parse_number(field: &str, text: &str) -> Result<Number, AppError> {
    Number::parse_dialable(text)
        .map_err(|error| AppError::field(BAD_NUMBER, field, error.to_string()))
}

/// Parses a 14-digit timestamp in the account's time zone.
///
/// # Errors
/// `-4` if it is invalid.
pub(in crate::api) fn parse_timestamp(
    field: &str,
    text: Option<String>,
    zone: Tz,
) -> Result<Option<Micros>, AppError> {
    let Some(text) = non_empty(text) else {
        return Ok(None);
    };
    let invalid = || {
        AppError::field(BAD_PARAMETER, field, "expected a valid time as 14 digits, YYYYMMDDHHmmss")
    };
    let all_digits = text.len() == 14 && text.bytes().all(|byte| byte.is_ascii_digit());
    let local = NaiveDateTime::parse_from_str(&text, "%Y%m%d%H%M%S")
        .ok()
        .filter(|_| all_digits)
        .ok_or_else(invalid)?;
    let instant = local.and_local_timezone(zone).earliest().ok_or_else(invalid)?;
    Ok(Some(Micros(instant.timestamp_micros())))
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn timestamps_use_the_accounts_zone() {
        let shanghai = chrono_tz::Asia::Shanghai;
        let read = |text: &str| parse_timestamp("starttime", Some(text.to_owned()), shanghai);
        assert_eq!(read(""), Ok(None));
        assert_eq!(
            read("20261124140000").unwrap().unwrap().compact_timestamp(shanghai),
            "20261124140000"
        );
        for invalid in [
            "2026112414000",
            "20261324140000",
            "2026-11-24 14:00",
            "+0261124140000",
            "20261124146000",
        ] {
            assert_eq!(read(invalid).unwrap_err().field.as_deref(), Some("starttime"), "{invalid}");
        }
    }

    #[test]
    fn pages_have_bounds() {
        assert_eq!(parse_page(None, None).unwrap().limit, 50);
        assert_eq!(parse_page(Some("500".into()), Some(String::new())).unwrap().limit, 500);
        for (limit, cursor, field) in
            [("0", "", "limit"), ("501", "", "limit"), ("x", "", "limit"), ("1", "%%", "cursor")]
        {
            let error = parse_page(Some(limit.into()), Some(cursor.into())).unwrap_err();
            assert_eq!(error.field.as_deref(), Some(field));
        }
    }
}
