//! One agent's state: sign-in, calls, pauses and missed calls.
//!
//! An agent is *on duty* if signed in, or configured to take calls on their PSTN phone while signed
//! off. After a failed offer, queues *skip* the agent for a while. A *page* is a browser tab that
//! runs the agent's WebPhone.

use std::sync::Arc;

use super::wrap_up::WrapUp;
use super::{Activity, AgentView, Assignment, Effect, Release, SignIn, StatusEvent, WrapUpTime};
use crate::centre::operation::{Refused, StatusChange};
use crate::centre::presence::Unavailable;
use crate::centre::{Agent, PhoneType, Routing};
use crate::{ApplicationId, ConversationId, Micros};

/// Lets the last call's BYE or CANCEL arrive before the next INVITE.
pub(super) const RING_GUARD_MS: i64 = 300;
const RETRY_SKIP_MS: i64 = 5_000;
const OFF_DUTY_SKIP_MS: i64 = 60_000;
const UNREACHABLE_AFTER_MS: i64 = 10_000;
/// An agent who answers nothing after this many automatic returns has probably left.
const MAX_AUTO_RETURNS: u32 = 3;

// Causes of automatic pauses.
const MISSED: &str = "missed";
const UNREACHABLE: &str = "unreachable";
const NO_AUDIO: &str = "no_audio";
const NO_MICROPHONE: &str = "no_microphone";
pub const AUTOMATIC_PAUSES: [&str; 4] = [MISSED, UNREACHABLE, NO_AUDIO, NO_MICROPHONE];

#[derive(Debug)]
pub(super) struct AgentState {
    pub(super) config: Arc<Agent>,
    pub(super) sign_in: Option<SignIn>,
    /// More than one only if a PSTN phone is called directly while it is busy.
    pub(super) calls: Vec<ConversationId>,
    /// The outbound queue entry (such as a call-back) whose customer is being dialled for this
    /// agent. It blocks offers from queues, but not direct calls.
    pub(super) held_for: Option<ConversationId>,
    /// Calls to feature codes in progress. They also block only offers from queues.
    pub(super) code_calls: u8,
    /// Another node may offer the agent a call.
    pub(super) is_withheld: bool,
    pub(super) is_sip_registered: bool,
    /// Set while the agent is signed in on a SIP phone that is not registered.
    pub(super) no_sip_since: Option<Micros>,
    pub(super) has_microphone: bool,
    /// `None` while a WebPhone page is attached.
    pub(super) no_page_since: Option<Micros>,
    pub(super) idle_since: Micros,
    pub(super) calls_today: u32,
    /// The earliest time to ring. A queue may choose the agent sooner.
    pub(super) ring_from: Micros,
    pub(super) is_talking: bool,
    pub(super) wrap_up: Option<WrapUp>,
    /// A supervisor has signed the agent out, which waits for the end of their call.
    pub(super) is_signing_out: bool,
    /// Automatic returns since the agent last took a call or changed their status.
    auto_returns: u32,
    missed_calls: u32,
    skip_until: Option<Micros>,
    last_reported: (Activity, Option<SignIn>),
    activity_since: Micros,
}

impl AgentState {
    pub(super) fn new(config: Arc<Agent>, now: Micros) -> Self {
        Self {
            config,
            sign_in: None,
            calls: Vec::new(),
            held_for: None,
            code_calls: 0,
            is_withheld: false,
            is_sip_registered: false,
            no_sip_since: None,
            has_microphone: true,
            no_page_since: Some(now),
            idle_since: now,
            calls_today: 0,
            ring_from: now,
            is_talking: false,
            wrap_up: None,
            is_signing_out: false,
            auto_returns: 0,
            missed_calls: 0,
            skip_until: None,
            last_reported: (Activity::SignedOff, None),
            activity_since: now,
        }
    }

    pub(super) fn is_on_duty(&self) -> bool {
        self.sign_in.is_some() || self.config.reached_off_duty
    }

    /// Whether a caller may expect this agent to answer, now or after a break.
    pub(super) fn can_serve(&self, now: Micros) -> bool {
        let Some(SignIn { phone, pause, .. }) = &self.sign_in else { return self.is_on_duty() };
        let is_reloading = *phone == PhoneType::Browser
            && self.no_page_since.is_some_and(|since| now.ms_since(since) < UNREACHABLE_AFTER_MS);
        pause.as_deref().is_none_or(|cause| !AUTOMATIC_PAUSES.contains(&cause))
            && (self.is_phone_available(*phone) || is_reloading || self.is_talking)
    }

