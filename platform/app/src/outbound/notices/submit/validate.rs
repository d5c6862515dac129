//! Validates the fields of a voice notification (notice) in the order of the API specification:
//! missing fields, then invalid ones, then audio files absent from the library. Batches differ only
//! in `to`; verification-code calls (captchas) share the rules for individual fields.

use yunling_domain::contents::{Content, KeyRule, NoticeSpec, extension};
use yunling_domain::requests::parameter::{parse_times, validate_userdata};
use yunling_domain::{Lang, Number};

use super::request::NoticeRequest;
use crate::compliance::caller_id_pools;
use crate::config::snapshot::{Account, Application};
use crate::media::review::ContentGate;
use crate::requests::fields::{
    FieldText, bad_field, missing_field, optional, parameter_error, parse_callback_url,
    parse_dialable_number, parse_voice_number, require_media, required,
};
use crate::{App, AppError};

/// A validated request. `T` is the destination: one number or many.
#[derive(Debug)]
pub(crate) struct ValidatedNotice<T> {
    pub(crate) to: T,
    pub(crate) from: Option<Number>,
    pub(crate) from_pool: Option<String>,
    pub(crate) spec: NoticeSpec,
    pub(crate) userdata: Option<String>,
    pub(crate) cdr_url: Option<String>,
    pub(crate) status_url: Option<String>,
}

#[derive(Debug)]
pub(crate) struct Callee {
    pub(crate) number: Number,
    /// As the customer wrote it.
    pub(crate) raw: String,
}

pub(crate) fn parse_callee(text: &str) -> Result<Callee, AppError> {
    Ok(Callee { number: parse_voice_number("to", text)?, raw: text.to_owned() })
}

/// Validates a notice to one number, which may have an extension.
pub(super) fn check_single(
    app: &App,
    request: &NoticeRequest,
    account: &Account,
    application: &Application,
) -> Result<ValidatedNotice<Callee>, AppError> {
    let mut validated = check(app, request, account, application, parse_callee)?;
    if let Some(text) = optional("extension", &request.extension)? {
        validated.spec.extension = Some(extension(text).map_err(parameter_error)?.to_owned());
    }
    Ok(validated)
}

pub(crate) fn check<T>(
    app: &App,
    request: &NoticeRequest,
    account: &Account,
    application: &Application,
    parse_callees: impl FnOnce(&str) -> Result<T, AppError>,
) -> Result<ValidatedNotice<T>, AppError> {
    let to = required("to", &request.to)?;
    let contents = request.contents.as_ref().ok_or_else(|| missing_field("contents"))?;
    let to = parse_callees(to)?;
    let from = optional("from", &request.from)?
        .map(|text| parse_dialable_number("from", text))
        .transpose()?;
    let lang = optional("lang", &request.lang)?
        .map_or(Ok(Lang::default()), |text| self::parse_lang("lang", text))?;
    let (gate, variables) = (ContentGate::new(app, application), request.variables.as_ref());
    let contents = super::contents::parse_contents(app, account, &gate, contents, variables, lang)?;
    let userdata = optional("userdata", &request.userdata)?
        .map(validate_userdata)
        .transpose()
        .map_err(parameter_error)?;
    let times = parse_times(optional("times", &request.times)?).map_err(parameter_error)?;
    let spec = NoticeSpec {
        contents,
        times,
        finish_key: parse_key_rule("finishkey", &request.finishkey)?,
        repeat_key: parse_key_rule("repeatkey", &request.repeatkey)?,
        finish_voice: optional("finishvoice", &request.finishvoice)?
            .map(|name| name.trim().to_owned()),
        extension: None,
    };
    let validated = ValidatedNotice {
        to,
        from,
        from_pool: caller_id_pools::read_name("from", &request.from, &request.from_pool)?,
        userdata: userdata.map(str::to_owned),
        cdr_url: parse_callback_url("cdrUrl", &request.cdr_url)?,
        status_url: parse_callback_url("statusUrl", &request.status_url)?,
        spec,
    };
    check_media_exist(&validated.spec, application)?;
    gate.check_notice(&validated.spec)?;
    Ok(validated)
}

pub(crate) fn parse_lang(field: impl Into<String>, text: &str) -> Result<Lang, AppError> {
    text.trim().parse().map_err(|error| bad_field(field, error))
}

fn parse_key_rule(field: &str, text: &FieldText) -> Result<Option<KeyRule>, AppError> {
    let Some(text) = optional(field, text)? else {
        return Ok(None);
    };
    text.trim().parse().map(Some).map_err(|error| bad_field(field, error))
}

fn check_media_exist(spec: &NoticeSpec, application: &Application) -> Result<(), AppError> {
    let contents =
        spec.contents.iter().enumerate().filter_map(|(index, (content, _))| match content {
            Content::Voice { name } => Some((format!("contents[{index}].content"), name)),
            _ => None,
        });
    let finish = spec.finish_voice.iter().map(|name| ("finishvoice".to_owned(), name));
    contents.chain(finish).try_for_each(|(field, name)| require_media(&field, name, application))
}
