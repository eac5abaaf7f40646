//! The comparison catches a copy that has gone wrong.

use mail_transfer::protocol::Added;
use mail_transfer::{FolderMap, Progress, Verifier};

use super::copy::import;
use super::*;

/// Confirms every message, and stores all but those with one subject. So the copy notices nothing.
struct Dropping<'e>(&'e LocalEndpoint, &'e str);

impl Endpoint for Dropping<'_> {
    fn execute(&self, mut request: Request) -> BoxFuture<'_, Result<Reply, Error>> {
        Box::pin(async move {
            let Request::Add { messages, .. } = &mut request else {
                return self.0.execute(request).await;
            };
            let hashes = Vec::from_iter(messages.iter().map(|message| *blake3::hash(&message.bytes).as_bytes()));
            messages.retain(|message| message.bytes != text(self.1));
            let Reply::Added(added) = self.0.execute(request).await? else {
                panic!("another reply");
            };
            let hash = blake3::hash(hashes.as_flattened()).into();
            Ok(Reply::Added(Added { hash, ..added }))
        })
    }
}

#[tokio::test]
async fn import_names_each_message_that_the_copy_has_lost() {
    let (node, mut source) = (node_at_import_level(1).await, FakeServer::sample());
    let target = endpoint(&node, 1).await;
    let report = import(&mut source, &Dropping(&target, "b")).await.unwrap();
    assert_eq!(report.sum(|folder| folder.added), 5, "the copy believes in its success");
    let expected = [
        "INBOX: the message with UID 3, received 1970-01-01T00:00:03Z, is not in the account",
        "Work: the message with UID 1, received 1970-01-01T00:00:01Z, is not in the account",
    ];
    assert_eq!((report.missing_count, report.compared), (2, Some(5)));
    assert_eq!(report.missing, expected);

    let report = import(&mut source, &target).await.unwrap();
    assert_eq!((report.missing_count, report.sum(|folder| folder.added)), (0, 2));
}

#[tokio::test]
async fn comparison_counts_copies_and_follows_changes_on_both_sides() {
    let (node, mut source) = (node_at_import_level(1).await, FakeServer::sample());
    let (target, mut verifier) = (endpoint(&node, 1).await, Verifier::default());
    import(&mut source, &target).await.unwrap();
    let mut compare = async |source: &mut FakeServer, counts_deleted| {
        verifier.read_until_stable(source, &Progress::default()).await.unwrap();
        let (map, comparison) = (FolderMap::default(), &mut verifier);
        let comparison = comparison.compare(&target, &map, counts_deleted).await.unwrap();
        (comparison.found(), comparison.deleted, comparison.missing_count())
    };
    assert_eq!(compare(&mut source, true).await, (5, 0, 0));
    target.account.rename(name("Work/x"), name("y")).await.unwrap();
    assert_eq!(compare(&mut source, true).await, (5, 0, 0));
    source.add("Empty", "a");
    assert_eq!(compare(&mut source, true).await, (5, 0, 1), "a third copy");
    source.folder("Empty").messages.clear();
    target.account.delete(name("y")).await.unwrap();
    assert_eq!(compare(&mut source, true).await, (5, 1, 0));
    assert_eq!(compare(&mut source, false).await, (4, 0, 1));
}
