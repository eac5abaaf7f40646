//! The limits of the conversion. A card beyond them is shown in part, and cannot be patched.

use mail_model::limits::CARD_LINES_MAX;

/// Values, components and parameters of a card that are shown. Each takes about a kilobyte of memory.
pub const JSCONTACT_PARTS_MAX: usize = 30_000;
/// JSON values in the changed units of one patch.
pub const JSCONTACT_CHANGE_PARTS_MAX: usize = 3 * JSCONTACT_PARTS_MAX;
/// Bytes that count as one more part where the conversion copies them several times.
pub const JSCONTACT_PART_BYTES: usize = 256;
/// Components of a name or an address, units of an organisation, and keys of a set. Converting them takes quadratic time.
pub const JSCONTACT_COMPONENTS_MAX: usize = 100;
/// Bytes of a label in `X-ABLabel`, which many lines can share.
pub const JSCONTACT_LABEL_BYTES_MAX: usize = 1 << 10;
/// Bytes of a `defaultSeparator`, which is repeated between all components.
pub const JSCONTACT_SEPARATOR_BYTES_MAX: usize = 256;
/// Parts of the path of a `JSPROP`.
pub const JSCONTACT_PATH_PARTS_MAX: usize = 16;

const _: () = assert!(2 * CARD_LINES_MAX < JSCONTACT_PARTS_MAX);

mail_model::limits_table!("jscontact":
    JSCONTACT_PARTS_MAX, JSCONTACT_PART_BYTES, JSCONTACT_COMPONENTS_MAX, JSCONTACT_LABEL_BYTES_MAX,
    JSCONTACT_PATH_PARTS_MAX, JSCONTACT_CHANGE_PARTS_MAX, JSCONTACT_SEPARATOR_BYTES_MAX,
);
