//! Validates a tenant's campaign definition.

use std::collections::BTreeSet;
use std::fmt::Display;
use std::str::FromStr;

use chrono::Weekday;
use yunling_domain::announcement::AnnouncementClass;
use yunling_domain::campaign::{
    CallerIdRules, CampaignContents, Caps, ContentTemplate, CooldownRule, FillError, RetryOn,
    RetryRule, Rules, Schedule, TimeOfDay, Window, Workdays, Zones,
};
use yunling_domain::centre::Name;
use yunling_domain::contents::MAX_CONTENTS;
use yunling_domain::error_code::{
    CALLER_ID_NOT_FOR_APPLICATION, CALLER_ID_NOT_OWNED, NO_CALLER_ID, UNSPEAKABLE,
};
use yunling_domain::requests::parameter::{DEFAULT_TIMES, validate_userdata};
use yunling_domain::time::cron::Cron;
use yunling_domain::time::{parse_date, parse_zone};
use yunling_domain::{Lang, Micros};

use crate::config::snapshot::{Account, Application};
use crate::media::review::ContentGate;
use crate::media::speech;
use crate::outbound::notices::submit::validate::parse_lang;
use crate::requests::fields::{
    FieldText, bad_field, missing_field, parameter_error, parse_callback_url,
    parse_dialable_number, require_media,
};
use crate::{App, AppError};

const MAX_NAME_CHARS: usize = 128;

/// A campaign as requested. Absent or empty fields take their defaults.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct CampaignDefinition {
    /// The display name.
    pub name: String,
    pub appid: String,
    /// The message.
    pub contents: Vec<ContentInput>,
    /// The queue that customers join; the contents are then an optional greeting.
    pub queue: Option<String>,
    /// The flow that customers start in, instead of contents.
    pub flow: Option<String>,
    /// The default language of the contents.
    pub lang: Option<String>,
    /// The number of plays, 1 to 3.
    pub times: Option<u8>,
    /// The DTMF key that confirms.
    pub finishkey: Option<String>,
    /// The DTMF key that requests a replay.
    pub repeatkey: Option<String>,
    /// The voice file that is played after the confirming key.
    pub finishvoice: Option<String>,
    /// Echoed in callbacks.
    pub userdata: Option<String>,
    /// Overrides the application's URL for result callbacks.
    pub cdr_url: Option<String>,
    /// The URL of the campaign-finished callback. `None` sends none.
    pub finished_url: Option<String>,
    /// The earliest time for calls.
    pub starts_at: Option<Micros>,
    /// No calls are made at or after this time.
    pub ends_at: Option<Micros>,
    /// Calling hours. If empty, as wide as the operator allows.
    pub windows: Vec<WindowInput>,
    /// Dates without calls.
    pub holidays: Vec<String>,
    /// The schedule resource that must be open.
    pub schedule: Option<String>,
    /// Whether the operator's national calendar applies.
    pub national_calendar: bool,
    /// The time zone of callees whose number does not determine one. Defaults to the account's.
    pub zone: Option<String>,
    /// Time zones by number prefix.
    pub zones: Vec<(String, String)>,
    pub retries: Vec<RetryInput>,
    pub announcement_retries: Vec<RetryRule<AnnouncementClass>>,
    /// Limits on calls to one callee from the account's campaigns.
    pub caps: Caps,
    /// If empty, the application's first caller ID is used.
    pub caller_ids: Vec<String>,
    /// A caller ID pool. Its own rules replace `rotate`, `sticky`, `local_presence` and `cooldown`.
    pub caller_id_pool: Option<String>,
    /// Uses caller IDs round-robin.
    pub rotate: bool,
    /// Shows a callee the same caller ID again.
    pub sticky: bool,
    /// Shows a callee a caller ID from their own area.
    pub local_presence: bool,
    /// When a caller ID enters cooldown.
    pub cooldown: Option<CooldownRule>,
    /// The schedule of a recurring campaign.
    pub cron: Option<String>,
}

/// One item of the contents.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct ContentInput {
    /// `type`
    pub kind: String,
    /// `content`, with `{name}` placeholders for a row's values.
    pub content: String,
    pub lang: Option<String>,
}

/// Calling hours.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct WindowInput {
    /// `mon` to `sun`. Empty means every day.
    pub days: Vec<String>,
    /// `HH:MM`
    pub from: String,
    /// `HH:MM`
    pub to: String,
}

