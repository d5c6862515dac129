//! Runs the phones' busy lamps.
//!
//! The platform is polled for the watched agents' states. No lamp can stay wrong, bursts are merged
//! (RFC 4235 §3.10), and calls do no work for lamps.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Instant;

use yunling_switch_contract::PhoneId;

use super::Core;
use super::sip_sender::SipSender;
use crate::phones::{Identity, MAX_SUBSCRIPTIONS, Subscriber};
use crate::sip::call::{Hop, Status};
use crate::sip::stack::{Message, Target};

const POLLS_PER_SECOND: u32 = 5;
/// Credentials cost more to read than lamps.
const POLLS_PER_CREDENTIAL_CHECK: u32 = 2 * POLLS_PER_SECOND;

/// Starts the task that sends NOTIFYs until the sockets close.
pub(super) fn start(core: &Arc<Core>) {
    // Separate from that of calls, with capacity for one NOTIFY per subscription.
    let sender = SipSender::new(Arc::clone(&core.stack), MAX_SUBSCRIPTIONS);
    let (weak, interval) = (Arc::downgrade(core), core.timers.one_second / POLLS_PER_SECOND);
    core.supervisor.spawn("busy lamps", move || {
        let (weak, sender) = (weak.clone(), Arc::clone(&sender));
        async move {
            for round in (0..POLLS_PER_CREDENTIAL_CHECK).cycle() {
                let open = sender.while_open(tokio::time::sleep(interval)).await;
                let Some(core) = open.and_then(|()| weak.upgrade()) else { break };
                poll(&core, &sender, round == 0).await;
            }
            Ok(())
        }
    });
}

/// Locks for one agent at a time, because the sockets' readers need the same lock.
async fn poll(core: &Core, sender: &Arc<SipSender>, checks_credentials: bool) {
    let watchers = core.subscriptions.lock().watchers();
    let mut lamps = HashMap::new();
    let mut lamp_of = |agent: &PhoneId| {
        lamps.entry(agent.clone()).or_insert_with(|| core.sink.lamp(agent)).clone()
    };
    for watcher in &watchers {
        let requests = {
            let mut subscriptions = core.subscriptions.lock();
            if checks_credentials {
                subscriptions.check_credentials(watcher, &core.sink.phone_credentials(watcher));
            }
            subscriptions.poll(watcher, &mut lamp_of, Instant::now())
        };
        for (request, flow) in requests {
            sender.send_detached(request, Hop::ReplyTo(flow)).await;
        }
        tokio::task::coop::consume_budget().await;
    }
}

/// Handles a SUBSCRIBE and returns its response. A refresh is authenticated too, because it can
/// redirect the NOTIFYs.
pub(super) fn subscribe(
    core: &Core,
    request: &Message,
    identity: &Identity,
    flow: Target,
) -> Result<Status, Status> {
    let credential = core.registrar.authenticate(request, identity, flow)?;
    let contact = core.registrar.find(&identity.phone, |contact| contact.flow == flow);
    let subscriber = Subscriber {
        flow,
        local: core.stack.local_endpoint_for_source(&flow),
        credential,
        registration: contact.map(|contact| contact.registration.0),
    };
    let (lamp_of, now) = (|agent: &PhoneId| core.sink.lamp(agent), Instant::now());
    core.subscriptions.lock().subscribe(request, &identity.phone, subscriber, lamp_of, now)
}

/// Ends all subscriptions, and waits up to a second for the phones to respond.
pub(super) async fn close(core: &Core) {
    core.subscriptions.lock().close();
    for _ in 0..POLLS_PER_SECOND {
        if core.subscriptions.lock().watchers().is_empty() {
            break;
        }
        tokio::time::sleep(core.timers.one_second / POLLS_PER_SECOND).await;
    }
}
