//! Estimates what a campaign's pending numbers cost if each answers once.

use serde::Deserialize as _;
use yunling_domain::billing::{Direction, Money};
use yunling_domain::campaign::Variables;
use yunling_domain::contents::Content;
use yunling_domain::policy::Rule;
use yunling_domain::{Lang, Micros, Number};
use yunling_store::billing::balances;
use yunling_store::{StoreError, campaigns};

use crate::App;
use crate::config::snapshot::{Account, Billing};
use crate::media::render::{PlaybackItem, render};
use crate::media::speech::{self, SynthesisedTexts};
use crate::outbound::campaigns::query::CampaignView;

/// The talk time assumed for a queue or flow, and for a message that cannot be rendered.
const DEFAULT_DURATION_S: u32 = 60;
/// G.711 has one byte per sample, at 8 kHz.
const BYTES_PER_MS: usize = 8;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Estimate {
    pub amount: Money,
    /// The count of numbers in `amount`.
    pub numbers: u32,
    /// The count of numbers without a rate.
    pub unrated: u32,
    /// The assumed talk time of each call.
    pub duration_s: u32,
    /// The rule that would pause the campaign before its end.
    pub limited_by: Option<Rule>,
}

pub(super) struct Estimator<'a> {
    billing: &'a Billing,
    estimate: Estimate,
    /// The most that a call reserves beyond its charge. Even the last call needs that much spare.
    margin: Money,
}

impl<'a> Estimator<'a> {
    /// Returns `None` if the account is not billed.
    pub(super) async fn new(
        app: &App,
        account: &'a Account,
        view: &CampaignView,
    ) -> Result<Option<Self>, StoreError> {
        let Some(billing) = &account.billing else { return Ok(None) };
        let id = &view.progress.campaign.id;
        let row = campaigns::first_variables(app.store().reader(), &account.id, id).await?;
        let variables = row.and_then(|row| Variables::deserialize(row).ok()).unwrap_or_default();
        let duration_s =
            message_duration_s(app, account, view, &variables).await.unwrap_or(DEFAULT_DURATION_S);
        let estimate = Estimate { duration_s, ..Estimate::default() };
        Ok(Some(Self { billing, estimate, margin: Money::ZERO }))
    }

    /// Counts a number that would be called at `at`.
    pub(super) fn add(&mut self, to: &Number, at: Micros) {
        let Some(rate) = self.billing.tariff.find(Direction::Outbound, to, at) else {
            self.estimate.unrated += 1;
            return;
        };
        let charge = rate.amount(self.estimate.duration_s);
        self.estimate.numbers += 1;
        self.estimate.amount += charge;
        self.margin = self.margin.max(rate.opening_amount() - charge);
    }

    pub(super) async fn finish(self, app: &App, at: Micros) -> Result<Estimate, StoreError> {
        let balance = balances::get(app.store().reader(), &self.billing.payer).await?;
        let checked = balance.check(self.estimate.amount + self.margin, &self.billing.limits, at);
        Ok(Estimate { limited_by: checked.err().map(|shortfall| shortfall.rule), ..self.estimate })
    }
}

/// Returns the talk time of a callee who hears every play and presses no key.
async fn message_duration_s(
    app: &App,
    account: &Account,
    view: &CampaignView,
    variables: &Variables,
) -> Option<u32> {
    let (campaign, settings) = (&view.progress.campaign, app.settings());
    if campaign.rules.queue.is_some() || campaign.rules.flow.is_some() {
        return None;
    }
    let mut spec = view.contents.fill(variables).ok()?;
    let mut play_ms = 0;
    // Texts are judged by their length, because a dry run must not use the speech provider.
    spec.contents.retain(|(content, lang)| {
        let Content::Text { text, .. } = content else { return true };
        let character_ms = if *lang == Lang::En { 70 } else { 250 };
        play_ms += speech::to_script(app, account, text, *lang).chars().count() * character_ms;
        false
    });
    let application = account.applications.get(&campaign.application)?;
    let rendered = render(app, application, &spec, &SynthesisedTexts::default()).await.ok()?;
    for item in &rendered.contents {
        play_ms += match item {
            PlaybackItem::Audio(audio) => audio.alaw.len() / BYTES_PER_MS,
            PlaybackItem::Silence { ms } => *ms as usize,
            PlaybackItem::Mark(_) => 0,
        };
    }
    let times = u32::from(spec.times);
    let pauses_ms = if rendered.accepts_dtmf {
        settings.calls.key_window_ms * times
    } else {
        settings.speech.replay_gap_ms * times.saturating_sub(1)
    };
    let plays_ms = u32::try_from(play_ms).ok()? * times + pauses_ms;
    let talk_ms = settings.speech.lead_in_ms + plays_ms + settings.speech.lead_out_ms;
    Some(talk_ms.min(settings.calls.max_duration_ms).div_ceil(1_000))
}
