//! Tests the interpreter against the rules of the RFCs, and with generated scripts.

mod actions;
mod any_script;
mod body;
mod conditions;
mod edit_header;
mod generator;
mod grammar;
mod harness;
mod isolation;
mod limits;
mod notify;
mod octets;
mod part_generator;
mod parts;
mod programs;
mod properties;
mod regex;
mod unicode;
mod vacation;
mod variables;
