//! A campaign's definition in requests and responses.

use poem_openapi::{Enum, Object};
use yunling_app::AppError;
use yunling_app::outbound::campaigns::query::CampaignView;
use yunling_app::outbound::campaigns::{CampaignDefinition, ContentInput, RetryInput, WindowInput};
use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::campaign::{Caps, CooldownRule, RetryOn, RetryRule, Rules, Window};
use yunling_domain::{Micros, Number};

use crate::api::admin::conventions::announcement::Announcement;
use crate::api::admin::conventions::query::{format_time, parse_time_range};

/// A campaign's message, schedule, retries and caller IDs.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct NewCampaign {
    /// A display name.
    name: String,
    /// The application.
    appid: String,
    /// The message, as in a voice notification. `{name}` in a `content` is replaced by the contact
    /// list's `name` column. Required unless `queue` or `flow` is set.
    #[oai(default)]
    contents: Vec<CampaignContent>,
    /// Connects customers who answer to this queue, dialling one customer per free agent. `contents` is
    /// then an optional greeting, played once.
    queue: Option<String>,
    /// Starts customers who answer in this flow, instead of playing `contents`. The contact list's
    /// columns become call variables.
    flow: Option<String>,
    /// The default language of the contents: `zh` or `en`.
    lang: Option<String>,
    /// The play count, 1 to 3. Default: 2.
    times: Option<u8>,
    /// The confirmation key.
    finishkey: Option<String>,
    /// The replay key.
    repeatkey: Option<String>,
    /// The audio file played after the confirmation key.
    finishvoice: Option<String>,
    /// Returned in result callbacks for rows without their own `userdata`.
    userdata: Option<String>,
    /// URL for result callbacks. By default, the application's current `notice_url`. In an update, omit
    /// it to keep it, or send an empty string to return to the default.
    cdr_url: Option<String>,
    /// Returned while `cdrUrl` is inherited. A definition sent with the same URL in both fields inherits.
    inherited_cdr_url: Option<String>,
    /// The URL that receives one `campaignFinished` callback when the campaign ends. Default: none.
    finished_url: Option<String>,
    /// The earliest time to place calls (RFC 3339).
    starts_at: Option<String>,
    /// No calls are placed at or after this time (RFC 3339).
    ends_at: Option<String>,
    /// Calling hours in the callee's time zone. Default: the hours that the operator allows.
    #[oai(default)]
    windows: Vec<CallingWindow>,
    /// Dates without calls, in the callee's time zone.
    #[oai(default)]
    holidays: Vec<String>,
    /// A `schedules` resource of the account. Calls are made only while it is open, including its
    /// make-up workdays.
    schedule: Option<String>,
    /// Follows the operator's national calendar: no calls on its holidays, and Monday's hours on its
    /// make-up workdays if `windows` cover Monday to Friday.
    national_calendar: Option<bool>,
    /// The time zone used if it cannot be derived from the number. Default: the account's.
    zone: Option<String>,
    /// Time zones by number prefix. They override the built-in ones.
    #[oai(default)]
    zones: Vec<ZoneOfPrefix>,
    /// Retry rules, at most one per outcome.
    #[oai(default)]
    retries: Vec<CampaignRetry>,
    /// Call limits per callee, across all of the account's campaigns.
    caps: Option<CampaignCaps>,
    /// Caller ID selection. Default: the application's first caller ID.
    caller_ids: Option<CampaignCallerIds>,
    /// Makes the campaign recurring: minute, hour, day of month, month and day of week, in `zone`. Each
    /// run calls the whole list.
    cron: Option<String>,
    /// Retry rules for carrier announcements, at most one per class. They take precedence over `retries`.
    announcement_retries: Option<Vec<AnnouncementRetry>>,
}

/// One item of the message.
#[derive(Debug, Object)]
#[oai(remote = "ContentInput", skip_serializing_if_is_none)]
pub(super) struct CampaignContent {
    /// `voice`, `text`, `template`, `time`, `money`, `number` or `digits`. A `template` is saved as
    /// the `text` that it has now.
    #[oai(rename = "type")]
    kind: String,
    content: String,
    /// `zh` or `en`.
    lang: Option<String>,
}

/// A time range on given days of the week.
#[derive(Debug, Object)]
#[oai(remote = "WindowInput")]
pub(super) struct CallingWindow {
    /// `mon` to `sun`. Empty means every day.
    #[oai(default)]
    days: Vec<String>,
    /// `HH:MM`
    from: String,
    /// `HH:MM`, up to `24:00`; later than `from`.
    to: String,
}

