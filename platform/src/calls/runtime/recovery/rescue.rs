//! Continues a dead node's conversation from its checkpoint. If the customer cannot be kept, the
//! restored conversation ends at once, which gives agents their last events and keeps talk times.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use yunling_app::App;
use yunling_domain::campaign::Variables;
use yunling_domain::centre::acd::AcdRequest;
use yunling_domain::centre::caller_list::Screening;
use yunling_domain::conversation::centre::{LegInfo, LegRole, Origin};
use yunling_domain::conversation::{Party, RescueFailure, Restore, RestoredLeg, RestoredState};
use yunling_domain::event::{ConversationEvent, EventBody};
use yunling_domain::{CallId, Micros, Number};
use yunling_store::attempts::{Attempt, NewAttempt};
use yunling_switch_contract::Resume;

use super::checkpoint::SavedCentreCall;
use super::interrupted::{self, StoredConversation};
use super::orphans::Orphans;
use super::restore::Restored;
use crate::calls::centre::OfferSuspension;
use crate::calls::context::CallContext;
use crate::calls::runtime::call_logic::{self, CallLogic};
use crate::calls::runtime::centre::agent_at_phone;
use crate::calls::runtime::event_log::EventLog;
use crate::calls::runtime::{CentreCall, Launch, supervise};

pub(super) struct Rescue {
    logic: CallLogic,
    /// Indexed by party.
    rows: Vec<Attempt>,
    restore: Restore,
    events: Vec<ConversationEvent>,
    max_forwards: u8,
}

impl Rescue {
    /// Returns `None` without a checkpoint, or if the application no longer exists.
    pub(super) async fn prepare(
        context: &CallContext,
        stored: &mut StoredConversation,
        interrupted_at: Micros,
    ) -> Option<Self> {
        let (app, saved) = (&context.app, stored.checkpoint.take()?);
        let rows = rows_by_party(&stored.rows, &saved.calls);
        let first = &rows.first()?.queued;
        let logic = match saved.centre {
            Some(call) => centre_call(app, first, call)?.into_screened_logic(
                app,
                Origin::Inbound(None),
                Variables::new(),
                stored.status_target.take(),
                Screening::default(),
            ),
            None => {
                let application =
                    app.config().application(&first.account, &first.application)?.clone();
                let request = stored.request.as_ref()?;
                call_logic::click_to_call_logic(app, first, application, request).await.ok()?
            }
        };
        let legs = rows.iter().zip((0..=u16::MAX).map(Party)).map(|(row, party)| RestoredLeg {
            state: row.ended_at.map_or(RestoredState::Interrupted, |_| RestoredState::Ended),
            outcome: interrupted::leg_outcome(row, party, interrupted_at),
            info: row.queued.info.clone(),
        });
        let restore = Restore { checkpoint: saved.machine, legs: legs.collect(), interrupted_at };
        let logic = CallLogic { is_vip: saved.is_vip, ..logic };
        Some(Self { logic, rows, restore, events: saved.events, max_forwards: saved.max_forwards })
    }

    pub(super) async fn run(
        mut self,
        context: &Arc<CallContext>,
        stored: StoredConversation,
        mut orphans: Orphans<'_>,
        mut suspension: Option<OfferSuspension>,
    ) {
        let (app, row, interrupted_at) =
            (&context.app, self.rows[0].clone(), self.restore.interrupted_at);
        let log = EventLog::resume(&row.queued, app.clone(), std::mem::take(&mut self.events));
        for (at, event) in self.restore.catch_up(stored.call_back_at) {
            log.emit(at, None, event);
        }
        let registration = context.conversations.register(&row.queued, &log);
        registration.live.view.lock().masked = self.logic.is_masked;
        *registration.live.notes.lock() = stored.notes;
        let has_acd = context.centres.wait_for_acd(&row.queued.account).await;
        registration.live.uses_acd.fetch_or(self.occupy_agents(context), Ordering::Relaxed);

        let commands = self.resume_commands(&orphans, has_acd, app.clock().now());
        orphans.end_all_except(commands.as_deref().unwrap_or_default());
        let resumed = match commands {
            Ok(commands) => orphans.resume(commands).await,
            Err(failure) => Err(failure),
        };
        if !self.restore.had_ended() && stored.call_back_at.is_none() {
            let result = resumed.as_ref().map(|_| app.clock().now()).map_err(|failure| *failure);
            report(&log, interrupted_at, result);
        }
        let live_dialogs = resumed.unwrap_or_default();
        if live_dialogs.is_empty() {
            suspension = None;
            orphans.ended = orphans.wait_for_ends().await;
        }
        for (leg, row) in self.restore.legs.iter_mut().zip(&self.rows) {
            if let Some(ended) = orphans.ended.remove(&row.queued.call_id) {
                leg.outcome.termination = ended.termination;
            } else if live_dialogs.iter().any(|live| live.call == row.queued.call_id) {
                leg.state = RestoredState::Up;
            }
        }
        let Self { logic, rows, restore, max_forwards, .. } = self;
        let restored = Restored {
            restore,
            rows,
            live_dialogs,
            next_seq: stored.seq,
            max_forwards,
            suspension,
        };
        let launch = Launch::Restored(Box::new((logic, restored)), Some(orphans.route));
        context.running.spawn(supervise(Arc::clone(context), row, launch, registration));
    }

