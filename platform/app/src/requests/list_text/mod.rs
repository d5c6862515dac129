//! The text of a list of numbers as people's spreadsheets save it: UTF-8; GB18030 (GBK), which is what
//! Excel on a Chinese Windows makes of "CSV"; or UTF-16 with its mark. An .xlsx workbook becomes CSV.

mod workbook;

use crate::AppError;
use encoding_rs::{Encoding, GB18030, UTF_8};
use std::borrow::Cow;
use yunling_domain::error_code::BAD_PARAMETER;

/// Reads a file whole, without its byte order mark. What is not UTF-8 already becomes a text of its
/// own, at most half as long again as the file; whoever calls bounds the file.
///
/// # Errors
/// `BAD_PARAMETER` for bytes that are a text in none of the encodings.
pub(crate) fn read(file: &[u8]) -> Result<Cow<'_, str>, AppError> {
    let invalid = |problem: &str| AppError::field(BAD_PARAMETER, "body", problem);
    if file.starts_with(b"PK\x03\x04") {
        return workbook::to_csv(file).map(Cow::Owned).map_err(|problem| invalid(&problem));
    }
    if file.starts_with(b"\xd0\xcf\x11\xe0") {
        return Err(invalid(
            "this is an .xls or password-protected workbook: save it as .xlsx or CSV",
        ));
    }
    let text = match Encoding::for_bom(file) {
        Some((encoding, mark_bytes)) => {
            encoding.decode_without_bom_handling_and_without_replacement(&file[mark_bytes..])
        }
        // In this order: Chinese in UTF-8 often is GB18030 too, of other characters.
        None => UTF_8
            .decode_without_bom_handling_and_without_replacement(file)
            .or_else(|| GB18030.decode_without_bom_handling_and_without_replacement(file)),
    };
    text.ok_or_else(|| {
        let expected = "expected CSV in UTF-8 or GB18030 (GBK), found another encoding: save the file \
                        as CSV UTF-8";
        invalid(expected)
    })
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn a_list_is_read_as_spreadsheets_save_it() {
        let text = "号码,金额\n";
        let utf16 = |bytes: fn(u16) -> [u8; 2]| -> Vec<u8> {
            "\u{feff}号码,金额\n".encode_utf16().flat_map(bytes).collect()
        };
        let cases = [
            ("UTF-8", text.as_bytes().to_vec()),
            ("UTF-8 with its mark", format!("\u{feff}{text}").into_bytes()),
            ("GBK", b"\xba\xc5\xc2\xeb,\xbd\xf0\xb6\xee\n".to_vec()),
            ("UTF-16LE", utf16(u16::to_le_bytes)),
            ("UTF-16BE", utf16(u16::to_be_bytes)),
        ];
        for (name, file) in cases {
            assert_eq!(read(&file).unwrap(), text, "{name}");
        }
        // A character that GBK does not have: four bytes.
        assert_eq!(read(b"\x95\x32\x82\x36,1").unwrap(), "\u{20000},1");
    }

    #[test]
    fn bytes_that_are_no_text_are_refused() {
        let cases =
            [&b"number\n\xff\n"[..], b"number\n\xba", b"\xef\xbb\xbf\xba\xc5", b"\xff\xfea"];
        for file in cases {
            let refusal = read(file).unwrap_err();
            assert_eq!((refusal.code, refusal.field.as_deref()), (BAD_PARAMETER, Some("body")));
        }
    }
}
