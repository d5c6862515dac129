//! Plain numbers, and the parsing of signs and thousands separators that all classes share.

use super::cursor::Cursor;
use super::vocabulary::{MONEY_UNITS, PLACES, QUANTITY_LABELS, Words};
use super::{Class, amount, code, date, measure, phone, range, sign, time};
use crate::speech::Kind;

pub(super) const ORDINAL_ENDINGS: Words = "st nd rd th";
const ERROR_CODES: Words =
    "错误码 返回码 状态码 故障码 退出码 响应码 结果码 异常码 代码 error errno code";
/// 2 is read as 两 before these.
const LIANG_UNITS: Words = "块 万 亿 千 百 个 件 次 位 名 人 张 笔 台 份 条 只 天 周 年 岁 秒 点 米 克 斤 吨 倍 小 公 分钟 \
    片 粒 瓶 盒 箱 袋 套 辆 间 晚 项 种 家 桌 课时 学分 大 节 场 杯 包 本 手 罐 磅 剂 针 颗 支 根 桶 遍 趟 滴 部";

/// A number as written.
pub(super) struct Number<'a> {
    pub(super) is_negative: bool,
    /// Without the sign: `1,234.50`.
    pub(super) written: &'a str,
}

impl<'a> Number<'a> {
    pub(super) fn take(cursor: &mut Cursor<'a>) -> Option<Self> {
        let start = *cursor;
        let is_bare_decimal =
            cursor.continues_with(".") && cursor.before().ends_with([' ', '$', '¥', '-']);
        if !is_bare_decimal && cursor.attempt(take_grouped).is_none() {
            cursor.take_digits(1..=usize::MAX)?;
        }
        if cursor.continues_with(".") {
            cursor.take_one_of(".");
            cursor.take_digits(1..=usize::MAX);
        }
        Some(Self { is_negative: false, written: cursor.since(start) })
    }

    pub(super) fn take_signed(cursor: &mut Cursor<'a>) -> Option<Self> {
        let is_negative = take_minus(cursor);
        Some(Self { is_negative, ..Self::take(cursor)? })
    }

    /// The form that the grammar takes: `-1234.50`.
    pub(super) fn plain(&self) -> String {
        format!("{}0{}", if self.is_negative { "-" } else { "" }, self.written.replace(',', ""))
    }

    pub(super) fn magnitude(&self) -> f64 {
        self.plain().parse().map_or(0.0, f64::abs)
    }

    pub(super) fn decimals(&self) -> &str {
        self.written.split_once('.').map_or("", |(_, decimals)| decimals)
    }

    pub(super) fn is_one(&self) -> bool {
        self.magnitude() == 1.0
    }

    pub(super) fn is_digits(&self) -> bool {
        !self.is_negative && !self.written.contains([',', '.'])
    }

    pub(super) fn is_padded(&self) -> bool {
        matches!(self.written.as_bytes(), [b'0', b'0'..=b'9', ..])
    }

    /// A number that is too long for the grammar is read digit by digit.
    pub(super) fn say(&self, cursor: &Cursor) -> String {
        cursor.say(Kind::Number, &self.plain()).unwrap_or_else(|| {
            let minus = if self.is_negative { cursor.localise("负", "minus") } else { "" };
            let parts: Vec<String> =
                self.written.split('.').map(|part| cursor.spell(part)).collect();
            cursor.join(&[minus, &parts.join(cursor.localise("点", " point "))])
        })
    }

    /// As [`Self::say`], but with 两 for 2.
    pub(super) fn say_count(&self, cursor: &Cursor) -> String {
        let words = self.say(cursor);
        if words == "二" { "两".to_owned() } else { words }
    }
}

pub(super) fn read(cursor: &mut Cursor) -> Option<String> {
    let start = *cursor;
    let number = Number::take_signed(cursor)?;
    if !cursor.is_chinese() && cursor.peek() != Some(' ') && cursor.take(ORDINAL_ENDINGS).is_some()
    {
        return Some(ordinal(&number.say(cursor)));
    }
    if let Some(power) = cursor.attempt(read_exponent) {
        return Some(cursor.join(&[&number.say(cursor), &power]));
    }
    if number.is_negative && start.has_label(ERROR_CODES) {
        return Some(cursor.join(&[
            cursor.localise("负", "minus"),
            &sign::spell_with_names(cursor, number.written),
        ]));
    }
    let words = say_in_context(&number, &start, cursor);
    // Without a pause, 20 5 would be heard as 25.
    Some(words + if cursor.continues_with(" ") { cursor.pause() } else { "" })
}

