//! What holds for any input. The fuzz target `bounce` runs the same check.

use bounce_reader::limits::REASON_BYTES_MAX;
use bounce_reader::{Bounce, classify};

/// Classifies `head`, and checks that a reason is one short line.
pub(crate) fn checked(head: &[u8]) -> Bounce {
    let bounce = classify(head);
    if let Bounce::Failed { reason } | Bounce::Rejected { reason } = &bounce {
        assert!((1..=REASON_BYTES_MAX).contains(&reason.len()), "{reason:?}");
        assert!(!reason.contains(char::is_control), "{reason:?}");
    }
    bounce
}
