//! The search index (DESIGN D33). Most tests compare a session that has the index with one that scans.

mod commands;
mod equivalence;
mod fields;
mod fixture;
mod generated;
mod hanging;
mod mail;
mod rules;
mod steps;
mod usage;
