//! Chinese numerals: `[DBNum1]` for 一百二十三, and `[DBNum2]` for 壹佰贰拾叁.

/// Up to 9999亿.
const MAX_CARDINAL_DIGITS: usize = 12;

pub(super) struct Numerals {
    digits: [char; 10],
    places: [&'static str; 4],
}

pub(super) const ORDINARY: Numerals = Numerals {
    digits: ['〇', '一', '二', '三', '四', '五', '六', '七', '八', '九'],
    places: ["", "十", "百", "千"],
};
const FINANCIAL: Numerals = Numerals {
    digits: ['零', '壹', '贰', '叁', '肆', '伍', '陆', '柒', '捌', '玖'],
    places: ["", "拾", "佰", "仟"],
};

impl Numerals {
    pub(super) fn from_tag(tag: &str) -> Option<&'static Self> {
        match tag.to_ascii_lowercase().as_str() {
            "dbnum1" => Some(&ORDINARY),
            "dbnum2" => Some(&FINANCIAL),
            _ => None,
        }
    }

    /// Rewrites a formatted number. Unless it `is_cardinal`, it is written digit by digit.
    pub(super) fn rewrite(&self, text: &str, is_cardinal: bool) -> String {
        let (before, rest) = text.split_at(text.find(|c: char| c.is_ascii_digit()).unwrap_or(0));
        let (whole, after) = rest.split_at(rest.bytes().take_while(u8::is_ascii_digit).count());
        let whole = if is_cardinal { self.cardinal(whole) } else { self.digit_by_digit(whole) };
        // Beside Chinese numerals, a minus or a point would be silent.
        before.replace('-', "负") + &whole + &self.digit_by_digit(after).replace('.', "点")
    }

    pub(super) fn digit_by_digit(&self, text: &str) -> String {
        text.chars().map(|c| c.to_digit(10).map_or(c, |d| self.digits[d as usize])).collect()
    }

    /// Writes a field of a date or time, which has 十二 for 一十二.
    pub(super) fn date_field(&self, digits: &str) -> String {
        self.cardinal(digits).replace("一十", "十")
    }

    fn cardinal(&self, digits: &str) -> String {
        if digits.len() > MAX_CARDINAL_DIGITS || digits.starts_with('0') {
            return self.digit_by_digit(digits);
        }
        let (mut text, mut follows_zero, mut is_group_used) = (String::new(), false, false);
        for (digit, power) in digits.bytes().zip((0..digits.len()).rev()) {
            if digit != b'0' {
                text.extend(follows_zero.then_some(self.digits[0]));
                text.push(self.digits[usize::from(digit - b'0')]);
                text += self.places[power % 4];
                is_group_used = true;
            }
            follows_zero = digit == b'0';
            if power % 4 == 0 && is_group_used {
                text += ["", "万", "亿"][power / 4];
                (follows_zero, is_group_used) = (false, false);
            }
        }
        text
    }
}
