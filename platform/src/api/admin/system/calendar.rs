//! The national calendar: the operator edits it, and accounts see how far it reaches.

use poem::web::Data;
use poem_openapi::param::{Header, Path, Query};
use poem_openapi::payload::Json;
use poem_openapi::{ApiResponse, Enum, Object, OpenApi};
use yunling_app::auth::ReadSettings;
use yunling_app::system::reference_tables::calendar;
use yunling_app::{App, AppError, Operator};
use yunling_domain::AccountId;
use yunling_domain::csv::calendar::parse_date;
use yunling_domain::error_code::BAD_PARAMETER;
use yunling_domain::time::calendar::{Coverage, DayKind, Period, Years};

use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::csv_body::CsvBody;
use crate::api::admin::conventions::list_preview::{ImportNotes, RejectedLine};
use crate::api::admin::conventions::precondition::parse_precondition;
use crate::api::admin::conventions::principal::{OperatorPrincipal, ScopedPrincipal};
use crate::api::tags::Tags;

/// The national calendar in force.
#[derive(Debug, Object)]
struct NationalCalendar {
    /// Oldest first.
    years: Vec<CalendarYear>,
    coverage: CalendarCoverage,
    /// The number of schedules, in all accounts, that follow the calendar.
    schedules: u64,
    /// Increases with each change.
    version: i64,
}

/// One year's holidays and make-up workdays.
#[derive(Debug, Object)]
struct CalendarYear {
    year: i32,
    periods: Vec<CalendarPeriod>,
    /// Whether the year is in the database, which takes precedence over the node setting.
    stored: bool,
    /// Whether the year is in the node setting `calls.national_calendar`.
    configured: bool,
}

/// Consecutive holidays or make-up workdays, of at most 31 days.
#[derive(Debug, Object)]
#[oai(deny_unknown_fields)]
struct CalendarPeriod {
    /// The holiday's name, of at most 32 characters.
    name: Option<String>,
    kind: CalendarDayKind,
    /// The first day, such as `2027-10-01`.
    from: String,
    /// The last day. Default: the first.
    to: Option<String>,
}

/// A public holiday or a make-up workday.
#[derive(Debug, Enum)]
#[oai(rename_all = "snake_case")]
enum CalendarDayKind {
    Holiday,
    Workday,
}

/// How far the national calendar reaches.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct CalendarCoverage {
    /// `missing` if this year is not covered, `expiring` in December if next year is not, or
    /// `current`.
    state: String,
    /// The first year that is not covered.
    missing_year: i32,
}

/// A year's dates.
#[derive(Debug, Object)]
struct NewCalendarYear {
    /// They must not overlap, and may begin in the December before the year.
    periods: Vec<CalendarPeriod>,
}

/// The result of reading a calendar file.
#[derive(Debug, Object)]
struct CalendarImport {
    /// The file's years.
    years: Vec<CalendarYear>,
    /// Rows that the file repeats.
    duplicates: u64,
    /// Rejected rows.
    rejected: u64,
    /// The first 100 rejected rows.
    reasons: Vec<RejectedLine>,
    #[oai(flatten)]
    notes: ImportNotes,
}

#[derive(ApiResponse)]
enum DeleteResponse {
    /// The year was deleted.
    #[oai(status = 204)]
    Deleted,
}

impl CalendarPeriod {
    fn new(period: &Period) -> Self {
        Self {
            name: Some(period.name.clone()),
            kind: match period.kind {
                DayKind::Holiday => CalendarDayKind::Holiday,
                DayKind::Workday => CalendarDayKind::Workday,
            },
            from: period.from.to_string(),
            to: Some(period.to.to_string()),
        }
    }

    fn parse(&self, index: usize) -> Result<Period, AppError> {
        let date = |field: &str, text: &str| {
            parse_date(text).map_err(|problem| {
                AppError::field(BAD_PARAMETER, format!("periods[{index}].{field}"), problem)
            })
        };
        Ok(Period {
            from: date("from", &self.from)?,
            to: date("to", self.to.as_ref().unwrap_or(&self.from))?,
            kind: match self.kind {
                CalendarDayKind::Holiday => DayKind::Holiday,
                CalendarDayKind::Workday => DayKind::Workday,
            },
            name: self.name.as_deref().unwrap_or_default().trim().to_owned(),
        })
    }
}

fn year_views(app: &App, years: &Years) -> Vec<CalendarYear> {
    let views = years.iter().map(|(year, periods)| CalendarYear {
        year: *year,
        periods: periods.iter().map(CalendarPeriod::new).collect(),
        stored: app.config().tables().years.table.contains_key(year),
        configured: app.settings().calls.national_calendar.years().contains_key(year),
    });
    views.collect()
}

