use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use yunling_store::config::media_blobs;
use yunling_store::{Store, StoreError};

/// Audio ready to send, in both G.711 encodings.
#[derive(Clone, PartialEq, Eq)]
pub struct Audio {
    /// A-law samples at 8 kHz.
    pub alaw: Arc<[u8]>,
    /// The same samples in µ-law.
    pub ulaw: Arc<[u8]>,
}

impl std::fmt::Debug for Audio {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Audio({} ms)", self.duration_ms())
    }
}

impl Audio {
    /// Returns the duration, rounded up.
    pub fn duration_ms(&self) -> u32 {
        u32::try_from(self.alaw.len()).unwrap_or(u32::MAX).div_ceil(8)
    }

    fn bytes(&self) -> usize {
        self.alaw.len() + self.ulaw.len()
    }
}

/// An LRU cache of tenants' audio, keyed by hash and bounded in bytes, so that calls share it.
/// Evicted audio stays alive while a call is playing it.
pub struct MediaCache {
    capacity_bytes: usize,
    lru: Mutex<Lru>,
}

#[derive(Default)]
struct Lru {
    audio: HashMap<Arc<str>, (Audio, u64)>,
    bytes: usize,
    /// Incremented on every use.
    use_counter: u64,
}

impl MediaCache {
    pub fn new(capacity_mib: u32) -> Self {
        let capacity_bytes = (capacity_mib as usize).saturating_mul(1024 * 1024);
        Self { capacity_bytes, lru: Mutex::default() }
    }

    /// Returns the audio with this hash from the cache or the database, or `None` if neither has
    /// it.
    ///
    /// # Errors
    /// The database cannot be read.
    pub async fn audio(
        &self,
        store: &Store,
        sha256: &Arc<str>,
    ) -> Result<Option<Audio>, StoreError> {
        if let Some(audio) = self.lock().get(sha256) {
            return Ok(Some(audio));
        }
        // A call handles no events while it waits for its audio.
        let read = Box::pin(media_blobs::get(store.reader(), sha256));
        let Some(blob) = store.writer().unless_unavailable(read).await? else {
            return Ok(None);
        };
        let audio = Audio { alaw: blob.alaw.into(), ulaw: blob.ulaw.into() };
        self.lock().put(sha256, audio.clone(), self.capacity_bytes);
        Ok(Some(audio))
    }

    /// Whether less than half of the capacity is used.
    pub(crate) fn is_mostly_empty(&self) -> bool {
        self.lock().bytes < self.capacity_bytes / 2
    }

    /// Returns cached audio without reading the database.
    pub(crate) fn get(&self, key: &str) -> Option<Audio> {
        self.lock().get(key)
    }

    /// Caches audio that is not in the database.
    pub(crate) fn put(&self, key: &Arc<str>, audio: Audio) {
        self.lock().put(key, audio, self.capacity_bytes);
    }

    /// Ignores poisoning: a panic under the lock can leave a wrong byte count, but never wrong
    /// audio.
    fn lock(&self) -> std::sync::MutexGuard<'_, Lru> {
        self.lru.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Lru {
    fn get(&mut self, sha256: &str) -> Option<Audio> {
        self.use_counter += 1;
        let (audio, last_used) = self.audio.get_mut(sha256)?;
        *last_used = self.use_counter;
        Some(audio.clone())
    }

    fn put(&mut self, sha256: &Arc<str>, audio: Audio, capacity_bytes: usize) {
        if audio.bytes() > capacity_bytes {
            return;
        }
        self.use_counter += 1;
        self.bytes += audio.bytes();
        if let Some((replaced, _)) =
            self.audio.insert(Arc::clone(sha256), (audio, self.use_counter))
        {
            self.bytes -= replaced.bytes();
        }
        while self.bytes > capacity_bytes {
            let oldest = self
                .audio
                .iter()
                .min_by_key(|(_, (_, last_used))| *last_used)
                .map(|(sha256, _)| Arc::clone(sha256));
            let Some((evicted, _)) = oldest.and_then(|sha256| self.audio.remove(&sha256)) else {
                break;
            };
            self.bytes -= evicted.bytes();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn evicts_least_recently_used_when_full() {
        let audio =
            |samples: usize| Audio { alaw: vec![0; samples].into(), ulaw: vec![0; samples].into() };
        let name = |text: &str| Arc::<str>::from(text);
        let mut lru = Lru::default();
        lru.put(&name("a"), audio(4), 20);
        lru.put(&name("b"), audio(4), 20);
        assert!(lru.get("a").is_some());
        lru.put(&name("c"), audio(4), 20);
        assert!(lru.get("b").is_none(), "the least recently used entry is evicted");
        assert!(lru.get("a").is_some() && lru.get("c").is_some());
        assert_eq!(lru.bytes, 16);
        lru.put(&name("c"), audio(2), 20);
        assert_eq!(lru.bytes, 12, "a replaced entry is counted once");
        lru.put(&name("d"), audio(11), 20);
        assert!(lru.get("d").is_none(), "an entry larger than the cache is not stored");
        assert_eq!(lru.bytes, 12);
    }
}
