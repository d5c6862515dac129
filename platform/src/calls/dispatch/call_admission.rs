//! Applies the outbound policy to a leg and acquires its permit in one step, at dial time, under
//! the configuration in force then.

use std::iter;
use std::sync::Arc;

use yunling_app::billing::reserve::FundsRequest;
use yunling_app::config::snapshot::{Account, Application, Trunk};
use yunling_app::{App, ConfigSnapshot};
use yunling_domain::billing::Direction;
use yunling_domain::numbers::Prefix;
use yunling_domain::policy::{self, CalleeDetails, Decision, PolicyInput, Rule};
use yunling_domain::{AccountId, ApplicationId, ErrorCode, Micros, Number, error_code};
use yunling_store::attempts::{DialPriority, NewAttempt};
use yunling_switch_contract::Engine;

use super::admission::{Admission, Blocked, Permit, Share, WaitsFor};
use crate::calls::trunks::TrunkMonitor;

/// How soon a call that waits for an RTP port tries again. No event reports the end of a port's
/// cool-down.
const PORT_POLL_MS: i64 = 100;

/// Decides whether a leg may be dialled. Cheap to clone.
#[derive(Clone)]
pub(crate) struct CallAdmission {
    pub(crate) app: App,
    pub(crate) admission: Arc<Admission>,
    pub(crate) monitor: TrunkMonitor,
    pub(crate) engine: Arc<dyn Engine>,
}

/// A request to dial one leg.
pub(crate) struct DialRequest<'a> {
    pub(crate) account: &'a AccountId,
    pub(crate) application: &'a ApplicationId,
    /// Determines the leg's share of the limits.
    pub(crate) priority: DialPriority,
    /// The number to call, in stored form.
    pub(crate) to: &'a str,
    /// The requested caller ID, in stored form.
    pub(crate) from: Option<&'a str>,
    /// A permit that was reserved for the leg earlier.
    pub(crate) reserved_permit: Option<Permit>,
}

impl<'a> DialRequest<'a> {
    pub(crate) fn from_attempt(queued: &'a NewAttempt) -> Self {
        Self {
            account: &queued.account,
            application: &queued.application,
            priority: queued.priority,
            to: &queued.to_number,
            from: queued.from_number.as_deref(),
            reserved_permit: None,
        }
    }
}

/// Permission to dial a leg now, with its route and permit.
pub(crate) struct DialGrant {
    pub(crate) application: Arc<Application>,
    /// The trunks to try, in order; the permit is for the first.
    pub(crate) trunks: Vec<Arc<Trunk>>,
    pub(crate) permit: Permit,
    pub(crate) to: Number,
    pub(crate) from: Number,
    pub(crate) rule: Rule,
    /// The route that chose the trunks, if any.
    pub(crate) route: Option<Prefix>,
    /// Reserved when the leg is committed as invited.
    pub(crate) funds: Option<FundsRequest>,
}

/// The decision of the outbound policy and the limits.
pub(crate) enum AdmissionResult {
    Pass(Box<DialGrant>),
    /// A limit has been reached, so the leg must wait.
    Wait(Blocked),
    /// The leg is rejected, because the configuration has changed since the request was accepted.
    Refuse {
        code: ErrorCode,
        rule: &'static str,
    },
    /// The policy allows the leg later.
    Defer {
        rule: Rule,
        until: Micros,
    },
}

