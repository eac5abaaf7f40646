//! Tests SPF against the grammar and rules of RFC 7208.

mod evaluation;
mod grammar;
mod zone;
