//! VoiceCaptchas: takes a request for one call that spells a code (RESOLUTIONS, captcha). It waits in
//! a lane of its own, before notices and batches, and not for long.

use super::submit::validate;
use super::submit::validate::{Callee, Checked};
use super::submit::{Accepted, Envelope, Single};
use crate::auth::{Granted, SendNotices};
use crate::compliance::caller_id_pools;
use crate::notices;
use crate::requests;
use crate::requests::fields::{FieldText, json_fields, number, optional, required};
use crate::{App, AppError};
use yunling_domain::contents::NoticeSpec;
use yunling_domain::{Lang, parameter};

/// The request, field by field as the document names them.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct CaptchaRequest {
    /// `appid`
    pub appid: FieldText,
    /// `code`
    pub code: FieldText,
    /// `to`
    pub to: FieldText,
    /// `from`
    pub from: FieldText,
    /// Additive `fromPool`: a caller-ID pool, instead of `from`.
    pub from_pool: FieldText,
    /// `lang`
    pub lang: FieldText,
    /// `userdata`
    pub userdata: FieldText,
    /// Additive `cdrUrl`: where the result callback goes, instead of the application's URL.
    pub cdr_url: FieldText,
    /// Additive `statusUrl`.
    pub status_url: FieldText,
}

impl CaptchaRequest {
    /// Reads a request's body, whatever its Content-Type said; unknown fields are passed over.
    ///
    /// # Errors
    /// `MALFORMED_JSON` (`-2`): it is not a JSON object in UTF-8; the detail says where.
    pub fn from_body(body: &[u8]) -> Result<Self, AppError> {
        let fields = json_fields(body)?;
        let field = |name: &str| FieldText::of(fields.get(name));
        Ok(Self {
            appid: field("appid"),
            code: field("code"),
            to: field("to"),
            from: field("from"),
            from_pool: field("fromPool"),
            lang: field("lang"),
            userdata: field("userdata"),
            cdr_url: field("cdrUrl"),
            status_url: field("statusUrl"),
        })
    }
}

/// Takes a captcha: checks its fields, asks the gate, and stores request and attempt in one
/// transaction.
///
/// # Errors
/// [`AppError`]: `-3` for the appid, `-2` for a missing field, `-4` for a bad one, `-5` and `-6` as
/// for a notice. What was refused causes no call and no callback.
pub async fn submit_captcha(
    app: &App,
    caller: &Granted<SendNotices>,
    request: &CaptchaRequest,
    envelope: Envelope,
) -> Result<Accepted, AppError> {
    let times = app.settings().calls.captcha_times;
    let check = |_: &_, _: &_| check(request, times);
    notices::submit::submit_single(app, Single::Captcha, caller, &request.appid, check, envelope)
        .await
}

/// First what is missing, then what is wrong, in the document's order.
fn check(request: &CaptchaRequest, times: u8) -> Result<Checked<Callee>, AppError> {
    let code = required("code", &request.code)?;
    let to = required("to", &request.to)?;
    let code = parameter::captcha_code(code.trim()).map_err(requests::fields::parameter)?;
    let to = validate::callee(to)?;
    let from = optional("from", &request.from)?.map(|text| number("from", text)).transpose()?;
    let lang = optional("lang", &request.lang)?
        .map_or(Ok(Lang::default()), |text| validate::lang("lang", text))?;
    let userdata = optional("userdata", &request.userdata)?
        .map(parameter::userdata)
        .transpose()
        .map_err(requests::fields::parameter)?;
    Ok(Checked {
        to,
        from,
        from_pool: caller_id_pools::read_name("from", &request.from, &request.from_pool)?,
        spec: NoticeSpec::captcha(code, lang, times),
        userdata: userdata.map(str::to_owned),
        cdr_url: requests::fields::url("cdrUrl", &request.cdr_url)?,
        status_url: requests::fields::url("statusUrl", &request.status_url)?,
    })
}
