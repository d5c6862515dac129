//! Creates the scheduled exports that are due and writes pending exports. If this node is already
//! writing, the job leaves the work to that run. After a crash, the next node to run the job
//! resumes.

use serde::{Deserialize, Serialize};
use tokio_util::sync::CancellationToken;
use yunling_app::cdrs::exports;
use yunling_app::cdrs::exports::ExportPace;
use yunling_store::{StoreError, jobs};

use super::context::{JobContext, KeyedJob};
use super::worker::Job;

/// Has no payload: the export rows define the work.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Exports {}

impl Job for Exports {
    const QUEUE: &'static str = "exports";
    const INTERVAL_S: Option<u32> = Some(2);

    async fn may_have_work(context: &JobContext) -> bool {
        let app = context.app();
        jobs::has_due_exports(app.store().reader(), app.clock().now()).await.unwrap_or(true)
    }

    async fn run(self, context: JobContext) -> Result<(), StoreError> {
        exports::fire_due(context.app()).await?;
        exports::write_due(context.app(), &ExportPace::default()).await?;
        Ok(())
    }
}

/// Enqueues the job at its interval, and at once when an export is requested on this node.
pub(super) async fn schedule(context: JobContext, stopping: CancellationToken) {
    let on_request = async {
        let app = context.app();
        while stopping.run_until_cancelled(exports::requested(app)).await.is_some() {
            let key = format!("requested-{}", app.clock().now().0);
            match context.push(vec![KeyedJob { job: Exports {}, key, run_at_s: None }]).await {
                Ok(()) => context.pushed.notify_one(),
                Err(error) => {
                    tracing::warn!(
                        error,
                        "failed to start an export; it runs at the next interval"
                    );
                }
            }
        }
    };
    tokio::join!(on_request, super::schedule::run::<Exports>(context.clone(), stopping.clone()));
}