/// The time zone for a number prefix.
#[derive(Debug, Object)]
pub(super) struct ZoneOfPrefix {
    /// The number prefix, such as `+1212` or `0991`.
    prefix: String,
    /// The IANA time zone name.
    zone: String,
}

/// The retry rule for one outcome.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
pub(super) struct CampaignRetry {
    on: RetryAfter,
    /// The delay before each retry, in minutes. Each entry adds one retry.
    after_min: Vec<u32>,
    /// Whether the retry uses a different caller ID.
    #[oai(default)]
    other_caller_id: bool,
}

/// The retry rule for one carrier announcement.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
pub(super) struct AnnouncementRetry {
    on: Announcement,
    /// The delay before each retry, in minutes. Without any, the number is not called again.
    #[oai(default)]
    after_min: Vec<u32>,
    /// Whether the retry uses a different caller ID.
    #[oai(default)]
    other_caller_id: bool,
}

/// The call outcome that triggers a retry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename_all = "snake_case", remote = "RetryOn")]
pub(super) enum RetryAfter {
    /// The callee was busy.
    Busy,
    /// The callee did not answer.
    NoAnswer,
    /// The carriers or the platform could not connect the call.
    Failed,
    /// The callee answered but did not press the confirmation key.
    Unconfirmed,
}

/// Call limits per callee, across all of the account's campaigns. Days and weeks are in the callee's
/// time zone.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", remote = "Caps", skip_serializing_if_is_none)]
pub(super) struct CampaignCaps {
    a_day: Option<u32>,
    /// The weekly limit. Weeks start on Monday.
    a_week: Option<u32>,
}

/// Caller ID selection.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", skip_serializing_if_is_none)]
pub(super) struct CampaignCallerIds {
    /// Caller IDs that the application can use, in order.
    #[oai(default)]
    numbers: Vec<String>,
    /// A caller ID pool to use instead of the other fields, with its current settings.
    pool: Option<String>,
    /// Uses the caller IDs in turn. Otherwise the first eligible one is used.
    #[oai(default)]
    rotate: bool,
    /// Reuses the caller ID that last called the callee.
    #[oai(default)]
    sticky: bool,
    /// Prefers a caller ID from the callee's area.
    #[oai(default)]
    local_presence: bool,
    /// When to suspend a caller ID temporarily.
    rest: Option<CallerIdRest>,
}

/// Suspends a caller ID when fewer than `belowPercent` of its last `overCalls` calls were answered.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase", remote = "CooldownRule")]
pub(super) struct CallerIdRest {
    below_percent: u8,
    #[oai(rename = "overCalls")]
    sample_size: u32,
    /// The suspension time, in minutes.
    #[oai(rename = "restMin")]
    cooldown_minutes: u32,
}

impl NewCampaign {
    pub(super) fn into_definition(self) -> Result<CampaignDefinition, AppError> {
        let parse_instant = |field: &str, text: Option<&str>| -> Result<Option<Micros>, AppError> {
            // Parsed like a query parameter, but the error names this field.
            parse_time_range(text, None)
                .map(|range| range.from)
                .map_err(|error| AppError::field(error.code, field, error.detail.clone()))
        };
        let starts_at = parse_instant("startsAt", self.starts_at.as_deref())?;
        let ends_at = parse_instant("endsAt", self.ends_at.as_deref())?;
        let mut definition = CampaignDefinition {
            name: self.name,
            appid: self.appid,
            contents: self.contents.into_iter().map(Into::into).collect(),
            queue: self.queue,
            flow: self.flow,
            lang: self.lang,
            times: self.times,
            finishkey: self.finishkey,
            repeatkey: self.repeatkey,
            finishvoice: self.finishvoice,
            userdata: self.userdata,
            cdr_url: self.cdr_url.filter(|url| Some(url) != self.inherited_cdr_url.as_ref()),
            finished_url: self.finished_url,
            starts_at,
            ends_at,
            windows: self.windows.into_iter().map(Into::into).collect(),
            holidays: self.holidays,
            schedule: self.schedule,
            national_calendar: self.national_calendar.unwrap_or(false),
            zone: self.zone,
            zones: self.zones.into_iter().map(|entry| (entry.prefix, entry.zone)).collect(),
            retries: self.retries.into_iter().map(CampaignRetry::into_input).collect(),
            announcement_retries: self
                .announcement_retries
                .into_iter()
                .flatten()
                .map(AnnouncementRetry::into_rule)
                .collect(),
            caps: self.caps.map_or_else(Caps::default, Into::into),
            cron: self.cron,
            ..CampaignDefinition::default()
        };
        if let Some(ids) = self.caller_ids {
            definition.caller_ids = ids.numbers;
            definition.caller_id_pool = ids.pool;
            definition.rotate = ids.rotate;
            definition.sticky = ids.sticky;
            definition.local_presence = ids.local_presence;
            definition.cooldown = ids.rest.map(Into::into);
        }
        Ok(definition)
    }

