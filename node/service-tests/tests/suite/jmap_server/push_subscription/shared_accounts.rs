//! Push subscriptions cover the accounts that are shared with their user.

use super::*;
use crate::jmap_server::sharing::{grant, new_folder, post_to};

#[tokio::test]
async fn subscription_follows_a_shared_folder_until_its_grant_ends_and_ignores_hidden_ones() {
    let site = Site::start().await;
    let (reader, owner) = (&site.client, Client::new(&site.node.services, 2).await);
    let folder = new_folder(&owner, "Shared").await;
    grant(&owner, "Mailbox", &folder, reader, json!({"mayReadItems": true})).await;
    site.subscribe(reader, at("mail.test")).await;
    let accounts_of = |request: Request| Vec::from_iter(request.json["changed"].as_object().unwrap().keys().cloned());

    post_to(&owner, &owner.mailbox("inbox").await, "hidden").await;
    site.new_mail().await;
    assert_eq!(accounts_of(site.request("mail.test", 1).await), [reader.account_id()]);

    post_to(&owner, &folder, "visible").await;
    let request = site.request("mail.test", 2).await;
    assert_eq!(request.headers["urgency"], "high");
    assert_eq!(accounts_of(request), [owner.account_id()]);

    grant(&owner, "Mailbox", &folder, reader, Value::Null).await;
    // The end of the grant and that of the share may each cause a message.
    let mut index = 3;
    while site.request("mail.test", index).await.json["changed"][owner.account_id()] != json!({}) {
        index += 1;
    }
    post_to(&owner, &folder, "no longer visible").await;
    site.new_mail().await;
    assert_eq!(
        accounts_of(site.request("mail.test", index + 1).await),
        [reader.account_id()]
    );
}
