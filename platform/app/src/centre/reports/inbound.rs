//! The inbound report: what became of each call, by interval, hotline and last IVR step.

use std::collections::BTreeMap;

use yunling_domain::Micros;
use yunling_domain::numbers::display_entry;
use yunling_domain::records::inbound_outcome::InboundOutcome;
use yunling_store::TimeRange;
use yunling_store::centre::traffic::{self, InboundGroup};

use super::{Interval, Window};
use crate::auth::ReadCalls;
use crate::{App, AppError, Granted};

#[derive(Debug, Default)]
pub struct InboundStats {
    pub calls: i64,
    pub missed: i64,
    pub talk_s: i64,
    outcomes: BTreeMap<String, i64>,
}

impl InboundStats {
    fn add(&mut self, group: &InboundGroup) {
        if group.outcome != InboundOutcome::Blocked.as_str() {
            self.calls += group.calls;
        }
        self.talk_s += group.talk_s;
        if InboundOutcome::parse(&group.outcome).is_some_and(|outcome| outcome.is_missed()) {
            self.missed += group.calls;
        }
        *self.outcomes.entry(group.outcome.clone()).or_default() += group.calls;
    }

    pub fn count(&self, outcome: InboundOutcome) -> i64 {
        self.outcomes.get(outcome.as_str()).copied().unwrap_or(0)
    }

    pub fn answer_rate(&self) -> Option<f64> {
        (self.calls > 0).then(|| self.count(InboundOutcome::Answered) as f64 / self.calls as f64)
    }
}

#[derive(Debug)]
pub struct InboundReport {
    pub window: Window,
    pub total: InboundStats,
    pub intervals: BTreeMap<Micros, InboundStats>,
    /// By national number.
    pub hotlines: BTreeMap<String, InboundStats>,
    /// By flow, then with the most calls first.
    pub steps: Vec<StepSummary>,
}

/// The calls whose last IVR step this was.
#[derive(Debug)]
pub struct StepSummary {
    pub flow: String,
    pub flow_title: Option<String>,
    pub step: String,
    pub step_title: Option<String>,
    pub total: InboundStats,
}

/// Reports on the inbound calls that have ended.
pub async fn report(
    app: &App,
    principal: &Granted<ReadCalls>,
    range: TimeRange,
    interval: Interval,
    flow: Option<&str>,
) -> Result<InboundReport, AppError> {
    let (reader, account) = (app.store().reader(), principal.account());
    let window = Window::new(app, account, range, interval)?;
    let mut total = InboundStats::default();
    let mut intervals = BTreeMap::<_, InboundStats>::new();
    let mut hotlines = BTreeMap::<_, InboundStats>::new();
    let mut steps = BTreeMap::<_, InboundStats>::new();
    for group in traffic::inbound_groups(reader, account, &window.bounds(interval), flow).await? {
        total.add(&group);
        intervals.entry(Micros(group.starts_at)).or_default().add(&group);
        hotlines.entry(display_entry(&group.hotline)).or_default().add(&group);
        if let Some(step) = group.flow.clone().zip(group.step.clone()) {
            steps.entry(step).or_default().add(&group);
        }
    }
    let routing = app.config().routing_of(account);
    let steps = steps.into_iter().map(|((flow, step), total)| {
        let config = routing.flows.get(flow.as_str());
        StepSummary {
            flow_title: config.and_then(|flow| flow.title.clone()),
            step_title: config.and_then(|flow| flow.step_titles.get(step.as_str()).cloned()),
            flow,
            step,
            total,
        }
    });
    let mut steps: Vec<_> = steps.collect();
    steps.sort_by(|a, b| a.flow.cmp(&b.flow).then(b.total.calls.cmp(&a.total.calls)));
    Ok(InboundReport { window, total, intervals, hotlines, steps })
}
