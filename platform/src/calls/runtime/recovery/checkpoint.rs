//! Stores a multi-leg conversation's checkpoint shortly after each change.

use std::time::Instant;

use serde::{Deserialize, Serialize};
use tokio::task::JoinHandle;
use yunling_domain::conversation::{Checkpoint, Party};
use yunling_domain::event::ConversationEvent;
use yunling_domain::{CallId, Number};
use yunling_store::attempts::CheckpointWrite;
use yunling_store::{Urgency, WritePriority};

use crate::calls::runtime::leg_writer::retry_transient;
use crate::calls::runtime::task::{Alarm, Task};

/// Changes come in bursts, such as an answer, a queue entry and an offer, which share one write.
const DELAY_MS: u32 = 200;

/// The stored form. Another release may read it, so new fields need defaults.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedConversation {
    pub(super) machine: Checkpoint,
    /// Indexed by party. Rows may be stored in another order, or not at all.
    pub(super) calls: Vec<CallId>,
    pub(super) events: Vec<ConversationEvent>,
    pub(super) centre: Option<SavedCentreCall>,
    pub(super) is_vip: bool,
    pub(super) max_forwards: u8,
}

#[derive(Serialize, Deserialize)]
pub(super) struct SavedCentreCall {
    pub(super) customer: String,
    pub(super) user_data: Option<String>,
    pub(super) is_masked: bool,
    pub(super) caller_id: Option<String>,
    pub(super) caller_id_pool: Option<String>,
    pub(super) new_customer_leg: Option<Party>,
}

#[derive(Default)]
pub(in crate::calls::runtime) struct CheckpointState {
    is_scheduled: bool,
    /// At most one write is pending, which keeps them in order and bounds them during an outage.
    write: Option<JoinHandle<()>>,
}

impl Task<'_> {
    pub(in crate::calls::runtime) fn schedule_checkpoint(&mut self) {
        if self.row.queued.is_multi_leg()
            && !std::mem::replace(&mut self.checkpoint.is_scheduled, true)
        {
            self.timers.arm(Alarm::Checkpoint, Instant::now(), DELAY_MS);
        }
    }

    pub(in crate::calls::runtime) fn store_checkpoint(&mut self) {
        self.checkpoint.is_scheduled = false;
        if self.checkpoint.write.as_ref().is_some_and(|write| !write.is_finished()) {
            return self.schedule_checkpoint();
        }
        let Some(machine) = self.machine.checkpoint() else { return };
        let saved = SavedConversation {
            machine,
            calls: self.legs.iter().map(|leg| leg.row.call_id.clone()).collect(),
            events: self.live.log.events(),
            centre: self.centre.as_ref().map(|call| SavedCentreCall {
                customer: call.customer.clone(),
                user_data: call.user_data.clone(),
                is_masked: call.is_masked,
                caller_id: call.caller_id.as_ref().map(Number::stored),
                caller_id_pool: call.caller_id_pool.clone(),
                new_customer_leg: call.new_customer_leg,
            }),
            is_vip: self.is_vip,
            max_forwards: self.max_forwards,
        };
        let write = CheckpointWrite {
            account: self.row.queued.account.clone(),
            id: self.row.id,
            node: self.context.node,
            json: serde_json::to_string(&saved).unwrap_or_default(),
        };
        let store = self.context.app.store().clone();
        self.checkpoint.write = Some(tokio::spawn(Box::pin(async move {
            let merge =
                || store.writer().merge(WritePriority::Normal, Urgency::NextTick, write.clone());
            if let Err(error) = retry_transient(merge).await {
                tracing::warn!(%error, "failed to store a call's checkpoint");
            }
        })));
    }
}
