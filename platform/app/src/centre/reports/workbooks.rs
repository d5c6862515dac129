//! The reports as Excel workbooks, in the console's terms. Totals and intervals are on separate
//! worksheets, so that summing a column counts no call twice.

use yunling_domain::i18n::call_type_label;
use yunling_domain::records::inbound_outcome::InboundOutcome;
use yunling_domain::{AccountId, ApplicationId, Lang, Micros};
use yunling_store::cdrs::call_counts::Usage;

use super::agents::{AgentReport, AgentSummary};
use super::inbound::{InboundReport, InboundStats};
use super::queues::QueueReport;
use super::surveys::{SurveyReport, SurveyStats};
use super::usage::MonthlyUsage;
use super::{Interval, QueueStats, Window};
use crate::App;
use crate::requests::xlsx::{Cell, Spreadsheet, XlsxDocument};

/// Chinese and English.
type Label = (&'static str, &'static str);
type Column<T> = (Label, fn(&T) -> Cell);

const TOTALS: Label = ("汇总", "Totals");
const BY_INTERVAL: Label = ("分时段", "By interval");
const PERIOD: [Label; 2] = [("开始时间", "Start time"), ("结束时间", "End time")];
const INTERVAL: Label = ("时段", "Interval");
const QUEUE: Label = ("队列", "Queue");

const QUEUE_COLUMNS: &[Column<QueueStats>] = &[
    (("进线", "Offered"), |stats| stats.offered.into()),
    (("接听", "Answered"), |stats| stats.answered.into()),
    (("放弃", "Abandoned"), |stats| stats.abandoned.into()),
    (("溢出", "Overflowed"), |stats| stats.diverted.into()),
    (("预约回呼", "Call-backs"), |stats| stats.call_backs.into()),
    (("服务水平", "Service level"), |stats| stats.service_level().map(Cell::Percent).into()),
    (("放弃率", "Abandon rate"), |stats| stats.abandon_rate().map(Cell::Percent).into()),
    (("平均应答速度", "Average wait"), |stats| duration(stats.average_speed_of_answer_ms())),
    (("平均处理时长", "Average handle time"), |stats| duration(stats.average_handle_ms())),
    (("最长等待", "Longest wait"), |stats| duration(stats.max_wait_ms)),
    (("通话时长", "Talk time"), |stats| duration(stats.talk_ms)),
    (("保持时长", "Hold time"), |stats| duration(stats.hold_ms)),
    (("话后整理时长", "Wrap-up time"), |stats| duration(stats.wrap_up_ms)),
    (("目标时间内接听", "Answered within target"), |stats| stats.answered_in_target.into()),
    (("5 秒内放弃", "Abandoned within 5 s"), |stats| stats.short_abandoned.into()),
    (("非工作时间溢出", "Overflowed while closed"), |stats| stats.closed.into()),
    (("按键转出", "Left by key"), |stats| stats.key_exits.into()),
];

const AGENT_COLUMNS: &[Column<AgentSummary>] = &[
    (("坐席工号", "Agent number"), |agent| agent.number.as_str().into()),
    (("姓名", "Name"), |agent| agent.name.as_deref().into()),
    (("通话数", "Calls"), |agent| agent.totals.calls.into()),
    (("漏接", "Missed"), |agent| agent.totals.missed.into()),
    (("通话时长", "Time on calls"), |agent| time_in(agent, "talking")),
    (("队列通话", "Queue calls"), |agent| agent.totals.queue_calls.into()),
    (("队列通话时长", "Queue talk time"), |agent| duration(agent.totals.talk_ms)),
    (("队列保持时长", "Queue hold time"), |agent| duration(agent.totals.hold_ms)),
    (("队列话后整理时长", "Queue wrap-up time"), |agent| duration(agent.totals.wrap_up_ms)),
    (("平均处理时长", "Average handle time"), |agent| duration(agent.average_handle_ms)),
    (("空闲时长", "Time ready"), |agent| time_in(agent, "ready")),
    (("暂停时长", "Time paused"), |agent| time_in(agent, "paused")),
    (("振铃时长", "Time ringing"), |agent| time_in(agent, "ringing")),
    (("话后整理时长", "Time in wrap-up"), |agent| time_in(agent, "wrap_up")),
];

