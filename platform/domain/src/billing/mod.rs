//! Tariffs, balances and the metering of live calls. All amounts are integers.

mod balance;
mod meter;
mod money;
mod reservation;
mod tariff;

pub use balance::{Balance, Shortfall, SpendingLimits};
pub use meter::{Meter, MeterAction};
pub use money::{BadAmount, Money};
pub use reservation::{Charge, Reservation};
pub use tariff::{Direction, Rate, Tariff, TariffRow};

#[cfg(test)]
mod tests;
