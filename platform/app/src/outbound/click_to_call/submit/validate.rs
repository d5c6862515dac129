//! Validates click2call and addCall: missing fields first, then invalid ones, then prompts missing
//! from the media library. Rules: docs/spec/RESOLUTIONS.md, "Click-to-call surface".

use yunling_domain::Number;
use yunling_domain::conversation::{RecordMode, Ringback};
use yunling_domain::requests::click_to_call_parameter::{
    parse_masked_callee, parse_max_duration_s, parse_record, parse_ringback, parse_timeout_s,
    validate_user_data,
};

use super::request::ClickToCallRequest;
use crate::auth::{BrowserGrant, Dial, Granted};
use crate::compliance::caller_id_pools::read_name;
use crate::config::snapshot::{Account, Application};
use crate::media::review::ContentGate;
use crate::requests::click_to_call_spec::PromptNames;
use crate::requests::fields::{
    FieldText, bad_field, optional, parameter_error, parse_callback_url, parse_dialable_number,
    require_media, required,
};
use crate::{App, AppError};

/// A validated click2call.
#[derive(Debug)]
pub(crate) struct CheckedClickToCall {
    pub(crate) caller: Number,
    pub(crate) callee: Number,
    pub(super) callee_raw: String,
    pub(super) caller_cli: Option<Number>,
    pub(super) caller_pool: Option<String>,
    pub(super) callee_cli: Option<Number>,
    pub(super) callee_pool: Option<String>,
    pub(super) voices: PromptNames,
    pub(super) ringback: Ringback,
    pub(super) record: RecordMode,
    pub(super) max_duration_s: Option<u32>,
    pub(super) last_minute_voice: Option<String>,
    pub(super) masked: bool,
    pub(super) created_by: Option<String>,
    pub(super) user_data: Option<String>,
    pub(super) cdr_url: Option<String>,
    pub(super) status_url: Option<String>,
}

/// A validated addCall.
#[derive(Debug)]
pub(crate) struct CheckedAddCall {
    pub(crate) callee: Number,
    pub(crate) callee_cli: Option<Number>,
    pub(crate) callee_pool: Option<String>,
    pub(crate) voices: PromptNames,
    pub(crate) ringback: Ringback,
    pub(crate) record: RecordMode,
    pub(crate) timeout_s: u32,
}

pub(crate) fn validate_click_to_call(
    app: &App,
    request: &ClickToCallRequest,
    (account, application): (&Account, &Application),
    principal: &Granted<Dial>,
    browser_grant: Option<&BrowserGrant>,
) -> Result<CheckedClickToCall, AppError> {
    let request = &match browser_grant {
        Some(browser_grant) => apply_token_restrictions(request, browser_grant)?,
        None => request.clone(),
    };
    let caller = required("caller", &request.caller)?;
    let callee_raw = required("callee", &request.callee)?;
    let checked = CheckedClickToCall {
        caller: parse_dialable_number("caller", caller)?,
        callee: parse_dialable_number("callee", callee_raw)?,
        callee_raw: callee_raw.to_owned(),
        caller_cli: caller_id("callerCli", &request.caller_cli)?,
        caller_pool: read_name("callerCli", &request.caller_cli, &request.caller_cli_pool)?,
        callee_cli: caller_id("calleeCli", &request.callee_cli)?,
        callee_pool: read_name("calleeCli", &request.callee_cli, &request.callee_cli_pool)?,
        voices: voices(request)?,
        ringback: parse_ringback(optional("ringbackMode", &request.ringback_mode)?)
            .map_err(parameter_error)?,
        user_data: optional("userData", &request.user_data)?
            .map(validate_user_data)
            .transpose()
            .map_err(parameter_error)?
            .map(str::to_owned),
        status_url: parse_callback_url("statusUrl", &request.status_url)?,
        cdr_url: parse_callback_url("cdrUrl", &request.cdr_url)?,
        record: parse_record(optional("record", &request.record)?).map_err(parameter_error)?,
        max_duration_s: parse_max_duration_s(optional("maxDuration", &request.max_duration)?)
            .map_err(parameter_error)?,
        last_minute_voice: voice_name("lastMinVoice", &request.last_min_voice)?,
        masked: parse_masked_callee(optional("maskedCallee", &request.masked_callee)?)
            .map_err(parameter_error)?,
        created_by: principal.user().map(|user| user.user.email.to_string()),
    };
    if let Some(user) = principal.limited_user() {
        check_agent_restrictions(&checked, account, &user.user.email)?;
    }
    check_voices(app, application, &checked.voices, &checked.last_minute_voice)?;
    Ok(checked)
}

