//! What every WebDAV server reads and writes (RFC 4918): XML bodies, headers, hrefs, the multistatus and errors. It includes
//! extended MKCOL (RFC 5689), `sync-collection` (RFC 6578), `expand-property` (RFC 3253), the search for principals
//! (RFC 3744), the filters of CardDAV (RFC 6352), and [`caldav`].
//!
//! Invariants
//! - No I/O and no clock. No input causes a panic, and the work for a body is linear in its size.
//! - A document has no DTD, so no entity is expanded and nothing is fetched.
//! - Whatever text is written, the result is well-formed XML.
//!
//! Must not know: how to read a vCard or an iCalendar object. Filters see them through traits.

pub mod caldav;
mod card_filter;
mod content_line;
mod dead_property;
mod element;
mod headers;
mod href;
mod if_header;
pub mod limits;
mod multistatus;
mod principal_search;
mod property_filter;
mod protocol;
mod reader;
mod refusal;
mod request;
mod text_match;
mod writer;

pub use self::card_filter::CardFilter;
pub use self::content_line::{ContentLine, LinePart, LineParts};
pub use self::dead_property::DeadPropertyError;
pub use self::element::{Element, Name};
pub use self::headers::{Depth, EntityTags, Method, allows_overwrite, allows_schedule_reply, http_date};
pub use self::href::{decode_segment, encode_segment, path_segments};
pub use self::if_header::{IfList, IfTest};
pub use self::multistatus::{Multistatus, Propstats};
pub use self::principal_search::{PrincipalSearch, SearchProperty, UserType};
pub use self::refusal::Refusal;
pub use self::request::{Multiget, PropertyUpdate, Selection, SyncCollection, result_limit};
pub use self::text_match::Collation;
pub use self::writer::Xml;
