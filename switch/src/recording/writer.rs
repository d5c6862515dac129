//! The recorder thread. It owns the files, so shards (media threads) send it samples and never wait
//! for the disk.
//!
//! An *owner* is the conversation that a leg belongs to.

use std::collections::HashMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::mpsc::{Receiver, SyncSender, TrySendError, sync_channel};
use std::thread::JoinHandle;
use std::time::Instant;

use parking_lot::Mutex;
use yunling_switch_contract::{
    ConversationHandle, Event, EventKind, EventSink, LegId, RecordingId,
};

use super::wav_file::{WavFile, duration_ms};

/// Enough for one second of a thousand recordings, at most 72 MiB. When the queue is full, the
/// shard holds on to its commands.
const QUEUE_CAPACITY: usize = 1_024;

/// The recipient of a recording's final event.
#[derive(Debug, Clone)]
pub(crate) struct RecordingOwner {
    pub(crate) owner: ConversationHandle,
    pub(crate) leg: LegId,
}

/// A command for the recorder thread.
pub(crate) enum RecorderCommand {
    /// Creates a file.
    Start(RecordingId, RecordingOwner, PathBuf),
    /// Appends interleaved stereo samples, left first. The count is how many are final; the rest
    /// are provisional, which the next command overwrites.
    Samples(RecordingId, Vec<i16>, usize),
    /// Appends this many stereo sample pairs of silence in place of lost audio.
    Silence(RecordingId, u64),
    /// Finishes the file. The number is the milliseconds of audio lost before reaching this thread.
    Finish(RecordingId, u64),
}

/// A sender of commands to the recorder thread.
#[derive(Clone)]
pub(crate) struct RecorderSender(SyncSender<RecorderCommand>);

impl RecorderSender {
    /// Queues a command, or returns it if the queue is full. If the thread has ended, the engine
    /// has closed and the command is dropped.
    pub(crate) fn send(&self, command: RecorderCommand) -> Result<(), RecorderCommand> {
        match self.0.try_send(command) {
            Ok(()) | Err(TrySendError::Disconnected(_)) => Ok(()),
            Err(TrySendError::Full(command)) => Err(command),
        }
    }

    /// Returns a link and the receiver of its commands.
    #[cfg(test)]
    pub(crate) fn for_test(capacity: usize) -> (Self, Receiver<RecorderCommand>) {
        let (sender, commands) = sync_channel(capacity);
        (Self(sender), commands)
    }
}

/// The handle of the recorder thread.
pub(crate) struct Recorder {
    link: RecorderSender,
    thread: Mutex<Option<JoinHandle<()>>>,
}

impl Recorder {
    pub(crate) fn start(sink: Arc<dyn EventSink>) -> std::io::Result<Self> {
        let (sender, commands) = sync_channel(QUEUE_CAPACITY);
        let thread = std::thread::Builder::new()
            .name("recorder".to_owned())
            .spawn(move || Files { sink, open: HashMap::new() }.serve(&commands))?;
        Ok(Self { link: RecorderSender(sender), thread: Mutex::new(Some(thread)) })
    }

    pub(crate) fn link(&self) -> RecorderSender {
        self.link.clone()
    }

    /// Waits until every link is dropped and every file is finished.
    pub(crate) fn close(self) {
        drop(self.link);
        if let Some(thread) = self.thread.lock().take()
            && thread.join().is_err()
        {
            tracing::error!("the recorder thread panicked");
        }
    }
}

/// The open files.
struct Files {
    sink: Arc<dyn EventSink>,
    open: HashMap<RecordingId, OpenRecording>,
}

struct OpenRecording {
    owner: RecordingOwner,
    file: WavFile,
}

impl Files {
    fn serve(mut self, commands: &Receiver<RecorderCommand>) {
        while let Ok(command) = commands.recv() {
            match command {
                RecorderCommand::Start(recording, owner, path) => {
                    self.start(recording, owner, &path)
                }
                RecorderCommand::Samples(recording, samples, final_len) => {
                    self.append(recording, |file| file.append(&samples, final_len));
                }
                RecorderCommand::Silence(recording, blocks) => {
                    self.append(recording, |file| file.append_silence(blocks));
                }
                RecorderCommand::Finish(recording, lost_ms) => {
                    self.finish(recording, lost_ms, None)
                }
            }
        }
        for recording in self.open.keys().copied().collect::<Vec<_>>() {
            self.finish(recording, 0, None);
        }
    }

    /// Creates the file. A failure is reported at once.
    fn start(&mut self, recording: RecordingId, owner: RecordingOwner, path: &std::path::Path) {
        match WavFile::create(path) {
            Ok(file) => {
                self.open.insert(recording, OpenRecording { owner, file });
            }
            Err(error) => {
                tracing::error!(path = %path.display(), %error, "failed to start a recording");
                self.report(owner, recording, (0, 0), Some(error.to_string()));
            }
        }
    }

