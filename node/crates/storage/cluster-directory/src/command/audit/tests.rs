//! The chain under repetition, tampering, erasure, trimming and recovery.

use mail_model::ReplicaId;

use super::*;
use crate::query::audit::{self, AuditCheck};
use crate::testing::{Replica, audit_outcome, audit_record, rebootstrap_command};
use crate::{BeginErasure, EndErasure, RecoverFromReplica, RemoveAccount};

fn directory() -> Replica {
    Replica::with_domain_at("a.org", Level::AUDIT_LOG)
}

fn append_all(replica: &mut Replica, items: impl IntoIterator<Item = AuditItem>) {
    let items = items.into_iter().collect();
    replica.apply_ok(AppendAudit { items });
}

fn verify(replica: &Replica) -> AuditCheck {
    audit::verify(&replica.view(), None).unwrap()
}

/// The number and the outcome of each record, newest first.
fn listed(replica: &Replica, account: Option<AccountId>) -> Vec<(u64, Option<String>)> {
    let page = audit::records(&replica.view(), account, None).unwrap();
    Vec::from_iter(page.rows.into_iter().map(|row| (row.number, row.record.outcome)))
}

#[test]
fn repeated_records_and_outcomes_are_appended_once() {
    let (mut replica, ann, bob) = (directory(), AccountId(7), AccountId(8));
    append_all(&mut replica, [audit_outcome(1, &[]), audit_record(1, &[ann], "{}")]);
    for _ in 0..2 {
        let items = [
            audit_record(1, &[ann], "{}"),
            audit_record(2, &[], "{}"),
            audit_outcome(2, &[bob]),
        ];
        append_all(&mut replica, items);
    }
    let done = Some("done".to_owned());
    assert_eq!(listed(&replica, None), [(2, done.clone()), (1, None)]);
    assert_eq!(listed(&replica, Some(ann)), [(1, None)]);
    assert_eq!(listed(&replica, Some(bob)), [(2, done)]);
    let check = verify(&replica);
    assert_eq!((check.last, check.faults.len()), (3, 0));
}

#[test]
fn verification_finds_each_kind_of_tampering() {
    let ann = AccountId(7);
    let edit = |replica: &Replica, change: fn(&mut AuditEntry)| {
        let mut entry = rows::audit_entry(&replica.view(), 1).unwrap().unwrap();
        change(&mut entry);
        replica.memory.damage(key::audit_entry(1), Some(record::encode(&entry)));
    };
    for case in 0..8 {
        let mut replica = directory();
        append_all(&mut replica, [audit_record(1, &[ann], "{}"), audit_outcome(1, &[])]);
        match case {
            0 => edit(&replica, |entry| entry.logged_ms += 1),
            1 => edit(&replica, |entry| entry.body = audit_record(1, &[], "").body),
            2 => edit(&replica, |entry| entry.arguments.as_mut().unwrap().json.push(' ')),
            3 => edit(&replica, |entry| entry.arguments = None),
            4 => replica.memory.damage(key::audit_entry(1), None),
            5 => replica.memory.damage(key::audit_entry(2), None),
            6 => replica.memory.damage(key::audit_of_account(ann, 1), None),
            _ => replica.memory.damage(key::audit_link(&[1; 16]), None),
        }
        assert!(!verify(&replica).faults.is_empty(), "case {case}");
    }
}

#[test]
fn entry_that_is_changed_together_with_its_hash_breaks_the_next_one() {
    let mut replica = directory();
    append_all(&mut replica, [audit_record(1, &[], "{}"), audit_record(2, &[], "{}")]);
    let mut entry = rows::audit_entry(&replica.view(), 1).unwrap().unwrap();
    entry.logged_ms += 1;
    entry.hash = entry.hash_after(AuditHead::default().hash);
    replica.memory.damage(key::audit_entry(1), Some(record::encode(&entry)));
    assert_eq!(
        verify(&replica).faults,
        ["entry 2 does not match its hash, or the entry before it"]
    );
}

#[test]
fn erasure_deletes_the_arguments_and_keeps_the_chain() {
    let mut replica = directory();
    let account = replica.add_active_account("ann@a.org");
    let items = [
        audit_record(1, &[], "created ann@a.org"),
        audit_outcome(1, &[account]),
        audit_record(2, &[account], "changed ann@a.org"),
        audit_record(3, &[], "changed bob@a.org"),
    ];
    append_all(&mut replica, items);
    let hash = verify(&replica).hash;
    replica.apply_ok(RemoveAccount { account });
    replica.apply_ok(BeginErasure {
        account,
        retention_ms: 0,
    });
    replica.apply_ok(EndErasure { account });
    assert_eq!(verify(&replica).hash, hash);
    append_all(&mut replica, [audit_record(4, &[account], "erased ann@a.org")]);
    assert!(verify(&replica).faults.is_empty());
    let is_stored = |text: &[u8]| (replica.rows().values()).any(|row| row.windows(text.len()).any(|part| part == text));
    assert!(!is_stored(b"ann@a.org") && is_stored(b"bob@a.org"));
}

#[test]
fn oldest_entries_go_by_size_and_by_age_with_all_their_rows() {
    let mut replica = directory();
    let bytes_max = Some(AUDIT_BYTES_MIN);
    replica.apply_ok(SetAuditRetention {
        days: Some(1),
        bytes_max,
    });
    let (rows_before, long) = (replica.rows().len(), "x".repeat(AUDIT_BYTES_MIN as usize / 3));
    for id in 1..=4 {
        append_all(
            &mut replica,
            [
                audit_record(id, &[AccountId(7)], &long),
                audit_outcome(id, &[AccountId(8)]),
            ],
        );
    }
    assert_eq!(Vec::from_iter(listed(&replica, None).iter().map(|row| row.0)), [7, 5]);
    assert!(verify(&replica).faults.is_empty());
    replica.memory.now_ms += 86_400_000;
    append_all(&mut replica, []);
    let head = rows::audit_head(&replica.view()).unwrap();
    assert_eq!((head.deleted, head.bytes, head.oldest_ms), (8, 0, None));
    assert_eq!(replica.rows().len(), rows_before);
    append_all(&mut replica, [audit_record(9, &[], "{}")]);
    assert!(verify(&replica).faults.is_empty());
}

#[test]
fn recovery_and_restore_record_their_gap() {
    let mut replica = directory();
    replica.apply_ok(rebootstrap_command());
    replica.apply_ok(RecoverFromReplica::of(ReplicaId(100)));
    let check = verify(&replica);
    assert_eq!((check.gaps, check.faults.len()), (vec![1, 2], 0));
}
