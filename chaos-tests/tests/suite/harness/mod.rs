//! Tests of the harness itself: its checkers must detect violations, and its faults must do what they promise.

mod campaign_advice;
mod campaign_failures;
mod campaign_ledger;
mod campaign_messages;
mod campaign_shape;
mod clients;
mod directory_changes;
mod fault_decisions;
mod file_kinds;
mod generated_mail;
mod imap_client;
mod imap_histories;
mod inodes;
mod mail_ledger;
mod mail_transforms;
mod outage_report;
mod page_blocks;
mod ports;
mod programs;
mod soak_usage;
mod stale_mounts;
mod status;
mod trace_lines;
mod trace_verdicts;
mod unsynced;
