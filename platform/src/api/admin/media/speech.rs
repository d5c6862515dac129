//! Text to speech.

use std::collections::BTreeMap;

use poem::web::Data;
use poem_openapi::payload::{Binary, Json};
use poem_openapi::{Enum, Object, OpenApi};
use yunling_app::App;
use yunling_app::auth::WriteMedia;
use yunling_app::media::speech;
use yunling_domain::Lang;

use super::AudioResponse;
use crate::api::admin::Problem;
use crate::api::admin::conventions::body::JsonBody;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::tags::Tags;

/// A text to speak.
#[derive(Debug, Object)]
struct SpeechRequest {
    /// At most 500 characters once the variables are filled in. `{name}` is replaced by that variable.
    #[oai(validator(min_length = 1))]
    text: String,
    /// Default: `zh`.
    #[oai(skip_serializing_if_is_none)]
    lang: Option<SpeechLanguage>,
    /// A value for each `{name}` in the text.
    #[oai(default)]
    variables: BTreeMap<String, String>,
}

/// The language of a text.
#[derive(Debug, Clone, Copy, Enum)]
#[oai(rename_all = "lowercase")]
enum SpeechLanguage {
    /// Chinese.
    Zh,
    /// English.
    En,
}

fn to_lang(lang: Option<SpeechLanguage>) -> Lang {
    match lang {
        None | Some(SpeechLanguage::Zh) => Lang::Zh,
        Some(SpeechLanguage::En) => Lang::En,
    }
}

/// A text as it is spoken.
#[derive(Debug, Object)]
struct SpokenWords {
    /// What the text-to-speech provider receives.
    words: String,
}

pub(crate) struct SpeechApi;

#[OpenApi]
impl SpeechApi {
    /// Synthesise a text
    ///
    /// Returns a WAV file of the text as callees hear it, with the account's pronunciations applied.
    /// To keep it, upload it as an audio file. It counts towards the account's text-to-speech limit.
    /// Fails with `speech_not_set_up` if the operator has not configured a provider. Requires the
    /// `media:write` scope.
    #[oai(
        path = "/api/v1/speech",
        method = "post",
        operation_id = "previewSpeech",
        tag = "Tags::Media"
    )]
    async fn preview_speech(
        &self,
        principal: ScopedPrincipal<WriteMedia>,
        app: Data<&App>,
        body: JsonBody<SpeechRequest>,
    ) -> Result<AudioResponse, Problem> {
        let SpeechRequest { text, lang, variables } = body.0;
        let wav = speech::preview(&app, &principal.0, (text, to_lang(lang)), &variables).await?;
        Ok(AudioResponse::Wav(Binary(wav)))
    }

    /// Preview the words of a text
    ///
    /// Returns the text with its variables and the account's pronunciations applied, and with numbers
    /// and signs written as words. It needs no provider, and does not count towards the
    /// text-to-speech limit. Requires the `media:write` scope.
    #[oai(
        path = "/api/v1/speech/words",
        method = "post",
        operation_id = "previewSpeechWords",
        tag = "Tags::Media"
    )]
    async fn preview_speech_words(
        &self,
        principal: ScopedPrincipal<WriteMedia>,
        app: Data<&App>,
        body: JsonBody<SpeechRequest>,
    ) -> Result<Json<SpokenWords>, Problem> {
        let SpeechRequest { text, lang, variables } = body.0;
        let words = speech::preview_words(&app, &principal.0, (text, to_lang(lang)), &variables)?;
        Ok(Json(SpokenWords { words }))
    }
}
