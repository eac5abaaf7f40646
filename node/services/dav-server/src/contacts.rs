//! What only address books need: reading, filtering and checking vCards.

pub(crate) mod address_data;
pub(crate) mod filter;
pub(crate) mod write;
