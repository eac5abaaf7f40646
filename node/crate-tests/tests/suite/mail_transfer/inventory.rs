//! Tests of the module `mail_transfer::inventory`.

use mail_model::{FlagSet, MailboxId, Uid};
use mail_transfer::digest::Digest;
use mail_transfer::inventory::{Inventory, Match, Place, Stored};

#[test]
fn each_copy_is_claimed_once_and_deleted_ones_last() {
    let digest = |identity, hash| Digest {
        identity: [identity; 16],
        hash: [hash; 16],
    };
    let (inbox, sent) = (MailboxId(1), MailboxId(2));
    let copies = [
        (digest(1, 1), Place::Deleted),
        (digest(1, 1), Place::Folder(sent)),
        (digest(1, 2), Place::Folder(inbox)),
        (digest(1, 1), Place::Folder(inbox)),
        (digest(2, 1), Place::Folder(inbox)),
    ];
    let stored = copies.into_iter().zip(1..).map(|((digest, place), uid)| Stored {
        digest,
        place,
        uid: Uid::new(uid).unwrap(),
        flags: FlagSet::default(),
    });
    let mut inventory = Inventory::new(stored.collect());
    let (exact, in_folder) = (Match::Exact(inbox), Match::InFolder(inbox));
    let rules = [
        exact,
        exact,
        in_folder,
        in_folder,
        Match::Anywhere,
        Match::Anywhere,
        Match::Anywhere,
    ];
    let claimed = rules.map(|rule| inventory.claim(digest(1, 1), rule).map(|copy| copy.uid.get()));
    assert_eq!(claimed, [Some(4), None, Some(3), None, Some(2), Some(1), None]);
    assert!(inventory.has(digest(2, 9), in_folder) && !inventory.has(digest(3, 1), Match::Anywhere));
}
