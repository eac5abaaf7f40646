//! A random history of a mail group. It uses every command, with few names so that commands interact, and advances time.

use mail_model::{AccountId, GroupId, MailboxId, SystemFlags, UidValidity};
use mailstore::command::{
    AbortUpload, AdvanceRecent, AppendItem, AppendMessages, CloseDeliveries, CloseScope, ClosedDelivery,
    CompleteQueued, CopyMessages, CreateMailbox, CrossGroupDelivery, DeleteMailbox, Deliver, Enqueue, EraseAccount,
    Expunge, LockMaildrop, MoveMessages, Pop3Quit, QueueEntryId, QueuedRecipient, RenameMailbox, ResumeAfterRecovery,
    Retry, RetryQueued, SetQuota, SetSubscription, StoreFlags, StoreMode, Sweep, UnlockMaildrop, UploadPiece,
};
use mailstore::testing::{DATE, flags, name};
use mailstore::{BodySource, DeliveryId, DeliveryKey, LockId, UidSet, UploadId};

use super::builders::{
    MINUTE_MS, append, deliver, ensure, facts, id, inline, item, item_with_uidl, stored, structure, thread_key, to,
    uid_set,
};
use super::rng::SplitMix64;
use crate::golden::recorder::{EncodedCommand, Recorder};

const ENTRIES: usize = 3_000;
/// The log index at which the erasure of an account begins.
const ERASURE_START_INDEX: u64 = 2_200;

const NAMES: [&str; 10] = [
    "INBOX", "Sent", "Trash", "Archive", "a", "a/b", "a/b/c", "b", "b/\u{fc}", "INBOX/x",
];
const KEYWORDS: [&str; 5] = ["red", "Green", "RED", "$Junk", "x"];
const TEXTS: [&str; 4] = ["", "short", "a longer text\r\n", "another\nwith bare ends"];

pub(super) fn script(log: &mut Recorder) {
    log.describe("a seed decides what comes next");
    let mut rng = SplitMix64(66);
    for account in 1..=3 {
        log.expect_ok(ensure(AccountId(account), None));
    }
    for _ in 0..ENTRIES {
        log.wait(match rng.below(100) {
            0 => 3 * 24 * 60 * MINUTE_MS,
            1..10 => 40 * MINUTE_MS,
            _ => 3_000,
        });
        let command = any_command(log, &mut rng);
        log.apply(command);
    }
    log.describe("the group goes on without its last entries");
    log.expect_ok(ResumeAfterRecovery);
}

fn any_command(log: &Recorder, rng: &mut SplitMix64) -> EncodedCommand {
    match rng.below(100) {
        0..15 => any_delivery(log, rng),
        15..30 => any_append(log, rng),
        30..62 => message_command(rng),
        62..76 => mailbox_command(rng),
        76..80 => maildrop_command(rng),
        80..86 => upload_command(rng),
        86..94 => queue_command(log, rng),
        94..99 => EncodedCommand::mail(Sweep),
        _ if log.index > ERASURE_START_INDEX => erase(),
        _ => EncodedCommand::mail(ensure(account(rng), None)),
    }
}

fn account(rng: &mut SplitMix64) -> AccountId {
    AccountId(1 + rng.below(3))
}

fn mailbox(rng: &mut SplitMix64) -> MailboxId {
    MailboxId(rng.one_of(&[1, 1, 1, 3, 5, 6, 7, 8, 9]))
}

fn uids(rng: &mut SplitMix64) -> UidSet {
    let from = u32::try_from(rng.below(60)).expect("small") + 1;
    let wanted: Vec<u32> = (from..from + 12).filter(|_| !rng.once_in(3)).collect();
    uid_set(&wanted)
}

fn key(rng: &mut SplitMix64) -> u64 {
    rng.below(8)
}

/// A random body source: inline, already stored, or an upload.
fn source(log: &Recorder, rng: &mut SplitMix64) -> BodySource {
    match rng.below(6) {
        0 | 1 => {
            let mut recent_blobs = log.live_blobs(12);
            recent_blobs.push(log.index);
            stored(rng.one_of(&recent_blobs))
        }
        2 => BodySource::Upload {
            upload: UploadId(id(rng.below(4))),
            pieces: 1,
            facts: facts(b"piece"),
            structure: structure(2),
        },
        _ => inline(rng.one_of(&TEXTS)),
    }
}

fn any_delivery(log: &Recorder, rng: &mut SplitMix64) -> EncodedCommand {
    let recipients = (0..=rng.below(3)).map(|_| {
        let key = (!rng.once_in(4)).then(|| key(rng));
        to(account(rng), key)
    });
    let recipients = recipients.collect();
    let queued = CrossGroupDelivery::Queued {
        acknowledged_ms: rng.once_in(2).then(|| log.index.saturating_sub(rng.below(30))),
        enforces_quota: rng.once_in(2),
    };
    let command = Deliver {
        cross_group: rng.one_of(&[None, Some(CrossGroupDelivery::Direct), Some(queued)]),
        received_ms: log.index.saturating_sub(rng.below(9)),
        ..deliver(log.index, source(log, rng), recipients)
    };
    EncodedCommand::mail(command).with_blob()
}

