//! The names of header properties (RFC 8621 4.1.3), and the forms that each field allows (RFC 8621 4.1.2).

use mail_message::limits::FIELD_NAME_BYTES_MAX;

/// The form of a header value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Form {
    Raw,
    Text,
    Addresses,
    GroupedAddresses,
    MessageIds,
    Date,
    Urls,
}

const FORM_SUFFIXES: [(&str, Form); 7] = [
    ("asRaw", Form::Raw),
    ("asText", Form::Text),
    ("asAddresses", Form::Addresses),
    ("asGroupedAddresses", Form::GroupedAddresses),
    ("asMessageIds", Form::MessageIds),
    ("asDate", Form::Date),
    ("asURLs", Form::Urls),
];

/// The convenience properties of an Email, each with its field and form.
pub(crate) const CONVENIENCE_PROPERTIES: [(&str, &str, Form); 11] = [
    ("messageId", "Message-ID", Form::MessageIds),
    ("inReplyTo", "In-Reply-To", Form::MessageIds),
    ("references", "References", Form::MessageIds),
    ("sender", "Sender", Form::Addresses),
    ("from", "From", Form::Addresses),
    ("to", "To", Form::Addresses),
    ("cc", "Cc", Form::Addresses),
    ("bcc", "Bcc", Form::Addresses),
    ("replyTo", "Reply-To", Form::Addresses),
    ("subject", "Subject", Form::Text),
    ("sentAt", "Date", Form::Date),
];

/// A property that stands for a header field.
#[derive(Clone, Debug)]
pub(crate) struct HeaderProperty {
    /// The name of the field, as the client wrote it.
    pub(crate) field: String,
    pub(crate) form: Form,
    /// Whether it stands for all instances of the field, or for the last one.
    pub(crate) is_all: bool,
}

impl HeaderProperty {
    /// Parses a convenience property, or one that [`Self::parse`] accepts.
    pub(crate) fn of_email(property: &str) -> Result<Self, String> {
        match CONVENIENCE_PROPERTIES.iter().find(|(name, ..)| *name == property) {
            Some((_, field, form)) => Ok(Self {
                field: (*field).to_owned(),
                form: *form,
                is_all: false,
            }),
            None => Self::parse(property),
        }
    }

    /// Parses `header:{field}[:as{form}][:all]`.
    pub(crate) fn parse(property: &str) -> Result<Self, String> {
        let rest = property.strip_prefix("header:").ok_or("unknown property")?;
        let mut pieces = rest.split(':').peekable();
        let field = pieces.next().unwrap_or_default();
        if !(1..=FIELD_NAME_BYTES_MAX).contains(&field.len()) || !field.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err("invalid name of a header field".into());
        }
        let named_form = FORM_SUFFIXES
            .iter()
            .find(|(suffix, _)| pieces.next_if_eq(suffix).is_some());
        let form = named_form.map_or(Form::Raw, |(_, form)| *form);
        let is_all = pieces.next_if_eq(&"all").is_some();
        if pieces.next().is_some() {
            return Err("unknown header form".into());
        }
        if !allows(field, form) {
            return Err(format!("the field {field} does not allow this form"));
        }
        Ok(Self {
            field: field.to_owned(),
            form,
            is_all,
        })
    }
}

/// A field of RFC 5322 or RFC 2369 allows only its own form and Raw. Any other field allows every form.
fn allows(field: &str, form: Form) -> bool {
    let lower_case = field.to_ascii_lowercase();
    let own_form = match lower_case.as_str() {
        "subject" | "comments" | "keywords" => Form::Text,
        "from" | "sender" | "reply-to" | "to" | "cc" | "bcc" => Form::Addresses,
        "resent-from" | "resent-sender" | "resent-reply-to" | "resent-to" | "resent-cc" | "resent-bcc" => {
            Form::Addresses
        }
        "message-id" | "in-reply-to" | "references" | "resent-message-id" => Form::MessageIds,
        "date" | "resent-date" => Form::Date,
        "list-help" | "list-unsubscribe" | "list-subscribe" | "list-post" | "list-owner" | "list-archive" => Form::Urls,
        "return-path" | "received" => Form::Raw,
        _ => return true,
    };
    form == Form::Raw || form == own_form || (form, own_form) == (Form::GroupedAddresses, Form::Addresses)
}
