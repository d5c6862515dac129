//! Tests of the call engine over real sockets. Each module is a suite of `cargo xtask test`.

mod hostile_survival;
mod ladders;