    /// Builds the definition of a stored campaign.
    pub(super) fn from_view(view: &CampaignView) -> Self {
        let (campaign, contents) = (&view.progress.campaign, &view.contents);
        let rules = &campaign.rules;
        let schedule = &rules.schedule;
        let items = contents.contents.iter().map(|item| CampaignContent {
            kind: item.kind.clone(),
            content: item.content.clone(),
            lang: Some(item.lang.to_string()),
        });
        let zones = rules.zones.by_prefix().map(|(prefix, zone)| ZoneOfPrefix {
            prefix: prefix.to_string(),
            zone: zone.name().to_owned(),
        });
        let retries = rules.retries.iter().map(|rule| CampaignRetry {
            on: rule.on.into(),
            after_min: rule.after_min.clone(),
            other_caller_id: rule.other_caller_id,
        });
        Self {
            name: campaign.name.clone(),
            appid: campaign.application.to_string(),
            contents: items.collect(),
            queue: rules.queue.as_deref().map(str::to_owned),
            flow: rules.flow.as_deref().map(str::to_owned),
            lang: None,
            times: Some(contents.times),
            finishkey: contents.finish_key.map(|key| key.to_string()),
            repeatkey: contents.repeat_key.map(|key| key.to_string()),
            finishvoice: contents.finish_voice.clone(),
            userdata: view.userdata.clone(),
            cdr_url: view.cdr_url.clone().or_else(|| view.inherited_cdr_url.clone()),
            inherited_cdr_url: view.inherited_cdr_url.clone(),
            finished_url: view.finished_url.clone(),
            starts_at: schedule.starts_at.map(format_time),
            ends_at: schedule.ends_at.map(format_time),
            windows: schedule.windows.iter().map(CallingWindow::from_window).collect(),
            holidays: schedule.holidays.iter().map(ToString::to_string).collect(),
            schedule: schedule.workdays.schedule.as_deref().map(str::to_owned),
            national_calendar: schedule.workdays.national_calendar.then_some(true),
            zone: Some(rules.zones.default_zone().name().to_owned()),
            zones: zones.collect(),
            retries: retries.collect(),
            announcement_retries: (!rules.announcement_retries.is_empty()).then(|| {
                rules.announcement_retries.iter().map(AnnouncementRetry::from_rule).collect()
            }),
            caps: Some(rules.caps.into()),
            caller_ids: Some(CampaignCallerIds::from_rules(rules)),
            cron: campaign.cron.clone(),
        }
    }
}

impl CallingWindow {
    fn from_window(window: &Window) -> Self {
        Self {
            days: window.days.iter().map(|day| day.to_string().to_lowercase()).collect(),
            from: window.from.to_string(),
            to: window.to.to_string(),
        }
    }
}

impl CampaignRetry {
    fn into_input(self) -> RetryInput {
        RetryInput {
            on: RetryOn::from(self.on).name().to_owned(),
            after_min: self.after_min,
            other_caller_id: self.other_caller_id,
        }
    }
}

impl AnnouncementRetry {
    fn into_rule(self) -> RetryRule<AnnouncementClass> {
        let Self { on, after_min, other_caller_id } = self;
        RetryRule { on: on.into(), after_min, other_caller_id }
    }

    fn from_rule(rule: &RetryRule<AnnouncementClass>) -> Self {
        let RetryRule { on, after_min, other_caller_id } = rule.clone();
        Self { on: on.into(), after_min, other_caller_id }
    }
}

impl CampaignCallerIds {
    fn from_rules(rules: &Rules) -> Self {
        let ids = &rules.caller_ids;
        Self {
            numbers: ids.numbers.iter().map(|number| to_national(number)).collect(),
            pool: None,
            rotate: ids.rotate,
            sticky: ids.sticky,
            local_presence: ids.local_presence,
            rest: ids.cooldown.map(CallerIdRest::from),
        }
    }
}

fn to_national(stored: &str) -> String {
    Number::parse_dialable(stored)
        .map_or_else(|_| stored.to_owned(), |number| number.national().to_owned())
}
