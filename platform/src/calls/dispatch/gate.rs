//! The gate and the permit for one leg: decided in one step, at the moment of dialling, with the
//! configuration that is in force then.

use std::iter;
use std::sync::Arc;

use yunling_app::config::directory::{Account, Application, Trunk};
use yunling_app::{App, Directory};
use yunling_domain::numbers::Prefix;
use yunling_domain::policy::{self, CalleeFacts, Decision, Facts, Rule};
use yunling_domain::{AccountId, ApplicationId, ErrorCode, Micros, Number, error_code};
use yunling_store::attempts::{AttemptLane, NewAttempt};
use yunling_switch_contract::Engine;

use super::admission::{Admission, Full, Permit, Share, WaitsFor};
use crate::calls::trunks::TrunkMonitor;

/// When a call that waits for an RTP port asks again: no event reports the end of a port's rest.
const PORT_POLL_MS: i64 = 100;

/// What decides whether a leg goes out. Cheap to clone.
#[derive(Clone)]
pub(crate) struct Gate {
    pub(crate) app: App,
    pub(crate) admission: Arc<Admission>,
    pub(crate) monitor: TrunkMonitor,
    pub(crate) engine: Arc<dyn Engine>,
}

/// A leg that is to be dialled.
pub(crate) struct Wanted<'a> {
    pub(crate) account: &'a AccountId,
    pub(crate) application: &'a ApplicationId,
    /// Decides how much of the limits it may take of.
    pub(crate) lane: AttemptLane,
    /// Whom to call, as stored.
    pub(crate) to: &'a str,
    /// The caller ID asked for, as stored.
    pub(crate) from: Option<&'a str>,
    /// A line that was taken for it before.
    pub(crate) held: Option<Permit>,
}

impl<'a> Wanted<'a> {
    /// A row's.
    pub(crate) fn by_row(queued: &'a NewAttempt) -> Self {
        Self {
            account: &queued.account,
            application: &queued.application,
            lane: queued.lane,
            to: &queued.to_number,
            from: queued.from_number.as_deref(),
            held: None,
        }
    }
}

/// A call that may go out now.
pub(crate) struct Passed {
    pub(crate) application: Arc<Application>,
    /// The trunks to try, in order; the permit is for the first.
    pub(crate) trunks: Vec<Arc<Trunk>>,
    pub(crate) permit: Permit,
    pub(crate) to: Number,
    pub(crate) from: Number,
    pub(crate) rule: Rule,
    /// The route that chose the trunks, where one did.
    pub(crate) route: Option<Prefix>,
}

/// What the gate and the limits said.
pub(crate) enum Verdict {
    Pass(Box<Passed>),
    /// Not now: some limit is reached.
    Wait(Full),
    /// Not at all: the configuration has changed since the request was accepted.
    Refuse {
        code: ErrorCode,
        rule: &'static str,
    },
    /// The rules allow it later.
    Defer {
        rule: Rule,
        until: Micros,
    },
}

