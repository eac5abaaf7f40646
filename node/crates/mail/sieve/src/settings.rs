//! A vacation reply and a forwarding address, for people who write no scripts. They become a script of their own, so they never
//! touch the scripts of other programs.

use std::fmt;

use jiff::Timestamp;
use jiff::civil::Date;
use mail_message::{BodyText, MimeFields, Param, RawText};
use minicbor::{Decode, Encode};

use crate::limits::{SETTINGS_HTML_BYTES_MAX, SETTINGS_SUBJECT_CHARACTERS_MAX, SETTINGS_TEXT_BYTES_MAX};
use crate::run::values;

/// The name of the generated script in traces.
pub const SETTINGS_SCRIPT: &str = "account page";

/// The text of a reply that a mail client has switched on without one. Whoever sends the reply may translate it.
pub const DEFAULT_REPLY_TEXT: &str = "I am away, and will read your message when I am back.";

/// The settings of one account. They are stored, so field numbers are never reused.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct Settings {
    /// The vacation reply.
    #[n(0)]
    pub auto_reply: AutoReply,
    /// Where mail is forwarded.
    #[n(1)]
    pub forward: Option<Forward>,
}

/// A vacation reply. Its text stays while it is off.
#[derive(Clone, Debug, Default, PartialEq, Eq, Encode, Decode)]
pub struct AutoReply {
    /// Whether it is sent.
    #[n(0)]
    pub is_on: bool,
    /// Empty for `Auto:` and the subject of the message.
    #[n(1)]
    pub subject: String,
    /// The text, with LF between lines.
    #[n(2)]
    pub text: String,
    /// The first day, such as `2027-03-31`, in the cluster's time zone. Empty for no limit.
    #[n(3)]
    pub first_day: String,
    /// The last day. Empty for no limit.
    #[n(4)]
    pub last_day: String,
    /// When it begins, in seconds since 1970, if that is not the start of the first day. From level 18 on, like the following.
    #[n(5)]
    pub start: Option<i64>,
    /// When it ends, if that is not the end of the last day.
    #[n(6)]
    pub end: Option<i64>,
    /// The text as HTML.
    #[n(7)]
    pub html: Option<String>,
}

/// A forwarding address.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Forward {
    /// The address.
    #[n(0)]
    pub to: String,
    /// Whether the account gets the message too.
    #[n(1)]
    pub keeps_copy: bool,
}

/// Why a vacation reply cannot be stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidReply {
    /// The first or the last day is not a date.
    #[error("write a day as in 2027-03-31")]
    Day,
    /// It would end before it begins.
    #[error("the last day is before the first day")]
    DaysReversed,
    /// It would have ended already.
    #[error("the last day has passed")]
    Over,
    /// It is on, and has no text.
    #[error("the reply needs a text")]
    NoText,
    /// The text is over its limit.
    #[error("the text is longer than {SETTINGS_TEXT_BYTES_MAX} bytes")]
    LongText,
    /// The HTML is over its limit, or has a NUL.
    #[error("the HTML is longer than {SETTINGS_HTML_BYTES_MAX} bytes, or has a control character")]
    Html,
    /// The subject is over its limit.
    #[error("the subject is longer than {SETTINGS_SUBJECT_CHARACTERS_MAX} characters")]
    LongSubject,
    /// The subject has a control character, or the text a NUL.
    #[error("the subject or the text has a control character")]
    ControlCharacter,
}

/// Whether a vacation reply is sent, as seen on one day. Days are as in `2027-03-31`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplyState<'a> {
    /// It is switched off.
    Off,
    /// This last day has passed.
    Ended(&'a str),
    /// It begins on this day, and has no end.
    From(&'a str),
    /// It begins on the first day, and ends with the second.
    Between(&'a str, &'a str),
    /// It is sent, and has no end.
    On,
    /// It is sent up to this day.
    Until(&'a str),
}

impl fmt::Display for ReplyState<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Off => formatter.write_str("off"),
            Self::Ended(last) => write!(formatter, "ended on {last}"),
            Self::From(first) => write!(formatter, "on from {first}"),
            Self::Between(first, last) => write!(formatter, "on from {first} until {last}"),
            Self::On => formatter.write_str("on"),
            Self::Until(last) => write!(formatter, "on until {last}"),
        }
    }
}

impl AutoReply {
    /// Checks a reply that is set on the day `today`.
    ///
    /// # Errors
    /// See [`InvalidReply`].
    pub fn check(&self, today: &str) -> Result<(), InvalidReply> {
        let is_day = |day: &str| day.is_empty() || day.len() == 10 && day.parse::<Date>().is_ok();
        let has_end = self.is_on && !self.last_day.is_empty();
        Err(if !is_day(&self.first_day) || !is_day(&self.last_day) {
            InvalidReply::Day
        } else if has_end && self.last_day < self.first_day {
            InvalidReply::DaysReversed
        } else if has_end && self.last_day.as_str() < today {
            InvalidReply::Over
        } else if self.is_on && self.text.trim().is_empty() {
            InvalidReply::NoText
        } else if self.text.len() > SETTINGS_TEXT_BYTES_MAX {
            InvalidReply::LongText
        } else if self
            .html
            .as_ref()
            .is_some_and(|html| html.len() > SETTINGS_HTML_BYTES_MAX || html.contains('\0'))
        {
            InvalidReply::Html
        } else if self.subject.chars().count() > SETTINGS_SUBJECT_CHARACTERS_MAX {
            InvalidReply::LongSubject
        } else if self.subject.contains(char::is_control) || self.text.contains('\0') {
            InvalidReply::ControlCharacter
        } else {
            return Ok(());
        })
    }