fn coverage(app: &App) -> CalendarCoverage {
    let (config, today) = (app.config(), app.today());
    let calendar = &config.tables().calendar;
    let state = match calendar.coverage(today) {
        Coverage::Missing => "missing",
        Coverage::Expiring => "expiring",
        Coverage::Current => "current",
    };
    CalendarCoverage { state: state.to_owned(), missing_year: calendar.missing_year(today) }
}

fn calendar_view(app: &App, operator: &Operator) -> Json<NationalCalendar> {
    let config = app.config();
    Json(NationalCalendar {
        years: year_views(app, config.tables().calendar.years()),
        coverage: coverage(app),
        schedules: calendar::count_schedules(app, operator),
        version: config.tables().years.version(),
    })
}

pub(crate) struct CalendarApi;

#[OpenApi]
impl CalendarApi {
    /// Get the national calendar
    ///
    /// Returns each year's public holidays and make-up workdays. For platform operators only.
    #[oai(
        path = "/api/v1/national-calendar",
        method = "get",
        operation_id = "getNationalCalendar",
        tag = "Tags::System"
    )]
    async fn get_national_calendar(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
    ) -> Result<Json<NationalCalendar>, Problem> {
        Ok(calendar_view(&app, &operator.0))
    }

    /// Get the calendar's coverage
    ///
    /// Returns whether schedules and campaigns can rely on the national calendar. Requires the
    /// `settings:read` scope.
    #[oai(
        path = "/api/v1/national-calendar/coverage",
        method = "get",
        operation_id = "getCalendarCoverage",
        tag = "Tags::Accounts"
    )]
    async fn get_calendar_coverage(
        &self,
        _principal: ScopedPrincipal<ReadSettings>,
        app: Data<&App>,
    ) -> Result<Json<CalendarCoverage>, Problem> {
        Ok(Json(coverage(&app)))
    }

    /// Set a calendar year
    ///
    /// Replaces a year's dates on every node. For platform operators only.
    #[oai(
        path = "/api/v1/national-calendar/years/:year",
        method = "put",
        operation_id = "putCalendarYear",
        tag = "Tags::System"
    )]
    async fn put_calendar_year(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The year, such as 2027.
        year: Path<i32>,
        /// The calendar's `version`. The request fails if the calendar has changed since.
        #[oai(name = "If-Match")]
        if_match: Header<Option<String>>,
        body: JsonBody<NewCalendarYear>,
    ) -> Result<Json<NationalCalendar>, Problem> {
        let condition = parse_precondition(if_match.0.as_deref(), None)?;
        let periods = body
            .0
            .periods
            .iter()
            .enumerate()
            .map(|(index, period)| period.parse(index))
            .collect::<Result<Vec<_>, _>>()?;
        calendar::put_year(&app, &operator.0, year.0, periods, condition).await?;
        Ok(calendar_view(&app, &operator.0))
    }

    /// Delete a calendar year
    ///
    /// Deletes a stored year. Its dates in `calls.national_calendar`, if any, apply again. For
    /// platform operators only.
    #[oai(
        path = "/api/v1/national-calendar/years/:year",
        method = "delete",
        operation_id = "deleteCalendarYear",
        tag = "Tags::System"
    )]
    async fn delete_calendar_year(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// The year, such as 2027.
        year: Path<i32>,
    ) -> Result<DeleteResponse, Problem> {
        calendar::delete_year(&app, &operator.0, year.0).await?;
        Ok(DeleteResponse::Deleted)
    }

    /// Import the national calendar
    ///
    /// The body is a CSV or .xlsx file of at most 2,000 rows, with the columns Name, Type, First day
    /// and Last day. Its valid rows replace the years that they are in. For platform operators only.
    #[oai(
        path = "/api/v1/national-calendar/import",
        method = "post",
        operation_id = "importNationalCalendar",
        tag = "Tags::System"
    )]
    async fn import_national_calendar(
        &self,
        operator: OperatorPrincipal,
        app: Data<&App>,
        /// Reads the file without storing it.
        preview: Query<Option<bool>>,
        body: CsvBody,
    ) -> Result<Json<CalendarImport>, Problem> {
        let (file, _permit) = body.read(&app, &AccountId::new("")).await?;
        let (years, counts) =
            calendar::import(&app, &operator.0, file, preview.0 == Some(true)).await?;
        Ok(Json(CalendarImport {
            years: year_views(&app, &years),
            duplicates: counts.duplicates,
            rejected: counts.rejected,
            reasons: RejectedLine::list(counts.reasons),
            notes: counts.notes.into(),
        }))
    }
}
