//! All limits on the shared value types, and the code that displays any crate's limits.
//!
//! Invariants
//! - The name, value and explanation of a [`Limit`] come from the constant itself. The compiler supplies the value and the
//!   explanation is read from the source, so none of them can drift from the code.
//! - Each `limits.rs` in the workspace ends with [`limits_table!`]. The test `tidy` checks that it lists every constant.

use std::ops::RangeInclusive;
use std::time::Duration;

/// Longest local part in octets. RFC 5321 4.5.3.1.1 asks for at least 64. Addresses with a detail are longer, such as those that
/// mailing lists and issue trackers use to recognize their own mail.
pub const LOCAL_BYTES_MAX: usize = 256;
/// Longest domain in octets (RFC 5321 4.5.3.1.2).
pub const DOMAIN_BYTES_MAX: usize = 255;

/// Longest name of a mailbox in octets of UTF-8.
pub const NAME_BYTES_MAX: usize = 1_000;
/// Maximum hierarchy levels in a mailbox name.
pub const DEPTH_MAX: usize = 32;

/// Longest keyword in octets.
pub const KEYWORD_BYTES_MAX: usize = 128;
/// The same for one that JMAP sets, from level 18 on (RFC 8621 4.1.1).
pub const LONG_KEYWORD_BYTES_MAX: usize = 255;

/// Longest name of a metadata entry in octets.
pub const ENTRY_NAME_BYTES_MAX: usize = 256;
/// Largest value of a metadata entry in octets.
pub const ENTRY_VALUE_BYTES_MAX: usize = 128 << 10;
/// Maximum metadata entries per mailbox, and maximum server entries per account. Also the maximum number of entries that one
/// command may name.
pub const ENTRIES_PER_MAILBOX: usize = 1_000;

/// Longest name of a Sieve script. RFC 5804 1.6 asks for 128 characters.
pub const SCRIPT_NAME_BYTES_MAX: usize = 512;

/// Largest Sieve script: some 4,000 rules.
pub const SCRIPT_BYTES_MAX: usize = 512 << 10;

/// Largest vCard with its photo, and largest event. It has to fit into one entry of a group's log.
pub const CARD_BYTES_MAX: usize = 900 << 10;
/// Properties of a vCard. A group has one for each member.
pub const CARD_LINES_MAX: usize = 10_000;

/// Longest login name or password, in octets. RFC 4616 asks for at least 255.
pub const SASL_TEXT_BYTES_MAX: usize = 1_024;

/// Largest message in bytes that the store supports, and so the highest limit that a cluster file may set.
pub const MESSAGE_BYTES_MAX: u64 = 256 << 20;

/// One limit, as it is shown to an administrator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Limit {
    /// The component that enforces it, such as `smtp-wire`.
    pub part: &'static str,
    /// The constant, such as `RECIPIENTS_MAX`.
    pub name: String,
    /// The name of the constant in the code. It may change; `name` may not.
    pub constant: &'static str,
    /// The value.
    pub value: u64,
    /// The unit: `bytes`, `KiB`, `ms`, `days`, or `count`.
    pub unit: &'static str,
    /// What it bounds and protects, from the constant's documentation.
    pub protects: String,
}

/// A type that a constant in a `limits.rs` can have.
pub trait Bound {
    /// Returns the constant's numbers. Each has a suffix that distinguishes it from the others, and a unit unless the constant's
    /// name implies it.
    fn numbers(&self) -> Vec<(&'static str, u64, Option<&'static str>)>;
}

macro_rules! bound_of_number {
    ($($number:ty),*) => {$(
        impl Bound for $number {
            fn numbers(&self) -> Vec<(&'static str, u64, Option<&'static str>)> {
                // No limit is negative or exceeds 64 bits. Such a value would be shown as `u64::MAX`.
                vec![("", u64::try_from(*self).unwrap_or(u64::MAX), None)]
            }
        }
    )*};
}
bound_of_number!(u16, u32, u64, usize, i32);

impl Bound for Duration {
    fn numbers(&self) -> Vec<(&'static str, u64, Option<&'static str>)> {
        vec![("", u64::try_from(self.as_millis()).unwrap_or(u64::MAX), Some("ms"))]
    }
}

impl Bound for RangeInclusive<u64> {
    fn numbers(&self) -> Vec<(&'static str, u64, Option<&'static str>)> {
        vec![(".start", *self.start(), None), (".end", *self.end(), None)]
    }
}