impl Gate {
    /// Asks the gate, and takes the permit.
    pub(crate) fn ask(&self, directory: &Directory, wanted: Wanted<'_>, now: Micros) -> Verdict {
        let refuse = |code, rule| Verdict::Refuse { code, rule };
        let Some(account) = directory.account(wanted.account) else {
            return refuse(error_code::UNKNOWN_APPLICATION, "account_exists");
        };
        if account.suspended {
            return refuse(error_code::ACCOUNT_SUSPENDED, "account_active");
        }
        let Some(application) = account.applications.get(wanted.application) else {
            return refuse(error_code::UNKNOWN_APPLICATION, "application_exists");
        };
        let to = Number::parse_dialable(wanted.to);
        let from = wanted.from.map(Number::parse_dialable).transpose();
        let (Ok(to), Ok(from)) = (to, from) else {
            return refuse(error_code::BAD_PARAMETER, "number_readable");
        };
        let closed = self.app.trunks().closed();
        let facts = Facts {
            to: &to,
            from: from.as_ref(),
            caller_ids: &application.caller_ids,
            open_classes: &application.open_classes,
            routes: directory.routes(),
            trunks_down: &closed,
            // Asked when the call is about to begin: rows wait here, and the list grows
            // (`runtime::program`).
            callee: CalleeFacts::default(),
        };
        match policy::decide(&facts, now) {
            // It was accepted, so it waits for one of them to come up.
            Decision::Refuse { rule: Rule::TrunksDown, .. } => {
                Verdict::Wait(Full { waits_for: WaitsFor::Trunks, until: None, is_leasing: false })
            }
            Decision::Refuse { code, rule } => refuse(code, rule.name()),
            Decision::Defer { rule, until } => Verdict::Defer { rule, until },
            Decision::Allow { trunks, passed_over, from, route, rule } => {
                let trunks: Vec<_> =
                    trunks.iter().filter_map(|name| directory.trunk(name)).cloned().collect();
                let above = directory.above(wanted.account);
                let accounts: Vec<_> = iter::once(account).chain(above).collect();
                match self.permit(&accounts, &trunks, wanted.held, self.share(wanted.lane), now) {
                    Ok((permit, first)) => {
                        for trunk in &passed_over {
                            self.monitor.passed_over(trunk);
                        }
                        Verdict::Pass(Box::new(Passed {
                            application: Arc::clone(application),
                            trunks: trunks[first..].to_vec(),
                            permit,
                            to,
                            from,
                            rule,
                            route,
                        }))
                    }
                    Err(None) => refuse(error_code::NO_TRUNK, Rule::TrunkConfigured.name()),
                    Err(Some(full)) => Verdict::Wait(full),
                }
            }
        }
    }

    /// How much of the limits a lane may take of: somebody waits for all but a batch's calls.
    pub(crate) fn share(&self, lane: AttemptLane) -> Share {
        match lane {
            AttemptLane::Talk | AttemptLane::Captcha | AttemptLane::Notice => Share::Whole,
            AttemptLane::Batch => {
                Share::AllBut { percent: self.app.settings().calls.live_share_percent }
            }
        }
    }

    /// Reserves an RTP port for the permit that `take` gets. The port comes first, because a call
    /// start cannot be given back.
    pub(crate) fn with_port(
        &self,
        share: Share,
        now: Micros,
        take: impl FnOnce() -> Result<Permit, Full>,
    ) -> Result<Permit, Full> {
        let spare_percent = match share {
            Share::Whole => 0,
            Share::AllBut { percent } => percent,
        };
        let port = self.engine.reserve_port(spare_percent).ok_or_else(|| Full {
            waits_for: WaitsFor::Line("rtp_ports".to_owned()),
            until: Some(now.plus_ms(PORT_POLL_MS)),
            is_leasing: false,
        })?;
        let mut permit = take()?;
        permit.port = Some(port);
        Ok(permit)
    }

    /// The first trunk with room, counted from 0, and the permit for it; the trunk of a permit that
    /// is held already, if it may still be used. A full trunk is passed over while a later one of
    /// the caller ID's list has room. Nothing where there is no trunk at all.
    fn permit(
        &self,
        accounts: &[&Arc<Account>],
        trunks: &[Arc<Trunk>],
        held: Option<Permit>,
        share: Share,
        now: Micros,
    ) -> Result<(Permit, usize), Option<Full>> {
        if let Some(permit) = held
            && let Some(index) = trunks.iter().position(|trunk| permit.is_for(&trunk.name))
        {
            return Ok((permit, index));
        }
        let mut soonest: Option<Full> = None;
        for (index, trunk) in trunks.iter().enumerate() {
            match self.with_port(share, now, || self.admission.take(accounts, trunk, share, now)) {
                Ok(permit) => return Ok((permit, index)),
                // The preferred trunk may have room.
                Err(full) if full.is_leasing => return Err(Some(full)),
                Err(full) => {
                    let sooner = match &soonest {
                        None => true,
                        Some(known) => match (full.until, known.until) {
                            (Some(this), Some(other)) => this < other,
                            (Some(_), None) => true,
                            (None, _) => false,
                        },
                    };
                    if sooner {
                        soonest = Some(full);
                    }
                }
            }
        }
        Err(soonest)
    }
}