const INBOUND_COLUMNS: &[Column<InboundStats>] = &[
    (("呼入量", "Inbound calls"), |stats| stats.calls.into()),
    (("接听率", "Answer rate"), |stats| stats.answer_rate().map(Cell::Percent).into()),
    (("未接来电", "Missed calls"), |stats| stats.missed.into()),
    (("通话时长", "Talk time"), |stats| duration(stats.talk_s * 1_000)),
];

const SURVEY_COLUMNS: &[Column<SurveyStats>] = &[
    (("平均分", "Average score"), |stats| stats.average_score().map(Cell::Decimal).into()),
    (("满意率", "Satisfaction rate"), |stats| {
        stats.satisfaction_rate().map(Cell::Percent).into()
    }),
    (("参评率", "Response rate"), |stats| stats.response_rate().map(Cell::Percent).into()),
    (("已邀评", "Offered"), |stats| stats.offered.into()),
    (("已评价", "Rated"), |stats| stats.rated().into()),
    (("未评价", "No input"), |stats| stats.no_input().into()),
    (("未邀评", "Not offered"), |stats| stats.not_offered.into()),
    (("5 分", "Score 5"), |stats| stats.scores[4].into()),
    (("4 分", "Score 4"), |stats| stats.scores[3].into()),
    (("3 分", "Score 3"), |stats| stats.scores[2].into()),
    (("2 分", "Score 2"), |stats| stats.scores[1].into()),
    (("1 分", "Score 1"), |stats| stats.scores[0].into()),
];

const USAGE_COLUMNS: &[Column<Usage>] = &[
    (("呼叫数", "Calls"), |usage| usage.calls.into()),
    (("计费通话数", "Billable calls"), |usage| usage.answered.into()),
    (("接通时长", "Connected time"), |usage| duration(usage.talk_s * 1_000)),
    (("计费分钟数", "Billable minutes"), |usage| usage.billable_min.into()),
];

fn duration(ms: impl Into<Option<i64>>) -> Cell {
    ms.into().map_or(Cell::Empty, Cell::DurationMs)
}

fn built_in_pause_label(cause: &str) -> (&str, &str) {
    match cause {
        "" => ("未选原因", "no reason"),
        "break" => ("小休", "break"),
        "meal" => ("用餐", "meal"),
        "meeting" => ("会议", "meeting"),
        "training" => ("培训", "training"),
        "missed" => ("漏接", "missed calls"),
        "unreachable" => ("掉线", "unreachable"),
        "no_audio" => ("音频未接通", "no audio"),
        "no_microphone" => ("无麦克风", "no microphone"),
        other => (other, other),
    }
}

fn time_in(agent: &AgentSummary, activity: &str) -> Cell {
    duration(agent.totals.activity_ms.get(activity).copied())
}

fn headers<T>(first: &[Label], columns: &[Column<T>]) -> Vec<Label> {
    first.iter().copied().chain(columns.iter().map(|column| column.0)).collect()
}

fn cells<T>(first: &[Cell], columns: &[Column<T>], row: &T) -> Vec<Cell> {
    first.iter().cloned().chain(columns.iter().map(|column| column.1(row))).collect()
}

impl Window {
    fn cells(&self) -> [Cell; 2] {
        [self.range.start.into(), self.range.end.into()]
    }

    fn interval_cell(&self, start: Micros, interval: Interval) -> Cell {
        if interval == Interval::Day { start.date(self.zone).into() } else { start.into() }
    }

