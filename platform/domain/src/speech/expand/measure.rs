//! Numbers with a unit that is written as a sign or an abbreviation: rates, temperatures and sizes.

use super::cursor::Cursor;
use super::number::Number;
use super::vocabulary::{
    CALENDAR_UNITS, COUNT_UNITS, DURATION_UNITS, MONEY_UNITS, SIZE_UNITS, Translations, Words,
    inflect, mentions,
};
use super::{Class, amount};
use crate::speech::Kind;

/// Chinese says these before the number.
const RATES: Translations = &[
    ("%", "百分之", "percent"),
    ("‰", "千分之", "per thousand"),
    ("‱", "万分之", "per ten thousand"),
];
pub(super) const DEGREES: Translations = &[
    ("℃ °C °c 摄氏度", "摄氏度", "degree Celsius|degrees Celsius"),
    ("℉ °F", "华氏度", "degree Fahrenheit|degrees Fahrenheit"),
    ("°", "度", "degree|degrees"),
];
/// Letters with several meanings, such as the G of 5G and the M of 100M, stay letters.
pub(super) const UNITS: Translations = &[
    ("km² km2", "平方公里", "square kilometre|square kilometres"),
    ("mm²", "平方毫米", "square millimetres"),
    ("cm²", "平方厘米", "square centimetres"),
    ("km/h kph", "公里每小时", "kilometres per hour"),
    ("N·m Nm", "牛米", "newton metres"),
    ("ct", "克拉", "carat|carats"),
    ("GJ", "吉焦", "gigajoules"),
    ("pp pct", "个百分点", "percentage points"),
    ("m² m2 ㎡ sqm", "平方米", "square metre|square metres"),
    ("m³ m3 ㎥ cbm", "立方米", "cubic metre|cubic metres"),
    ("km ㎞", "公里", "kilometre|kilometres"),
    ("cm ㎝", "厘米", "centimetre|centimetres"),
    ("mm ㎜", "毫米", "millimetre|millimetres"),
    ("m", "米", "metre|metres"),
    ("ft", "英尺", "foot|feet"),
    ("mph", "英里每小时", "mile per hour|miles per hour"),
    ("kg kgs ㎏", "千克", "kilogram|kilograms"),
    ("mg ㎎", "毫克", "milligram|milligrams"),
    ("μg µg ug mcg", "微克", "microgram|micrograms"),
    ("g", "克", "gram|grams"),
    ("t", "吨", "tonne|tonnes"),
    ("lb lbs", "磅", "pound|pounds"),
    ("oz", "盎司", "ounce|ounces"),
    ("ml ㎖", "毫升", "millilitre|millilitres"),
    ("dL", "分升", "decilitre|decilitres"),
    ("L", "升", "litre|litres"),
    ("mmol", "毫摩尔", "millimole|millimoles"),
    ("μmol µmol umol", "微摩尔", "micromole|micromoles"),
    ("mmhg", "毫米汞柱", "millimetres of mercury"),
    ("kwh kw·h", "千瓦时", "kilowatt hour|kilowatt hours"),
    ("Wh", "瓦时", "watt hours"),
    ("MW", "兆瓦", "megawatts"),
    ("mA", "毫安", "milliamps"),
    ("Hz", "赫兹", "hertz"),
    ("Ah", "安时", "amp hours"),
    ("pcs", "件", "piece|pieces"),
    ("IU", "国际单位", "international units"),
    ("MΩ", "兆欧", "megaohms"),
    ("Ω", "欧姆", "ohms"),
    ("hPa", "百帕", "hectopascals"),
    ("Pa", "帕", "pascals"),
    ("kcal", "千卡", "kilocalories"),
    ("r/min rpm", "转每分钟", "revolutions per minute"),
    ("μm µm", "微米", "micrometres"),
    ("bp", "个基点", "basis points"),
    ("kw", "千瓦", "kilowatt|kilowatts"),
    ("kva", "千伏安", "kilovolt amps"),
    ("kv", "千伏", "kilovolt|kilovolts"),
    ("V", "伏", "volt|volts"),
    ("mAh", "毫安时", "milliamp hours"),
    ("mpa", "兆帕", "megapascals"),
    ("kpa", "千帕", "kilopascals"),
    ("dB", "分贝", "decibels"),
    ("tb", "TB", "terabyte|terabytes"),
    ("gb", "GB", "gigabyte|gigabytes"),
    ("mb", "MB", "megabyte|megabytes"),
    ("mbps", "兆比特每秒", "megabits per second"),
    ("yr yrs", "年", "year|years"),
    ("mo", "月", "month|months"),
    ("h hr hrs", "小时", "hour|hours"),
    ("min mins", "分钟", "minute|minutes"),
    ("ms", "毫秒", "millisecond|milliseconds"),
    ("s sec secs", "秒", "second|seconds"),
];
/// Letters whose meaning depends on the topic. The first row that fits is used.
const UNITS_BY_TOPIC: &[(Words, (Words, &str, &str))] = &[
    ("宽带 带宽 光纤 网速 流量", ("M", "兆", "M")),
    ("孕 胎", ("w W", "周", "weeks")),
    ("电压 电瓶", ("v", "伏", "volts")),
    ("利率 LPR rate", ("bps", "个基点", "basis points")),
    ("功率 灯 充电 快充 电器 power charger", ("w W", "瓦", "watts")),
    ("额 薪 贷 款 价 保 存 付 元 资 奖 险 粉丝 公里", ("W", "万", "W")),
    ("", ("w", "万", "W")),
    ("电流 插座 断路器 空开 drawing fuse breaker", ("A", "安", "amps")),
    ("内 后 孕 in for", ("d", "天", "days")),
    ("内 后 超 滞留 营业 服务 发货", ("H", "小时", "hours")),
    ("注射 胰岛素 insulin", ("U", "单位", "units")),
    ("宽带 带宽", ("m", "兆", "M")),
    (
        "最近 过去 持续 耗时 时长 延迟 超时 后到 后送 late ago eta delay delayed cpu memory",
        ("m", "分钟", "minutes"),
    ),
    ("限高 限宽 高度 长度 宽度 深度 水位 距离", ("M", "米", "metres")),
    (
        "高 长 宽 深 距 水位 海拔 能见度 前方 步行 向前 直行 附近 半径 东 南 西 北 范围 处 跑 泳 缆 管 × * visibility away deep high long wide level waves",
        ("m", "米", "metres"),
    ),
    (
        "电视 屏 显示器 轮毂 披萨 蛋糕 管 TV screen monitor snow rain pizza height tall",
        ("\" ″ ”", "英寸", "inches"),
    ),
    ("'", ("\"", "秒", "inches")),
    ("货 重 钢 煤", ("T", "吨", "tonnes")),
    ("座 栋 楼 厦 门诊 在 到 位于", ("F", "楼", "F")),
    ("day daily week", ("x", "次", "times")),
    ("空调", ("P", "匹", "P")),
    ("温 temperature temperatures", ("C", "摄氏度", "degrees Celsius")),
    ("temperature temperatures", ("F", "华氏度", "degrees Fahrenheit")),
];
/// These mark a quantity, but are not read here.
const OTHER_UNITS: Words = "/月 /年 /天 /人 /次 G M K W k w U";
/// Words that only start like a unit.
const NOT_UNITS: Words = "单元 单号 支付 支出 支行 站台 批次 星期 码头 包裹 成功 本月 本次 本期 本人 人工 分机 分行 名下 位于 项目 套餐 家长 余额 户主 升级 只在 只能 点击";

