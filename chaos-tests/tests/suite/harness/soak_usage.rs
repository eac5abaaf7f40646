//! The soak test must notice a leak of each resource, and must not take a filling cache or a short peak for one.

use std::time::Duration;

use chaos_tests::campaign::soak::usage::{Sample, Usage};

/// A run of two hours, in which `value` gives one resource for each minute, and the others stay the same.
fn usage_of(resource: usize, value: impl Fn(u64) -> u64) -> Usage {
    let mut usage = Usage::default();
    for minute in 1..=120 {
        let mut sample = Sample([1_000; 4]);
        sample.0[resource] = value(minute);
        usage.add(Duration::from_secs(60 * minute), sample);
    }
    usage
}

#[test]
fn steady_growth_of_each_resource_fails_the_soak_test() {
    for (resource, name) in ["memory", "open files", "threads", "shelves"].into_iter().enumerate() {
        let violation = usage_of(resource, |minute| 1_000 + 10 * minute).check().unwrap_err();
        let text = violation.to_string();
        assert!(text.lines().next().expect("a line").contains(name), "{text}");
    }
}

#[test]
fn growth_in_the_first_hour_and_a_short_peak_pass_the_soak_test() {
    assert_eq!(usage_of(0, |minute| 10 * minute.min(60)).check(), Ok(()));
    assert_eq!(
        usage_of(3, |minute| if minute > 110 { 2_000 } else { 1_000 }).check(),
        Ok(())
    );
}
