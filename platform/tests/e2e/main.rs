//! End-to-end tests of the binary. Each module is a suite of `cargo xtask test`.

mod audio_click;
mod audio_notice;
mod audio_recordings;
mod backup;
mod calls_batch;
mod calls_campaign;
mod calls_click;
mod calls_notice;
mod calls_trunk_states;
mod calls_trunks;
mod console;
mod crash_batch;
mod crash_campaign;
mod crash_click;
mod crash_exports;
mod crash_recovery;
mod crash_workers;
mod delivery_callbacks;
mod doctor;
mod faults;
mod media_library;
mod otlp_traces;
mod postgres_survival;
mod sip_traces;
mod sipp_click;
mod support;
