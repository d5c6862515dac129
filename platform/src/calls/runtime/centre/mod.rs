//! The contact-centre and agent handling of the conversation task.

mod agent_events;
mod effects;
mod legs;

use std::sync::Arc;

use tokio::sync::oneshot;
use yunling_app::centre::agents::flow_calls::FlowSpec;
use yunling_app::compliance::caller_lists;
use yunling_app::config::snapshot::{Account, Application, Trunk};
use yunling_app::conversations::status_callbacks::StatusTarget;
use yunling_app::{App, AppError};
use yunling_domain::campaign::Variables;
use yunling_domain::centre::acd::QueueTicket;
use yunling_domain::centre::caller_list::{CallerList, Screening};
use yunling_domain::centre::operation::Refused;
use yunling_domain::centre::{Destination, Name, Prompt};
use yunling_domain::contents::Content;
use yunling_domain::conversation::centre::{Origin, Plan};
use yunling_domain::conversation::{Conversation, DialOptions, HangUpReason, Party};
use yunling_domain::{AccountId, ApplicationId, Lang, Number, error_code};
use yunling_store::attempts::NewAttempt;
use yunling_store::centre::voicemails::VoicemailOrigin;
use yunling_store::compliance::caller_lists::ListedCaller;
use yunling_switch_contract::Incoming;

pub(super) use self::agent_events::agent_at_phone;
use crate::calls::dispatch::admission::Permit;
use crate::calls::dispatch::call_admission::DialGrant;
use crate::calls::runtime::call_logic::CallLogic;
use crate::calls::runtime::playback::Prompts;
use crate::calls::runtime::task::Task;

/// A received INVITE that has no leg yet.
pub(crate) struct Invite {
    pub(crate) incoming: Incoming,
    pub(crate) trunk: Option<(Arc<Trunk>, Permit)>,
}

/// The task's state for a contact-centre call.
pub(crate) struct CentreCall {
    /// The account as it was configured when the call started.
    pub(crate) account: Arc<Account>,
    pub(crate) application: Arc<Application>,
    /// The customer's number in national form; empty if withheld.
    pub(crate) customer: String,
    pub(crate) user_data: Option<String>,
    pub(crate) is_masked: bool,
    /// The inbound number, or the requested caller ID.
    pub(crate) caller_id: Option<Number>,
    pub(crate) caller_id_pool: Option<String>,
    pub(crate) invite: Option<Box<Invite>>,
    /// The channel reserved for the first leg.
    pub(crate) permit: Option<Permit>,
    /// The customer's entries in the caller lists, if they were read when the call was stored.
    pub(crate) list_entries: Option<Vec<ListedCaller>>,
    /// Whether the account cannot pay for this inbound call.
    pub(crate) lacks_funds: bool,
    pub(crate) pending: Pending,
    /// The leg that replaced the customer's, if an agent's second line outlasted the customer's
    /// call.
    pub(crate) new_customer_leg: Option<Party>,
}

/// Data that an input or effect leaves for the next effect.
#[derive(Default)]
pub(crate) struct Pending {
    pub(super) prompt: Prompt,
    pub(super) voicemail: Option<Box<VoicemailOrigin>>,
    pub(super) reply: Option<oneshot::Sender<Result<(), Refused>>>,
}

impl CentreCall {
    pub(crate) fn new(
        app: &App,
        account: &AccountId,
        application: &ApplicationId,
    ) -> Result<Self, AppError> {
        let config = app.config();
        let found =
            config.account(account).cloned().zip(config.application(account, application).cloned());
        let (account, application) =
            found.ok_or_else(|| AppError::new(error_code::UNKNOWN_APPLICATION))?;
        Ok(Self {
            account,
            application,
            customer: String::new(),
            user_data: None,
            is_masked: false,
            caller_id: None,
            caller_id_pool: None,
            invite: None,
            permit: None,
            list_entries: None,
            lacks_funds: false,
            pending: Pending::default(),
            new_customer_leg: None,
        })
    }

    pub(crate) async fn into_logic(
        self,
        app: &App,
        origin: Origin,
        variables: Variables,
        status_target: Option<StatusTarget>,
    ) -> CallLogic {
        let screening = screen(app, &self, &origin).await;
        self.into_screened_logic(app, origin, variables, status_target, screening)
    }

