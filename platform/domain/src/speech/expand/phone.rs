//! Phone numbers: digit by digit, with a pause between their groups.

use super::cursor::Cursor;
use super::vocabulary::{MONEY_UNITS, QUANTITY_LABELS, Words};
use super::{date, measure};

const LABELS: Words = "电话 手机 手机号 号码 热线 专线 座机 传真 致电 拨打 拨 联系 客服 回电 call dial phone tel hotline fax";
/// These follow counts of calls. Other units may start a name or a phrase: 95588人工服务.
const COUNTS: Words = "个 次 条 分钟 % times";
const MAX_GROUPS: usize = 6;

pub(super) fn read(cursor: &mut Cursor) -> Option<String> {
    let start = *cursor;
    let has_plus = !cursor.is_after_digit() && cursor.take_one_of("+").is_some();
    let mut groups = vec![take_group(cursor)?];
    while groups.len() < MAX_GROUPS
        && let Some(group) = cursor.attempt(|cursor| take_next_group(cursor, &groups))
    {
        groups.push(group);
    }
    let digits = groups.concat();
    let is_phone = has_phone_shape(&groups)
        || (has_plus && digits.len() >= 8)
        || (digits.len() >= 5 && start.has_label(LABELS) && !start.sees(date::read))
        || (is_service_number(cursor.since(start)) && !measure::has_unit(cursor));
    let is_quantity = cursor.continues_with(".")
        || cursor.precedes(MONEY_UNITS)
        || cursor.precedes(COUNTS)
        || start.has_label(QUANTITY_LABELS);
    if !is_phone || is_quantity {
        return None;
    }
    let groups: Vec<String> = groups.iter().map(|group| cursor.spell(group)).collect();
    let plus = if has_plus { cursor.localise("加", "plus") } else { "" };
    let extension = cursor
        .attempt(|cursor| cursor.take("ext. ext x").filter(|_| cursor.skip_spaces().is_at_digit()));
    let extension = extension.map_or("", |_| cursor.localise("转", ", extension"));
    Some(cursor.join(&[plus, &groups.join(cursor.localise("，", ", ")), extension]))
}

/// Takes digits, or an area code in brackets.
fn take_group<'a>(cursor: &mut Cursor<'a>) -> Option<&'a str> {
    if cursor.take_one_of("(（").is_none() {
        return cursor.take_digits(1..=15);
    }
    let area = cursor.take_digits(2..=4)?;
    cursor.take_one_of(")）").map(|_| area)
}

fn take_next_group<'a>(cursor: &mut Cursor<'a>, earlier: &[&str]) -> Option<&'a str> {
    let is_spaced = cursor.take_one_of("- ") == Some(" ");
    let group = take_group(cursor)?;
    // 95588 24小时 and 13800138000 100元 have one group.
    let is_complete = group.len() < 3 || has_phone_shape(earlier);
    let is_other_value = is_spaced && is_complete && measure::has_unit(cursor);
    (!is_other_value && !cursor.continues_with(":.")).then_some(group)
}

fn has_phone_shape(groups: &[&str]) -> bool {
    let lengths: Vec<usize> = groups.iter().map(|group| group.len()).collect();
    match (groups[0].as_bytes(), lengths.as_slice()) {
        ([b'1', ..], [11] | [3, 4, 4] | [1, 3, 3, 4]) | (_, [3, 3, 4]) => true,
        ([b'0', ..], [7..=15, ..] | [3 | 4, 7 | 8, ..] | [3 | 4, 3 | 4, 4]) => true,
        ([b'4' | b'8', b'0', b'0', ..], _) => lengths.iter().sum::<usize>() == 10,
        _ => false,
    }
}

/// 95588, 12345 or 10086. Round numbers are more often quantities.
fn is_service_number(written: &str) -> bool {
    written.len() == 5
        && written.bytes().all(|byte| byte.is_ascii_digit())
        && !written.ends_with("00")
        && ["95", "96", "123", "100"].iter().any(|prefix| written.starts_with(prefix))
}

#[cfg(test)]
mod tests {
    use crate::speech::Lang;
    use crate::speech::expand::tests::check;

    const CHINESE: &str = "
        号码是139 0200 3000 => 号码是一三九，零二零零，三零零零
        致电010-80001001或13800138000 => 致电零一零，八零零零一零零一或一三八零零一三八零零零
        13800138000张经理 => 一三八零零一三八零零零张经理
        请拨打95588人工服务 => 请拨打九五五八八人工服务
        已拨打120人，号码300个 => 已拨打一百二十人，号码三百个
        详询400-820-8820转8001 => 详询四零零，八二零，八八二零转八零零一
        电话(010)8000 1001 => 电话零一零，八零零零，一零零一
        +86 139-0200-3000 => 加八六，一三九，零二零零，三零零零
        详询95588 => 详询九五五八八
        市民热线12345 24小时受理 => 市民热线一二三四五 二十四小时受理
        电话0571-80001001/80001002 => 电话零五七一，八零零零一零零一，或八零零零一零零二
        骑手700123456789012 => 骑手七零零一二三四五六七八九零一二
        王师傅-13902003000 => 王师傅，一三九零二零零三零零零
        请拨打110或119 => 请拨打一一零或一一九
        积分12345 => 积分一万二千三百四十五
        联系8000 1001 => 联系八零零零，一零零一
    ";

    const ENGLISH: &str = "
        Call (415) 555-0132 ext. 204 => Call four one five, five five five, zero one three two, extension two zero four
        Call 1-800-555-0199. => Call one, eight zero zero, five five five, zero one nine nine.
        Reach us at +44 20 7946 0958 => Reach us at plus four four, two zero, seven nine four six, zero nine five eight
        Dial 911 now => Dial nine one one now
        Call 555-0132 x204 => Call five five five, zero one three two, extension two zero four
        Call 415.555.0132 => Call four one five dot five five five dot zero one three two
    ";

    #[test]
    fn reads_the_cases() {
        check(Lang::Zh, CHINESE);
        check(Lang::En, ENGLISH);
    }
}
