//! Wrap-up: an agent's work after a call, during which queues offer them nothing.

use std::sync::Arc;

use super::agent::AgentState;
use super::{Effect, StatusEvent, WrapUpTime};
use crate::centre::operation::Refused;
use crate::centre::{Name, Routing};
use crate::{ConversationId, Micros};

#[derive(Debug)]
pub(super) struct WrapUp {
    since: Micros,
    pub(super) until: Micros,
    pub(super) extendable_s: u32,
    queue_visit: Option<(ConversationId, u16)>,
}

impl AgentState {
    /// Starts the wrap-up of the call's queue or, without one, the longest of the agent's queues.
    pub(super) fn start_wrap_up(
        &mut self,
        id: &ConversationId,
        visit: Option<&(Name, u16)>,
        routing: &Routing,
        now: Micros,
        effects: &mut Vec<Effect>,
    ) {
        let times = |queue: &Name| {
            routing.queues.get(queue).map(|queue| (queue.wrap_up_s, queue.wrap_up_extension_s))
        };
        let times = match visit {
            Some((queue, _)) => times(queue),
            None => self.config.queues.keys().filter_map(times).max(),
        };
        let Some((left_s @ 1.., extendable_s)) = times else { return };
        self.end_wrap_up(now, effects);
        self.wrap_up = Some(WrapUp {
            since: now,
            until: now.plus_ms(i64::from(left_s) * 1_000),
            extendable_s,
            queue_visit: visit.map(|(_, visit)| (id.clone(), *visit)),
        });
        self.emit_status("completed", Some(WrapUpTime { left_s, extendable_s }), effects);
    }

    /// Adds `seconds`, or as many of them as the queue still allows.
    pub(super) fn extend_wrap_up(
        &mut self,
        seconds: u32,
        now: Micros,
        effects: &mut Vec<Effect>,
    ) -> Result<(), Refused> {
        let wrap_up = self.wrap_up.as_mut().filter(|wrap_up| wrap_up.extendable_s > 0);
        let WrapUp { until, extendable_s, .. } = wrap_up.ok_or(Refused::CallState)?;
        let added_s = seconds.min(*extendable_s);
        *extendable_s -= added_s;
        *until = until.plus_ms(i64::from(added_s) * 1_000);
        let left_s = u32::try_from(until.ms_since(now)).unwrap_or(0).div_ceil(1_000);
        let time = WrapUpTime { left_s, extendable_s: *extendable_s };
        self.emit_status(StatusEvent::WRAP_UP_EXTENDED, Some(time), effects);
        Ok(())
    }

    /// Ends any wrap-up without a status event, and returns whether there was one.
    pub(super) fn end_wrap_up(&mut self, now: Micros, effects: &mut Vec<Effect>) -> bool {
        let Some(WrapUp { since, queue_visit: visit, .. }) = self.wrap_up.take() else {
            return false;
        };
        effects.extend(visit.map(|(conversation, visit)| Effect::WrappedUp {
            agent: Arc::clone(&self.config.number),
            conversation,
            queue_visit: visit,
            duration_ms: now.ms_since(since),
        }));
        self.idle_since = now;
        true
    }

    pub(super) fn finish_wrap_up(&mut self, now: Micros, effects: &mut Vec<Effect>) {
        if self.end_wrap_up(now, effects) {
            let is_paused = self.sign_in.as_ref().is_some_and(|sign_in| sign_in.pause.is_some());
            self.emit_status(if is_paused { "pause" } else { "autoReady" }, None, effects);
        }
    }
}
