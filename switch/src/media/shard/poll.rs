//! Waits for a media thread's commands, timer and sockets.
//!
//! A thread whose legs only play wakes for its slots and reads the sockets then; kernel timestamps
//! give the packets' arrival times. A thread that relays packets is also woken by its sockets, but
//! at a limited rate (see [`PollPacer`]), because a wake-up costs more than a packet.

use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use nix::sys::epoll::{Epoll, EpollCreateFlags, EpollEvent, EpollFlags, EpollTimeout};
use nix::sys::eventfd::EventFd;
use nix::sys::time::TimeSpec;
use nix::sys::timerfd::{ClockId, Expiration, TimerFd, TimerFlags, TimerSetTimeFlags};

use crate::media::leg::Leg;
use crate::media::transport::socket::SocketKind;

/// The maximum number of ready sockets that one poll returns.
pub(crate) const MAX_READY: usize = 256;

/// The interval between polls while packets keep arriving. A packet that passes through two bridges
/// is still delayed by less than a millisecond.
const POLL_INTERVAL: Duration = Duration::from_micros(400);

/// The number of back-to-back polls allowed after a pause, so that a burst is relayed without
/// delay.
const POLL_BURST: u32 = 4;

/// The kernel lets a thread sleep this much longer than it asked for (`PR_SET_TIMERSLACK`).
const TIMER_SLACK: Duration = Duration::from_micros(50);

/// The epoll tokens that are not sockets.
const WOKEN_BY_TIMER: u64 = u64::MAX;
const WOKEN_BY_COMMAND: u64 = u64::MAX - 1;

/// A media thread's epoll sets and timer.
pub(crate) struct Poll {
    wake: Arc<EventFd>,
    timer: TimerFd,
    /// When `timer` fires; `None` if it is not set.
    fires_at: Option<Instant>,
    pacer: PollPacer,
    /// Watches `wake` and `timer`.
    control: Epoll,
    /// Watches `wake`, `timer` and the legs' sockets.
    all: Epoll,
    ready: Box<[EpollEvent; MAX_READY]>,
}

impl Poll {
    pub(crate) fn new(wake: Arc<EventFd>) -> io::Result<Self> {
        let timer = TimerFd::new(
            ClockId::CLOCK_MONOTONIC,
            TimerFlags::TFD_NONBLOCK | TimerFlags::TFD_CLOEXEC,
        )?;
        let [control, all] = [
            Epoll::new(EpollCreateFlags::EPOLL_CLOEXEC)?,
            Epoll::new(EpollCreateFlags::EPOLL_CLOEXEC)?,
        ];
        for epoll in [&control, &all] {
            epoll.add(&timer, EpollEvent::new(EpollFlags::EPOLLIN, WOKEN_BY_TIMER))?;
            epoll.add(&wake, EpollEvent::new(EpollFlags::EPOLLIN, WOKEN_BY_COMMAND))?;
        }
        Ok(Self {
            wake,
            timer,
            fires_at: None,
            pacer: PollPacer::new(Instant::now()),
            control,
            all,
            ready: Box::new([EpollEvent::empty(); MAX_READY]),
        })
    }

    /// Sleeps until a command arrives, or `until`.
    pub(crate) fn sleep(&mut self, until: Option<Instant>) {
        let now = Instant::now();
        match until {
            Some(until) if until <= now => return,
            Some(until) => self.arm(until, now),
            None => self.disarm(),
        }
        let mut events = [EpollEvent::empty(); 2];
        let count = self.control.wait(&mut events, EpollTimeout::NONE).unwrap_or(0);
        if events[..count].iter().any(|event| event.data() == WOKEN_BY_COMMAND) {
            self.clear_wake();
        }
    }

