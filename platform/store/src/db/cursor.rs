//! Cursor pagination. Each page ends with an opaque cursor that encodes the key of its last row.
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use sea_orm::{EntityTrait, QueryFilter, QueryOrder, QuerySelect, Select};
use yunling_domain::Micros;

use crate::StoreError;
use crate::db::compare;

pub const MAX_PAGE_SIZE: u32 = 500;

/// The position after the last row of a page, in newest-first order.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Cursor {
    /// The row's timestamp.
    pub at: Micros,
    /// The row's key, which breaks ties between equal timestamps.
    pub id: String,
}

impl Cursor {
    /// Encodes the cursor as base64url, which clients pass back unchanged.
    pub fn encode(&self) -> String {
        URL_SAFE_NO_PAD.encode(format!("{} {}", self.at.0, self.id))
    }

    /// Decodes the output of [`encode`](Self::encode).
    ///
    /// # Errors
    /// [`StoreError::BadCursor`], a client error.
    pub fn decode(text: &str) -> Result<Self, StoreError> {
        URL_SAFE_NO_PAD
            .decode(text)
            .ok()
            .and_then(|bytes| String::from_utf8(bytes).ok())
            .and_then(|decoded| {
                let (at, id) = decoded.split_once(' ')?;
                Some(Self { at: Micros(at.parse().ok()?), id: id.to_owned() })
            })
            .ok_or(StoreError::BadCursor)
    }
}

#[derive(Debug, Clone, Default)]
pub struct PageRequest {
    /// Where the page starts; `None` for the newest rows.
    pub after: Option<Cursor>,
    /// The page size, clamped to between 1 and [`MAX_PAGE_SIZE`].
    pub limit: u32,
}

impl PageRequest {
    pub(crate) fn page_size(&self) -> u64 {
        u64::from(self.limit.clamp(1, MAX_PAGE_SIZE))
    }

    /// Limits a query to this page, newest first, plus one extra row for [`Page::from_rows`].
    pub(crate) fn select<E: EntityTrait>(
        &self,
        mut find: Select<E>,
        time_column: E::Column,
        key_column: E::Column,
    ) -> Select<E> {
        if let Some(cursor) = &self.after {
            find =
                find.filter(compare::after(time_column, cursor.at, key_column, cursor.id.as_str()));
        }
        find.order_by_desc(time_column).order_by_desc(key_column).limit(self.page_size() + 1)
    }
}

/// One page of a list, newest first.
#[derive(Debug, Clone, PartialEq)]
pub struct Page<T> {
    pub rows: Vec<T>,
    /// Where the next page starts; `None` on the last page.
    pub next: Option<Cursor>,
}

impl<T> Page<T> {
    /// Builds a page from a query that fetched one extra row, which shows whether another page
    /// follows.
    pub(crate) fn from_rows(
        mut rows: Vec<T>,
        request: &PageRequest,
        cursor_for: impl Fn(&T) -> Cursor,
    ) -> Self {
        let limit = usize::try_from(request.page_size()).unwrap_or(usize::MAX);
        let has_more = rows.len() > limit;
        rows.truncate(limit);
        let next = if has_more { rows.last().map(cursor_for) } else { None };
        Self { rows, next }
    }
}

/// A time range. A bound of `None` is open.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct TimeRange {
    /// Inclusive.
    pub from: Option<Micros>,
    /// Exclusive.
    pub to: Option<Micros>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cursor_round_trips() {
        for (at, id) in
            [(0, ""), (-1, "x"), (1_790_000_000_000_000, "CA10000 with a space"), (7, "铃")]
        {
            let cursor = Cursor { at: Micros(at), id: id.to_owned() };
            assert_eq!(Cursor::decode(&cursor.encode()).ok(), Some(cursor));
        }
    }

    #[test]
    fn rejects_malformed_cursor() {
        for text in ["", "!!!", "AAAA", "IA", "eHggeQ"] {
            assert!(matches!(Cursor::decode(text), Err(StoreError::BadCursor)), "{text}");
        }
    }

    #[test]
    fn the_last_page_has_no_cursor() {
        let key = |row: &i64| Cursor { at: Micros(*row), id: String::new() };
        let request = PageRequest { after: None, limit: 2 };
        assert_eq!(Page::from_rows(vec![3, 2], &request, key).next, None);
        let page = Page::from_rows(vec![3, 2, 1], &request, key);
        assert_eq!(page.rows, [3, 2]);
        assert_eq!(page.next, Some(Cursor { at: Micros(2), id: String::new() }));
    }
}
