//! What of the console needs no browser, so that its tests need none either.

mod difference;
pub mod flow;
pub mod layout;
pub mod lists;
mod marked;
mod named;
mod national;
mod order;
mod place;
mod rows;
mod search;
mod short_id;
mod sse;
mod wav;
mod wave;

pub use difference::{Line, difference};
pub use marked::{Piece, marked};
pub use named::named;
pub use national::national;
pub use order::in_order;
pub use place::{enter, field_at, put, rename, take_out, tidy};
pub use rows::{duplicate_rows, push_row, renamed_row, row_name, rows};
pub use search::{is_phone_number, is_suffix};
pub use short_id::short_id;
pub use sse::event;
pub use wav::wav;
pub use wave::outline;