/// Builds the rows for one constant. `source` is the text of its `limits.rs`, which has its documentation.
#[must_use]
pub fn limit_rows(
    part: &'static str,
    source: &str,
    constant: &'static str,
    name: &str,
    bound: &dyn Bound,
) -> Vec<Limit> {
    let protects = documentation(source, constant);
    let to_row = |(suffix, value, unit): (&str, u64, Option<&'static str>)| {
        let name = format!("{name}{suffix}");
        Limit {
            part,
            constant,
            value,
            unit: unit.unwrap_or_else(|| unit_in(&name)),
            name,
            protects: protects.clone(),
        }
    };
    bound.numbers().into_iter().map(to_row).collect()
}

/// The unit that a constant's name implies (STYLE: names include their units).
fn unit_in(name: &str) -> &'static str {
    let name_contains = |words: &[&str]| {
        let mut parts = name.split(['_', '.']);
        parts.any(|part| words.iter().any(|word| part.eq_ignore_ascii_case(word)))
    };
    match () {
        () if name_contains(&["BYTES", "OVERHEAD"]) => "bytes",
        () if name_contains(&["KIB"]) => "KiB",
        () if name_contains(&["MS"]) => "ms",
        () if name_contains(&["DAYS"]) => "days",
        () => "count",
    }
}

/// Returns the doc comment of a constant in `source` as one line of plain text. Follows a "See" reference to another constant.
pub fn documentation(source: &str, name: &str) -> String {
    let mut lines: Vec<&str> = Vec::new();
    for line in source.lines() {
        let line = line.trim();
        if let Some(text) = line.strip_prefix("///") {
            lines.push(text.trim());
            continue;
        }
        let declared = line.split_once("const ").and_then(|(_, rest)| rest.split_once(':'));
        if declared.is_some_and(|(declared, _)| declared == name) {
            let text = lines.join(" ");
            let referenced_name = text.strip_prefix("See [`").and_then(|rest| rest.strip_suffix("`]."));
            return match referenced_name {
                Some(referenced_name) if referenced_name != name => documentation(source, referenced_name),
                _ => without_references(&text)
                    .replace("[`", "")
                    .replace("`]", "")
                    .replace('`', ""),
            };
        }
        lines.clear();
    }
    String::new()
}

/// Removes references such as "(DESIGN D1)", because administrators do not have that document.
fn without_references(text: &str) -> String {
    let mut parts = text.split(" (DESIGN ");
    let first = parts.next().unwrap_or_default();
    let others = parts.map(|part| part.split_once(')').map_or(part, |(_, rest)| rest));
    std::iter::once(first).chain(others).collect()
}

/// Replaces the constants that descriptions mention by the names that administrators see.
#[must_use]
pub fn with_public_names(mut limits: Vec<Limit>) -> Vec<Limit> {
    let names: Vec<_> = limits
        .iter()
        .map(|limit| (limit.constant, limit.name.clone()))
        .collect();
    let is_separator = |character: char| !character.is_alphanumeric() && character != '_';
    let public = |token: &str| {
        let word = token.trim_end_matches(is_separator);
        let found = names
            .iter()
            .find(|(constant, name)| *constant == word && !name.contains('.'));
        found.map_or_else(|| token.to_owned(), |(_, name)| token.replace(word, name))
    };
    for limit in &mut limits {
        limit.protects = limit.protects.split_inclusive(is_separator).map(public).collect();
    }
    limits
}

/// Goes at the end of a `limits.rs`. Takes the component name and every non-private constant, and defines `table()`, which lists
/// them.
///
/// The names that `holdfast config show` prints are a stable interface. Write `NEW as "OLD"` for a renamed constant.
#[macro_export]
macro_rules! limits_table {
    ($part:literal: $($constant:ident $(as $name:literal)?),+ $(,)?) => {
        /// Returns all limits of this module, for display.
        #[must_use]
        pub fn table() -> ::std::vec::Vec<$crate::limits::Limit> {
            let source = include_str!("limits.rs");
            let mut all = ::std::vec::Vec::new();
            $(
                let constant = stringify!($constant);
                let name = [$($name,)? constant][0];
                all.extend($crate::limits::limit_rows($part, source, constant, name, &$constant));
            )+
            $crate::limits::with_public_names(all)
        }
    };
}

limits_table!("mail-model":
    LOCAL_BYTES_MAX, DOMAIN_BYTES_MAX, NAME_BYTES_MAX, DEPTH_MAX, KEYWORD_BYTES_MAX, LONG_KEYWORD_BYTES_MAX, SASL_TEXT_BYTES_MAX,
    MESSAGE_BYTES_MAX, ENTRY_NAME_BYTES_MAX, ENTRY_VALUE_BYTES_MAX, ENTRIES_PER_MAILBOX, SCRIPT_NAME_BYTES_MAX,
    SCRIPT_BYTES_MAX, CARD_BYTES_MAX, CARD_LINES_MAX,
);
