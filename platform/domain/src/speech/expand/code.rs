//! Codes, such as orders, rooms, trains and shelves: digit by digit, with a pause between groups.

use super::cursor::Cursor;
use super::number::Number;
use super::vocabulary::{MONEY_UNITS, QUANTITY_LABELS, Words, is_one_of, last_mention, mentions};
use super::{Class, amount, date, measure, sign};

/// What follows one of these is a code, even if it looks like a date or a range.
pub(super) const LABELS: Words = "验证码 校验码 动态码 密码 号码 件码 货码 餐码 票码 取码 换码 编码 代码 口令 末4位 后4位 后6位 尾数 尾号 单号 编号 卡号 \
    账号 工号 学号 房号 证号 户号 批号 型号 票号 位号 合同号 手机号 热线 分机 致电 货架 车次 \
    code pin otp password passcode extension ext ext. shelf locker reference ref id";
/// A number without a unit is a code if its clause has one of these.
const HINTS: Words = "号 码 验证码， 电话 手机 拨 打 转 按 凭 出示 回复 发送 输入 报警 火警 急救 订单 工单 运单 保单 合同 房间 四位 \
    航班 列车 车牌 车位 仓位 库位 座位 柜 栋 幢 座 楼 单元 邮编 包裹 快递 返回 考场 教室 地点 地址 内线 外线 客房 批次 标准 报错 《 股票 端口 卡 qq # \
    number no. ending ends digits call dial text enter press order port rm room rooms suite apartment apt \
    unit flight train ticket case invoice policy account card zip box bin aisle bay x";
/// A number before one of these is a code.
const SUFFIXES: Words = "室 房 号房 病房 诊室 包厢 包间 教室 会议室 办公室 宿舍 业主 住户 的业主 的住户 两户 三户 路 端口 不锈钢 大促 预售 班 工作面 高校 车间 车主 合约 错误 足金 消防 账户 轴承 型 线路 号台风 门口 医院 的客人 开头 结尾 次列车 次车 次航班 航班 国道 \
    热线 急救 报警 尾号 是您 为您的 】";
/// 199-30 before one of these is a discount.
pub(super) const COUPONS: Words = "券 优惠 的券 的优惠 满减 神券 红包 消费券 代金券 元券 元优惠";
/// Names that start with digits.
const NAMES: Words = "4050人员 4050补贴 4050社保 84消毒 401(k) 403(b) 457(b) 501(c)";
const EMERGENCY_NUMBERS: Words = "110 119 120 122 112 911 999";
const EMERGENCY_TOPICS: Words =
    "紧急 遇险 求助 联系 通知 呼叫 到场 emergency emergencies dial contact";
const COUNTS: Words = "个 次 条 位 分钟 小时 天 秒 % digits times";
const LIST_SEPARATORS: Words = ", ， 、 / 和 或 及 与 至 到 换到 改为 改到 调整为 变更为 and or to";
/// A whole number with this many digits and no unit is a code.
const MIN_UNLABELLED_DIGITS: usize = 7;

/// Reads a code that directly follows its label.
pub(super) fn read_labelled(cursor: &mut Cursor) -> Option<String> {
    let start = *cursor;
    let code = take_code(cursor).filter(|code| {
        (code.len() >= 3 || cursor.continues_with(" ")) && start.has_label(LABELS)
    })?;
    // 尾号8001-35.50元 ends in an amount.
    if let Some((first, _)) = code.split_once('-')
        && (cursor.precedes("元") || cursor.continues_with("."))
    {
        *cursor = start;
        cursor.take_bytes(first.len());
        return Some(spell(cursor, first));
    }
    // The text after a longer code is not its unit: 验证码1234只在…, 尾号8001个人账户.
    let is_short = code.split('-').all(|group| group.len() < 4 || group.ends_with("00"));
    let is_counted = cursor.precedes("元 年") || (is_short && cursor.precedes(COUNTS));
    let is_expiry = cursor.precedes("到期 过期 失效 前 起") && start.sees(date::read);
    let continues = cursor.continues_with(".:");
    let pause = if cursor.continues_with(" ") { cursor.pause() } else { "" };
    (!is_counted && !is_expiry && !continues).then(|| spell(cursor, code) + pause)
}

