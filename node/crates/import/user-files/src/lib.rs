//! Reads tables, LDIF, dates, files of contacts and of list members, as people and their programs save them, and the attributes of a person in LDAP.
//!
//! Invariant: no message names an option of a command. An error that an option can resolve has a type, and the caller adds the advice.
//!
//! Must not know: where a file comes from, and where its content is stored.

pub mod contacts;
pub mod date;
pub mod heading;
pub mod ldap_person;
pub mod ldif;
pub mod limits;
pub mod members;
pub mod sheet;
pub mod ssh_key;
