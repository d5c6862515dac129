//! Coordination with other processes: crash recovery, takeover, shared limits and commands.

pub(super) mod commands;
pub(super) mod limits;
pub(super) mod recovery;
pub(super) mod takeover;
