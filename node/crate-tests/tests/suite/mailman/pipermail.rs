//! Old URLs of archives that the tests write.

use std::collections::BTreeMap;
use std::path::Path;

use mailman::pipermail::matcher::Matcher;
use mailman::pipermail::{Page, PostHeader, read_links};
use mailman::testing::write_var_dir;

fn posts(var: &Path) -> Vec<PostHeader> {
    let mbox = std::fs::read_to_string(var.join("archives/private/lab.mbox/lab.mbox")).unwrap();
    mbox.split("\n\nFrom ")
        .map(|message| PostHeader::parse(message.split_once('\n').unwrap().1.as_bytes()))
        .collect()
}

#[test]
fn each_old_url_leads_to_its_post_in_each_kind_of_volume() {
    let var = tempfile::tempdir().unwrap();
    let urls = write_var_dir(var.path(), "lab", "example.org", 60).unwrap();
    let (posts, dir) = (posts(var.path()), var.path().join("archives/private/lab"));
    let links = read_links(&dir, &posts).unwrap();
    let pages = links.pages.iter().map(|page| (&page.path, &page.post));
    let found = pages
        .chain(&links.attachments)
        .map(|(path, &post)| (format!("/pipermail/lab/{path}"), posts[post].subject.clone()));
    assert_eq!(found.collect::<BTreeMap<_, _>>(), urls.into_iter().collect());
    assert!(links.unmatched.is_empty() && !links.attachments.is_empty());
    let mut volume = "2005-March";
    for next in ["2005", "2005q1", "Week-of-Mon-20050228", "20050304"] {
        std::fs::rename(dir.join(volume), dir.join(next)).unwrap();
        assert!(
            read_links(&dir, &posts)
                .unwrap()
                .pages
                .iter()
                .map(|page| page.post)
                .eq(0..60)
        );
        volume = next;
    }
}

#[test]
fn the_page_of_a_removed_post_does_not_lead_to_its_parent() {
    let var = tempfile::tempdir().unwrap();
    write_var_dir(var.path(), "lab", "example.org", 10).unwrap();
    let mut posts = posts(var.path());
    let removed = posts.remove(1);
    (posts[0].from, posts[0].subject) = (removed.from, removed.subject);
    let links = read_links(&var.path().join("archives/private/lab"), &posts).unwrap();
    assert!(links.unmatched.contains(&"2005-March/000001.html".to_owned()));
}

#[test]
fn equal_posts_and_posts_without_a_date_are_found() {
    let html =
        "<H1>Report</H1><A HREF=\"mailto:x?In-Reply-To=\">cron en example.net</A><I>Mar 1 Feb 04:00:00 CET 2005</I>";
    let page = Page::parse("2005-February/000001.html", html.as_bytes());
    let post = |date: &str| {
        PostHeader::parse(format!("From: cron@example.net (Cron)\nSubject: Re: Report\n{date}\n").as_bytes())
    };
    let posts = [
        "",
        "Date: 31 Jan 2005 01:00:00 +0000\n",
        "Date: 1 Feb 2005 03:00:00 +0000\n",
        "Date: 1 Feb 2005 03:00:00 +0000\n",
    ]
    .map(post);
    let mut matcher = Matcher::new(&posts);
    assert_eq!([matcher.find(&page), matcher.find(&page)], [Some(2), Some(3)]);
    assert_eq!(Matcher::new(&posts[..2]).find(&page), Some(0));
}