    fn is_phone_available(&self, phone: PhoneType) -> bool {
        match phone {
            PhoneType::Sip => self.is_sip_registered,
            PhoneType::Pstn => self.config.pstn_number.is_some(),
            PhoneType::Browser => self.no_page_since.is_none() && self.has_microphone,
        }
    }

    /// Returns the phone that a call would ring now, if it is available. A registered SIP phone
    /// takes direct calls even when its agent is signed off.
    fn phone(&self) -> Option<PhoneType> {
        let phone = match &self.sign_in {
            Some(sign_in) => sign_in.phone,
            None if self.config.reached_off_duty => PhoneType::Pstn,
            None => PhoneType::Sip,
        };
        self.is_phone_available(phone).then_some(phone)
    }

    fn activity(&self) -> Activity {
        match &self.sign_in {
            _ if self.is_talking => Activity::Talking,
            _ if !self.calls.is_empty() => Activity::Ringing,
            _ if self.wrap_up.is_some() => Activity::WrapUp,
            Some(SignIn { pause: Some(_), .. }) => Activity::Paused,
            _ if self.is_on_duty() => Activity::Ready,
            _ => Activity::SignedOff,
        }
    }

    /// Whether a queue may offer a call.
    pub(super) fn is_free(&self) -> bool {
        self.activity() == Activity::Ready
            && self.held_for.is_none()
            && self.code_calls == 0
            && !self.is_withheld
            && self.skip_until.is_none()
            && self.phone().is_some()
    }

    pub(super) fn reserve(
        &mut self,
        id: &ConversationId,
        now: Micros,
        effects: &mut Vec<Effect>,
    ) -> Result<Assignment, Refused> {
        if !self.calls.is_empty() {
            return Err(Refused::InCall);
        }
        let phone = self.phone().ok_or(Refused::NoPhone)?;
        self.occupy(id, now, effects);
        Ok(Assignment { agent: Arc::clone(&self.config), phone })
    }

    /// Returns the phone to ring for a conversation that already occupies the agent.
    pub(super) fn reclaim(&self, id: &ConversationId) -> Result<Assignment, Unavailable> {
        if self.calls != std::slice::from_ref(id) {
            return Err(Unavailable::Busy);
        }
        let phone = self.phone().ok_or(Unavailable::Unreachable)?;
        Ok(Assignment { agent: Arc::clone(&self.config), phone })
    }

    pub(super) fn occupy(&mut self, id: &ConversationId, now: Micros, effects: &mut Vec<Effect>) {
        self.calls.push(id.clone());
        self.report_change(now, effects);
    }

    pub(super) fn mark_bridged(&mut self, now: Micros, effects: &mut Vec<Effect>) {
        self.finish_wrap_up(now, effects);
        (self.is_talking, self.missed_calls, self.auto_returns) = (true, 0, 0);
        self.calls_today += 1;
    }

    pub(super) fn release(
        &mut self,
        id: &ConversationId,
        outcome: &Release,
        routing: &Routing,
        now: Micros,
        effects: &mut Vec<Effect>,
    ) {
        let Some(index) = self.calls.iter().position(|call| call == id) else { return };
        self.calls.remove(index);
        self.is_talking &= !self.calls.is_empty();
        self.ring_from = now.plus_ms(RING_GUARD_MS);
        let skip_ms = match outcome {
            Release::Withdrawn => 0,
            Release::Stranded => Release::STRANDED_MS,
            Release::Unavailable | Release::NoChannel => RETRY_SKIP_MS,
            Release::NoAudio => {
                self.pause(NO_AUDIO, now, effects);
                0
            }
            Release::Missed { queue } => self.record_miss(
                routing.queues.get(queue).map_or(1, |queue| queue.pause_after_missed),
                now,
                effects,
            ),
            Release::Talked { queue_visit: visit } => {
                self.idle_since = now;
                if self.is_on_duty() && !self.is_signing_out {
                    self.start_wrap_up(id, visit.as_ref(), routing, now, effects);
                }
                0
            }
        };
        self.skip_until = self.skip_until.max(Some(now.plus_ms(skip_ms)));
    }

    /// Counts a missed call and returns how long to skip the agent, in milliseconds.
    fn record_miss(&mut self, pause_after: u32, now: Micros, effects: &mut Vec<Effect>) -> i64 {
        self.missed_calls += 1;
        if self.missed_calls < pause_after {
            return RETRY_SKIP_MS;
        }
        self.missed_calls = 0;
        self.pause(MISSED, now, effects);
        if self.sign_in.is_some() { 0 } else { OFF_DUTY_SKIP_MS }
    }

    /// Ends an automatic pause.
    fn resume(&mut self, now: Micros, effects: &mut Vec<Effect>) {
        if let Some(sign_in) = &mut self.sign_in {
            (sign_in.pause, sign_in.auto_paused_at, self.idle_since) = (None, None, now);
            self.emit_status("ready", None, effects);
        }
    }

