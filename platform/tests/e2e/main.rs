//! End-to-end tests of the binary. Each module is a suite of `cargo xtask test`. The folders only
//! group the files, so they are not part of a test's name.

mod console;
mod support;

#[path = "calls/audio_click.rs"]
mod audio_click;
#[path = "calls/audio_notice.rs"]
mod audio_notice;
#[path = "calls/audio_recordings.rs"]
mod audio_recordings;
#[path = "calls/audio_text.rs"]
mod audio_text;
#[path = "calls/calls_announcements.rs"]
mod calls_announcements;
#[path = "calls/calls_batch.rs"]
mod calls_batch;
#[path = "calls/calls_campaign.rs"]
mod calls_campaign;
#[path = "calls/calls_click.rs"]
mod calls_click;
#[path = "calls/calls_notice.rs"]
mod calls_notice;
#[path = "calls/calls_trunk_states.rs"]
mod calls_trunk_states;
#[path = "calls/calls_trunks.rs"]
mod calls_trunks;
#[path = "calls/carriers.rs"]
mod carriers;
#[path = "calls/media_library.rs"]
mod media_library;
#[path = "calls/sip_traces.rs"]
mod sip_traces;
#[path = "calls/sipp_click.rs"]
mod sipp_click;

#[path = "callbacks/callback_urls.rs"]
mod callback_urls;
#[path = "callbacks/delivery_callbacks.rs"]
mod delivery_callbacks;

#[path = "centre/agents/mod.rs"]
mod agents;
#[path = "centre/guards/mod.rs"]
mod guards;
#[path = "centre/inbound/mod.rs"]
mod inbound;
#[path = "centre/pipecat.rs"]
mod pipecat;
#[path = "centre/sip_phones.rs"]
mod sip_phones;
#[path = "centre/streams.rs"]
mod streams;

#[path = "cluster/cluster_billing.rs"]
mod cluster_billing;
#[path = "cluster/cluster_centre.rs"]
mod cluster_centre;
#[path = "cluster/cluster_config.rs"]
mod cluster_config;
#[path = "cluster/cluster_requests.rs"]
mod cluster_requests;

#[path = "recovery/crash_batch.rs"]
mod crash_batch;
#[path = "recovery/crash_campaign.rs"]
mod crash_campaign;
#[path = "recovery/crash_click.rs"]
mod crash_click;
#[path = "recovery/crash_exports.rs"]
mod crash_exports;
#[path = "recovery/crash_recovery.rs"]
mod crash_recovery;
#[path = "recovery/crash_workers.rs"]
mod crash_workers;
#[path = "recovery/faults/mod.rs"]
mod faults;
#[path = "recovery/postgres_survival/mod.rs"]
mod postgres_survival;
#[path = "recovery/shortages.rs"]
mod shortages;
#[path = "recovery/slow_commits.rs"]
mod slow_commits;

#[path = "operations/backup.rs"]
mod backup;
#[path = "operations/certificates.rs"]
mod certificates;
#[path = "operations/deployment.rs"]
mod deployment;
#[path = "operations/doctor.rs"]
mod doctor;
#[path = "operations/first_start.rs"]
mod first_start;
#[path = "operations/otlp_traces.rs"]
mod otlp_traces;
#[path = "operations/postgres_roles.rs"]
mod postgres_roles;
#[path = "operations/restore.rs"]
mod restore;
