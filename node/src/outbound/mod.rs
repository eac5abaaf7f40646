//! Mail to other sites.

pub(crate) mod courier;
mod fitness;
mod parcel;
