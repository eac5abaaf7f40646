//! Extracts the commands of a guide: the fenced blocks of a Markdown page, each with the hosts that it runs on.
//!
//! A block starts with "```sh on n1 n2" and may end that line with ", not in the test: REASON". Blocks in other languages are not
//! commands.
//!
//! Invariant: no `sh` block is skipped silently. It is a failure if a block does not say where it runs, or if an excluded block
//! has a command that the caller has not allowed.

/// Commands that run on one or more hosts, one host after the other.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Block {
    /// The line of the page on which the block starts, counted from 1.
    pub line: usize,
    /// Names of machines, or `outside`.
    pub hosts: Vec<String>,
    /// The reason why the block is not run, if it is excluded.
    pub skip_reason: Option<String>,
    /// The commands.
    pub text: String,
}

/// Parses the blocks of a page, in order.
///
/// # Errors
/// A description of the page's error, with its line number.
pub fn blocks(page: &str) -> Result<Vec<Block>, String> {
    let mut blocks = Vec::new();
    let mut lines = page.lines().enumerate();
    while let Some((index, line)) = lines.next() {
        let Some(info) = line.strip_prefix("```") else { continue };
        let body: Vec<&str> = lines
            .by_ref()
            .map(|(_, line)| line)
            .take_while(|line| *line != "```")
            .collect();
        let Some(info) = info.strip_prefix("sh") else { continue };
        let error_at_line = |problem: &str| format!("line {}: {problem}", index + 1);
        let info = info
            .strip_prefix(" on ")
            .ok_or_else(|| error_at_line("it does not say where it runs"))?;
        let (hosts, skip_reason) = match info.split_once(", not in the test: ") {
            Some((hosts, reason)) => (hosts, Some(reason.to_owned())),
            None => (info, None),
        };
        blocks.push(Block {
            line: index + 1,
            hosts: hosts.split_whitespace().map(str::to_owned).collect(),
            skip_reason,
            text: body.join("\n") + "\n",
        });
    }
    Ok(blocks)
}

impl Block {
    /// Returns the block's commands whose first word is not in `allowed`. Used for excluded blocks.
    #[must_use]
    pub fn disallowed_commands(&self, allowed: &[&str]) -> Vec<String> {
        let words = self.text.lines().filter_map(|line| line.split_whitespace().next());
        words
            .filter(|word| !allowed.contains(word))
            .map(str::to_owned)
            .collect()
    }
}
