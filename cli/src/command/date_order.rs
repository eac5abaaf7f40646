//! The values of `--date-order`.

use user_files::date::DateOrder;

/// The order in a date such as 03/04/2026.
#[derive(Clone, Copy, Debug, clap::ValueEnum)]
pub(super) enum DateOrderOption {
    /// Day, month, year
    Dmy,
    /// Month, day, year
    Mdy,
}

impl From<DateOrderOption> for DateOrder {
    fn from(option: DateOrderOption) -> Self {
        match option {
            DateOrderOption::Dmy => Self::Dmy,
            DateOrderOption::Mdy => Self::Mdy,
        }
    }
}
