//! What differs between cards and events.

use std::collections::BTreeSet;

use anyhow::ensure;

/// One kind of item. The item with the number N has the UID `NOUN-N`, and the address `personN@example.org` as a value.
pub(super) struct Format {
    pub(super) noun: &'static str,
    pub(super) extension: &'static str,
    pub(super) media_type: &'static str,
    /// The name in the lines `BEGIN` and `END`.
    pub(super) component: &'static str,
    /// The text of the item with a number.
    pub(super) text: fn(usize) -> String,
    /// A file with the first items, for the import.
    pub(super) file: fn(usize) -> String,
    /// The tool's command that imports it.
    pub(super) subcommand: &'static str,
    /// The path of the homes at a node.
    pub(super) homes: &'static str,
    /// The name of the default collection.
    pub(super) collection: &'static str,
    /// What Radicale calls this kind of collection.
    pub(super) radicale_tag: &'static str,
    /// The last part of the XML namespace of the protocol.
    pub(super) protocol: &'static str,
    /// The element of the report that fetches items by their hrefs.
    pub(super) multiget: &'static str,
    /// The element with the text of an item.
    pub(super) data: &'static str,
}

impl Format {
    /// The last segment of an item's URL.
    pub(super) fn name(&self, number: usize) -> String {
        format!("{}-{number}.{}", self.noun, self.extension)
    }

    /// Checks that the responses have each of the `expected` items once, with its address, and no other. Radicale reorders the lines
    /// of an item, so its bytes cannot be compared.
    pub(super) fn ensure_complete(
        &self,
        responses: &[String],
        expected: impl Iterator<Item = usize>,
    ) -> anyhow::Result<()> {
        let (noun, mut found) = (self.noun, BTreeSet::new());
        let [begin, end] = ["BEGIN", "END"].map(|line| format!("{line}:{}", self.component));
        let uid_prefix = format!("UID:{noun}-");
        for text in responses.iter().flat_map(|body| body.split(begin.as_str()).skip(1)) {
            let after_prefix = text.split_once(uid_prefix.as_str()).map_or("", |(_, rest)| rest);
            let digits = after_prefix.split(|it: char| !it.is_ascii_digit()).next();
            let number = digits.and_then(|digits| digits.parse::<usize>().ok());
            let is_intact = |number: &usize| text.contains(&format!(":person{number}@")) && text.contains(&end);
            let is_new = number.filter(is_intact).is_some_and(|number| found.insert(number));
            ensure!(is_new, "one {noun} is damaged, or came twice: {text}");
        }
        let expected = BTreeSet::from_iter(expected);
        ensure!(
            found == expected,
            "got {} {noun}s, which are not the {} expected ones",
            found.len(),
            expected.len()
        );
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::{cards, events};

    #[test]
    fn missing_repeated_and_cut_items_are_noticed() {
        for format in [&cards::FORMAT, &events::FORMAT] {
            let (text, check) = (format.text, |responses: &[String]| {
                format.ensure_complete(responses, 0..2).is_ok()
            });
            assert!(check(&[text(1) + &text(0)]) && check(&[(format.file)(2)]));
            assert!(!check(&[text(0)]));
            assert!(!check(&[text(0), text(1), text(1)]));
            assert!(!check(&[text(0), text(1).replace("END:", "")]));
        }
    }
}
