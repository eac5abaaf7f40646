//! Formats dates, by the patterns and the names of months in `common.ftl`. All languages use the 24-hour clock.

use jiff::ZonedDateTime;
use jiff::civil::Date;

use crate::argument::Argument;
use crate::language::Language;

impl Language {
    /// A day, as in `3 September 2025`.
    #[must_use]
    pub fn date(self, date: Date) -> String {
        self.format_date("common-date", "common-month-in-date", date)
    }

    /// A day in a table, as in `3 Sep 2025`.
    #[must_use]
    pub fn short_date(self, date: Date) -> String {
        self.format_date("common-date-short", "common-month-short", date)
    }

    /// The month of a day, as in `September 2025`.
    #[must_use]
    pub fn month(self, date: Date) -> String {
        self.format_date("common-month-of-year", "common-month-alone", date)
    }

    /// The name of a day's month, as in `September`.
    #[must_use]
    pub fn month_name(self, date: Date) -> String {
        self.name_of_month("common-month-alone", date)
    }

    /// A time with its zone, as in `3 September 2025, 14:30 UTC`.
    #[must_use]
    pub fn date_time(self, time: &ZonedDateTime) -> String {
        self.format_time("common-date-time-zone", self.date(time.date()), time)
    }

    /// A time in a table, as in `3 Sep 2025, 14:30`.
    #[must_use]
    pub fn short_date_time(self, time: &ZonedDateTime) -> String {
        self.format_time("common-date-time", self.short_date(time.date()), time)
    }

    fn name_of_month(self, names: &str, date: Date) -> String {
        self.format_parts(names, &[("month", date.month().unsigned_abs().into())])
    }

    fn format_date(self, pattern: &str, month_names: &str, date: Date) -> String {
        let parts = [
            ("day", Argument::Text(date.day().to_string())),
            ("month", Argument::Text(self.name_of_month(month_names, date))),
            ("year", Argument::Text(date.year().to_string())),
        ];
        self.format_parts(pattern, &parts)
    }

    fn format_time(self, pattern: &str, date: String, time: &ZonedDateTime) -> String {
        let parts = [
            ("date", Argument::Text(date)),
            ("time", Argument::Text(time.strftime("%H:%M").to_string())),
            ("zone", Argument::Text(time.strftime("%Z").to_string())),
        ];
        self.format_parts(pattern, &parts)
    }
}
