//! Fractions, mixed numbers, and positions such as 第3/12期.

use super::cursor::Cursor;
use super::number;
use super::vocabulary::{PLACES, QUANTITY_LABELS, Words};

const WORDS_BEFORE: Words = "到账 完成 占 剩 剩余 超过 不足 不到 达到 约 仅 只有 已用 使用 用去 每次 服 服用 付 退 退还 返还 已还 \
    缴纳 收取 扣除 减 减少 减免 增加 下降 进度 比例 额的 款的 费的 量的 价的 数的 低于 高于 少于 了 第 评分 得分 \
    received completed take about only than used paid add least";
const WORDS_AFTER: Words = "片 粒 杯 勺 袋 包 瓶 支 英寸 寸 以上 以下 左右 处 决赛 业主 的业主 的人 的用户 的客户 的费用 的金额 的款 的货款 首付 定金 price hour of off cup cups tablet teaspoon tsp inch mile full";
const POSITION_LABELS: Words = "排名 名次 step page part installment instalment payment attempt rated rating score scored parcel package";

/// Whether the words around a pair of numbers say that it is a part of a whole.
pub(super) fn is_expected(start: &Cursor, end: &Cursor) -> bool {
    let is_booked = start.follows("预约 预约了 预订了 报名了");
    (start.has_label(WORDS_BEFORE) && !is_booked)
        || start.has_label(POSITION_LABELS)
        || end.precedes(WORDS_AFTER)
}

pub(super) fn read(cursor: &mut Cursor) -> Option<String> {
    let start = *cursor;
    let minus = if number::take_minus(cursor) { cursor.localise("负", "minus") } else { "" };
    let whole =
        cursor.attempt(|cursor| take_term(cursor).filter(|_| cursor.take_one_of(" ").is_some()));
    let numerator = take_term(cursor)?;
    cursor.take_one_of("/")?;
    let denominator = take_term(cursor)?;
    if start.follows("/") || cursor.continues_with("/.,:") || cursor.precedes(PLACES) {
        return None;
    }
    if let Some(whole) = whole {
        let is_mixed = numerator < denominator && (denominator <= 10 || denominator == 16);
        let part = say(cursor, numerator, denominator);
        return is_mixed.then(|| {
            cursor.join(&[minus, &cursor.cardinal(whole), cursor.localise("又", "and"), &part])
        });
    }
    let (part, total) = (cursor.cardinal(numerator), cursor.cardinal(denominator));
    let is_common = numerator < denominator && denominator <= 4;
    let ends_clause = !cursor.rest().trim_start().starts_with(char::is_alphanumeric);
    // Without such a label, 下次复查1/4 may be a date.
    let is_quantity = start.before().is_empty()
        || (cursor.is_chinese() && (start.has_label(QUANTITY_LABELS) || start.follows("的 副本")));
    let words = if cursor.since(start) == "24/7" && !cursor.is_chinese() {
        format!("{part} {total}")
    } else if numerator > denominator || (start.follows("第") && numerator + 1 == denominator) {
        // 第2/3页 may be two pages.
        return None;
    } else if start.follows("第 已还 重试 完成 剩余 已用")
        && let Some(unit) = cursor.take("期 页 次 步 批 件 节")
    {
        // The pause keeps what follows from being said of the total.
        let pause = if cursor.peek().is_some_and(char::is_alphanumeric) { "，" } else { "" };
        format!("{part}{unit}，共{total}{unit}{pause}")
    } else if start.has_label(POSITION_LABELS) {
        cursor.join(&[&part, cursor.localise("，共", "out of"), &total])
    } else if start.follows("第") {
        return None;
    } else if is_expected(&start, cursor) || (is_common && ends_clause && is_quantity) {
        say(cursor, numerator, denominator)
    } else {
        return None;
    };
    Some(cursor.join(&[minus, &words]))
}

fn take_term(cursor: &mut Cursor) -> Option<u32> {
    cursor.take_digits(1..=5).filter(|digits| !digits.starts_with('0'))?.parse().ok()
}

fn say(cursor: &Cursor, numerator: u32, denominator: u32) -> String {
    let (part, total) = (cursor.cardinal(numerator), cursor.cardinal(denominator));
    let plural = if numerator == 1 { "" } else { "s" };
    match denominator {
        _ if cursor.is_chinese() => format!("{total}分之{part}"),
        _ if numerator == denominator || denominator > 9 => format!("{part} out of {total}"),
        2 => format!("{part} half"),
        4 => format!("{part} quarter{plural}"),
        _ => format!("{part} {}{plural}", number::ordinal(&total)),
    }
}

#[cfg(test)]
mod tests {
    use crate::speech::Lang;
    use crate::speech::expand::tests::check;

    const CHINESE: &str = "
        到账1/3 => 到账三分之一
        1 1/2 => 一又二分之一
        每次½片 => 每次二分之一片
        第3/12期 => 第三期，共十二期
        已完成3/15 => 已完成十五分之三
        2/3的业主 => 三分之二的业主
        1/2号线 => 一、二号线
        进度85/100 => 进度一百分之八十五
        评分4.8/5 => 评分四点八斜杠五
        需2/3业主同意 => 需三分之二业主同意
        完成1/3后付款 => 完成三分之一后付款
        下次复查1/4 => 下次复查一斜杠四
        中奖概率1/3 => 中奖概率三分之一
        是去年的1/3 => 是去年的三分之一
    ";

    const ENGLISH: &str = "
        1/3 of it => one third of it
        1 1/2 tablets => one and one half tablets
        3/4 cup => three quarters cup
        step 2/5 => step two out of five
        open 24/7 => open twenty four seven
        1/2 price => one half price
    ";

    #[test]
    fn reads_the_cases() {
        check(Lang::Zh, CHINESE);
        check(Lang::En, ENGLISH);
    }
}
