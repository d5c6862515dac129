//! VoiceCaptchas: accepts a request for a verification-code call (a captcha; see
//! docs/spec/RESOLUTIONS.md). Captchas have their own dial priority, ahead of voice notifications
//! and batches, with a short maximum wait.

use yunling_domain::Lang;
use yunling_domain::contents::NoticeSpec;
use yunling_domain::requests::parameter;

use super::submit::validate::{Callee, ValidatedNotice};
use super::submit::{AcceptedCall, RequestMetadata, SingleCallKind, validate};
use crate::auth::{Granted, SendNotices};
use crate::compliance::caller_id_pools;
use crate::outbound::notices;
use crate::requests::fields::{FieldText, json_fields, optional, parse_dialable_number, required};
use crate::{App, AppError, requests};

/// The request's fields, named as in the public API.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct CaptchaRequest {
    pub appid: FieldText,
    pub code: FieldText,
    pub to: FieldText,
    pub from: FieldText,
    /// `fromPool`, an extension to the published interface: a caller-ID pool, instead of `from`.
    pub from_pool: FieldText,
    pub lang: FieldText,
    pub userdata: FieldText,
    /// `cdrUrl`, an extension to the published interface: where the result callback goes, instead
    /// of the application's URL.
    pub cdr_url: FieldText,
    /// `statusUrl`, an extension to the published interface.
    pub status_url: FieldText,
}

impl CaptchaRequest {
    /// Parses a request body, regardless of its Content-Type. Unknown fields are ignored.
    ///
    /// # Errors
    /// `MALFORMED_JSON` (`-2`), with the position, if it is not a UTF-8 JSON object.
    pub fn from_body(body: &[u8]) -> Result<Self, AppError> {
        let fields = json_fields(body)?;
        let field = |name: &str| FieldText::from_json(fields.get(name));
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

/// Validates a captcha request, checks the outbound policy, and stores the request and its attempt
/// in one transaction.
///
/// # Errors
/// [`AppError`]: `-3` for the appid, `-2` for a missing field, `-4` for an invalid one, `-5` and
/// `-6` as for a notice. A rejected request causes no call and no callback.
pub async fn submit_captcha(
    app: &App,
    principal: &Granted<SendNotices>,
    request: &CaptchaRequest,
    metadata: RequestMetadata,
) -> Result<AcceptedCall, AppError> {
    let times = app.settings().calls.captcha_times;
    let check = |_: &_, _: &_| validate_request(request, times);
    notices::submit::submit_single(
        app,
        SingleCallKind::Captcha,
        principal,
        &request.appid,
        check,
        metadata,
    )
    .await
}

/// Reports missing fields before invalid ones, each in the order of the API specification.
fn validate_request(
    request: &CaptchaRequest,
    times: u8,
) -> Result<ValidatedNotice<Callee>, AppError> {
    let code = required("code", &request.code)?;
    let to = required("to", &request.to)?;
    let code =
        parameter::validate_captcha_code(code.trim()).map_err(requests::fields::parameter_error)?;
    let to = validate::parse_callee(to)?;
    let from = optional("from", &request.from)?
        .map(|text| parse_dialable_number("from", text))
        .transpose()?;
    let lang = optional("lang", &request.lang)?
        .map_or(Ok(Lang::default()), |text| validate::parse_lang("lang", text))?;
    let userdata = optional("userdata", &request.userdata)?
        .map(parameter::validate_userdata)
        .transpose()
        .map_err(requests::fields::parameter_error)?;
    Ok(ValidatedNotice {
        to,
        from,
        from_pool: caller_id_pools::read_name("from", &request.from, &request.from_pool)?,
        spec: NoticeSpec::captcha(code, lang, times),
        userdata: userdata.map(str::to_owned),
        cdr_url: requests::fields::parse_callback_url("cdrUrl", &request.cdr_url)?,
        status_url: requests::fields::parse_callback_url("statusUrl", &request.status_url)?,
    })
}
