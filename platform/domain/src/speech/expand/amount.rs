//! Amounts of money, with the sign on either side of the currency or as accounting brackets.

use super::cursor::Cursor;
use super::number::{self, Number};
use super::vocabulary::{Translations, Words, inflect};
use crate::speech::Kind;

pub(super) const CURRENCIES: Translations = &[
    ("JP¥ JPY 日元", "日元", "yen"),
    ("RMB¥ CN¥ ¥ rmb cny 元 yuan", "元", "yuan"),
    ("HK$ HKD 港元 港币", "港元", "Hong Kong dollar|Hong Kong dollars"),
    ("NT$ TWD", "新台币", "Taiwan dollar|Taiwan dollars"),
    ("S$ SGD", "新加坡元", "Singapore dollar|Singapore dollars"),
    ("A$ AU$ AUD", "澳元", "Australian dollar|Australian dollars"),
    ("C$ CA$ CAD", "加元", "Canadian dollar|Canadian dollars"),
    ("US$ USD", "美元", "US dollar|US dollars"),
    ("$ 美元 美金 dollars", "美元", "dollar|dollars"),
    ("€ EUR 欧元 euros", "欧元", "euro|euros"),
    ("£ GBP 英镑", "英镑", "pound|pounds"),
    ("₩ KRW", "韩元", "won"),
    ("₹ INR", "卢比", "rupee|rupees"),
    ("₽", "卢布", "rouble|roubles"),
    ("฿ THB", "泰铢", "baht"),
    ("¢", "美分", "cent|cents"),
];
const SCALES: Translations = &[
    ("万亿", "万亿", "trillion"),
    ("千万", "千万", "times ten million"),
    ("万 w W", "万", "times ten thousand"),
    ("亿", "亿", "hundred million"),
    ("千 k K thousand", "千", "thousand"),
    ("百万 m M million", "百万", "million"),
    ("B bn billion", "个十亿", "billion"),
];
/// After one of these, brackets hold the value itself and not an aside.
const VALUE_LABELS: Words =
    "为 是 : ： 额 计 利润 盈亏 损益 收益 结余 变动 调整 应缴 is of was at shows now balance";

pub(super) fn read(cursor: &mut Cursor) -> Option<String> {
    let start = *cursor;
    let mut is_negative = number::take_minus(cursor);
    let outer = take_currency(cursor);
    let has_bracket = cursor.take_one_of("(（").is_some();
    let prefix = outer.or_else(|| take_currency(cursor));
    is_negative |= prefix.is_some() && cursor.take_one_of("-").is_some();
    let mut number = Number::take(cursor)?;
    if has_bracket {
        cursor.take_one_of(")）")?;
    }
    let has_final_minus =
        number.decimals().len() == 2 && cursor.attempt(take_final_minus).is_some();
    // The currency of ¥3-5万 is spoken last, as its scale is.
    let upper = prefix.and_then(|_| cursor.attempt(take_upper_limit));
    let scale = prefix.and_then(|_| cursor.take_translated(SCALES));
    let suffix = cursor.attempt(take_suffix);
    if has_bracket {
        let is_formatted = number.decimals().len() == 2 || number.written.contains(',');
        let is_value = start.before().is_empty() || start.follows(VALUE_LABELS);
        let is_bare = prefix.is_none() && start.peek() == Some('(');
        is_negative = outer.or(suffix).is_some()
            || (is_formatted
                && is_bare
                && number.written.len() > 3
                && !start.follows("天 日 一 二 三 四 五 六 节"))
            || (is_value && (is_formatted || prefix.is_some()));
        is_negative.then_some(())?;
    }
    number.is_negative = is_negative || has_final_minus;
    let Some(currency) = suffix.or(prefix) else {
        return (has_bracket || has_final_minus).then(|| number.say(cursor));
    };
    if scale.is_none()
        && upper.is_none()
        && let Some(words) = say_with_cents(cursor, &number, currency)
    {
        return Some(words);
    }
    let currency = inflect(currency, number.is_one() && scale.is_none() && upper.is_none());
    let upper = upper.map(|upper| cursor.join(&[cursor.localise("到", "to"), &upper.say(cursor)]));
    Some(cursor.join(&[
        &number.say_count(cursor),
        &upper.unwrap_or_default(),
        scale.unwrap_or_default(),
        currency,
    ]))
}

pub(super) fn take_currency(cursor: &mut Cursor) -> Option<&'static str> {
    let currency = cursor.take_translated(CURRENCIES)?;
    cursor.skip_spaces();
    Some(currency)
}