    /// Appends to an open file. A write error, such as a full disk, ends the recording and is
    /// reported at once. The audio written so far is kept.
    fn append(
        &mut self,
        recording: RecordingId,
        append: impl FnOnce(&mut WavFile) -> std::io::Result<()>,
    ) {
        let Some(open) = self.open.get_mut(&recording) else { return };
        if let Err(error) = append(&mut open.file) {
            tracing::error!(?recording, %error, "failed to write a recording");
            self.finish(recording, 0, Some(error.to_string()));
        }
    }

    fn finish(&mut self, recording: RecordingId, lost_ms: u64, failure: Option<String>) {
        let Some(OpenRecording { owner, file }) = self.open.remove(&recording) else { return };
        match file.finish() {
            Ok(bytes) => self.report(owner, recording, (bytes, lost_ms), failure),
            Err(error) => {
                tracing::error!(?recording, %error, "failed to finish a recording");
                let failure = failure.unwrap_or_else(|| error.to_string());
                self.report(owner, recording, (0, lost_ms), Some(failure));
            }
        }
    }

    fn report(
        &self,
        RecordingOwner { owner, leg }: RecordingOwner,
        recording: RecordingId,
        (bytes, lost_ms): (u64, u64),
        failure: Option<String>,
    ) {
        let duration_ms = duration_ms(bytes);
        let kind =
            EventKind::Recorded { recording, duration_ms, size_bytes: bytes, lost_ms, failure };
        self.sink.deliver(Event { owner, leg, at: Instant::now(), kind });
    }
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use std::os::unix::fs::PermissionsExt as _;

    use yunling_switch_contract::TrunkEvent;

    use super::*;

    #[derive(Default)]
    struct EventLog(Mutex<Vec<EventKind>>);

    impl EventSink for EventLog {
        fn deliver(&self, event: Event) {
            self.0.lock().push(event.kind);
        }

        fn trunk(&self, _event: TrunkEvent) {}
    }

    /// Simulates a full disk by writing to `/dev/full`.
    #[test]
    fn a_full_disk_is_reported_once_and_immediately() {
        let folder = tempfile::tempdir().unwrap();
        let events = Arc::new(EventLog::default());
        let mut files = Files { sink: Arc::clone(&events) as _, open: HashMap::new() };
        let id = RecordingId(1);
        let owner = RecordingOwner { owner: ConversationHandle(7), leg: LegId::new("a") };
        let file = WavFile::for_test(std::path::Path::new("/dev/full"), &folder.path().join("a"));
        files.open.insert(id, OpenRecording { owner, file });
        files.append(id, |file| file.append(&[1; 16_000], 16_000));
        assert_eq!(events.0.lock().len(), 1, "a write failure is reported immediately");
        files.append(id, |file| file.append(&[1; 16_000], 16_000));
        files.finish(id, 0, None);
        match events.0.lock().as_slice() {
            [EventKind::Recorded { failure: Some(reason), .. }] => {
                assert!(reason.contains("No space left"), "{reason}");
            }
            other => panic!("expected one failure, got {other:?}"),
        }
    }

    #[test]
    fn open_files_are_finished_on_close() {
        let folder = tempfile::tempdir().unwrap();
        let events = Arc::new(EventLog::default());
        let recorder = Recorder::start(Arc::clone(&events) as _).unwrap();
        let link = recorder.link();
        let owner = RecordingOwner { owner: ConversationHandle(7), leg: LegId::new("a") };
        let path = folder.path().join("deep/a.wav");
        let (id, other) = (RecordingId(1), RecordingId(2));
        for command in [
            RecorderCommand::Start(id, owner, path.clone()),
            RecorderCommand::Samples(id, vec![9; 16_000], 0),
            RecorderCommand::Samples(id, vec![7; 32_000], 16_000),
            RecorderCommand::Silence(id, 8_000),
            RecorderCommand::Finish(other, 0),
        ] {
            assert!(link.send(command).is_ok());
        }
        drop(link);
        recorder.close();
        match events.0.lock().as_slice() {
            [
                EventKind::Recorded {
                    duration_ms: 2_000, size_bytes: 64_044, failure: None, ..
                },
            ] => {}
            other => panic!("expected two seconds, got {other:?}"),
        }
        let mode = |path: &std::path::Path| path.metadata().unwrap().permissions().mode() & 0o777;
        assert_eq!((mode(&path), mode(path.parent().unwrap())), (0o600, 0o700));
        let bytes = std::fs::read(path).unwrap();
        assert_eq!((bytes.len(), &bytes[44..48], bytes[64_043]), (64_044, &[7, 0, 7, 0][..], 0));
    }
}