    /// Like `sleep`, but also wakes for a readable socket, subject to pacing. Returns the same
    /// count as [`Self::poll_ready`].
    pub(crate) fn sleep_for_packets(&mut self, until: Instant) -> usize {
        let mut now = Instant::now();
        let pause = self.pacer.pause(now).min(until.saturating_duration_since(now));
        if pause > TIMER_SLACK {
            std::thread::sleep(pause - TIMER_SLACK);
            now = Instant::now();
        }
        let timeout = if until <= now {
            EpollTimeout::ZERO
        } else {
            self.arm(until, now);
            EpollTimeout::NONE
        };
        let count = self.all.wait(&mut *self.ready, timeout).unwrap_or(0);
        self.pacer.on_poll(Instant::now());
        self.clear_wake_if_set(count)
    }

    /// Polls without blocking, and returns the number of events. [`Self::socket`] identifies each.
    pub(crate) fn poll_ready(&mut self) -> usize {
        let count = self.all.wait(&mut *self.ready, EpollTimeout::ZERO).unwrap_or(0);
        self.clear_wake_if_set(count)
    }

    /// Like `poll_ready`, but leaves a command's wake-up pending. For use between reads of the
    /// command queue.
    pub(crate) fn poll_more(&mut self) -> usize {
        self.all.wait(&mut *self.ready, EpollTimeout::ZERO).unwrap_or(0)
    }

    /// The leg index and socket of an event from the last poll, or `None` if it was not a socket.
    pub(crate) fn socket(&self, index: usize) -> Option<(u32, SocketKind)> {
        match self.ready[index].data() {
            WOKEN_BY_TIMER | WOKEN_BY_COMMAND => None,
            token => Some(from_token(token)),
        }
    }

    /// Watches one of a leg's sockets. Closing the socket ends that.
    pub(crate) fn watch(&self, leg_index: u32, leg: &Leg, kind: SocketKind) -> nix::Result<()> {
        let event = EpollEvent::new(EpollFlags::EPOLLIN, token(leg_index, kind));
        leg.sockets.get(kind).map_or(Ok(()), |socket| self.all.add(socket, event))
    }

    pub(crate) fn unwatch(&self, leg: &Leg, kind: SocketKind) -> nix::Result<()> {
        leg.sockets.get(kind).map_or(Ok(()), |socket| self.all.delete(socket))
    }

    fn clear_wake_if_set(&self, count: usize) -> usize {
        if self.ready[..count].iter().any(|event| event.data() == WOKEN_BY_COMMAND) {
            self.clear_wake();
        }
        count
    }

    /// Arms the timer to fire by `until`. An earlier pending timer is left alone, because a
    /// spurious wake-up is cheaper. Arming also clears a previous expiry.
    fn arm(&mut self, until: Instant, now: Instant) {
        if self.fires_at.is_some_and(|fires_at| (now..=until).contains(&fires_at)) {
            return;
        }
        let after = TimeSpec::from_duration(until.saturating_duration_since(now));
        let result = self.timer.set(Expiration::OneShot(after), TimerSetTimeFlags::empty());
        debug_assert!(result.is_ok(), "failed to arm the timer");
        self.fires_at = Some(until);
    }

    fn disarm(&mut self) {
        let result = self.timer.unset();
        debug_assert!(result.is_ok(), "failed to disarm the timer");
        self.fires_at = None;
    }

    /// Clears the counter. The read fails harmlessly if it is already clear.
    fn clear_wake(&self) {
        let _ = self.wake.read();
    }
}

/// Limits polling to once per [`POLL_INTERVAL`], with a burst of [`POLL_BURST`] after a pause. This
/// is the virtual scheduling form of a leaky bucket (ITU-T I.371, appendix 1). Pure.
#[derive(Debug)]
struct PollPacer {
    /// When the next poll would be due if polls were evenly spaced.
    next_due: Instant,
}

impl PollPacer {
    fn new(now: Instant) -> Self {
        Self { next_due: now }
    }

    /// How long the next poll must wait.
    fn pause(&self, now: Instant) -> Duration {
        self.next_due.saturating_duration_since(now + POLL_INTERVAL * (POLL_BURST - 1))
    }

    fn on_poll(&mut self, now: Instant) {
        self.next_due = self.next_due.max(now) + POLL_INTERVAL;
    }
}

