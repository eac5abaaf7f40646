//! Tests against hashes from other programs, invalid hashes, and mutations.

mod any_text;
mod invalid;
mod mutation;
mod vectors;
mod verification;
