//! Request bodies of the voice API. The types here are the exact OpenAPI schemas; use cases get the
//! raw bytes and parse them as leniently as docs/spec/RESOLUTIONS.md requires.

use std::collections::BTreeMap;
use std::marker::PhantomData;

use poem::{Body, Request, RequestBody, Result};
use poem_openapi::registry::{MetaMediaType, MetaRequest, Registry};
use poem_openapi::types::Type;
use poem_openapi::{ApiExtractor, ApiExtractorType, Enum, ExtractParamOptions, Object};
use yunling_app::AppError;

use crate::api::body;
use crate::api::scalar::{KeyRule, Text, Times};

/// The size limit of a batch body. 100,000 numbers, each with a comma and a space, take 1.3 MB.
pub(super) const MAX_BATCH_BYTES: usize = 4 * 1024 * 1024;

/// A raw request body, documented as `T`. It is treated as UTF-8 JSON regardless of Content-Type.
pub(super) struct VoiceBody<T, const LIMIT: usize = { body::MAX_REQUEST_BYTES }>(
    Body,
    PhantomData<fn() -> T>,
);

impl<T, const LIMIT: usize> VoiceBody<T, LIMIT> {
    /// Reads the whole body.
    ///
    /// # Errors
    /// `-2` if it is too large or truncated.
    pub(super) async fn read(self) -> Result<Vec<u8>, AppError> {
        body::read_json(self.0, LIMIT).await
    }
}

impl<'a, T: Type, const LIMIT: usize> ApiExtractor<'a> for VoiceBody<T, LIMIT> {
    const TYPES: &'static [ApiExtractorType] = &[ApiExtractorType::RequestObject];
    type ParamType = ();
    type ParamRawType = ();

    fn register(registry: &mut Registry) {
        T::register(registry);
    }

    fn request_meta() -> Option<MetaRequest> {
        let description = if LIMIT == MAX_BATCH_BYTES {
            "UTF-8 JSON, regardless of Content-Type. At most 4 MiB. `\"\"` and `null` are treated as omitted."
        } else {
            "UTF-8 JSON, regardless of Content-Type. At most 64 KiB. `\"\"` and `null` are treated as omitted."
        };
        let content =
            vec![MetaMediaType { content_type: "application/json", schema: T::schema_ref() }];
        Some(MetaRequest { description: Some(description), content, required: true })
    }

    async fn from_request(
        _: &'a Request,
        body: &mut RequestBody,
        _: ExtractParamOptions<()>,
    ) -> Result<Self> {
        Ok(Self(body.take()?, PhantomData))
    }
}

/// A voice notification to one number. Scalar values can be strings or numbers. Unknown fields are
/// ignored.
#[derive(Object)]
#[oai(skip_serializing_if_is_none)]
pub(super) struct NoticeRequest {
    /// The application ID.
    appid: Text,
    /// The number to call: a mobile, or a landline with area code. A +86, 0086 or 86 prefix, spaces,
    /// hyphens and parentheses are accepted.
    to: Text,
    /// Addition: an extension, sent as DTMF one second after the answer and before the contents. 1 to 32
    /// of `0`-`9`, `*` and `#`; each comma adds a pause of one second.
    extension: Option<Text>,
    /// The caller ID. Default: the application's first allowed caller ID.
    from: Option<Text>,
    /// Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
    #[oai(rename = "fromPool")]
    from_pool: Option<Text>,
    /// The items to play, in order.
    #[oai(validator(min_items = 1, max_items = 50))]
    contents: Vec<NoticeContent>,
    /// Addition: a value for each `{name}` in the contents.
    variables: Option<BTreeMap<String, Text>>,
    /// Your own data, returned in the result callback. At most 4 KiB of UTF-8.
    userdata: Option<Text>,
    /// The play count, excluding replays that the listener requests.
    times: Option<Times>,
    /// The confirmation key. Takes precedence over `repeatkey`.
    finishkey: Option<KeyRule>,
    /// The replay key. The message plays at most 10 times in total.
    repeatkey: Option<KeyRule>,
    /// An audio file from the application's media library, played after `finishkey`.
    finishvoice: Option<Text>,
    /// Addition: the default language of the contents.
    lang: Option<Lang>,
    /// Addition: the result callback URL. Overrides the application's.
    #[oai(rename = "cdrUrl")]
    cdr_url: Option<Text>,
    /// Addition: the status callback URL. Overrides the application's.
    #[oai(rename = "statusUrl")]
    status_url: Option<Text>,
}

