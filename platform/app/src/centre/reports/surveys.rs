//! The satisfaction report.

use std::collections::BTreeMap;
use std::sync::Arc;

use yunling_domain::centre::Routing;
use yunling_store::TimeRange;
use yunling_store::centre::surveys::{self, SurveyGroup};

use super::{Interval, Window};
use crate::auth::ReadCalls;
use crate::{App, AppError, Granted};

#[derive(Debug, Clone, Copy, Default)]
pub struct SurveyStats {
    pub not_offered: i64,
    pub offered: i64,
    /// How often each score from 1 to 5 was given.
    pub scores: [i64; 5],
}

impl SurveyStats {
    fn add(&mut self, group: &SurveyGroup) {
        self.not_offered += group.calls - group.offered;
        self.offered += group.offered;
        for (count, score) in self.scores.iter_mut().zip(1..) {
            if group.score == Some(score) {
                *count += group.calls;
            }
        }
    }

    pub fn rated(&self) -> i64 {
        self.scores.iter().sum()
    }

    pub fn no_input(&self) -> i64 {
        self.offered - self.rated()
    }

    pub fn response_rate(&self) -> Option<f64> {
        ratio(self.rated(), self.offered)
    }

    /// Rounded here, so that the console and the workbook agree.
    pub fn average_score(&self) -> Option<f64> {
        let sum: i64 = self.scores.iter().zip(1_i64..).map(|(count, score)| count * score).sum();
        ratio(sum * 100, self.rated()).map(|hundredths| hundredths.round() / 100.0)
    }

    pub fn satisfaction_rate(&self) -> Option<f64> {
        let [.., fours, fives] = self.scores;
        ratio(fours + fives, self.rated())
    }
}

fn ratio(count: i64, base: i64) -> Option<f64> {
    (base > 0).then(|| count as f64 / base as f64)
}

#[derive(Debug)]
pub struct SurveyReport {
    pub window: Window,
    /// Includes calls without a queue or agent.
    pub total: SurveyStats,
    pub queues: BTreeMap<String, SurveyStats>,
    pub agents: BTreeMap<String, SurveyStats>,
    routing: Arc<Routing>,
}

impl SurveyReport {
    pub fn queue_title(&self, queue: &str) -> Option<&str> {
        self.routing.queues.get(queue)?.title.as_deref()
    }

    pub fn agent_name(&self, agent: &str) -> Option<&str> {
        self.routing.agents.get(agent)?.name.as_deref()
    }
}

/// Reports on the ended calls that began in `range`.
pub async fn report(
    app: &App,
    principal: &Granted<ReadCalls>,
    range: TimeRange,
    queue: Option<&str>,
) -> Result<SurveyReport, AppError> {
    let account = principal.account();
    let window = Window::new(app, account, range, Interval::Day)?;
    let groups = surveys::groups(app.store().reader(), account, &window.range).await?;
    let mut report = SurveyReport {
        window,
        total: SurveyStats::default(),
        queues: BTreeMap::new(),
        agents: BTreeMap::new(),
        routing: app.config().routing_of(account),
    };
    for group in groups.iter().filter(|group| queue.is_none() || group.queue.as_deref() == queue) {
        report.total.add(group);
        if let Some(queue) = &group.queue {
            report.queues.entry(queue.clone()).or_default().add(group);
        }
        if let Some(agent) = &group.agent {
            report.agents.entry(agent.clone()).or_default().add(group);
        }
    }
    Ok(report)
}
