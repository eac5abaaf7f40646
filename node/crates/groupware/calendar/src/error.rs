//! Why a calendar is refused, or a question about it has no answer.

use vcard::Property;

use crate::limits::{
    COMPONENT_DEPTH_MAX, COMPONENTS_PER_FILE, FILE_BYTES_MAX, INSTANCES_PER_YEAR, LINES_PER_OBJECT, OBJECT_BYTES_MAX,
    PARAMETERS_PER_OBJECT, QUOTED_CHARACTERS_MAX, UID_BYTES_MAX, ZONES_PER_OBJECT,
};

pub(crate) type Result<T> = std::result::Result<T, CalendarError>;

/// Quoted texts are short, and have no control characters.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CalendarError {
    /// It exceeds a limit of one object.
    #[error(
        "the entry has more than {OBJECT_BYTES_MAX} bytes, {LINES_PER_OBJECT} lines, {PARAMETERS_PER_OBJECT} parameters or \
         {ZONES_PER_OBJECT} time zones"
    )]
    TooLarge,
    /// See [`COMPONENT_DEPTH_MAX`].
    #[error("components are nested more than {COMPONENT_DEPTH_MAX} deep")]
    TooDeep,
    /// It lacks the first line.
    #[error("it is not iCalendar: BEGIN:VCALENDAR is missing")]
    NotACalendar,
    /// A component of this name has no end, or the end of another one.
    #[error("BEGIN:{0} has no matching END")]
    Unclosed(String),
    /// For example a second calendar.
    #[error("there is text after END:VCALENDAR")]
    TextAfterEnd,
    /// For example vCalendar 1.0.
    #[error("the calendar is not in version 2.0")]
    UnsupportedVersion,
    /// Usually the second line of a text whose line break was not escaped.
    #[error("this line is not a property: {0}")]
    NotAProperty(String),
    /// One that XML cannot hold.
    #[error("a value has a control character")]
    ControlCharacter,
    /// It is a scheduling message (RFC 4791 4.1).
    #[error("a stored entry must not have a METHOD")]
    HasMethod,
    /// It has at most time zones.
    #[error("there is no event and no task")]
    Empty,
    /// For example `VJOURNAL`.
    #[error("{0} is not supported; only events and tasks are")]
    UnsupportedComponent(String),
    /// It has events and tasks, several UIDs, or two components without `RECURRENCE-ID`.
    #[error("there is more than one event or task")]
    SeveralItems,
    /// It is absent, empty or too long.
    #[error("an event or task needs a UID of at most {UID_BYTES_MAX} bytes")]
    NoUid,
    /// Only a task may lack it.
    #[error("the event has no DTSTART")]
    NoStart,
    /// A time, a duration or an offset cannot be read.
    #[error("{name} has the invalid value \"{value}\"")]
    InvalidValue {
        /// The property.
        name: String,
        /// Its value.
        value: String,
    },
    /// A recurrence rule cannot be used.
    #[error("the recurrence rule \"{rule}\" {reason}")]
    InvalidRule {
        /// Its text.
        rule: String,
        /// What is wrong with it.
        reason: String,
    },
    /// The name is not that of a known zone, and the calendar has no usable `VTIMEZONE` for it.
    #[error("the time zone \"{0}\" is neither known nor defined")]
    UnknownZone(String),
    /// The object is refused, because it would make later queries fail.
    #[error("the entry repeats more than {INSTANCES_PER_YEAR} times a year, or its rules take too long to compute")]
    TooManyInstances,
    /// The request has spent its budget.
    #[error("there are too many recurring events to compute; ask for a shorter period")]
    TooManySteps,
    /// It exceeds a limit of one file.
    #[error("the file has more than {FILE_BYTES_MAX} bytes or {COMPONENTS_PER_FILE} entries, or too large time zones")]
    FileTooLarge,
    /// The file is compressed, as the export of Google is.
    #[error("it is a ZIP or gzip file; unpack it, and import the .ics files")]
    Compressed,
    /// This line of a file is not text in UTF-8, UTF-16 or the given charset.
    #[error("the charset of line {0} is unknown; name the charset, or save the file as UTF-8")]
    UnknownCharset(usize),
    /// The entry in this line of the file has the same UID, and a higher `SEQUENCE`.
    #[error("the entry in line {0} is a newer version of it")]
    Superseded(usize),
}

impl CalendarError {
    /// The name of the precondition that it violates (RFC 4791 5.3.2.1).
    #[must_use]
    pub fn precondition(&self) -> &'static str {
        match self {
            Self::TooLarge | Self::FileTooLarge => "max-resource-size",
            Self::TooManyInstances | Self::TooManySteps => "max-instances",
            Self::UnsupportedVersion => "supported-calendar-data",
            Self::UnsupportedComponent(_) => "supported-calendar-component",
            Self::HasMethod | Self::Empty | Self::SeveralItems | Self::NoUid | Self::Superseded(_) => {
                "valid-calendar-object-resource"
            }
            Self::TooDeep
            | Self::NotACalendar
            | Self::Unclosed(_)
            | Self::TextAfterEnd
            | Self::NotAProperty(_)
            | Self::ControlCharacter
            | Self::NoStart
            | Self::InvalidValue { .. }
            | Self::InvalidRule { .. }
            | Self::UnknownZone(_)
            | Self::Compressed
            | Self::UnknownCharset(_) => "valid-calendar-data",
        }
    }

    pub(crate) fn invalid_value(property: &Property, value: &str) -> Self {
        Self::InvalidValue {
            name: quote(&property.name),
            value: quote(value),
        }
    }
}

/// The beginning of a text, for a message.
pub(crate) fn quote(text: &str) -> String {
    let letters = text.trim().chars().take(QUOTED_CHARACTERS_MAX);
    letters
        .map(|letter| if letter.is_control() { ' ' } else { letter })
        .collect()
}
