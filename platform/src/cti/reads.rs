//! The requests that return data and change nothing. They run beside the connection, so that a slow
//! query delays no event or command.

use std::sync::Arc;

use serde_json::{Value, json};
use yunling_app::AppError;
use yunling_app::centre::agents::{self, directory};
use yunling_app::ports::AgentRef;
use yunling_domain::centre::acd::QueueView;
use yunling_domain::centre::operation::{Params, Refused};
use yunling_domain::error_code;

use crate::calls::ContactCentres;
use crate::calls::centre::stream::flag;

pub(super) const NAMES: &[&str] = &["directory", "queueStatus", "history", "customerHistory"];

pub(super) struct Reader {
    pub(super) centres: Arc<ContactCentres>,
    pub(super) agent: AgentRef,
    pub(super) tokenises_numbers: bool,
}

impl Reader {
    /// Returns the reply's `data`.
    pub(super) async fn read(&self, op: &str, params: Params<'_>) -> Result<Value, AppError> {
        let writer = self.centres.app.store().writer();
        match op {
            "directory" => self.directory(params),
            "queueStatus" => self.queue_status().await,
            "history" => writer.unless_unavailable(Box::pin(self.own_calls(params))).await,
            "customerHistory" => {
                writer.unless_unavailable(Box::pin(self.customer_calls(params))).await
            }
            _ => Err(AppError::field(error_code::BAD_PARAMETER, "op", "unknown operation")),
        }
    }

    fn directory(&self, params: Params<'_>) -> Result<Value, AppError> {
        let app = &self.centres.app;
        let found = directory::search(app, &self.agent, &directory::Search::parse(params)?)?;
        let (is_supervisor, now) = (agents::is_supervisor(app, &self.agent), app.clock().now());
        let colleagues = found.agents.iter().map(|view| {
            let cause = view.pause_cause().unwrap_or_default();
            let call = view.conversation.as_ref().filter(|_| is_supervisor);
            json!({
                "agentNo": view.agent.number,
                "agentName": view.agent.name.as_deref().unwrap_or_default(),
                "activity": view.activity.name(),
                "pauseCause": cause,
                "pauseTitle": found.routing.pause_title(cause).unwrap_or_default(),
                "statusSeconds": seconds(now.ms_since(view.since)),
                "unavailableCause": view.unavailable().map_or("", |cause| cause.name()),
                "conversationSid": call.map_or("", |id| id.as_str()),
            })
        });
        Ok(json!({
            "agents": colleagues.collect::<Value>().to_string(),
            "agentCount": found.agent_count.to_string(),
            "queues": queue_list(&found.queues),
            "queueCount": found.queue_count.to_string(),
        }))
    }

    async fn queue_status(&self) -> Result<Value, AppError> {
        let totals = self.centres.totals_today(&self.agent).await;
        let status = self.centres.queue_status(&self.agent).ok_or(Refused::SignedOff)?;
        let mut data = json!({
            "waiting": status.waiting.to_string(),
            "longestWaitSeconds": seconds(status.longest_wait_ms),
            "queues": queue_list(&status.queues),
        });
        if let Some(totals) = totals {
            let today = json!({
                "calls": totals.calls.to_string(),
                "missed": totals.missed.to_string(),
                "talkSeconds": seconds(totals.talking_ms(self.centres.app.clock().now())),
            });
            data["today"] = json!(today.to_string());
        }
        Ok(data)
    }
}

fn queue_list(queues: &[QueueView]) -> String {
    let entries = queues.iter().map(|view| {
        json!({
            "name": view.queue.name,
            "title": view.queue.title.as_deref().unwrap_or(&view.queue.name),
            "isOpen": flag(view.is_open),
            "waiting": view.waiting.to_string(),
            "longestWaitSeconds": seconds(view.longest_wait_ms),
            "free": view.free.to_string(),
            "onDuty": view.on_duty.to_string(),
        })
    });
    entries.collect::<Value>().to_string()
}

fn seconds(ms: i64) -> String {
    (ms.max(0) / 1_000).to_string()
}
