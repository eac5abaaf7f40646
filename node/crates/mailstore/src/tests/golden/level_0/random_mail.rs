//! A random history of a mail group. It uses every command, with few names so that commands interact, and advances time.

use mail_model::{AccountId, GroupId, MailboxId, SystemFlags, UidValidity};

use super::builders::{
    MINUTE_MS, append, deliver, ensure, facts, id, inline, item, item_with_uidl, set, stored, structure, thread_key, to,
};
use super::rng::SplitMix64;
use crate::command::{
    AbortUpload, AdvanceRecent, AppendItem, AppendMessages, CloseDeliveries, CloseScope, ClosedDelivery,
    CompleteQueued, CopyMessages, CreateMailbox, CrossGroupDelivery, DeleteMailbox, Deliver, Enqueue, EnqueueFor,
    EraseAccount, Expunge, LockMaildrop, MoveMessages, Pop3Quit, QueueEntryId, RenameMailbox, ResumeAfterRecovery,
    Retry, RetryQueued, SetQuota, SetSubscription, StoreFlags, StoreMode, Sweep, UnlockMaildrop, UploadPiece,
};
use crate::testing::{DATE, flags, name};
use crate::tests::golden::recorder::{EncodedCommand, Recorder};
use crate::uid_set::UidSet;
use crate::{BodySource, DeliveryId, DeliveryKey, LockId, UploadId};

const ENTRIES: usize = 3_000;
/// The log index at which the erasure of an account begins.
const LAST_THIRD: u64 = 2_200;

const NAMES: [&str; 10] = [
    "INBOX", "Sent", "Trash", "Archive", "a", "a/b", "a/b/c", "b", "b/\u{fc}", "INBOX/x",
];
const WORDS: [&str; 5] = ["red", "Green", "RED", "$Junk", "x"];
const TEXTS: [&str; 4] = ["", "short", "a longer text\r\n", "another\nwith bare ends"];

pub(super) fn script(log: &mut Recorder) {
    log.about("a seed decides what comes next");
    let mut dice = SplitMix64(66);
    for account in 1..=3 {
        log.done(ensure(AccountId(account), None));
    }
    for _ in 0..ENTRIES {
        log.wait(match dice.below(100) {
            0 => 3 * 24 * 60 * MINUTE_MS,
            1..10 => 40 * MINUTE_MS,
            _ => 3_000,
        });
        let command = any_command(log, &mut dice);
        log.apply(command);
    }
    log.about("the group goes on without its last entries");
    log.done(ResumeAfterRecovery);
}

fn any_command(log: &Recorder, dice: &mut SplitMix64) -> EncodedCommand {
    match dice.below(100) {
        0..15 => any_delivery(log, dice),
        15..30 => any_append(log, dice),
        30..62 => of_messages(dice),
        62..76 => of_mailboxes(dice),
        76..80 => of_maildrops(dice),
        80..86 => of_uploads(dice),
        86..94 => of_queue(log, dice),
        94..99 => EncodedCommand::mail(Sweep),
        _ if log.index > LAST_THIRD => erase(),
        _ => EncodedCommand::mail(ensure(account(dice), None)),
    }
}

fn account(dice: &mut SplitMix64) -> AccountId {
    AccountId(1 + dice.below(3))
}

fn mailbox(dice: &mut SplitMix64) -> MailboxId {
    MailboxId(dice.one_of(&[1, 1, 1, 3, 5, 6, 7, 8, 9]))
}

fn uids(dice: &mut SplitMix64) -> UidSet {
    let from = u32::try_from(dice.below(60)).expect("small") + 1;
    let wanted: Vec<u32> = (from..from + 12).filter(|_| !dice.once_in(3)).collect();
    set(&wanted)
}

fn key(dice: &mut SplitMix64) -> u64 {
    dice.below(8)
}

/// A random body source: inline, already stored, or an upload.
fn source(log: &Recorder, dice: &mut SplitMix64) -> BodySource {
    match dice.below(6) {
        0 | 1 => {
            let mut known = log.live_blobs(12);
            known.push(log.index);
            stored(dice.one_of(&known))
        }
        2 => BodySource::Upload {
            upload: UploadId(id(dice.below(4))),
            pieces: 1,
            facts: facts(b"piece"),
            structure: structure(2),
        },
        _ => inline(dice.one_of(&TEXTS)),
    }
}

fn any_delivery(log: &Recorder, dice: &mut SplitMix64) -> EncodedCommand {
    let recipients = (0..=dice.below(3)).map(|_| {
        let key = (!dice.once_in(4)).then(|| key(dice));
        to(account(dice), key)
    });
    let recipients = recipients.collect();
    let queued = CrossGroupDelivery::Queued {
        acknowledged_ms: dice.once_in(2).then(|| log.index.saturating_sub(dice.below(30))),
        enforces_quota: dice.once_in(2),
    };
    let command = Deliver {
        cross_group: dice.one_of(&[None, Some(CrossGroupDelivery::Direct), Some(queued)]),
        received_ms: log.index.saturating_sub(dice.below(9)),
        ..deliver(log.index, source(log, dice), recipients)
    };
    EncodedCommand::mail(command).with_blob()
}

