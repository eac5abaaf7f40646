//! Generated rules get the same instances from us as from `recurring-ical-events` and libical. `peers.py` generates them.
//!
//! Both judge whole events with exceptions, around changes of the clock.
//! Where they depart from RFC 5545, the script avoids the case or corrects the result. `recurrence.rs` tests the RFC's result.
//!
//! | case | RFC 5545 | `recurring-ical-events` 3.8 |
//! |---|---|---|
//! | an instance across a change of the clock | lasts as long as the first one (3.8.5.3) | ends at the same wall time |
//! | a skipped time and the time that it means | one instance (3.8.5.3) | two |
//! | `UNTIL` among skipped times | is compared with each instant | stops at the first later one |
//! | a start that the rule does not match | counts for `COUNT` (3.3.10) | is an extra instance |
//! | an exception whose time in UTC is another instance's wall time | names one instance | names both |
//! | weekly `BYSETPOS` in the first week | counts in the whole week | counts from the start |
//! | `BYDAY` with and without numbers | either matches | both have to match |
//! | yearly `BYMONTHDAY` or `BYWEEKNO` alone | the month or weekday of the start (3.3.10) | all months or weekdays |
//!
//! | case | RFC 5545 | libical 3.0 |
//! |---|---|---|
//! | a skipped or repeated time | has the offset from before the change (3.3.5) | may have the later offset |
//! | a rule whose time is skipped on some day | keeps its time on other days (3.3.10) | also moves later instances |
//! | a rule more frequent than daily, in a zone | counts in local time (3.3.10) | counts elapsed time |
//! | `DURATION` in seconds across a change of the clock | is exact (3.3.6) | is added to the wall time |
//! | a start that the rule does not match | is an instance (3.8.5.3) | is left out |
//! | `RDATE` with `TZID` | is in that zone (3.8.5.2) | is in UTC |
//! | the end of whole days | is excluded (3.6.1) | is included |
//! | `RANGE=THISANDFUTURE` | moves the later instances (3.8.4.4) | is not applied |
//!
//! libical also misreads the zone data of São Paulo for 2014. It has faults in `BYWEEKNO`, in `BYSETPOS` with times or more often
//! than monthly, and in negative days that limit a rule. It also gets no rule that is more frequent than daily and has a `BY`
//! part. It counts a day twice for a negative `BYSETPOS` if `BYMONTHDAY` or `BYYEARDAY` names it twice (`31,-1`). It may count a
//! weekly `INTERVAL` from the week before the start if, in the order Sunday to Saturday, all days of `BYDAY` precede `WKST`.

use std::env;
use std::path::PathBuf;
use std::process::Command;

use calendar::{Calendar, Expander, Window};
use serde_json::Value;

const PROGRAMS: [&str; 2] = ["recurring-ical-events", "libical"];

fn cases(program: &str, first_seed: usize, count: usize) -> String {
    let home_cache = || PathBuf::from(env::var_os("HOME").unwrap_or_default()).join(".cache");
    let cache = env::var_os("XDG_CACHE_HOME").map_or_else(home_cache, PathBuf::from);
    let mut python = Command::new("python3");
    python.env("PYTHONPATH", cache.join("holdfast/recurrence"));
    python.args(["-B", "-c", include_str!("peers.py"), program]);
    let output = python
        .args([first_seed.to_string(), count.to_string()])
        .output()
        .expect("python3 runs");
    assert_ne!(
        output.status.code(),
        Some(3),
        "there is no {program}: run .ci/packages test"
    );
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

fn window_of(pair: &Value) -> Window {
    Window::new(pair[0].as_i64().unwrap(), pair[1].as_i64().unwrap())
}

fn compare(program: &str, cases: &str, count: usize) {
    assert_eq!(cases.lines().count(), count);
    let mut differences = Vec::new();
    let mut instance_count = 0;
    for line in cases.lines() {
        let case: Value = serde_json::from_str(line).unwrap();
        let calendar = Calendar::parse(case["text"].as_str().unwrap()).unwrap();
        let instances = Expander::new(jiff::tz::db())
            .instances(&calendar, window_of(&case["window"]))
            .unwrap();
        let mut ours = Vec::from_iter(instances.iter().map(|instance| instance.utc));
        // An override may move an instance onto another one, and the script cannot tell that from a duplicate.
        ours.dedup();
        let theirs = Vec::from_iter(case["instances"].as_array().unwrap().iter().map(window_of));
        instance_count += theirs.len();
        if ours != theirs {
            let same = ours.iter().zip(&theirs).take_while(|(one, other)| one == other).count();
            let (ours, theirs) = (ours.get(same), theirs.get(same));
            differences.push(format!(
                "seed {}: {ours:?}, but {theirs:?} in\n{calendar}",
                case["seed"]
            ));
        }
    }
    let shown = differences[..differences.len().min(20)].join("\n");
    assert!(
        differences.is_empty(),
        "{} differ from {program}:\n{shown}",
        differences.len()
    );
    assert!(instance_count > 5 * count, "{instance_count}");
}

/// Compares `count` generated events with each program.
pub(crate) fn assert_same_instances(first_seed: usize, count: usize) {
    for program in PROGRAMS {
        compare(program, &cases(program, first_seed, count), count);
    }
}