pub(super) fn read(cursor: &mut Cursor) -> Option<String> {
    let start = *cursor;
    let number = Number::take_signed(cursor)
        .filter(|number| !number.is_padded() || start.follows("h m min"))?;
    if let Some(rate) = cursor.take_translated(RATES) {
        return Some(say_rate(cursor, &number, rate));
    }
    if let Some(words) = cursor.attempt(|cursor| read_thousands(cursor, &number)) {
        return Some(words);
    }
    if cursor.take("/F").is_some() {
        let floor = number.say(cursor);
        return Some(if cursor.is_chinese() { floor + "楼" } else { format!("floor {floor}") });
    }
    if let Some(degrees) = take_degrees(cursor) {
        return Some(
            cursor.join(&[&say_temperature(&start, &number), inflect(degrees, number.is_one())]),
        );
    }
    // 座位32L, 5g of data and "5m late" are not litres, grams and metres.
    let is_letter = (cursor.precedes("L") && mentions(start.clause(), "座 座位 seat"))
        || cursor.precedes("L座 L钢 L不锈钢 g流量 g网络 g套餐 m流量 m宽带")
        || (cursor.precedes("m")
            && (!cursor.is_chinese() || (number.is_digits() && number.magnitude() < 100.0)))
        || (cursor.precedes("g m") && mentions(start.clause(), "流量 宽带 内存 data"));
    let is_letter = is_letter && !cursor.precedes("m² m³ m2 m3 m/");
    let is_quoted = start.follows("\" “");
    if !is_quoted
        && let Some(unit) = cursor.attempt(|cursor| take_unit_by_topic(cursor, start.clause()))
    {
        let number = if unit == "楼" { number.say(cursor) } else { number.say_count(cursor) };
        return Some(cursor.join(&[&number, unit]));
    }
    let unit = cursor.take_translated(UNITS).filter(|_| !is_letter)?;
    let is_code = cursor.is_at_digit() && !cursor.follows("h min V");
    (!is_code).then(|| cursor.join(&[&number.say_count(cursor), inflect(unit, number.is_one())]))
}

