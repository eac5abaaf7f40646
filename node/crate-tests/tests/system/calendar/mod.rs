//! Compares recurrences with those of other programs.

mod peers;

#[test]
fn generated_rules_give_the_instances_of_other_programs() {
    peers::assert_same_instances(0, 200);
}
