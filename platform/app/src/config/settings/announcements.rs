use serde::Deserialize;

/// `announcements:` — clips of unrecognised early media, for the operator to label.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct AnnouncementCapture {
    pub capture: bool,
    /// How long an unlabelled clip is stored after it was last heard.
    pub keep_days: u32,
}

impl Default for AnnouncementCapture {
    fn default() -> Self {
        Self { capture: true, keep_days: 7 }
    }
}
