//! The items that belong to a person.

mod coverage;
mod identities;
mod login;
mod plan;
