//! Decodes text as spreadsheets save it: UTF-8, GB18030 (GBK, Excel's "CSV" on Chinese Windows) or
//! UTF-16. Joined files may mix the first two.

use encoding_rs::{Encoding, GB18030, UTF_8, UTF_16BE, UTF_16LE};
use yunling_domain::csv::ImportNotes;

const UNKNOWN: &str =
    "expected CSV in UTF-8 or GB18030 (GBK), found another encoding: save the file as CSV UTF-8";
const MIXED: &str =
    "the file mixes encodings: save each of its parts as CSV UTF-8 before joining them";
/// The digits of the shortest phone number.
const NUMBER_DIGITS: usize = 10;

/// Decodes a whole file, dropping any byte order mark. The text takes up to 1.5 times the file's
/// size; the caller must bound the file.
pub(super) fn decode(
    file: &[u8],
    charset: Option<&str>,
    notes: &mut ImportNotes,
) -> Result<String, String> {
    if let Some(text) = charset.and_then(|charset| decode_declared(file, charset)) {
        return Ok(text);
    }
    let marked = Encoding::for_bom(file).or_else(|| Some((detect_utf16(file)?, 0)));
    let (encoding, bom_bytes) = marked.unwrap_or((UTF_8, 0));
    let file = &file[bom_bytes..];
    if has_number_of_other_width(file, encoding) {
        return Err(MIXED.to_owned());
    }
    match decode_as(encoding, file) {
        Some(text) => Ok(text),
        None if encoding != UTF_8 => Err(UNKNOWN.to_owned()),
        None if cells(file).any(is_utf8_chinese) => {
            let warning = "the file mixes the encodings UTF-8 and GBK: both are read, but check its Chinese text";
            notes.warn(warning.to_owned());
            decode_mixed(file)
        }
        None if marked.is_some() => Err(MIXED.to_owned()),
        None => decode_as(GB18030, file).ok_or_else(|| UNKNOWN.to_owned()),
    }
}

fn decode_as(encoding: &'static Encoding, bytes: &[u8]) -> Option<String> {
    encoding.decode_without_bom_handling_and_without_replacement(bytes).map(String::from)
}

/// Short GBK text can also be valid UTF-8, and only the declared charset distinguishes them. HTTP
/// libraries also declare defaults such as ISO-8859-1, so a charset counts only if the bytes
/// support it.
fn decode_declared(file: &[u8], charset: &str) -> Option<String> {
    let encoding = Encoding::for_label(charset.as_bytes())?;
    let is_doubtful = encoding.is_single_byte()
        || !encoding.is_ascii_compatible()
        || Encoding::for_bom(file).is_some()
        // UTF-16.
        || file.contains(&0)
        || cells(file).any(is_utf8_chinese);
    if is_doubtful { None } else { decode_as(encoding, file) }
}

/// Detects UTF-16 without a byte order mark, in which every digit has a zero byte.
fn detect_utf16(file: &[u8]) -> Option<&'static Encoding> {
    let start = &file[..file.len().min(4_096)];
    let zeros = |from| start.iter().skip(from).step_by(2).filter(|byte| **byte == 0).count();
    let (even, odd) = (zeros(0), zeros(1));
    (even.max(odd) > 4 + start.len() / 16).then_some(if odd > even { UTF_16LE } else { UTF_16BE })
}

/// Detects UTF-16 joined with another encoding, as PowerShell's `>>` leaves it.
fn has_number_of_other_width(file: &[u8], encoding: &'static Encoding) -> bool {
    if encoding == UTF_8 {
        let is_wide = |run: &[u8]| run.chunks(2).all(|unit| matches!(unit, [b'0'..=b'9', 0]));
        file.contains(&0) && file.windows(2 * NUMBER_DIGITS).any(is_wide)
    } else {
        file.split(|byte| !byte.is_ascii_digit()).any(|run| run.len() >= NUMBER_DIGITS)
    }
}

/// Splits after the bytes that are part of no longer character, in UTF-8 or GB18030.
fn cells(file: &[u8]) -> impl Iterator<Item = &[u8]> {
    file.split_inclusive(|byte| matches!(byte, b',' | b';' | b'\t' | b'\r' | b'\n'))
}

/// Includes Chinese punctuation, and the byte order mark at the start of a joined file.
fn is_chinese(c: char) -> bool {
    matches!(c, '\u{4e00}'..='\u{9fff}' | '\u{3000}'..='\u{3011}' | '\u{feff}'..='\u{ffe5}')
}

