//! Patterns of LIST and LSUB (RFC 3501 6.3.8).
//!
//! The matcher tracks all reachable pattern positions in a bit set. Matching therefore takes (length of the name) times (length
//! of the pattern / 64) steps, regardless of the wildcards.
//!
//! Invariant: adjacent wildcards are merged, so skipping a wildcard never reaches another wildcard.

use mail_model::SEPARATOR;
use unicode_normalization::UnicodeNormalization as _;

use crate::limits::PATTERN_BYTES_MAX;

const WORD_BITS: usize = u64::BITS as usize;
const INBOX: &str = "INBOX";

/// A pattern over decoded names: `*` matches anything, `%` matches anything without a separator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListPattern {
    text: Vec<char>,
    /// For each character of the pattern, the positions at which it occurs. Sorted by character.
    positions: Vec<(char, BitSet)>,
    stars: BitSet,
    percents: BitSet,
}

/// A bit set with one bit for each position of a pattern, and one for the pattern's end.
#[derive(Clone, Debug, PartialEq, Eq)]
struct BitSet(Box<[u64]>);

impl BitSet {
    fn with_len(len: usize) -> Self {
        Self(vec![0; len.div_ceil(WORD_BITS)].into())
    }

    fn set(&mut self, index: usize) {
        self.0[index / WORD_BITS] |= 1 << (index % WORD_BITS);
    }

    fn has(&self, index: usize) -> bool {
        self.0[index / WORD_BITS] & (1 << (index % WORD_BITS)) != 0
    }

    fn is_empty(&self) -> bool {
        self.0.iter().all(|word| *word == 0)
    }
}

impl ListPattern {
    /// Compiles the decoded `text`. Returns `None` if it is longer than [`PATTERN_BYTES_MAX`].
    #[must_use]
    pub fn new(text: &str) -> Option<Self> {
        if text.len() > PATTERN_BYTES_MAX {
            return None;
        }
        let mut chars: Vec<char> = Vec::with_capacity(text.len());
        for c in text.nfc() {
            match (chars.last_mut(), c) {
                (Some('*'), '*' | '%') | (Some('%'), '%') => {}
                (Some(last @ '%'), '*') => *last = '*',
                _ => chars.push(c),
            }
        }
        let len = chars.len() + 1;
        let (mut stars, mut percents) = (BitSet::with_len(len), BitSet::with_len(len));
        let mut positions: Vec<(char, BitSet)> = Vec::new();
        for (position, c) in chars.iter().enumerate() {
            match c {
                '*' => stars.set(position),
                '%' => percents.set(position),
                _ => {
                    let index = positions
                        .binary_search_by_key(c, |(existing, _)| *existing)
                        .unwrap_or_else(|index| {
                            positions.insert(index, (*c, BitSet::with_len(len)));
                            index
                        });
                    positions[index].1.set(position);
                }
            }
        }
        Some(Self {
            text: chars,
            positions,
            stars,
            percents,
        })
    }

    /// Whether there is a `%`: LSUB then shows levels above subscribed names too (RFC 3501 6.3.9).
    #[must_use]
    pub fn has_percent(&self) -> bool {
        !self.percents.is_empty()
    }

    /// Whether the pattern begins with `text` literally, not through a wildcard.
    #[must_use]
    pub fn begins_with(&self, text: &str) -> bool {
        let mut pattern_chars = self.text.iter();
        text.chars().all(|letter| pattern_chars.next() == Some(&letter))
    }

    /// Whether the pattern begins with `level` literally, and no further letter of that level follows.
    pub(crate) fn begins_with_level(&self, level: &str) -> bool {
        let next = self.text.get(level.chars().count());
        self.begins_with(level) && next.is_none_or(|c| matches!(*c, SEPARATOR | '%' | '*'))
    }

    /// Whether a name below `level` can match. If not, those names need not be read.
    #[must_use]
    pub fn may_match_below(&self, level: &str) -> bool {
        let active = self.positions_after(level.chars().chain([SEPARATOR]), false);
        (0..self.text.len()).any(|position| active.has(position))
    }

