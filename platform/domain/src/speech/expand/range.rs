//! Ranges. The upper limit is left to its own class.

use super::cursor::{Cursor, Previous};
use super::number::{self, Number};
use super::vocabulary::{
    CALENDAR_UNITS, DAY_PARTS, DURATION_UNITS, MONEY_UNITS, PLACES, QUANTITY_LABELS, SIZE_UNITS,
    WEEKDAYS, Words, is_chinese, is_one_of, mentions, strip_last,
};
use super::{Class, amount, code, date, measure, time};

const LABELS: Words = "P 孕 范围 区间 参考 正常 年龄 第 按 评分 from between ages aged press pages rows rooms range scale";
const JOURNEYS: Words =
    "检票 航班 列车 车次 高铁 动车 机票 船票 车票 班车 航线 行程 区间 路段 方向 乘坐";
const NUMERALS: Words = "一 二 两 三 四 五 六 七 八 九 十";

pub(super) fn read(cursor: &mut Cursor) -> Option<String> {
    [read_lower_limit, read_lettered, read_grades].into_iter().find_map(|form| cursor.attempt(form))
}

/// Reads the `K-` of grades K-5.
fn read_grades(cursor: &mut Cursor) -> Option<String> {
    let start = *cursor;
    let low = cursor.take("K TK prek pre-k")?;
    cursor.take_one_of("-")?;
    let is_school = start.has_label("grade grades")
        || cursor.sees(|end| {
            end.take_field(1..=12).and(end.take("school schools students classes 年级"))
        });
    (is_school && cursor.is_at_digit()).then(|| cursor.join(&[low, cursor.localise("到", "to")]))
}

/// Reads the `3-` of 3-5天, where both numbers share a unit.
fn read_lower_limit(cursor: &mut Cursor) -> Option<String> {
    let start = *cursor;
    let low = Number::take_signed(cursor)?;
    let dash = cursor.take("- ~ 至 到")?;
    if !low.is_negative && dash == "-" {
        cursor.take_one_of("-");
    }
    let mut end = *cursor.skip_spaces();
    end.take_one_of("-+");
    let high = Number::take(&mut end)?;
    // 凭码660218至3号柜 and 发送102至10001 say where to.
    let is_direction = dash.len() > 1
        && low.is_digits()
        && low.written.len() > 2
        && (code::follows_hint(&start) || low.magnitude() > high.magnitude());
    if start.is_after_digit()
        || is_direction
        || (dash == "-" && !is_range(&start, [&low, &high], &end))
    {
        return None;
    }
    let is_room = code::precedes_suffix(end) && low.written.len() > 2;
    let words = if low.is_digits() && (is_room || (low.is_padded() && !measure::has_unit(&end))) {
        cursor.spell(low.written)
    } else {
        measure::say_lower_limit(&low, end)
            .unwrap_or_else(|| number::say_in_context(&low, &start, &end))
    };
    Some(cursor.join(&[&words, cursor.localise(if dash == "至" { dash } else { "到" }, "to")]))
}

/// Whether two numbers with a hyphen are a range, and not a code, a score or a discount.
fn is_range(start: &Cursor, [low, high]: [&Number; 2], end: &Cursor) -> bool {
    if end.continues_with("-") || end.precedes("=") || start.has_label(time::RATIO_LABELS) {
        return false;
    }
    if low.is_negative || end.continues_with(":") || end.precedes("am pm a.m. p.m. 点 万 折 ℃ °")
    {
        return true;
    }
    if low.magnitude() >= high.magnitude() {
        return start.has_label("open hours from") || end.precedes("月 日 时");
    }
    let extra_digits = high.written.len().saturating_sub(low.written.len());
    // 6-12室 and 人民路12-15号 may each be one place.
    let is_address = end.precedes("室 房 床 诊室 柜 车位 号柜 号床 号车位 号房")
        || (start.follows("路 街 巷 弄 道")
            && !mentions(end.rest_of_clause(), "停 施工 封闭 检修 沿线 路段 之间 一带"));
    if is_address && low.written.len() < 3 && end.precedes(PLACES) {
        return false;
    }
    if end.precedes(PLACES) || end.precedes("户") || code::precedes_suffix(*end) {
        let is_alike = extra_digits == 0 || (high.written.len() == 2 && !high.is_padded());
        return is_alike || (low.is_one() && high.written.ends_with("00"));
    }
    if measure::has_unit(end) || !low.is_digits() || !high.is_digits() {
        return true;
    }
    if low.is_padded() || high.is_padded() {
        return false;
    }
    // 1-3 before an unlisted unit.
    let is_small = high.written.len() == 1
        && end.peek().is_some_and(is_chinese)
        && !start.follows("到 在 于 至 往 最晚 最迟 预计")
        && !end.precedes("的 停 取 货架")
        && !start.clause().is_empty();
    let is_round = low.written.ends_with('0') && high.written.ends_with('0');
    let is_likely =
        is_round || is_small || (!start.is_chinese() && extra_digits < 2 && high.written.len() < 4);
    start.has_label(LABELS)
        || start.has_label(QUANTITY_LABELS)
        || end.precedes("F 之间 左右 以内 不等 排 章 题")
        || (is_likely && !code::follows_hint(start))
}

