//! Reads an export's records page by page.

use super::turn::Pace;
use crate::App;
use crate::background::Undone;
use crate::cdrs::compose::{self, Around, Visibility};
use tokio::sync::mpsc;
use yunling_domain::cdr::CdrObject;
use yunling_domain::{AccountId, Micros};
use yunling_store::calls::Cdr;
use yunling_store::cdrs::{self, Found, Part};
use yunling_store::exports::NewExport;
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

/// Two tasks read ahead, on a connection each: one finds a page's rows, the other looks up the rest.
/// They end after the last page, after an error, or when this is dropped.
pub(super) struct Pages(mpsc::Receiver<Result<Page, StoreError>>);

impl Pages {
    pub(super) fn read(app: &App, ordered: &NewExport, after: Option<Cursor>, pace: Pace) -> Self {
        let ((found_to, found), (pages_to, pages)) = (mpsc::channel(1), mpsc::channel(1));
        tokio::spawn(find(app.clone(), ordered.clone(), after, pace, found_to));
        tokio::spawn(complete(app.clone(), ordered.clone(), found, pages_to));
        Self(pages)
    }

    /// Must not be called again after a page without `next`.
    pub(super) async fn next(&mut self) -> Result<Page, StoreError> {
        let stopped = || Err(StoreError::Panicked(Undone.to_string()));
        self.0.recv().await.unwrap_or_else(stopped)
    }
}

async fn find(
    app: App,
    ordered: NewExport,
    mut after: Option<Cursor>,
    pace: Pace,
    to: mpsc::Sender<Result<Found, StoreError>>,
) {
    loop {
        let (limit, scanned_rows) = (pace.records, pace.scanned_rows);
        let part = Part { after: after.as_ref(), limit, skip: 0, scanned_rows };
        let found =
            cdrs::find(app.store().reader(), &ordered.account, &ordered.filter, &part).await;
        after = found.as_ref().ok().and_then(|found| found.next.clone());
        if to.send(found).await.is_err() || after.is_none() {
            return;
        }
    }
}

async fn complete(
    app: App,
    ordered: NewExport,
    mut from: mpsc::Receiver<Result<Found, StoreError>>,
    to: mpsc::Sender<Result<Page, StoreError>>,
) {
    let sight = Visibility { numbers: ordered.sees_numbers, recordings: ordered.sees_recordings };
    while let Some(found) = from.recv().await {
        let page = async {
            let Found { rows, next, scanned_until } = found?;
            let around = compose::look_around(&app, &ordered.account, sight, &rows).await?;
            let reached_at = scanned_until.or(rows.last().map(|row| row.started_at));
            Ok(Page { rows, around, reached_at, next })
        };
        if to.send(page.await).await.is_err() {
            return;
        }
    }
}
