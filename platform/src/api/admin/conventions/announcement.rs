//! Carrier announcements, as call records, batches and campaigns report them.

use poem_openapi::{Enum, Object};
use yunling_domain::announcement::AnnouncementClass;
use yunling_store::cdrs::announcement_counts::AnnouncementCounts;

/// What the carrier announced instead of connecting the call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Enum)]
#[oai(rename = "CarrierAnnouncement", rename_all = "snake_case", remote = "AnnouncementClass")]
pub(crate) enum Announcement {
    SwitchedOff,
    Nonexistent,
    OutOfCredit,
    Busy,
    Unreachable,
    CallReminder,
    Restricted,
    Voicemail,
}

/// The count of numbers with one carrier announcement.
#[derive(Debug, Object)]
pub(crate) struct AnnouncementCount {
    announcement: Announcement,
    count: u32,
}

impl AnnouncementCount {
    pub(crate) fn list(counts: &AnnouncementCounts) -> Vec<Self> {
        counts.iter().map(|(&class, &count)| Self { announcement: class.into(), count }).collect()
    }
}
