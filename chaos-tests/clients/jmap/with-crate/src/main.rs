//! For `jmap_clients.py`: with-crate HOST ADDRESS PASSWORD

use futures_util::StreamExt;
use jmap_client::client::Client;
use jmap_client::core::query::Filter;
use jmap_client::event_source::PushNotification;
use jmap_client::mailbox::Role;
use jmap_client::{DataType, email, mailbox};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let arguments = Vec::from_iter(std::env::args().skip(1));
    let [host, address, password] = &arguments[..] else {
        return Err("expected HOST ADDRESS PASSWORD".into());
    };
    let builder = Client::new().credentials((address.as_str(), password.as_str()));
    let client = builder.connect(&format!("https://{host}")).await?;
    let mut events = client
        .event_source(Some([DataType::Email]), false, Some(30), None)
        .await?;

    let message = format!("From: {address}\r\nTo: {address}\r\nSubject: News\r\n\r\nA telescope has arrived.\r\n");
    let sent = with_role(&client, Role::Sent).await?;
    let draft = client
        .email_import(message.into(), [sent], Some(["$seen"]), None)
        .await?;
    let mut request = client.build();
    request.get_identity();
    let identities = request.send_get_identity().await?.take_list();
    let identity = identities[0].id().ok_or("the identity has no id")?;
    client
        .email_submission_create(draft.id().ok_or("the email has no id")?, identity)
        .await?;

    let Some(PushNotification::StateChange(changes)) = events.next().await.transpose()? else {
        return Err("there is no push".into());
    };
    assert!(changes.has_type(DataType::Email));

    let inbox = email::query::Filter::in_mailbox(with_role(&client, Role::Inbox).await?);
    let filter = Filter::and([inbox, email::query::Filter::text("telescope")]);
    let order = [email::query::Comparator::from()];
    let ids = client.email_query(Some(filter), Some(order)).await?.take_ids();
    assert_eq!(ids.len(), 1);
    let email = client
        .email_get(&ids[0], None::<Vec<_>>)
        .await?
        .ok_or("the email is gone")?;
    assert_eq!(
        (email.subject(), email.preview()),
        (Some("News"), Some("A telescope has arrived."))
    );
    let source = client.download(email.blob_id().ok_or("the email has no blob")?).await?;
    assert!(source.ends_with(b"A telescope has arrived.\r\n"));
    Ok(())
}

async fn with_role(client: &Client, role: Role) -> Result<String> {
    let filter = Some(mailbox::query::Filter::role(role));
    let mut found = client.mailbox_query(filter, None::<Vec<_>>).await?;
    Ok(found.take_ids().pop().ok_or("no mailbox has the role")?)
}