pub(crate) fn validate_add_call(
    app: &App,
    request: &ClickToCallRequest,
    application: &Application,
) -> Result<CheckedAddCall, AppError> {
    let callee = required("callee", &request.callee)?;
    let checked = CheckedAddCall {
        callee: parse_dialable_number("callee", callee)?,
        callee_cli: caller_id("calleeCli", &request.callee_cli)?,
        callee_pool: read_name("calleeCli", &request.callee_cli, &request.callee_cli_pool)?,
        voices: voices(request)?,
        ringback: parse_ringback(optional("ringbackMode", &request.ringback_mode)?)
            .map_err(parameter_error)?,
        record: parse_record(optional("record", &request.record)?).map_err(parameter_error)?,
        timeout_s: parse_timeout_s(optional("timeout", &request.timeout)?)
            .map_err(parameter_error)?,
    };
    check_voices(app, application, &checked.voices, &None)?;
    Ok(checked)
}

/// An agent may not call from a colleague's phone, or redirect the CDR and its recording.
fn check_agent_restrictions(
    checked: &CheckedClickToCall,
    account: &Account,
    email: &str,
) -> Result<(), AppError> {
    for (field, url) in [("statusUrl", &checked.status_url), ("cdrUrl", &checked.cdr_url)] {
        if url.is_some() {
            return Err(bad_field(
                field,
                "not allowed for your role: the application's setting is used",
            ));
        }
    }
    let agent = account.agent_phones.agent_at(&checked.caller.stored());
    let agent = agent.and_then(|number| account.routing.agents.get(number.as_str()));
    if agent.is_some_and(|agent| agent.user.as_deref() != Some(email)) {
        return Err(bad_field("caller", "is another agent's phone"));
    }
    Ok(())
}

/// A page may not override values fixed by its browser token. It may not set callback URLs either,
/// which would let it redirect the CDR.
fn apply_token_restrictions(
    request: &ClickToCallRequest,
    browser_grant: &BrowserGrant,
) -> Result<ClickToCallRequest, AppError> {
    let mut request = request.clone();
    for (field, given) in [("statusUrl", &request.status_url), ("cdrUrl", &request.cdr_url)] {
        if *given != FieldText::Absent {
            return Err(bad_field(
                field,
                "not allowed with a browser token: the application's setting is used",
            ));
        }
    }
    if let Some(fixed) = &browser_grant.caller {
        let given = optional("caller", &request.caller)?;
        let matches_token = given.is_none_or(|given| {
            Number::parse_dialable(given).is_ok_and(|number| number.stored() == *fixed)
        });
        if !matches_token {
            return Err(bad_field("caller", "must be omitted or match the browser token"));
        }
        request.caller = FieldText::Text(fixed.clone());
    }
    if let Some(fixed) = &browser_grant.user_data {
        let given = optional("userData", &request.user_data)?;
        if given.is_some_and(|given| given != fixed) {
            return Err(bad_field("userData", "must be omitted or match the browser token"));
        }
        request.user_data = FieldText::Text(fixed.clone());
    }
    Ok(request)
}

fn caller_id(field: &str, text: &FieldText) -> Result<Option<Number>, AppError> {
    optional(field, text)?.map(|text| parse_dialable_number(field, text)).transpose()
}

fn voice_name(field: &str, text: &FieldText) -> Result<Option<String>, AppError> {
    Ok(optional(field, text)?.map(|name| name.trim().to_owned()))
}

fn voices(request: &ClickToCallRequest) -> Result<PromptNames, AppError> {
    Ok(PromptNames {
        greet: voice_name("greetVoice", &request.greet_voice)?,
        ringback: voice_name("ringbackVoice", &request.ringback_voice)?,
        fail: voice_name("failVoice", &request.fail_voice)?,
        caller: voice_name("callerVoice", &request.caller_voice)?,
        callee: voice_name("calleeVoice", &request.callee_voice)?,
    })
}

/// Checks that the prompts exist and may be played.
fn check_voices(
    app: &App,
    application: &Application,
    voices: &PromptNames,
    last_minute: &Option<String>,
) -> Result<(), AppError> {
    let named = [
        ("greetVoice", &voices.greet),
        ("ringbackVoice", &voices.ringback),
        ("failVoice", &voices.fail),
        ("calleeVoice", &voices.callee),
        ("callerVoice", &voices.caller),
        ("lastMinVoice", last_minute),
    ];
    let gate = ContentGate::new(app, application);
    named.into_iter().try_for_each(|(field, name)| match name {
        Some(name) => {
            require_media(field, name, application).and(gate.check_field(field, Some(name)))
        }
        None => Ok(()),
    })
}