/// Reads what looks like a code, once it is known not to be a date, a range or a measure.
pub(super) fn read_unlabelled(cursor: &mut Cursor) -> Option<String> {
    cursor.attempt(read_dotted).or_else(|| {
        let start = *cursor;
        let code = take_code(cursor)?;
        let is_code = if code.contains(|c: char| c.is_ascii_alphabetic()) {
            is_mixed_code(code, start)
        } else if code.contains('-') {
            is_grouped_code(code, start, cursor)
        } else {
            is_plain_code(code, start, cursor)
        };
        (is_code && !cursor.continues_with(".:")).then(|| spell(cursor, code))
    })
}

/// Takes groups of letters and digits that are joined by hyphens, if there is a digit.
fn take_code<'a>(cursor: &mut Cursor<'a>) -> Option<&'a str> {
    cursor.peek().filter(char::is_ascii_alphanumeric)?;
    let mut ahead = *cursor;
    let code = ahead.take_while(|c| c.is_ascii_alphanumeric() || c == '-').trim_end_matches('-');
    code.contains(|c: char| c.is_ascii_digit()).then(|| cursor.take_bytes(code.len()))
}

pub(super) fn spell(cursor: &Cursor, code: &str) -> String {
    let groups = code.split('-').map(|group| sign::spell_with_names(cursor, group));
    groups.collect::<Vec<_>>().join(cursor.localise("，", ", "))
}

/// A version or an IP address: 3.10.2.
fn read_dotted(cursor: &mut Cursor) -> Option<String> {
    let mut ahead = Some(*cursor).filter(Cursor::is_at_digit)?;
    let code = ahead.take_while(|c| c.is_ascii_digit() || c == '.').trim_end_matches('.');
    cursor.take_bytes(code.len());
    (code.matches('.').count() > 1).then(|| sign::spell_with_names(cursor, code))
}

/// CA1234 and 3U8881, but not 12A, 24-hour, 21st, 7x24 or SUV200元.
fn is_mixed_code(code: &str, mut start: Cursor) -> bool {
    let runs = || code.split(|c: char| !c.is_ascii_digit()).filter(|run| !run.is_empty());
    let is_long = runs().any(|run| run.len() > 3);
    if start.is_at_digit() {
        let is_product = code.contains('x') && !code.contains(char::is_uppercase);
        if code.split('-').all(has_number_ending) {
            return false;
        }
        // Letters after a single number may be a unit that is not listed: 2800rpm.
        let is_measure = code.contains(char::is_lowercase) || start.has_label(QUANTITY_LABELS);
        return !is_product && (runs().count() > 1 || (!is_measure && code.len() > 3));
    }
    // The G-10G of 5G-10G.
    let is_unit = start.is_after_digit() && code.split('-').all(has_number_ending);
    if is_unit || code == "PM10" || (start.follows("/") && is_one_of(code, "m2 m3")) {
        return false;
    }
    let letters = start.take_word();
    let is_word = letters == "x" || (letters.len() > 2 && letters.ends_with(char::is_lowercase));
    // B1-3层 and 课本P56-58 are ranges.
    let is_floors = start.sees(|end| take_code(end).and_then(|_| end.take("层 楼")));
    let is_pages = letters == "P" && mentions(start.clause(), "课本 作业 练习 书 教材 阅读");
    let is_quantity = letters == "LPR"
        || start.sees(amount::read)
        || (start.sees(measure::read) && !code.ends_with(char::is_alphabetic));
    !is_quantity && !is_pages && !is_floors && (!is_word || is_long)
}

/// 1st, 8k or 100M.
fn has_number_ending(group: &str) -> bool {
    is_one_of(group.trim_start_matches(|c: char| c.is_ascii_digit()), "st nd rd th k K w W G M U")
}

/// 8-1203 and 3-2-1. A short pair without a hint may be a date or a score, so it keeps its dash.
fn is_grouped_code(code: &str, start: Cursor, end: &Cursor) -> bool {
    let is_short_pair =
        code.split('-').count() == 2 && code.split('-').all(|group| group.len() < 3);
    let is_sum = start.follows("满")
        || end.precedes(COUPONS)
        || end.precedes("=")
        || end.precedes(MONEY_UNITS);
    !is_sum && (!is_short_pair || follows_hint(&start))
}