/// Reads the `A1-` of A1-A5.
fn read_lettered(cursor: &mut Cursor) -> Option<String> {
    let start = *cursor;
    let letter =
        Some(cursor.take_while(|c| c.is_ascii_uppercase())).filter(|run| run.len() == 1)?;
    let (low, written) = (cursor.take_digits(1..=3)?, cursor.since(start));
    cursor.take_one_of("-")?;
    let mut end = *cursor;
    let has_letter = end.take_one_of(letter).is_some();
    let high = end.take_digits(low.len()..=low.len().max(2))?;
    // H10-16 may be a range or one place, so its dash is named.
    let is_range = has_letter || start.has_label("柜台 counters gates");
    if !has_letter
        && (low.len() != 2 || low.starts_with('0') || letter == "P" || measure::has_unit(&end))
    {
        return None;
    }
    let joint =
        if is_range { cursor.localise("到", "to") } else { cursor.localise("杠", "dash") };
    ((low.len(), low) < (high.len(), high) && !end.precedes("-"))
        .then(|| cursor.join(&[&code::spell(cursor, written), joint]))
}

/// Whether the dash or tilde at the cursor joins two complete limits: 9点-11点, 周一~周五.
pub(super) fn is_at_connector(cursor: &Cursor) -> bool {
    let mut next = *cursor;
    let dash = next.take_while(|c| "-~—".contains(c));
    if dash.is_empty() || cursor.follows("- ~ 至 到 to") {
        return false;
    }
    let looks_like_minus =
        dash == "-" && cursor.before().ends_with(' ') && next.peek() != Some(' ');
    next.skip_spaces();
    joins_words(cursor, &next)
        || cursor.previous().is_some_and(|previous| {
            let is_moment = next.sees(date::read) || next.sees(time::read);
            let has_unit = !previous.gap.is_empty();
            (is_moment || has_unit || !looks_like_minus) && joins_values(previous, dash, next)
        })
}

fn joins_words(cursor: &Cursor, next: &Cursor) -> bool {
    let both = |words| cursor.follows(words) && next.precedes(words);
    let is_in_chinese =
        cursor.before().trim_end().ends_with(is_chinese) && next.peek().is_some_and(is_chinese);
    let is_moment = next.precedes(DAY_PARTS)
        || next.sees(time::read)
        || next.sees(date::read)
        || next.sees(|next| next.take_field(1..=31).and_then(|_| next.take("月 日 点")));
    let follows_train = cursor.previous().is_some_and(|train| {
        train.class == Class::Code && train.gap.starts_with(['次', '(', '（'])
    });
    both(WEEKDAYS)
        || both(NUMERALS)
        || both("A B C D E F G H J K L M N Z")
        || (cursor.follows("点 月 日 楼 层 年级") && next.precedes(NUMERALS))
        || (cursor.follows("初一 初二 初三 高一 除夕") && next.precedes("初 高 正月"))
        || ((cursor.follows(DAY_PARTS) || cursor.follows("即日 即日起 现在 now today"))
            && is_moment)
        || (next.sees(date::take_month_name) && cursor.before().ends_with(char::is_alphabetic))
        || (is_in_chinese
            && (follows_train
                || mentions(cursor.clause(), JOURNEYS)
                || mentions(next.rest_of_clause(), JOURNEYS)))
}

