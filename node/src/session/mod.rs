//! Sessions: each joins a sans-io wire machine to the mail store, one task per connection.

mod channel;
mod deflate;
#[cfg(test)]
mod faults;
pub mod imap;
pub mod limits;
pub(crate) mod login;
pub mod pop3;
mod pump;
mod sasl;
pub mod smtp;
#[cfg(test)]
mod transcript;
