//! JMAP on the node in memory. A test's name begins with the section of the RFC that its module is named after.

mod any_request;
mod client;
mod extensions;
mod forwarding;
mod isolation;
mod learning;
mod mutation;
mod push_subscription;
mod raw;
mod rfc8620;
mod rfc8621;
mod rfc9425;
mod rfc9610;
mod rfc9661;
mod search;
mod sharing;
