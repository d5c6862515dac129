//! Looks up where a mainland number was issued. The data is libphonenumber's; see
//! `areas/README.md`.

use std::io::Read;
use std::ops::Range;
use std::sync::LazyLock;

use flate2::read::GzDecoder;
use yunling_domain::{Number, NumberClass};

const PACKED: &[u8] = include_bytes!("../areas/areas.bin.gz");
/// The first seven digits of mobile numbers.
const BLOCKS: Range<usize> = 1_300_000..2_000_000;
/// Mobile prefixes that are in use, but absent from the data.
pub const MISSING_PREFIXES: [&str; 16] = [
    "162", "165", "166", "167", "171", "172", "175", "190", "191", "192", "193", "195", "196",
    "197", "198", "199",
];

static AREAS: LazyLock<Areas> =
    LazyLock::new(|| Areas::unpack().expect("the embedded area file is valid"));

struct Areas {
    /// Two bytes per mobile block: its 1-based position in `areas`, or 0 if unknown.
    blocks: Vec<u8>,
    areas: Vec<Area>,
}

struct Area {
    code: String,
    name: String,
}

impl Areas {
    fn unpack() -> Option<Self> {
        let mut file = GzDecoder::new(PACKED);
        let (mut blocks, mut text) = (vec![0; BLOCKS.len() * 2], String::new());
        file.read_exact(&mut blocks).ok()?;
        file.read_to_string(&mut text).ok()?;
        let areas = text.lines().map(|line| {
            let (code, name) = line.split_once(' ')?;
            Some(Area { code: code.to_owned(), name: name.to_owned() })
        });
        Some(Self { blocks, areas: areas.collect::<Option<_>>()? })
    }
}

/// Returns the Chinese name of an area code, such as `浙江省杭州市`. Some cities share a code, and a
/// mobile number's digits then choose among them.
pub fn place(digits: &str, code: &str) -> Option<&'static str> {
    let mut areas = mobile_block(digits).into_iter().chain(&AREAS.areas);
    areas.find(|area| area.code == code).map(|area| area.name.as_str())
}

/// Returns the area code for the first seven or more digits of a mobile number.
pub fn mobile_code(digits: &str) -> Option<&'static str> {
    mobile_block(digits).map(|area| area.code.as_str())
}

/// Returns a mobile or landline number's area code, such as `0571`.
pub fn code_of(number: &Number) -> Option<&'static str> {
    find_area(number).map(|area| area.code.as_str())
}

fn find_area(number: &Number) -> Option<&'static Area> {
    let national = number.national();
    match number.class() {
        NumberClass::Landline => AREAS.areas.iter().find(|area| national.starts_with(&area.code)),
        NumberClass::Mobile => mobile_block(national),
        _ => None,
    }
}

fn mobile_block(digits: &str) -> Option<&'static Area> {
    let block = digits.get(..7)?.parse::<usize>().ok()?.checked_sub(BLOCKS.start)?;
    let position = u16::from_le_bytes(*AREAS.blocks.get(block * 2..)?.first_chunk()?);
    AREAS.areas.get(usize::from(position).checked_sub(1)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mobiles_and_landlines_have_a_place_and_an_area_code() {
        for (text, expected) in [
            ("13800100001", Some(("北京市", "010"))),
            ("+8613805710001", Some(("浙江省杭州市", "0571"))),
            ("13808000001", Some(("四川省成都市", "028"))),
            ("057188880001", Some(("浙江省杭州市", "0571"))),
            ("02180001001", Some(("上海市", "021"))),
            ("4008001234", None),
            ("+14155550100", None),
        ] {
            let number = Number::parse_dialable(text).expect(text);
            let name = code_of(&number).and_then(|code| place(number.national(), code));
            assert_eq!(name.zip(code_of(&number)), expected, "{text}");
        }
    }
}