fn token(leg_index: u32, kind: SocketKind) -> u64 {
    u64::from(leg_index) << 2 | kind as u64
}

fn from_token(token: u64) -> (u32, SocketKind) {
    let kind = match token & 3 {
        0 => SocketKind::Rtp,
        1 => SocketKind::Rtcp,
        _ => SocketKind::Connected,
    };
    ((token >> 2) as u32, kind)
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use nix::sys::eventfd::EfdFlags;

    use super::*;

    #[test]
    fn pacer_allows_a_burst_then_spaces_polls() {
        let start = Instant::now();
        let mut pacer = PollPacer::new(start);
        let mut now = start;
        let mut pauses = Vec::new();
        for _ in 0..1_000 {
            let pause = pacer.pause(now);
            pauses.push(pause);
            now += pause;
            pacer.on_poll(now);
        }
        let (burst, stream) = pauses.split_at(POLL_BURST as usize);
        assert!(burst.iter().all(Duration::is_zero));
        assert!(stream.iter().all(|pause| *pause == POLL_INTERVAL));
        // Polls at the interval or slower never wait.
        let mut later = now + POLL_INTERVAL * POLL_BURST;
        for _ in 0..100 {
            assert!(pacer.pause(later).is_zero());
            pacer.on_poll(later);
            later += POLL_INTERVAL;
        }
    }

    #[test]
    fn every_socket_has_its_token() {
        for leg_index in [0, 1, u32::MAX] {
            for kind in [SocketKind::Rtp, SocketKind::Rtcp, SocketKind::Connected] {
                let token = token(leg_index, kind);
                assert_eq!(from_token(token), (leg_index, kind));
                assert!(![WOKEN_BY_TIMER, WOKEN_BY_COMMAND].contains(&token));
            }
        }
    }

    fn poll() -> (Poll, Arc<EventFd>) {
        let wake = Arc::new(EventFd::from_flags(EfdFlags::EFD_NONBLOCK).unwrap());
        (Poll::new(Arc::clone(&wake)).unwrap(), wake)
    }

    /// Longer than any of these sleeps, even on a busy machine.
    const FAR: Duration = Duration::from_secs(3_600);

    #[test]
    fn sleeps_until_the_deadline() {
        let (mut poll, wake) = poll();
        let (done, is_done) = std::sync::mpsc::channel();
        std::thread::spawn(move || {
            // The second deadline is shorter than the first, and the third has already passed.
            for ms in [30, 10, 0] {
                let until = Instant::now() + Duration::from_millis(ms);
                poll.sleep(Some(until));
                done.send(("any", ms, Instant::now() >= until, 1)).unwrap();
            }
            for ms in [30, 10, 0] {
                // A command interrupts a long sleep. The next sleep must still end on time.
                wake.write(1).unwrap();
                poll.sleep(Some(Instant::now() + FAR));
                let until = Instant::now() + Duration::from_millis(ms);
                let mut sleeps = 0;
                while sleeps == 0 || Instant::now() < until {
                    let count = poll.sleep_for_packets(until);
                    assert!((0..count).all(|index| poll.socket(index).is_none()));
                    sleeps += 1;
                }
                done.send(("waiting for packets", ms, Instant::now() >= until, sleeps)).unwrap();
            }
        });
        for _ in 0..6 {
            // Time out if the thread never wakes.
            let slept = is_done.recv_timeout(Duration::from_secs(30));
            let (mode, ms, is_time, sleeps) = slept.expect("the thread wakes at its deadline");
            assert!(is_time, "{mode}, {ms} ms: woke too early");
            assert!(sleeps <= 2, "{mode}, {ms} ms: slept {sleeps} times instead of once");
        }
    }

    #[test]
    fn a_command_wakes_it_once() {
        let (mut poll, wake) = poll();
        wake.write(1).unwrap();
        poll.sleep(None);
        wake.write(1).unwrap();
        let far = Instant::now() + FAR;
        let count = poll.sleep_for_packets(far);
        assert_eq!((count, poll.socket(0)), (1, None));
        assert_eq!(poll.poll_ready(), 0);
    }
}
