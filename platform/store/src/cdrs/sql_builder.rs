//! Builds search SQL by hand instead of through the ORM, to control which index is used.
//!
//! A condition that must not use an index is wrapped in a no-op (`|| ''`, `+ 0`). Otherwise either
//! planner might choose that index, and lose the row order and with it the early exit.
use sea_orm::{DbBackend, Statement, Value};
use yunling_domain::AccountId;
use yunling_domain::records::call_quality::Mos;
use yunling_domain::records::inbound_outcome::InboundOutcome;

use super::number::{Side, tail, tail_sql};
use super::{AgentOutcome, CdrFilter, LegGroup, QueueExit, SearchIndex, calls, outcome, user_data};
use crate::centre::reports::{HANDLED_LEG, MISSED_LEG};
use crate::db::backend;
use crate::{Cursor, TimeRange};

/// SQL text and its parameters.
#[derive(Debug, Default)]
pub(super) struct SqlBuilder {
    sql: String,
    values: Vec<Value>,
    is_scanned: bool,
}

impl SqlBuilder {
    pub(super) fn new(sql: &str) -> Self {
        Self { sql: sql.to_owned(), values: Vec::new(), is_scanned: false }
    }

    pub(super) fn push(&mut self, sql: &str, values: impl IntoIterator<Item = Value>) {
        self.sql.push_str(sql);
        self.values.extend(values);
    }

    pub(super) fn append(&mut self, other: Self) {
        self.push(&other.sql, other.values);
    }

    /// Appends a condition that is checked row by row, and may reject nearly all of the index's
    /// rows.
    pub(super) fn push_scanned(&mut self, sql: &str, values: impl IntoIterator<Item = Value>) {
        self.is_scanned = true;
        self.push(sql, values);
    }

    pub(super) fn is_scanned(&self) -> bool {
        self.is_scanned
    }

    pub(super) fn newest_first(&mut self) {
        self.sql.push_str(" ORDER BY c.started_at DESC, c.call_id DESC");
    }

    pub(super) fn statement(self, backend: DbBackend) -> Statement {
        backend::statement(backend, &self.sql, self.values)
    }

    /// Appends the conditions that the index covers: account, driving condition, time range and
    /// cursor.
    pub(super) fn where_indexed(
        &mut self,
        account: &AccountId,
        filter: &CdrFilter,
        index: SearchIndex,
        after: Option<&Cursor>,
    ) {
        self.push(" WHERE c.account = ?", [account.as_str().into()]);
        if let Some((column, digits)) = filter.indexed_digits(index) {
            let indexed = tail_sql(&format!("c.{column}"));
            self.push(&format!(" AND {indexed} = ?"), [tail(digits).into()]);
        }
        if index == SearchIndex::AnyAgent {
            self.push(" AND c.agent <> ''", []);
        }
        if index == SearchIndex::Centre {
            self.push(" AND c.role IS NOT NULL", []);
        }
        if let Some((column, value)) = filter.index_condition(index) {
            self.push(&format!(" AND c.{column} = ?"), [value.into()]);
        }
        if index == SearchIndex::Quality {
            // Only a literal lets the planner use the partial index.
            self.push(&format!(" AND c.mos < {}", Mos::ACCEPTABLE.0), []);
        }
        self.push_range(filter.started, after);
    }

    /// Appends the same conditions, but finds the rows by these conversation IDs.
    pub(super) fn where_conversations(
        &mut self,
        account: &AccountId,
        conversations: &[String],
        filter: &CdrFilter,
        index: SearchIndex,
        after: Option<&Cursor>,
    ) {
        let ids = conversations.iter().map(|id| [Value::from(id.as_str())]);
        let (placeholders, ids) = backend::values_list(ids, &[Value::from("")]);
        self.push(&format!(" WHERE c.conversation_id IN ({placeholders})"), ids);
        self.push(" AND c.account || '' = ?", [account.as_str().into()]);
        if let Some((column, value)) = filter.index_condition(index) {
            self.push(&format!(" AND c.{column} || '' = ?"), [value.into()]);
        }
        if index == SearchIndex::Quality {
            self.push_poor_quality("c");
        }
        self.push_range(filter.started, after);
    }

    fn push_poor_quality(&mut self, alias: &str) {
        self.push_scanned(&format!(" AND {alias}.mos + 0 < {}", Mos::ACCEPTABLE.0), []);
    }

    fn push_range(&mut self, range: TimeRange, after: Option<&Cursor>) {
        if let Some(from) = range.from {
            self.push(" AND c.started_at >= ?", [from.0.into()]);
        }
        if let Some(to) = range.to {
            self.push(" AND c.started_at < ?", [to.0.into()]);
        }
        if let Some(after) = after {
            let position = [after.at.0.into(), after.id.as_str().into()];
            self.push(" AND (c.started_at, c.call_id) < (?, ?)", position);
        }
    }

