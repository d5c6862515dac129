//! What is known of a conversation besides its events: its legs' records, its recordings, and how it
//! was told to the customer.

use super::entry::Entry;
use super::leg::Leg;
use crate::App;
use crate::auth::{Granted, ReadCalls, Scope};
use yunling_domain::ConversationId;
use yunling_store::StoreError;
use yunling_store::calls::{self, Cdr};
use yunling_store::deliveries::platform_side::DeliveryAttempt;
use yunling_store::deliveries::{self, Delivery, DeliveryState};
use yunling_store::recordings::{self, Recording};

/// See the module's head. Only what this reader may see.
pub(super) struct Aftermath {
    /// Of a conversation that is over, by their places.
    pub(super) records: Vec<Cdr>,
    pub(super) recordings: Vec<Recording>,
    /// In the order in which they were caused, each with every try.
    pub(super) deliveries: Vec<(Delivery, Vec<DeliveryAttempt>)>,
}

impl Aftermath {
    pub(super) async fn read(
        app: &App,
        caller: &Granted<ReadCalls>,
        conversation: &ConversationId,
    ) -> Result<Self, StoreError> {
        let (reader, account) = (app.store().reader(), caller.account());
        let mut records = calls::of_conversation(reader, account, conversation).await?;
        records.sort_by_key(|record| record.leg);
        let one = std::slice::from_ref(conversation);
        let mut recordings = recordings::of_conversations(reader, account, one).await?;
        let deliveries = match caller.scopes().include(Scope::ReadDeliveries) {
            true => {
                // That a recording can be had is told by a callback of its own.
                let told: Vec<String> = recordings
                    .iter()
                    .map(|one| format!("msg_{}", one.begun.id))
                    .flat_map(|id| [crate::recordings::voicemail_callback::callback_id(&id), id])
                    .collect();
                deliveries::of_conversation(reader, account, conversation, &told).await?
            }
            false => Vec::new(),
        };
        if !caller.scopes().include(Scope::ReadRecordings) {
            recordings.clear();
        }
        Ok(Self { records, recordings, deliveries })
    }

    /// Whether every callback was tried, and the first try told what comes of it.
    pub(super) fn is_told(&self) -> bool {
        self.deliveries
            .iter()
            .all(|(one, tries)| one.state != DeliveryState::Pending || !tries.is_empty())
    }

    /// As lines of the timeline.
    pub(super) fn entries(&self) -> Vec<Entry> {
        let measured = self.records.iter().map(Leg::of_record);
        let measured = measured.filter_map(|leg| Entry::of_quality(&leg));
        let told = self.deliveries.iter().zip(0..).flat_map(|((delivery, tries), place)| {
            tries.iter().zip(0..).map(move |(one, n)| Entry::of_try(place, delivery, n, one))
        });
        measured.chain(told).collect()
    }
}