    pub(super) fn into_screened_logic(
        self,
        app: &App,
        origin: Origin,
        mut variables: Variables,
        status_target: Option<StatusTarget>,
        screening: Screening,
    ) -> CallLogic {
        variables.insert("caller".to_owned(), self.customer.clone());
        variables.insert("called".to_owned(), self.called());
        let calls = &app.settings().calls;
        let plan = Plan {
            origin,
            routing: Arc::clone(&self.account.routing),
            application: self.application.id.clone(),
            variables,
            screening,
            record: self.application.record_agent_calls,
            dial: DialOptions { trunks: 1, ring_ms: calls.ring_ms, no_reply_ms: calls.no_reply_ms },
        };
        CallLogic {
            machine: Conversation::centre(plan),
            prompts: Prompts::Named {
                application: Arc::clone(&self.application),
                names: Default::default(),
                last_minute: None,
            },
            callee: None,
            cap: None,
            status_target,
            is_masked: self.is_masked,
            is_vip: screening.list == Some(CallerList::Vip),
            user_data: self.user_data.clone(),
            centre: Some(Box::new(self)),
        }
    }

    fn called(&self) -> String {
        self.caller_id.as_ref().map(Number::to_string).unwrap_or_default()
    }
}

/// Looks the customer up in the caller lists, and applies the inbound number's rules.
async fn screen(app: &App, call: &CentreCall, origin: &Origin) -> Screening {
    let CentreCall { account, customer, caller_id, list_entries, .. } = call;
    if matches!(origin, Origin::Agent { to, .. } if !matches!(to, Destination::Number(_))) {
        return Screening::default();
    }
    let hotline = caller_id.as_ref().filter(|_| matches!(origin, Origin::Inbound(_)));
    let list = match list_entries {
        Some(entries) => entries.first().map(|entry| entry.list),
        None => {
            caller_lists::list_of(app, &account.id, customer, hotline.map_or("", Number::national))
                .await
        }
    };
    let config = app.config();
    let is_blocked =
        hotline.and_then(|number| config.inbound_number(number)).is_some_and(|(_, rules)| {
            (list == Some(CallerList::Blocked) && !rules.admit_blocked)
                || (customer.is_empty() && rules.block_withheld)
        });
    let unpaid = call.lacks_funds.then_some(HangUpReason::OutOfFunds);
    Screening { list, refusal: is_blocked.then_some(HangUpReason::Blocked).or(unpaid) }
}

/// Builds the state of a call admitted by the dispatcher.
fn dispatched_call(
    app: &App,
    row: &NewAttempt,
    grant: &DialGrant,
    user_data: Option<String>,
) -> Result<CentreCall, AppError> {
    Ok(CentreCall {
        customer: grant.to.to_string(),
        caller_id: Some(grant.from.clone()),
        user_data,
        ..CentreCall::new(app, &row.account, &row.application)?
    })
}

/// Builds the call logic for an outbound call that starts in a flow.
pub(super) async fn flow_logic(
    app: &App,
    row: &NewAttempt,
    grant: &DialGrant,
    FlowSpec { flow, variables }: FlowSpec,
    user_data: Option<String>,
    status_target: Option<StatusTarget>,
) -> Result<CallLogic, AppError> {
    let origin = Origin::Flow { customer: grant.to.clone(), flow };
    Ok(dispatched_call(app, row, grant, user_data)?
        .into_logic(app, origin, variables, status_target)
        .await)
}

/// Builds the call logic for a campaign call that goes to a queue.
pub(super) async fn campaign_logic(
    app: &App,
    row: &NewAttempt,
    grant: &DialGrant,
    queue: Name,
    greeting: Vec<(Content, Lang)>,
    variables: Variables,
    user_data: Option<String>,
) -> Result<CallLogic, AppError> {
    let call = dispatched_call(app, row, grant, user_data)?;
    let origin = Origin::Outbound {
        customer: grant.to.clone(),
        greeting: Prompt { contents: greeting, ..Prompt::default() },
        ticket: QueueTicket::new(queue, row.application.clone(), app.clock().now()),
    };
    Ok(call.into_logic(app, origin, variables, None).await)
}

impl Task<'_> {
    fn centre(&mut self) -> &mut CentreCall {
        self.centre.as_mut().expect("only contact-centre calls have these effects")
    }

    /// Returns the variables that flows collected, except `caller` and `called`, which have their
    /// own fields.
    pub(super) fn collected_variables(&self) -> Variables {
        let mut variables = self.machine.variables().cloned().unwrap_or_default();
        variables.retain(|name, _| name != "caller" && name != "called");
        variables
    }
}
