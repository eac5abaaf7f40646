//! Tests of how `indexer` schedules its work. The tests of IMAP cover the index itself.

mod jobs;
mod passes;
mod plan;
mod throttle;