/// Takes a currency after a number, unless it starts the next amount or another word.
fn take_suffix(cursor: &mut Cursor) -> Option<&'static str> {
    let (is_word, is_festival) = (cursor.precedes("元 yuan dollars"), cursor.precedes("元旦 元宵"));
    let currency = cursor.take_translated(CURRENCIES)?;
    let starts_amount = !is_word && (cursor.sees(Number::take) || cursor.continues_with("-("));
    (!starts_amount && !is_festival).then_some(currency)
}

/// Ledgers write 35.50- for -35.50.
fn take_final_minus(cursor: &mut Cursor) -> Option<()> {
    cursor.take_one_of("-")?;
    (cursor.peek().is_none() || cursor.precedes("元 yuan ， 。 ； , . ;")).then_some(())
}

fn take_upper_limit<'a>(cursor: &mut Cursor<'a>) -> Option<Number<'a>> {
    cursor.take_one_of("-~").filter(|_| !cursor.clause().contains('满'))?;
    Number::take(cursor)
}

fn say_with_cents(cursor: &Cursor, number: &Number, currency: &str) -> Option<String> {
    let cent = match currency {
        // 一分 alone could be a point or a minute.
        "元" if (0.01..0.1).contains(&number.magnitude()) => {
            return Some(cursor.say(Kind::Money, &number.plain())? + "钱");
        }
        "元" | "yuan" => return cursor.say(Kind::Money, &number.plain()),
        "pound|pounds" => "penny|pence",
        _ if currency.ends_with("dollars") || currency.ends_with("euros") => "cent|cents",
        _ => return None,
    };
    let (whole, cents) = number.written.split_once('.').filter(|(_, cents)| cents.len() <= 2)?;
    let cents: u32 = format!("{cents:0<2}").parse().ok().filter(|cents| *cents > 0)?;
    let whole = Number { written: whole, is_negative: false };
    let minus = if number.is_negative { "minus" } else { "" };
    let cents = cursor.join(&[&cursor.cardinal(cents), inflect(cent, cents == 1)]);
    Some(if whole.magnitude() == 0.0 {
        cursor.join(&[minus, &cents])
    } else {
        cursor.join(&[minus, &whole.say(cursor), inflect(currency, whole.is_one()), "and", &cents])
    })
}

#[cfg(test)]
mod tests {
    use crate::speech::Lang;
    use crate::speech::expand::tests::check;

    const CHINESE: &str = "
        尾号8001的账单为128.50元。 => 尾号八零零一的账单为一百二十八元五角。
        ￥1,234.05，余额-2元 => 一千二百三十四元零五分，余额负两元
        ¥3.5万，0.125元，12000000元 => 三点五万元，零点一二五元，一千二百万元
        ¥-35.50 => 负三十五元五角
        -¥35.50 => 负三十五元五角
        (35.50) => 负三十五点五零
        余额(35.50)元 => 余额负三十五元五角
        余额为(¥1,234.50) => 余额为负一千二百三十四元五角
        套餐(35.50元) => 套餐(三十五元五角)
        年费（¥35.50） => 年费（三十五元五角）
        ¥1,234.50元 => 一千二百三十四元五角
        $12.50 => 十二点五零美元
        HK$200 => 二百港元
        USD 1,200 => 一千二百美元
        101,102元 => 十万一千一百零二元
        ￥１，２３４．５０ => 一千二百三十四元五角
        3月余额-35元 => 三月余额负三十五元
        12月-35.5元 => 十二月负三十五元五角
        ¥3-5万 => 三到五万元
        +200.00元 => 加二百元
        1.2万元 => 一点二万元
        余额35.50- => 余额负三十五点五零
        RMB-35 => 负三十五元
        1 234.50元 => 一， 二百三十四元五角
        尾号8001-35.50元 => 尾号八零零一负三十五元五角
        应付100元-20元优惠 => 应付一百元减二十元优惠
        3/15 -35.50元 => 三月十五日 负三十五元五角
    ";

    const ENGLISH: &str = "
        $12.50 on the 3rd => twelve dollars and fifty cents on the third
        -$35.50 => minus thirty five dollars and fifty cents
        $-0.50 => minus fifty cents
        Your balance is ($35.50) => Your balance is minus thirty five dollars and fifty cents
        Your fee ($35.50) is due => Your fee (thirty five dollars and fifty cents) is due
        £1.01 => one pound and one penny
        $1.5M => one point five million dollars
        $5-10 => five to ten dollars
        1,200 USD => one thousand two hundred US dollars
        €20/month => twenty euros per month
    ";

    #[test]
    fn reads_the_cases() {
        check(Lang::Zh, CHINESE);
        check(Lang::En, ENGLISH);
    }
}