fn any_append(log: &Recorder, rng: &mut SplitMix64) -> EncodedCommand {
    let first = source(log, rng);
    let mut messages = vec![match rng.below(8) {
        0 => item_with_uidl(first, rng.one_of(&["u1", "u2", "u3"]), Some(1)),
        _ => AppendItem {
            thread_keys: vec![thread_key(rng.one_of(&TEXTS)), thread_key(rng.one_of(&KEYWORDS))],
            flags: flags(
                SystemFlags::from_bits(rng.one_of(&[0, 1, 8, 9, 31])),
                &[rng.one_of(&KEYWORDS)],
            ),
            ..item(first)
        },
    }];
    if rng.once_in(4) {
        messages.push(item(source(log, rng)));
    }
    let command = AppendMessages {
        account: account(rng),
        ..append(mailbox(rng), log.index, messages)
    };
    EncodedCommand::mail(command).with_blob()
}

fn message_command(rng: &mut SplitMix64) -> EncodedCommand {
    let (account, mailbox, to, uids) = (account(rng), mailbox(rng), mailbox(rng), uids(rng));
    let from = mailbox;
    match rng.below(8) {
        0 => EncodedCommand::mail(CopyMessages {
            account,
            from,
            uids,
            to,
        }),
        1 => EncodedCommand::mail(MoveMessages {
            account,
            from,
            uids,
            to,
        }),
        2 | 3 => EncodedCommand::mail(Expunge { account, mailbox, uids }),
        4 => EncodedCommand::mail(AdvanceRecent { account, mailbox }),
        _ => EncodedCommand::mail(StoreFlags {
            account,
            mailbox,
            uids,
            mode: rng.one_of(&[StoreMode::Add, StoreMode::Add, StoreMode::Remove, StoreMode::Replace]),
            flags: flags(
                SystemFlags::from_bits(rng.one_of(&[0, 1, 8, 9, 31])),
                &[rng.one_of(&KEYWORDS)],
            ),
        }),
    }
}

fn mailbox_command(rng: &mut SplitMix64) -> EncodedCommand {
    let account = account(rng);
    let (text, other) = (name(rng.one_of(&NAMES)), name(rng.one_of(&NAMES)));
    match rng.below(6) {
        0 | 1 => EncodedCommand::mail(CreateMailbox { account, name: text }),
        2 => EncodedCommand::mail(DeleteMailbox { account, name: text }),
        3 => EncodedCommand::mail(RenameMailbox {
            account,
            from: text,
            to: other,
        }),
        4 => EncodedCommand::mail(SetSubscription {
            account,
            name: text,
            subscribed: rng.once_in(2),
        }),
        _ => EncodedCommand::mail(SetQuota {
            account,
            quota_bytes: rng.one_of(&[None, None, None, None, Some(500), Some(5_000)]),
        }),
    }
}

fn maildrop_command(rng: &mut SplitMix64) -> EncodedCommand {
    let (account, holder) = (account(rng), LockId(id(rng.below(2))));
    match rng.below(4) {
        0 | 1 => {
            let renew = rng.once_in(3);
            EncodedCommand::mail(LockMaildrop { account, holder, renew })
        }
        2 => EncodedCommand::mail(UnlockMaildrop { account, holder }),
        // Uses the values of the first mailbox of an account that was created at the start of the log.
        _ => EncodedCommand::mail(Pop3Quit {
            account,
            mailbox: MailboxId(1),
            uid_validity: UidValidity::new(1_800_000_001).expect("not zero"),
            uids: uids(rng),
            holder,
        }),
    }
}

fn upload_command(rng: &mut SplitMix64) -> EncodedCommand {
    let upload = UploadId(id(rng.below(4)));
    if rng.once_in(6) {
        return EncodedCommand::mail(AbortUpload { upload });
    }
    let piece = UploadPiece {
        upload,
        index: u32::from(rng.once_in(5)),
        plain_len: 5,
        checksum: facts(b"piece").root,
    };
    EncodedCommand::mail(piece).with_blob()
}

fn queue_command(log: &Recorder, rng: &mut SplitMix64) -> EncodedCommand {
    let key = DeliveryKey(id(key(rng)));
    let delivery = DeliveryId(id(rng.below(4)));
    let (name, account) = (QueueEntryId { key, delivery }, account(rng));
    let group = GroupId(2);
    match rng.below(7) {
        0..3 => {
            let to = QueuedRecipient {
                account,
                group,
                prefix: b"P: x\r\n".to_vec(),
                key,
                recipient: "x@y.example".to_owned(),
                enforces_quota: rng.once_in(2),
                requested_dsn: None,
                is_junk: false,
                calendar_author: None,
            };
            let command = Enqueue {
                source: source(log, rng),
                date: DATE,
                delivery,
                sender: String::new(),
                message_id: None,
                recipients: vec![to],
                received_ms: log.index,
            };
            EncodedCommand::mail(command).with_blob()
        }
        3 => {
            let attempts = u32::try_from(rng.below(3)).expect("small");
            let retries = vec![Retry {
                id: name,
                attempts,
                group,
            }];
            EncodedCommand::mail(RetryQueued { retries })
        }
        4 => EncodedCommand::mail(CompleteQueued { ids: vec![name] }),
        _ => {
            let closed = ClosedDelivery {
                account,
                key,
                delivery: DeliveryId(id(log.index.saturating_sub(rng.below(20)))),
                scope: rng.one_of(&[CloseScope::TargetOnly, CloseScope::Target, CloseScope::Source]),
                acknowledged_ms: log.index.saturating_sub(rng.below(20)),
            };
            EncodedCommand::mail(CloseDeliveries {
                deliveries: vec![closed],
            })
        }
    }
}

/// Erases only the last account, so that the other accounts survive.
fn erase() -> EncodedCommand {
    EncodedCommand::mail(EraseAccount {
        account: AccountId(3),
        rows: 5,
    })
}
