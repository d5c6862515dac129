//! Reads commands from the engine's queue in order, and dispatches each to its leg.
//!
//! An *owner* is the conversation that a leg belongs to.

use std::sync::Arc;

use tokio::sync::{Mutex, mpsc};
use tracing::Instrument as _;
use yunling_switch_contract::{
    Command, ConversationHandle, EventKind, LegId, MediaStats, PlayEnd, Recording, Termination,
    TerminationKind,
};

use super::leg::Setup;
use super::registry::{LegCommand, LegReceivers};
use super::reporter::{LegReporter, deliver};
use super::{Core, leg, orphans, stats};

/// Runs until every [`super::Switch`] is dropped.
pub(super) fn run(core: &Arc<Core>, queue: mpsc::Receiver<Command>) {
    let (task_core, queue) = (Arc::clone(core), Arc::new(Mutex::new(queue)));
    core.supervisor.spawn("intake of commands", move || {
        let (core, queue) = (Arc::clone(&task_core), Arc::clone(&queue));
        async move {
            let mut queue = queue.lock().await;
            while let Some(command) = queue.recv().await {
                dispatch(&core, command);
            }
            Ok(())
        }
    });
}

fn dispatch(core: &Arc<Core>, command: Command) {
    match command {
        Command::Dial(dial) => {
            if let Some((receivers, reporter)) = register_leg(core, &dial.leg, dial.owner) {
                leg::spawn(Arc::clone(core), Setup::Dial(dial), receivers, reporter);
            }
        }
        Command::Accept(accept) => match register_leg(core, &accept.leg, accept.owner) {
            Some((receivers, reporter)) => core.inbound.accept(accept, receivers, reporter),
            None => core.inbound.refuse(accept.incoming, 500),
        },
        Command::DialPhone(dial) => {
            if let Some((receivers, reporter)) = register_leg(core, &dial.leg, dial.owner) {
                leg::spawn(Arc::clone(core), Setup::DialPhone(dial), receivers, reporter);
            }
        }
        Command::Resume(resume) => {
            if let Some((receivers, reporter)) = register_leg(core, &resume.leg, resume.owner) {
                leg::spawn(Arc::clone(core), Setup::Resume(resume), receivers, reporter);
            }
        }
        Command::Abandon { leg } => core.registry.abandon(&leg),
        Command::Reconnect { leg, page, auto_answer } => {
            send_to_leg(core, &leg, LegCommand::Reconnect { page, auto_answer })
        }
        Command::SendDtmf { leg, digits } => send_to_leg(core, &leg, LegCommand::SendDtmf(digits)),
        Command::TransferResult { leg, code } => {
            send_to_leg(core, &leg, LegCommand::TransferResult(code))
        }
        Command::Identify { leg, user } => send_to_leg(core, &leg, LegCommand::Identify(user)),
        Command::Ring { leg } => send_to_leg(core, &leg, LegCommand::Ring),
        Command::Answer { leg } => send_to_leg(core, &leg, LegCommand::Answer),
        Command::Play(play) => {
            let play = *play;
            send_to_leg(core, &play.leg, LegCommand::Play(play.play, play.items, play.mode));
        }
        Command::StopPlay { leg, play } => send_to_leg(core, &leg, LegCommand::StopPlay(play)),
        Command::SetAudioSources { leg, sources } => {
            send_to_leg(core, &leg, LegCommand::SetAudioSources(sources))
        }
        Command::Tap { leg, taps } => send_to_leg(core, &leg, LegCommand::Tap(taps)),
        Command::TapEarlyMedia { leg, tap } => {
            send_to_leg(core, &leg, LegCommand::TapEarlyMedia(tap))
        }
        Command::Record(recording) => record(core, *recording),
        Command::StopRecording { owner, leg: _, recording } => {
            core.media.stop_recording(owner, recording);
        }
        Command::Acknowledge { leg } => send_to_leg(core, &leg, LegCommand::Acknowledge),
        Command::AwaitDtmf { leg, on } => send_to_leg(core, &leg, LegCommand::AwaitDtmf(on)),
        Command::HangUp { leg, reason } => core.registry.hang_up(&leg, reason),
        Command::EndOrphan { leg, owner, orphan } => {
            let span = tracing::info_span!("orphan", id = %leg, owner = owner.0);
            tokio::spawn(orphans::run(Arc::clone(core), leg, owner, *orphan).instrument(span));
        }
    }
}

fn record(core: &Core, recording: Recording) {
    let (leg, owner, recording_id) = (recording.leg.clone(), recording.owner, recording.id);
    if core.media.record(recording) {
        return;
    }
    tracing::error!(%leg, "failed to start a recording: the media threads are overloaded");
    let kind = EventKind::Recorded {
        recording: recording_id,
        duration_ms: 0,
        size_bytes: 0,
        lost_ms: 0,
        failure: Some("the media threads are overloaded".to_owned()),
    };
    deliver(core, &leg, owner, kind);
}

/// Registers a new leg, or reports its end if the ID is in use.
fn register_leg(
    core: &Arc<Core>,
    leg: &LegId,
    owner: ConversationHandle,
) -> Option<(LegReceivers, LegReporter)> {
    match core.registry.register(leg, owner) {
        Some(receivers) => {
            Some((receivers, LegReporter::new(Arc::clone(core), leg.clone(), owner)))
        }
        None => {
            // A platform bug: the leg's previous `Dial` has not ended.
            tracing::error!(%leg, "ignored a dial command for an active leg");
            let mut termination = Termination::new(TerminationKind::EngineFault);
            "the leg is already active".clone_into(&mut termination.text);
            let stats = MediaStats::default();
            deliver(core, leg, owner, EventKind::Ended { termination, stats });
            None
        }
    }
}

fn send_to_leg(core: &Core, leg: &LegId, command: LegCommand) {
    let Err((owner, command)) = core.registry.send_command(leg, command) else { return };
    tracing::error!(%leg, "dropped a command: the leg's command queue is full");
    stats::command_dropped();
    if let LegCommand::Play(play, ..) = command {
        deliver(core, leg, owner, EventKind::PlayFinished { play, end: PlayEnd::Refused });
    }
}
