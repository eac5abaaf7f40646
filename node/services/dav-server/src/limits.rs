//! Limits of CardDAV and CalDAV. Those named after CardDAV hold for both. Those of items and collections are the mail store's.

use std::time::Duration;

use dav_wire::limits::{DAV_FILTER_TESTS_MAX, DAV_PROPERTIES_MAX, DAV_SEARCH_TEXT_BYTES_MAX, DAV_XML_ELEMENTS_MAX};
use mail_model::limits::CARD_BYTES_MAX;
use mailstore::limits::{DETAILS_BYTES, ITEMS_PER_ACCOUNT};

/// A list of items is sent in pieces of about this size.
pub const CARDDAV_CHUNK_BYTES: usize = 128 << 10;
/// Memory that a request which may list items is charged for its response.
pub const CARDDAV_LIST_MEMORY_BYTES: usize = 4 << 20;
/// A larger XML body is read as a heavy command.
pub const CARDDAV_LIGHT_BODY_BYTES_MAX: usize = 256 << 10;
/// Changed items in one response to `sync-collection`. The client asks again for the rest.
pub const CARDDAV_CHANGES_MAX: usize = 20_000;
/// Other accounts whose collections are read at once, to list a home.
pub const CARDDAV_OWNER_READ_CONCURRENCY: usize = 16;
/// Conditions in the filter of a query.
pub const CARDDAV_FILTER_TESTS_MAX: usize = DAV_FILTER_TESTS_MAX;
/// The text that one of them searches for.
pub const CARDDAV_SEARCH_TEXT_BYTES_MAX: usize = DAV_SEARCH_TEXT_BYTES_MAX;
/// The size to which Apple's clients are asked to reduce a photo.
pub const CARDDAV_PHOTO_BYTES_MAX: usize = 600 << 10;

/// People and rooms that one search returns.
pub const CALDAV_PRINCIPALS_MAX: usize = 1_000;
/// Attendees of one request whose busy times are read at once.
pub const CALDAV_FREE_BUSY_CONCURRENCY: usize = 4;
/// Timeout for the busy times of all attendees of a request. After it, the times of the others are unknown.
pub const CALDAV_FREE_BUSY_TIMEOUT: Duration = Duration::from_secs(30);
/// The size of the busy times in one response. Beyond it, the times of the others are unknown.
pub const CALDAV_FREE_BUSY_BYTES_MAX: usize = 8 << 20;

/// The events of a calendar that a link serves.
pub const CALDAV_LINK_BYTES_MAX: usize = 64 << 20;
/// Memory for the responses to all links that a node is serving. Further requests wait.
pub const CALDAV_LINK_MEMORY_BYTES: usize = 512 << 20;
/// How far back a link without details shows busy times.
pub const CALDAV_LINK_BUSY_PAST: Duration = Duration::from_hours(31 * 24);
/// How far ahead it shows them.
pub const CALDAV_LINK_BUSY_FUTURE: Duration = Duration::from_hours(366 * 24);

// A response is copied once while it is built.
const _: () = assert!(2 * CALDAV_LINK_BYTES_MAX < CALDAV_LINK_MEMORY_BYTES);
// One request can name all items of an account.
const _: () = assert!(ITEMS_PER_ACCOUNT as usize + 4 * DAV_PROPERTIES_MAX < DAV_XML_ELEMENTS_MAX);
const _: () = assert!(2 * DETAILS_BYTES + CARD_BYTES_MAX + CARDDAV_CHUNK_BYTES < CARDDAV_LIST_MEMORY_BYTES);
// Base64 and folding enlarge a photo by two fifths.
const _: () = assert!(CARDDAV_PHOTO_BYTES_MAX * 7 / 5 + (32 << 10) < CARD_BYTES_MAX);

mail_model::limits_table!("node: carddav":
    CARDDAV_CHUNK_BYTES, CARDDAV_LIST_MEMORY_BYTES, CARDDAV_LIGHT_BODY_BYTES_MAX, CARDDAV_CHANGES_MAX,
    CARDDAV_FILTER_TESTS_MAX, CARDDAV_SEARCH_TEXT_BYTES_MAX, CARDDAV_PHOTO_BYTES_MAX, CARDDAV_OWNER_READ_CONCURRENCY,
    CALDAV_PRINCIPALS_MAX, CALDAV_FREE_BUSY_CONCURRENCY, CALDAV_FREE_BUSY_TIMEOUT,
    CALDAV_FREE_BUSY_BYTES_MAX, CALDAV_LINK_BYTES_MAX, CALDAV_LINK_MEMORY_BYTES, CALDAV_LINK_BUSY_PAST,
    CALDAV_LINK_BUSY_FUTURE,
);
