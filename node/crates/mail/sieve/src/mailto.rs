//! Parses the mailto URI of a notification (RFC 6068), and encodes text for it.

use mail_model::{Mailbox, TypedAddress};
use percent_encoding::{percent_decode_str, percent_encode_byte};

use crate::error::quoted;
use crate::extension::Extension;
use crate::language::Language;
use crate::limits::{NOTIFICATION_FIELDS_MAX, REDIRECTS_MAX};
use crate::template::{Piece, Template};
use crate::{field_names, octets};

/// The notification methods of a language (RFC 5435 3.2). `None` if it lacks `enotify`.
#[must_use]
pub fn notification_methods(language: Language) -> Option<&'static [&'static str]> {
    const METHODS: &[&str] = &["mailto"];
    language.has(Extension::Notify).then_some(METHODS)
}

/// What a URI says. Its texts may have line breaks.
#[derive(Debug, Default)]
pub(crate) struct Mailto {
    pub(crate) recipients: Recipients,
    pub(crate) subject: Option<String>,
    pub(crate) body: Option<String>,
    /// The other fields that a notification may have, each name once.
    pub(crate) fields: Vec<(String, String)>,
}

/// Each address stands once.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Recipients {
    /// The addresses for To.
    pub to: Vec<Mailbox>,
    /// The addresses for Cc.
    pub cc: Vec<Mailbox>,
}

impl Recipients {
    /// Both kinds.
    pub fn all(&self) -> impl Iterator<Item = &Mailbox> {
        self.to.iter().chain(&self.cc)
    }

    pub(crate) fn contains(&self, mailbox: &Mailbox) -> bool {
        self.all()
            .any(|other| other.host() == mailbox.host() && other.local().eq_ignore_ascii_case(mailbox.local()))
    }

    /// The recipients of a URI in a script; `None` if variables choose them.
    ///
    /// A run uses these, whatever the values of the variables in other fields are. So a sender cannot add a recipient through a
    /// subject that the script has not encoded, and the text of a script shows where its notifications go.
    pub(crate) fn written_in(uri: &Template) -> Result<Option<Self>, String> {
        // NUL marks a variable. No URI has one.
        let text = match uri {
            Template::Constant(text) => return Mailto::parse(&octets::text(text)).map(|it| Some(it.recipients)),
            Template::Pieces(pieces) => String::from_iter(pieces.iter().map(|piece| match piece {
                Piece::Text(text) => octets::text(text),
                Piece::Variable(_) | Piece::Match(_) => "\0".into(),
            })),
        };
        let (start, query) = text.split_once('?').unwrap_or((&text, ""));
        let may_name_recipients = |field: &str| {
            let name = field.split('=').next().unwrap_or_default();
            let decoded = decode(name).unwrap_or_default().to_ascii_lowercase();
            name.contains('\0') || field.contains('\0') && (decoded == "to" || decoded == "cc")
        };
        if start.contains('\0') || query.split('&').any(may_name_recipients) {
            return Ok(None);
        }
        // Digits are valid wherever a variable can stand, even after `%`.
        Mailto::parse(&text.replace('\0', "20")).map(|it| Some(it.recipients))
    }

    fn add(&mut self, list: &str, is_cc: bool) -> Result<(), String> {
        for text in list.split(',').filter(|_| !list.is_empty()) {
            let typed = TypedAddress::parse(text);
            let typed = typed.map_err(|cause| format!("{} is not a mail address: {cause}", quoted(text)))?;
            if !self.contains(&typed.mailbox) {
                let kind = if is_cc { &mut self.cc } else { &mut self.to };
                kind.push(typed.mailbox);
            }
            if self.to.len() + self.cc.len() > REDIRECTS_MAX {
                return Err(format!("a notification can have at most {REDIRECTS_MAX} recipients"));
            }
        }
        Ok(())
    }
}

impl Mailto {
    /// Parses a URI, or says why it is invalid.
    pub(crate) fn parse(uri: &str) -> Result<Self, String> {
        let (_, rest) = uri
            .split_once(':')
            .filter(|(scheme, _)| scheme.eq_ignore_ascii_case("mailto"))
            .ok_or_else(|| format!("{} must begin with mailto:, the only notification method", quoted(uri)))?;
        let (to, query) = rest.split_once('?').unwrap_or((rest, ""));
        let mut mailto = Self::default();
        mailto.recipients.add(&decode(to)?, false)?;
        for field in query.split('&').filter(|field| !field.is_empty()) {
            let is_allowed = |letter: char| is_unreserved(letter) || "%=!$'()*+,;:@".contains(letter);
            if let Some(letter) = field.chars().find(|letter| !is_allowed(*letter)) {
                return Err(format!(
                    "a mailto URI cannot have {letter:?} after its '?'; write {}, or use set :encodeurl",
                    encode(letter.to_string().as_bytes(), usize::MAX)
                ));
            }
            let (name, value) = field.split_once('=').unwrap_or((field, ""));
            mailto.add_field(decode(name)?, decode(value)?)?;
        }
        Ok(mailto)
    }

    /// Of a repeated field, the first counts. Reserved fields are ignored (RFC 5436 2.7.1).
    fn add_field(&mut self, name: String, value: String) -> Result<(), String> {
        field_names::check(&name)?;
        match name.to_ascii_lowercase().as_str() {
            "to" => self.recipients.add(&value, false)?,
            "cc" => self.recipients.add(&value, true)?,
            "subject" => self.subject = self.subject.take().or(Some(value)),
            "body" => self.body = self.body.take().or(Some(value)),
            _ => {
                let is_new = self.fields.iter().all(|(other, _)| !other.eq_ignore_ascii_case(&name));
                let fits = self.fields.len() < NOTIFICATION_FIELDS_MAX;
                if is_new && fits && !field_names::is_reserved_in_notification(&name) {
                    self.fields.push((name, value));
                }
            }
        }
        Ok(())
    }
}

fn is_unreserved(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "-._~".contains(letter)
}

fn decode(text: &str) -> Result<String, String> {
    let starts_with_digits = |rest: &str| rest.bytes().take(2).filter(u8::is_ascii_hexdigit).count() == 2;
    if !text.split('%').skip(1).all(starts_with_digits) {
        return Err("in a mailto URI, two hexadecimal digits must follow '%'; write %25 for '%' itself".to_owned());
    }
    Ok(octets::into_text(Vec::from_iter(percent_decode_str(text))))
}

/// `:encodeurl` (RFC 5435 6). A result over `bytes_max` is truncated, but not within an escape.
pub(crate) fn encode(bytes: &[u8], bytes_max: usize) -> String {
    let mut encoded = String::new();
    for byte in bytes {
        let (letter, len_before) = (char::from(*byte), encoded.len());
        if is_unreserved(letter) {
            encoded.push(letter);
        } else {
            encoded += percent_encode_byte(*byte);
        }
        if encoded.len() > bytes_max {
            encoded.truncate(len_before);
            break;
        }
    }
    encoded
}