fn any_append(log: &Recorder, dice: &mut SplitMix64) -> EncodedCommand {
    let first = source(log, dice);
    let mut messages = vec![match dice.below(8) {
        0 => item_with_uidl(first, dice.one_of(&["u1", "u2", "u3"]), Some(1)),
        _ => AppendItem {
            thread_keys: vec![thread_key(dice.one_of(&TEXTS)), thread_key(dice.one_of(&WORDS))],
            flags: flags(
                SystemFlags::from_bits(dice.one_of(&[0, 1, 8, 9, 31])),
                &[dice.one_of(&WORDS)],
            ),
            ..item(first)
        },
    }];
    if dice.once_in(4) {
        messages.push(item(source(log, dice)));
    }
    let command = AppendMessages {
        account: account(dice),
        ..append(mailbox(dice), log.index, messages)
    };
    EncodedCommand::mail(command).with_blob()
}

fn of_messages(dice: &mut SplitMix64) -> EncodedCommand {
    let (account, mailbox, to, uids) = (account(dice), mailbox(dice), mailbox(dice), uids(dice));
    let from = mailbox;
    match dice.below(8) {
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
            mode: dice.one_of(&[StoreMode::Add, StoreMode::Add, StoreMode::Remove, StoreMode::Replace]),
            flags: flags(
                SystemFlags::from_bits(dice.one_of(&[0, 1, 8, 9, 31])),
                &[dice.one_of(&WORDS)],
            ),
        }),
    }
}

fn of_mailboxes(dice: &mut SplitMix64) -> EncodedCommand {
    let account = account(dice);
    let (text, other) = (name(dice.one_of(&NAMES)), name(dice.one_of(&NAMES)));
    match dice.below(6) {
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
            subscribed: dice.once_in(2),
        }),
        _ => EncodedCommand::mail(SetQuota {
            account,
            quota_bytes: dice.one_of(&[None, None, None, None, Some(500), Some(5_000)]),
        }),
    }
}

fn of_maildrops(dice: &mut SplitMix64) -> EncodedCommand {
    let (account, holder) = (account(dice), LockId(id(dice.below(2))));
    match dice.below(4) {
        0 | 1 => {
            let renew = dice.once_in(3);
            EncodedCommand::mail(LockMaildrop { account, holder, renew })
        }
        2 => EncodedCommand::mail(UnlockMaildrop { account, holder }),
        // Uses the values of the first mailbox of an account that was created at the start of the log.
        _ => EncodedCommand::mail(Pop3Quit {
            account,
            mailbox: MailboxId(1),
            uid_validity: UidValidity::new(1_800_000_001).expect("not zero"),
            uids: uids(dice),
            holder,
        }),
    }
}

fn of_uploads(dice: &mut SplitMix64) -> EncodedCommand {
    let upload = UploadId(id(dice.below(4)));
    if dice.once_in(6) {
        return EncodedCommand::mail(AbortUpload { upload });
    }
    let piece = UploadPiece {
        upload,
        number: u32::from(dice.once_in(5)),
        plain_len: 5,
        value: facts(b"piece").root,
    };
    EncodedCommand::mail(piece).with_blob()
}

fn of_queue(log: &Recorder, dice: &mut SplitMix64) -> EncodedCommand {
    let key = DeliveryKey(id(key(dice)));
    let delivery = DeliveryId(id(dice.below(4)));
    let (name, account) = (QueueEntryId { key, delivery }, account(dice));
    let group = GroupId(2);
    match dice.below(7) {
        0..3 => {
            let to = EnqueueFor {
                account,
                group,
                prefix: b"P: x\r\n".to_vec(),
                key,
                recipient: "x@y.example".to_owned(),
                enforces_quota: dice.once_in(2),
                requested_dsn: None,
                is_junk: false,
            };
            let command = Enqueue {
                source: source(log, dice),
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
            let attempts = u32::try_from(dice.below(3)).expect("small");
            let retries = vec![Retry { name, attempts, group }];
            EncodedCommand::mail(RetryQueued { retries })
        }
        4 => EncodedCommand::mail(CompleteQueued { done: vec![name] }),
        _ => {
            let closed = ClosedDelivery {
                account,
                key,
                delivery: DeliveryId(id(log.index.saturating_sub(dice.below(20)))),
                scope: dice.one_of(&[CloseScope::TargetOnly, CloseScope::Target, CloseScope::Source]),
                acknowledged_ms: log.index.saturating_sub(dice.below(20)),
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
