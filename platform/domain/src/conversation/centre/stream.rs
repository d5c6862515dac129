//! Connects the customer to a media stream (a WebSocket server such as a voice agent), and routes
//! them when it ends. A flow's `stream` step or the API starts it. `Timer::KeyWindow` limits the
//! length of a two-way stream.

use super::{Centre, Effect, Stage};
use crate::centre::acd::Exit;
use crate::centre::{Destination, ivr};
use crate::conversation::core::Core;
use crate::conversation::{EndedBy, HangUpReason, Output, Timer};
use crate::event::EventBody;
use crate::stream::StreamSpec;

impl Centre {
    pub(super) fn is_streaming(&self) -> bool {
        matches!(self.stage, Stage::FlowStream | Stage::ApiStream { .. })
    }

    pub(super) fn mark_served(&mut self) {
        self.served_at.get_or_insert(self.context.now);
    }

    pub(super) fn start_stream(&mut self, spec: StreamSpec, max_s: u32, core: &mut Core) {
        // A server that closes at once must not keep a call in a loop.
        if !self.count_hop(core) {
            return;
        }
        self.stage = Stage::FlowStream;
        if !spec.listen_only {
            core.effects.arm(Timer::KeyWindow, max_s.saturating_mul(1_000));
        }
        core.push_effect(Effect::StartStream(spec));
    }

    pub(super) fn join_stream(
        &mut self,
        max_s: u32,
        otherwise: Option<Destination>,
        core: &mut Core,
    ) {
        let Some(customer) = self.customer.filter(|customer| core.is_up(*customer)) else {
            return core.push_effect(Effect::StopStream);
        };
        self.end_second_line(HangUpReason::Requested, core);
        if matches!(self.stage, Stage::Voicemail { .. }) {
            core.stop_recording();
        }
        self.close_visit(Exit::Abandoned, core);
        self.finish_refer(487, core);
        self.remove_members(|_| true, HangUpReason::Requested, core);
        self.cancel_reconnection(core);
        (self.ivr, self.is_held, self.hops) = (None, false, 0);
        self.stage = Stage::ApiStream { otherwise };
        core.stop_play(customer);
        core.effects.push(Output::AwaitDtmf { party: customer, on: true });
        core.effects.arm(Timer::KeyWindow, max_s.saturating_mul(1_000));
    }

    pub(super) fn on_stream_timeout(&mut self, core: &mut Core) {
        self.hops = 0;
        core.push_effect(Effect::StopStream);
        self.on_stream_done(None, core);
    }

    pub(super) fn on_stream_done(&mut self, reply: Option<ivr::Reply>, core: &mut Core) {
        let otherwise = match &self.stage {
            Stage::FlowStream => {
                let input = reply.map_or(ivr::Input::Failed, |reply| ivr::Input::Reply(Ok(reply)));
                return self.run_flow(input, core);
            }
            Stage::ApiStream { otherwise } => otherwise.clone(),
            _ => return,
        };
        core.effects.disarm(Timer::KeyWindow);
        self.stage = Stage::Flow;
        let to = match reply {
            None => otherwise,
            Some(ivr::Reply { to, keep, .. }) => {
                self.context.merge_variables(keep);
                if to.as_ref().is_some_and(|to| !self.context.routing.contains(to)) {
                    core.log_event(EventBody::AskFailed {
                        why: ivr::UNKNOWN_DESTINATION.to_owned(),
                    });
                    otherwise
                } else {
                    to
                }
            }
        };
        match to {
            Some(to) => self.route_to(to, None, core),
            None => self.end(EndedBy::Platform, HangUpReason::Normal, core),
        }
    }
}
