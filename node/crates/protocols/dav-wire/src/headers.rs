//! The method of a request, and its short headers.

use crate::Refusal;

/// A method of WebDAV without locks, or of CalDAV.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "they are the names of the methods")]
pub enum Method {
    Options,
    Get,
    Head,
    Put,
    Delete,
    Copy,
    Move,
    Mkcol,
    Propfind,
    Proppatch,
    Report,
    Mkcalendar,
    Post,
}

impl Method {
    /// Every method.
    pub const ALL: [Self; 13] = [
        Self::Options,
        Self::Get,
        Self::Head,
        Self::Put,
        Self::Delete,
        Self::Copy,
        Self::Move,
        Self::Mkcol,
        Self::Propfind,
        Self::Proppatch,
        Self::Report,
        Self::Mkcalendar,
        Self::Post,
    ];

    /// The inverse of [`Self::name`].
    #[must_use]
    pub fn parse(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|method| method.name() == name)
    }

    /// Whether it changes nothing (RFC 9110 9.2.1).
    #[must_use]
    pub fn is_safe(self) -> bool {
        matches!(
            self,
            Self::Options | Self::Get | Self::Head | Self::Propfind | Self::Report
        )
    }

    /// Whether only a server with calendars has it.
    #[must_use]
    pub fn needs_calendars(self) -> bool {
        matches!(self, Self::Mkcalendar | Self::Post)
    }

    /// Its name in a request.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Options => "OPTIONS",
            Self::Get => "GET",
            Self::Head => "HEAD",
            Self::Put => "PUT",
            Self::Delete => "DELETE",
            Self::Copy => "COPY",
            Self::Move => "MOVE",
            Self::Mkcol => "MKCOL",
            Self::Propfind => "PROPFIND",
            Self::Proppatch => "PROPPATCH",
            Self::Report => "REPORT",
            Self::Mkcalendar => "MKCALENDAR",
            Self::Post => "POST",
        }
    }
}

/// The header `Depth` (RFC 4918 10.2).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Depth {
    /// The resource alone.
    Zero,
    /// With its members.
    One,
    /// With all that is below it.
    Infinity,
}

impl Depth {
    /// Reads the header. What its absence means depends on the method.
    ///
    /// # Errors
    /// 400.
    pub fn parse(header: Option<&str>, default: Self) -> Result<Self, Refusal> {
        match header.map(str::trim) {
            None => Ok(default),
            Some("0") => Ok(Self::Zero),
            Some("1") => Ok(Self::One),
            Some(text) if text.eq_ignore_ascii_case("infinity") => Ok(Self::Infinity),
            Some(_) => Err(Refusal::bad_request("Depth is not 0, 1 or infinity")),
        }
    }
}

/// The value of `If-Match` or `If-None-Match` (RFC 9110 13.1), for a server whose own tags have no commas.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EntityTags<'h> {
    /// `*`.
    Any,
    /// Without their quotation marks, which some clients leave out.
    OneOf(Vec<&'h str>),
}

impl<'h> EntityTags<'h> {
    /// Reads `If-Match`, where a weak tag matches nothing.
    #[must_use]
    pub fn strong(header: &'h str) -> Self {
        Self::parse(header, |tag| Some(tag).filter(|tag| !tag.starts_with("W/")))
    }

    /// Reads `If-None-Match`, where a weak tag counts like a strong one.
    #[must_use]
    pub fn weak(header: &'h str) -> Self {
        Self::parse(header, |tag| Some(tag.trim_start_matches("W/")))
    }

    fn parse(header: &'h str, read: impl Fn(&'h str) -> Option<&'h str>) -> Self {
        if header.trim() == "*" {
            return Self::Any;
        }
        let tags = header.split(',').map(str::trim).filter_map(read);
        Self::OneOf(tags.map(|tag| tag.trim_matches('"')).collect())
    }
}

/// Reads the header `Overwrite` (RFC 4918 10.6).
///
/// # Errors
/// 400.
pub fn allows_overwrite(header: Option<&str>) -> Result<bool, Refusal> {
    is_true_or_absent(header, "Overwrite")
}

/// Reads the header `Schedule-Reply`: whether the organizer is told that an attendee deletes a meeting (RFC 6638 8.1).
///
/// # Errors
/// 400.
pub fn allows_schedule_reply(header: Option<&str>) -> Result<bool, Refusal> {
    is_true_or_absent(header, "Schedule-Reply")
}

fn is_true_or_absent(header: Option<&str>, name: &str) -> Result<bool, Refusal> {
    match header.map(str::trim) {
        None | Some("T" | "t") => Ok(true),
        Some("F" | "f") => Ok(false),
        Some(_) => Err(Refusal::bad_request(format!("{name} is neither T nor F"))),
    }
}

/// Formats milliseconds since 1970 (RFC 9110 5.6.7). `None` after the year 9999.
#[must_use]
pub fn http_date(time_ms: u64) -> Option<String> {
    let time = jiff::Timestamp::from_millisecond(time_ms.try_into().ok()?).ok()?;
    Some(time.strftime("%a, %d %b %Y %H:%M:%S GMT").to_string())
}