/// The E+05 of 1.23E+05, or the ^9 of 10^9.
fn read_exponent(cursor: &mut Cursor) -> Option<String> {
    let start = *cursor;
    let is_of_ten = cursor.take_one_of("Ee^")? != "^";
    if cursor.take_one_of("+-").is_none() && is_of_ten {
        return None;
    }
    cursor.take_digits(1..=3)?;
    let power = cursor.say(Kind::Number, &cursor.since(start)[1..])?;
    let base = if is_of_ten { cursor.localise("乘十", "times ten") } else { "" };
    Some(cursor.join(&[
        base,
        cursor.localise("的", "to the power of"),
        &power,
        cursor.localise("次方", ""),
    ]))
}

pub(super) fn say_in_context(number: &Number, start: &Cursor, end: &Cursor) -> String {
    if number.is_padded()
        && start.follows("点 时")
        && end.precedes("分")
        && number.magnitude() > 0.0
    {
        end.cardinal(0) + &number.say(end)
    } else if number.written.len() == 2 && end.precedes("折") && !number.written.ends_with('0') {
        end.spell(number.written)
    } else if end.precedes(LIANG_UNITS) && !end.precedes("年级") && !start.follows("第 按 回复")
    {
        number.say_count(end)
    } else {
        number.say(end)
    }
}

/// Turns "twenty one" into "twenty first".
pub(super) fn ordinal(cardinal: &str) -> String {
    let endings = [
        ("one", "first"),
        ("two", "second"),
        ("three", "third"),
        ("ve", "fth"),
        ("eight", "eighth"),
        ("nine", "ninth"),
        ("y", "ieth"),
    ];
    let irregular =
        endings.iter().find_map(|(from, to)| Some(cardinal.strip_suffix(from)?.to_owned() + to));
    irregular.unwrap_or_else(|| format!("{cardinal}th"))
}

/// Takes a hyphen that is a minus sign.
pub(super) fn take_minus(cursor: &mut Cursor) -> bool {
    let start = *cursor;
    let minus = cursor.attempt(|cursor| {
        cursor.take_one_of("-")?;
        // A spaced hyphen is a dash, except in 余额 - 35.5.
        if start.follows("为 是 is : ： 余额 盈亏 利润 结余 变动 收益 气温 温度")
        {
            cursor.skip_spaces();
        }
        let mut end = Some(*cursor).filter(|next| next.peek() != Some(' '))?;
        amount::take_currency(&mut end);
        let number = Number::take(&mut end)?;
        let is_hyphen = joins_previous(&start, &number, &end)
            || is_in_address(&start, &number, &end)
            || cannot_be_negative(&start, cursor, &number)
            || range::is_at_connector(&start);
        (!is_hyphen).then_some(())
    });
    minus.is_some()
}

fn is_quantity(number: &Number, end: &Cursor) -> bool {
    measure::has_unit(end) || !number.is_digits()
}

/// 88-1 and A-101, but not 尾号8001-35元 or ETC-35元.
fn joins_previous(dash: &Cursor, number: &Number, end: &Cursor) -> bool {
    if dash.is_after_digit() {
        let follows_label = [Class::Code, Class::Date, Class::Time]
            .into_iter()
            .any(|class| dash.is_just_after(class));
        return !(follows_label && is_quantity(number, end));
    }
    let follows_letter = dash.before().ends_with(|c: char| c.is_ascii_alphabetic());
    let is_value =
        dash.follows(QUANTITY_LABELS) || dash.follows("errno") || end.precedes("元 % ℃ °");
    dash.follows("LPR") || (follows_letter && !is_value)
}

/// 阳光小区-3栋, 3栋-502 and 物业费-3月.
fn is_in_address(dash: &Cursor, number: &Number, end: &Cursor) -> bool {
    let follows_place = dash.follows(PLACES) || dash.follows("区 楼 层 排 码 订单 工单 货架 分机");
    let is_part = !is_quantity(number, end) || end.precedes("层- 楼-");
    end.precedes(PLACES)
        || end.precedes("月 年 期")
        || (follows_place && is_part && !dash.follows(ERROR_CODES) && !dash.follows("楼层"))
}

/// A code, a phone number, a date or a time.
fn cannot_be_negative(dash: &Cursor, next: &Cursor, number: &Number) -> bool {
    // Five digits may only look like a hotline.
    let is_phone = number.written.len() != 5 && next.sees(phone::read);
    let is_date =
        (number.is_digits() || dash.follows("通知 提醒 提示 公告")) && next.sees(date::read);
    number.is_padded()
        || next.sees(time::read)
        || ((is_phone || is_date) && !dash.has_label(QUANTITY_LABELS))
}

