//! Seeded random choices. Each aspect of a message or person has its own generator, so a reply can compute the id, subject and
//! text of its parent from the parent's number.

use std::ops::Range;

use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

/// What is chosen.
#[derive(Clone, Copy)]
pub(super) enum Aspect {
    Parent,
    Sender,
    Id,
    Subject,
    Header,
    Format,
    Size,
    Body,
    Person,
    Domain,
}

/// Returns the generator for an aspect of the message, person or domain with this number.
pub(super) fn rng(aspect: Aspect, number: u64) -> SmallRng {
    SmallRng::seed_from_u64((number << 8) | (aspect as u64))
}

/// Returns a number whose logarithm is evenly distributed, so that small ones are frequent. The range must not start at 0.
pub(super) fn skewed(rng: &mut SmallRng, range: Range<usize>) -> usize {
    let (low, high) = (range.start as f64, range.end as f64);
    (low * (high / low).powf(rng.random::<f64>())) as usize
}

pub(super) fn one_of(rng: &mut SmallRng, choices: &[&'static str]) -> &'static str {
    choices[rng.random_range(0..choices.len())]
}
