//! The addresses from which applications have bound at this node. Websites check their users' passwords from there.

use std::collections::HashMap;
use std::net::IpAddr;
use std::time::Instant;

use parking_lot::{Mutex, MutexGuard};

use crate::limits::{WEBSITE_LIFETIME, WEBSITES_MAX};

/// The time of the last bind from each address.
#[derive(Default)]
pub(crate) struct Websites(Mutex<HashMap<IpAddr, Instant>>);

impl Websites {
    pub(crate) fn record(&self, peer: IpAddr, now: Instant) {
        let mut binds = self.lock();
        binds.insert(peer, now);
        if binds.len() > WEBSITES_MAX
            && let Some((&oldest, _)) = binds.iter().min_by_key(|(_, time)| **time)
        {
            binds.remove(&oldest);
        }
    }

    pub(crate) fn contains(&self, peer: IpAddr, now: Instant) -> bool {
        self.lock()
            .get(&peer)
            .is_some_and(|time| now < *time + WEBSITE_LIFETIME)
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<IpAddr, Instant>> {
        self.0.lock()
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn addresses_expire_and_the_oldest_makes_room() {
        let (websites, start) = (Websites::default(), Instant::now());
        let address = |number: u32| IpAddr::from(number.to_be_bytes());
        for number in 0..=WEBSITES_MAX as u32 {
            websites.record(address(number), start + Duration::from_secs(number.into()));
        }
        let known_at = |now| [0, 1, 2].map(|number| websites.contains(address(number), now));
        assert_eq!(known_at(start), [false, true, true]);
        assert_eq!(
            known_at(start + WEBSITE_LIFETIME + Duration::from_secs(1)),
            [false, false, true]
        );
    }
}
