//! A PostgreSQL result as a single value. This saves the driver's work for each row and column,
//! and its wake-ups while the rows arrive.

use rusqlite::types::ValueRef;

// Type OIDs, from `pg_type`.
const BOOL: u32 = 16;
const INT8: u32 = 20;
const INT2: u32 = 21;
const INT4: u32 = 23;
const TEXT: u32 = 25;
const VARCHAR: u32 = 1043;

/// Wraps a query so that it returns one `bytea`: its rows in order, in the protocol's binary format
/// for records.
pub(super) fn pack(query: &str) -> String {
    format!("SELECT COALESCE(string_agg(record_send(packed), ''), '') FROM ({query}) AS packed")
}

/// Moves the first row of `bytes` into `row`, as SQLite's values, so that one decoder serves both
/// databases. Returns `None` if it is malformed or has an unsupported type.
pub(super) fn take_row<'a>(bytes: &mut &'a [u8], row: &mut Vec<ValueRef<'a>>) -> Option<()> {
    row.clear();
    for _ in 0..u32::from_be_bytes(take(bytes)?) {
        let oid = u32::from_be_bytes(take(bytes)?);
        row.push(match (oid, i32::from_be_bytes(take(bytes)?)) {
            (_, -1) => ValueRef::Null,
            (TEXT | VARCHAR, length) => {
                ValueRef::Text(bytes.split_off(..usize::try_from(length).ok()?)?)
            }
            (BOOL, 1) => ValueRef::Integer(u8::from_be_bytes(take(bytes)?).into()),
            (INT2, 2) => ValueRef::Integer(i16::from_be_bytes(take(bytes)?).into()),
            (INT4, 4) => ValueRef::Integer(i32::from_be_bytes(take(bytes)?).into()),
            (INT8, 8) => ValueRef::Integer(i64::from_be_bytes(take(bytes)?)),
            _ => return None,
        });
    }
    Some(())
}

fn take<const N: usize>(bytes: &mut &[u8]) -> Option<[u8; N]> {
    let (first, rest) = bytes.split_first_chunk()?;
    *bytes = rest;
    Some(*first)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `record_send(ROW('好'::varchar, NULL::text, true, -2::int2, 3::int4, 4::int8))`
    const ROW: &str = "000000060000041300000003e5a5bd00000019ffffffff000000100000000101000000\
        1500000002fffe00000017000000040000000300000014000000080000000000000004";

    #[test]
    fn a_row_decodes_only_if_it_is_complete() {
        let packed = hex::decode(ROW).expect("the row is in hex");
        let (mut bytes, mut row) = (packed.as_slice(), Vec::new());
        assert_eq!(take_row(&mut bytes, &mut row), Some(()));
        assert!(bytes.is_empty());
        assert_eq!(row[..2], [ValueRef::from("好"), ValueRef::Null]);
        assert_eq!(row[2..], [1, -2, 3, 4].map(ValueRef::Integer));
        for length in 0..packed.len() {
            assert_eq!(take_row(&mut &packed[..length], &mut row), None, "{length}");
        }
    }
}