fn joins_values(previous: Previous, dash: &str, mut next: Cursor) -> bool {
    // 3月5日（周五）上午-…
    let unit = strip_last(previous.gap, DAY_PARTS)
        .or_else(|| strip_last(previous.gap, "utc gmt"))
        .unwrap_or(previous.gap);
    let unit = if unit.ends_with([')', '）']) {
        unit.split(['(', '（']).next().unwrap_or(unit)
    } else {
        unit
    };
    let is_moment = is_one_of(unit, CALENDAR_UNITS)
        || (unit.is_empty() && matches!(previous.class, Class::Date | Class::Time));
    let starts_moment = [DAY_PARTS, WEEKDAYS, "次年 明年 次月 下月 本月 月底 年底"]
        .into_iter()
        .any(|words| next.precedes(words));
    if is_moment && (starts_moment || next.sees(date::read) || next.sees(time::read)) {
        return true;
    }
    let is_quantity = next.sees(amount::read) || next.sees(measure::read);
    next.take("第 零下 负 + B");
    amount::take_currency(&mut next);
    if Number::take(&mut next).is_none() {
        return dash == "~"
            && unit.is_empty()
            && next.peek().is_some_and(|c| c.is_ascii_uppercase());
    }
    if dash.starts_with('~') {
        return unit.chars().count() <= 4 && unit.chars().all(|c| is_chinese(c) || c == '#');
    }
    if unit.is_empty() {
        return match previous.class {
            Class::Date | Class::Time => !is_quantity,
            Class::Amount | Class::Measure | Class::Fraction => !next.precedes("= 元="),
            _ => dash != "-" || next.precedes(number::ORDINAL_ENDINGS) || next.continues_with("/"),
        };
    }
    let families = [CALENDAR_UNITS, DURATION_UNITS, MONEY_UNITS, SIZE_UNITS];
    let is_word = unit.chars().all(|c| c.is_alphabetic() || "/#".contains(c));
    (is_word && next.rest().trim_start().starts_with(unit))
        || (unit.starts_with('/') && next.rest_of_clause().contains(unit))
        || families.into_iter().any(|units| is_one_of(unit, units) && next.precedes(units))
}

#[cfg(test)]
mod tests {
    use crate::speech::Lang;
    use crate::speech::expand::tests::check;

    const CHINESE: &str = "
        3-5天 => 三到五天
        9点-11点 => 九点到十一点
        9:00-18:00 => 九点整到十八点整
        9：00—11：00 => 九点整到十一点整
        9:00--11:00 => 九点整到十一点整
        上午9点半-下午2点 => 上午九点半到下午两点
        22:00-次日6:00 => 二十二点整到次日六点整
        3月5日（周五）-3月8日 => 三月五日（周五）到三月八日
        周一-周五 => 周一到周五
        周一～五 => 周一到五
        -7~-2℃ => 零下七到零下二摄氏度
        -7℃--2℃ => 零下七摄氏度到零下二摄氏度
        气温-7-3度 => 气温零下七到三度
        -5℃-3℃ => 零下五摄氏度到三摄氏度
        3-5% => 百分之三到百分之五
        3%~5% => 百分之三到百分之五
        100元-200元 => 一百元到二百元
        5千-1万 => 五千到一万
        30分钟-1小时 => 三十分钟到一小时
        2-3个工作日 => 两到三个工作日
        1-3号楼 => 一到三号楼
        1号楼-3号楼 => 一号楼到三号楼
        101-105室 => 一零一到一零五室
        A1-A5 => A一到A五
        参考值3.9-6.1 => 参考值三点九到六点一
        北京-上海的航班 => 北京到上海的航班
        即日起-1月5日 => 即日起到一月五日
        5日-3℃ => 五日零下三摄氏度
        1000-2000 => 一千到二千
        B1-3层 => B一到三层
        8k-12k => 八k到十二k
        1#-3#楼 => 一号到三号楼
        2026年12月-2027年2月 => 二零二六年十二月到二零二七年二月
        1/2-1片 => 二分之一到一片
        3号楼-1层 => 三号楼负一层
        9-11:30 => 九到十一点三十分
        -100~-50元 => 负一百到负五十元
        3栋1-2单元 => 三栋一到二单元
        住在6-12室 => 住在六杠十二室
        课本P56-58 => 课本P五十六到五十八
        5元/斤-8元/斤 => 五元每斤到八元每斤
        5G-10G => 五G到十G
    ";

    const ENGLISH: &str = "
        3-5 days => three to five days
        9am-5pm => nine a.m. to five p.m.
        9-11 a.m. => nine to eleven a.m.
        9:00 AM – 5:00 PM => nine a.m. to five p.m.
        Mon-Fri => Monday to Friday
        $10-$20 => ten dollars to twenty dollars
        -7 to -2°C => minus seven to minus two degrees Celsius
        10–15% => ten to fifteen percent
        1st-3rd => first to third
        open 9-5 => open nine to five
        Grades K-5 => Grades K to five
        K-12 schools => K to twelve schools
        Gate K-5 => Gate K, five
    ";

    #[test]
    fn reads_the_cases() {
        check(Lang::Zh, CHINESE);
        check(Lang::En, ENGLISH);
    }
}
