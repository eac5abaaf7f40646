//! Point-in-time restores after all kinds of incident in one history.

use chaos_tests::scenarios::any_second::{Incident, restore_to_random_seconds};

/// Short form: `any_second::i10_restore_around_*`.
#[test]
fn i10_restore_to_ten_random_seconds_matches_the_ledger() {
    let incidents = [
        Incident::Kill(1),
        Incident::Kill(2),
        Incident::RecreateAccount,
        Incident::Recovery,
    ];
    restore_to_random_seconds(&incidents, 10);
}
