//! The same log gives the same state, however it is split into transactions. No log payload can stop a replica.

use bytes::Bytes;
use mailstore::command::{Answer, AnyCommand, CreateMailbox, EnsureAccount, EraseAccount, StoreFlags, StoreMode};
use mailstore::testing::{ANN, MailReplica, ONE, Replica, flags, name};
use mailstore::{Rejection, codec};
use proptest::prelude::*;

use super::histories::{run, steps};

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn state_is_independent_of_apply_batch_size(steps in steps(), batch in 1_usize..9) {
        let first = run(&steps);
        let mut second = Replica::new(ONE);
        second.level = first.level;
        for entries in first.log.chunks(batch) {
            second.apply_entries(entries.iter().cloned());
        }
        prop_assert_eq!(first.rows(), second.rows());
    }

    #[test]
    fn malformed_commands_get_a_reply_and_change_nothing(
        mut payload in proptest::collection::vec(any::<u8>(), 0..80),
        versioned: bool,
    ) {
        if let (true, Some(first)) = (versioned, payload.first_mut()) {
            *first = codec::VERSION;
        }
        let mut replica = Replica::new(ONE);
        replica.apply(EnsureAccount { account: ANN, quota_bytes: None }, None).unwrap();
        let before = replica.rows();
        let known = codec::decode::<AnyCommand>("command", &payload).is_ok();
        let reply = replica.apply_payload(Bytes::from(payload), Some(Bytes::from_static(b"blob"))).reply;
        let answer: Result<Answer<()>, _> = codec::decode("reply", &reply);
        if !known {
            prop_assert_eq!(answer, Ok(Answer::Rejected(Rejection::Malformed)));
            // The only change is the record that frees the blob, which is outside the state.
            prop_assert_eq!(replica.rows(), before);
        }
        replica.check(&[ANN]);
    }
}

#[test]
fn command_encoding_is_stable() {
    let hex = |command: AnyCommand| hex::encode(codec::encode(&command));
    let account = ANN;
    assert_eq!(
        hex(EnsureAccount {
            account,
            quota_bytes: Some(1)
        }
        .into()),
        "01820081820b01"
    );
    assert_eq!(
        hex(CreateMailbox {
            account,
            name: name("a/b")
        }
        .into()),
        "01820a81820b63612f62"
    );
    assert_eq!(hex(EraseAccount { account, rows: 5 }.into()), "0182181881820b05");
    let store = StoreFlags {
        account,
        mailbox: mail_model::MailboxId(1),
        uids: [mailstore::testing::uid(1), mailstore::testing::uid(2)]
            .into_iter()
            .collect(),
        mode: StoreMode::Add,
        flags: flags(mail_model::SystemFlags::SEEN, &["k"]),
    };
    assert_eq!(hex(store.into()), "01820781850b018182010200820181616b");
}
