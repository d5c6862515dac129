//! Checks content against the current decisions. Rendering enforces them; requests use the same
//! checks to fail early.

use std::collections::HashMap;
use std::sync::Arc;

use yunling_domain::campaign::{CampaignContents, ContentTemplate, RowRules, Variables};
use yunling_domain::centre::Flow;
use yunling_domain::contents::review::{is_short_value, variable_names};
use yunling_domain::contents::{Content, NoticeSpec};
use yunling_domain::stream::StreamSpec;
use yunling_domain::{AccountId, Lang};

use super::Refusal;
use crate::config::snapshot::review::ContentReview;
use crate::config::snapshot::{Application, ConfigSnapshot};
use crate::{App, AppError};

/// The text that each approved template has produced in one message. Without this limit, a chain
/// of short values could carry a sentence.
pub(crate) type UsedTemplates = HashMap<usize, String>;

/// Decides what an application may play. Everything passes unless its account is under review.
pub struct ContentGate<'a> {
    config: Arc<ConfigSnapshot>,
    application: &'a Application,
}

impl<'a> ContentGate<'a> {
    /// `application` may be from an older snapshot, as a live call's is.
    pub fn new(app: &App, application: &'a Application) -> Self {
        Self { config: app.config(), application }
    }

    fn review(&self) -> Option<&Arc<ContentReview>> {
        self.config.review_of(&self.application.account)
    }

    pub fn is_on(&self) -> bool {
        self.review().is_some()
    }

    /// Checks an audio file. A missing one passes, because it cannot be played.
    pub fn check_file(&self, name: &str) -> Result<(), Refusal> {
        let Some(review) = self.review() else { return Ok(()) };
        self.application.media.get(name).map_or(Ok(()), |file| review.check_audio(name, file))
    }

    /// Checks one filled-in item of a message.
    pub(crate) fn check_item(
        &self,
        (content, lang): &(Content, Lang),
        used: &mut UsedTemplates,
    ) -> Result<(), Refusal> {
        let Some(review) = self.review() else { return Ok(()) };
        match content {
            Content::Voice { name } => self.check_file(name),
            Content::Text { text, .. } => check_text(review, text, *lang, used),
            // Letters can spell out anything.
            Content::Digits(code) if !is_short_value(code) => {
                Err(Refusal::Value(content.kind().to_owned()))
            }
            Content::Digits(_)
            | Content::Time(_)
            | Content::Money(_)
            | Content::Number(_)
            | Content::Phrase(_) => Ok(()),
        }
    }

    /// Checks a filled-in message. The error has the index of the first item that is refused.
    fn check_items(&self, contents: &[(Content, Lang)]) -> Result<(), (usize, Refusal)> {
        let mut used = UsedTemplates::new();
        let mut items = contents.iter().enumerate();
        items.try_for_each(|(at, item)| self.check_item(item, &mut used).map_err(|why| (at, why)))
    }

    /// Checks a notice, and names the field that is refused.
    pub(crate) fn check_notice(&self, spec: &NoticeSpec) -> Result<(), AppError> {
        self.check_items(&spec.contents).map_err(|(index, refusal)| item_error(index, refusal))?;
        self.check_field("finishvoice", spec.finish_voice.as_deref())
    }

    /// Checks a request field that may name an audio file.
    pub(crate) fn check_field(&self, field: &str, file: Option<&str>) -> Result<(), AppError> {
        file.map_or(Ok(()), |name| self.check_file(name)).map_err(|why| why.for_field(field))
    }

    /// Checks a notice's item before it is filled in, to name the template or variable at fault.
    pub(crate) fn check_source(
        &self,
        index: usize,
        item: &ContentTemplate,
        variables: &Variables,
    ) -> Result<(), AppError> {
        let Some(review) = self.review().filter(|_| item.kind == "text") else { return Ok(()) };
        review.check_listed_text(&item.content, item.lang).map_err(|why| item_error(index, why))?;
        check_values([item], variables).map_err(|refusal| refusal.for_field("variables"))
    }

    /// Checks as much of an item as does not depend on its variables.
    fn check_template(
        &self,
        index: usize,
        item: &ContentTemplate,
        used: &mut UsedTemplates,
    ) -> Result<(), Refusal> {
        let Some(review) = self.review() else { return Ok(()) };
        let mut samples = Variables::new();
        if item.kind == "text" {
            review.check_listed_text(&item.content, item.lang)?;
            // Different variables must give different texts, as they will in calls.
            let sample =
                |name: &str| (name.bytes().map(u32::from).sum::<u32>() % 1_000).to_string();
            let names = variable_names(&item.content).into_iter();
            samples.extend(names.map(|name| (name.to_owned(), sample(name))));
        }
        item.fill(index, &samples).map_or(Ok(()), |filled| self.check_item(&filled, used))
    }

