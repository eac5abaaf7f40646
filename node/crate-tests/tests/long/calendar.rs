//! Compares many more recurrences with those of other programs.

#[path = "../system/calendar/peers.rs"]
mod peers;

/// Short form: `calendar::generated_rules_give_the_instances_of_other_programs`.
#[test]
fn generated_rules_give_the_instances_of_other_programs_with_other_seeds() {
    peers::assert_same_instances(200, 10_000);
}
