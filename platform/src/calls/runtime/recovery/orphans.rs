//! Resumes or ends the SIP dialogs that a dead process left behind.

use std::collections::HashMap;
use std::time::Duration;

use yunling_domain::centre::PhoneType;
use yunling_domain::conversation::RescueFailure;
use yunling_domain::{CallId, EndKind, Number, Termination};
use yunling_store::attempts::Attempt;
use yunling_switch_contract::{
    Command, ConversationHandle, DialogState, EventKind, HangUpReason, LegId, Orphan,
    OrphanOutcome, Resume, TerminationKind,
};

use super::restore::LiveDialog;
use crate::calls::context::CallContext;
use crate::calls::dispatch::admission::Permit;
use crate::calls::engine::event_router::Route;
use crate::calls::engine::map;
use crate::calls::runtime::clock::ConversationClock;
use crate::calls::runtime::leg_writer::LegWriter;
use crate::calls::sip_trace;
use crate::calls::trunks::trunk;

/// How long the engine may take to resume or end one leg.
const ENGINE_TIMEOUT: Duration = Duration::from_secs(12);

/// The result of ending an interrupted leg at its peer.
pub(super) struct OrphanEnded {
    /// The leg was still up when recovery ended it.
    pub(super) was_up: bool,
    pub(super) termination: Termination,
}

pub(super) type OrphanOutcomes = HashMap<CallId, OrphanEnded>;

/// The legs of one conversation that had not ended when its process died.
pub(super) struct Orphans<'a> {
    context: &'a CallContext,
    pub(super) route: Route,
    legs: Vec<(Attempt, Permit)>,
    resumed: HashMap<CallId, DialogState>,
    pub(super) ended: OrphanOutcomes,
}

impl<'a> Orphans<'a> {
    pub(super) fn new(
        context: &'a CallContext,
        first: &Attempt,
        mut legs: Vec<(Attempt, Permit)>,
    ) -> Self {
        let route = context.event_router.open();
        let clock = ConversationClock::new(context.app.clock().now());
        sip_trace::open(context.app.sip_traces(), route.owner(), &first.queued, &clock);
        // A WebPhone's dialog ended with its socket.
        let is_browser = |row: &Attempt| {
            row.queued.info.as_ref().is_some_and(|info| info.endpoint == PhoneType::Browser)
        };
        legs.retain(|(row, _)| row.ended_at.is_none() && !is_browser(row));
        Self { context, route, legs, resumed: HashMap::new(), ended: HashMap::new() }
    }

    /// Builds a leg's re-INVITE command.
    pub(super) fn resume_command(&self, row: &Attempt) -> Result<Resume, RescueFailure> {
        let config = self.context.app.config();
        let trunk = row.trunk.as_deref().and_then(|name| config.trunk(name));
        let (trunk, dialog) = trunk.zip(stored_dialog(row)).ok_or(RescueFailure::NotResumable)?;
        if !trunk.rescue_calls {
            return Err(RescueFailure::Disabled);
        }
        Ok(Resume {
            leg: LegId::new(row.queued.call_id.as_str()),
            owner: self.route.owner(),
            peer: trunk::peer(trunk),
            dialog,
            codecs: trunk::codecs(trunk),
        })
    }

    pub(super) fn end_all_except(&mut self, kept: &[Resume]) {
        for (row, _) in &self.legs {
            let call = &row.queued.call_id;
            if kept.iter().all(|kept| kept.leg.as_str() != call.as_str())
                && let Err(termination) = send_end_orphan(self.context, row, self.route.owner())
            {
                self.ended.insert(call.clone(), OrphanEnded { was_up: false, termination });
            }
        }
    }

    /// Sends the re-INVITEs. If one fails, all of these legs are hung up.
    pub(super) async fn resume(
        &mut self,
        commands: Vec<Resume>,
    ) -> Result<Vec<LiveDialog>, RescueFailure> {
        let engine = self.context.engine_client();
        let calls: Vec<_> =
            commands.iter().map(|resume| CallId::new(resume.leg.as_str())).collect();
        for resume in commands {
            engine.send(Command::Resume(Box::new(resume))).await;
        }
        self.wait_until(|orphans| {
            orphans.resumed.len() == calls.len()
                || calls.iter().any(|call| orphans.ended.contains_key(call))
        })
        .await;
        if self.resumed.len() < calls.len() {
            for call in &calls {
                engine.hang_up(&LegId::new(call.as_str()), HangUpReason::PlatformFault).await;
            }
            return Err(RescueFailure::ReinviteFailed);
        }
        let live = self.legs.drain(..).filter_map(|(row, permit)| {
            let dialog = self.resumed.remove(&row.queued.call_id)?;
            Some(LiveDialog { call: row.queued.call_id, dialog, permit })
        });
        Ok(live.collect())
    }

