//! Tests of the rules by which `mail-transfer` compares messages and maps folders and rights.

mod digest;
mod inventory;
mod names;
mod rights;
mod source_special_use;
mod source_state;
