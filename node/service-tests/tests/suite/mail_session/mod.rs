//! Tests of `mail-session`.

mod login;
mod proxy;
mod pump;
mod sasl;
