//! Starts and stops the shards (media threads), and opens legs on them.

use std::io;
use std::net::{IpAddr, SocketAddr, UdpSocket};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use nix::sys::eventfd::{EfdFlags, EventFd};
use parking_lot::Mutex;
use tokio::sync::mpsc;
use yunling_switch_contract::{
    ConversationHandle, EventSink, LegId, PortReservation, Recording, RecordingId,
};

use super::events::LegEvents;
use super::handle::{Command, EndGuard, LegKey, LegShared, ShardLink};
use super::leg::Leg;
use super::shard::Shard;
use super::shard::affinity::{ShardAffinity, choose_shard};
use super::shard::poll::Poll;
use super::transport::ports;
use super::transport::ports::{PortLease, PortPool};
use super::transport::socket::LegSockets;
use super::{MediaConfig, MediaLeg};
use crate::fence::Fence;
use crate::recording::{Recorder, RecorderSender};

/// Commands queued per shard. A shard empties its queue on each wake-up.
pub(super) const COMMAND_QUEUE_CAPACITY: usize = 8_192;

/// How long a released port stays unused, so that one call's late packets do not reach the next.
const QUARANTINE: Duration = Duration::from_secs(4);

/// The number of busy ports that `bind` tries before it gives up.
const BIND_ATTEMPTS: usize = 32;

/// The media plane of one node.
pub(crate) struct MediaPlane {
    config: MediaConfig,
    ports: Arc<Mutex<PortPool>>,
    sink: Arc<dyn EventSink>,
    shards: Vec<ShardLink>,
    threads: Mutex<Vec<JoinHandle<()>>>,
    stop: Arc<AtomicBool>,
    fence: Arc<Fence>,
    next_key: AtomicU64,
    /// Keeps each owner's legs on one shard, so that they can hear each other.
    affinity: Arc<ShardAffinity>,
    recorder: Mutex<Option<Recorder>>,
}

impl MediaPlane {
    /// Starts the shards.
    ///
    /// # Errors
    /// See [`MediaStartError`].
    pub(crate) fn start(
        config: &MediaConfig,
        sink: Arc<dyn EventSink>,
    ) -> Result<Self, MediaStartError> {
        Self::start_with(config, sink, QUARANTINE)
    }

    /// Like [`Self::start`], with a custom quarantine for tests.
    pub(super) fn start_with(
        config: &MediaConfig,
        sink: Arc<dyn EventSink>,
        quarantine: Duration,
    ) -> Result<Self, MediaStartError> {
        let ports = PortPool::new(config.ports.clone(), quarantine);
        if ports.is_empty() {
            return Err(MediaStartError::NoPortPair(config.ports.clone()));
        }
        UdpSocket::bind((config.address, 0))
            .map_err(|source| MediaStartError::Address { address: config.address, source })?;

        let recorder = Recorder::start(Arc::clone(&sink)).map_err(MediaStartError::Shard)?;
        let link = recorder.link();
        let mut plane = Self {
            config: config.clone(),
            ports: Arc::new(Mutex::new(ports)),
            sink,
            shards: Vec::new(),
            threads: Mutex::new(Vec::new()),
            stop: Arc::new(AtomicBool::new(false)),
            fence: Arc::new(Fence::new(Instant::now())),
            next_key: AtomicU64::new(0),
            affinity: Arc::default(),
            recorder: Mutex::new(Some(recorder)),
        };
        for index in 0..shard_count(config.shards) {
            plane.start_shard(index, link.clone()).map_err(MediaStartError::Shard)?;
        }
        Ok(plane)
    }

    fn start_shard(&mut self, index: usize, recorder: RecorderSender) -> io::Result<()> {
        let (commands, queue) = mpsc::channel(COMMAND_QUEUE_CAPACITY);
        let wake = EventFd::from_flags(EfdFlags::EFD_NONBLOCK | EfdFlags::EFD_CLOEXEC)?;
        let link =
            ShardLink { commands, wake: Arc::new(wake), legs: Arc::new(AtomicUsize::new(0)) };
        let poll = Poll::new(Arc::clone(&link.wake))?;
        let (legs, stop) = (Arc::clone(&link.legs), Arc::clone(&self.stop));
        let silence_timeout = self.config.silence_timeout;
        let fence = Arc::clone(&self.fence);
        let thread =
            std::thread::Builder::new().name(format!("media-{index}")).spawn(move || {
                Shard::new(index, queue, poll, legs, stop, recorder, silence_timeout).run(&fence)
            })?;
        self.threads.get_mut().push(thread);
        self.shards.push(link);
        Ok(())
    }

    /// The engine's fence, whose pauses the shards detect.
    pub(crate) fn fence(&self) -> &Fence {
        &self.fence
    }

    /// See [`yunling_switch_contract::Engine::reserve_port`].
    pub(crate) fn reserve_port(&self, spare_percent: u32) -> Option<PortReservation> {
        ports::reserve(&self.ports, spare_percent, Instant::now())
    }

    #[cfg(test)]
    pub(crate) fn open(
        &self,
        leg: LegId,
        owner: ConversationHandle,
    ) -> Result<MediaLeg, MediaOpenError> {
        self.open_with(leg, owner, None)
    }