    fn pause(&mut self, cause: &str, now: Micros, effects: &mut Vec<Effect>) {
        if let Some(SignIn { pause: pause @ None, auto_paused_at, .. }) = &mut self.sign_in {
            (*pause, *auto_paused_at) = (Some(cause.to_owned()), Some(now));
            self.emit_status("pause", None, effects);
        }
    }

    pub(super) fn change_status(
        &mut self,
        change: StatusChange,
        application: &ApplicationId,
        now: Micros,
        effects: &mut Vec<Effect>,
    ) -> Result<(), Refused> {
        let is_in_call = !self.calls.is_empty();
        let (event_name, next_sign_in) = match (change, self.sign_in.clone()) {
            (StatusChange::Login { phone, is_ready }, current) => {
                let phone = phone.unwrap_or(self.config.phone);
                if is_in_call && current.as_ref().is_some_and(|current| current.phone != phone) {
                    return Err(Refused::InCall);
                }
                // A SIP phone may register later.
                if phone != PhoneType::Sip && !self.is_phone_available(phone) {
                    return Err(Refused::NoPhone);
                }
                let kept = current.filter(|_| !is_ready);
                let next_sign_in = Some(SignIn {
                    application: application.clone(),
                    phone,
                    auto_paused_at: kept
                        .as_ref()
                        .filter(|kept| kept.phone == phone)
                        .and_then(|kept| kept.auto_paused_at),
                    pause: (!is_ready)
                        .then(|| kept.and_then(|kept| kept.pause).unwrap_or_default()),
                });
                // Pages repeat `login` after a reload, which must not end wrap-up.
                if next_sign_in == self.sign_in {
                    return Ok(());
                }
                (self.skip_until, self.no_sip_since) = (None, None);
                ("login", next_sign_in)
            }
            (StatusChange::Logout | StatusChange::ForceLogout, None) => return Ok(()),
            (StatusChange::ForceLogout, _) => {
                self.is_signing_out = true;
                return Ok(());
            }
            (_, None) if !self.is_on_duty() => return Err(Refused::SignedOff),
            (StatusChange::ExtendWrapUp(seconds), _) => {
                return self.extend_wrap_up(seconds, now, effects);
            }
            (StatusChange::EndWrapUp, _) => {
                self.finish_wrap_up(now, effects);
                return Ok(());
            }
            (_, None) => return Err(Refused::SignedOff),
            (StatusChange::Logout, _) if is_in_call => return Err(Refused::InCall),
            (StatusChange::Logout, _) => {
                self.emit_status("logout", None, effects);
                ("logout", None)
            }
            (StatusChange::Ready, Some(SignIn { phone: PhoneType::Browser, .. }))
                if !self.has_microphone =>
            {
                return Err(Refused::NoPhone);
            }
            (StatusChange::Ready, Some(current)) => {
                ("ready", Some(SignIn { pause: None, auto_paused_at: None, ..current }))
            }
            (StatusChange::Pause(cause), Some(current)) => {
                ("pause", Some(SignIn { pause: Some(cause), auto_paused_at: None, ..current }))
            }
        };
        if self.end_wrap_up(now, effects) || next_sign_in != self.sign_in {
            (self.sign_in, self.missed_calls, self.idle_since) = (next_sign_in, 0, now);
            self.auto_returns = 0;
            self.emit_status(event_name, None, effects);
        }
        Ok(())
    }

    pub(super) fn tick(&mut self, routing: &Routing, now: Micros, effects: &mut Vec<Effect>) {
        if self.is_signing_out && self.calls.is_empty() {
            self.end_wrap_up(now, effects);
            self.emit_status("logout", None, effects);
            (self.sign_in, self.is_signing_out) = (None, false);
        }
        self.skip_until.take_if(|until| *until <= now);
        if self.wrap_up.as_ref().is_some_and(|wrap_up| wrap_up.until <= now) {
            self.finish_wrap_up(now, effects);
        }
        self.check_phone(now, effects);
        if self.auto_return_at(routing).is_some_and(|at| at <= now) {
            self.auto_returns += 1;
            self.resume(now, effects);
        }
        self.report_change(now, effects);
    }

    /// Whether, after a tick, time alone can change nothing.
    pub(super) fn is_settled(&self) -> bool {
        !self.is_signing_out
            && self.skip_until.is_none()
            && self.wrap_up.is_none()
            && self.sign_in.as_ref().is_none_or(|sign_in| {
                sign_in.auto_paused_at.is_none() && self.is_phone_available(sign_in.phone)
            })
    }

