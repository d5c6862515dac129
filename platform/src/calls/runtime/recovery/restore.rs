//! Starts a conversation's task with legs that already exist: after a rescue, or for a caller who
//! was held during a database outage.

use yunling_app::conversations::finish::LegRecord;
use yunling_app::ports::LiveLeg;
use yunling_domain::CallId;
use yunling_domain::centre::acd::AcdRequest;
use yunling_domain::conversation::{
    CallStatus, Checkpoint, Input, Outcome, Party, Restore, RestoredLeg, RestoredState,
};
use yunling_domain::event::EventBody;
use yunling_store::attempts::Attempt;
use yunling_switch_contract::DialogState;

use super::interrupted;
use crate::calls::centre::OfferSuspension;
use crate::calls::dispatch::admission::Permit;
use crate::calls::runtime::call_logic::Aborted;
use crate::calls::runtime::centre::agent_at_phone;
use crate::calls::runtime::funds::LegFunds;
use crate::calls::runtime::leg::{Leg, LegStage};
use crate::calls::runtime::leg_writer::LegWriter;
use crate::calls::runtime::task::Task;

/// An answered leg that is already in the engine.
pub(super) struct LiveDialog {
    pub(super) call: CallId,
    pub(super) dialog: DialogState,
    pub(super) permit: Permit,
}

pub(crate) struct Restored {
    pub(super) restore: Restore,
    /// Indexed by party.
    pub(super) rows: Vec<Attempt>,
    pub(super) live_dialogs: Vec<LiveDialog>,
    /// The sequence number of the next status callback.
    pub(super) next_seq: u32,
    pub(super) max_forwards: u8,
    /// Dropped once the customer is back in their queue.
    pub(super) suspension: Option<OfferSuspension>,
}

impl Task<'_> {
    /// Returns the outcome if no leg is up.
    pub(in crate::calls::runtime) async fn restore(
        &mut self,
        restored: Restored,
    ) -> Result<Option<Outcome>, Aborted> {
        let Restored { restore, rows, mut live_dialogs, next_seq, max_forwards, suspension } =
            restored;
        let at = if live_dialogs.is_empty() { restore.interrupted_at } else { self.clock.now() };
        let events = self.live.log.events();
        self.is_rescued =
            events.iter().any(|event| matches!(event.body, EventBody::Rescued { .. }));
        self.was_interrupted = restore.checkpoint != Checkpoint::default() || rows.len() > 1;
        self.max_forwards = max_forwards;
        let mut legs = Vec::new();
        for (row, restored) in rows.iter().zip(&restore.legs) {
            let live = live_dialogs.extract_if(.., |live| live.call == row.queued.call_id).next();
            legs.push(self.restore_leg(row, restored, live).await);
        }
        // A click-to-call has its callee's leg even before it is dialled.
        self.legs.splice(..legs.len().min(self.legs.len()), legs);
        self.report_missing_statuses(&rows, &restore.legs, next_seq);
        for RestoredLeg { state, outcome, .. } in &restore.legs {
            if let (RestoredState::Up, Some(answered_at)) = (state, outcome.answered_at) {
                self.start_meter(outcome.party, answered_at);
            }
        }

        let states: Vec<_> =
            restore.legs.iter().map(|leg| (leg.outcome.party, leg.state)).collect();
        let outcome = self.handle(at, Input::Restore(Box::new(restore))).await?;
        for (party, state) in states {
            self.restore_agent_state(party, state);
            self.stop_meter(party);
        }
        self.schedule_checkpoint();
        drop(suspension);
        Ok(outcome)
    }

    async fn restore_leg(
        &mut self,
        row: &Attempt,
        RestoredLeg { state, outcome, .. }: &RestoredLeg,
        live: Option<LiveDialog>,
    ) -> Leg {
        let mut writer = LegWriter::new(self.context, &row.queued, Some(row.id));
        writer.ring_at = row.ring_at;
        let mut leg = Leg::new(outcome.party, row.queued.clone(), writer, None);
        leg.funds = row.reservation.as_deref().map(LegFunds::new);
        let config = self.context.app.config();
        leg.fixed_trunk = row.trunk.as_deref().and_then(|name| config.trunk(name)).cloned();
        (leg.stage, leg.is_answered) = (LegStage::Ended, outcome.answered_at.is_some());
        if *state != RestoredState::Ended {
            leg.occupied_agent = agent_at_phone(self.context, &row.queued);
        }
        if let Some(LiveDialog { dialog, permit, .. }) = live {
            (leg.stage, leg.permit) = (LegStage::InEngine, Some(permit));
            match (row.answered_at, outcome.answered_at) {
                (None, Some(at)) => leg.writer.mark_answered(at, &dialog, &self.engine, &leg.id),
                _ => leg.writer.update_dialog(&dialog),
            }
        } else if *state == RestoredState::Interrupted {
            leg.writer.mark_left(&leg.row, outcome).await;
        }
        let ended = (*state != RestoredState::Up).then_some(outcome);
        self.live.view.lock().legs.push(LiveLeg {
            party: outcome.party,
            call: leg.row.call_id.clone(),
            number: leg.row.to_number.clone(),
            caller_id: leg.caller_id(),
            status: ended.map_or(CallStatus::Answered, |_| CallStatus::Completed),
            started_at: outcome.started_at,
            ring_at: outcome.ring_at,
            answered_at: outcome.answered_at,
            ended_at: ended.map(|outcome| outcome.ended_at),
            outcome: ended.cloned(),
        });
        leg
    }

    fn report_missing_statuses(&mut self, rows: &[Attempt], legs: &[RestoredLeg], next_seq: u32) {
        let record = |(row, leg): (&Attempt, &RestoredLeg)| {
            LegRecord::ended(&row.queued, &leg.outcome, row.trunk.clone().map(Into::into))
        };
        let records: Vec<_> = rows.iter().zip(legs).map(record).collect();
        let is_up = |call: &CallId| {
            self.legs.iter().any(|leg| leg.row.call_id == *call && leg.stage == LegStage::InEngine)
        };
        let mut statuses = interrupted::reached_statuses(&records, rows);
        statuses.retain(|status| status.status != CallStatus::Completed || !is_up(&status.call));
        self.outbox.replay(next_seq, statuses);
    }

    /// Updates an agent whose PSTN phone was dialled as a plain number, as in a click-to-call.
    fn restore_agent_state(&mut self, party: Party, state: RestoredState) {
        let Some(agent) = self.leg(party).occupied_agent.clone() else { return };
        if state != RestoredState::Up {
            return self.update_agent_state(party, CallStatus::Completed);
        }
        let (row, request) = (&self.row.queued, AcdRequest::Listening(agent.clone()));
        self.context.centres.send_acd_request(&row.account, &row.conversation_id, request);
        if self.centre.is_none() && party == Party::CALLER {
            self.report_click_to_call(agent, Party::CALLEE, CallStatus::Answered);
        }
    }
}
