//! The interfaces as their callers meet them, over a real database and without a telephone network.

#![expect(clippy::unwrap_used, reason = "tests")]

mod admin;
mod agent_roles;
mod batch_rules;
mod caller_id_pools;
mod campaigns;
mod captcha_rules;
mod cdrs;
mod creations;
mod credentials;
mod ctc;
mod ctc_inputs;
mod ctc_pages;
mod ctc_privacy;
mod ctc_recordings;
mod ctc_rules;
mod exchange;
mod families;
mod flows;
mod hostile;
mod idempotency;
mod inbound_records;
mod insight;
mod isolation;
mod jobs;
mod mail;
mod mail_sink;
mod media;
mod notice_inputs;
mod notice_rules;
mod oidc;
mod pages;
mod people;
mod reading;
mod reports;
mod resources;
mod room;
mod saved_files;
mod sign_in;
mod talks;
mod timelines;
mod trunks;
mod users;
mod voicemails;
pub(crate) mod world;