/// A retry rule.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct RetryInput {
    /// `busy`, `no_answer`, `failed` or `unconfirmed`.
    pub on: String,
    /// The delay before each retry, in minutes.
    pub after_min: Vec<u32>,
    /// Whether a retry uses a different caller ID.
    pub other_caller_id: bool,
}

/// A validated definition.
#[derive(Debug)]
pub(super) struct ValidDefinition {
    pub(super) name: String,
    pub(super) contents: CampaignContents,
    pub(super) rules: Rules,
    pub(super) userdata: Option<String>,
    pub(super) cdr_url: Option<String>,
    pub(super) finished_url: Option<String>,
    pub(super) cron: Option<Cron>,
}

pub(super) fn validate(
    app: &App,
    account: &Account,
    application: &Application,
    definition: &CampaignDefinition,
) -> Result<ValidDefinition, AppError> {
    let name = validate_name(&definition.name)?;
    let contents = contents(app, account, application, definition)?;
    let rules = rules(app, account, application, definition, contents.finish_key.is_some())?;
    let hours = &app.settings().calls.campaign_hours;
    rules
        .check((hours.from, hours.to))
        .map_err(|problem| bad_field(problem.field.clone(), problem.problem))?;
    ContentGate::new(app, application).check_campaign(&contents, rules.flow.as_deref())?;
    let user_data = definition.userdata.as_deref().filter(|text| !text.is_empty());
    let parse_url = |field: &str, text: &Option<String>| {
        let text = text.clone().filter(|text| !text.trim().is_empty());
        parse_callback_url(field, &text.map_or(FieldText::Absent, FieldText::Text))
    };
    Ok(ValidDefinition {
        name: name.to_owned(),
        contents,
        rules,
        userdata: user_data
            .map(validate_userdata)
            .transpose()
            .map_err(parameter_error)?
            .map(str::to_owned),
        cdr_url: parse_url("cdrUrl", &definition.cdr_url)?,
        finished_url: parse_url("finishedUrl", &definition.finished_url)?,
        cron: parse_optional_field("cron", definition.cron.as_deref())?,
    })
}

pub(super) fn validate_name(name: &str) -> Result<&str, AppError> {
    let name = name.trim();
    if !(1..=MAX_NAME_CHARS).contains(&name.chars().count()) || name.contains('\0') {
        return Err(bad_field("name", format!("expected 1 to {MAX_NAME_CHARS} characters")));
    }
    Ok(name)
}

fn parse_field<T: FromStr<Err: Display>>(
    field: impl Into<String>,
    text: &str,
) -> Result<T, AppError> {
    text.trim().parse().map_err(|error| bad_field(field, error))
}

fn parse_optional_field<T: FromStr<Err: Display>>(
    field: &str,
    text: Option<&str>,
) -> Result<Option<T>, AppError> {
    text.filter(|text| !text.trim().is_empty()).map(|text| parse_field(field, text)).transpose()
}

fn contents(
    app: &App,
    account: &Account,
    application: &Application,
    definition: &CampaignDefinition,
) -> Result<CampaignContents, AppError> {
    let keeps_columns = non_empty(definition.flow.as_deref()).is_some();
    if definition.contents.is_empty() && queue_name(definition).is_none() && !keeps_columns {
        return Err(missing_field("contents"));
    }
    if definition.contents.len() > MAX_CONTENTS {
        return Err(bad_field("contents", format!("expected at most {MAX_CONTENTS}")));
    }
    let default_lang = match definition.lang.as_deref().filter(|text| !text.is_empty()) {
        Some(text) => parse_lang("lang", text)?,
        None => Lang::default(),
    };
    let items = definition.contents.iter().enumerate().map(|(index, item)| {
        let item_lang = item.lang.as_deref().filter(|text| !text.is_empty());
        let item = ContentTemplate {
            kind: item.kind.trim().to_owned(),
            content: item.content.clone(),
            lang: match item_lang {
                Some(text) => parse_lang(format!("contents[{index}].lang"), text)?,
                None => default_lang,
            },
            fallback: None,
        };
        speech::check_notation(&item, &Default::default(), &format!("contents[{index}].content"))?;
        speech::resolve(app, account, index, item)
    });
    let times = definition.times.unwrap_or(DEFAULT_TIMES);
    if !(1..=3).contains(&times) {
        return Err(bad_field("times", format!("expected 1, 2 or 3, found {times}")));
    }
    let finish_voice = definition.finishvoice.as_deref().map(str::trim);
    let contents = CampaignContents {
        contents: items.collect::<Result<_, AppError>>()?,
        keeps_columns,
        times,
        finish_key: parse_optional_field("finishkey", definition.finishkey.as_deref())?,
        repeat_key: parse_optional_field("repeatkey", definition.repeatkey.as_deref())?,
        finish_voice: finish_voice.filter(|name| !name.is_empty()).map(str::to_owned),
    };
    contents.placeholders().map_err(|error| unspeakable(&error))?;
    for (index, item) in contents.contents.iter().enumerate() {
        let is_literal = item.kind == "voice" && !item.content.contains('{');
        if is_literal {
            require_media(&format!("contents[{index}].content"), item.content.trim(), application)?;
        }
    }
    if let Some(name) = &contents.finish_voice {
        require_media("finishvoice", name, application)?;
    }
    Ok(contents)
}

