//! Which names LSUB lists.

use imap_server::lsub::matching_names;
use imap_wire::{ListPattern, MailboxPath};

async fn shown(subscriptions: &[&str], pattern: &str) -> Vec<String> {
    let paths = subscriptions.iter().map(|name| MailboxPath::new(name).unwrap());
    let found = matching_names(paths.collect(), &ListPattern::new(pattern).unwrap()).await;
    found.keys().map(|name| name.as_str().to_owned()).collect()
}

#[tokio::test]
async fn percent_lists_the_parent_of_a_subscribed_name() {
    let names = ["foo/bar", "foo/baz/deep", "other"];
    assert_eq!(shown(&names, "%").await, ["foo", "other"]);
    assert_eq!(shown(&names, "foo/%").await, ["foo/bar", "foo/baz"]);
    assert_eq!(shown(&names, "%/%").await, ["foo/bar", "foo/baz"]);
}

#[tokio::test]
async fn without_percent_only_subscribed_names_are_shown() {
    let names = ["foo/bar", "other"];
    assert_eq!(shown(&names, "*").await, ["foo/bar", "other"]);
    assert_eq!(shown(&names, "foo").await, [""; 0]);
    assert_eq!(shown(&names, "foo*").await, ["foo/bar"]);
}
