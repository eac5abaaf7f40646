//! CardDAV.
