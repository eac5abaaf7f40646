//! The commands of the TRANSACTION state (RFC 1939 5 to 7).

use std::fmt::Write;

use line_wire::Mode;

use super::{Body, Question, Server, State};
use crate::command::Command;
use crate::event::Event;
use crate::limits::OUTPUT_PAUSE_BYTES;
use crate::maildrop::Maildrop;
use crate::status;

/// A list that is being sent.
#[derive(Clone, Copy, Debug)]
pub(super) struct Listing {
    column: Column,
    /// Index of the next message.
    next: usize,
}

/// The value listed next to each message number.
#[derive(Clone, Copy, Debug)]
enum Column {
    Octets,
    UniqueId,
}

impl Server {
    pub(super) fn handle_transaction_command(&mut self, command: &Command) {
        let State::Transaction(maildrop) = &mut self.state else {
            return self.reply_error(status::LOG_IN_FIRST);
        };
        match *command {
            Command::Stat => {
                let status = status::stat(maildrop);
                self.write_line(&status);
            }
            Command::Reset => {
                maildrop.reset();
                let status = status::maildrop(maildrop);
                self.write_line(&status);
            }
            Command::List(None) => self.begin_list(Column::Octets),
            Command::UniqueIds(None) => self.begin_list(Column::UniqueId),
            Command::List(Some(number))
            | Command::UniqueIds(Some(number))
            | Command::Retrieve(number)
            | Command::Top { number, .. }
            | Command::Delete(number) => match maildrop.find(number) {
                Ok(index) => self.handle_message_command(command, number, index),
                Err(error) => self.write_line(status::bad_number(error)),
            },
            _ => self.write_line(status::NOOP),
        }
    }

    /// Handles a command for the existing message at `index`.
    fn handle_message_command(&mut self, command: &Command, number: u64, index: usize) {
        let State::Transaction(maildrop) = &mut self.state else {
            return;
        };
        let octets = maildrop.octets_of(index).unwrap_or_default();
        let lines = match *command {
            Command::Delete(_) => {
                maildrop.delete(index);
                return self.write_line(&status::deleted(number));
            }
            Command::List(_) => return self.write_line(&status::single_entry(number, octets)),
            Command::UniqueIds(_) => {
                let status = status::single_entry(number, maildrop.uidl_of(index).unwrap_or_default());
                return self.write_line(&status);
            }
            Command::Top { lines, .. } => Some(lines),
            _ => None,
        };
        self.lines
            .ask(Question::Retrieve { octets, lines }, Event::Retrieve { index, lines });
    }

    fn begin_list(&mut self, column: Column) {
        self.write_line(status::LIST_FOLLOWS);
        self.lines.begin_body(Body::List(Listing { column, next: 0 }));
    }

    /// Continues the listing, if there is one. Returns whether it made progress.
    pub(super) fn continue_listing(&mut self) -> bool {
        let (Mode::Body(Body::List(listing)), State::Transaction(maildrop)) = (&mut self.lines.mode, &self.state)
        else {
            return false;
        };
        while listing.next < maildrop.len() {
            if self.lines.output.len() >= OUTPUT_PAUSE_BYTES {
                return true;
            }
            write_row(maildrop, *listing, &mut self.lines.output);
            listing.next += 1;
        }
        self.lines.end_body();
        self.write_line(".");
        true
    }

    pub(super) fn handle_quit(&mut self) {
        let deleted = match &self.state {
            State::Authorization(_) => Vec::new(),
            State::Transaction(maildrop) => maildrop.deleted_indexes(),
        };
        if deleted.is_empty() {
            return self.quit(status::GOODBYE);
        }
        self.lines.ask(Question::Commit(deleted.len()), Event::Commit(deleted));
    }
}

/// Writes one line of a listing. Writes nothing for a message that is marked as deleted.
fn write_row(maildrop: &Maildrop, listing: Listing, output: &mut impl Write) {
    let number = listing.next + 1;
    let write_result = match listing.column {
        Column::Octets => maildrop
            .octets_of(listing.next)
            .map(|octets| write!(output, "{number} {octets}\r\n")),
        Column::UniqueId => maildrop
            .uidl_of(listing.next)
            .map(|uidl| write!(output, "{number} {uidl}\r\n")),
    };
    write_result
        .transpose()
        .expect("writing to a buffer in memory succeeds");
}
