//! Background job queues, dead letters and schedules, for the platform operator.

use poem::web::Data;
use poem_openapi::param::{Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Enum, Object, OpenApi};
use serde_json::Value;
use yunling_app::system::dead_letters;
use yunling_app::{App, jobs};
use yunling_domain::Micros;
use yunling_store::jobs::{CronKind, CronSchedule, JobFailure};
use yunling_workers::admin::{self, Queue};

use crate::api::admin::Problem;
use crate::api::admin::conventions::principal::OperatorPrincipal;
use crate::api::admin::conventions::query::{format_time, parse_page};
use crate::api::language::localized;
use crate::api::tags::Tags;

/// A background job queue, across all nodes.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct JobQueue {
    name: String,
    /// The interval of a periodic job, in seconds. Absent if the job runs on demand.
    every_s: Option<u32>,
    /// The number of due jobs that have not started. Counts callbacks for `wake_delivery` and exports
    /// for `exports`.
    waiting: u64,
    /// The wait of the oldest due job, in seconds.
    oldest_waiting_s: Option<u64>,
    running: u64,
    /// The number of successful runs since installation.
    done: u64,
    failed: u64,
    /// When the last run started.
    last_run_at: Option<String>,
    last_duration_ms: Option<u64>,
    /// The last error. Later runs may have succeeded.
    last_error: Option<String>,
    last_error_at: Option<String>,
}

/// All job queues.
#[derive(Debug, Object)]
struct JobQueues {
    /// By name.
    queues: Vec<JobQueue>,
}

/// A job that was abandoned.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct DeadLetter {
    id: String,
    queue: String,
    /// When it was abandoned.
    at: String,
    /// When it first failed.
    since: String,
    /// The number of attempts.
    attempts: u32,
    /// Whether the job is held until you retry it, because its process crashed repeatedly. Other jobs
    /// keep their schedule and leave the list when they succeed.
    held: bool,
    /// The last error.
    error: String,
    /// The IDs in the job's payload. Empty for periodic jobs without parameters.
    payload: Value,
}

/// A page of dead letters.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct DeadLetterPage {
    /// Newest first.
    dead_letters: Vec<DeadLetter>,
    next_cursor: Option<String>,
}

/// The type of scheduled work.
#[derive(Debug, Clone, Copy, Enum)]
#[oai(rename_all = "snake_case")]
enum ScheduledKind {
    Campaign,
    CdrExport,
}

/// A recurring campaign or export of an account.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct JobSchedule {
    kind: ScheduledKind,
    /// The ID of the campaign or export schedule.
    id: String,
    account_sid: String,
    /// A cron expression (minute, hour, day, month, weekday) in the account's or schedule's time zone.
    cron: String,
    next_at: String,
}

/// A page of schedules.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
struct JobSchedulePage {
    /// Sorted by next run time.
    schedules: Vec<JobSchedule>,
    next_cursor: Option<String>,
}

#[derive(ApiResponse)]
enum RunJobResponse {
    /// The job is queued for the next free worker.
    #[oai(status = 202)]
    Accepted,
}

#[derive(ApiResponse)]
enum DeleteDeadLetterResponse {
    /// The dead letter was removed.
    #[oai(status = 204)]
    NoContent,
}

impl JobQueue {
    fn new(queue: Queue, now: Micros) -> Self {
        let Queue { name, interval_s: every_s, waiting, waiting_since, running, stats } = queue;
        let waiting_s = |since| now.ms_since(since).max(0).unsigned_abs() / 1_000;
        Self {
            name: name.to_owned(),
            every_s,
            waiting,
            oldest_waiting_s: waiting_since.map(waiting_s),
            running,
            done: stats.done,
            failed: stats.failed,
            last_run_at: stats.last_run_at.map(format_time),
            last_duration_ms: stats.last_run_at.map(|_| stats.last_duration_ms),
            last_error: stats.last_error.map(localized),
            last_error_at: stats.last_error_at.map(format_time),
        }
    }
}

impl From<JobFailure> for DeadLetter {
    fn from(dead_letter: JobFailure) -> Self {
        Self {
            held: jobs::is_held(&dead_letter),
            id: dead_letter.id,
            queue: dead_letter.job.queue,
            at: format_time(dead_letter.given_up_at.unwrap_or(dead_letter.at)),
            since: format_time(dead_letter.since),
            attempts: dead_letter.attempts,
            error: localized(dead_letter.error),
            payload: dead_letter.job.payload,
        }
    }
}

