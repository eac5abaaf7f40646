//! Integration tests of the administration tool, and of the clusters that it bootstraps.

mod account_events;
mod account_import;
mod account_move;
mod archive_fixture;
mod archives;
mod bootstrap;
mod calendars;
mod commands;
mod daily;
mod deleted;
mod errors;
mod group;
mod index;
mod input;
mod mailing_lists;
mod manual;
mod messages;
mod migrate;
mod node_restore;
mod node_rules;
mod posix;
mod shelf_purge;
mod site;
mod status;
mod upgrade;
