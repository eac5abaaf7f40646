//! Tests of `holdfast migrate` against mock nodes.

use admin_api::{Call, ChangeMigration, GetMigration, Verification, VerificationState, VerifyMigration};
use mail_transfer::{ACTIVE_SCRIPT, QUOTA_EXCESS};
use serde_json::{Value, json};

use super::daily::{run, site};

#[test]
fn finish_needs_attention_unless_a_later_comparison_finds_all_mail() {
    let turned_off = format!("{ACTIVE_SCRIPT} \"main\" is not active here");
    for (missing, expected, text) in [
        (
            Some("INBOX: the message with UID 1"),
            3,
            "missing: INBOX: the message with UID 1",
        ),
        (Some(turned_off.as_str()), 0, ""),
        (None, 3, "the last comparison failed"),
    ] {
        let mut row = json!({
            "account": 1, "address": "u1@a.org", "stage": "switched", "login": "u1", "is_pending": false,
            "messages": 5, "missing": 0, "has_password": true, "notes": [],
        });
        let verified = missing.map(|line| {
            json!(VerificationState::Done(Verification {
                missing: vec![line.to_owned()],
                missing_count: 1,
                notes: vec![format!("{QUOTA_EXCESS} 9 messages")],
                ..Verification::default()
            }))
        });
        let site = site(move |path| match path {
            GetMigration::PATH => Some(Value::take(&mut row)),
            ChangeMigration::PATH => Some(json!({})),
            VerifyMigration::PATH => verified.clone(),
            _ => None,
        });
        let (status, _, stderr) = run(&site, "migrate finish u1@a.org");
        assert!(
            status == expected && stderr.contains(text),
            "{missing:?}: {status} {stderr}"
        );
        let (status, stdout, _) = run(&site, "migrate finish u1@a.org");
        assert!(status == 0 && stdout.contains("nothing was compared"), "{stdout}");
    }
}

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
