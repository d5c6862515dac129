//! Call records as they are searched: one result a conversation, shown at the first of its legs that
//! the conditions pick, newest first.
//!
//! A condition with an index of its own ([`Driver`]) is answered from it, and a page costs what its
//! rows cost, however deep it lies. Other conditions are looked at row by row behind that index, at
//! most so many rows a page; what was found until there is given, with a cursor to go on from. So no
//! page is slow, and none is counted.

pub(crate) mod columns;
mod outcome;
mod purge;
mod text;
mod user_data;

use sea_orm::{ConnectionTrait, DbBackend, FromQueryResult, Value};
use serde::{Deserialize, Serialize};
use yunling_domain::call_outcome::CallOutcome;
use yunling_domain::conversation::ByeType;
use yunling_domain::{AccountId, ApplicationId, Micros, RequestId};

use self::columns::COLUMNS;
use crate::{Cursor, RequestKind, StoreError, TimeRange, calls::Cdr};
use text::Text;

pub use outcome::outcome;

/// What the platform needs besides.
pub mod platform_side {
    pub use super::purge::{Old, begun_before, purge, purge_callbacks};
}

/// How many rows a page looks at where a condition has no index.
pub const SCANNED_ROWS: u64 = 50_000;

/// Which call records are wanted. Conditions are joined by "and". Stored with an export, so its form
/// is one that older rows have.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CdrFilter {
    /// One of whose legs called this number, as stored.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to_number: Option<String>,
    /// For a reader who sees numbers of masked conversations only in part: [`Self::to_number`] does
    /// not find them then.
    pub masked_numbers: bool,
    /// One of whose legs showed this line number.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_number: Option<String>,
    /// One of whose legs called the agent of this number (`agentNo`).
    #[serde(skip_serializing_if = "Option::is_none")]
    pub agent: Option<String>,
    /// One of whose legs came through the queue of this name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub queue: Option<String>,
    /// One of whose legs was last dialled on this trunk.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trunk: Option<String>,
    /// One of whose legs has this published cause.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<String>,
    /// Of this application.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub application: Option<ApplicationId>,
    /// Of this request.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub request_id: Option<RequestId>,
    /// Of this kind.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kind: Option<RequestKind>,
    /// With this result: 0 if and only if the callee answered.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub result: Option<u8>,
    /// Click-to-call that ended so.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub bye_type: Option<ByeType>,
    /// With this outcome.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub outcome: Option<CallOutcome>,
    /// With exactly this user data.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user_data: Option<String>,
    /// One of whose legs called a number that ends in these digits. Masked like [`Self::to_number`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to_suffix: Option<String>,
    /// One of whose legs came from a number that ends in these digits.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_suffix: Option<String>,
    /// One of whose legs had poor audio.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub poor_quality: bool,
    /// The leg that they are shown at began in this range.
    pub started: TimeRange,
}

/// Which part of the results is wanted.
#[derive(Debug, Clone)]
pub struct Part<'a> {
    /// Behind this place; from the newest where absent.
    pub after: Option<&'a Cursor>,
    /// At most so many results.
    pub limit: u64,
    /// Without the first so many.
    pub skip: u64,
    /// At most so many rows are looked at where a condition has no index.
    pub scanned_rows: u64,
}

/// A part of the results.
#[derive(Debug, Clone, PartialEq)]
pub struct Found {
    /// The leg that stands for each result, newest first.
    pub rows: Vec<Cdr>,
    /// Where the next part begins; absent behind the last one.
    pub next: Option<Cursor>,
    /// Where the look ended before the part was full; absent where it was full, or nothing is left.
    pub scanned_until: Option<Micros>,
}

/// The condition whose index is read: the first that is given, in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Driver {
    Request,
    To,
    Agent,
    Queue,
    Quality,
    From,
    Application,
    /// None: the account's calls in order.
    Account,
}

/// Conditions that one and the same leg has to meet. An agent's leg is not that of the customer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Pick {
    /// Number, line, trunk and cause.
    Dialled,
    Agent,
    Queue,
    Quality,
}

impl CdrFilter {
    fn driver(&self) -> Driver {
        if self.request_id.is_some() {
            Driver::Request
        } else if self.to_number.is_some() {
            Driver::To
        } else if self.agent.is_some() {
            Driver::Agent
        } else if self.queue.is_some() {
            Driver::Queue
        } else if self.poor_quality {
            Driver::Quality
        } else if self.from_number.is_some() {
            Driver::From
        } else if self.application.is_some() {
            Driver::Application
        } else {
            Driver::Account
        }
    }

    /// Those of its conditions on legs that are given: the column, and what it has to be.
    fn of_leg(&self, pick: Pick) -> impl Iterator<Item = (&'static str, &str)> {
        let all = [
            (Pick::Dialled, "to_number", &self.to_number),
            (Pick::Dialled, "from_number", &self.from_number),
            (Pick::Dialled, "trunk", &self.trunk),
            (Pick::Dialled, "cause", &self.cause),
            (Pick::Agent, "agent", &self.agent),
            (Pick::Queue, "queue", &self.queue),
        ];
        all.into_iter()
            .filter(move |(of, ..)| *of == pick)
            .filter_map(|(_, column, value)| Some((column, value.as_deref()?)))
    }

    /// The columns whose last digits are given, with those digits.
    fn suffixes(&self, pick: Pick) -> impl Iterator<Item = (&'static str, &str)> {
        [("to_number", &self.to_suffix), ("from_number", &self.from_suffix)]
            .into_iter()
            .filter(move |_| pick == Pick::Dialled)
            .filter_map(|(column, digits)| Some((column, digits.as_deref()?)))
    }

