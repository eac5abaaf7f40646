//! Requests and responses, independent of an HTTP library.

use bytes::Bytes;
use calendar::CalendarError;
use dav_wire::caldav::ScheduleTag;
use dav_wire::limits::DAV_XML_BYTES_MAX;
use dav_wire::{Element, Method, Refusal, Xml};
use futures::stream::BoxStream;
use mail_model::limits::CARD_BYTES_MAX;
use mail_model::{CollectionKind, ItemTag};
use vcard::InvalidCard;

use crate::failure::{invalid_card, invalid_event};
use crate::limits::{CALDAV_FREE_BUSY_BYTES_MAX, CARDDAV_LIST_MEMORY_BYTES};

/// A request with its whole body.
pub struct Request {
    /// Its method.
    pub method: Method,
    /// The path of its URL, still percent-encoded.
    pub path: String,
    /// Its headers.
    pub headers: Headers,
    /// Empty if it has none.
    pub body: Vec<u8>,
}

impl Request {
    /// The most bytes that a body may have, and the refusal of a larger one. `kind` is that of its path.
    #[must_use]
    pub fn body_limit(method: Method, kind: Option<CollectionKind>) -> (usize, Refusal) {
        if matches!(method, Method::Put | Method::Post) && kind == Some(CollectionKind::Calendars) {
            return (
                calendar::limits::OBJECT_BYTES_MAX,
                invalid_event(CalendarError::TooLarge),
            );
        }
        if method == Method::Put {
            return (CARD_BYTES_MAX, invalid_card(InvalidCard::TooLarge));
        }
        let text = format!("the body has more than {DAV_XML_BYTES_MAX} bytes");
        (DAV_XML_BYTES_MAX, Refusal::new(413, text))
    }

    /// About the most memory that it takes until its response has been sent.
    #[must_use]
    pub fn memory_bytes(&self) -> usize {
        match self.method {
            Method::Put => 4 * self.body.len(),
            Method::Post => 4 * self.body.len() + 2 * CALDAV_FREE_BUSY_BYTES_MAX,
            Method::Propfind | Method::Report => Element::memory_bytes(self.body.len()) + CARDDAV_LIST_MEMORY_BYTES,
            _ => Element::memory_bytes(self.body.len()) + CARD_BYTES_MAX,
        }
    }
}

/// The headers of a request that the server reads.
pub struct Headers {
    pub(crate) content_type: Option<String>,
    pub(crate) depth: Option<String>,
    pub(crate) destination: Option<String>,
    pub(crate) if_lists: Option<String>,
    pub(crate) if_match: Option<String>,
    pub(crate) if_none_match: Option<String>,
    pub(crate) if_schedule_tag: Option<String>,
    pub(crate) overwrite: Option<String>,
    pub(crate) schedule_reply: Option<String>,
    /// Whether the client is Thunderbird, or another program on its engine.
    pub is_thunderbird: bool,
}

impl Headers {
    /// `value` gets a name in lower case, and returns all lines of that header, joined by commas.
    pub fn read(value: impl Fn(&str) -> Option<String>) -> Self {
        Self {
            content_type: value("content-type"),
            depth: value("depth"),
            destination: value("destination"),
            if_lists: value("if"),
            if_match: value("if-match"),
            if_none_match: value("if-none-match"),
            if_schedule_tag: value(ScheduleTag::CONDITION_HEADER),
            overwrite: value("overwrite"),
            schedule_reply: value("schedule-reply"),
            is_thunderbird: value("user-agent").is_some_and(|name| name.contains("Gecko/")),
        }
    }
}

/// A response.
pub struct Response {
    /// Its HTTP status.
    pub status: u16,
    /// Names in lower case, and values in ASCII.
    pub headers: Vec<(&'static str, String)>,
    /// Its body.
    pub body: Body,
}

/// The body of a response.
pub enum Body {
    /// All of it.
    Whole(Bytes),
    /// Pieces that are read when they are needed. After an error the server has to abort the response.
    Chunks(BoxStream<'static, Result<Bytes, Refusal>>),
}

impl Response {
    pub(crate) fn empty(status: u16) -> Self {
        Self {
            status,
            headers: Vec::new(),
            body: Body::Whole(Bytes::new()),
        }
    }

    pub(crate) fn new(status: u16, media_type: &str, body: Body) -> Self {
        let headers = vec![("content-type", media_type.to_owned())];
        Self { status, headers, body }
    }

    pub(crate) fn xml(status: u16, document: String) -> Self {
        Self::new(status, Xml::MEDIA_TYPE, Body::Whole(document.into()))
    }

    /// The response to a PUT. With a tag, the client need not read the item again (RFC 6352 6.3.2.3, RFC 4791 5.3.4).
    pub(crate) fn stored(is_new: bool, tag: Option<ItemTag>) -> Self {
        let mut response = Self::empty(if is_new { 201 } else { 204 });
        response.headers.extend(tag.map(|tag| ("etag", entity_tag(tag))));
        response
    }

    pub(crate) fn with(mut self, name: &'static str, value: impl Into<String>) -> Self {
        self.headers.push((name, value.into()));
        self
    }
}

impl From<Refusal> for Response {
    fn from(refusal: Refusal) -> Self {
        let (media_type, body) = refusal.body();
        Self::new(refusal.status, media_type, Body::Whole(body.into()))
    }
}

pub(crate) fn media_type(kind: CollectionKind) -> &'static str {
    match kind {
        CollectionKind::Books => "text/vcard; charset=utf-8",
        CollectionKind::Calendars => "text/calendar; charset=utf-8",
    }
}

/// The value of the header and the property `Schedule-Tag`.
pub(crate) fn schedule_tag(tag: ItemTag) -> String {
    ScheduleTag(&tag.to_string()).to_string()
}

/// The entity tag of an item.
pub(crate) fn entity_tag(tag: ItemTag) -> String {
    format!("\"{tag}\"")
}