    /// Names the workbook after its first and last day.
    fn finish(&self, book: Spreadsheet, (zh, en): Label) -> XlsxDocument {
        let first = self.range.start.date(self.zone);
        let last = self.range.end.plus_ms(-1).date(self.zone);
        let name = format!("{}_{first}", book.t(zh, en));
        book.finish(&if last > first { format!("{name}_{last}") } else { name })
    }
}

impl QueueReport {
    pub fn to_xlsx(&self, lang: Lang, interval: Interval) -> XlsxDocument {
        let mut book = Spreadsheet::new(lang, self.window.zone);
        let queues = self.queues.iter().map(|(name, summary)| {
            let title = summary.config.as_ref().and_then(|queue| queue.title.as_deref());
            (title.unwrap_or(name), summary)
        });
        book.sheet(TOTALS, &headers(&PERIOD, QUEUE_COLUMNS));
        book.row(cells(&self.window.cells(), QUEUE_COLUMNS, &self.total));

        let mut labels = headers(&[QUEUE], QUEUE_COLUMNS);
        labels.extend([("服务水平目标", "Target level"), ("目标时间", "Target time")]);
        book.sheet(("按队列", "By queue"), &labels);
        for (title, summary) in queues.clone() {
            let mut row = cells(&[title.into()], QUEUE_COLUMNS, &summary.total);
            if let Some(target) = summary.config.as_ref().map(|queue| queue.service_level) {
                row.push(Cell::Percent(f64::from(target.percent) / 100.0));
                row.push(duration(i64::from(target.within_s) * 1_000));
            }
            book.row(row);
        }
        book.sheet(BY_INTERVAL, &headers(&[QUEUE, INTERVAL], QUEUE_COLUMNS));
        for (title, summary) in queues.clone() {
            for (start, stats) in &summary.intervals {
                let first = [title.into(), self.window.interval_cell(*start, interval)];
                book.row(cells(&first, QUEUE_COLUMNS, stats));
            }
        }
        book.sheet(
            ("通话小结", "Dispositions"),
            &[QUEUE, ("小结", "Disposition"), ("次数", "Count")],
        );
        for (title, summary) in queues {
            for (name, count) in &summary.dispositions {
                book.row([title.into(), name.as_str().into(), Cell::Int(*count)]);
            }
        }
        self.window.finish(book, ("队列报表", "queue-report"))
    }
}

impl AgentReport {
    pub fn to_xlsx(&self, lang: Lang) -> XlsxDocument {
        let mut book = Spreadsheet::new(lang, self.window.zone);
        book.sheet(("按坐席", "By agent"), &headers(&[], AGENT_COLUMNS));
        for agent in &self.agents {
            book.row(cells(&[], AGENT_COLUMNS, agent));
        }
        book.sheet(("统计时段", "Period"), &PERIOD);
        book.row(self.window.cells());
        let names = &AGENT_COLUMNS[..2];
        let mut labels = headers(&[], names);
        labels.extend([("暂停原因", "Pause reason"), ("暂停时长", "Time paused")]);
        book.sheet(("按暂停原因", "By pause reason"), &labels);
        for agent in &self.agents {
            for (cause, ms) in &agent.totals.pause_ms {
                let (zh, en) = built_in_pause_label(cause);
                let title = self.routing.pause_title(cause).unwrap_or(book.t(zh, en));
                book.row(cells(&[], names, agent).into_iter().chain([title.into(), duration(*ms)]));
            }
        }
        self.window.finish(book, ("坐席报表", "agent-report"))
    }
}