fn is_plain_code(code: &str, start: Cursor, end: &Cursor) -> bool {
    let mut ahead = start;
    if Number::take(&mut ahead).is_some_and(|number| number.written.contains(',')) {
        return false;
    }
    let has_unit = measure::has_unit(end);
    let is_factor = has_unit || start.previous().is_some_and(|factor| factor.gap == "*");
    // Names that look like counts: 您的1688订单, 4050人员.
    let is_name = (code.len() > 2
        && !has_unit
        && !code.ends_with('0')
        && start.follows("您的 你的 您家 您在"))
        || start.precedes(NAMES);
    let is_masked = start.follows("**")
        || end.precedes("**")
        || (start.follows("*") && code.len() == 4 && !is_factor);
    // Issues and court cases: 第2026148期, 民初12034号.
    let is_serial = code.len() >= 5 && !code.ends_with("0000") && end.precedes("期 号");
    if is_name
        || is_serial
        || is_masked
        || start.is_after_digit()
        || (code.len() >= 3 && precedes_suffix(*end))
    {
        return true;
    }
    if code.len() > 1 && code.starts_with('0') {
        return code.len() > 2 || !has_unit;
    }
    let ends_lettered_range = start.is_just_after(Class::Range)
        && start.previous().is_some_and(|low| {
            low.written.starts_with(char::is_uppercase) && low.written.contains(char::is_numeric)
        });
    if !has_unit && (start.is_just_after(Class::Code) || ends_lettered_range) {
        return true;
    }
    if code.len() < 3 || start.has_label(QUANTITY_LABELS) || start.is_just_after(Class::Range) {
        return false;
    }
    if has_unit {
        // The unit may be the start of another word: 订单20270105001包裹.
        let is_long = code.len() >= MIN_UNLABELLED_DIGITS && !end.precedes(MONEY_UNITS);
        return (is_long && has_hint(&start))
            || (start.follows("乘坐 乘坐的") && end.precedes("次"));
    }
    // Digits lose nothing of an amount, but a code that is read as an amount is hard to note down.
    let is_irregular =
        code.len() >= 5 && !code.ends_with("00") && !mentions(start.clause(), QUANTITY_LABELS);
    code.len() >= MIN_UNLABELLED_DIGITS
        || is_irregular
        || is_emergency_number(code, &start)
        // 请于1230前 may be a time or a date.
        || (start.follows("于 在") && end.precedes("前 之前"))
        || has_hint(&start)
        || continues_list(&start)
        || end.precedes("# 取件 取餐")
        || (end.precedes("is ， （ (") && mentions(end.rest(), "code 验证码"))
}

fn is_emergency_number(code: &str, start: &Cursor) -> bool {
    is_one_of(code, EMERGENCY_NUMBERS)
        && (mentions(start.clause(), EMERGENCY_TOPICS)
            || mentions(start.rest_of_clause(), EMERGENCY_TOPICS))
}

/// Whether a word such as 室 follows this number, or the list that it is in.
pub(super) fn precedes_suffix(mut cursor: Cursor) -> bool {
    cursor.take_while(|c| c.is_ascii_digit() || ",、/和及或至到".contains(c));
    cursor.precedes(SUFFIXES) && !cursor.precedes("房租 房贷 房费 房款 路费 班费")
}

pub(super) fn follows_hint(cursor: &Cursor) -> bool {
    cursor.has_label(LABELS) || cursor.has_label(HINTS) || follows_capital(cursor)
}

/// The rest of a number plate, a model or a standard: 苏E 88120, RTX 5090.
fn follows_capital(cursor: &Cursor) -> bool {
    let before = cursor.before().strip_suffix([' ', '·', '•']);
    before.is_some_and(|before| before.ends_with(char::is_uppercase))
        && !cursor.follows("AQI QPS TPS PV UV GMV BP AM PM")
}

/// Whether the clause suggests a code more recently than a quantity.
fn has_hint(cursor: &Cursor) -> bool {
    // A hint before an earlier value belongs to that value.
    let gap = cursor.previous().map(|previous| previous.gap);
    let text = gap.filter(|gap| gap.len() < cursor.clause().len()).unwrap_or(cursor.clause());
    let last = |words| last_mention(text, words);
    follows_hint(cursor) || last(LABELS).max(last(HINTS)) > last(QUANTITY_LABELS)
}

