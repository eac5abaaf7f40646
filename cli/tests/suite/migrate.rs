//! Tests of `holdfast migrate` against mock nodes.

use admin_api::{Call, ChangeMigration, GetMigration, Verification, VerificationState, VerifyMigration};
use mail_transfer::QUOTA_EXCESS;
use serde_json::{Value, json};

use super::daily::{run, site};

#[test]
fn mail_that_only_the_quota_counts_needs_attention_unless_the_quota_is_ignored() {
    for step in ["switch", "finish", "verify"] {
        for (option, expected) in [("", 3), (" --ignore-quota", 0)] {
            let notes = vec![format!("{QUOTA_EXCESS} 9 messages")];
            let mut row = json!({
                "account": 1, "address": "u1@a.org", "stage": "switched", "login": "u1", "is_pending": false,
                "messages": 5, "missing": 0, "has_password": true, "notes": notes,
            });
            let verified = VerificationState::Done(Verification {
                notes,
                ..Verification::default()
            });
            let site = site(move |path| match path {
                GetMigration::PATH if step == "finish" => Some(Value::take(&mut row)),
                GetMigration::PATH => Some(row.clone()),
                ChangeMigration::PATH => Some(json!({})),
                VerifyMigration::PATH => Some(json!(verified)),
                _ => None,
            });
            let (status, _, stderr) = run(&site, &format!("migrate {step} u1@a.org{option}"));
            assert_eq!(status, expected, "{step}{option}: {stderr}");
            assert_eq!(stderr.contains("add --ignore-quota"), expected == 3, "{stderr}");
        }
    }
}
