//! Compares the answers of the servers.
//!
//! All Holdfast clusters must give the same answer, cold and warm. A SEARCH must also find the same messages as Dovecot's scan, with
//! two exceptions: Dovecot searches the source of HTML, and it finds no phrase across a line break. Such differences are only
//! reported, as is another order of SORT or THREAD. fts-xapian is not compared.

use std::collections::BTreeSet;

use anyhow::ensure;

use super::letters::Format;
use super::query::Query;
use crate::reading::Answer;
use crate::report::table;
use crate::server::Server;

/// The distinct answers that each server gave to each query.
#[derive(Default)]
pub(super) struct Answers(Vec<Record>);

#[derive(PartialEq, Eq)]
struct Record {
    query: Query,
    server: usize,
    answer: Answer,
}

impl Answers {
    pub(super) fn add(&mut self, query: Query, server: usize, answer: Answer) {
        let record = Record { query, server, answer };
        if !self.0.contains(&record) {
            self.0.push(record);
        }
    }

    fn first(&self, query: Query, server: usize) -> Option<&Answer> {
        let mut records = self.0.iter();
        let found = records.find(|record| record.query == query && record.server == server);
        found.map(|record| &record.answer)
    }

    /// Prints how many messages each server returned.
    pub(super) fn print(&self, queries: &[Query], servers: &[Server]) {
        let mut header = vec!["messages returned".to_owned()];
        header.extend(servers.iter().map(|server| server.name.clone()));
        let row = |query: &Query| {
            let mut row = vec![query.label().to_owned()];
            for server in 0..servers.len() {
                row.push(self.first(*query, server).map_or(0, Answer::count).to_string());
            }
            row
        };
        println!("{}\n", table(header, queries.iter().map(row)));
    }

    /// Fails if an answer to `query` is wrong. `dovecot` is the server without an index, if it runs.
    pub(super) fn check(
        &self,
        query: Query,
        servers: &[Server],
        dovecot: Option<usize>,
        messages: usize,
    ) -> anyhow::Result<()> {
        let mut first: Option<&Record> = None;
        for record in self.0.iter().filter(|record| record.query == query) {
            let (server, count) = (&servers[record.server], record.answer.count());
            ensure!(
                query.is_search() || count == messages,
                "{} returned {count} of {messages} messages",
                server.name
            );
            if server.is_holdfast() {
                let expected = *first.get_or_insert(record);
                ensure!(
                    record.answer == expected.answer,
                    "an answer of {} differs from the first one of {}",
                    server.name,
                    servers[expected.server].name
                );
            }
        }
        match (first, dovecot.and_then(|server| self.first(query, server))) {
            (Some(ours), Some(theirs)) if ours.answer != *theirs => check_difference(query, &ours.answer, theirs),
            _ => Ok(()),
        }
    }
}

/// Reports how Holdfast's answer differs from Dovecot's, and fails if it must not.
fn check_difference(query: Query, ours: &Answer, theirs: &Answer) -> anyhow::Result<()> {
    if !query.is_search() {
        println!(
            "{}: Holdfast and Dovecot order the messages differently.",
            query.label()
        );
        return Ok(());
    }
    let (ours, theirs): (BTreeSet<u64>, BTreeSet<u64>) = (ours.numbers().collect(), theirs.numbers().collect());
    println!(
        "{}: only Holdfast finds {} messages, and only Dovecot {}.",
        query.label(),
        ours.difference(&theirs).count(),
        theirs.difference(&ours).count()
    );
    // Sequence numbers start at 1.
    let may_differ = |number: u64| {
        (query.needs_bodies() && Format::of(number.saturating_sub(1)) == Format::Html)
            || (query == Query::Phrase && ours.contains(&number))
    };
    let differing = ours.symmetric_difference(&theirs).copied();
    let wrong: Vec<u64> = differing.filter(|number| !may_differ(*number)).take(10).collect();
    ensure!(
        wrong.is_empty(),
        "Holdfast and Dovecot disagree about the messages {wrong:?}"
    );
    Ok(())
}
