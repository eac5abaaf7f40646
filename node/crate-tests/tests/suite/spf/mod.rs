//! Tests SPF against the grammar and rules of RFC 7208, and against another implementation.

mod evaluation;
mod grammar;
mod pyspf;
mod zone;