    /// Whether all of `name` matches. INBOX as the first component matches case-insensitively.
    #[must_use]
    pub fn matches(&self, name: &str) -> bool {
        let is_inbox = name
            .strip_prefix(INBOX)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with(SEPARATOR));
        self.positions_after(name.chars(), is_inbox).has(self.text.len())
    }

    /// The positions of the pattern that are reachable after `text`.
    fn positions_after(&self, text: impl Iterator<Item = char>, is_inbox: bool) -> BitSet {
        let mut active = BitSet::with_len(self.text.len() + 1);
        active.set(0);
        self.skip_wildcards(&mut active);
        for (index, c) in text.enumerate() {
            let ignore_case = is_inbox && index < INBOX.len();
            active = self.step(&active, c, ignore_case);
            if active.is_empty() {
                break;
            }
        }
        active
    }

    fn step(&self, active: &BitSet, c: char, ignore_case: bool) -> BitSet {
        let positions = |c: char| {
            let found = self.positions.binary_search_by_key(&c, |(existing, _)| *existing);
            found.ok().map(|index| &self.positions[index].1)
        };
        let exact_positions = positions(c);
        let other_case = ignore_case.then(|| positions(c.to_ascii_lowercase())).flatten();
        let mut next = BitSet::with_len(self.text.len() + 1);
        let mut carry = 0;
        for (word_index, word) in next.0.iter_mut().enumerate() {
            let word_of = |bits: Option<&BitSet>| bits.map_or(0, |bits| bits.0[word_index]);
            let wildcard_mask = self.stars.0[word_index] | if c == SEPARATOR { 0 } else { self.percents.0[word_index] };
            let moved = active.0[word_index] & (word_of(exact_positions) | word_of(other_case));
            *word = (active.0[word_index] & wildcard_mask) | (moved << 1) | carry;
            carry = moved >> (WORD_BITS - 1);
        }
        self.skip_wildcards(&mut next);
        next
    }

    /// Advances active positions past wildcards, since a wildcard may also match the empty string.
    fn skip_wildcards(&self, active: &mut BitSet) {
        let mut carry = 0;
        for (word_index, word) in active.0.iter_mut().enumerate() {
            let skipped = *word & (self.stars.0[word_index] | self.percents.0[word_index]);
            *word |= (skipped << 1) | carry;
            carry = skipped >> (WORD_BITS - 1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn matches(pattern: &str, name: &str) -> bool {
        ListPattern::new(pattern).unwrap().matches(name)
    }

    #[test]
    fn a_star_crosses_separators_and_a_percent_does_not() {
        assert!(matches("*", "a/b/c") && matches("a*c", "a/b/c") && matches("a/*", "a/"));
        assert!(matches("%", "a") && !matches("%", "a/b") && matches("a/%/c", "a/b/c") && !matches("a/%", "a/b/c"));
        assert!(matches("%%*%", "a/b") && matches("%/%", "a/b") && !matches("", "a") && matches("", ""));
        assert!(!matches("a", "A") && !matches("a", "ab") && !matches("ab", "a"));
    }

    #[test]
    fn inbox_matches_case_insensitively_only_as_first_component() {
        assert!(matches("inbox", "INBOX") && matches("iNb%", "INBOX") && matches("inbox/%", "INBOX/a"));
        assert!(!matches("a/inbox", "a/INBOX") && !matches("inboxes", "INBOXES") && !matches("inbox/A", "INBOX/a"));
    }

    #[test]
    fn only_some_patterns_reach_below_a_level() {
        let reaches = |pattern| ListPattern::new(pattern).unwrap().may_match_below("#a");
        assert!(["*", "%/%", "#a/b", "*b"].into_iter().all(reaches));
        assert!(!["%", "#a", "#a/", "INBOX/*", "#b/*"].into_iter().any(reaches));
    }

    #[test]
    fn patterns_compare_in_nfc() {
        assert!(matches("Caf\u{65}\u{301}*", "Caf\u{e9}/x"));
    }

    #[test]
    fn many_wildcards_cost_no_more_than_few() {
        let pattern = ListPattern::new(&"%a*a".repeat(400)).unwrap();
        let (matching_name, short_name) = ("a".repeat(1_000), "a".repeat(799));
        let start = std::time::Instant::now();
        for _ in 0..100 {
            assert!(pattern.matches(&matching_name));
            assert!(!pattern.matches(&short_name));
        }
        assert!(start.elapsed() < std::time::Duration::from_secs(5));
    }

    /// A simple, slow reference implementation.
    fn reference(pattern: &[char], name: &[char]) -> bool {
        match pattern.split_first() {
            None => name.is_empty(),
            Some((wild @ ('*' | '%'), rest)) => {
                let steps = name
                    .iter()
                    .position(|c| *wild == '%' && *c == '/')
                    .unwrap_or(name.len());
                (0..=steps).any(|taken| reference(rest, &name[taken..]))
            }
            Some((c, rest)) => name
                .split_first()
                .is_some_and(|(first, left)| first == c && reference(rest, left)),
        }
    }

    proptest! {
        #[test]
        fn matching_agrees_with_the_reference_implementation(pattern in "[ab/*%]{0,8}", name in "[ab/]{0,10}") {
            let (p, n): (Vec<char>, Vec<char>) = (pattern.chars().collect(), name.chars().collect());
            prop_assert_eq!(matches(&pattern, &name), reference(&p, &n));
        }

        #[test]
        fn long_patterns_cross_words(prefix in "[ab]{60,70}", tail in "[ab]{0,70}") {
            let name = format!("{}{}", prefix, tail);
            let pattern = format!("{}*", prefix);
            prop_assert!(matches(&pattern, &name));
            let other = format!("{}c", name);
            prop_assert!(!matches(&name, &other));
        }
    }
}