    /// Opens a leg: binds a port pair and gives it to the owner's shard, or to the least loaded
    /// one. Until [`MediaLeg::connect`], nothing is sent and received packets are dropped.
    ///
    /// # Errors
    /// See [`MediaOpenError`].
    pub(crate) fn open_with(
        &self,
        leg: LegId,
        owner: ConversationHandle,
        reservation: Option<PortReservation>,
    ) -> Result<MediaLeg, MediaOpenError> {
        let lease = self
            .affinity
            .assign(owner, || self.least_loaded_shard())
            .ok_or(MediaOpenError::Stopped)?;
        let shard = &self.shards[lease.shard()];
        let sockets = self.bind(reservation)?;
        let local = SocketAddr::new(self.config.advertised, sockets.port());
        let key = LegKey(self.next_key.fetch_add(1, Ordering::Relaxed));
        let shared = Arc::new(LegShared::default());
        let events = LegEvents { owner, leg, sink: Arc::clone(&self.sink) };
        let leg = Leg::new(key, events, EndGuard(Arc::clone(&shared)), sockets);
        if shard.legs.fetch_add(1, Ordering::Relaxed) == 0 {
            shard.wake_up();
        }
        if !shard.send(Command::Open(Box::new(leg))) {
            shard.legs.fetch_sub(1, Ordering::Relaxed);
            return Err(MediaOpenError::Overloaded);
        }
        Ok(MediaLeg::new(key, shard.clone(), shared, local, lease))
    }

    fn least_loaded_shard(&self) -> Option<usize> {
        let running = self.shards.iter().enumerate().filter(|(_, link)| !link.commands.is_closed());
        let reserve = (self.config.shards == 0).then(|| self.shards.len() - 1);
        choose_shard(
            running.map(|(index, link)| (index, link.legs.load(Ordering::Relaxed))),
            reserve,
        )
    }

    /// Starts a recording, or changes its legs. Returns false, with no effect, if the shard's queue
    /// is full or the plane is stopped.
    pub(crate) fn record(&self, recording: Recording) -> bool {
        let Some(lease) = self.affinity.assign(recording.owner, || self.least_loaded_shard())
        else {
            return false;
        };
        self.shards[lease.shard()].send(Command::Record(Box::new(recording), lease))
    }

    /// Stops a recording if it is running.
    pub(crate) fn stop_recording(&self, owner: ConversationHandle, id: RecordingId) {
        if let Some(shard) = self.affinity.shard_of(owner)
            && !self.shards[shard].send(Command::StopRecording(id))
        {
            tracing::error!(
                ?id,
                "failed to stop a recording because its shard is overloaded; it ends with its legs"
            );
        }
    }

    /// Binds a pair from the pool. Ports held by another process are returned to the pool and
    /// skipped.
    fn bind(&self, reservation: Option<PortReservation>) -> Result<LegSockets, MediaOpenError> {
        let take = if reservation.is_some() { PortLease::take_reserved } else { PortLease::take };
        let mut last_failure = None;
        for _ in 0..BIND_ATTEMPTS {
            let Some(lease) = take(&self.ports, Instant::now()) else {
                break;
            };
            match LegSockets::bind(self.config.address, lease) {
                Ok(sockets) => return Ok(sockets),
                Err(failure) if failure.kind() == io::ErrorKind::AddrInUse => {
                    last_failure = Some(failure);
                }
                Err(failure) => return Err(MediaOpenError::Socket(failure)),
            }
        }
        Err(last_failure.map_or_else(
            || MediaOpenError::AllTaken(self.config.ports.clone()),
            MediaOpenError::Socket,
        ))
    }

    /// Ends every leg and joins the threads, which takes a few milliseconds. Idempotent. Remaining
    /// handles see their legs as ended.
    pub(crate) fn close(&self) {
        self.stop.store(true, Ordering::Release);
        for shard in &self.shards {
            shard.wake_up();
        }
        for thread in self.threads.lock().drain(..) {
            if thread.join().is_err() {
                tracing::error!("a media thread panicked");
            }
        }
        if let Some(recorder) = self.recorder.lock().take() {
            recorder.close();
        }
    }
}

impl Drop for MediaPlane {
    fn drop(&mut self) {
        self.close();
    }
}

/// Resolves the configured number of shards, where 0 means automatic.
fn shard_count(configured: usize) -> usize {
    match configured {
        0 => std::thread::available_parallelism().map_or(1, |cores| cores.get()),
        count => count,
    }
}

/// The reason why the media plane failed to start.
#[derive(Debug, thiserror::Error)]
pub(crate) enum MediaStartError {
    /// `rtp.ports` is invalid.
    #[error(
        "rtp.ports: {}-{} holds no pair of an even port and the odd one above it; expected a range \
         such as 20000-29999",
        .0.start(),
        .0.end()
    )]
    NoPortPair(RangeInclusive<u16>),
    /// `rtp.address` is invalid.
    #[error("rtp.address: cannot bind to {address}: {source}; expected an address of this machine")]
    Address { address: IpAddr, source: io::Error },
    /// The system could not create descriptors or threads.
    #[error("cannot start a media thread: {0}")]
    Shard(io::Error),
}

/// The reason why a leg's media could not be opened.
#[derive(Debug, thiserror::Error)]
pub(crate) enum MediaOpenError {
    /// Every pair is in use or in quarantine: the node is full, or `rtp.ports` is too small.
    #[error("all RTP port pairs in {}-{} are in use or were just released", .0.start(), .0.end())]
    AllTaken(RangeInclusive<u16>),
    /// The system could not create sockets, or other programs hold the ports.
    #[error("cannot bind RTP ports: {0}")]
    Socket(io::Error),
    /// The shard's command queue is full, because this node has too much work.
    #[error("the media threads are overloaded")]
    Overloaded,
    /// The plane is closed, or its threads have died.
    #[error("the media plane is stopped")]
    Stopped,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn at_least_one_shard() {
        assert!(shard_count(0) >= 1);
        assert_eq!(shard_count(3), 3);
    }
}
