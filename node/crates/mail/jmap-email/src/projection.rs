//! The properties that a call of Email/get (RFC 8621 4.2) or Email/parse (RFC 8621 4.9) requests.

use crate::header_property::{CONVENIENCE_PROPERTIES, HeaderProperty};
use crate::limits::{BODY_PROPERTIES_MAX, EMAIL_PROPERTIES_MAX};

/// The properties that the store knows (4.1.1).
const METADATA: [&str; 7] = [
    "id",
    "blobId",
    "threadId",
    "mailboxIds",
    "keywords",
    "size",
    "receivedAt",
];
const DEFAULT_BODY: [&str; 6] = [
    "hasAttachment",
    "preview",
    "bodyValues",
    "textBody",
    "htmlBody",
    "attachments",
];
const DEFAULT_OF_PART: [&str; 10] = [
    "partId",
    "blobId",
    "size",
    "name",
    "type",
    "charset",
    "disposition",
    "cid",
    "language",
    "location",
];

/// The arguments of Email/get and Email/parse that select properties.
#[derive(Clone, Debug, Default)]
pub struct ProjectionArgs {
    /// `properties`, or `None` for the default.
    pub properties: Option<Vec<String>>,
    /// `bodyProperties`, or `None` for the default.
    pub body_properties: Option<Vec<String>>,
    /// `fetchTextBodyValues`.
    pub fetch_text_body_values: bool,
    /// `fetchHTMLBodyValues`.
    pub fetch_html_body_values: bool,
    /// `fetchAllBodyValues`.
    pub fetch_all_body_values: bool,
    /// `maxBodyValueBytes`. Zero means no truncation.
    pub max_body_value_bytes: u64,
}

/// A property of an Email that is read from the message.
#[derive(Clone, Debug)]
pub(crate) enum EmailProperty {
    Headers,
    Header(HeaderProperty),
    BodyStructure,
    BodyValues,
    TextBody,
    HtmlBody,
    Attachments,
    HasAttachment,
    Preview,
}

/// A property of an EmailBodyPart.
#[derive(Clone, Debug)]
pub(crate) enum PartProperty {
    PartId,
    BlobId,
    Size,
    Headers,
    Header(HeaderProperty),
    Name,
    Type,
    Charset,
    Disposition,
    Cid,
    Language,
    Location,
    SubParts,
}

/// The validated arguments of Email/get and Email/parse.
#[derive(Clone, Debug)]
pub struct Projection {
    metadata: Vec<String>,
    /// Each under the name that the client wrote.
    pub(crate) of_email: Vec<(String, EmailProperty)>,
    pub(crate) of_part: Vec<(String, PartProperty)>,
    /// The header fields that `of_email` needs. `None` for all fields.
    pub(crate) field_names: Option<Vec<String>>,
    pub(crate) fetches_text_values: bool,
    pub(crate) fetches_html_values: bool,
    pub(crate) fetches_all_values: bool,
    pub(crate) value_bytes_max: usize,
    pub(crate) is_for_display: bool,
}

impl Projection {
    /// Validates `args`. The default properties are those of Email/parse if `for_parse` is set, otherwise those of Email/get.
    ///
    /// # Errors
    /// The description of an `invalidArguments` error: a property is unknown, or a field does not allow the requested form.
    pub fn new(args: &ProjectionArgs, for_parse: bool) -> Result<Self, String> {
        let defaults = METADATA.into_iter().filter(|_| !for_parse);
        let defaults = defaults
            .chain(CONVENIENCE_PROPERTIES.map(|(name, ..)| name))
            .chain(DEFAULT_BODY);
        let names = distinct_names(args.properties.as_deref(), defaults, EMAIL_PROPERTIES_MAX)?;
        let (metadata, names): (Vec<_>, Vec<_>) = names.into_iter().partition(|name| METADATA.contains(&name.as_str()));
        let of_email = parse_each(names, email_property)?;
        let names = distinct_names(args.body_properties.as_deref(), DEFAULT_OF_PART, BODY_PROPERTIES_MAX)?;
        Ok(Self {
            metadata,
            field_names: field_names(&of_email),
            of_email,
            of_part: parse_each(names, part_property)?,
            fetches_text_values: args.fetch_text_body_values,
            fetches_html_values: args.fetch_html_body_values,
            fetches_all_values: args.fetch_all_body_values,
            value_bytes_max: match args.max_body_value_bytes {
                0 => usize::MAX,
                bytes => usize::try_from(bytes).unwrap_or(usize::MAX),
            },
            is_for_display: false,
        })
    }

