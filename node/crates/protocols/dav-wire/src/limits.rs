//! Limits of the requests of DAV clients.

/// Size of an XML body. vdirsyncer names every card of an address book in one request.
pub const DAV_XML_BYTES_MAX: usize = 24 << 20;
/// Its elements.
pub const DAV_XML_ELEMENTS_MAX: usize = 110_000;
/// Their nesting.
pub const DAV_XML_DEPTH_MAX: usize = 16;
/// The attributes of all its elements, without namespace declarations.
pub const DAV_XML_ATTRIBUTES_MAX: usize = 1_024;
/// The namespace declarations that are in effect at one element.
pub const DAV_XML_NAMESPACES_MAX: usize = 64;
/// The name of an element, an attribute or a namespace.
pub const DAV_XML_NAME_BYTES_MAX: usize = 255;
/// Properties that one request reads or changes. Apple's clients ask for about 40.
pub const DAV_PROPERTIES_MAX: usize = 128;
/// The XML of one dead property.
pub const DAV_DEAD_PROPERTY_BYTES_MAX: usize = 64 << 10;
/// A URL or a path, still percent-encoded.
pub const DAV_HREF_BYTES_MAX: usize = 4 << 10;
/// Lists of conditions in an `If` header.
pub const DAV_IF_LISTS_MAX: usize = 16;
/// Conditions in the filter of a query, or in a search for principals.
pub const DAV_FILTER_TESTS_MAX: usize = 64;
/// The text that one condition searches for.
pub const DAV_SEARCH_TEXT_BYTES_MAX: usize = 1 << 10;
/// The time zone of a query or a calendar. Some clients send the whole history of a zone.
pub const DAV_TIME_ZONE_BYTES_MAX: usize = 64 << 10;
/// The name of a calendar's colour.
pub const DAV_COLOR_BYTES_MAX: usize = 32;

const _: () = assert!(DAV_PROPERTIES_MAX < DAV_XML_ATTRIBUTES_MAX && DAV_XML_ATTRIBUTES_MAX < DAV_XML_ELEMENTS_MAX);

mail_model::limits_table!("dav-wire":
    DAV_XML_BYTES_MAX, DAV_XML_ELEMENTS_MAX, DAV_XML_DEPTH_MAX, DAV_XML_ATTRIBUTES_MAX, DAV_XML_NAMESPACES_MAX,
    DAV_XML_NAME_BYTES_MAX, DAV_PROPERTIES_MAX, DAV_HREF_BYTES_MAX, DAV_IF_LISTS_MAX, DAV_DEAD_PROPERTY_BYTES_MAX,
    DAV_FILTER_TESTS_MAX, DAV_SEARCH_TEXT_BYTES_MAX, DAV_TIME_ZONE_BYTES_MAX, DAV_COLOR_BYTES_MAX,
);
