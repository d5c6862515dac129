//! What fields of documents are called, in the order in which a form shows them.

mod account;
mod campaign;
mod centre;
mod defaults;
mod flow;
mod platform;

use crate::lang::t;

pub use defaults::default;

/// A field's words.
pub struct Word {
    /// As the document has it.
    pub field: &'static str,
    pub zh: &'static str,
    pub en: &'static str,
    pub hint: (&'static str, &'static str),
    pub how: How,
    /// Whether few ever need it: it stands behind "more".
    pub is_rare: bool,
    /// Whether it counts only while there is no such document yet.
    pub is_first: bool,
    /// Whether the console requires it although the API does not.
    pub is_needed: bool,
}

/// How a field is filled in, where its schema does not say enough.
#[derive(Debug, Clone, Copy)]
pub enum How {
    Usual,
    /// Several lines.
    Long,
    /// Something like this.
    Like(&'static str),
    /// `HH:MM`
    Time,
    Date,
    /// An IANA time zone.
    Zone,
    /// An instant.
    Moment,
    /// Days of the week.
    Days,
    /// The name of a resource of this collection.
    Of(&'static str),
    /// The name of a step of the same document.
    Steps,
    /// A file in the media library of the document's application.
    Audio,
    /// The same, shown only in an item of type `text`.
    Fallback,
    /// A text for text to speech.
    Speech,
    /// One of these, each with its words.
    Among(&'static [(&'static str, &'static str, &'static str)]),
}

const fn w(field: &'static str, zh: &'static str, en: &'static str) -> Word {
    Word {
        field,
        zh,
        en,
        hint: ("", ""),
        how: How::Usual,
        is_rare: false,
        is_first: false,
        is_needed: false,
    }
}

impl Word {
    const fn hint(self, zh: &'static str, en: &'static str) -> Self {
        Self { hint: (zh, en), ..self }
    }

    const fn how(self, how: How) -> Self {
        Self { how, ..self }
    }

    const fn rare(self) -> Self {
        Self { is_rare: true, ..self }
    }

    const fn needed(self) -> Self {
        Self { is_needed: true, ..self }
    }

    const fn first(self) -> Self {
        Self { is_first: true, ..self }
    }
}

/// The words of a schema's fields.
pub fn of(schema: &str) -> &'static [Word] {
    let tables = [campaign::words, account::words, centre::words, flow::words, platform::words];
    tables.iter().map(|words| words(schema)).find(|words| !words.is_empty()).unwrap_or_default()
}

/// A schema's fields with their labels.
pub fn labels(schema: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    of(schema).iter().map(|word| (word.field, t(word.zh, word.en)))
}

/// Whether a document holds exactly one of a schema's fields.
pub fn is_one_of(schema: &str) -> bool {
    matches!(schema, "DestinationDocument" | "StepDocument")
}

/// How the names and the values of a map are filled in.
pub fn of_map(at: &str) -> (How, How) {
    match at.rsplit('/').next().unwrap_or_default() {
        "queues" => (How::Of("queues"), How::Usual),
        "keys" | "cases" => (How::Usual, How::Steps),
        _ => (How::Usual, How::Usual),
    }
}

/// The days of the week with their words.
pub fn days() -> Vec<(String, String)> {
    let days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
    days.map(|day| (day.to_owned(), value(day).to_owned())).to_vec()
}

/// What can be said.
const CONTENTS: How = How::Among(&[
    ("voice", "语音文件", "Audio file"),
    ("text", "文本（语音合成）", "Text to speech"),
    ("money", "金额", "Amount"),
    ("number", "数值", "Number"),
    ("digits", "逐位播报", "Digits"),
    ("time", "日期或时间", "Date or time"),
]);

/// What kind a part of a notice is of, as people call it.
pub fn content(kind: &str) -> &str {
    among(CONTENTS, kind)
}

pub fn among(known: How, value: &str) -> &str {
    let How::Among(known) = known else { return value };
    known.iter().find(|(name, ..)| *name == value).map_or(value, |(_, zh, en)| t(zh, en))
}

const LANGUAGES: How = How::Among(&[("zh", "中文", "Chinese"), ("en", "英文", "English")]);

/// A value of a few as people call it.
pub fn value(value: &str) -> &str {
    match value {
        "mon" => t("周一", "Mon"),
        "tue" => t("周二", "Tue"),
        "wed" => t("周三", "Wed"),
        "thu" => t("周四", "Thu"),
        "fri" => t("周五", "Fri"),
        "sat" => t("周六", "Sat"),
        "sun" => t("周日", "Sun"),
        "zh" => t("中文", "Chinese"),
        "en" => t("英文", "English"),
        "active" => t("正常", "Active"),
        "suspended" => t("已停用", "Suspended"),
        "busy" => t("占线", "Busy"),
        "no_answer" => t("无人接听", "No answer"),
        "failed" => t("接续失败", "Connection failed"),
        "unconfirmed" => t("接听但未按键确认", "Answered, not confirmed"),
        "browser" => t("浏览器", "Browser"),
        "sip" => t("SIP 话机", "SIP phone"),
        "pstn" => t("普通电话", "PSTN phone"),
        "longest_idle" => t("最长空闲优先", "Longest idle"),
        "round_robin" => t("轮询", "Round robin"),
        "fewest_calls" => t("今日接听最少优先", "Fewest calls today"),
        "best_skilled" => t("技能最高优先", "Highest skill"),
        "ring_all" => t("同时振铃", "Ring all"),
        "mobile" => t("手机", "Mobile"),
        "landline" => t("固话", "Landline"),
        "toll_free400" => t("400 号码", "400 numbers"),
        "toll_free800" => t("800 号码", "800 numbers"),
        "short" => t("短号", "Short codes"),
        "foreign" => t("国际号码", "International"),
        "national" => t("国内格式", "National"),
        "e164" => t("E.164（+86…）", "E.164 (+86…)"),
        "off" => t("关闭", "Off"),
        "optional" => t("优先使用", "If available"),
        "supported" => t("对端要求时使用", "On request"),
        "required" => t("必须使用", "Required"),
        "none" => t("仅 From", "From only"),
        "p_asserted_identity" => "P-Asserted-Identity",
        "remote_party_id" => "Remote-Party-ID",
        "pcma" => "PCMA",
        "pcmu" => "PCMU",
        "us" => t("本端", "This server"),
        "peer" => t("对端", "The peer"),
        other => among(account::ROLES, other),
    }
}
