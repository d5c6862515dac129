use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Deserialize;
use yunling_domain::campaign::TimeOfDay;
use yunling_domain::time::calendar::Calendar;

use crate::config::documents::AreaCode;
use crate::config::yaml::Parsed;

/// `calls:` — timers and limits of calls (docs/spec/RESOLUTIONS.md, "Voice surface" and "Why a leg
/// failed").
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Calls {
    /// The ring timeout.
    pub ring_ms: u32,
    /// How long to wait for any response from a trunk before trying the next.
    pub no_reply_ms: u32,
    /// The maximum length of a notice or captcha, from its answer.
    pub max_duration_ms: u32,
    /// How long DTMF keys are accepted after a play ends.
    pub key_window_ms: u32,
    /// The maximum number of plays of one notice, including replays that the callee requests.
    pub max_plays: u8,
    /// How many times a captcha is read out.
    pub captcha_times: u8,
    /// How long a call may wait for a free channel.
    pub queue_max_wait: QueueMaxWait,
    /// The maximum number of an account's calls waiting for a channel. Further requests are
    /// refused.
    pub queue_max_len: u32,
    /// The share of each account and trunk call limit that batches leave free for captchas, notices
    /// and other live calls.
    pub live_share_percent: u32,
    /// The maximum size of a batch, excluding duplicates.
    pub batch_max_numbers: u32,
    /// The maximum waiting numbers across an account's unfinished batches. Further batches are
    /// refused.
    pub batch_max_waiting: u32,
    /// The hours in which campaigns may call, in the callee's zone.
    pub campaign_hours: CampaignHours,
    /// The hours in which batches may call, in the account's zone; `None` means all day.
    pub batch_hours: Option<CampaignHours>,
    /// Public holidays and make-up workdays, for campaigns and schedules that opt in.
    pub national_calendar: Arc<Calendar>,
    /// How long shutdown waits for calls to end.
    pub drain_s: u32,
    /// How long a new inbound caller is held while the database is unavailable; 0 refuses the call
    /// at once.
    pub outage_hold_s: u32,
    /// Whether this node may run accounts' contact centres.
    pub contact_centre: bool,
    /// Area codes by mobile prefix. They override the built-in table.
    pub mobile_areas: BTreeMap<String, Parsed<AreaCode>>,
}

impl Default for Calls {
    fn default() -> Self {
        Self {
            ring_ms: 60_000,
            no_reply_ms: 4_000,
            max_duration_ms: 600_000,
            key_window_ms: 5_000,
            max_plays: 10,
            captcha_times: 2,
            queue_max_wait: QueueMaxWait::default(),
            queue_max_len: 10_000,
            live_share_percent: 10,
            batch_max_numbers: 100_000,
            batch_max_waiting: 1_000_000,
            campaign_hours: CampaignHours::default(),
            batch_hours: None,
            national_calendar: Arc::default(),
            drain_s: 30,
            outage_hold_s: 60,
            contact_centre: true,
            mobile_areas: BTreeMap::new(),
        }
    }
}

/// The value of `calls.campaign_hours:` (the widest hours that a tenant may give a campaign) and of
/// `calls.batch_hours:`.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct CampaignHours {
    pub from: TimeOfDay,
    pub to: TimeOfDay,
}

impl Default for CampaignHours {
    fn default() -> Self {
        Self { from: TimeOfDay::from_minutes(8 * 60), to: TimeOfDay::from_minutes(21 * 60) }
    }
}

/// `calls.queue_max_wait:` — a call that waits longer ends with result 1 and reason 2.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct QueueMaxWait {
    pub notices_s: u32,
    pub captchas_s: u32,
}

impl Default for QueueMaxWait {
    fn default() -> Self {
        Self { notices_s: 30, captchas_s: 5 }
    }
}