fn unspeakable(error: &FillError) -> AppError {
    let field = match error {
        FillError::BadPlaceholder { index } | FillError::Missing { index, .. } => {
            format!("contents[{index}].content")
        }
        FillError::Content { index, .. } => format!("contents[{index}]"),
    };
    AppError::field(UNSPEAKABLE, field, error.to_string())
}

fn rules(
    app: &App,
    account: &Account,
    application: &Application,
    definition: &CampaignDefinition,
    has_confirmation_key: bool,
) -> Result<Rules, AppError> {
    let zone = match definition.zone.as_deref().filter(|text| !text.is_empty()) {
        Some(name) => parse_zone(name).map_err(|error| bad_field("zone", error))?,
        None => account.zone,
    };
    let mut zones = Zones::with_default(zone);
    for (index, (prefix, name)) in definition.zones.iter().enumerate() {
        let zone =
            parse_zone(name).map_err(|error| bad_field(format!("zones[{index}].zone"), error))?;
        zones = zones.with_prefix(parse_field(format!("zones[{index}].prefix"), prefix)?, zone);
    }
    let retries = definition.retries.iter().enumerate().map(|(index, text)| {
        let on = RetryOn::ALL.into_iter().find(|on| on.name() == text.on.trim());
        let on = on.ok_or_else(|| {
            let names = RetryOn::ALL.map(RetryOn::name).join(", ");
            bad_field(format!("retries[{index}].on"), format!("expected one of {names}"))
        })?;
        let (after_min, other_caller_id) = (text.after_min.clone(), text.other_caller_id);
        Ok(RetryRule { on, after_min, other_caller_id })
    });
    Ok(Rules {
        schedule: schedule(app, account, definition)?,
        zones,
        retries: retries.collect::<Result<_, AppError>>()?,
        announcement_retries: definition.announcement_retries.clone(),
        caps: definition.caps,
        caller_ids: caller_id_rules(account, application, definition)?,
        has_confirmation_key,
        flow: flow(account, definition)?,
        queue: queue(account, definition)?,
    })
}

/// Returns the caller IDs and the rules for choosing one. A pool is copied, so later changes to it
/// do not affect the campaign.
fn caller_id_rules(
    account: &Account,
    application: &Application,
    definition: &CampaignDefinition,
) -> Result<CallerIdRules, AppError> {
    let pool_name = definition.caller_id_pool.as_deref().filter(|name| !name.is_empty());
    let Some(name) = pool_name else {
        return Ok(CallerIdRules {
            numbers: caller_ids(application, &definition.caller_ids)?,
            rotate: definition.rotate,
            sticky: definition.sticky,
            local_presence: definition.local_presence,
            cooldown: definition.cooldown,
        });
    };
    if !definition.caller_ids.is_empty() {
        return Err(bad_field("callerIds.pool", "expected either numbers or a pool"));
    }
    let pool = account.caller_id_pools.get(name);
    let pool =
        pool.ok_or_else(|| bad_field("callerIds.pool", format!("pool {name:?} not found")))?;
    Ok(CallerIdRules { numbers: caller_ids(application, &pool.numbers)?, ..pool.clone() })
}

