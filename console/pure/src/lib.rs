//! Console logic that needs no browser, so that it can be tested natively.

pub mod audit;
mod diff;
pub mod fields;
pub mod flow;
mod highlight;
pub mod hotline;
mod identifier;
pub mod json_fields;
pub mod layout;
pub mod lists;
pub mod login;
mod national;
mod order;
mod pointer;
mod resource_name;
mod rows;
mod search;
mod short_id;
mod sse;
pub mod survey;
mod wav;
mod waveform;

pub use diff::{DiffLineKind, diff_lines};
pub use highlight::{TokenKind, tokenize};
pub use identifier::identifier;
pub use national::national;
pub use order::traversal_order;
pub use pointer::{field_path, normalize, put, remove, rename, set_input};
pub use resource_name::resource_name;
pub use rows::{duplicate_rows, push_row, renamed_row, row_name, rows};
pub use search::{is_phone_number, is_suffix};
pub use short_id::short_id;
pub use sse::parse_sse_event;
pub use wav::encode_wav;
pub use waveform::waveform_peaks;
