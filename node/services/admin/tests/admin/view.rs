//! Hiding the domains that a caller may not see.

use std::collections::BTreeSet;

use admin::internals::view::{HIDDEN, View};
use cluster_directory::{Page, Unavailable};
use mail_model::Domain;

fn view() -> View {
    let domains = |name| BTreeSet::from([Domain::new(name).unwrap()]);
    View::Domains {
        own: domains("a.org"),
        others: domains("b.org"),
    }
}

#[test]
fn only_addresses_and_names_of_hidden_domains_are_redacted() {
    let text = "ann@a.org, <o'neil@B.org>: the catch-all of b.org. Not x@bb.org, b.org.uk or b.org@c.org; 'x@b.org'";
    let expected = "ann@a.org, <H>: the catch-all of H. Not x@bb.org, b.org.uk or b.org@c.org; H'";
    assert_eq!(view().redact(text), expected.replace('H', HIDDEN));
    assert_eq!(View::Cluster.redact(text), text);
}

#[tokio::test]
async fn a_filtered_page_reads_past_pages_without_a_row() {
    let read = |after: Option<u32>| async move {
        let number = after.unwrap_or(0) + 1;
        Ok::<_, Unavailable>(Page {
            rows: vec![number],
            has_more: number < 9,
        })
    };
    let view = view();
    let page = view.filtered_page(None, read, |row| *row, |_, row| *row == 7).await;
    assert_eq!(page.map(|page| (page.rows, page.has_more)), Ok((vec![7], false)));
}
