//! The statements of a search. They are written out, and not composed by the mapper, because which
//! index answers them is the point: a condition that is not to be answered from an index stands
//! behind an operator that changes nothing (`|| ''`, `+ 0`), which keeps both databases' planners
//! from trading the order of the rows, and with it the early end, for it.
use sea_orm::{DbBackend, Statement, Value};
use yunling_domain::AccountId;
use yunling_domain::call_quality::Mos;

use super::{CdrFilter, Driver, Pick, outcome, user_data};
use crate::{Cursor, TimeRange, backend};

/// SQL and its parameters, in their order.
#[derive(Debug, Default)]
pub(super) struct Text {
    sql: String,
    values: Vec<Value>,
    is_scanned: bool,
}

impl Text {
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

    /// A condition that leaves rows out which the index gives, and possibly nearly all of them.
    fn scanned(&mut self, sql: &str, values: impl IntoIterator<Item = Value>) {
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

    /// What the index answers: the account, the driving condition, the time, the place to go on from.
    pub(super) fn driven(
        &mut self,
        account: &AccountId,
        filter: &CdrFilter,
        driver: Driver,
        after: Option<&Cursor>,
    ) {
        self.push(" WHERE c.account = ?", [account.as_str().into()]);
        if let Some((column, value)) = filter.driven(driver) {
            self.push(&format!(" AND c.{column} = ?"), [value.into()]);
        }
        if driver == Driver::Quality {
            // Only a literal lets the planner use the partial index.
            self.push(&format!(" AND c.mos < {}", Mos::ACCEPTABLE.0), []);
        }
        self.within(filter.started, after);
    }

    /// The same conditions, answered from the index of these conversations.
    pub(super) fn among(
        &mut self,
        account: &AccountId,
        conversations: &[String],
        filter: &CdrFilter,
        driver: Driver,
        after: Option<&Cursor>,
    ) {
        let ids = conversations.iter().map(|id| [Value::from(id.as_str())]);
        let (marks, ids) = backend::rows(ids, &[Value::from("")]);
        self.push(&format!(" WHERE c.conversation_id IN ({marks})"), ids);
        self.push(" AND c.account || '' = ?", [account.as_str().into()]);
        if let Some((column, value)) = filter.driven(driver) {
            self.push(&format!(" AND c.{column} || '' = ?"), [value.into()]);
        }
        if driver == Driver::Quality {
            self.poor_quality("c");
        }
        self.within(filter.started, after);
    }

    fn poor_quality(&mut self, alias: &str) {
        self.scanned(&format!(" AND {alias}.mos + 0 < {}", Mos::ACCEPTABLE.0), []);
    }

    fn within(&mut self, range: TimeRange, after: Option<&Cursor>) {
        if let Some(from) = range.from {
            self.push(" AND c.started_at >= ?", [from.0.into()]);
        }
        if let Some(to) = range.to {
            self.push(" AND c.started_at < ?", [to.0.into()]);
        }
        if let Some(after) = after {
            let place = [after.at.0.into(), after.id.as_str().into()];
            self.push(" AND (c.started_at, c.call_id) < (?, ?)", place);
        }
    }

    /// What is looked at row by row.
    pub(super) fn rest(&mut self, filter: &CdrFilter, driver: Driver) {
        self.of_conversation(filter, driver);
        let shown = match driver {
            Driver::Agent => Pick::Agent,
            Driver::Queue => Pick::Queue,
            Driver::Quality => Pick::Quality,
            Driver::Request | Driver::To | Driver::From | Driver::Application | Driver::Account => {
                Pick::Dialled
            }
        };
        for pick in [Pick::Dialled, Pick::Agent, Pick::Queue, Pick::Quality] {
            if pick != shown && filter.picks(pick) {
                self.of_any_leg(filter, pick);
            }
        }
        if filter.picks(shown) {
            self.of_leg("c", filter, shown, Some(driver));
            // Shown once, at the first leg that is picked, whenever that began: of two ranges that meet
            // only one has a conversation whose legs began in both. Identifiers are nobody else's.
            let mut earlier = Self::new(
                " AND (c.leg = 0 OR NOT EXISTS (SELECT 1 FROM \"call\" AS earlier \
                 WHERE earlier.conversation_id = c.conversation_id AND earlier.leg < c.leg",
            );
            earlier.of_leg("earlier", filter, shown, None);
            earlier.push("))", []);
            self.append(earlier);
        } else {
            // Every conversation has it; it leaves out less than two thirds of the rows.
            self.push(" AND c.leg = 0", []);
        }
    }

    /// Conditions that are the same for every leg of a conversation.
    fn of_conversation(&mut self, filter: &CdrFilter, driver: Driver) {
        if let Some(application) =
            filter.application.as_ref().filter(|_| driver != Driver::Application)
        {
            self.scanned(" AND c.application || '' = ?", [application.as_str().into()]);
        }
        if let Some(kind) = filter.kind {
            self.scanned(" AND c.kind = ?", [kind.as_str().into()]);
        }
        if let Some(bye_type) = filter.bye_type {
            self.scanned(" AND c.bye_type = ?", [i16::from(bye_type.number()).into()]);
        }
        if let Some(wanted) = filter.outcome {
            self.scanned(&format!(" AND {} = ?", outcome::sql()), [wanted.as_str().into()]);
        }
        if let Some(text) = &filter.user_data {
            self.scanned(&format!(" AND {} = ?", user_data::SQL), [text.as_str().into()]);
        }
        match filter.result {
            // The callee answered: of a click its `byeType` says so.
            Some(0) => self
                .scanned(" AND (c.bye_type IS NULL AND c.result + 0 = 0 OR c.bye_type >= 3)", []),
            Some(_) => self
                .scanned(" AND (c.bye_type IS NULL AND c.result + 0 <> 0 OR c.bye_type < 3)", []),
            None => {}
        }
    }

    /// Some leg of the conversation meets these conditions. Not by `EXISTS`, of which PostgreSQL may make a
    /// join that reads the whole table.
    fn of_any_leg(&mut self, filter: &CdrFilter, pick: Pick) {
        self.push(
            " AND (SELECT 1 FROM \"call\" AS other WHERE other.conversation_id = c.conversation_id",
            [],
        );
        self.of_leg("other", filter, pick, None);
        self.push(" LIMIT 1) IS NOT NULL", []);
    }

    /// Conditions that pick among a conversation's legs, without the one that drives.
    fn of_leg(&mut self, alias: &str, filter: &CdrFilter, pick: Pick, driver: Option<Driver>) {
        let driven = driver.and_then(|driver| filter.driven(driver));
        for (column, value) in filter.of_leg(pick).filter(|given| Some(*given) != driven) {
            self.scanned(&format!(" AND {alias}.{column} || '' = ?"), [value.into()]);
        }
        for (column, digits) in filter.suffixes(pick) {
            self.scanned(&format!(" AND {alias}.{column} LIKE ?"), [format!("%{digits}").into()]);
        }
        if pick == Pick::Quality && driver != Some(Driver::Quality) {
            self.poor_quality(alias);
        }
        let is_masked = pick == Pick::Dialled && filter.masked_numbers;
        if is_masked && (filter.from_number.is_some() || filter.from_suffix.is_some()) {
            self.push(&format!(" AND {}", crate::calls::caller_is_visible(alias)), []);
        }
        if is_masked && (filter.to_number.is_some() || filter.to_suffix.is_some()) {
            // "click" is found by its key.
            let unmasked = format!(
                " AND NOT EXISTS (SELECT 1 FROM click \
                 WHERE click.conversation_id = {alias}.conversation_id \
                 AND click.masked <> 0 AND click.caller_call_id <> {alias}.call_id)"
            );
            self.scanned(&unmasked, []);
        }
    }
}
