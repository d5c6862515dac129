//! Generates IDs that stay unique across clock changes and restarts.
//!
//! Every ID's timestamp is below a stored high-water mark. After a crash, generation resumes at
//! that mark, even if the clock has gone back. Ten-second blocks are reserved ahead, so generating
//! an ID never waits for the database.
use std::sync::atomic::{AtomicI64, Ordering};

use chrono::{LocalResult, Offset, TimeZone};
use chrono_tz::Tz;
use parking_lot::Mutex;
use sea_orm::ActiveValue::Set;
use sea_orm::sea_query::OnConflict;
use sea_orm::{ConnectionTrait, EntityTrait};
use yunling_domain::ids::format_id;
use yunling_domain::{IdKind, Micros, NodeNumber};

use crate::entity::id_mark::{ActiveModel, Column, Entity};
use crate::{Store, StoreError, WritePriority};

/// How far ahead a block is reserved.
const BLOCK_MS: i64 = 10_000;
/// The number of sequence numbers per timestamp, era and fold.
const SEQUENCES_PER_STAMP: u32 = 1_000_000;
/// The local hour that repeats at the end of summer time prints the same timestamps twice. Its
/// second occurrence (fold 1) uses the upper half of the era's sequence numbers.
const FOLDS: u32 = 2;
/// Changing a node's time zone can repeat printed timestamps, so each change starts an era with its
/// own sequence numbers. 5 × 2 × 1,000,000 fills the seven digits.
const ERAS: u32 = 5;

/// The ID generator of one node. The node number must be [leased](crate::cluster::lease).
#[derive(Debug)]
pub struct IdGenerator {
    store: Store,
    node: NodeNumber,
    zone: Tz,
    era: u32,
    last: Mutex<Position>,
    /// Timestamps below this value are reserved in the database.
    reserved_until: AtomicI64,
}

/// The timestamp and sequence number of an ID.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Position {
    stamp: Micros,
    sequence: u32,
}

impl Position {
    /// Returns the next position: `now`, or just after `self` if the clock has stalled or gone
    /// back. It stays below `reserved_until` until the sequence numbers run out.
    fn next(self, now: Micros, reserved_until: Micros) -> Self {
        let stamp = now.min(Micros(reserved_until.0 - 1));
        if stamp > self.stamp {
            Self { stamp, sequence: 0 }
        } else if self.sequence + 1 < SEQUENCES_PER_STAMP {
            Self { stamp: self.stamp, sequence: self.sequence + 1 }
        } else {
            Self { stamp: Micros(self.stamp.0 + 1), sequence: 0 }
        }
    }
}

impl IdGenerator {
    /// Starts at `now` or at the stored mark, whichever is later, and reserves the first block. A
    /// change of time zone is recorded and uses up one of the five eras.
    pub async fn open(
        store: &Store,
        node: NodeNumber,
        zone: Tz,
        now: Micros,
    ) -> Result<Self, StoreError> {
        let (start, era) = store
            .writer()
            .write(WritePriority::Live, move |tx| {
                Box::pin(async move {
                    let stored = Entity::find_by_id(node.to_string()).one(tx).await?;
                    let (start, era) = match stored {
                        None => (now, 0),
                        Some(row) if row.zone == zone.name() => {
                            (now.max(Micros(row.micros)), row.era)
                        }
                        Some(row) => (now.max(Micros(row.micros)), row.era + 1),
                    };
                    store_mark(tx, node, start.plus_ms(BLOCK_MS), zone, era).await?;
                    Ok((start, era))
                })
            })
            .await?;
        Ok(Self {
            store: store.clone(),
            node,
            zone,
            era: era.unsigned_abs() % ERAS,
            last: Mutex::new(Position {
                stamp: Micros(start.0 - 1),
                sequence: SEQUENCES_PER_STAMP,
            }),
            reserved_until: AtomicI64::new(start.plus_ms(BLOCK_MS).0),
        })
    }

