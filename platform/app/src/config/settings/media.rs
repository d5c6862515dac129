use serde::Deserialize;

/// `media:` — limits on tenants' media libraries.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Media {
    pub max_upload_mib: u32,
    /// The maximum duration of an uploaded file.
    pub max_length_s: u32,
}

impl Default for Media {
    fn default() -> Self {
        Self { max_upload_mib: 20, max_length_s: 600 }
    }
}

impl Media {
    pub fn max_upload_bytes(&self) -> usize {
        self.max_upload_mib as usize * 1024 * 1024
    }
}
