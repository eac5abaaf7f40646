//! JSContact.