/// Takes 1,234,567, but not a list such as 101,102室.
fn take_grouped(cursor: &mut Cursor) -> Option<()> {
    let (start, mut ahead) = (*cursor, *cursor);
    let run = ahead.take_while(|c| c.is_ascii_digit() || c == ',');
    let mut parts = run.split(',');
    let first =
        parts.next().filter(|first| (1..=3).contains(&first.len()) && !first.starts_with('0'))?;
    let groups: Vec<&str> =
        std::iter::once(first).chain(parts.take_while(|part| part.len() == 3)).collect();
    if groups.len() == 1 {
        return None;
    }
    cursor.take_bytes(groups.join(",").len());
    (!is_list(&groups, &start, cursor)).then_some(())
}

fn is_list(groups: &[&str], start: &Cursor, end: &Cursor) -> bool {
    if end.continues_with(".")
        || amount::CURRENCIES.iter().any(|(signs, ..)| start.follows(signs))
        || groups.iter().any(|group| group.starts_with('0'))
    {
        return false;
    }
    let is_in_list =
        start.previous().is_some_and(|previous| previous.gap == "," && previous.written.len() <= 3)
            && start.before().ends_with(',');
    let is_rising = groups[0].len() == 3 && groups.is_sorted_by(|a, b| a < b);
    let is_price_list =
        is_rising && groups.len() > 2 && groups.iter().all(|group| group.ends_with("00"));
    // 1,502室 is a building and a room, but 1,200座 and 1,250业主 are counts.
    if groups[0].len() < 3 {
        return (is_in_list && !measure::has_unit(end)) || end.precedes("室 号 房间 路公交");
    }
    if is_in_list || is_price_list || end.precedes(PLACES) || code::precedes_suffix(*end) {
        return true;
    }
    if end.precedes(MONEY_UNITS) || start.has_label(QUANTITY_LABELS) {
        return false;
    }
    let are_neighbours =
        is_rising && (groups[0][..2] == groups[1][..2] || groups[0][1..] == groups[1][1..]);
    let is_named = code::follows_hint(start)
        || start.has_label("公交 线路 routes buses units gates flights apartments");
    (are_neighbours || is_named) && (end.precedes("户") || !measure::has_unit(end))
}

#[cfg(test)]
mod tests {
    use crate::speech::Lang;
    use crate::speech::expand::tests::check;

    const CHINESE: &str = "
        余额-35.5 => 余额负三十五点五
        余额−35.5 => 余额负三十五点五
        余额－３５．５ => 余额负三十五点五
        余额–35.5 => 余额负三十五点五
        积分-200 => 积分负二百
        地下-2层 => 地下负二层
        阳光小区-3栋 => 阳光小区，三栋
        温馨提示——3天后到期 => 温馨提示，三天后到期
        共1,200户 => 共一千二百户
        101,102,103路公交 => 一零一，一零二，一零三路公交
        1,2,3号楼 => 一，二，三号楼
        可选100,200,500元 => 可选一百，二百，五百元
        101,102户停水 => 一百零一，一百零二户停水
        您有1200000积分 => 您有一百二十万积分
        1.请带证件 2.请空腹 => 一.请带证件 二.请空腹
        账户-200 => 账户负二百
        信用卡-200 => 信用卡负二百
        视力-2.50D => 视力负二点五零D
        2年级2班 => 二年级二班
        满意请按1，不满意请按2 => 满意请按一，不满意请按二
        1.2×10⁹/L => 一点二乘十的九次方每升
        销售额12，800元 => 销售额一万二千八百元
        95折 => 九五折
        储蓄卡1,200已到账 => 储蓄卡一千二百已到账
        1500房租 => 一千五百房租
        剧场有1,250座 => 剧场有一千二百五十座
        分别为5，-3，-2，8 => 分别为五，负三，负二，八
        5、-3、8 => 五、负三、八
        退出码-1 => 退出码负一
        响应码-1001 => 响应码负一零零一
        楼层-2 => 楼层负二
        取件码-1234 => 取件码，一二三四
        通知-3.15停水 => 通知，三月十五日停水
    ";

    const ENGLISH: &str = "
        You paid 120 for 2. => You paid one hundred and twenty for two.
        Balance: -35.5 => Balance: minus thirty five point five
        Reminder - 3 days left => Reminder, three days left
        21st floor => twenty first floor
        12,500 points => twelve thousand five hundred points
        Take .5 mg => Take zero point five milligrams
        Hurry—3 days left => Hurry, three days left
        errno-2 => errno minus two
    ";

    #[test]
    fn reads_the_cases() {
        check(Lang::Zh, CHINESE);
        check(Lang::En, ENGLISH);
    }
}
