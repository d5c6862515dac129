//! Word lists that several classes use, and how a list is matched.

/// Words separated by spaces. A Latin word matches only a whole word: in any case if it is listed
/// in lower case and has several letters, and otherwise exactly.
pub(super) type Words = &'static str;
/// Rows of spellings, their Chinese reading and their English one. `foot|feet` gives a plural.
pub(super) type Translations = &'static [(Words, &'static str, &'static str)];

pub(super) const CALENDAR_UNITS: Words = "年 月份 月底 月初 月 日 号 点半 点钟 点整 点 时 分 秒";
pub(super) const DURATION_UNITS: Words = "个工作日 工作日 个小时 小时 分钟 秒 天 周岁 周 个月 年 岁 晚 \
    second seconds minute minutes hour hours day days week weeks month months year years \
    business working nights";
pub(super) const MONEY_UNITS: Words = "万元 亿元 元 块 角 毛 百 千 万 亿 美元 美金 欧元 港币 港元 日元 英镑 \
    yuan dollar dollars euros pounds cents thousand million billion";
pub(super) const SIZE_UNITS: Words = "公斤 千克 毫克 克 斤 吨 公里 千米 厘米 毫米 米 毫升 升 平方 平米 立方 \
    摄氏度 度 亩 寸 英寸 瓦 伏 兆 degrees miles meters metres feet inches percent";
pub(super) const COUNT_UNITS: Words = "个 件 次 位 名 人 张 笔 台 份 条 只 折 倍 期 层 楼 级 户 家 套 箱 瓶 盒 \
    包 袋 片 粒 滴 杯 勺 辆 本 页 项 场 节 课时 间 桌 种 类 档 段 轮 批 组 届 针 剂 颗 支 根 罐 桶 遍 趟 站 星 季度 学期 疗程 字 码 单 步 成 余 多 积分 里程 金币 \
    points items times people units tablets guests steps credits";
/// A number before one of these names a place or a line.
pub(super) const PLACES: Words =
    "室 房 号 栋 幢 座 单元 路 班 床 柜 窗口 诊室 病房 包厢 包间 教室 会议室 车厢 车位 站台";
/// A number after one of these is a quantity.
pub(super) const QUANTITY_LABELS: Words = "额 费 款 价 价格 数 量 率 积分 里程 额度 工资 租金 奖金 本金 利息 利润 \
    收入 支出 收益 盈亏 结余 变动 共 计 剩 余 欠 缴 付 满 减 约 达 超过 到账 转账 转入 转出 存入 还 退 扣 扣除 账单 充值 温 温度 值 电流 电压 功率 转速 \
    balance amount total price fee cost costs pay paid charged credited debited has have of \
    owe earned about over profit income limit";
pub(super) const WEEKDAYS: Words = "周一 周二 周三 周四 周五 周六 周日 周天 星期一 星期二 星期三 星期四 星期五 星期六 \
    星期日 星期天 monday tuesday wednesday thursday friday saturday sunday mon tue wed thu fri Sat Sun";
pub(super) const DAY_PARTS: Words = "凌晨 早上 早晨 上午 中午 下午 傍晚 晚上 夜间 早 晚 次日 当日 当天 今天 明天 今日 \
    明日 今晚 明早 明晚 全天 noon midnight";

pub(super) fn is_chinese(c: char) -> bool {
    ('\u{3400}'..='\u{9fff}').contains(&c)
}

fn is_latin(c: char) -> bool {
    c.is_ascii_alphabetic()
}

fn is_same(found: &str, word: &str) -> bool {
    let ignores_case = || word.len() > 1 && !word.contains(char::is_uppercase);
    found == word || (found.eq_ignore_ascii_case(word) && ignores_case())
}

/// Removes leading spaces and one of `words`.
pub(super) fn strip_first(text: &str, words: Words) -> Option<&str> {
    let text = text.trim_start();
    words.split_ascii_whitespace().find_map(|word| {
        let (found, rest) = text.split_at_checked(word.len())?;
        (is_same(found, word) && !(word.ends_with(is_latin) && rest.starts_with(is_latin)))
            .then_some(rest)
    })
}

/// Removes trailing spaces and one of `words`.
pub(super) fn strip_last(text: &str, words: Words) -> Option<&str> {
    let text = text.trim_end();
    words.split_ascii_whitespace().find_map(|word| {
        let (rest, found) = text.split_at_checked(text.len().checked_sub(word.len())?)?;
        (is_same(found, word) && !(word.starts_with(is_latin) && rest.ends_with(is_latin)))
            .then_some(rest)
    })
}

pub(super) fn is_one_of(text: &str, words: Words) -> bool {
    words.split_ascii_whitespace().any(|word| is_same(text, word))
}

/// Returns where the last mention of one of `words` ends.
pub(super) fn last_mention(text: &str, words: Words) -> Option<usize> {
    let ends = text.char_indices().rev().map(|(at, c)| at + c.len_utf8());
    ends.filter(|end| !(text[..*end].ends_with(is_latin) && text[*end..].starts_with(is_latin)))
        .find(|end| strip_last(&text[..*end], words).is_some())
}

pub(super) fn mentions(text: &str, words: Words) -> bool {
    last_mention(text, words).is_some()
}

/// Picks a form of `foot|feet`.
pub(super) fn inflect(forms: &str, is_one: bool) -> &str {
    forms.split_once('|').map_or(forms, |(one, many)| if is_one { one } else { many })
}