    /// Appends the conditions that are checked row by row.
    pub(super) fn push_residual(&mut self, filter: &CdrFilter, index: SearchIndex) {
        self.push_conversation_conditions(filter, index);
        self.push_inbound_conditions(filter);
        self.push_queue_visit(filter);
        self.push_survey(filter);
        let main_group = match index {
            SearchIndex::Number(_) => LegGroup::Number,
            SearchIndex::Agent | SearchIndex::AnyAgent => LegGroup::Agent,
            SearchIndex::Queue => LegGroup::Queue,
            SearchIndex::Quality => LegGroup::Quality,
            SearchIndex::Request
            | SearchIndex::To
            | SearchIndex::From
            | SearchIndex::Centre
            | SearchIndex::Application
            | SearchIndex::Account => LegGroup::Dialled,
        };
        for group in [
            LegGroup::Dialled,
            LegGroup::Number,
            LegGroup::Agent,
            LegGroup::Queue,
            LegGroup::Quality,
        ] {
            if group != main_group && filter.has_conditions(group) {
                self.push_any_leg_conditions(filter, group);
            }
        }
        if filter.has_conditions(main_group) {
            self.push_leg_conditions("c", filter, main_group, Some(index));
            // Return each conversation once, at its first matching leg, whenever that started. A
            // conversation that spans two adjacent time ranges then appears in only one. No account
            // check is needed, because IDs are globally unique.
            let mut earlier = Self::new(
                " AND (c.leg = 0 OR NOT EXISTS (SELECT 1 FROM \"call\" AS earlier \
                 WHERE earlier.conversation_id = c.conversation_id AND earlier.leg < c.leg",
            );
            earlier.push_leg_conditions("earlier", filter, main_group, None);
            earlier.push("))", []);
            self.append(earlier);
        } else {
            // Every conversation has a leg 0, and this rejects under two thirds of the rows.
            self.push(" AND c.leg = 0", []);
        }
    }

    /// Appends the conditions that are the same for every leg of a conversation.
    fn push_conversation_conditions(&mut self, filter: &CdrFilter, index: SearchIndex) {
        if let Some(application) =
            filter.application.as_ref().filter(|_| index != SearchIndex::Application)
        {
            self.push_scanned(" AND c.application || '' = ?", [application.as_str().into()]);
        }
        if let Some(kind) = filter.kind {
            self.push_scanned(" AND c.kind = ?", [kind.as_str().into()]);
        }
        if let Some(is_inbound) = filter.inbound {
            let operator = if is_inbound { "=" } else { "<>" };
            self.push_scanned(&format!(" AND c.kind {operator} 'inbound'"), []);
        }
        if let Some(bye_type) = filter.bye_type {
            self.push_scanned(" AND c.bye_type = ?", [i16::from(bye_type.number()).into()]);
        }
        if let Some(wanted) = filter.outcome {
            self.push_scanned(&format!(" AND {} = ?", outcome::sql()), [wanted.as_str().into()]);
        }
        if let Some(text) = &filter.user_data {
            self.push_scanned(&format!(" AND {} = ?", user_data::SQL), [text.as_str().into()]);
        }
        match filter.result {
            // For a multi-leg conversation, `byeType` shows whether the callee answered.
            Some(0) => self.push_scanned(
                " AND (c.bye_type IS NULL AND c.result + 0 = 0 OR c.bye_type >= 3)",
                [],
            ),
            Some(_) => self.push_scanned(
                " AND (c.bye_type IS NULL AND c.result + 0 <> 0 OR c.bye_type < 3)",
                [],
            ),
            None => {}
        }
    }

    fn push_inbound_conditions(&mut self, filter: &CdrFilter) {
        if !filter.has_inbound_conditions() {
            return;
        }
        self.push_scanned(
            " AND (SELECT 1 FROM inbound_call AS i WHERE i.conversation_id = c.conversation_id",
            [],
        );
        for (column, value) in [
            ("outcome", filter.inbound_outcome.map(InboundOutcome::as_str)),
            ("flow", filter.flow.as_deref()),
            ("step", filter.step.as_deref()),
        ] {
            if let Some(value) = value {
                self.push(&format!(" AND i.{column} = ?"), [value.into()]);
            }
        }
        if let Some(is_blocked) = filter.blocked {
            self.push(" AND (i.outcome = 'blocked') = ?", [is_blocked.into()]);
        }
        if let Some(is_missed) = filter.missed {
            let outcomes =
                InboundOutcome::ALL.into_iter().filter(|one| one.is_missed() == is_missed);
            let names: Vec<&str> = outcomes.map(InboundOutcome::as_str).collect();
            self.push(&format!(" AND i.outcome IN ('{}')", names.join("', '")), []);
        }
        self.push(") IS NOT NULL", []);
    }