impl InboundReport {
    pub fn to_xlsx(&self, lang: Lang, interval: Interval) -> XlsxDocument {
        let labels = |first: &[Label]| {
            let outcomes = InboundOutcome::ALL.iter().map(|outcome| outcome.label(lang));
            let mut labels = headers(first, INBOUND_COLUMNS);
            labels.extend(outcomes.map(|label| (label, label)));
            labels
        };
        let row = |first: &[Cell], stats: &InboundStats| {
            let mut row = cells(first, INBOUND_COLUMNS, stats);
            row.extend(InboundOutcome::ALL.iter().map(|outcome| Cell::Int(stats.count(*outcome))));
            row
        };
        let mut book = Spreadsheet::new(lang, self.window.zone);
        book.sheet(TOTALS, &labels(&PERIOD));
        book.row(row(&self.window.cells(), &self.total));
        book.sheet(("按热线", "By hotline"), &labels(&[("热线号码", "Hotline")]));
        for (hotline, stats) in &self.hotlines {
            book.row(row(&[hotline.as_str().into()], stats));
        }
        let step_labels = labels(&[("语音导航", "IVR flow"), ("最后步骤", "Last step")]);
        book.sheet(("按语音导航步骤", "By IVR step"), &step_labels);
        for step in &self.steps {
            let flow = step.flow_title.as_deref().unwrap_or(&step.flow);
            let title = step.step_title.as_deref().unwrap_or(&step.step);
            book.row(row(&[flow.into(), title.into()], &step.total));
        }
        book.sheet(BY_INTERVAL, &labels(&[INTERVAL]));
        for (start, stats) in &self.intervals {
            book.row(row(&[self.window.interval_cell(*start, interval)], stats));
        }
        self.window.finish(book, ("呼入报表", "inbound-report"))
    }
}

impl SurveyReport {
    pub fn to_xlsx(&self, lang: Lang) -> XlsxDocument {
        let mut book = Spreadsheet::new(lang, self.window.zone);
        book.sheet(TOTALS, &headers(&PERIOD, SURVEY_COLUMNS));
        book.row(cells(&self.window.cells(), SURVEY_COLUMNS, &self.total));
        let labels = [("坐席工号", "Agent number"), ("姓名", "Name")];
        book.sheet(("按坐席", "By agent"), &headers(&labels, SURVEY_COLUMNS));
        for (agent, stats) in &self.agents {
            let first = [agent.as_str().into(), self.agent_name(agent).into()];
            book.row(cells(&first, SURVEY_COLUMNS, stats));
        }
        book.sheet(("按队列", "By queue"), &headers(&[QUEUE], SURVEY_COLUMNS));
        for (queue, stats) in &self.queues {
            let title = self.queue_title(queue).unwrap_or(queue);
            book.row(cells(&[title.into()], SURVEY_COLUMNS, stats));
        }
        self.window.finish(book, ("满意度报表", "satisfaction-report"))
    }
}

impl MonthlyUsage {
    pub fn to_xlsx(&self, app: &App, account: &AccountId, lang: Lang) -> XlsxDocument {
        let (mut book, month, config) =
            (Spreadsheet::new(lang, self.month.zone), self.month.to_string(), app.config());
        let other = book.t("其他", "Other");
        book.sheet(TOTALS, &headers(&[("月份", "Month")], USAGE_COLUMNS));
        book.row(cells(&[month.as_str().into()], USAGE_COLUMNS, &self.total));
        book.sheet(
            ("按应用", "By application"),
            &headers(&[("应用", "Application")], USAGE_COLUMNS),
        );
        for (id, usage) in &self.applications {
            let name = match config.application(account, &ApplicationId::new(id.as_str())) {
                Some(application) => application.name.as_str(),
                None if id.is_empty() => other,
                None => id,
            };
            book.row(cells(&[name.into()], USAGE_COLUMNS, usage));
        }
        book.sheet(("按通话类型", "By call type"), &headers(&[("类型", "Type")], USAGE_COLUMNS));
        for (kind, usage) in &self.kinds {
            let label = if kind.is_empty() { other } else { call_type_label(kind, lang) };
            book.row(cells(&[label.into()], USAGE_COLUMNS, usage));
        }
        book.sheet(("每日用量", "By day"), &headers(&[("日期", "Date")], USAGE_COLUMNS));
        for (date, usage) in &self.days {
            book.row(cells(&[Cell::Date(*date)], USAGE_COLUMNS, usage));
        }
        let name = format!("{}_{month}", book.t("用量", "usage"));
        book.finish(&name)
    }
}