impl From<CronSchedule> for JobSchedule {
    fn from(schedule: CronSchedule) -> Self {
        Self {
            kind: match schedule.kind {
                CronKind::Campaign => ScheduledKind::Campaign,
                CronKind::CdrExport => ScheduledKind::CdrExport,
            },
            id: schedule.id,
            account_sid: schedule.account.to_string(),
            cron: schedule.cron,
            next_at: format_time(schedule.next_at),
        }
    }
}

pub(crate) struct JobsApi;

#[OpenApi]
impl JobsApi {
    /// List job queues
    ///
    /// Returns each queue's pending and running jobs across all nodes, its results and its last error.
    /// Requires the operator token.
    #[oai(path = "/api/v1/jobs", method = "get", operation_id = "listJobs", tag = "Tags::Jobs")]
    async fn list_jobs(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
    ) -> Result<Json<JobQueues>, Problem> {
        let (queues, now) = (admin::list_queues(&app, &operator.0).await?, app.clock().now());
        let queues = queues.into_iter().map(|queue| JobQueue::new(queue, now)).collect();
        Ok(Json(JobQueues { queues }))
    }

    /// Run a job now
    ///
    /// Runs the job in addition to its schedule. Requires the operator token.
    #[oai(
        path = "/api/v1/jobs/:jobQueue/run",
        method = "post",
        operation_id = "runJob",
        tag = "Tags::Jobs"
    )]
    async fn run_job(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The queue's name.
        #[oai(name = "jobQueue")]
        queue: Path<String>,
    ) -> Result<RunJobResponse, Problem> {
        admin::run_now(&app, &operator.0, &queue.0).await?;
        Ok(RunJobResponse::Accepted)
    }

    /// List dead letters
    ///
    /// Returns background jobs that were abandoned after repeated failures or process crashes. Requires
    /// the operator token.
    #[oai(
        path = "/api/v1/jobs/dead-letters",
        method = "get",
        operation_id = "listDeadLetters",
        tag = "Tags::Jobs"
    )]
    async fn list_dead_letters(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<DeadLetterPage>, Problem> {
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let letters = dead_letters::list(&app, &operator.0, &page).await?;
        Ok(Json(DeadLetterPage {
            dead_letters: letters.rows.into_iter().map(DeadLetter::from).collect(),
            next_cursor: letters.next.map(|cursor| cursor.encode()),
        }))
    }

    /// Retry a dead letter
    ///
    /// Removes the job from the list and runs it immediately. One more failure returns it to the list.
    /// A failed export is written again. Requires the operator token.
    #[oai(
        path = "/api/v1/jobs/dead-letters/:deadLetterId/run",
        method = "post",
        operation_id = "runDeadLetter",
        tag = "Tags::Jobs"
    )]
    async fn run_dead_letter(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The dead letter ID.
        #[oai(name = "deadLetterId")]
        dead_letter_id: Path<String>,
    ) -> Result<RunJobResponse, Problem> {
        admin::retry_dead_letter(&app, &operator.0, &dead_letter_id.0).await?;
        Ok(RunJobResponse::Accepted)
    }

    /// Delete a dead letter
    ///
    /// Deletes the entry and its failure count. Scheduled jobs keep their schedule. Requires the
    /// operator token.
    #[oai(
        path = "/api/v1/jobs/dead-letters/:deadLetterId",
        method = "delete",
        operation_id = "deleteDeadLetter",
        tag = "Tags::Jobs"
    )]
    async fn delete_dead_letter(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The dead letter ID.
        #[oai(name = "deadLetterId")]
        dead_letter_id: Path<String>,
    ) -> Result<DeleteDeadLetterResponse, Problem> {
        dead_letters::delete(&app, &operator.0, &dead_letter_id.0).await?;
        Ok(DeleteDeadLetterResponse::NoContent)
    }

    /// List cron schedules
    ///
    /// Returns the recurring campaigns and exports of all accounts with their next run times. Requires
    /// the operator token.
    #[oai(
        path = "/api/v1/jobs/schedules",
        method = "get",
        operation_id = "listJobSchedules",
        tag = "Tags::Jobs"
    )]
    async fn list_job_schedules(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The page size, 1 to 500.
        limit: Query<Option<u32>>,
        /// The `nextCursor` of the previous page.
        cursor: Query<Option<String>>,
    ) -> Result<Json<JobSchedulePage>, Problem> {
        let page = parse_page(limit.0, cursor.0.as_deref())?;
        let schedules = jobs::list_schedules(&app, &operator.0, &page).await?;
        Ok(Json(JobSchedulePage {
            schedules: schedules.rows.into_iter().map(JobSchedule::from).collect(),
            next_cursor: schedules.next.map(|cursor| cursor.encode()),
        }))
    }
}
