//! Long forms of tests, which only `make test-long` runs. Each names its short form, which runs in CI.

mod calendar;
mod golden;
mod placement;
