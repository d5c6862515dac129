//! The session timer of one call (RFC 4028): negotiation and deadlines. Pure; [`super::refreshing`]
//! sends the messages.

use std::time::{Duration, Instant};

use yunling_switch_contract::{Refresher, SessionTimer};

use crate::sip::call::Message;
use crate::sip::fields::session_expires::delta_seconds;
use crate::sip::fields::{RefresherRole, SessionExpires, options};
use crate::sip::timers::Timers;

/// The smallest interval that either side may request (§4).
const MIN_INTERVAL_S: u32 = 90;

/// How long before the interval ends the non-refreshing side ends the session. At most a third of
/// the interval (§10).
const EXPIRY_MARGIN_S: u32 = 32;

/// How many times the interval may be raised for one request. A 422 gives only its sender's
/// minimum, and more proxies may follow.
pub(crate) const MAX_INTERVAL_RAISES: u32 = 2;

/// The session timer that we request, as raised by the peer's 422 responses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::sip::call) struct SessionTimerParams {
    interval_s: u32,
    min_s: u32,
    refresher: Option<Refresher>,
}

impl SessionTimerParams {
    /// Returns `None` if the timer is off.
    pub(in crate::sip::call) fn from_setting(setting: SessionTimer) -> Option<Self> {
        match setting {
            SessionTimer::Off => None,
            SessionTimer::Offered { interval_s, min_s, refresher } => {
                let min_s = min_s.max(MIN_INTERVAL_S);
                Some(Self { interval_s: interval_s.max(min_s), min_s, refresher })
            }
        }
    }

