//! Takes commands off the engine's queue, in order, and hands each to its leg.

use std::sync::Arc;

use tokio::sync::{Mutex, mpsc};
use tracing::Instrument as _;
use yunling_switch_contract::{
    Command, EventKind, LegId, MediaFigures, Owner, PlayEnd, Recording, Termination,
    TerminationKind,
};

use super::leg::Setup;
use super::registry::{LegCommand, LegEnds};
use super::report::{Report, deliver};
use super::{Core, figures, leg, reaper};

/// Runs until every [`super::Switch`] is gone.
pub(super) fn run(core: &Arc<Core>, queue: mpsc::Receiver<Command>) {
    let (taker, queue) = (Arc::clone(core), Arc::new(Mutex::new(queue)));
    core.vitals.keep_up("intake of commands", move || {
        let (core, queue) = (Arc::clone(&taker), Arc::clone(&queue));
        async move {
            let mut queue = queue.lock().await;
            while let Some(command) = queue.recv().await {
                take(&core, command);
            }
            Ok(())
        }
    });
}

fn take(core: &Arc<Core>, command: Command) {
    match command {
        Command::Dial(dial) => {
            if let Some((ends, report)) = enter(core, &dial.leg, dial.owner) {
                leg::spawn(Arc::clone(core), Setup::Dial(dial), ends, report);
            }
        }
        Command::Accept(accept) => match enter(core, &accept.leg, accept.owner) {
            Some((ends, report)) => core.inbound.accept(accept, ends, report),
            None => core.inbound.refuse(accept.incoming, 500),
        },
        Command::DialPhone(dial) => {
            if let Some((ends, report)) = enter(core, &dial.leg, dial.owner) {
                leg::spawn(Arc::clone(core), Setup::DialPhone(dial), ends, report);
            }
        }
        Command::Reconnect { leg, page, auto_answer } => {
            hand_over(core, &leg, LegCommand::Reconnect { page, auto_answer })
        }
        Command::SendDtmf { leg, digits } => hand_over(core, &leg, LegCommand::SendDtmf(digits)),
        Command::TransferResult { leg, code } => {
            hand_over(core, &leg, LegCommand::TransferResult(code))
        }
        Command::Identify { leg, user } => hand_over(core, &leg, LegCommand::Identify(user)),
        Command::Ring { leg } => hand_over(core, &leg, LegCommand::Ring),
        Command::Answer { leg } => hand_over(core, &leg, LegCommand::Answer),
        Command::Play(play) => {
            let play = *play;
            hand_over(core, &play.leg, LegCommand::Play(play.play, play.items, play.mode));
        }
        Command::StopPlay { leg, play } => hand_over(core, &leg, LegCommand::StopPlay(play)),
        Command::Hear { leg, others } => hand_over(core, &leg, LegCommand::Hear(others)),
        Command::Tap { leg, taps } => hand_over(core, &leg, LegCommand::Tap(taps)),
        Command::Record(recording) => record(core, *recording),
        Command::StopRecording { owner, leg: _, recording } => {
            core.media.stop_recording(owner, recording);
        }
        Command::Acknowledge { leg } => hand_over(core, &leg, LegCommand::Acknowledge),
        Command::AwaitKeys { leg, on } => hand_over(core, &leg, LegCommand::AwaitKeys(on)),
        Command::HangUp { leg, why } => core.registry.hang_up(&leg, why),
        Command::Reap { leg, owner, orphan } => {
            let span = tracing::info_span!("orphan", id = %leg, owner = owner.0);
            tokio::spawn(reaper::run(Arc::clone(core), leg, owner, *orphan).instrument(span));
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
        octets: 0,
        lost_ms: 0,
        failure: Some("the media threads are overloaded".to_owned()),
    };
    deliver(core, &leg, owner, kind);
}

/// Registers a new leg, or reports its end if the ID is in use.
fn enter(core: &Arc<Core>, leg: &LegId, owner: Owner) -> Option<(LegEnds, Report)> {
    match core.registry.enter(leg, owner) {
        Some(ends) => Some((ends, Report::new(Arc::clone(core), leg.clone(), owner))),
        None => {
            // Fault of the platform: the leg's first Dial has not ended.
            tracing::error!(%leg, "ignored a dial command for an active leg");
            let mut termination = Termination::new(TerminationKind::EngineFault);
            "the leg is already active".clone_into(&mut termination.text);
            let figures = MediaFigures::default();
            deliver(core, leg, owner, EventKind::Ended { termination, figures });
            None
        }
    }
}

fn hand_over(core: &Core, leg: &LegId, command: LegCommand) {
    let Err((owner, command)) = core.registry.hand_over(leg, command) else { return };
    tracing::error!(%leg, "dropped a command: the leg's command queue is full");
    figures::command_dropped();
    if let LegCommand::Play(play, ..) = command {
        deliver(core, leg, owner, EventKind::PlayFinished { play, end: PlayEnd::Refused });
    }
}
