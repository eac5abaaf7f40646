//! Tests of `mail-html`.

mod check;
mod sanitizing;