    /// Takes over the HTML form of `old` if the text is the same. The account page does not show that form.
    #[must_use]
    pub fn with_html_of(self, old: Self) -> Self {
        let has_same_text = self.text.trim().lines().eq(old.text.trim().lines());
        let html = old.html.filter(|_| has_same_text);
        Self { html, ..self }
    }

    /// Its state on the day `today`.
    #[must_use]
    pub fn state(&self, today: &str) -> ReplyState<'_> {
        match (self.first_day.as_str(), self.last_day.as_str()) {
            _ if !self.is_on => ReplyState::Off,
            (_, last) if !last.is_empty() && last < today => ReplyState::Ended(last),
            (first, "") if first > today => ReplyState::From(first),
            (first, last) if first > today => ReplyState::Between(first, last),
            (_, "") => ReplyState::On,
            (_, last) => ReplyState::Until(last),
        }
    }

    fn commands(&self) -> String {
        let mut tests = vec!["true".to_owned()];
        for (time, time_relation, day, day_relation) in [
            (self.start, "ge", &self.first_day, "ge"),
            (self.end, "lt", &self.last_day, "le"),
        ] {
            tests.extend(match time.and_then(|time| Timestamp::from_second(time).ok()) {
                Some(time) => {
                    let time = string(&time.strftime("%Y-%m-%dT%H:%M:%S").to_string());
                    Some(format!(
                        "currentdate :zone \"+0000\" :value \"{time_relation}\" \"iso8601\" {time}"
                    ))
                }
                None if day.is_empty() => None,
                None => Some(format!(
                    "currentdate :value \"{day_relation}\" \"date\" {}",
                    string(day)
                )),
            });
        }
        let (tests, subject) = (tests.join(", "), string(&self.subject));
        // A new absence is a new reply, even with the old text.
        let mut handle = [self.first_day.as_str(), &self.last_day, &self.subject, &self.text].join(" ");
        handle.extend(self.html.as_deref());
        let (handle, reason) = (string(&handle), self.reason());
        format!("if allof ({tests}) {{\n    vacation :subject {subject} :handle {handle} {reason};\n}}\n")
    }

    /// The last arguments of `vacation`.
    fn reason(&self) -> String {
        let html = self.html.as_deref().filter(|html| !html.trim().is_empty());
        let text = match html {
            Some(html) if self.text.trim().is_empty() => text_of_html(html),
            _ => self.text.clone(),
        };
        let text = if text.trim().is_empty() {
            DEFAULT_REPLY_TEXT
        } else {
            &text
        };
        match html {
            Some(html) => format!(":mime {}", string(&mail_message::AutoReply::alternatives(text, html))),
            None => string(text),
        }
    }
}

/// The text that a reader sees in `html`, as far as a reply has room for it (RFC 8621 8).
fn text_of_html(html: &str) -> String {
    let raw = |text: &str| RawText::from(text.as_bytes());
    let mime = MimeFields {
        subtype: raw("html"),
        params: vec![Param {
            name: raw("charset"),
            value: raw("utf-8"),
        }],
        ..MimeFields::default()
    };
    let (mut decoder, mut text) = (BodyText::readable(&mime), String::new());
    decoder.push(html.as_bytes(), &mut text);
    decoder.finish(&mut text);
    let text = text.trim();
    text[..text.floor_char_boundary(SETTINGS_TEXT_BYTES_MAX)].to_owned()
}

impl Forward {
    /// Parses the address.
    ///
    /// # Errors
    /// Why it is not an address.
    pub fn mailbox(&self) -> Result<mail_model::Mailbox, String> {
        values::mailbox(&self.to)
    }

    /// Drops comments and blanks from a valid address, so that nodes of every release read it alike.
    #[must_use]
    pub fn normalized(self) -> Self {
        match self.mailbox() {
            Ok(to) if values::check_legacy_address(&self.to).is_err() => Self {
                to: to.to_string(),
                ..self
            },
            _ => self,
        }
    }
}

impl Settings {
    /// Reads stored settings. Returns `None` if they are damaged.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        minicbor::decode(bytes).ok()
    }

    /// The stored form; `None` if nothing is set.
    #[must_use]
    pub fn to_bytes(&self) -> Option<Vec<u8>> {
        minicbor::to_vec(self).ok().filter(|_| *self != Self::default())
    }

    /// The script that does what they say; `None` if they do nothing.
    #[must_use]
    pub fn script(&self) -> Option<String> {
        let mut commands = String::new();
        if let Some(Forward { to, keeps_copy }) = &self.forward {
            commands += &format!("redirect {}{};\n", if *keeps_copy { ":copy " } else { "" }, string(to));
        }
        if self.auto_reply.is_on {
            commands += &self.auto_reply.commands();
        }
        (!commands.is_empty())
            .then(|| format!("require [\"copy\", \"date\", \"relational\", \"vacation\"];\n{commands}"))
    }
}

fn string(text: &str) -> String {
    format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""))
}