fn schedule(
    app: &App,
    account: &Account,
    definition: &CampaignDefinition,
) -> Result<Schedule, AppError> {
    let windows = definition.windows.iter().enumerate().map(|(index, text)| {
        let days = text.days.iter().map(|day| {
            let expected = || bad_field(format!("windows[{index}].days"), "expected mon to sun");
            day.trim().parse::<Weekday>().map_err(|_| expected())
        });
        Ok(Window {
            days: days.collect::<Result<_, AppError>>()?,
            from: parse_field::<TimeOfDay>(format!("windows[{index}].from"), &text.from)?,
            to: parse_field::<TimeOfDay>(format!("windows[{index}].to"), &text.to)?,
        })
    });
    let mut windows: Vec<Window> = windows.collect::<Result<_, AppError>>()?;
    if windows.is_empty() {
        let hours = &app.settings().calls.campaign_hours;
        windows.push(Window::daily(hours.from, hours.to));
    }
    let holidays = definition.holidays.iter().enumerate().map(|(index, text)| {
        parse_date(text).map_err(|problem| bad_field(format!("holidays[{index}]"), problem))
    });
    Ok(Schedule {
        starts_at: definition.starts_at,
        ends_at: definition.ends_at,
        windows,
        holidays: holidays.collect::<Result<BTreeSet<_>, AppError>>()?,
        workdays: workdays(account, definition)?,
    })
}

fn workdays(account: &Account, definition: &CampaignDefinition) -> Result<Workdays, AppError> {
    let name = definition.schedule.as_deref().map(str::trim).filter(|name| !name.is_empty());
    if name.is_some_and(|name| !account.routing.schedules.contains_key(name)) {
        return Err(bad_field("schedule", "schedule not found"));
    }
    if definition.national_calendar && account.routing.calendar.is_empty() {
        let problem = "the operator has not set a national calendar";
        return Err(bad_field("nationalCalendar", problem));
    }
    Ok(Workdays::new(name.map(Name::from), definition.national_calendar))
}

/// Returns the caller IDs in stored form, checking that the application may use each.
fn caller_ids(application: &Application, texts: &[String]) -> Result<Vec<String>, AppError> {
    if texts.is_empty() && !application.caller_ids.iter().any(|id| id.allowed_for_application) {
        return Err(AppError::new(NO_CALLER_ID));
    }
    let ids = texts.iter().enumerate().map(|(index, text)| {
        let field = format!("callerIds.numbers[{index}]");
        let number = parse_dialable_number(&field, text)?;
        match application.caller_ids.iter().find(|id| id.number == number) {
            None => Err(AppError::field(CALLER_ID_NOT_OWNED, field, CALLER_ID_NOT_OWNED.en)),
            Some(id) if !id.allowed_for_application => {
                let code = CALLER_ID_NOT_FOR_APPLICATION;
                Err(AppError::field(code, field, code.en))
            }
            Some(_) => Ok(number.stored()),
        }
    });
    ids.collect()
}

fn queue_name(definition: &CampaignDefinition) -> Option<&str> {
    non_empty(definition.queue.as_deref())
}

fn non_empty(text: Option<&str>) -> Option<&str> {
    text.map(str::trim).filter(|text| !text.is_empty())
}

fn flow(account: &Account, definition: &CampaignDefinition) -> Result<Option<Name>, AppError> {
    let Some(name) = non_empty(definition.flow.as_deref()) else { return Ok(None) };
    if !account.routing.flows.contains_key(name) {
        return Err(bad_field("flow", "flow not found"));
    }
    let conflicting = [
        ("contents", !definition.contents.is_empty()),
        ("queue", queue_name(definition).is_some()),
        ("finishkey", non_empty(definition.finishkey.as_deref()).is_some()),
        ("repeatkey", non_empty(definition.repeatkey.as_deref()).is_some()),
        ("finishvoice", non_empty(definition.finishvoice.as_deref()).is_some()),
    ];
    match conflicting.into_iter().find(|(_, is_given)| *is_given) {
        Some((field, _)) => Err(bad_field(field, "not allowed with flow: use a step of the flow")),
        None => Ok(Some(name.into())),
    }
}

fn queue(account: &Account, definition: &CampaignDefinition) -> Result<Option<Name>, AppError> {
    let Some(name) = queue_name(definition) else { return Ok(None) };
    if !account.routing.queues.contains_key(name) {
        return Err(bad_field("queue", "queue not found"));
    }
    for (field, text) in [
        ("finishkey", &definition.finishkey),
        ("repeatkey", &definition.repeatkey),
        ("finishvoice", &definition.finishvoice),
    ] {
        if text.as_deref().is_some_and(|text| !text.trim().is_empty()) {
            return Err(bad_field(
                field,
                "not allowed with queue: a greeting does not collect keys",
            ));
        }
    }
    Ok(Some(name.into()))
}