    fn push_survey(&mut self, filter: &CdrFilter) {
        let Some(survey) = filter.survey else { return };
        self.push_scanned(
            " AND (SELECT 1 FROM call_survey AS s WHERE s.conversation_id = c.conversation_id",
            [],
        );
        for (column, value) in [("agent", &filter.agent), ("queue", &filter.queue)] {
            if let Some(value) = value {
                self.push(&format!(" AND s.{column} = ?"), [value.as_str().into()]);
            }
        }
        self.push(&format!(" AND {}) IS NOT NULL", survey.condition()), []);
    }

    fn push_queue_visit(&mut self, filter: &CdrFilter) {
        let Some(exit) = filter.queue_exit else { return };
        let outcome = match exit {
            QueueExit::Any => "IS NOT NULL",
            QueueExit::Answered => "= 'answered'",
            QueueExit::Abandoned => "= 'abandoned'",
            QueueExit::CallBack => "= 'call_back'",
            QueueExit::Diverted => "NOT IN ('answered', 'abandoned', 'call_back')",
        };
        let visit = format!(
            " AND (SELECT 1 FROM queue_visit AS v WHERE v.conversation_id = c.conversation_id \
             AND v.outcome {outcome}"
        );
        self.push_scanned(&visit, []);
        if let Some(queue) = &filter.visited_queue {
            self.push(" AND v.queue = ?", [queue.as_str().into()]);
        }
        self.push(" LIMIT 1) IS NOT NULL", []);
    }

    /// Requires some leg of the conversation to meet the group's conditions. Avoids `EXISTS`, which
    /// PostgreSQL may turn into a join that reads the whole table.
    fn push_any_leg_conditions(&mut self, filter: &CdrFilter, group: LegGroup) {
        self.push(
            " AND (SELECT 1 FROM \"call\" AS other WHERE other.conversation_id = c.conversation_id",
            [],
        );
        self.push_leg_conditions("other", filter, group, None);
        self.push(" LIMIT 1) IS NOT NULL", []);
    }

    /// Appends the group's conditions on the leg `alias`, except the one that the index covers.
    fn push_leg_conditions(
        &mut self,
        alias: &str,
        filter: &CdrFilter,
        group: LegGroup,
        index: Option<SearchIndex>,
    ) {
        let indexed = index.and_then(|index| filter.index_condition(index));
        for (column, value) in
            filter.leg_conditions(group).filter(|condition| Some(*condition) != indexed)
        {
            self.push_scanned(&format!(" AND {alias}.{column} || '' = ?"), [value.into()]);
        }
        for (column, digits) in filter.suffixes(group) {
            self.push_scanned(
                &format!(" AND {alias}.{column} LIKE ?"),
                [format!("%{digits}").into()],
            );
        }
        if let Some(digits) = filter.number.as_deref().filter(|_| group == LegGroup::Number) {
            let sides = match index {
                Some(SearchIndex::Number(side)) => vec![side],
                _ => Side::BOTH.to_vec(),
            };
            let (sides, values): (Vec<_>, Vec<_>) = sides
                .into_iter()
                .map(|side| side.ends_in(alias, digits, filter.masked_numbers))
                .unzip();
            self.push_scanned(&format!(" AND ({})", sides.join(" OR ")), values);
        }
        if let Some(outcome) = filter.agent_outcome.filter(|_| group == LegGroup::Agent) {
            let condition = match outcome {
                AgentOutcome::Handled => HANDLED_LEG,
                AgentOutcome::Missed => MISSED_LEG,
            };
            self.push_scanned(
                &format!(" AND {}", condition.replace("c.", &format!("{alias}."))),
                [],
            );
        }
        if group == LegGroup::Agent {
            self.push_note_conditions(alias, filter);
        }
        if group == LegGroup::Quality && index != Some(SearchIndex::Quality) {
            self.push_poor_quality(alias);
        }
        let is_masked = group == LegGroup::Dialled && filter.masked_numbers;
        if is_masked && (filter.from_number.is_some() || filter.from_suffix.is_some()) {
            self.push(&format!(" AND {}", calls::caller_is_visible(alias)), []);
        }
        if is_masked && (filter.to_number.is_some() || filter.to_suffix.is_some()) {
            self.push_scanned(&format!(" AND {}", calls::callee_is_visible(alias)), []);
        }
    }
}
