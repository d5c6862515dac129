//! Performs the effects of the contact-centre logic.

use std::sync::Arc;
use std::time::Duration;

use serde_json::json;
use tokio::sync::oneshot;
use yunling_domain::centre::acd::QueueTicket;
use yunling_domain::centre::operation::{CallControl, Refused};
use yunling_domain::centre::{Name, acd, ivr};
use yunling_domain::conversation::centre::{Command, Effect, Message};
use yunling_domain::conversation::{Input, LegInput, Party};
use yunling_domain::{ConversationId, IdKind, Micros, Number};
use yunling_store::WritePriority;
use yunling_store::centre::queue_calls;
use yunling_store::centre::queue_calls::QueueCall;
use yunling_store::centre::voicemails::VoicemailOrigin;
use yunling_switch_contract as engine;
use yunling_switch_contract::EventKind;

use crate::calls::centre::journal::Entry;
use crate::calls::runtime::Invite;
use crate::calls::runtime::task::Task;

/// A slow database must not delay routing.
const LAST_AGENT_TIMEOUT: Duration = Duration::from_millis(500);

impl Task<'_> {
    pub(crate) async fn perform(&mut self, at: Micros, effect: Effect) {
        let (centres, row) = (&self.context.centres, &self.row.queued);
        match effect {
            Effect::NewLeg { party, target, info } => self.new_leg(at, party, target, info).await,
            Effect::LegChanged(party, info) => {
                let leg = self.leg_mut(party);
                leg.row.info = Some(info.clone());
                leg.writer.update_info(info);
            }
            Effect::Ring(party) => {
                self.engine
                    .send_or_hang_up(engine::Command::Ring { leg: self.leg(party).id.clone() })
                    .await;
                self.leg_mut(party).writer.mark_ringing(at);
                self.feed(
                    at,
                    Input::Leg(party, LegInput::Ringing { code: 180, early_media: false }),
                );
            }
            Effect::Answer(party) => {
                self.engine
                    .send_or_hang_up(engine::Command::Answer { leg: self.leg(party).id.clone() })
                    .await
            }
            Effect::ReferResult(party, code) => {
                self.engine
                    .send_or_hang_up(engine::Command::TransferResult {
                        leg: self.leg(party).id.clone(),
                        code,
                    })
                    .await
            }
            Effect::SendDtmf(party, digits) => {
                self.engine
                    .send_or_hang_up(engine::Command::SendDtmf {
                        leg: self.leg(party).id.clone(),
                        digits,
                    })
                    .await
            }
            Effect::ScreenPop(party) => self.switch_display_to_customer(party).await,
            Effect::ContinueSecondLine(party, to) => {
                let call = self.centre();
                (call.new_customer_leg, call.customer) = (Some(party), to.dial_string());
                (self.customer, self.is_vip) = (None, false);
            }
            Effect::LoadPrompt(prompt) => self.centre().pending.prompt = prompt,
            Effect::Acd(mut request) => {
                if let acd::AcdRequest::Enqueue(ticket) = &mut request {
                    ticket.last_agent = self.last_agent(&ticket.queue, at).await;
                }
                if let Some(notice) =
                    centres.send_acd_request(&row.account, &row.conversation_id, request)
                {
                    self.feed_next(at, Message::Acd(notice));
                }
            }
            Effect::CallWebhook { url, step, wait_s } => self.query_backend(at, url, step, wait_s),
            Effect::StartStream(spec) => self.start_flow_stream(at, spec),
            Effect::StopStream => self.stop_awaited_stream(at).await,
            Effect::MarkVoicemail(flow, step) => {
                let call = self.centre();
                call.pending.voicemail = Some(Box::new(VoicemailOrigin {
                    conversation: row.conversation_id.clone(),
                    caller: call.customer.clone(),
                    called: call.called(),
                    flow: flow.to_string(),
                    step: step.to_string(),
                    is_masked: call.is_masked,
                }));
            }
            Effect::StoreCallBack(ticket) => {
                let is_stored = self.store_call_back(at, ticket).await.is_some();
                self.feed_next(at, Message::CallBackStored(is_stored));
            }
            Effect::StoreQueueVisit(visit) => centres
                .journal
                .add(&row.account, Entry::QueueVisit(row.conversation_id.clone(), visit)),
            Effect::Agent(agent, event) => {
                self.notify_agent(agent, event);
                self.schedule_checkpoint();
            }
            Effect::CommandReply(result) => {
                if let Some(reply) = self.centre().pending.reply.take() {
                    let _ = reply.send(result);
                }
            }
        }
    }

    async fn last_agent(&mut self, queue: &str, now: Micros) -> Option<Name> {
        let (app, call) = (&self.context.app, self.centre());
        let since =
            now.plus_days(-i64::from(call.account.routing.queues.get(queue)?.same_agent_days?));
        let number = Number::parse_dialable(&call.customer).ok()?.stored();
        let found = yunling_store::centre::agents::last_agent_for(
            app.store().reader(),
            &call.account.id,
            &number,
            since,
        );
        let found = tokio::time::timeout(LAST_AGENT_TIMEOUT, found).await.ok()?;
        found
            .inspect_err(|error| tracing::warn!(%error, "failed to look up the last agent"))
            .ok()?
            .map(Name::from)
    }

    async fn store_call_back(&mut self, now: Micros, mut ticket: QueueTicket) -> Option<()> {
        self.context.app.store().writer().confirm_available().await.ok()?;
        ticket.last_agent = self.last_agent(&ticket.queue, now).await;
        let (context, row, variables) =
            (self.context, &self.row.queued, self.collected_variables());
        let centre = self.centre();
        let call = QueueCall {
            id: ConversationId::new(context.app.ids().generate(IdKind::Conversation)),
            to: Number::parse_dialable(&centre.customer).ok()?,
            from: centre.caller_id.clone(),
            caller_id_pool: centre.caller_id_pool.clone(),
            ticket,
            variables,
            user_data: centre.user_data.clone(),
            is_call_back: true,
            is_masked: centre.is_masked,
            created_by: None,
            tries: 0,
            due_at: now,
        };
        // Do not promise a call-back that the outbound policy would refuse.
        centre.application.allowed_classes.get(&call.to.class())?;
        if context.centres.has_call_back(&row.account, &call) {
            return Some(());
        }
        let (account, stored) = (row.account.clone(), call.clone());
        let written = context.app.store().writer().write(WritePriority::Live, move |tx| {
            Box::pin(async move { queue_calls::insert(tx, &account, &stored).await })
        });
        written
            .await
            .inspect_err(|error| tracing::warn!(%error, "failed to store a call-back"))
            .ok()?;
        context.centres.add_outbound(&row.account, call, Some(row.conversation_id.clone()));
        Some(())
    }

    fn query_backend(
        &mut self,
        now: Micros,
        url: Option<String>,
        step: Option<(Name, Name)>,
        wait_s: u32,
    ) {
        let (centres, live, row, variables) = (
            Arc::clone(&self.context.centres),
            Arc::clone(&self.live),
            &self.row.queued,
            self.collected_variables(),
        );
        let (call, (flow, step)) = (self.centre(), step.unwrap_or_default());
        let body = json!({
            "type": if url.is_some() { "flow.ask" } else { "inbound.route" },
            "accountSid": row.account,
            "appSid": row.application,
            "conversationSid": row.conversation_id,
            "callSid": row.call_id,
            "caller": call.customer,
            "called": call.called(),
            "flow": flow,
            "step": step,
            "variables": variables,
            "timestamp": now.compact_timestamp(call.account.zone),
        });
        let (application, id) =
            (Arc::clone(&call.application), format!("msg_{}_{}", row.call_id, now.0));
        tokio::spawn(async move {
            let reply = match url.as_deref().or(application.inbound_url.as_deref()) {
                Some(url) => {
                    centres
                        .http_client()
                        .request(
                            url,
                            (&id, &body.to_string()),
                            &application.webhook_secrets,
                            wait_s,
                            now,
                        )
                        .await
                }
                None => {
                    Err("the number has no `to`, and its application no `inbound_url`".to_owned())
                }
            };
            live.notify(Message::WebhookReply(reply.and_then(|body| ivr::Reply::parse(&body))));
        });
    }

    /// Handles a message from the ACD, the back end or an agent.
    pub(crate) fn on_centre_message(
        &mut self,
        message: Message,
        invite: Option<Box<Invite>>,
        reply: Option<oneshot::Sender<Result<(), Refused>>>,
    ) {
        let now = self.clock.now();
        if let Some(centre) = &mut self.centre {
            (centre.pending.reply, centre.invite) = (reply, invite);
            return self.feed_next(now, message);
        }
        // A notice or click-to-call on an agent's phone supports only `hangup`.
        let is_hang_up = match message {
            Message::Command(
                agent,
                Command::Control(control @ (CallControl::HangUp | CallControl::ForcedHangUp)),
            ) => {
                let mut legs = self.legs.iter_mut().take(2);
                let mut own_leg = legs.find(|leg| leg.occupied_agent.as_ref() == Some(&agent));
                if let Some(leg) = &mut own_leg {
                    leg.is_forced_off = control == CallControl::ForcedHangUp;
                }
                own_leg.is_some()
            }
            _ => false,
        };
        if is_hang_up {
            self.live.cancel.cancel();
        }
        if let Some(reply) = reply {
            let _ = reply.send(if is_hang_up { Ok(()) } else { Err(Refused::CallState) });
        }
    }

    /// Translates a SIP phone's hold, transfer or forward into a message.
    pub(crate) fn phone_message(&self, party: Party, event: &EventKind) -> Option<Message> {
        let account = &self.centre.as_ref()?.account;
        // A phone may name a colleague by their SIP user, `1002.<account sid>`.
        let resolve = |user: &str| {
            let number =
                user.strip_suffix(account.id.as_str()).and_then(|user| user.strip_suffix('.'));
            account.routing.resolve_dialled(number.unwrap_or(user))
        };
        Some(match event {
            EventKind::Held => Message::PhoneHold(party, true),
            EventKind::Resumed => Message::PhoneHold(party, false),
            EventKind::TransferRequested { replaces: Some(replaced), .. } => {
                let is_ours = self.legs.iter().any(|leg| leg.id == *replaced);
                Message::Refer(party, is_ours.then_some(CallControl::ConsultComplete))
            }
            EventKind::TransferRequested { target, .. } => {
                let can_dial = self.context.app.store().writer().is_available();
                Message::Refer(
                    party,
                    resolve(target).filter(|_| can_dial).map(CallControl::Transfer),
                )
            }
            EventKind::Forwarded { target } => Message::Forwarded(party, resolve(target)?),
            _ => return None,
        })
    }
}
