//! Where a mainland number was issued. The data is libphonenumber's; see `areas/README.md`.

use std::io::Read;
use std::ops::Range;
use std::sync::LazyLock;

use flate2::read::GzDecoder;
use yunling_domain::{Number, NumberClass};

const PACKED: &[u8] = include_bytes!("../areas/areas.bin.gz");
/// The first seven digits of mobile numbers.
const BLOCKS: Range<usize> = 1_300_000..2_000_000;

static AREAS: LazyLock<Areas> =
    LazyLock::new(|| Areas::unpack().expect("the embedded area file is valid"));

struct Areas {
    /// Two bytes per mobile block: its position in `places` from 1, or 0.
    blocks: Vec<u8>,
    places: Vec<Place>,
}

struct Place {
    code: String,
    name: String,
}

impl Areas {
    fn unpack() -> Option<Self> {
        let mut file = GzDecoder::new(PACKED);
        let (mut blocks, mut text) = (vec![0; BLOCKS.len() * 2], String::new());
        file.read_exact(&mut blocks).ok()?;
        file.read_to_string(&mut text).ok()?;
        let places = text.lines().map(|line| {
            let (code, name) = line.split_once(' ')?;
            Some(Place { code: code.to_owned(), name: name.to_owned() })
        });
        Some(Self { blocks, places: places.collect::<Option<_>>()? })
    }
}

/// The Chinese place name of a mobile or landline number, such as `浙江省杭州市`.
pub fn of(number: &Number) -> Option<&'static str> {
    place(number).map(|place| place.name.as_str())
}

/// The area code of that place, such as `0571`.
pub fn code_of(number: &Number) -> Option<&'static str> {
    place(number).map(|place| place.code.as_str())
}

fn place(number: &Number) -> Option<&'static Place> {
    let national = number.national();
    match number.class() {
        NumberClass::Landline => {
            AREAS.places.iter().find(|place| national.starts_with(&place.code))
        }
        NumberClass::Mobile => {
            let block = national.get(..7)?.parse::<usize>().ok()?.checked_sub(BLOCKS.start)?;
            let line = u16::from_le_bytes(*AREAS.blocks.get(block * 2..)?.first_chunk()?);
            AREAS.places.get(usize::from(line).checked_sub(1)?)
        }
        _ => None,
    }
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
            assert_eq!(of(&number).zip(code_of(&number)), expected, "{text}");
        }
    }
}