    fn picks(&self, pick: Pick) -> bool {
        (pick == Pick::Quality && self.poor_quality)
            || self.of_leg(pick).chain(self.suffixes(pick)).next().is_some()
    }

    /// The column whose index is read, and what it has to be.
    fn driven(&self, driver: Driver) -> Option<(&'static str, &str)> {
        match driver {
            Driver::Request => self.request_id.as_ref().map(|id| ("request_id", id.as_str())),
            Driver::To => self.to_number.as_deref().map(|number| ("to_number", number)),
            Driver::Agent => self.agent.as_deref().map(|agent| ("agent", agent)),
            Driver::Queue => self.queue.as_deref().map(|queue| ("queue", queue)),
            Driver::From => self.from_number.as_deref().map(|number| ("from_number", number)),
            Driver::Application => self.application.as_ref().map(|id| ("application", id.as_str())),
            Driver::Quality | Driver::Account => None,
        }
    }
}

#[derive(FromQueryResult)]
struct Place {
    started_at: i64,
    call_id: String,
}

/// A part of the account's results.
///
/// # Errors
/// Those of a read.
pub async fn find(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &CdrFilter,
    part: &Part<'_>,
) -> Result<Found, StoreError> {
    let backend = connection.get_database_backend();
    let reach = reach(connection, account, filter, part).await?;
    let look = page(account, filter, part, &reach);
    let mut rows = columns::read(connection, look.statement(backend)).await?;
    let limit = usize::try_from(part.limit).unwrap_or(usize::MAX);
    if rows.len() > limit {
        rows.truncate(limit);
        let next =
            rows.last().map(|row| Cursor { at: row.started_at, id: row.call_id.to_string() });
        return Ok(Found { rows, next, scanned_until: None });
    }
    let next = match reach {
        Reach::Until(bound) => Some(Cursor { at: Micros(bound.started_at), id: bound.call_id }),
        Reach::All | Reach::Among(_) => None,
    };
    let is_short = rows.len() < limit;
    let scanned_until = next.as_ref().filter(|_| is_short).map(|next| next.at);
    Ok(Found { rows, next, scanned_until })
}

/// The rows that a page may look at.
enum Reach {
    All,
    /// Down to this place, where the scan limit is reached.
    Until(Place),
    /// The legs of these few conversations.
    Among(Vec<String>),
}

async fn reach(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &CdrFilter,
    part: &Part<'_>,
) -> Result<Reach, StoreError> {
    if let Some(text) = &filter.user_data
        && let Some(few) = user_data::candidates(connection, account, text).await?
    {
        return Ok(Reach::Among(few));
    }
    let Some(look) = last_scanned(account, filter, part) else { return Ok(Reach::All) };
    let look = look.statement(connection.get_database_backend());
    Ok(Place::find_by_statement(look).one(connection).await?.map_or(Reach::All, Reach::Until))
}

/// The place of the last row that may be looked at; nothing where an index answers every condition.
fn last_scanned(account: &AccountId, filter: &CdrFilter, part: &Part<'_>) -> Option<Text> {
    let driver = filter.driver();
    let mut rest = Text::default();
    rest.rest(filter, driver);
    if !rest.is_scanned() {
        return None;
    }
    let mut look = Text::new("SELECT c.started_at, c.call_id FROM \"call\" AS c");
    look.driven(account, filter, driver, part.after);
    look.newest_first();
    look.push(" LIMIT 1 OFFSET ?", [number(part.scanned_rows.saturating_sub(1))]);
    Some(look)
}

/// One row more than are wanted, until that place.
fn page(account: &AccountId, filter: &CdrFilter, part: &Part<'_>, reach: &Reach) -> Text {
    let driver = filter.driver();
    let mut look = Text::new(&format!("SELECT {COLUMNS} FROM \"call\" AS c"));
    match reach {
        Reach::Among(few) => look.among(account, few, filter, driver, part.after),
        Reach::All | Reach::Until(_) => look.driven(account, filter, driver, part.after),
    }
    look.rest(filter, driver);
    if let Reach::Until(bound) = reach {
        let place = [bound.started_at.into(), bound.call_id.as_str().into()];
        look.push(" AND (c.started_at, c.call_id) >= (?, ?)", place);
    }
    look.newest_first();
    look.push(" LIMIT ? OFFSET ?", [number(part.limit.saturating_add(1)), number(part.skip)]);
    look
}

/// How the database answers a part of the results, in its own words: for tests, and for whoever
/// wonders at a slow page.
///
/// # Errors
/// Those of a read.
pub async fn plan(
    connection: &impl ConnectionTrait,
    account: &AccountId,
    filter: &CdrFilter,
    part: &Part<'_>,
) -> Result<Vec<String>, StoreError> {
    let backend = connection.get_database_backend();
    let (explain, column) = match backend {
        DbBackend::Postgres => ("EXPLAIN", "QUERY PLAN"),
        _ => ("EXPLAIN QUERY PLAN", "detail"),
    };
    let reach = reach(connection, account, filter, part).await?;
    let lookup = filter.user_data.as_deref().map(|text| user_data::lookup(account, text));
    let scan = last_scanned(account, filter, part).filter(|_| !matches!(reach, Reach::Among(_)));
    let mut lines = Vec::new();
    for look in [lookup, scan, Some(page(account, filter, part, &reach))] {
        let Some(look) = look else { continue };
        let mut statement = look.statement(backend);
        statement.sql = format!("{explain} {}", statement.sql);
        for row in connection.query_all_raw(statement).await? {
            lines.push(row.try_get("", column)?);
        }
    }
    Ok(lines)
}

fn number(count: u64) -> Value {
    i64::try_from(count).unwrap_or(i64::MAX).into()
}
