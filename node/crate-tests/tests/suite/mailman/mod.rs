//! Tests of `mailman`, which reads the data of Mailman 2 and 3.

mod pickle;
mod pipermail;
mod v2;
mod v3;