    /// Generates a 34-character ID (docs/spec/RESOLUTIONS.md, identifiers). Never waits.
    pub fn generate(&self, kind: IdKind, now: Micros) -> String {
        let reserved_until = Micros(self.reserved_until.load(Ordering::Acquire));
        let position = {
            let mut last = self.last.lock();
            *last = last.next(now, reserved_until);
            *last
        };
        let sequence = (self.era * FOLDS + fold(self.zone, position.stamp)) * SEQUENCES_PER_STAMP
            + position.sequence;
        format_id(kind, self.node, position.stamp, self.zone, sequence)
    }

    /// Reserves the next block once half of the current one is used, and returns whether it did.
    /// Call this about once a second.
    ///
    /// While the database is unavailable, IDs reuse the last reserved timestamp, which has a
    /// million sequence numbers.
    pub async fn reserve_ahead(&self, now: Micros) -> Result<bool, StoreError> {
        let reserved_until = Micros(self.reserved_until.load(Ordering::Acquire));
        if reserved_until.ms_since(now) > BLOCK_MS / 2 {
            return Ok(false);
        }
        let mark = now.max(reserved_until).plus_ms(BLOCK_MS);
        let (node, zone, era) = (self.node, self.zone, self.era);
        self.store
            .writer()
            .write_with_backpressure(WritePriority::Live, move |tx| {
                Box::pin(async move {
                    store_mark(tx, node, mark, zone, era.try_into().unwrap_or_default()).await
                })
            })
            .await?;
        self.reserved_until.fetch_max(mark.0, Ordering::AcqRel);
        Ok(true)
    }
}

async fn store_mark(
    tx: &impl ConnectionTrait,
    node: NodeNumber,
    mark: Micros,
    zone: Tz,
    era: i32,
) -> Result<(), StoreError> {
    let row = ActiveModel {
        node: Set(node.to_string()),
        micros: Set(mark.0),
        zone: Set(zone.name().to_owned()),
        era: Set(era),
    };
    let replace = OnConflict::column(Column::Node)
        .update_columns([Column::Micros, Column::Zone, Column::Era])
        .to_owned();
    Entity::insert(row).on_conflict(replace).exec_without_returning(tx).await?;
    Ok(())
}

/// Returns 1 in the second occurrence of a repeated local time, and 0 otherwise.
fn fold(zone: Tz, at: Micros) -> u32 {
    let Some(utc) = chrono::DateTime::from_timestamp_micros(at.0) else { return 0 };
    let local = zone.from_utc_datetime(&utc.naive_utc());
    match zone.from_local_datetime(&local.naive_local()) {
        LocalResult::Ambiguous(first, second) => {
            let earlier = first.min(second);
            u32::from(earlier.offset().fix() != local.offset().fix())
        }
        LocalResult::Single(_) | LocalResult::None => 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn positions_only_increase() {
        let reserved_until = Micros(1_000);
        let position = |stamp, sequence| Position { stamp: Micros(stamp), sequence };
        // (newest, now, next)
        let cases = [
            (position(10, 5), 11, position(11, 0)),
            (position(10, 5), 10, position(10, 6)),
            (position(10, 5), 3, position(10, 6)),
            (position(10, SEQUENCES_PER_STAMP - 1), 10, position(11, 0)),
            (position(10, 5), 5_000, position(999, 0)),
            (position(999, 0), 5_000, position(999, 1)),
        ];
        for (newest, now, next) in cases {
            assert_eq!(newest.next(Micros(now), reserved_until), next, "{newest:?} at {now}");
        }
    }

    #[test]
    fn repeated_local_hour_has_its_own_fold() {
        // Berlin, 2026-10-25: 00:30Z is 02:30, 01:30Z is 02:30 again, 02:30Z is 03:30.
        let half_past_midnight = Micros(1_792_888_200_000_000);
        for (hours, expected) in [(-1, 0), (0, 0), (1, 1), (2, 0)] {
            let at = half_past_midnight.plus_ms(hours * 3_600_000);
            assert_eq!(fold(Tz::Europe__Berlin, at), expected, "{hours} h");
            assert_eq!(fold(Tz::Asia__Shanghai, at), 0);
        }
    }

    #[test]
    fn eras_and_folds_fill_the_seven_digits() {
        assert_eq!(ERAS * FOLDS * SEQUENCES_PER_STAMP, 10_000_000);
    }
}