/// A voice notification to many numbers. Scalar values can be strings or numbers. Unknown fields are
/// ignored.
#[derive(Object)]
#[oai(skip_serializing_if_is_none)]
pub(super) struct BatchNoticeRequest {
    /// The application ID.
    appid: Text,
    /// Up to 100,000 numbers, separated by commas (ASCII or full-width), `、`, semicolons or line
    /// breaks. Each has the format of a single notification's `to`. Surrounding spaces and duplicates
    /// are ignored. An invalid entry gets its own result callback.
    to: Text,
    /// The caller ID. Default: the application's first allowed caller ID.
    from: Option<Text>,
    /// Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
    #[oai(rename = "fromPool")]
    from_pool: Option<Text>,
    /// The items to play, in order.
    #[oai(validator(min_items = 1, max_items = 50))]
    contents: Vec<NoticeContent>,
    /// Addition: a value for each `{name}` in the contents.
    variables: Option<BTreeMap<String, Text>>,
    /// Your own data, returned in every result callback. At most 4 KiB of UTF-8.
    userdata: Option<Text>,
    /// The play count, excluding replays that the listener requests.
    times: Option<Times>,
    /// The confirmation key. Takes precedence over `repeatkey`.
    finishkey: Option<KeyRule>,
    /// The replay key. The message plays at most 10 times in total.
    repeatkey: Option<KeyRule>,
    /// An audio file from the application's media library, played after `finishkey`.
    finishvoice: Option<Text>,
    /// Addition: the default language of the contents.
    lang: Option<Lang>,
    /// Addition: the result callback URL. Overrides the application's.
    #[oai(rename = "cdrUrl")]
    cdr_url: Option<Text>,
    /// Addition: the status callback URL. Overrides the application's.
    #[oai(rename = "statusUrl")]
    status_url: Option<Text>,
}

/// A voice verification code. Scalar values can be strings or numbers. Unknown fields are ignored.
#[derive(Object)]
#[oai(skip_serializing_if_is_none)]
pub(super) struct CaptchaRequest {
    /// The application ID.
    appid: Text,
    /// The code to spell: 4 to 8 digits or letters, in either case.
    code: Text,
    /// The number to call: a mobile number, or a landline with its area code.
    to: Text,
    /// The caller ID. Default: the application's first allowed caller ID.
    from: Option<Text>,
    /// Addition: the name of a caller-ID pool that chooses the number for each call, instead of `from`.
    #[oai(rename = "fromPool")]
    from_pool: Option<Text>,
    /// The language in which the code is spelled.
    lang: Option<Lang>,
    /// Your own data, returned in the result callback. At most 4 KiB of UTF-8.
    userdata: Option<Text>,
    /// Addition: the result callback URL. Overrides the application's.
    #[oai(rename = "cdrUrl")]
    cdr_url: Option<Text>,
    /// Addition: the status callback URL. Overrides the application's.
    #[oai(rename = "statusUrl")]
    status_url: Option<Text>,
}

/// One item of a message.
#[derive(Object)]
pub(super) struct NoticeContent {
    /// The type of `content`.
    #[oai(rename = "type")]
    kind: ContentType,
    /// `voice`: an audio file in the application's media library. `time`: `YYYY-MM-DD`,
    /// `YYYY-MM-DD HH:mm:ss` or `HH:mm`. `money`: an amount in yuan with at most 2 decimals. `number`:
    /// a cardinal number. `digits`: digits and letters, read one by one. Additions: `text`: free text of
    /// at most 500 characters, if the operator has configured text to speech. `template`: the name of a
    /// message template.
    content: Text,
    /// Addition: the language of this item.
    #[oai(skip_serializing_if_is_none)]
    lang: Option<Lang>,
}

/// How a content is spoken.
#[derive(Enum)]
#[oai(rename_all = "lowercase")]
pub(super) enum ContentType {
    /// A recording.
    Voice,
    /// A date, a time of day, or both.
    Time,
    /// An amount of money.
    Money,
    /// A number.
    Number,
    /// Digits and letters, one by one.
    Digits,
    /// Addition: free text.
    Text,
    /// Addition: a message template.
    Template,
}

/// A language of the prompt packs.
#[derive(Enum)]
#[oai(rename_all = "lowercase")]
pub(super) enum Lang {
    /// Chinese, the default.
    Zh,
    /// English.
    En,
}
