//! Passes a SIP request to the node that runs its account's contact centre.
//!
//! That node replies to the sender itself and names its own address in Contact and SDP, so the
//! call does not depend on the node that received the INVITE.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::sync::Semaphore;
use yunling_domain::AccountId;
use yunling_switch_contract::{RequestKind, RouteDecision, UnroutedRequest};

use super::{ContactCentres, has_contact_centre, inbound};
use crate::cluster::internal::Datagram;

const MAX_IN_FLIGHT: usize = 256;
const MAX_CALLS: usize = 65_536;
/// When the table is full, calls older than this are dropped. By then their dialogs bypass this
/// node.
const MAX_SETUP_TIME: Duration = Duration::from_secs(180);

/// The nodes that INVITEs were forwarded to, for routing the CANCELs and ACKs that follow.
pub(super) struct ForwardedCalls {
    calls: Mutex<HashMap<String, ForwardedCall>>,
    in_flight: Arc<Semaphore>,
}

#[derive(Clone)]
struct ForwardedCall {
    node: String,
    owner: (AccountId, Option<String>),
    source: IpAddr,
    at: Instant,
}

impl Default for ForwardedCalls {
    fn default() -> Self {
        Self { calls: Mutex::default(), in_flight: Arc::new(Semaphore::new(MAX_IN_FLIGHT)) }
    }
}

impl ForwardedCalls {
    fn remember(&self, call_id: &str, call: &ForwardedCall) {
        let mut calls = self.calls.lock();
        if calls.len() >= MAX_CALLS {
            calls.retain(|_, call| call.at.elapsed() < MAX_SETUP_TIME);
            if calls.len() >= MAX_CALLS / 2 {
                calls.clear();
            }
        }
        calls.insert(call_id.to_owned(), call.clone());
    }
}

impl ContactCentres {
    pub(crate) fn route_sip(&self, request: &UnroutedRequest<'_>) -> RouteDecision {
        let Some(cluster) = self.cluster().cloned() else { return RouteDecision::Here };
        // The request may have waited out a pause, and been sent to another node meanwhile.
        if request.purpose != RequestKind::FollowUp && cluster.is_in_doubt() {
            return RouteDecision::Refused;
        }
        let earlier_route = self.forwarded.calls.lock().get(request.call_id).cloned();
        let earlier_route = earlier_route
            .filter(|call| call.source == request.source.ip() && cluster.is_reachable(&call.node));
        let find_route = || {
            let owner = self.owner_of(&request.purpose)?;
            let node = cluster.serving_node(&owner.0, owner.1.as_deref())?;
            let (source, at) = (request.source.ip(), Instant::now());
            (!cluster.is_own(&node)).then_some(ForwardedCall { node, owner, source, at })
        };
        let Some(call) = earlier_route.or_else(find_route) else { return RouteDecision::Here };
        let slot = Arc::clone(&self.forwarded.in_flight).try_acquire_owned();
        let (Some(serialise), Ok(slot)) = (request.datagram, slot) else {
            return if request.purpose == RequestKind::FollowUp {
                RouteDecision::Here
            } else {
                RouteDecision::Refused
            };
        };
        if matches!(request.purpose, RequestKind::PhoneCall(_) | RequestKind::TrunkCall { .. }) {
            self.forwarded.remember(request.call_id, &call);
        }
        let datagram = Datagram::new(call.owner, request, &serialise());
        tokio::spawn(async move {
            cluster.forward_sip(&call.node, &datagram).await;
            drop(slot);
        });
        RouteDecision::Forwarded
    }

    /// Returns the account and agent that a request is for, if the account has a contact centre.
    fn owner_of(&self, purpose: &RequestKind) -> Option<(AccountId, Option<String>)> {
        let config = self.app.config();
        let (account, agent) = match purpose {
            RequestKind::Register(phone) | RequestKind::PhoneCall(phone) => {
                let account = config.account(&AccountId::new(Arc::clone(&phone.account)))?;
                (account, Some(phone.user.to_string()))
            }
            // The ACD's owner has every agent's lamp.
            RequestKind::Subscribe(phone) => {
                (config.account(&AccountId::new(Arc::clone(&phone.account)))?, None)
            }
            RequestKind::TrunkCall { trunks, users } => {
                (inbound::find_number(&config, trunks, users.each_ref())?.1, None)
            }
            RequestKind::FollowUp => return None,
        };
        has_contact_centre(account).then(|| (account.id.clone(), agent))
    }

    /// Handles a request forwarded by the node that received it.
    pub(crate) async fn receive_forwarded(&self, datagram: Datagram) {
        if datagram.is_initial {
            // Route it again by the current assignments, so that it cannot loop between nodes.
            self.forwarded.calls.lock().remove(&datagram.call_id);
            let lookup = self.app.remote_centre_node(&datagram.account, datagram.agent.as_deref());
            if let Err(error) = lookup.await {
                return tracing::warn!(%error, "dropped a forwarded SIP request");
            }
        }
        if let Ok(context) = self.ready().await {
            context.engine.inject(&datagram.bytes(), datagram.source);
        }
    }
}
