//! Reads an export's records page by page.

use tokio::sync::mpsc;
use yunling_domain::records::cdr::CdrObject;
use yunling_domain::{AccountId, Micros};
use yunling_store::cdrs::calls::Cdr;
use yunling_store::cdrs::exports::NewExport;
use yunling_store::cdrs::{self, SearchPage, SearchWindow};
use yunling_store::{Cursor, StoreError};

use super::worker::ExportLimits;
use crate::App;
use crate::background::BackgroundError;
use crate::cdrs::compose::{self, CdrDetails, Visibility};

pub(super) struct RecordPage {
    rows: Vec<Cdr>,
    details: CdrDetails,
    /// The start of the last record, or of the last row that was scanned.
    pub(super) reached_at: Option<Micros>,
    pub(super) next: Option<Cursor>,
}

impl RecordPage {
    pub(super) fn len(&self) -> u64 {
        self.rows.len() as u64
    }

    pub(super) fn records(&self, app: &App, account: &AccountId) -> Vec<CdrObject> {
        compose::build_records(app, account, &self.rows, &self.details)
    }
}

/// Reads ahead with two tasks, each on its own connection: one finds a page's rows, and the other
/// loads their details. They end after the last page, after an error, or when this is dropped.
pub(super) struct PageReader(mpsc::Receiver<Result<RecordPage, StoreError>>);

impl PageReader {
    pub(super) fn spawn(
        app: &App,
        export: &NewExport,
        after: Option<Cursor>,
        limits: ExportLimits,
    ) -> Self {
        let ((found_tx, found), (pages_tx, pages)) = (mpsc::channel(1), mpsc::channel(1));
        tokio::spawn(find_rows(app.clone(), export.clone(), after, limits, found_tx));
        tokio::spawn(add_details(app.clone(), export.clone(), found, pages_tx));
        Self(pages)
    }

    /// Must not be called again after a page without `next`.
    pub(super) async fn next(&mut self) -> Result<RecordPage, StoreError> {
        let stopped = || Err(StoreError::Panicked(BackgroundError.to_string()));
        self.0.recv().await.unwrap_or_else(stopped)
    }
}

async fn find_rows(
    app: App,
    export: NewExport,
    mut after: Option<Cursor>,
    limits: ExportLimits,
    found_tx: mpsc::Sender<Result<SearchPage, StoreError>>,
) {
    loop {
        let (limit, scanned_rows) = (limits.page_records, limits.scanned_rows);
        let window =
            SearchWindow { after: after.as_ref(), limit, skip: 0, max_scanned_rows: scanned_rows };
        let found =
            cdrs::find(app.store().reader(), &export.account, &export.filter, &window).await;
        after = found.as_ref().ok().and_then(|found| found.next.clone());
        if found_tx.send(found).await.is_err() || after.is_none() {
            return;
        }
    }
}

async fn add_details(
    app: App,
    export: NewExport,
    mut found_rx: mpsc::Receiver<Result<SearchPage, StoreError>>,
    pages_tx: mpsc::Sender<Result<RecordPage, StoreError>>,
) {
    let visibility = Visibility {
        numbers: export.sees_numbers,
        recordings: export.sees_recordings,
        summary: export.format.is_per_conversation(),
    };
    while let Some(found) = found_rx.recv().await {
        let page = async {
            let SearchPage { rows, next, scanned_until } = found?;
            let details = compose::load_details(&app, &export.account, visibility, &rows).await?;
            let reached_at = scanned_until.or(rows.last().map(|row| row.started_at));
            Ok(RecordPage { rows, details, reached_at, next })
        };
        if pages_tx.send(page.await).await.is_err() {
            return;
        }
    }
}
