//! An account's effective limits and defaults, and the prompt packs that speak numbers and dates.

use poem::web::Data;
use poem_openapi::payload::Json;
use poem_openapi::types::Any;
use poem_openapi::{Enum, Object, OpenApi};
use serde_json::Value;
use yunling_app::auth::ReadSettings;
use yunling_app::compliance::policy::{PolicyRule, SetBy};
use yunling_app::{App, compliance};
use yunling_domain::Lang;

use crate::api::admin::Problem;
use crate::api::admin::conventions::principal::ScopedPrincipal;
use crate::api::language::localized;
use crate::api::tags::Tags;

/// The effective limits and defaults.
#[derive(Debug, Object)]
struct Policy {
    rules: Vec<Rule>,
}

/// A limit or default.
#[derive(Debug, Object)]
#[oai(rename = "PolicyRule", rename_all = "camelCase", skip_serializing_if_is_none)]
struct Rule {
    /// The setting's name, including its unit, such as `max_calls` or `ring_ms`.
    name: String,
    /// A number or string. Absent if there is no limit.
    value: Option<Any<Value>>,
    set_by: PolicySource,
}

/// The source of a limit or default.
#[derive(Debug, Clone, Copy, Enum)]
#[oai(rename_all = "snake_case")]
enum PolicySource {
    /// The account's document.
    Account,
    /// The platform's settings.
    Node,
    /// No source: there is no such limit.
    #[oai(rename = "nobody")]
    Unset,
}

/// The active prompt packs.
#[derive(Debug, Object)]
#[oai(rename_all = "camelCase")]
struct PromptPacks {
    prompt_packs: Vec<PromptPack>,
    /// Whether the operator has configured text to speech.
    text_to_speech: bool,
}

/// One language's audio clips for speaking numbers, amounts, dates and times.
#[derive(Debug, Object)]
struct PromptPack {
    /// `zh` or `en`.
    lang: String,
    /// The pack's name and version.
    source: String,
    /// The speaker. May be empty.
    voice: String,
    /// The licence. May be empty.
    licence: String,
    /// The pack's complete sentences.
    phrases: Vec<String>,
    /// Warnings for the pack's author.
    warnings: Vec<String>,
}

impl From<PolicyRule> for Rule {
    fn from(rule: PolicyRule) -> Self {
        Self {
            name: rule.name.to_owned(),
            value: rule.value.map(Any),
            set_by: match rule.set_by {
                SetBy::Account => PolicySource::Account,
                SetBy::Node => PolicySource::Node,
                SetBy::Unset => PolicySource::Unset,
            },
        }
    }
}

pub(crate) struct PolicyApi;

#[OpenApi]
impl PolicyApi {
    /// Get effective limits
    ///
    /// Returns the account's current limits and defaults, each with its source. Requires the
    /// `settings:read` scope.
    #[oai(
        path = "/api/v1/policy",
        method = "get",
        operation_id = "getPolicy",
        tag = "Tags::Accounts"
    )]
    async fn get_policy(
        &self,
        principal: ScopedPrincipal<ReadSettings>,
        app: Data<&App>,
    ) -> Result<Json<Policy>, Problem> {
        let rules = compliance::get_policy(&app, &principal.0)?;
        Ok(Json(Policy { rules: rules.into_iter().map(Rule::from).collect() }))
    }

    /// List prompt packs
    ///
    /// Returns the voices used to speak numbers, amounts, dates and times. Requires the `settings:read`
    /// scope.
    #[oai(
        path = "/api/v1/prompt-packs",
        method = "get",
        operation_id = "listPromptPacks",
        tag = "Tags::Media"
    )]
    async fn list_prompt_packs(
        &self,
        _principal: ScopedPrincipal<ReadSettings>,
        app: Data<&App>,
    ) -> Result<Json<PromptPacks>, Problem> {
        let packs = [Lang::Zh, Lang::En].map(|lang| app.packs().get(lang));
        let views = packs.map(|pack| {
            let [voice, licence, ..] = pack.credits().map(str::to_owned);
            PromptPack {
                lang: pack.lang().to_string(),
                source: pack.title(),
                voice,
                licence,
                phrases: pack.phrases().map(str::to_owned).collect(),
                warnings: pack.warnings().iter().map(localized).collect(),
            }
        });
        Ok(Json(PromptPacks {
            prompt_packs: views.into(),
            text_to_speech: app.settings().speech.has_provider(),
        }))
    }
}