    /// Waits until the carriers have released their legs, and then releases the permits. An agent's
    /// phone holds no channel, and must not delay the records.
    pub(super) async fn wait_for_ends(&mut self) -> OrphanOutcomes {
        self.wait_until(|orphans| {
            let mut on_trunks = orphans.legs.iter().filter(|(row, _)| row.trunk.is_some());
            on_trunks.all(|(row, _)| orphans.ended.contains_key(&row.queued.call_id))
        })
        .await;
        for (row, _) in self.legs.drain(..).filter(|(row, _)| row.trunk.is_some()) {
            let termination = Termination::new(EndKind::NoReply);
            self.ended
                .entry(row.queued.call_id)
                .or_insert(OrphanEnded { was_up: false, termination });
        }
        std::mem::take(&mut self.ended)
    }

    async fn wait_until(&mut self, is_done: impl Fn(&Self) -> bool) {
        let waiting = async {
            while !is_done(self) {
                let event = self.route.next().await;
                self.on_event(CallId::new(event.leg.as_str()), event.kind);
            }
        };
        if tokio::time::timeout(ENGINE_TIMEOUT, waiting).await.is_err() {
            tracing::warn!("the engine did not report the outcome of an interrupted call");
        }
    }

    /// Stores the CSeq of a re-INVITE, in case this process dies too.
    fn on_dialog_changed(&mut self, call: &CallId, dialog: DialogState) {
        if let Some((row, _)) = self.legs.iter().find(|(row, _)| row.queued.call_id == *call) {
            LegWriter::new(self.context, &row.queued, Some(row.id)).update_dialog(&dialog);
        }
        if let Some(resumed) = self.resumed.get_mut(call) {
            *resumed = dialog;
        }
    }

    fn on_event(&mut self, call: CallId, event: EventKind) {
        let (was_up, termination) = match event {
            EventKind::Answered { dialog, .. } => return drop(self.resumed.insert(call, *dialog)),
            EventKind::DialogChanged { dialog } => return self.on_dialog_changed(&call, *dialog),
            EventKind::Ended { termination, .. } => {
                (termination.kind == TerminationKind::LocalBye, termination)
            }
            EventKind::OrphanEnded { outcome } => match outcome {
                OrphanOutcome::Ended(termination) => (true, termination),
                OrphanOutcome::NeverAnswered(termination) | OrphanOutcome::Unknown(termination) => {
                    (false, termination)
                }
            },
            _ => return,
        };
        tracing::info!(leg = %call, %termination, "ended an interrupted call");
        self.resumed.remove(&call);
        self.ended
            .insert(call, OrphanEnded { was_up, termination: map::termination(&termination) });
    }
}

fn stored_dialog(row: &Attempt) -> Option<DialogState> {
    serde_json::from_value(row.dialog.clone()?).ok()
}

/// Requests that the engine end an orphan; the outcome arrives as an event. If the command cannot
/// be sent, returns the termination to record instead.
fn send_end_orphan(
    context: &CallContext,
    attempt: &Attempt,
    owner: ConversationHandle,
) -> Result<(), Termination> {
    let unreachable = |text: String| Termination { text, ..Termination::new(EndKind::Unreachable) };
    let Some(orphan) = to_orphan(context, attempt) else {
        tracing::warn!(
            trunk = attempt.trunk,
            "cannot end an interrupted leg: it has no trunk or dialog"
        );
        return Err(unreachable("its trunk is no longer configured".to_owned()));
    };
    let leg = LegId::new(attempt.queued.call_id.as_str());
    let command = Command::EndOrphan { leg, owner, orphan: Box::new(orphan) };
    context.engine.send(command).map_err(|error| {
        tracing::warn!(%error, "failed to end an interrupted call at the carrier");
        unreachable(error.to_string())
    })
}

fn to_orphan(context: &CallContext, attempt: &Attempt) -> Option<Orphan> {
    let config = context.app.config();
    let dialog = stored_dialog(attempt);
    let Some(name) = attempt.trunk.as_deref() else {
        return Some(Orphan::Phone { dialog: dialog? });
    };
    let trunk = config.trunk(name)?;
    let peer = trunk::peer(trunk);
    if let Some(dialog) = dialog {
        return Some(Orphan::Answered { peer, dialog });
    }
    let number = |stored: &str| Number::parse_dialable(stored).ok();
    Some(Orphan::Invited {
        peer,
        attempt: attempt.try_no.saturating_sub(1),
        to: trunk::called_number(&number(&attempt.queued.to_number)?, trunk, &config),
        from: trunk::caller_id(&number(attempt.queued.from_number.as_deref()?)?, trunk),
    })
}
