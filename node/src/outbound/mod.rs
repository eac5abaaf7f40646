//! Mail to other sites.

pub(crate) mod courier;
mod fitness;
mod parcel;

pub(crate) use self::fitness::{Fitness, SenderCheck};
