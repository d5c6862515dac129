//! Reads an export's records page by page.
//!
//! Low-priority threads take the pages in turn. As soon as one has found its rows, it passes the
//! cursor to the next, then loads the details and encodes the records. Rows are thus decoded, used
//! and freed on one core.

use tokio::runtime::Handle;
use tokio::sync::mpsc;
use yunling_domain::Micros;
use yunling_domain::records::cdr::CdrObject;
use yunling_store::cdrs::exports::NewExport;
use yunling_store::cdrs::{self, BulkReader, SearchPage, SearchWindow};
use yunling_store::{Cursor, StoreError};

use super::worker::ExportLimits;
use crate::App;
use crate::background::{self, BackgroundError};
use crate::cdrs::compose::{self, Visibility};

/// Enough to keep two cores busy while a thread waits for the database or for its turn.
const THREADS: usize = 3;

/// A page's records, which are built as they are consumed.
pub(super) type Records<'a> = &'a mut dyn ExactSizeIterator<Item = CdrObject>;

pub(super) struct RecordPage<T> {
    pub(super) content: T,
    pub(super) record_count: u64,
    /// The start of the last record, or of the last row that was scanned.
    pub(super) reached_at: Option<Micros>,
    pub(super) next: Option<Cursor>,
}

/// The pages of one slice. Its threads end after the last page, after an error, or when it is
/// dropped.
pub(super) struct PageReader<T> {
    /// Each thread's pages. The first has the next page.
    queues: Vec<mpsc::Receiver<Result<RecordPage<T>, StoreError>>>,
}

impl<T: Send + 'static> PageReader<T> {
    /// Starts reading. Each thread queues up to `queued_pages`, as `encode` returns them.
    pub(super) fn spawn(
        app: &App,
        export: &NewExport,
        after: Option<Cursor>,
        limits: ExportLimits,
        queued_pages: usize,
        encode: impl Fn(Records<'_>) -> T + Clone + Send + 'static,
    ) -> Self {
        let (mut senders, receivers): (Vec<_>, Vec<_>) =
            (0..THREADS).map(|_| mpsc::channel::<Turn>(1)).unzip();
        senders[0].try_send(Turn { page_number: 1, after }).expect("a new channel has capacity");
        senders.rotate_left(1);
        let queues = receivers.into_iter().zip(senders).map(|(turns, to_next)| {
            let (pages, queue) = mpsc::channel(queued_pages);
            let (app, export) = (app.clone(), export.clone());
            let thread = PageThread { app, export, limits, turns, to_next, pages };
            let (runtime, encode) = (Handle::current(), encode.clone());
            // A failure closes the queue, which `next` reports.
            let _ = background::spawn(Box::new(move || runtime.block_on(thread.run(encode))));
            queue
        });
        Self { queues: queues.collect() }
    }

    /// Must not be called after an error, a page without `next`, or the slice's last page.
    pub(super) async fn next(&mut self) -> Result<RecordPage<T>, StoreError> {
        let page = self.queues[0].recv().await;
        self.queues.rotate_left(1);
        page.unwrap_or_else(|| Err(StoreError::Panicked(BackgroundError.to_string())))
    }
}

/// The page that a thread reads next.
struct Turn {
    /// Counts from 1 in each slice.
    page_number: u32,
    after: Option<Cursor>,
}

struct PageThread<T> {
    app: App,
    export: NewExport,
    limits: ExportLimits,
    turns: mpsc::Receiver<Turn>,
    to_next: mpsc::Sender<Turn>,
    pages: mpsc::Sender<Result<RecordPage<T>, StoreError>>,
}

impl<T> PageThread<T> {
    async fn run(mut self, encode: impl Fn(Records<'_>) -> T) {
        if let Err(error) = self.read_pages(encode).await {
            // The reader may have been dropped.
            let _ = self.pages.send(Err(error)).await;
        }
    }

    async fn read_pages(&mut self, encode: impl Fn(Records<'_>) -> T) -> Result<(), StoreError> {
        let Self { app, export, limits, turns, to_next, pages } = self;
        let (account, reader) = (&export.account, BulkReader::open(app.store())?);
        let visibility = Visibility {
            numbers: export.sees_numbers,
            recordings: export.sees_recordings,
            summary: export.format.is_per_conversation(),
        };
        while let Some(Turn { page_number, after }) = turns.recv().await {
            let Ok(slot) = pages.reserve().await else { break };
            let (limit, max_scanned_rows) = (limits.page_records, limits.scanned_rows);
            let window = SearchWindow { after: after.as_ref(), limit, skip: 0, max_scanned_rows };
            let SearchPage { rows, next, scanned_until } =
                cdrs::find(&reader, account, &export.filter, &window).await?;
            let turn = Turn { page_number: page_number + 1, after: next.clone() };
            let continues = next.is_some()
                && page_number < limits.pages_per_slice
                && to_next.send(turn).await.is_ok();
            let details = compose::load_details(&reader, account, visibility, &rows).await?;
            slot.send(Ok(RecordPage {
                content: encode(&mut compose::build_records(app, account, &rows, &details)),
                record_count: rows.len() as u64,
                reached_at: scanned_until.or(rows.last().map(|row| row.started_at)),
                next,
            }));
            if !continues {
                break;
            }
        }
        Ok(())
    }
}
