//! Dials every outgoing leg, through [`Task::dial_leg`].
//!
//! A leg to a number passes the outbound policy, acquires a trunk channel, is committed as invited
//! with its funds, and then sends its INVITE. A leg to an agent's SIP phone or WebPhone is stored
//! and then rung.

use std::sync::Arc;
use std::time::{Duration, Instant};

use yunling_app::compliance::safeguards::NumberCheck;
use yunling_app::requests::trace_context;
use yunling_domain::centre::PhoneType;
use yunling_domain::conversation::centre::LegInfo;
use yunling_domain::conversation::{ConversationPhase, Input, LegInput, Party};
use yunling_domain::event::EventBody;
use yunling_domain::policy::Rule;
use yunling_domain::{EndKind, Fault, Micros, Termination};
use yunling_store::StoreError;
use yunling_store::attempts::DialPriority;
use yunling_switch_contract::{Command, Dial, DialPhone, PhoneId};

use super::call_logic::Aborted;
use super::funds::LegFunds;
use super::invitation::Refusal;
use super::leg::{LegStage, TrunkRoute};
use super::task::{Alarm, Task};
use crate::calls::dispatch::admission::WaitsFor;
use crate::calls::dispatch::call_admission::{AdmissionResult, DialGrant, DialRequest};
use crate::calls::trunks::trunk;

/// How long a leg may wait for a channel while a person is on the phone.
const LIVE_WAIT_S: u32 = 2;
/// How often a leg polls its next trunk for a free channel.
const POLL_MS: u32 = 50;
const COMMIT_POLL_MS: u32 = 250;

enum ChannelResult {
    Acquired,
    RetryIn(u32),
    Failed(EndKind, String),
}

