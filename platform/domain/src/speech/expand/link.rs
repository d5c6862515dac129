//! Web and email addresses, in which every sign is named.

use super::cursor::Cursor;
use super::sign;
use super::vocabulary::{Words, strip_first};

const DOMAINS: Words = "com cn net org gov edu io example";

pub(super) fn read(cursor: &mut Cursor) -> Option<String> {
    cursor.peek().filter(char::is_ascii_alphanumeric)?;
    let mut ahead = *cursor;
    let link = ahead.take_while(|c| c.is_ascii_alphanumeric() || "./:@-_?=&#%+~".contains(c));
    let link = link.trim_end_matches(['.', '?', ':', '~']);
    let is_link = link.contains("://")
        || link.starts_with("www.")
        || link.split('.').skip(1).any(|part| strip_first(part, DOMAINS).is_some());
    is_link.then(|| {
        cursor.take_bytes(link.len());
        sign::spell_with_names(cursor, link)
    })
}

#[cfg(test)]
mod tests {
    use crate::speech::Lang;
    use crate::speech::expand::tests::check;

    const CHINESE: &str = "
        访问www.example.com/a-1 => 访问www点example点com斜杠a杠一
        发至hr_01@example.com。 => 发至hr下划线零一艾特example点com。
    ";

    const ENGLISH: &str = "
        See example.com/pay. => See example dot com slash pay.
    ";

    #[test]
    fn reads_the_cases() {
        check(Lang::Zh, CHINESE);
        check(Lang::En, ENGLISH);
    }
}