    /// Sets whether the Email has these additions to RFC 8621:
    /// - Each EmailBodyValue has `isHtml`, which is true for a text/html part.
    /// - Enriched text is in the bodies, and its value is plain text.
    /// - An attached message has its subject beside its `name`.
    #[must_use]
    pub fn for_display(self, is_for_display: bool) -> Self {
        Self { is_for_display, ..self }
    }

    /// Whether `property` is requested. The server supplies the metadata (RFC 8621 4.1.1) itself.
    #[must_use]
    pub fn has(&self, property: &str) -> bool {
        self.metadata.iter().any(|name| name == property) || self.of_email.iter().any(|(name, _)| name == property)
    }

    /// Whether anything but metadata is requested.
    #[must_use]
    pub fn needs_message(&self) -> bool {
        !self.of_email.is_empty()
    }

    /// Whether `property` of body parts is requested.
    pub(crate) fn has_of_part(&self, property: &str) -> bool {
        self.of_part.iter().any(|(name, _)| name == property)
    }

    /// Whether the requested properties of body parts include header fields.
    pub(crate) fn needs_part_headers(&self) -> bool {
        let mut properties = self.of_part.iter();
        properties.any(|(_, property)| matches!(property, PartProperty::Headers | PartProperty::Header(_)))
    }
}

fn distinct_names(
    given: Option<&[String]>,
    defaults: impl IntoIterator<Item = &'static str>,
    count_max: usize,
) -> Result<Vec<String>, String> {
    let mut names = match given {
        Some(names) if names.len() > count_max => return Err(format!("more than {count_max} properties")),
        Some(names) => names.to_vec(),
        None => defaults.into_iter().map(str::to_owned).collect(),
    };
    names.sort_unstable();
    names.dedup();
    Ok(names)
}

fn parse_each<T>(names: Vec<String>, parse: fn(&str) -> Result<T, String>) -> Result<Vec<(String, T)>, String> {
    let with_name = |name: String| match parse(&name) {
        Ok(property) => Ok((name, property)),
        Err(reason) => Err(format!("{name}: {reason}")),
    };
    names.into_iter().map(with_name).collect()
}

fn email_property(name: &str) -> Result<EmailProperty, String> {
    Ok(match name {
        "headers" => EmailProperty::Headers,
        "bodyStructure" => EmailProperty::BodyStructure,
        "bodyValues" => EmailProperty::BodyValues,
        "textBody" => EmailProperty::TextBody,
        "htmlBody" => EmailProperty::HtmlBody,
        "attachments" => EmailProperty::Attachments,
        "hasAttachment" => EmailProperty::HasAttachment,
        "preview" => EmailProperty::Preview,
        _ => EmailProperty::Header(HeaderProperty::of_email(name)?),
    })
}

fn part_property(name: &str) -> Result<PartProperty, String> {
    Ok(match name {
        "partId" => PartProperty::PartId,
        "blobId" => PartProperty::BlobId,
        "size" => PartProperty::Size,
        "headers" => PartProperty::Headers,
        "name" => PartProperty::Name,
        "type" => PartProperty::Type,
        "charset" => PartProperty::Charset,
        "disposition" => PartProperty::Disposition,
        "cid" => PartProperty::Cid,
        "language" => PartProperty::Language,
        "location" => PartProperty::Location,
        "subParts" => PartProperty::SubParts,
        _ => PartProperty::Header(HeaderProperty::parse(name)?),
    })
}

fn field_names(properties: &[(String, EmailProperty)]) -> Option<Vec<String>> {
    let mut names = Vec::new();
    for (_, property) in properties {
        match property {
            EmailProperty::Headers => return None,
            EmailProperty::Header(header) => names.push(header.field.clone()),
            _ => {}
        }
    }
    Some(names)
}
