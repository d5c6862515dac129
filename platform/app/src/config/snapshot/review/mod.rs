//! What an account under content review may play. It is part of the snapshot, so a check reads
//! nothing from the database.

mod items;
mod refusal;

use std::collections::HashSet;
use std::sync::{Arc, LazyLock};

pub use items::{Item, ItemContent, ItemKind};
pub use refusal::Refusal;
use yunling_domain::contents::review::{ReviewStatus, TextPattern};
use yunling_domain::speech::Pronunciations;
use yunling_domain::{AccountId, Lang};
use yunling_store::StoreError;
use yunling_store::config::content_decisions::{self, Decision, Decisions};

use super::{Account, ConfigSnapshot, MediaRef};
use crate::App;

/// An account's content and the decisions on it.
#[derive(Debug, Default)]
pub struct ContentReview {
    items: Vec<Item>,
    decisions: Decisions,
    /// Only texts that the account still has, so that the operator can see and revoke each.
    approved_texts: Vec<(Lang, TextPattern)>,
}

impl ContentReview {
    pub(crate) fn new(account: &Account, decisions: Decisions) -> Self {
        let review = Self { items: items::list(account), decisions, approved_texts: Vec::new() };
        let mut approved_texts = Vec::new();
        let mut seen = HashSet::new();
        for item in review.approved() {
            if let ItemContent::Text { text, lang } = &item.content
                && seen.insert(item.hash.clone())
            {
                approved_texts.push((*lang, TextPattern::new(text)));
            }
        }
        Self { approved_texts, ..review }
    }

    pub(crate) fn items(&self) -> &[Item] {
        &self.items
    }

    pub(crate) fn decision(&self, hash: &str) -> Option<&Decision> {
        self.decisions.get(hash)
    }

    pub(crate) fn status(&self, hash: &str) -> ReviewStatus {
        self.decision(hash).map_or(ReviewStatus::Pending, |decision| decision.status)
    }

    fn approved(&self) -> impl Iterator<Item = &Item> {
        self.items.iter().filter(|item| self.status(&item.hash) == ReviewStatus::Approved)
    }

    fn check(&self, kind: ItemKind, name: &str, hash: &str) -> Result<(), Refusal> {
        match self.status(hash) {
            ReviewStatus::Approved => Ok(()),
            ReviewStatus::Pending => Err(Refusal::Pending(refusal::describe(kind, name))),
            ReviewStatus::Rejected => {
                let reason = self.decision(hash).and_then(|decision| decision.reason.clone());
                Err(Refusal::Rejected(refusal::describe(kind, name), reason.unwrap_or_default()))
            }
        }
    }

    pub(crate) fn check_audio(&self, name: &str, file: &MediaRef) -> Result<(), Refusal> {
        self.check(ItemKind::Audio, name, &items::audio_hash(file))
    }

    /// Refuses a text that is one of the account's items, word for word, and is not approved.
    pub(crate) fn check_listed_text(&self, text: &str, lang: Lang) -> Result<(), Refusal> {
        let hash = items::text_hash(text, lang);
        let item = self.items.iter().rfind(|item| item.hash == hash);
        item.map_or(Ok(()), |item| self.check(item.kind, &item.name, &hash))
    }

    /// Returns a number for each approved text that covers a filled-in one.
    pub(crate) fn texts_covering(&self, text: &str, lang: Lang) -> impl Iterator<Item = usize> {
        let texts = self.approved_texts.iter().enumerate();
        texts.filter_map(move |(at, (own, pattern))| {
            (*own == lang && pattern.matches(text)).then_some(at)
        })
    }

    fn approved_pronunciations(&self) -> Pronunciations {
        let mut approved = Pronunciations::default();
        for item in self.approved() {
            if let ItemContent::Pronunciation { say_as } = &item.content {
                approved.add(&item.name, say_as);
            }
        }
        approved
    }
}

impl ConfigSnapshot {
    /// Returns `None` unless the account is under content review.
    pub fn review_of(&self, account: &AccountId) -> Option<&Arc<ContentReview>> {
        static NOTHING_APPROVED: LazyLock<Arc<ContentReview>> = LazyLock::new(Arc::default);
        // Deleting a sub-account must not free its live calls from review.
        let may_have_had_review = !self.reviews.is_empty() && self.account(account).is_none();
        self.reviews.get(account).or(may_have_had_review.then(|| &*NOTHING_APPROVED))
    }
}

/// Adds the decisions to a snapshot that is not shared yet, and removes unapproved pronunciations.
pub(super) async fn add(app: &App, config: &mut ConfigSnapshot) -> Result<(), StoreError> {
    if !config.accounts().any(|account| account.content_review) {
        return Ok(());
    }
    let mut decisions = content_decisions::cross_tenant::load_all(app.store().reader()).await?;
    for (id, account) in config.accounts.iter_mut().filter(|(_, account)| account.content_review) {
        let review = ContentReview::new(account, decisions.remove(id).unwrap_or_default());
        let account = Arc::get_mut(account).expect("a new snapshot's accounts have one owner");
        account.pronunciations = review.approved_pronunciations();
        config.reviews.insert(id.clone(), Arc::new(review));
    }
    Ok(())
}