/// Whether a unit of any kind comes next, which makes the number before it a quantity.
pub(super) fn has_unit(cursor: &Cursor) -> bool {
    let words = [CALENDAR_UNITS, DURATION_UNITS, MONEY_UNITS, SIZE_UNITS, COUNT_UNITS, OTHER_UNITS];
    let signs = [RATES, DEGREES, UNITS, amount::CURRENCIES].into_iter().flatten().map(|row| row.0);
    words.into_iter().chain(signs).any(|units| cursor.precedes(units))
        && !cursor.precedes(NOT_UNITS)
}

/// Reads the first number of 3-5% or -7~3℃, whose unit at `end` changes how it starts in Chinese.
pub(super) fn say_lower_limit(number: &Number, mut end: Cursor) -> Option<String> {
    match end.take_translated(RATES) {
        Some(rate) => end.is_chinese().then(|| say_rate(&end, number, rate)),
        None => take_degrees(&mut end).map(|_| say_temperature(&end, number)),
    }
}

/// A salary of 12K. Both limits of 8-12K share the letter, so there it stays.
fn read_thousands(cursor: &mut Cursor, number: &Number) -> Option<String> {
    let letter = cursor.take("k K").filter(|_| !cursor.is_at_digit())?;
    let is_shared = cursor.previous().is_some_and(|low| low.class == Class::Range);
    if is_shared
        || number.is_negative
        || !mentions(cursor.clause(), "薪 工资 待遇 月入 收入 预算 salary pay budget")
    {
        return (number.written.len() < 4).then(|| cursor.join(&[&number.say(cursor), letter]));
    }
    cursor.say(Kind::Number, &format!("{:.0}", number.magnitude() * 1000.0))
}

