//! The label, hint and widget of each document field, in display order.

mod account;
mod billing;
mod campaign;
mod centre;
mod defaults;
mod flow;
mod platform;

pub use billing::rate_label;
pub use defaults::default;

use crate::lang::t;

/// The presentation of one field, or the heading of a [`section`].
pub struct FieldSpec {
    /// The field's name in the document.
    pub field: &'static str,
    pub zh: &'static str,
    pub en: &'static str,
    pub hint: (&'static str, &'static str),
    pub widget: Widget,
    /// Whether the field is under "Advanced settings".
    pub is_advanced: bool,
    /// Whether the field applies only when the document is created.
    pub is_create_only: bool,
    /// Whether the console requires it although the API does not.
    pub is_required: bool,
    /// Whether the field starts a line, to stay beside the related fields that follow it.
    pub starts_line: bool,
}

/// The input for a field, where its schema is not specific enough.
#[derive(Clone, Copy)]
pub enum Widget {
    Auto,
    TextArea,
    /// A resource's identifier, which is derived from its display name if left empty.
    Identifier,
    /// A SIP URI, whose scheme may be left out.
    SipUri,
    /// The columns of a map: its key and its value.
    Map(&'static [FieldSpec; 2]),
    /// A map's key that is an existing or new skill.
    Skill,
    /// A text field with this placeholder.
    Example(&'static str),
    /// `HH:MM`
    Time,
    Date,
    /// An IANA time zone.
    TimeZone,
    DateTime,
    /// Days of the week.
    Days,
    /// The name of a resource of this collection.
    Reference(&'static str),
    /// The name of a step of the same document.
    StepName,
    /// A file in the media library of the document's application.
    Audio,
    /// Like `Audio`, but shown only in an item of type `text`.
    Fallback,
    /// A text for text to speech.
    Speech,
    /// One of these values, each with its Chinese and English label.
    Choice(&'static [(&'static str, &'static str, &'static str)]),
}

const fn field(field: &'static str, zh: &'static str, en: &'static str) -> FieldSpec {
    FieldSpec {
        field,
        zh,
        en,
        hint: ("", ""),
        widget: Widget::Auto,
        is_advanced: false,
        is_create_only: false,
        is_required: false,
        starts_line: false,
    }
}

/// A heading for the fields that follow it.
const fn section(zh: &'static str, en: &'static str) -> FieldSpec {
    field("", zh, en)
}

const GENERAL: FieldSpec = section("基本信息", "General");
const TITLE: FieldSpec = field("title", "名称", "Name").required();
const IDENTIFIER: FieldSpec = field("name", "标识", "Identifier")
    .hint(
        "供接口和 YAML 使用，创建后不能修改。只能包含英文字母、数字、点、下划线和连字符。",
        "Permanent, for the API and YAML. Use A to Z, digits, dots, underscores and hyphens.",
    )
    .widget(Widget::Identifier)
    .advanced();
const SKILL: FieldSpec = field("", "技能", "Skill").widget(Widget::Skill);
const REQUIRED_SKILLS: FieldSpec = field("skills", "所需技能", "Required skills")
    .hint("只分配给具备全部技能的坐席。", "Only agents with all of these skills get the call.")
    .widget(Widget::Map(&[SKILL, field("", "最低熟练度", "Minimum level")]));

impl FieldSpec {
    pub fn label(&self) -> &'static str {
        t(self.zh, self.en)
    }

    pub fn is_section(&self) -> bool {
        self.field.is_empty()
    }

    const fn on_new_line(self) -> Self {
        Self { starts_line: true, ..self }
    }

    const fn hint(self, zh: &'static str, en: &'static str) -> Self {
        Self { hint: (zh, en), ..self }
    }

    const fn widget(self, widget: Widget) -> Self {
        Self { widget, ..self }
    }

    const fn advanced(self) -> Self {
        Self { is_advanced: true, ..self }
    }

    const fn required(self) -> Self {
        Self { is_required: true, ..self }
    }

    const fn create_only(self) -> Self {
        Self { is_create_only: true, ..self }
    }
}

pub fn for_schema(schema: &str) -> &'static [FieldSpec] {
    let tables = [
        campaign::fields,
        account::fields,
        centre::fields,
        flow::fields,
        platform::fields,
        billing::fields,
    ];
    tables.iter().map(|table| table(schema)).find(|table| !table.is_empty()).unwrap_or_default()
}

