//! The core of JMAP. These sections have MUSTs without a test here:
//!
//! | sections | why |
//! |---|---|
//! | 1.1, 5 | they bind clients, or other specifications |
//! | parts of 1.8, 2, 3.6.2, 5.1 to 5.6 | they bind clients: what to send, what to ignore, when to drop a cache |
//! | 1.6.2 | no failure gives the same data other ids. A restore begins a new epoch of the change log instead |
//! | 1.7, 2.2, 3.1, 8.1, 8.3 | the HTTP layer: TLS, authentication, discovery, content types |
//! | the URL templates of 2, 6.1, 6.2 and 7.3; the headers of 6.2 | the HTTP layer |
//! | 5.4 after the check of the accounts, and the same in 6.3 | `sharing` has them |
//! | the lifetime and the quota of blobs in 6 | `mailstore` decides them |
//!
//! `isolation.rs` has 8.4 and 8.5, and the access to blobs of 6.1. `push_subscription` has 7.2, 8.6 and 8.7.

mod binary_data;
mod changes;
mod data_types;
mod exchange;
mod get;
mod push;
mod query;
mod references;
mod session;
mod set;
