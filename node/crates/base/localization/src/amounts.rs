//! Formats numbers and sizes. All languages use the digits 0 to 9.

use crate::language::Language;

const SIZE_UNITS: [&str; 5] = [
    "common-size-bytes",
    "common-size-kibibytes",
    "common-size-mebibytes",
    "common-size-gibibytes",
    "common-size-tebibytes",
];

impl Language {
    /// A whole number with its digits in groups, as in `12,345`.
    #[must_use]
    pub fn number(self, number: u64) -> String {
        let digits = number.to_string();
        // These two write four digits without a separator.
        if digits.len() == 4 && matches!(self, Self::Spanish | Self::Polish) {
            return digits;
        }
        let (group_separator, _) = self.number_separators();
        let mut grouped = String::new();
        for (index, digit) in digits.char_indices() {
            if index > 0 && (digits.len() - index).is_multiple_of(3) {
                grouped.push(group_separator);
            }
            grouped.push(digit);
        }
        grouped
    }

    /// A size in binary units, rounded down to a tenth, as in `1.5 MiB`.
    #[must_use]
    pub fn size(self, bytes: u64) -> String {
        let (mut whole, mut remainder, mut unit) = (bytes, 0, 0);
        while whole >= 1_024 && unit + 1 < SIZE_UNITS.len() {
            (whole, remainder, unit) = (whole / 1_024, whole % 1_024, unit + 1);
        }
        let (_, decimal_separator) = self.number_separators();
        let amount = match unit {
            0 => whole.to_string(),
            _ => format!("{whole}{decimal_separator}{}", remainder * 10 / 1_024),
        };
        self.format_parts(SIZE_UNITS[unit], &[("amount", amount.into())])
    }

    /// The separator of thousands, and the decimal separator.
    fn number_separators(self) -> (char, char) {
        match self {
            Self::English | Self::Japanese | Self::Chinese | Self::Arabic => (',', '.'),
            Self::German | Self::Spanish | Self::Italian | Self::Portuguese | Self::Dutch => ('.', ','),
            Self::French => ('\u{202f}', ','),
            Self::Polish => ('\u{a0}', ','),
        }
    }
}
