//! JMAP on the node in memory. A test's name begins with the section of the RFC that its module is named after.

mod client;
mod rfc8620;
mod rfc8621;
mod rfc9425;
mod rfc9661;
