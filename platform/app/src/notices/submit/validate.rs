//! The fields of a notice, in the document's order: first what is missing, then what is wrong, then
//! what the media library lacks. A batch's are the same but for `to`; a captcha shares the rules of
//! single fields.

use super::request::NoticeRequest;
use crate::compliance::caller_id_pools;
use crate::config::directory::{Account, Application};
use crate::requests::fields::{
    FieldText, bad, media_is_there, missing, number, optional, parameter, required, url,
    voice_number,
};
use crate::{App, AppError};
use yunling_domain::contents::{Content, KeyRule, NoticeSpec, extension};
use yunling_domain::parameter::{times, userdata};
use yunling_domain::{Lang, Number};

/// A request whose fields are all sound. `T` is whom to call: one number or many.
#[derive(Debug)]
pub(crate) struct Checked<T> {
    pub(crate) to: T,
    pub(crate) from: Option<Number>,
    pub(crate) from_pool: Option<String>,
    pub(crate) spec: NoticeSpec,
    pub(crate) userdata: Option<String>,
    pub(crate) cdr_url: Option<String>,
    pub(crate) status_url: Option<String>,
}

/// One callee.
#[derive(Debug)]
pub(crate) struct Callee {
    pub(crate) number: Number,
    /// As the customer wrote it.
    pub(crate) raw: String,
}

pub(crate) fn callee(text: &str) -> Result<Callee, AppError> {
    Ok(Callee { number: voice_number("to", text)?, raw: text.to_owned() })
}

/// A notice to one number, which may have an extension.
pub(super) fn check_single(
    app: &App,
    request: &NoticeRequest,
    account: &Account,
    application: &Application,
) -> Result<Checked<Callee>, AppError> {
    let mut checked = check(app, request, account, application, callee)?;
    if let Some(text) = optional("extension", &request.extension)? {
        checked.spec.extension = Some(extension(text).map_err(parameter)?.to_owned());
    }
    Ok(checked)
}

pub(crate) fn check<T>(
    app: &App,
    request: &NoticeRequest,
    account: &Account,
    application: &Application,
    callees: impl FnOnce(&str) -> Result<T, AppError>,
) -> Result<Checked<T>, AppError> {
    let to = required("to", &request.to)?;
    let contents = request.contents.as_ref().ok_or_else(|| missing("contents"))?;
    let to = callees(to)?;
    let from = optional("from", &request.from)?.map(|text| number("from", text)).transpose()?;
    let lang = optional("lang", &request.lang)?
        .map_or(Ok(Lang::default()), |text| self::lang("lang", text))?;
    let contents = super::contents::read(app, account, contents, request.variables.as_ref(), lang)?;
    let userdata =
        optional("userdata", &request.userdata)?.map(userdata).transpose().map_err(parameter)?;
    let times = times(optional("times", &request.times)?).map_err(parameter)?;
    let spec = NoticeSpec {
        contents,
        times,
        finish_key: key("finishkey", &request.finishkey)?,
        repeat_key: key("repeatkey", &request.repeatkey)?,
        finish_voice: optional("finishvoice", &request.finishvoice)?
            .map(|name| name.trim().to_owned()),
        extension: None,
    };
    let checked = Checked {
        to,
        from,
        from_pool: caller_id_pools::read_name("from", &request.from, &request.from_pool)?,
        userdata: userdata.map(str::to_owned),
        cdr_url: url("cdrUrl", &request.cdr_url)?,
        status_url: url("statusUrl", &request.status_url)?,
        spec,
    };
    media_are_there(&checked.spec, application)?;
    Ok(checked)
}

pub(crate) fn lang(field: impl Into<String>, text: &str) -> Result<Lang, AppError> {
    text.trim().parse().map_err(|error| bad(field, error))
}

fn key(field: &str, text: &FieldText) -> Result<Option<KeyRule>, AppError> {
    let Some(text) = optional(field, text)? else {
        return Ok(None);
    };
    text.trim().parse().map(Some).map_err(|error| bad(field, error))
}

fn media_are_there(spec: &NoticeSpec, application: &Application) -> Result<(), AppError> {
    let contents =
        spec.contents.iter().enumerate().filter_map(|(index, (content, _))| match content {
            Content::Voice { name } => Some((format!("contents[{index}].content"), name)),
            _ => None,
        });
    let finish = spec.finish_voice.iter().map(|name| ("finishvoice".to_owned(), name));
    contents.chain(finish).try_for_each(|(field, name)| media_is_there(&field, name, application))
}