impl CallAdmission {
    /// Applies the outbound policy and acquires a permit.
    pub(crate) fn admit(
        &self,
        config: &ConfigSnapshot,
        request: DialRequest<'_>,
        now: Micros,
    ) -> AdmissionResult {
        let refuse = |code, rule| AdmissionResult::Refuse { code, rule };
        let Some(account) = config.account(request.account) else {
            return refuse(error_code::UNKNOWN_APPLICATION, "account_exists");
        };
        if account.suspended {
            return refuse(error_code::ACCOUNT_SUSPENDED, "account_active");
        }
        let Some(application) = account.applications.get(request.application) else {
            return refuse(error_code::UNKNOWN_APPLICATION, "application_exists");
        };
        let to = Number::parse_dialable(request.to);
        let from = request.from.map(Number::parse_dialable).transpose();
        let (Ok(to), Ok(from)) = (to, from) else {
            // `number_readable` is the stored name of the rule that a number must parse.
            return refuse(error_code::BAD_PARAMETER, "number_readable");
        };
        let trunks_down = self.app.trunks().unavailable();
        let input = PolicyInput {
            to: &to,
            from: from.as_ref(),
            caller_ids: &application.caller_ids,
            allowed_classes: &application.allowed_classes,
            routes: config.routes(),
            trunks_down: &trunks_down,
            // The callee is checked just before dialling (`runtime::call_logic`), because the
            // do-not-call list can grow while calls wait.
            callee: CalleeDetails::default(),
            tariff: config.tariff_of(request.account),
        };
        match policy::decide(&input, now) {
            // The request was already accepted, so it waits for a trunk to come up.
            Decision::Refuse { rule: Rule::TrunksDown, .. } => AdmissionResult::Wait(Blocked {
                waits_for: WaitsFor::Trunks,
                until: None,
                is_lease_pending: false,
            }),
            Decision::Refuse { code, rule } => refuse(code, rule.name()),
            Decision::Defer { rule, until } => AdmissionResult::Defer { rule, until },
            Decision::Allow { trunks, skipped_trunks, from, route, rule } => {
                let trunks: Vec<_> =
                    trunks.iter().filter_map(|name| config.trunk(name)).cloned().collect();
                let parent = config.parent_of(request.account);
                let accounts: Vec<_> = iter::once(account).chain(parent).collect();
                match self.acquire_permit(
                    &accounts,
                    &trunks,
                    request.reserved_permit,
                    self.share(request.priority),
                    now,
                ) {
                    Ok((permit, first)) => {
                        for trunk in &skipped_trunks {
                            self.monitor.record_skipped(trunk);
                        }
                        AdmissionResult::Pass(Box::new(DialGrant {
                            application: Arc::clone(application),
                            trunks: trunks[first..].to_vec(),
                            permit,
                            funds: FundsRequest::new(account, Direction::Outbound, &to, now),
                            to,
                            from,
                            rule,
                            route,
                        }))
                    }
                    Err(None) => refuse(error_code::NO_TRUNK, Rule::TrunkConfigured.name()),
                    Err(Some(blocked)) => AdmissionResult::Wait(blocked),
                }
            }
        }
    }

    /// Returns the share of the limits that calls of this priority may use. A person is waiting for
    /// every call except a batch's.
    pub(crate) fn share(&self, priority: DialPriority) -> Share {
        match priority {
            DialPriority::Interactive | DialPriority::Captcha | DialPriority::Notice => Share::Full,
            DialPriority::Batch => {
                Share::Reduced { percent: self.app.settings().calls.live_share_percent }
            }
        }
    }

    /// Reserves an RTP port, then gets a permit from `acquire`. The port comes first, because
    /// `acquire` counts the call against the calls-per-second limit, which cannot be undone.
    pub(crate) fn with_port(
        &self,
        share: Share,
        now: Micros,
        acquire: impl FnOnce() -> Result<Permit, Blocked>,
    ) -> Result<Permit, Blocked> {
        let spare_percent = match share {
            Share::Full => 0,
            Share::Reduced { percent } => percent,
        };
        let port = self.engine.reserve_port(spare_percent).ok_or_else(|| Blocked {
            waits_for: WaitsFor::Channel("rtp_ports".to_owned()),
            until: Some(now.plus_ms(PORT_POLL_MS)),
            is_lease_pending: false,
        })?;
        let mut permit = acquire()?;
        permit.port = Some(port);
        Ok(permit)
    }

    /// Returns a permit for the first trunk with capacity, and that trunk's index. Reuses
    /// `reserved_permit` if its trunk is still in the list. Returns `Err(None)` if there are no
    /// trunks.
    fn acquire_permit(
        &self,
        accounts: &[&Arc<Account>],
        trunks: &[Arc<Trunk>],
        reserved_permit: Option<Permit>,
        share: Share,
        now: Micros,
    ) -> Result<(Permit, usize), Option<Blocked>> {
        if let Some(permit) = reserved_permit
            && let Some(index) = trunks.iter().position(|trunk| permit.is_for(&trunk.name))
        {
            return Ok((permit, index));
        }
        let mut earliest: Option<Blocked> = None;
        for (index, trunk) in trunks.iter().enumerate() {
            match self.with_port(share, now, || self.admission.acquire(accounts, trunk, share, now))
            {
                Ok(permit) => return Ok((permit, index)),
                // The preferred trunk may have capacity once its lease arrives.
                Err(blocked) if blocked.is_lease_pending => return Err(Some(blocked)),
                Err(blocked) => {
                    let is_earlier = match &earliest {
                        None => true,
                        Some(earliest_so_far) => match (blocked.until, earliest_so_far.until) {
                            (Some(this), Some(other)) => this < other,
                            (Some(_), None) => true,
                            (None, _) => false,
                        },
                    };
                    if is_earlier {
                        earliest = Some(blocked);
                    }
                }
            }
        }
        Err(earliest)
    }
}
