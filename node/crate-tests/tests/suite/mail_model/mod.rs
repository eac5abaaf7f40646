//! Tests of the value types of `mail-model`.

mod address;
mod calendar;
mod collation;
mod dsn;
mod envelope;
mod flag;
mod hold;
mod ids;
mod level;
mod limits;
mod list_address;
mod list_facts;
mod mailbox_name;
mod message;
mod quorum;
mod raise;
mod ranges;
mod rights;
mod sasl;
mod typed_address;
