//! A conversation's post-call data: CDRs, recordings and callback deliveries.

use yunling_domain::ConversationId;
use yunling_store::StoreError;
use yunling_store::cdrs::calls;
use yunling_store::cdrs::calls::Cdr;
use yunling_store::conversations::recordings;
use yunling_store::conversations::recordings::Recording;
use yunling_store::deliveries::cross_tenant::DeliveryAttempt;
use yunling_store::deliveries::{self, Delivery, DeliveryState};

use super::entry::Entry;
use super::leg::Leg;
use crate::App;
use crate::auth::{Granted, ReadCalls, Scope};

/// The post-call data that the client may see.
pub(super) struct PostCall {
    /// In leg order; empty until the conversation has ended.
    pub(super) records: Vec<Cdr>,
    pub(super) recordings: Vec<Recording>,
    /// In creation order, each with all of its attempts.
    pub(super) deliveries: Vec<(Delivery, Vec<DeliveryAttempt>)>,
}

impl PostCall {
    pub(super) async fn read(
        app: &App,
        principal: &Granted<ReadCalls>,
        conversation: &ConversationId,
    ) -> Result<Self, StoreError> {
        let (reader, account) = (app.store().reader(), principal.account());
        let mut records = calls::for_conversation(reader, account, conversation).await?;
        records.sort_by_key(|record| record.leg);
        let conversations = std::slice::from_ref(conversation);
        let mut recordings = recordings::for_conversations(reader, account, conversations).await?;
        let deliveries = match principal.scopes().includes(Scope::ReadDeliveries) {
            true => {
                // A finished recording has its own callback.
                let recording_callback_ids: Vec<String> = recordings
                    .iter()
                    .map(|recording| format!("msg_{}", recording.initial.id))
                    .flat_map(|id| [crate::recordings::voicemail_callback::callback_id(&id), id])
                    .collect();
                deliveries::for_conversation(reader, account, conversation, &recording_callback_ids)
                    .await?
            }
            false => Vec::new(),
        };
        if !principal.scopes().includes(Scope::ReadRecordings) {
            recordings.clear();
        }
        Ok(Self { records, recordings, deliveries })
    }

    /// Whether every callback has been attempted or is no longer pending.
    pub(super) fn all_callbacks_attempted(&self) -> bool {
        self.deliveries.iter().all(|(delivery, attempts)| {
            delivery.state != DeliveryState::Pending || !attempts.is_empty()
        })
    }

    /// Returns the media quality and callback attempts as timeline entries.
    pub(super) fn entries(&self) -> Vec<Entry> {
        let quality_entries = self.records.iter().map(Leg::from_cdr);
        let quality_entries = quality_entries.filter_map(|leg| Entry::from_quality(&leg));
        let callbacks =
            self.deliveries.iter().zip(0..).flat_map(|((delivery, attempts), index)| {
                attempts.iter().zip(0..).map(move |(attempt, n)| {
                    Entry::from_delivery_attempt(index, delivery, n, attempt)
                })
            });
        quality_entries.chain(callbacks).collect()
    }
}