    #[cfg(test)]
    pub(super) fn assert_needs_no_tick(&mut self, routing: &Routing, now: Micros) {
        assert!(self.is_settled(), "{self:?}");
        let mut effects = Vec::new();
        self.tick(routing, now, &mut effects);
        assert!(effects.is_empty(), "{effects:?}");
    }

    /// Returns when an automatic pause ends by itself. `no_audio` never does, because only another
    /// customer's call could show whether the audio works again.
    fn auto_return_at(&self, routing: &Routing) -> Option<Micros> {
        let sign_in = self.sign_in.as_ref()?;
        let paused_at = sign_in.auto_paused_at.filter(|_| {
            sign_in.pause.as_deref() != Some(NO_AUDIO)
                && self.auto_returns < MAX_AUTO_RETURNS
                && self.activity() == Activity::Paused
                && self.is_phone_available(sign_in.phone)
        })?;
        let queues = self.config.queues.keys();
        let after_s = queues.filter_map(|name| routing.queues.get(name)?.resume_after_s).min()?;
        Some(paused_at.plus_ms(i64::from(after_s) * 1_000))
    }

    /// Pauses an agent whose phone cannot take calls, and resumes when the SIP phone or microphone
    /// returns. A reattached page does not resume, because the agent may be away.
    fn check_phone(&mut self, now: Micros, effects: &mut Vec<Effect>) {
        let phone = self.sign_in.as_ref().map(|sign_in| sign_in.phone);
        let lacks_sip = phone == Some(PhoneType::Sip) && !self.is_sip_registered;
        self.no_sip_since = lacks_sip.then(|| self.no_sip_since.unwrap_or(now));
        let (phone, gone_since, recoverable_cause) = match phone {
            Some(phone @ PhoneType::Sip) => (phone, self.no_sip_since, UNREACHABLE),
            Some(phone @ PhoneType::Browser) => (phone, self.no_page_since, NO_MICROPHONE),
            Some(PhoneType::Pstn) | None => return,
        };
        if self.is_phone_available(phone) {
            let pause = self.sign_in.as_ref().and_then(|sign_in| sign_in.pause.as_deref());
            if pause == Some(recoverable_cause) {
                self.resume(now, effects);
            }
        } else if self.activity() == Activity::Ready {
            match gone_since {
                None => self.pause(NO_MICROPHONE, now, effects),
                Some(since) if now.ms_since(since) >= UNREACHABLE_AFTER_MS => {
                    self.pause(UNREACHABLE, now, effects)
                }
                Some(_) => {}
            }
        }
    }

    /// Emits a status event, unless the agent is signed off.
    pub(super) fn emit_status(
        &self,
        name: &'static str,
        wrap_up: Option<WrapUpTime>,
        effects: &mut Vec<Effect>,
    ) {
        let is_forced = self.is_signing_out && name == "logout";
        let event =
            self.sign_in.clone().map(|sign_in| StatusEvent { name, sign_in, wrap_up, is_forced });
        effects.extend(event.map(|event| Effect::Status(Arc::clone(&self.config.number), event)));
    }

    pub(super) fn report_change(&mut self, now: Micros, effects: &mut Vec<Effect>) {
        let activity = self.activity();
        // A forced sign-out is stored at once, so that a restart cannot undo it.
        let sign_in = self.sign_in.as_ref().filter(|_| !self.is_signing_out);
        if (activity, sign_in) != (self.last_reported.0, self.last_reported.1.as_ref()) {
            if activity != self.last_reported.0 || self.calls.is_empty() {
                self.activity_since = now;
            }
            self.last_reported = (activity, sign_in.cloned());
            effects.push(Effect::AgentChanged {
                agent: Arc::clone(&self.config.number),
                activity,
                sign_in: sign_in.cloned(),
            });
        }
    }

    pub(super) fn view(&self) -> AgentView {
        AgentView {
            agent: Arc::clone(&self.config),
            sign_in: self.sign_in.clone(),
            activity: self.activity(),
            since: self.activity_since,
            phone: self.phone(),
            is_sip_registered: self.is_sip_registered,
            conversation: self.calls.first().cloned(),
            calls_today: self.calls_today,
            is_signing_out: self.is_signing_out,
            wrap_up_extendable_s: self.wrap_up.as_ref().map_or(0, |wrap_up| wrap_up.extendable_s),
        }
    }

    pub(super) fn skip_if_pstn(&mut self, now: Micros) {
        if self.phone() == Some(PhoneType::Pstn) {
            self.skip_until = self.skip_until.max(Some(now.plus_ms(RETRY_SKIP_MS)));
        }
    }
}
