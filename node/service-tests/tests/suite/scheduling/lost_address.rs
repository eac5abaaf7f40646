//! Meetings whose organizer no longer has the address from which they were sent.

use cluster_directory::testing::{address, address_targets};
use cluster_directory::{AddAddress, AddAlias, PolicyChange, RemoveAddress, RenameAccount, SetPolicy};
use mailstore::Account;
use mailstore::command::ItemCondition;
use scheduling::EventDeletion;

use super::{ANN, BOB, CID, MORNING, World, mails, meeting, place, stored, text_of};

const NEW: &str = "ann@demo.test";

/// Ann has invited Bob, and then has got another address in place of hers.
async fn after_rename() -> (World, Account, Account) {
    let world = World::new().await;
    let (ann, bob) = (world.account(ANN).await, world.account(BOB).await);
    world.put(&ann, &meeting("m", ANN, &[BOB], MORNING)).await.unwrap();
    world.settle().await;
    let (directory, account) = (&world.node.services.directory, ann.id());
    let rename = RenameAccount {
        account,
        address: address(NEW),
    };
    directory.change(rename).await.unwrap();
    let removal = RemoveAddress {
        account,
        address: address(ANN),
    };
    directory.change(removal).await.unwrap();
    (world, ann, bob)
}

async fn delete(world: &World, account: &Account) {
    let deletion = EventDeletion::new(place("m"), ItemCondition::default());
    world.scheduling.delete(account, deletion).await.unwrap();
    world.settle().await;
}

#[tokio::test]
async fn change_of_a_meeting_is_refused_until_its_address_is_back() {
    let (world, ann, bob) = after_rename().await;
    // This client drops our parameters, and writes the new address.
    let coloured = meeting("m", NEW, &[BOB], &format!("{MORNING} COLOR:red"));
    world.put(&ann, &coloured).await.unwrap();
    assert!(!world.has_work(&ann).await);
    let renamed = text_of(&ann, "m").await.replace("Plans", "Aims");
    for text in [&renamed, &coloured.replace("Plans", "Aims")] {
        let refused = world.put(&ann, text).await.unwrap_err().to_string();
        assert!(refused.contains(ANN) && refused.contains("alias"), "{refused}");
    }
    let alias = AddAlias {
        address: address(ANN),
        targets: address_targets(&[NEW]),
    };
    world.node.services.directory.change(alias).await.unwrap();
    world.put(&ann, &renamed).await.unwrap();
    world.settle().await;
    assert!(text_of(&bob, "m").await.contains("SUMMARY:Aims"));
}

#[tokio::test]
async fn deletion_sends_nothing_from_a_lost_address_and_names_the_attendees() {
    let (world, ann, bob) = after_rename().await;
    let directory = &world.node.services.directory;
    // Delivery would accept the mail, and the address is now that of an attendee.
    let changes = vec![PolicyChange::RefusesForeignFrom(false)];
    directory.change(SetPolicy { changes }).await.unwrap();
    let addition = AddAddress {
        account: bob.id(),
        address: address(ANN),
    };
    directory.change(addition).await.unwrap();
    delete(&world, &ann).await;
    assert!(stored(&ann, "m").await.is_none());
    assert_eq!(mails(&bob).await.len(), 1);
    let notice = mails(&ann).await.remove(0);
    let line = format!("{BOB}: you no longer have the address {ANN}");
    assert!(notice.contains(&line), "{notice}");
}

#[tokio::test]
async fn copy_of_the_meeting_of_another_account_is_changed_and_deleted_freely() {
    let world = World::new().await;
    let (ann, cid) = (world.account(ANN).await, world.account(CID).await);
    world.put(&ann, &meeting("m", ANN, &[BOB], MORNING)).await.unwrap();
    let text = text_of(&ann, "m").await;
    for text in [&text, &text.replace("Plans", "Aims")] {
        assert!(world.put(&cid, text).await.unwrap().is_verbatim);
    }
    delete(&world, &cid).await;
    assert!(mails(&cid).await.is_empty());
}
