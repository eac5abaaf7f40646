//! The limits of a JMAP request. The session announces most of them.

/// Bytes of a request: `maxSizeRequest`.
pub const JMAP_REQUEST_BYTES_MAX: usize = 10_000_000;
/// JSON values in a request. Each takes up to 128 bytes of memory, however short it is. An object with members counts as five.
pub const JMAP_REQUEST_VALUES_MAX: usize = 250_000;
/// Parts of the path in a result reference.
pub const JMAP_REFERENCE_PARTS_MAX: usize = 128;
/// Parts of a path in a patch.
pub const JMAP_PATCH_PARTS_MAX: usize = 8;
/// Method calls in a request: `maxCallsInRequest`.
pub const JMAP_CALLS_MAX: usize = 64;
/// Objects in one `/get`: `maxObjectsInGet`. It covers all mailboxes that an account can have.
pub const JMAP_GET_OBJECTS_MAX: usize = 5_000;
/// Objects in one `/set`: `maxObjectsInSet`.
pub const JMAP_SET_OBJECTS_MAX: usize = 1_000;
/// Ids in one response to `/query` or `/changes`, so that one `/get` can take them.
pub const JMAP_RESULT_IDS_MAX: usize = JMAP_GET_OBJECTS_MAX;
/// Operators and conditions in a filter.
pub const JMAP_FILTER_NODES_MAX: usize = 256;
/// Comparators in a sort.
pub const JMAP_SORT_KEYS_MAX: usize = 16;
/// Memory for one request, its responses, and what its result references copy.
pub const JMAP_RESPONSE_BYTES_MAX: usize = 128 << 20;

const _: () = assert!(4 * JMAP_REQUEST_BYTES_MAX <= JMAP_RESPONSE_BYTES_MAX);

mail_model::limits_table!("node: jmap":
    JMAP_REQUEST_BYTES_MAX, JMAP_REQUEST_VALUES_MAX, JMAP_CALLS_MAX, JMAP_GET_OBJECTS_MAX, JMAP_SET_OBJECTS_MAX,
    JMAP_RESULT_IDS_MAX, JMAP_FILTER_NODES_MAX, JMAP_SORT_KEYS_MAX, JMAP_RESPONSE_BYTES_MAX, JMAP_REFERENCE_PARTS_MAX,
    JMAP_PATCH_PARTS_MAX,
);