/// Chinese in UTF-8 is often valid GBK too. GBK that is valid UTF-8 reads as a jumble of alphabets.
fn is_utf8_chinese(cell: &[u8]) -> bool {
    let is_other_alphabet =
        |c| matches!(c, '\u{100}'..='\u{1fff}' | '\u{2800}'..='\u{2fff}' | '\u{a000}'..='\u{fefe}');
    str::from_utf8(cell)
        .is_ok_and(|text| text.contains(is_chinese) && !text.contains(is_other_alphabet))
}

/// Read as UTF-8, a name such as 小谢 in GBK is two or three letters of other alphabets.
fn is_gbk_name(cell: &[u8]) -> bool {
    let text = str::from_utf8(cell).unwrap_or_default();
    let name = text.trim_matches(|c: char| c.is_ascii() && !c.is_alphanumeric());
    matches!(name.chars().count(), 2 | 3) && name.chars().all(|c| c.len_utf8() == 2)
}

/// Decodes cell by cell. A cell that fits both encodings takes that of the cell before it.
fn decode_mixed(file: &[u8]) -> Result<String, String> {
    let (mut text, mut encoding) = (String::with_capacity(file.len()), GB18030);
    for cell in cells(file) {
        if is_utf8_chinese(cell) {
            encoding = UTF_8;
        } else if str::from_utf8(cell).is_err() {
            // UTF-8 that is cut off within a character must fail, not pass as GBK.
            let start = cell.utf8_chunks().next().map_or("", |chunk| chunk.valid());
            let is_cut_off = encoding == UTF_8 && is_utf8_chinese(start.as_bytes());
            encoding = if is_cut_off { UTF_8 } else { GB18030 };
        } else if is_gbk_name(cell) {
            encoding = GB18030;
        }
        let Some(decoded) = decode_as(encoding, cell).or_else(|| decode_as(UTF_8, cell)) else {
            let line = text.replace("\r\n", "\n").matches(['\r', '\n']).count() + 1;
            return Err(format!("line {line}: {UNKNOWN}"));
        };
        text += &decoded;
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    fn gbk(text: &str) -> Vec<u8> {
        GB18030.encode(text).0.into_owned()
    }

    #[test]
    fn joined_files_are_read_with_a_warning() {
        // 小谢 in GBK is valid UTF-8, and 李四 and ¥ in UTF-8 are valid GBK.
        let (old, new) = ("张三,1\r\n小谢,2\r\n", "李四,¥3\n王小五,4\n");
        let cases = [
            ([gbk(old), new.into()].concat(), format!("{old}{new}"), 1),
            ([new.into(), gbk(old)].concat(), format!("{new}{old}"), 1),
            (["\u{feff}".into(), new.into(), gbk(old)].concat(), format!("{new}{old}"), 1),
            ([gbk(old), "\u{feff}a".into()].concat(), format!("{old}\u{feff}a"), 1),
            ([gbk("张三,"), "北京".into()].concat(), "张三,北京".to_owned(), 1),
            ([new.into(), gbk("郑伟\n张三")].concat(), format!("{new}郑伟\n张三"), 1),
            (gbk(old), old.to_owned(), 0),
            (gbk("张三,琚光华,濮凤华"), "张三,琚光华,濮凤华".to_owned(), 0),
        ];
        for (file, text, warnings) in cases {
            for charset in [None, Some("GBK"), Some("UTF-8")] {
                let mut notes = ImportNotes::default();
                assert_eq!(decode(&file, charset, &mut notes).unwrap(), text);
                assert_eq!(notes.warnings().len(), warnings, "{text}");
            }
        }
    }

    #[test]
    fn other_mixtures_are_refused() {
        let row = "13800100001\n";
        let wide: Vec<u8> = row.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let cases = [
            ([b"\xff\xfe", &wide[..], row.as_bytes()].concat(), "mixes encodings"),
            ([row.repeat(500).as_bytes(), &wide].concat(), "mixes encodings"),
            ("姓名\n李四".as_bytes()[..11].to_vec(), "line 2: "),
        ];
        for (file, cause) in cases {
            let problem = decode(&file, None, &mut ImportNotes::default()).unwrap_err();
            assert!(problem.contains(cause), "{problem}");
        }
    }
}
