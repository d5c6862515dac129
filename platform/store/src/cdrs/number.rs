//! Look-ups by phone number. Each number column of `call` has one index, on its *tail*: the last
//! four characters. It serves both whole numbers and last digits, so a write pays for no second
//! one. Every query by number must therefore also compare the tail.

use sea_orm::Value;
use sea_orm::sea_query::{Expr, ExprTrait};

use super::calls::{callee_is_visible, caller_is_visible};

/// Returns the indexed expression. The padding makes both databases agree on short numbers.
pub(crate) fn tail_sql(column: &str) -> String {
    format!("substr('    ' || {column}, length({column}) + 1)")
}

/// Returns the value of [`tail_sql`] for a number.
pub(crate) fn tail(number: &str) -> String {
    "    ".chars().chain(number.chars()).skip(number.chars().count()).collect()
}

/// Matches the rows whose `column` is one of `numbers`.
pub(crate) fn is_among(column: &'static str, numbers: &[&str]) -> Expr {
    let tails = Expr::cust(tail_sql(column)).is_in(numbers.iter().map(|number| tail(number)));
    tails.and(Expr::cust(column).is_in(numbers.iter().copied()))
}

/// One of a leg's two numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Side {
    To,
    From,
}

impl Side {
    pub(crate) const BOTH: [Self; 2] = [Self::To, Self::From];

    pub(crate) const fn column(self) -> &'static str {
        match self {
            Self::To => "to_number",
            Self::From => "from_number",
        }
    }

    /// Returns the condition that this number of the leg `alias` ends in `digits`, and its
    /// parameter. With `is_masked`, a masked number does not match.
    pub(crate) fn ends_in(self, alias: &str, digits: &str, is_masked: bool) -> (String, Value) {
        let mut sql = format!("{alias}.{} LIKE ?", self.column());
        if is_masked {
            sql.push_str(" AND ");
            sql.push_str(&match self {
                Self::To => callee_is_visible(alias),
                Self::From => caller_is_visible(alias),
            });
        }
        (sql, format!("%{digits}").into())
    }
}
