//! The addresses from which applications have bound at this node. Websites check their users' passwords from there.

use std::collections::HashMap;
use std::net::IpAddr;
use std::time::Instant;

use parking_lot::{Mutex, MutexGuard};

use crate::limits::{WEBSITE_LIFETIME, WEBSITES_MAX};

/// The time of the last bind from each address.
#[derive(Default)]
pub struct Websites(Mutex<HashMap<IpAddr, Instant>>);

impl Websites {
    /// Records that an application has bound from `peer`. A full table forgets its oldest address.
    pub fn record(&self, peer: IpAddr, now: Instant) {
        let mut binds = self.lock();
        binds.insert(peer, now);
        if binds.len() > WEBSITES_MAX
            && let Some((&oldest, _)) = binds.iter().min_by_key(|(_, time)| **time)
        {
            binds.remove(&oldest);
        }
    }

    /// Whether an application has recently bound from `peer`.
    pub fn contains(&self, peer: IpAddr, now: Instant) -> bool {
        self.lock()
            .get(&peer)
            .is_some_and(|time| now < *time + WEBSITE_LIFETIME)
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<IpAddr, Instant>> {
        self.0.lock()
    }
}