fn take_unit_by_topic(cursor: &mut Cursor, clause: &str) -> Option<&'static str> {
    // 座位12F is not a floor.
    if cursor.precedes("F")
        && mentions(clause, "车 车厢 座位 座号 航班 排")
        && !mentions(clause, "车库 停车")
    {
        return None;
    }
    // 1h30m and 12m30s
    let precedes_seconds = cursor
        .sees(|end| end.take("m").and(end.skip_spaces().take_field(0..=59)).and(end.take("s")));
    let follows_hours =
        cursor.previous().is_some_and(|hours| hours.written.ends_with('h') && hours.gap.len() < 3);
    if (follows_hours || precedes_seconds) && cursor.take("m").is_some() {
        return Some(cursor.localise("分钟", "minutes"));
    }
    let row = UNITS_BY_TOPIC.iter().find(|(topics, (written, ..))| {
        let is_topic = || {
            topics.is_empty()
                || mentions(clause, topics)
                || mentions(cursor.rest_of_clause(), topics)
        };
        cursor.precedes(written) && !cursor.precedes("m² m³ m/") && is_topic()
    });
    let (_, (written, zh, en)) = row?;
    cursor
        .take(written)
        .filter(|unit| !(unit.contains(char::is_alphabetic) && cursor.is_at_digit()))
        .map(|_| cursor.localise(zh, en))
}

fn take_degrees(cursor: &mut Cursor) -> Option<&'static str> {
    // 度 also measures electricity and lenses.
    if cursor.precedes("度") && mentions(cursor.before(), "温 冷 寒 低至 最低") {
        return cursor.take("度").map(|_| "度");
    }
    cursor.take_translated(DEGREES)
}

fn say_rate(cursor: &Cursor, number: &Number, rate: &str) -> String {
    if !cursor.is_chinese() {
        return cursor.join(&[&number.say(cursor), rate]);
    }
    let minus = if number.is_negative { "负" } else { "" };
    cursor.join(&[minus, rate, &number.say(cursor).replace('负', "")])
}

fn say_temperature(start: &Cursor, number: &Number) -> String {
    number.say(start).replace('负', if start.follows("零下") { "" } else { "零下" })
}

#[cfg(test)]
mod tests {
    use crate::speech::Lang;
    use crate::speech::expand::tests::check;

    const CHINESE: &str = "
        低至-7°C => 低至零下七摄氏度
        手续费3‰ => 手续费千分之三
        3.85% => 百分之三点八五
        -2.5% => 负百分之二点五
        日息5‱ => 日息万分之五
        航班CA1234，3-5天，涨3.5% => 航班CA一二三四，三到五天，涨百分之三点五
        2kg => 两千克
        89.5㎡ => 八十九点五平方米
        限速60km/h => 限速六十公里每小时
        血糖6.1mmol/L => 血糖六点一毫摩尔每升
        3.5元/m³ => 三元五角每立方米
        电量-20度 => 电量负二十度
        剩余1.5GB => 剩余一点五GB
        5G套餐 => 五G套餐
        35μg/m³ => 三十五微克每立方米
        220V => 二百二十伏
        血压140/90mmHg => 血压一百四十，九十毫米汞柱
        1.23E+05 => 一点二三乘十的五次方
        500ml*2瓶 => 五百毫升乘两瓶
        LPR-30BP => LPR减三十个基点
        流量1200m³/s => 流量一千二百立方米每秒
        保额300w => 保额三百万
        功率300w => 功率三百瓦
        月薪8K-12K => 月薪八千到一万二千
        月薪8-12K => 月薪八到十二K
        座位05车12F => 座位零五车十二F
    ";

    const ENGLISH: &str = "
        -7°C => minus seven degrees Celsius
        98.6°F => ninety eight point six degrees Fahrenheit
        3‰ => three per thousand
        1 kg => one kilogram
        60 km/h => sixty kilometres per hour
        1h30m => one hour thirty minutes
        5'10\" => five feet ten inches
    ";

    #[test]
    fn reads_the_cases() {
        check(Lang::Zh, CHINESE);
        check(Lang::En, ENGLISH);
    }
}