fn continues_list(cursor: &Cursor) -> bool {
    cursor.previous().is_some_and(|previous| {
        matches!(previous.class, Class::Code | Class::Phone)
            && (previous.gap.is_empty() || is_one_of(previous.gap, LIST_SEPARATORS))
    })
}

#[cfg(test)]
mod tests {
    use crate::speech::Lang;
    use crate::speech::expand::tests::check;

    const CHINESE: &str = "
        货架8-1203 => 货架八，一二零三
        工单GD-2026-1187 => 工单GD，二零二六，一一八七
        验证码【7305】 => 验证码【七三零五】
        验证码是：１２３４ => 验证码是：一二三四
        验证码1234只在5分钟内有效 => 验证码一二三四只在五分钟内有效
        7305是您的验证码 => 七三零五是您的验证码
        验证码 730 512 => 验证码 七三零， 五一二
        取件码3-2-1008 => 取件码三，二，一零零八
        取件码12-25 => 取件码一二，二五
        请凭6-2015取件 => 请凭六，二零一五取件
        请凭583920到驿站取件 => 请凭五八三九二零到驿站取件
        G1234次列车05车12F => G一二三四次列车零五车十二F
        1461次列车 => 一四六一次列车
        航班3U8881 => 航班三U八八八一
        人民路88号3-502室 => 人民路八十八号三，五零二室
        人民路88-1号 => 人民路八十八杠一号
        101,102室停水 => 一零一，一零二室停水
        101、102、1203室 => 一零一、一零二、一二零三室
        1,502室 => 一，五零二室
        3栋2单元1502 => 三栋二单元一五零二
        3栋-502室 => 三栋，五零二室
        工号0217 => 工号零二一七
        0217 => 零二一七
        车牌京A·12345 => 车牌京A·一二三四五
        卡号6222 0200 1234 5678 => 卡号六二二二， 零二零零，一二三四，五六七八
        尾号8001的卡支出500 => 尾号八零零一的卡支出五百
        订单120件，第2件，共2件 => 订单一百二十件，第二件，共两件
        升级到3.10.2 => 升级到三点一零点二
        版本V2.10 => 版本V二点一零
        车位B2-118 => 车位B二，一一八
        请A023号到3号窗口 => 请A零二三号到三号窗口
        身份证110101199001011234 => 身份证一一零一零一一九九零零一零一一二三四
        快递SF1234567890已到 => 快递SF一二三四五六七八九零已到
        设备10.0.0.1:8080离线 => 设备一零点零点零点一冒号八千零八十离线
        PM2.5为75 => PM二点五为七十五
        密码1234# => 密码一二三四井号
        订单20270105-001 => 订单二零二七零一零五，零零一
        请到5-12取件 => 请到五杠十二取件
        COVID-19 => COVID，一九
        工单2026-03 => 工单二零二六，零三
        人民路12-3号 => 人民路十二杠三号
        1/2号电梯 => 一、二号电梯
        第2026148期开奖 => 第二零二六一四八期开奖
        民初12034号 => 民初一二零三四号
        84消毒液 => 八四消毒液
        请于1230前到达 => 请于一二三零前到达
        已通知119到场 => 已通知一一九到场
        通知您缴费120 => 通知您缴费一百二十
    ";

    const ENGLISH: &str = "
        Your code is 8001. => Your code is eight zero zero one.
        Flight CA12 => Flight CA one two
        Shelf 8-1203 => Shelf eight, one two zero three
        Ticket GD-2026-1187 => Ticket GD, two zero two six, one one eight seven
        482913 is your code => four eight two nine one three is your code
        Order #48213 => Order number four eight two one three
        Rooms 101,102 and 103 => Rooms one zero one, one zero two and one zero three
        Seat 32L, gate B12 => Seat thirty two L, gate B one two
        Card ending in 4821 was charged 250 => Card ending in four eight two one was charged two hundred and fifty
        Your code is 123-456 => Your code is one two three, four five six
        Apt 4-B => apartment four B
        a 24-hour, 6-digit code => a twenty four hour, six digit code
        In an emergency use 911 => In an emergency use nine one one
        Your 401(k) => Your four zero one(k)
    ";

    #[test]
    fn reads_the_cases() {
        check(Lang::Zh, CHINESE);
        check(Lang::En, ENGLISH);
    }
}
