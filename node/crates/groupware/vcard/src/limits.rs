//! Limits of reading cards, and of merging files of them.

/// Imported entries that are merged into one card. Further ones with its address begin a new card.
pub const ENTRIES_PER_CARD: usize = 100;
/// The checksums that an origin keeps to recognize an entry in other files: of its UID, and of its first address or number.
pub const IDENTITIES_PER_ENTRY: usize = 2;
/// The estimated size of the origins of a card, up to which an entry is merged into it. The store accepts more.
pub const MERGED_ORIGINS_BYTES_MAX: usize = 48 << 10;
/// Largest card in a file. Quoted-printable makes text three times as long.
pub const ENCODED_CARD_BYTES_MAX: usize = 4 * mail_model::limits::CARD_BYTES_MAX;
/// The name of a parameter, which is copied for each of its values.
pub const PARAMETER_NAME_BYTES_MAX: usize = 100;
/// Parameter values in one property.
pub const PARAMETERS_PER_PROPERTY: usize = 1_000;
/// Parameter values in one card. Each takes far more memory than the comma that adds it.
pub const PARAMETERS_PER_CARD: usize = 30_000;

mail_model::limits_table!("vcard":
    ENTRIES_PER_CARD, MERGED_ORIGINS_BYTES_MAX, ENCODED_CARD_BYTES_MAX, PARAMETER_NAME_BYTES_MAX, PARAMETERS_PER_PROPERTY,
    PARAMETERS_PER_CARD, IDENTITIES_PER_ENTRY,
);
