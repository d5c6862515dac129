use std::collections::BTreeSet;

use super::*;

#[test]
fn numbers_ascend_and_names_are_unique() {
    assert!(ALL.is_sorted_by(|a, b| a.number < b.number));
    let names: BTreeSet<_> = ALL.iter().map(|code| code.name).collect();
    assert_eq!(names.len(), ALL.len());
    for code in ALL {
        assert_eq!(ErrorCode::by_number(code.number), Some(code));
        assert_eq!(ErrorCode::by_name(code.name), Some(code));
    }
}

#[test]
fn every_row_is_well_formed() {
    for code in ALL {
        assert!((10_000..=99_999).contains(&code.number), "{}", code.name);
        assert!((-6..=-1).contains(&code.status_code), "{}", code.name);
        assert!((400..600).contains(&code.http_status), "{}", code.name);
        let snake = |c: char| c.is_ascii_lowercase() || c == '_';
        assert!(code.name.chars().all(snake), "{}", code.name);
        for text in [code.zh, code.en, code.what_to_do_zh, code.what_to_do_en] {
            assert!(text.chars().count() > 3, "{}", code.name);
            assert!(!text.ends_with(['.', '。', ' ']), "{}", code.name);
        }
        let chinese = |text: &str| text.chars().any(|c| ('\u{4e00}'..='\u{9fff}').contains(&c));
        assert!(chinese(code.zh) && chinese(code.what_to_do_zh), "{}", code.name);
        assert!(code.en.is_ascii() && code.what_to_do_en.is_ascii(), "{}", code.name);
        assert_ne!(code.fault, Fault::None);
    }
}

#[test]
fn areas_agree_with_status_codes() {
    for code in ALL {
        // The meaning of each statusCode (docs/spec/RESOLUTIONS.md, codes).
        let status_codes: &[i8] = match code.area() {
            Area::Authorization => &[-1],
            Area::RequestForm => &[-2, -4],
            Area::Parameter => &[-3, -4],
            Area::Media => &[-4],
            Area::Policy | Area::Limit | Area::Conversation | Area::Platform => &[-5],
            Area::Trunk => &[-6],
        };
        assert!(status_codes.contains(&code.status_code), "{}", code.name);
        let is_known_area = [10, 11, 12, 13, 20, 21, 22, 30, 50].contains(&(code.number / 1_000));
        assert!(is_known_area, "{} is outside the known code ranges", code.number);
    }
}

#[test]
fn missing_field_status_code_differs_for_notices_and_captchas() {
    assert_eq!(MISSING_PARAMETER.status_code_on(VoiceEndpoint::Notice), -4);
    assert_eq!(MISSING_PARAMETER.status_code_on(VoiceEndpoint::Captcha), -2);
    assert_eq!(BAD_PARAMETER.status_code_on(VoiceEndpoint::Captcha), -4);
    assert_eq!(ALL_TRUNKS_DOWN.status_code_on(VoiceEndpoint::Captcha), -6);
}

/// Customers' programs compare numbers and names, so changing or removing a row is a breaking
/// change. This snapshot may only gain rows.
#[test]
fn the_table_is_append_only() {
    let rows: Vec<String> = ALL
        .iter()
        .map(|c| {
            format!(
                "{} {} {} {} {}",
                c.number,
                c.name,
                c.status_code,
                c.http_status,
                c.fault.name()
            )
        })
        .collect();
    insta::assert_snapshot!(rows.join("\n"));
}

#[test]
fn the_published_table_has_every_row() {
    let json = as_json();
    let rows = json.as_array().map(Vec::as_slice).unwrap_or_default();
    assert_eq!(rows.len(), ALL.len());
    assert_eq!(rows[0]["number"], "10001");
    assert_eq!(rows[0]["statusCode"], "-1");
    assert_eq!(rows[0]["area"], "authorization");
    assert_eq!(serde_json::to_value(UNAUTHORIZED).ok(), Some("10001".into()));
}