impl Task<'_> {
    /// Dials a leg of any call type. An `attempt` above 0 fails over to the route's next trunk.
    pub(super) async fn dial_leg(
        &mut self,
        at: Micros,
        party: Party,
        attempt: u8,
    ) -> Result<(), Aborted> {
        if let Some(info) =
            self.leg(party).row.info.clone().filter(|info| info.endpoint != PhoneType::Pstn)
        {
            Box::pin(self.dial_phone(at, party, info)).await;
            return Ok(());
        }
        if self.needs_confirm_key(party) {
            self.feed(at, Input::Leg(party, LegInput::ConfirmKeyRequired));
        }
        let max_wait = &self.context.app.settings().calls.queue_max_wait;
        let wait_s = match self.leg(party).row.priority {
            DialPriority::Interactive => LIVE_WAIT_S,
            DialPriority::Captcha => max_wait.captchas_s,
            DialPriority::Notice | DialPriority::Batch => max_wait.notices_s,
        };
        let leg = self.leg_mut(party);
        (leg.attempt, leg.stage) = (attempt, LegStage::Pending);
        leg.deadline = Instant::now() + Duration::from_secs(wait_s.into());
        self.dial_trunk(at, party).await
    }

    /// Dials a number if a channel is free. Otherwise sets a timer, so that the task can serve
    /// other legs while it waits.
    pub(super) async fn dial_trunk(&mut self, at: Micros, party: Party) -> Result<(), Aborted> {
        let is_first = self.leg(party).attempt == 0;
        match if is_first { self.acquire_channel(at, party) } else { self.fail_over(at, party) } {
            ChannelResult::Acquired => self.commit_invite(at, party).await?,
            ChannelResult::RetryIn(ms) => {
                self.feed(at, Input::Leg(party, LegInput::WaitingForChannel));
                self.timers.arm(Alarm::Channel(party), Instant::now(), ms);
            }
            ChannelResult::Failed(kind, text) => self.fail_leg(at, party, kind, &text),
        }
        Ok(())
    }

    fn acquire_channel(&mut self, at: Micros, party: Party) -> ChannelResult {
        let leg = &mut self.legs[usize::from(party.0)];
        let result = match leg.grant.take() {
            Some(grant) => AdmissionResult::Pass(grant),
            None => self.context.call_admission.admit(
                &self.context.app.config(),
                DialRequest {
                    reserved_permit: leg.permit.take(),
                    ..DialRequest::from_attempt(&leg.row)
                },
                at,
            ),
        };
        let deadline = leg.deadline;
        let is_within_deadline =
            |ms: &u32| Instant::now() + Duration::from_millis((*ms).into()) <= deadline;
        let (rule, fault) = match result {
            AdmissionResult::Pass(grant) => return self.apply_grant(at, party, *grant),
            // No channel can be leased during an outage.
            AdmissionResult::Wait(blocked)
                if blocked.is_lease_pending
                    && self.centre.is_some()
                    && !self.context.app.store().writer().is_available() =>
            {
                leg.deadline = Instant::now() + Duration::from_secs(LIVE_WAIT_S.into());
                return ChannelResult::RetryIn(COMMIT_POLL_MS);
            }
            // Wait only for a rate limit (docs/spec/RESOLUTIONS.md, at its limit).
            AdmissionResult::Wait(blocked) => {
                match (ms_until(blocked.until, at).filter(is_within_deadline), &blocked.waits_for) {
                    (Some(ms), _) => return ChannelResult::RetryIn(ms),
                    (None, WaitsFor::Channel(limit)) => (limit.clone(), blocked.expiry().1),
                    (None, WaitsFor::Trunks) => {
                        (Rule::TrunksDown.name().to_owned(), blocked.expiry().1)
                    }
                }
            }
            AdmissionResult::Refuse { code, rule } => (rule.to_owned(), code.fault),
            AdmissionResult::Defer { rule, .. } => (rule.name().to_owned(), Fault::Client),
        };
        self.record_refusal(at, party, &rule, fault);
        ChannelResult::Failed(EndKind::Refused, rule)
    }

    fn record_refusal(&mut self, at: Micros, party: Party, rule: &str, fault: Fault) {
        tracing::info!(%party, rule, "a leg was rejected by the outbound policy or a limit");
        let leg = self.leg_mut(party);
        (leg.row.rule, leg.refusal_fault, leg.route) = (Some(rule.to_owned()), Some(fault), None);
        self.live.log.emit_refusal(at, party, rule.to_owned());
    }

    fn apply_grant(&mut self, at: Micros, party: Party, grant: DialGrant) -> ChannelResult {
        let DialGrant { application: _, trunks, permit, to, from, rule, route, funds } = grant;
        let event = EventBody::PolicyDecided {
            rule: rule.name().to_owned(),
            allowed: true,
            from: Some(from.clone()),
            trunks: trunks.iter().map(|trunk| trunk.name.to_string()).collect(),
            route: route.as_ref().map(ToString::to_string),
        };
        self.emit(at, Some(party), event);
        self.feed(at, Input::Leg(party, LegInput::Routed { trunks: trunks.len() }));
        let (app, leg) = (&self.context.app, self.leg_mut(party));
        let checks = leg.checks.get_or_insert_default();
        (checks.number, checks.funds) = (NumberCheck::new(app, &leg.row, party), funds);
        leg.row.from_number = Some(from.stored());
        leg.row.rule.get_or_insert_with(|| rule.name().to_owned());
        leg.route = Some(TrunkRoute { trunks, current: 0, to, from });
        leg.permit = Some(permit);
        ChannelResult::Acquired
    }

    /// Releases the channel on the failed trunk, and takes one on the next.
    fn fail_over(&mut self, at: Micros, party: Party) -> ChannelResult {
        let unreachable = |text: &str| ChannelResult::Failed(EndKind::Unreachable, text.to_owned());
        let (context, leg) = (self.context, self.leg_mut(party));
        let next = usize::from(leg.attempt);
        let route = leg.route.as_mut().filter(|route| next < route.trunks.len());
        let (Some(route), Some(permit)) = (route, &mut leg.permit) else {
            return unreachable("no more trunks to try");
        };
        let (failed_trunk, trunk) = (&route.trunks[route.current].name, &route.trunks[next]);
        if context.trunk_monitor.is_unavailable(&trunk.name) {
            context.trunk_monitor.record_skipped(&trunk.name);
            return unreachable("the trunk is down or being drained");
        }
        permit.release_trunk(failed_trunk);
        let share = context.call_admission.share(leg.row.priority);
        match context
            .call_admission
            .with_port(share, at, || context.admission.acquire_trunk(trunk, share, at))
        {
            Ok(channel) => {
                context.trunk_monitor.record_failover(failed_trunk);
                permit.merge(channel);
                route.current = next;
                ChannelResult::Acquired
            }
            Err(blocked) if Instant::now() < leg.deadline => ChannelResult::RetryIn(
                ms_until(blocked.until, at).map_or(POLL_MS, |ms| ms.min(POLL_MS)),
            ),
            Err(blocked) => {
                tracing::info!(trunk = %trunk.name, limit = blocked.limit(), "the next trunk has no free line");
                unreachable("no line is free on this trunk")
            }
        }
    }

    /// Commits the leg as invited, then sends the INVITE at once or in its pacing slot.
    async fn commit_invite(&mut self, at: Micros, party: Party) -> Result<(), Aborted> {
        let leg = &mut self.legs[usize::from(party.0)];
        let route = leg.route.as_ref().expect("a leg with a channel has a route");
        let (trunk, attempt) = (Arc::clone(&route.trunks[route.current]), leg.attempt);
        let committing_at = self.context.app.clock().now();
        let checks = leg.checks.clone().unwrap_or_default();
        match Box::pin(leg.writer.mark_invited(at, &leg.row, &trunk.name, attempt, checks)).await {
            Ok(None) => {
                if let Some(funds) = leg.checks.take().and_then(|checks| checks.funds) {
                    leg.funds = Some(LegFunds::new(&funds.reservation));
                }
            }
            Ok(Some(refusal)) => return Box::pin(self.on_refused(at, party, refusal)).await,
            Err(error) => {
                if (party, attempt) == (Party::FIRST, 0) && self.row.invited_at.is_none() {
                    tracing::warn!(%error, leg = %leg.id, "failed to mark a leg as invited; it is not dialled");
                    return Err(Aborted::Retry);
                }
                self.on_commit_failed(party, &error);
                return Ok(());
            }
        }
        if let Some(initiated) = leg.initiated.take() {
            self.outbox.emit(initiated);
        }
        let now = self.context.app.clock().now();
        let send_at = leg.permit.as_ref().map(|permit| permit.schedule_invite(committing_at, now));
        match ms_until(send_at.filter(|send_at| *send_at > now), now) {
            Some(ms) => {
                self.feed(at, Input::Leg(party, LegInput::WaitingForChannel));
                self.timers.arm(Alarm::Invite(party), Instant::now(), ms);
            }
            None => self.send_invite(at, party).await,
        }
        Ok(())
    }

    async fn on_refused(
        &mut self,
        at: Micros,
        party: Party,
        refusal: Refusal,
    ) -> Result<(), Aborted> {
        let row = &self.leg(party).row;
        let (rule, fault) = match refusal {
            Refusal::Callee(rule) => (rule, Fault::Client),
            Refusal::NoFunds(shortfall) if row.priority == DialPriority::Batch => {
                return Err(Aborted::NoFunds(shortfall));
            }
            Refusal::NoFunds(shortfall) => {
                if self.centre.is_some() && party == Party::FIRST {
                    let centres = &self.context.centres;
                    centres.keep_unpaid_queue_call(&row.account, &row.conversation_id).await;
                }
                (shortfall.rule, shortfall.code().fault)
            }
        };
        // Only a first leg has another priority, and no one has seen that call start.
        if row.priority != DialPriority::Interactive {
            return Err(Aborted::Refused(rule.name(), fault));
        }
        self.record_refusal(at, party, rule.name(), fault);
        self.fail_leg(at, party, EndKind::Refused, rule.name());
        Ok(())
    }

    /// A contact-centre leg waits out a short outage, because its caller hears music or ringback.
    fn on_commit_failed(&mut self, party: Party, error: &StoreError) {
        let (now, leg) = (self.clock.now(), self.leg(party));
        let limit_ms = i64::from(self.context.app.settings().calls.outage_hold_s) * 1_000;
        // An offer's wait is limited by its queue.
        let is_offer = leg.row.info.as_ref().is_some_and(|info| info.queue.is_some())
            && self.machine.phase() != ConversationPhase::Connected;
        let may_wait =
            is_offer || (self.centre.is_some() && now.ms_since(leg.row.created_at) < limit_ms);
        if may_wait && leg.writer.is_waiting_for_database() {
            self.feed(now, Input::Leg(party, LegInput::WaitingForChannel));
            return self.timers.arm(Alarm::Commit(party), Instant::now(), COMMIT_POLL_MS);
        }
        tracing::warn!(%error, leg = %leg.id, "failed to store a leg; it is not dialled");
        self.fail_leg(now, party, EndKind::NoCapacity, "failed to store the leg");
    }

    pub(super) async fn retry_commit(&mut self, at: Micros, party: Party) -> Result<(), Aborted> {
        if self.leg(party).route.is_some() {
            return self.commit_invite(at, party).await;
        }
        self.dial_leg(at, party, 0).await?;
        if self.leg(party).stage == LegStage::InEngine {
            // This restarts the ring timers.
            self.feed(at, Input::Leg(party, LegInput::InviteSent));
        }
        Ok(())
    }

    /// Sends the INVITE of a leg that is committed as invited.
    pub(super) async fn send_invite(&mut self, at: Micros, party: Party) {
        self.register_forward(party);
        let leg = &mut self.legs[usize::from(party.0)];
        let route = leg.route.as_ref().expect("a leg with a channel has a route");
        let (trunk, attempt) = (Arc::clone(&route.trunks[route.current]), leg.attempt);
        if trace_context::is_enabled() {
            leg.span = tracing::info_span!("leg", call = %leg.id, trunk = %trunk.name, attempt, end = tracing::field::Empty);
        }
        let dial = Dial {
            leg: leg.id.clone(),
            owner: self.route.owner(),
            attempt,
            peer: trunk::peer(&trunk),
            to: trunk::called_number(&route.to, &trunk, &self.context.app.config()),
            from: trunk::caller_id(&route.from, &trunk),
            codecs: trunk::codecs(&trunk),
            max_forwards: self.max_forwards,
            port: leg.permit.as_mut().and_then(|permit| permit.port.take()),
        };
        // Read before sending, so that no response has an earlier timestamp.
        let sent_at = self.clock.now();
        if self.send_to_engine(at, party, Command::Dial(Box::new(dial))).await {
            self.context.trunk_monitor.record_dialled(&trunk.name, at);
            self.feed(sent_at, Input::Leg(party, LegInput::InviteSent));
        }
    }

    /// Rings an agent's SIP phone or WebPhone, which takes no trunk channel.
    async fn dial_phone(&mut self, at: Micros, party: Party, info: LegInfo) {
        let agent = self.agent_ref(info.agent.unwrap_or_default());
        let is_browser = info.endpoint == PhoneType::Browser;
        let from = match self.leg(party).consulting_agent.clone() {
            // A WebPhone page gets the number from its events, masked if necessary.
            _ if is_browser => String::new(),
            Some(colleague) => colleague.to_string(),
            None => self.customer_display_number(&agent.number),
        };
        let label = info.queue.filter(|_| !is_browser).and_then(|name| {
            let queue = self.centre.as_ref()?.account.routing.queues.get(&name)?;
            Some(queue.title.as_deref().unwrap_or(&name).to_owned())
        });
        let leg = &mut self.legs[usize::from(party.0)];
        if let Err(error) = leg.writer.ensure_stored(&leg.row, None).await {
            return self.on_commit_failed(party, &error);
        }
        if let Some(initiated) = leg.initiated.take() {
            self.outbox.emit(initiated);
        }
        let page = is_browser.then(|| {
            self.context
                .centres
                .with_agent_stream(&agent, |stream| stream.assign_web_leg(&leg.id, leg.auto_answer))
        });
        let dial = DialPhone {
            leg: leg.id.clone(),
            owner: self.route.owner(),
            phone: PhoneId { account: agent.account.as_str().into(), user: agent.number },
            page,
            from,
            label,
            auto_answer: leg.auto_answer,
            max_forwards: self.max_forwards,
        };
        self.send_to_engine(at, party, Command::DialPhone(Box::new(dial))).await;
    }

    /// Sends a dial command. If the engine is overloaded, ends the leg and returns false.
    async fn send_to_engine(&mut self, at: Micros, party: Party, command: Command) -> bool {
        // The node may have been paused since the leg was committed.
        if !self.ownership.confirm().await {
            return false;
        }
        self.leg_mut(party).stage = LegStage::InEngine;
        let is_sent = self.engine.send(command).await;
        if !is_sent {
            self.fail_leg(at, party, EndKind::NoCapacity, "the call engine is overloaded");
        }
        is_sent
    }

    /// Ends a leg that is not in the engine.
    pub(super) fn fail_leg(&mut self, at: Micros, party: Party, kind: EndKind, text: &str) {
        self.timers.disarm(Alarm::Channel(party));
        self.timers.disarm(Alarm::Commit(party));
        self.timers.disarm(Alarm::Invite(party));
        self.leg_mut(party).stage = LegStage::Ended;
        let termination = Termination { text: text.to_owned(), ..Termination::new(kind) };
        self.feed(at, Input::Leg(party, LegInput::Ended(termination)));
    }
}

fn ms_until(until: Option<Micros>, now: Micros) -> Option<u32> {
    u32::try_from(until?.ms_since(now).max(0) + 1).ok()
}
