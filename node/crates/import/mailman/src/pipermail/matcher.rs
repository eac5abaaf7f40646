//! Decides which post a page shows. A page without a match is better than one with a wrong match, so one fact never suffices.

use std::cmp::Reverse;
use std::collections::HashMap;

use super::{Page, PostHeader, bare_id};
use crate::limits::CANDIDATES_MAX;

/// The server's time zone is unknown, but its offset is a multiple of this, and lies between the next two.
const ZONE_STEP_SECONDS: i64 = 15 * 60;
const ZONE_EAST_SECONDS: i64 = 14 * 3600;
const ZONE_WEST_SECONDS: i64 = 12 * 3600;

/// Finds the post that a page of the archive shows.
pub struct Matcher<'a> {
    posts: &'a [PostHeader],
    by_id: HashMap<&'a str, Vec<usize>>,
    /// Sorted: the date modulo [`ZONE_STEP_SECONDS`], the date, and the post.
    by_time: Vec<(i64, i64, usize)>,
    /// The posts without a date, by subject.
    undated: HashMap<String, Vec<usize>>,
    is_taken: Vec<bool>,
    /// The post of the last page that had one.
    previous: Option<usize>,
}

impl<'a> Matcher<'a> {
    /// Indexes the posts of an archive.
    pub fn new(posts: &'a [PostHeader]) -> Self {
        let (mut by_id, mut undated) = (HashMap::<_, Vec<_>>::new(), HashMap::<_, Vec<_>>::new());
        let mut by_time = Vec::new();
        for (index, post) in posts.iter().enumerate() {
            if !post.message_id.is_empty() {
                by_id.entry(post.message_id.as_str()).or_default().push(index);
            }
            match post.date {
                Some(date) => by_time.push((date.rem_euclid(ZONE_STEP_SECONDS), date, index)),
                None => undated.entry(subject_key(&post.subject)).or_default().push(index),
            }
        }
        by_time.sort_unstable();
        Self {
            posts,
            by_id,
            by_time,
            undated,
            is_taken: vec![false; posts.len()],
            previous: None,
        }
    }

    /// Finds the post of `page`. Pages come by rising number: among posts that fit equally well, the next in the mbox wins.
    pub fn find(&mut self, page: &Page) -> Option<usize> {
        let subject = subject_key(&page.subject);
        let others = [self.by_id.get(bare_id(&page.link)), self.undated.get(&subject)];
        let others = others
            .into_iter()
            .flatten()
            .filter(|posts| posts.len() <= CANDIDATES_MAX)
            .flatten();
        let timed = page
            .local_times
            .iter()
            .flat_map(|&time| self.around(time))
            .map(|entry| entry.2);
        let rank = |index: usize| {
            let fit = fit(page, &subject, &self.posts[index])?;
            Some((fit, !self.is_taken[index], Some(index) > self.previous, Reverse(index)))
        };
        let (.., Reverse(index)) = timed.chain(others.copied()).filter_map(rank).max()?;
        self.is_taken[index] = true;
        self.previous = Some(index);
        Some(index)
    }

    /// The posts whose date is `local_time` in some time zone, unless they are too many.
    fn around(&self, local_time: i64) -> &[(i64, i64, usize)] {
        let step = local_time.rem_euclid(ZONE_STEP_SECONDS);
        let position = |date| self.by_time.partition_point(|entry| (entry.0, entry.1) < (step, date));
        let posts =
            &self.by_time[position(local_time - ZONE_EAST_SECONDS)..position(local_time + ZONE_WEST_SECONDS + 1)];
        if posts.len() <= CANDIDATES_MAX { posts } else { &[] }
    }
}

/// How well `post` fits `page`, if well enough. Greater is better.
fn fit(page: &Page, subject: &str, post: &PostHeader) -> Option<(bool, bool, bool, u8)> {
    let is_zone =
        |offset: i64| offset % ZONE_STEP_SECONDS == 0 && (-ZONE_WEST_SECONDS..=ZONE_EAST_SECONDS).contains(&offset);
    let has_time = post
        .date
        .is_some_and(|date| page.local_times.iter().any(|time| is_zone(time.saturating_sub(date))));
    let has_author = local_part(&page.address).eq_ignore_ascii_case(local_part(author(&post.from)));
    // Pipermail hides addresses in a subject, and fills an empty one with words in the list's language.
    let has_subject = match post.subject.split_once('@') {
        Some((before, _)) => subject.starts_with(&subject_key(before)),
        None => post.subject.is_empty() || subject == subject_key(&post.subject),
    };
    let facts = u8::from(has_author) + u8::from(has_subject);
    let (id, has_brackets) = (bare_id(&page.link), page.link.contains('<'));
    let (is_own, is_parent) = (!id.is_empty() && id == post.message_id, id == post.in_reply_to);
    let is_linked = is_own || (is_parent && !id.is_empty());
    let is_enough = if has_time {
        facts + u8::from(is_linked) >= 2
    } else if is_own {
        has_brackets && facts > 0 && (facts == 2 || post.date.is_none() || page.local_times.is_empty())
    } else {
        facts == 2 && post.date.is_none() && (is_parent || id.is_empty())
    };
    is_enough.then_some((
        has_time,
        if has_brackets { is_own } else { is_parent },
        is_linked,
        facts,
    ))
}

/// The address in `Name <address>` or `address (Name)`.
fn author(from: &str) -> &str {
    from.rsplit_once('<').map_or(from, |(_, address)| address)
}

fn local_part(address: &str) -> &str {
    address
        .trim()
        .split(['@', ' ', '>'])
        .next()
        .unwrap_or_default()
        .trim_matches('"')
}

/// The letters and digits of a subject, without each `Re:` and `Re[2]:`.
fn subject_key(subject: &str) -> String {
    let lower = subject.to_lowercase();
    let is_reply = |piece: &&str| {
        piece
            .trim()
            .trim_end_matches(|c: char| c.is_ascii_digit() || "[] ".contains(c))
            == "re"
    };
    lower
        .split(':')
        .skip_while(is_reply)
        .flat_map(str::chars)
        .filter(|letter| letter.is_alphanumeric())
        .collect()
}
