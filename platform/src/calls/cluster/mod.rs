//! Coordination with other processes: crash recovery, takeover, fencing, limits and commands.

pub(super) mod adoption;
pub(super) mod commands;
pub(super) mod fence;
pub(super) mod limits;
pub(super) mod recovery;
pub(super) mod takeover;
