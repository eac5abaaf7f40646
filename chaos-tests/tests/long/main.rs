//! Long forms of tests, which only `make test-long` runs. Each names its short form, which runs in CI.

mod account_move;
mod any_second;
mod campaign;
mod faulty_link;
mod features;
mod foreign_clients;
mod large_message;
mod local_copies;
mod lying_links;
mod manual_setup;
mod migration;
mod no_space;
mod openings;
mod overview;
mod quickstart;
mod sending;
mod sieve;
mod simulation;
