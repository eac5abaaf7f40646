//! The addresses from which applications have bound.

use std::net::IpAddr;
use std::time::{Duration, Instant};

use ldap_server::limits::{WEBSITE_LIFETIME, WEBSITES_MAX};
use ldap_server::websites::Websites;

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
