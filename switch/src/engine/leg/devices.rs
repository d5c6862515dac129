//! Calls an agent's SIP phones one after the other until one replies.

use std::time::Instant;

use yunling_switch_contract::{DialPhone, EventKind, HangUpReason, Termination, TerminationKind};

use super::Leg;
use crate::phones::Contact;
use crate::sip::call::Output;
use crate::sip::stack::Target;

/// A phone is skipped after this many T1 without a response, which covers three INVITEs.
const FAILOVER_T1: u32 = 4;
/// The maximum number of devices that one leg tries.
const MAX_DEVICES: u8 = 16;

/// The state of a call to a SIP phone until it is answered.
pub(super) struct Devices {
    dial: DialPhone,
    current: Contact,
    invited_at: Instant,
    /// The devices before the current one.
    failed: Vec<Target>,
    timer: Option<(Instant, Step)>,
    is_hung_up: bool,
}

#[derive(Clone, Copy)]
enum Step {
    KeepAlive,
    Failover,
}

impl Devices {
    pub(super) fn deadline(&self) -> Option<Instant> {
        self.timer.map(|(at, _)| at)
    }

    /// Sets the caller identity for devices that have not been called yet.
    pub(super) fn identify(&mut self, user: &str) {
        user.clone_into(&mut self.dial.from);
    }

    pub(super) fn hang_up(&mut self) {
        (self.is_hung_up, self.timer) = (true, None);
    }
}

impl Leg {
    /// Calls one device, after those that have `failed`.
    pub(super) async fn invite_device(
        &mut self,
        dial: DialPhone,
        current: Contact,
        failed: Vec<Target>,
    ) -> Vec<Output> {
        let attempt = u8::try_from(failed.len()).unwrap_or(MAX_DEVICES);
        let out = self.invite_phone(&dial, &current, attempt).await;
        let invited_at = Instant::now();
        let timer = Some((invited_at + self.core.timers.t1, Step::KeepAlive));
        let devices = Devices { dial, current, invited_at, failed, timer, is_hung_up: false };
        self.devices = Some(Box::new(devices));
        out
    }

    pub(super) fn on_device_timer(&mut self, now: Instant, out: &mut Vec<Output>) {
        let has_next =
            self.devices.as_ref().is_some_and(|devices| self.next_device(devices).is_some());
        let (Some(devices), Some(call)) = (&mut self.devices, &mut self.call) else { return };
        match devices.timer.take().filter(|_| call.has_no_response()) {
            Some((_, Step::KeepAlive)) => {
                // A phone that responds to this has only lost the INVITE, and stays reachable.
                self.core.registrar.send_keep_alive(&devices.dial.phone, &devices.current);
                let at = now + self.core.timers.t1 * (FAILOVER_T1 - 1);
                devices.timer = Some((at, Step::Failover));
            }
            // An agent's only device gets until the platform's no-reply timer fires.
            Some((_, Step::Failover)) if has_next || !devices.failed.is_empty() => {
                call.on_hang_up(HangUpReason::NoReply, now, out);
            }
            Some((_, Step::Failover)) | None => {}
        }
    }

    /// Handles the end of a device's dialog. Returns the next device's INVITE if the leg continues.
    pub(super) async fn fail_over(&mut self, termination: &Termination) -> Option<Vec<Output>> {
        use TerminationKind::{ConnectionLost, NoReply, Unreachable};
        let devices = self.devices.take()?;
        if !matches!(termination.kind, NoReply | Unreachable | ConnectionLost) {
            return None;
        }
        let flow = devices.current.flow;
        self.core.registrar.on_timeout(&devices.dial.phone, flow, devices.invited_at);
        let next = self.next_device(&devices)?;
        let Devices { dial, mut failed, .. } = *devices;
        failed.push(flow);
        self.report_trying();
        Some(self.invite_device(dial, next, failed).await)
    }

    fn next_device(&self, devices: &Devices) -> Option<Contact> {
        if devices.is_hung_up || devices.failed.len() + 1 >= usize::from(MAX_DEVICES) {
            return None;
        }
        self.core.registrar.find(&devices.dial.phone, |contact| {
            contact.page.is_none()
                && contact.flow != devices.current.flow
                && !devices.failed.contains(&contact.flow)
        })
    }

    /// Stops the platform's no-reply timer. The leg must then bound its wait itself.
    pub(super) fn report_trying(&mut self) {
        if !std::mem::replace(&mut self.replied, true) {
            self.reporter.deliver(EventKind::Trying);
        }
    }
}
