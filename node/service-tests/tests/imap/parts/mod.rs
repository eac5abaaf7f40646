//! Single functions and types of the server, without a session.

mod error;
mod last_lists;
mod lsub;
mod message;
mod octets;
mod outcome;
mod section;