    /// Marks the agents of the interrupted legs as busy. Returns whether there are any.
    fn occupy_agents(&self, context: &CallContext) -> bool {
        let open = self.rows.iter().filter(|row| row.ended_at.is_none()).map(|row| &row.queued);
        let agent_of = |row: &NewAttempt| {
            let agent = row.info.as_ref().and_then(|info| info.agent.clone());
            agent.or_else(|| agent_at_phone(context, row))
        };
        let agents: BTreeSet<_> = open.filter_map(agent_of).collect();
        let NewAttempt { account, conversation_id: id, .. } = &self.rows[0].queued;
        for agent in &agents {
            context.centres.send_acd_request(account, id, AcdRequest::Occupy(Arc::clone(agent)));
        }
        !agents.is_empty()
    }

    fn resume_commands(
        &self,
        orphans: &Orphans<'_>,
        has_acd: bool,
        now: Micros,
    ) -> Result<Vec<Resume>, RescueFailure> {
        if self.rows[0].cancelled_at.is_some() || (self.logic.centre.is_some() && !has_acd) {
            return Err(RescueFailure::NotResumable);
        }
        let parties = self.logic.machine.parties_to_resume(&self.restore, now)?;
        parties
            .iter()
            .map(|party| orphans.resume_command(&self.rows[usize::from(party.0)]))
            .collect()
    }
}

/// Adds the interruption to the timeline and the metrics. `result` has the time of the rescue.
pub(super) fn report(
    log: &EventLog,
    interrupted_at: Micros,
    result: Result<Micros, RescueFailure>,
) {
    let name: &'static str = result.map_or_else(Into::into, |_| "rescued");
    tracing::info!(result = name, "recovered an interrupted conversation");
    metrics::counter!("yunling_call_rescues_total", "result" => name).increment(1);
    log.emit(interrupted_at, None, EventBody::Interrupted);
    match result {
        Ok(at) => {
            let silent_ms = at.ms_since(interrupted_at).try_into().unwrap_or(0);
            log.emit(at, None, EventBody::Rescued { silent_ms });
        }
        Err(_) => log.emit(interrupted_at, None, EventBody::NotRescued { why: name.to_owned() }),
    }
}

fn centre_call(app: &App, row: &NewAttempt, saved: SavedCentreCall) -> Option<CentreCall> {
    Some(CentreCall {
        customer: saved.customer,
        user_data: saved.user_data,
        is_masked: saved.is_masked,
        caller_id: saved.caller_id.and_then(|number| Number::parse_dialable(&number).ok()),
        caller_id_pool: saved.caller_id_pool,
        new_customer_leg: saved.new_customer_leg,
        ..CentreCall::new(app, &row.account, &row.application).ok()?
    })
}

/// Orders the rows as in the checkpoint, followed by newer ones. A leg that could not be stored gets
/// a blank row, so that later parties keep their numbers.
fn rows_by_party(rows: &[Attempt], calls: &[CallId]) -> Vec<Attempt> {
    let find = |call: &CallId| rows.iter().find(|row| row.queued.call_id == *call);
    let count = calls.iter().rposition(|call| find(call).is_some()).map_or(0, |last| last + 1);
    let known = calls[..count].iter();
    let known = known.map(|call| find(call).cloned().unwrap_or_else(|| blank_row(&rows[0], call)));
    known.chain(rows.iter().filter(|row| !calls.contains(&row.queued.call_id)).cloned()).collect()
}

fn blank_row(first: &Attempt, call: &CallId) -> Attempt {
    let info = LegInfo { role: LegRole::Offered, ..LegInfo::customer(false) };
    Attempt {
        queued: NewAttempt {
            call_id: call.clone(),
            to_number: String::new(),
            to_as_entered: String::new(),
            from_number: None,
            info: first.queued.info.as_ref().and(Some(info)),
            ..first.queued.clone()
        },
        trunk: None,
        ring_at: None,
        answered_at: None,
        ended_at: first.invited_at,
        leg_result: None,
        reservation: None,
        ..first.clone()
    }
}