    /// Returns the headers for the INVITE.
    pub(in crate::sip::call) fn headers(&self) -> [(&'static str, String); 2] {
        let refresher = match self.refresher {
            None => "",
            Some(Refresher::Us) => ";refresher=uac",
            Some(Refresher::Peer) => ";refresher=uas",
        };
        self.format_headers(self.interval_s, refresher)
    }

    /// Returns the headers for our refresh. We remain the refresher.
    pub(in crate::sip::call) fn refresh_headers(
        &self,
        timer: &RunningSessionTimer,
    ) -> [(&'static str, String); 2] {
        self.format_headers(timer.interval_s, ";refresher=uac")
    }

    fn format_headers(&self, interval_s: u32, refresher: &str) -> [(&'static str, String); 2] {
        [
            ("Session-Expires", format!("{interval_s}{refresher}")),
            ("Min-SE", self.min_s.to_string()),
        ]
    }

    /// Applies a 422 to a request for `requested_s`. Returns false if it demands no larger interval
    /// (§7.3).
    fn raise(&mut self, response: &Message, requested_s: u32) -> bool {
        let peer_min_s = response.header("Min-SE").and_then(delta_seconds);
        let Some(min_s) = peer_min_s.filter(|min_s| *min_s > requested_s) else { return false };
        self.min_s = self.min_s.max(min_s);
        self.interval_s = self.interval_s.max(min_s);
        true
    }

    /// Applies a 422 to the INVITE.
    pub(in crate::sip::call) fn raise_for_invite(&mut self, response: &Message) -> bool {
        self.raise(response, self.interval_s)
    }

    /// Applies a 422 to a refresh.
    pub(in crate::sip::call) fn raise_for_refresh(
        &mut self,
        response: &Message,
        timer: &mut RunningSessionTimer,
    ) -> bool {
        let raised = self.raise(response, timer.interval_s);
        timer.interval_s = timer.interval_s.max(self.min_s);
        raised
    }

    /// Starts the timer from the 2xx to the INVITE (§7.2). If the peer sends no Session-Expires, we
    /// refresh anyway, to detect a dead peer.
    pub(in crate::sip::call) fn timer_after_invite(
        &self,
        response: &Message,
        timers: &Timers,
        now: Instant,
    ) -> RunningSessionTimer {
        self.timer_from_response(response, (self.interval_s, self.refresher), timers, now)
    }

    /// Starts the timer of a resumed call, whose re-INVITE is our first refresh.
    pub(super) fn timer_for_resume(&self, timers: &Timers, now: Instant) -> RunningSessionTimer {
        RunningSessionTimer::start(self.interval_s, Refresher::Us, timers, now)
    }

    /// Restarts the timer from the 2xx to our refresh.
    pub(in crate::sip::call) fn timer_after_refresh(
        &self,
        response: &Message,
        timer: &RunningSessionTimer,
        timers: &Timers,
        now: Instant,
    ) -> RunningSessionTimer {
        self.timer_from_response(response, (timer.interval_s, Some(Refresher::Us)), timers, now)
    }

    fn timer_from_response(
        &self,
        response: &Message,
        (requested_s, requested_refresher): (u32, Option<Refresher>),
        timers: &Timers,
        now: Instant,
    ) -> RunningSessionTimer {
        let session_expires = response.header("Session-Expires").and_then(SessionExpires::parse);
        let refresher = match session_expires.map(|session_expires| session_expires.refresher) {
            Some(Some(RefresherRole::Uac)) | None => Refresher::Us,
            Some(Some(RefresherRole::Uas)) => Refresher::Peer,
            Some(None) => requested_refresher.unwrap_or(Refresher::Us),
        };
        // An interval below our minimum violates §9, and accepting it could make us refresh
        // constantly.
        let interval_s = session_expires
            .map_or(requested_s, |session_expires| session_expires.interval_s.max(self.min_s));
        RunningSessionTimer::start(interval_s, refresher, timers, now)
    }
}

/// A running session timer.
#[derive(Debug, Clone)]
pub(in crate::sip::call) struct RunningSessionTimer {
    interval_s: u32,
    refresher: Refresher,
    /// When we refresh. `None` if the peer is the refresher.
    refresh_at: Option<Instant>,
    /// When the session expires and the call is ended.
    expires_at: Instant,
}

impl RunningSessionTimer {
    fn start(interval_s: u32, refresher: Refresher, timers: &Timers, now: Instant) -> Self {
        let interval = timers.one_second * interval_s;
        let (refresh_at, expires_at) = match refresher {
            Refresher::Us => (Some(now + interval / 2), now + interval),
            Refresher::Peer => {
                let margin = (timers.one_second * EXPIRY_MARGIN_S).min(interval / 3);
                (None, now + interval - margin)
            }
        };
        Self { interval_s, refresher, refresh_at, expires_at }
    }

    pub(in crate::sip::call) fn expires_at(&self) -> Instant {
        self.expires_at
    }

    pub(in crate::sip::call) fn refresh_at(&self) -> Option<Instant> {
        self.refresh_at
    }

    pub(in crate::sip::call) fn refresher(&self) -> Refresher {
        self.refresher
    }

    /// Schedules a retry after `wait`, or halfway through the remaining session if that is sooner,
    /// so that it precedes expiry. The delay is at least `min_wait`, so that a peer that always
    /// demands an immediate retry cannot cause a loop.
    pub(in crate::sip::call) fn retry_after(
        &mut self,
        wait: Duration,
        min_wait: Duration,
        now: Instant,
    ) {
        let remaining = self.expires_at.saturating_duration_since(now);
        self.refresh_at = Some(now + wait.min(remaining / 2).max(min_wait));
    }

    /// Makes a refresh due now, to retry with another method.
    pub(in crate::sip::call) fn refresh_now(&mut self, now: Instant) {
        self.refresh_at = Some(now);
    }
}

/// The session timer's part in the response to the peer's re-INVITE or UPDATE (§9).
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::sip::call) enum TimerDecision {
    /// Add these headers to the 2xx, and use this interval and refresher from now on.
    Accept { headers: Vec<(&'static str, String)>, timer: Option<(u32, Refresher)> },
    /// Respond 422 with this Min-SE.
    TooSmall(u32),
    /// Respond 420: the peer requires us to refresh, but our timer is off.
    Unsupported,
}

/// Decides the response to the session timer headers of the peer's request. If our timer is off, we
/// accept only if the peer supports timers and refreshes itself, and the timer never ends the call.
pub(in crate::sip::call) fn negotiate(
    params: Option<&SessionTimerParams>,
    timer: Option<&RunningSessionTimer>,
    request: &Message,
) -> TimerDecision {
    let session_expires = request.header("Session-Expires").and_then(SessionExpires::parse);
    let required = options::contains(request.headers("Require"), options::TIMER);
    let peer_supports_timer =
        required || options::contains(request.headers("Supported"), options::TIMER);
    let no_timer = TimerDecision::Accept { headers: Vec::new(), timer: None };
    let min_s = params.map_or(MIN_INTERVAL_S, |params| params.min_s);
    if let Some(session_expires) = session_expires
        && peer_supports_timer
        && session_expires.interval_s < min_s
    {
        return TimerDecision::TooSmall(min_s);
    }
    let Some(params) = params else {
        return match session_expires {
            None => no_timer,
            // A proxy added the header. A peer without timer support must not be made the
            // refresher.
            Some(_) if !peer_supports_timer => no_timer,
            Some(SessionExpires { refresher: Some(RefresherRole::Uas), .. }) if required => {
                TimerDecision::Unsupported
            }
            Some(SessionExpires { refresher: Some(RefresherRole::Uas), .. }) => no_timer,
            Some(session_expires) => {
                let headers = response_headers(
                    session_expires.interval_s,
                    Refresher::Peer,
                    peer_supports_timer,
                );
                TimerDecision::Accept { headers, timer: None }
            }
        };
    };
    let current_timer = timer.map(|timer| (timer.interval_s, timer.refresher));
    let default_refresher = match current_timer {
        Some((_, refresher)) => refresher,
        None => params.refresher.unwrap_or(Refresher::Peer),
    };
    let (interval_s, refresher) = match session_expires {
        Some(session_expires) => {
            let refresher = match session_expires.refresher {
                Some(RefresherRole::Uac) => Refresher::Peer,
                Some(RefresherRole::Uas) => Refresher::Us,
                // A peer without timer support cannot refresh, even if a proxy added the header.
                None if peer_supports_timer => default_refresher,
                None => Refresher::Us,
            };
            (session_expires.interval_s.max(min_s), refresher)
        }
        None => {
            let interval_s = current_timer.map_or(params.interval_s, |(interval_s, _)| interval_s);
            if !peer_supports_timer {
                // The peer does not support timers, so we refresh.
                let timer = Some((interval_s, Refresher::Us));
                return TimerDecision::Accept { headers: Vec::new(), timer };
            }
            (interval_s, default_refresher)
        }
    };
    let headers = response_headers(interval_s, refresher, peer_supports_timer);
    TimerDecision::Accept { headers, timer: Some((interval_s, refresher)) }
}

/// Returns the headers for our 2xx. Require is added if the peer must refresh (§9).
fn response_headers(
    interval_s: u32,
    refresher: Refresher,
    peer_supports_timer: bool,
) -> Vec<(&'static str, String)> {
    let role = match refresher {
        Refresher::Us => "uas",
        Refresher::Peer => "uac",
    };
    let mut headers = vec![("Session-Expires", format!("{interval_s};refresher={role}"))];
    if refresher == Refresher::Peer && peer_supports_timer {
        headers.push(("Require", options::TIMER.to_owned()));
    }
    headers
}

/// Starts the timer when we send a 2xx to the peer's request.
pub(in crate::sip::call) fn start_timer(
    (interval_s, refresher): (u32, Refresher),
    timers: &Timers,
    now: Instant,
) -> RunningSessionTimer {
    RunningSessionTimer::start(interval_s, refresher, timers, now)
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn offered(interval_s: u32, min_s: u32, refresher: Option<Refresher>) -> SessionTimerParams {
        SessionTimerParams::from_setting(SessionTimer::Offered { interval_s, min_s, refresher })
            .unwrap()
    }

    fn message(start: &str, headers: &str) -> Message {
        Message::parse(&format!(
            "{start}\r\nVia: SIP/2.0/UDP h;branch=z\r\nFrom: <sip:a>;tag=1\r\nTo: <sip:b>;tag=2\r\n\
             Call-ID: c\r\nCSeq: 1 UPDATE\r\n{headers}\r\n"
        ))
    }

    fn response(headers: &str) -> Message {
        message("SIP/2.0 200 OK", headers)
    }

    #[test]
    fn settings_below_the_rfc_minimum_are_raised() {
        assert_eq!(SessionTimerParams::from_setting(SessionTimer::Off), None);
        assert_eq!(
            offered(10, 5, None).headers().map(|(_, value)| value),
            ["90".to_owned(), "90".to_owned()]
        );
        assert_eq!(offered(300, 120, Some(Refresher::Peer)).headers()[0].1, "300;refresher=uas");
        assert_eq!(offered(300, 120, Some(Refresher::Us)).headers()[0].1, "300;refresher=uac");
    }

    /// We request 1,800 s with a minimum of 100 s. Each row has the 2xx's headers, the refresher
    /// that we requested, and the resulting interval and refresher.
    #[test]
    fn the_2xx_sets_the_interval_and_refresher() {
        let rows = [
            ("", None, (1_800, Refresher::Us)),
            ("", Some(Refresher::Peer), (1_800, Refresher::Us)),
            ("Session-Expires: 600;refresher=uac\r\n", None, (600, Refresher::Us)),
            ("x: 600;refresher=uas\r\n", None, (600, Refresher::Peer)),
            ("Session-Expires: 600\r\n", Some(Refresher::Peer), (600, Refresher::Peer)),
            ("Session-Expires: 600\r\n", None, (600, Refresher::Us)),
            ("Session-Expires: 2;refresher=uac\r\n", None, (100, Refresher::Us)),
        ];
        let (timers, now) = (Timers::default(), Instant::now());
        for (headers, requested, expected) in rows {
            let timer =
                offered(1_800, 100, requested).timer_after_invite(&response(headers), &timers, now);
            assert_eq!((timer.interval_s, timer.refresher()), expected, "{headers} {requested:?}");
        }
    }

    #[test]
    fn refreshes_at_half_time_and_expires_if_the_peer_is_late() {
        let (timers, now) = (Timers::default(), Instant::now());
        let seconds = |at: Instant| (at - now).as_secs();
        let rows = [
            (1_800, Refresher::Us, Some(900), 1_800),
            (1_800, Refresher::Peer, None, 1_768),
            (90, Refresher::Us, Some(45), 90),
            (90, Refresher::Peer, None, 60),
        ];
        for (interval_s, refresher, refresh, expiry) in rows {
            let timer = RunningSessionTimer::start(interval_s, refresher, &timers, now);
            assert_eq!(timer.refresh_at().map(seconds), refresh);
            assert_eq!(seconds(timer.expires_at()), expiry);
        }
    }

    #[test]
    fn a_422_raises_the_interval_only_if_min_se_is_larger() {
        for (min_se, raised, expected) in
            [("600", true, "600"), ("300", false, "300"), ("x", false, "300")]
        {
            let mut params = offered(300, 90, None);
            let refusal = response(&format!("Min-SE: {min_se}\r\n"));
            assert_eq!(params.raise_for_invite(&refusal), raised, "{min_se}");
            assert_eq!(params.headers()[0].1, expected);
        }
    }

    /// We refresh every 600 s, with a minimum of 100 s. Each row has the peer's headers and our
    /// decision.
    #[test]
    fn a_peers_refresh_is_accepted_on_its_terms() {
        let accept = |role: &str, interval_s: u32, timer| {
            let mut headers = vec![("Session-Expires", format!("{interval_s};refresher={role}"))];
            if role == "uac" {
                headers.push(("Require", "timer".to_owned()));
            }
            TimerDecision::Accept { headers, timer: Some((interval_s, timer)) }
        };
        let rows = [
            (
                "Supported: timer\r\nSession-Expires: 300;refresher=uac\r\n",
                accept("uac", 300, Refresher::Peer),
            ),
            (
                "k: timer\r\nSession-Expires: 300;refresher=uas\r\n",
                accept("uas", 300, Refresher::Us),
            ),
            ("Supported: timer\r\nSession-Expires: 300\r\n", accept("uas", 300, Refresher::Us)),
            ("Supported: timer\r\nSession-Expires: 99\r\n", TimerDecision::TooSmall(100)),
            ("Session-Expires: 99\r\n", accept("uas", 100, Refresher::Us)),
            ("Supported: timer\r\n", accept("uas", 600, Refresher::Us)),
            ("", TimerDecision::Accept { headers: Vec::new(), timer: Some((600, Refresher::Us)) }),
        ];
        let params = offered(1_800, 100, None);
        let timer =
            RunningSessionTimer::start(600, Refresher::Us, &Timers::default(), Instant::now());
        for (headers, expected) in rows {
            let request = message("UPDATE sip:a SIP/2.0", headers);
            assert_eq!(negotiate(Some(&params), Some(&timer), &request), expected, "{headers}");
        }
    }

    /// With our timer off, the peer's timer is accepted if the peer refreshes.
    #[test]
    fn a_disabled_timer_responds_but_does_not_run() {
        let no_timer = TimerDecision::Accept { headers: Vec::new(), timer: None };
        let headers = [("Session-Expires", "300;refresher=uac"), ("Require", "timer")];
        let headers = headers.map(|(name, value)| (name, value.to_owned())).to_vec();
        let peer_refreshes = TimerDecision::Accept { headers, timer: None };
        let rows = [
            ("Session-Expires: 300;refresher=uac\r\n", no_timer.clone()),
            ("Session-Expires: 300\r\n", no_timer.clone()),
            ("Supported: timer\r\nSession-Expires: 300;refresher=uac\r\n", peer_refreshes.clone()),
            ("Supported: timer\r\nSession-Expires: 300\r\n", peer_refreshes),
            ("Supported: timer\r\nSession-Expires: 300;refresher=uas\r\n", no_timer.clone()),
            (
                "Require: timer\r\nSession-Expires: 300;refresher=uas\r\n",
                TimerDecision::Unsupported,
            ),
            ("Supported: timer\r\nSession-Expires: 80\r\n", TimerDecision::TooSmall(90)),
            ("", no_timer),
        ];
        for (headers, expected) in rows {
            let request = message("UPDATE sip:a SIP/2.0", headers);
            assert_eq!(negotiate(None, None, &request), expected, "{headers}");
        }
    }

    #[test]
    fn a_failed_refresh_is_retried_before_expiry() {
        let (timers, now) = (Timers::default(), Instant::now());
        let mut timer = RunningSessionTimer::start(90, Refresher::Us, &timers, now);
        let at = now + Duration::from_secs(45);
        let seconds = Duration::from_secs;
        timer.retry_after(seconds(3), seconds(1), at);
        assert_eq!(timer.refresh_at(), Some(at + seconds(3)));
        timer.retry_after(seconds(0), seconds(1), at);
        assert_eq!(timer.refresh_at(), Some(at + seconds(1)));
        timer.retry_after(seconds(3_600), seconds(1), at);
        assert_eq!(timer.refresh_at(), Some(at + Duration::from_millis(22_500)));
        let late = now + seconds(88);
        timer.retry_after(Duration::MAX, seconds(5), late);
        assert!(timer.refresh_at().unwrap() > timer.expires_at(), "expiry precedes the retry");
    }
}