pub fn find(schema: &str, field: &str) -> Option<&'static FieldSpec> {
    for_schema(schema).iter().find(|spec| !spec.is_section() && spec.field == field)
}

/// A field's label, or else its API name.
pub fn field_label<'a>(schema: &str, field: &'a str) -> &'a str {
    find(schema, field).map_or(field, |spec| spec.label())
}

/// The alternatives of a one-of schema, with their labels.
pub fn labels(schema: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    let specs = for_schema(schema).iter().filter(|spec| spec.field != "title");
    specs.map(|spec| (spec.field, spec.label()))
}

/// Whether a document holds exactly one of a schema's fields.
pub fn is_one_of(schema: &str) -> bool {
    matches!(schema, "DestinationDocument" | "StepDocument")
}

/// The specs of a map's keys and values.
pub fn map_columns(widget: Widget) -> &'static [FieldSpec; 2] {
    match widget {
        Widget::Map(columns) => columns,
        _ => const { &[field("", "名称", "Name"), field("", "值", "Value")] },
    }
}

/// The days of the week with their labels.
pub fn days() -> Vec<(String, String)> {
    let days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
    days.map(|day| (day.to_owned(), value_label(day).to_owned())).to_vec()
}

/// The types of a message item. Only flows and queues play the last.
const SAY_TYPES: &[(&str, &str, &str)] = &[
    ("voice", "语音文件", "Audio file"),
    ("text", "文本（语音合成）", "Text to speech"),
    ("money", "金额", "Amount"),
    ("number", "数值", "Number"),
    ("digits", "逐位播报", "Digits"),
    ("time", "日期或时间", "Date or time"),
    ("phrase", "内置提示音", "Built-in phrase"),
];
const CONTENT_TYPES: Widget = Widget::Choice(SAY_TYPES.split_at(SAY_TYPES.len() - 1).0);

/// The built-in phrases that suit a flow or queue.
pub const PHRASES: &[(&str, &str, &str)] = &[
    (
        "survey-menu",
        "请评价：1 非常满意 … 5 非常不满意",
        "Rate us: 1 very satisfied … 5 very dissatisfied",
    ),
    ("survey-thanks", "感谢您的评价，再见", "Thank you for your feedback. Goodbye."),
    ("invalid-choice", "您的输入有误，请重新输入", "That is not a valid choice."),
    ("goodbye", "感谢您的来电，再见", "Thank you for calling. Goodbye."),
    ("hold", "坐席正忙，请稍候", "All agents are busy. Please hold."),
    ("transfer", "正在为您转接，请稍候", "Please hold while we transfer your call."),
    ("leave-message", "请在提示音后留言", "Please leave a message after the tone."),
];

pub fn phrase_label(name: &str) -> &str {
    choice_label(Widget::Choice(PHRASES), name)
}

/// The label of a message item's type.
pub fn content_label(kind: &str) -> &str {
    choice_label(CONTENT_TYPES, kind)
}

pub fn choice_label(choices: Widget, value: &str) -> &str {
    let Widget::Choice(choices) = choices else { return value };
    choices.iter().find(|(name, ..)| *name == value).map_or(value, |(_, zh, en)| t(zh, en))
}

const LANGUAGES: Widget = Widget::Choice(&[("zh", "中文", "Chinese"), ("en", "英文", "English")]);

/// The label of an enum value.
pub fn value_label(value: &str) -> &str {
    match value {
        "mon" => t("周一", "Mon"),
        "tue" => t("周二", "Tue"),
        "wed" => t("周三", "Wed"),
        "thu" => t("周四", "Thu"),
        "fri" => t("周五", "Fri"),
        "sat" => t("周六", "Sat"),
        "sun" => t("周日", "Sun"),
        "true" => t("开启", "On"),
        "zh" => t("中文", "Chinese"),
        "en" => t("英文", "English"),
        "active" => t("正常", "Active"),
        "suspended" => t("已停用", "Suspended"),
        "busy" => t("占线", "Busy"),
        "no_answer" => t("无人接听", "No answer"),
        "failed" => t("接续失败", "Connection failed"),
        "unconfirmed" => t("接听但未按键确认", "Answered, not confirmed"),
        "outbound" => t("呼出", "Outbound"),
        "inbound" => t("呼入", "Inbound"),
        "browser" => t("网页电话", "WebPhone"),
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
        other => choice_label(account::ROLES, other),
    }
}
