//! The index and the scan agree on generated mail.

use super::equivalence::{check_equivalence, seeded_rng};
use super::mail;

#[tokio::test]
async fn index_and_scan_agree_on_generated_mail() {
    let mut rng = seeded_rng();
    let messages = mail::generated(&mut rng);
    Box::pin(check_equivalence(rng, &messages, 32)).await;
}
