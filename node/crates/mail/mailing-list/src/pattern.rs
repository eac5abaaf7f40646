//! Patterns for senders: an address, `@domain`, or a regular expression that begins with `^`, as in Mailman.

use std::collections::HashSet;

use mail_model::{Address, Domain, TypedAddress};
use regex_automata::meta::Regex;
use regex_automata::util::syntax;

use crate::ValueError;
use crate::limits::EXPRESSION_BYTES_MAX;

/// The pattern as it is stored, or why it is none.
pub(crate) fn normalize(text: &str) -> Result<String, ValueError> {
    let invalid = || ValueError::NoPattern(text.to_owned());
    match text.strip_prefix('@') {
        _ if text.starts_with('^') => match compile(text) {
            Some(_) => Ok(text.to_owned()),
            None => Err(ValueError::NoExpression(text.to_owned())),
        },
        Some(domain) => Domain::new(domain)
            .map(|domain| format!("@{domain}"))
            .map_err(|_| invalid()),
        None => {
            let address = TypedAddress::parse(text).ok().map(|typed| typed.address.quoted());
            // An address such as `<^a@example.org>` would be read back as a regular expression.
            address.filter(|address| !address.starts_with('^')).ok_or_else(invalid)
        }
    }
}

/// The patterns of one setting, ready for many addresses.
#[derive(Clone, Debug)]
pub struct SenderPatterns {
    literals: HashSet<String>,
    expressions: Vec<Regex>,
}

impl SenderPatterns {
    pub(crate) fn new(lines: &str) -> Self {
        let (expressions, literals): (Vec<_>, Vec<_>) = lines.lines().partition(|line| line.starts_with('^'));
        Self {
            literals: literals.into_iter().map(str::to_owned).collect(),
            expressions: expressions.into_iter().filter_map(compile).collect(),
        }
    }

    /// Whether one of them matches.
    #[must_use]
    pub fn matches(&self, address: &Address) -> bool {
        let text = address.quoted();
        self.literals.contains(&text)
            || self.literals.contains(&format!("@{}", address.domain()))
            || self.expressions.iter().any(|regex| regex.is_match(&text))
    }
}

fn compile(pattern: &str) -> Option<Regex> {
    let config = Regex::config()
        .nfa_size_limit(Some(EXPRESSION_BYTES_MAX))
        .dfa(false)
        .onepass(false);
    let syntax = syntax::Config::new().case_insensitive(true).unicode(false).utf8(false);
    Regex::builder()
        .configure(config.utf8_empty(false))
        .syntax(syntax)
        .build(pattern)
        .ok()
}
