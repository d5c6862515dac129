//! The tables of background jobs.

pub(crate) mod job_failure;
pub(crate) mod job_figure;
pub(crate) mod job_run;
