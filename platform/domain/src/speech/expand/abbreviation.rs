//! English abbreviations that engines would spell out or misread.

use super::cursor::Cursor;
use super::vocabulary::Translations;

const ABBREVIATIONS: Translations = &[
    ("Mon", "周一", "Monday"),
    ("Tue Tues", "周二", "Tuesday"),
    ("Wed", "周三", "Wednesday"),
    ("Thu Thur Thurs", "周四", "Thursday"),
    ("Fri", "周五", "Friday"),
    ("Sat", "周六", "Saturday"),
    ("Rm. Rm", "房间", "room"),
    ("Apt. Apt", "公寓", "apartment"),
    ("Bldg. Bldg", "楼栋", "building"),
    ("p.a.", "每年", "per annum"),
];

pub(super) fn take(cursor: &mut Cursor) -> Option<&'static str> {
    // Sun is also a surname.
    if cursor.follows("- ~ on") && cursor.take("Sun").is_some() {
        return Some(cursor.localise("周日", "Sunday"));
    }
    cursor.take_translated(ABBREVIATIONS)
}

#[cfg(test)]
mod tests {
    use crate::speech::Lang;
    use crate::speech::expand::tests::check;

    const CHINESE: &str = "
        Mon-Fri营业 => 周一到周五营业
    ";

    const ENGLISH: &str = "
        Sat-Sun => Saturday to Sunday
        Mr Sun is in Rm 1205 => Mr Sun is in room one two zero five
        2% p.a. => two percent per annum
    ";

    #[test]
    fn reads_the_cases() {
        check(Lang::Zh, CHINESE);
        check(Lang::En, ENGLISH);
    }
}
