//! Reads an export's records page by page.

use super::turn::Pace;
use crate::App;
use crate::cdrs::compose::{self, Around, Visibility};
use yunling_domain::cdr::CdrObject;
use yunling_domain::{AccountId, Micros};
use yunling_store::calls::Cdr;
use yunling_store::cdrs::{self, Found, Part};
use yunling_store::exports::Export;
use yunling_store::{Cursor, StoreError};

pub(super) struct Page {
    rows: Vec<Cdr>,
    around: Around,
    /// The start of the last record, or of the last row that was scanned.
    pub(super) reached_at: Option<Micros>,
    pub(super) next: Option<Cursor>,
}

impl Page {
    pub(super) fn len(&self) -> u64 {
        self.rows.len() as u64
    }

    pub(super) fn records(&self, app: &App, account: &AccountId) -> Vec<CdrObject> {
        compose::records(app, account, &self.rows, &self.around)
    }
}

pub(super) struct Pages<'a> {
    app: &'a App,
    export: &'a Export,
    pace: Pace,
    /// The rows behind the last page's `next`.
    ahead: Option<Found>,
}

impl<'a> Pages<'a> {
    pub(super) fn new(app: &'a App, export: &'a Export, pace: Pace) -> Self {
        Self { app, export, pace, ahead: None }
    }

    /// Reads the page behind `after`, which must be the last page's `next` if there was one. The rows
    /// of the page after it are read at the same time, on another connection.
    pub(super) async fn read(&mut self, after: Option<&Cursor>) -> Result<Page, StoreError> {
        let Found { rows, next, scanned_until } = match self.ahead.take() {
            Some(found) => found,
            None => self.find(after).await?,
        };
        let ordered = &self.export.ordered;
        let sight =
            Visibility { numbers: ordered.sees_numbers, recordings: ordered.sees_recordings };
        let ahead = async {
            match &next {
                Some(next) => self.find(Some(next)).await.map(Some),
                None => Ok(None),
            }
        };
        let around = compose::look_around(self.app, &ordered.account, sight, &rows);
        let (ahead, around) = tokio::join!(ahead, around);
        let around = around?;
        self.ahead = ahead?;
        let reached_at = scanned_until.or(rows.last().map(|row| row.started_at));
        Ok(Page { rows, around, reached_at, next })
    }

    async fn find(&self, after: Option<&Cursor>) -> Result<Found, StoreError> {
        let (ordered, pace) = (&self.export.ordered, self.pace);
        let part = Part { after, limit: pace.records, skip: 0, scanned_rows: pace.scanned_rows };
        cdrs::find(self.app.store().reader(), &ordered.account, &ordered.filter, &part).await
    }
}