    /// Checks what all calls of a campaign have in common, and names the field that is refused.
    pub(crate) fn check_campaign(
        &self,
        message: &CampaignContents,
        flow: Option<&str>,
    ) -> Result<(), AppError> {
        let mut used = UsedTemplates::new();
        for (index, item) in message.contents.iter().enumerate() {
            self.check_template(index, item, &mut used).map_err(|why| item_error(index, why))?;
        }
        self.check_field("finishvoice", message.finish_voice.as_deref())?;
        flow.map_or(Ok(()), |name| self.check_flow(name, &Variables::new()))
    }

    /// Whether a campaign's message may be played with one row's values.
    ///
    /// # Errors
    /// `CONTENT_NOT_APPROVED` if the row can wait for an approval.
    pub fn allows_row(
        &self,
        message: &CampaignContents,
        filled: &[(Content, Lang)],
    ) -> Result<bool, AppError> {
        self.check_campaign(message, None)?;
        match self.check_items(filled) {
            Err((_, why @ (Refusal::Pending(_) | Refusal::Rejected(..)))) => Err(why.into()),
            checked => Ok(checked.is_ok()),
        }
    }

    /// Checks the flow that an outbound call starts in, and the values that it will speak.
    pub fn check_flow(&self, name: &str, variables: &Variables) -> Result<(), AppError> {
        let Some(flow) = self.flow(name) else { return Ok(()) };
        if flow.has_two_way_stream() {
            return Err(Refusal::TwoWayStream.for_field("flow"));
        }
        let account = &self.application.account;
        let library = flow.application.as_ref().and_then(|id| self.config.application(account, id));
        let application = library.map_or(self.application, |library| &**library);
        let gate = ContentGate { config: Arc::clone(&self.config), application };
        for item in flow.prompt_items() {
            gate.check_template(0, item, &mut UsedTemplates::new())
                .map_err(|refusal| refusal.for_field("flow"))?;
            check_values([item], variables).map_err(|refusal| refusal.for_field("variables"))?;
            if let Ok(filled) = item.fill(0, variables) {
                gate.check_items(&[filled]).map_err(|(_, why)| why.for_field("variables"))?;
            }
        }
        Ok(())
    }

    fn flow(&self, name: &str) -> Option<&Arc<Flow>> {
        self.review()?;
        self.config.account(&self.application.account)?.routing.flows.get(name)
    }
}

impl RowRules for ContentGate<'_> {
    fn has_media(&self, name: &str) -> bool {
        self.application.media.contains_key(name)
    }

    fn check(
        &self,
        message: &CampaignContents,
        variables: &Variables,
        filled: &NoticeSpec,
    ) -> Result<(), String> {
        if !self.is_on() {
            return Ok(());
        }
        check_values(&message.contents, variables).map_err(|refusal| refusal.to_string())?;
        self.check_items(&filled.contents).map_err(|(_, refusal)| refusal.to_string())
    }
}

fn item_error(index: usize, refusal: Refusal) -> AppError {
    refusal.for_field(format!("contents[{index}].content"))
}

fn check_text(
    review: &ContentReview,
    text: &str,
    lang: Lang,
    used: &mut UsedTemplates,
) -> Result<(), Refusal> {
    review.check_listed_text(text, lang)?;
    let mut refusal = Refusal::UnknownText;
    for template in review.texts_covering(text, lang) {
        if used.entry(template).or_insert_with(|| text.to_owned()) == text {
            return Ok(());
        }
        refusal = Refusal::RepeatedTemplate;
    }
    Err(refusal)
}

/// Checks the values that texts speak. Other variables are never heard as words.
fn check_values<'a>(
    items: impl IntoIterator<Item = &'a ContentTemplate>,
    variables: &Variables,
) -> Result<(), Refusal> {
    let texts = items.into_iter().filter(|item| item.kind == "text");
    let mut names = texts.flat_map(|item| variable_names(&item.content));
    let long = names.find(|name| variables.get(*name).is_some_and(|value| !is_short_value(value)));
    long.map_or(Ok(()), |name| Err(Refusal::Value(name.to_owned())))
}

/// Refuses a two-way stream under review, because its audio cannot be heard in advance.
pub fn check_stream(app: &App, account: &AccountId, spec: &StreamSpec) -> Result<(), Refusal> {
    let is_allowed = spec.listen_only || app.config().review_of(account).is_none();
    if is_allowed { Ok(()) } else { Err(Refusal::TwoWayStream) }
}
