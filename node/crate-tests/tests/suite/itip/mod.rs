//! Tests of the crate `itip`. Ann is the organizer. The clock stands still, so no order depends on it.

mod any_message;
mod cyrus;
mod random;
mod rfc5546;
mod rfc6047;
mod rfc6638;
mod rooms;

use calendar::{Calendar, Expander, Time, Window, address_of};
use itip::{Answer, Author, Ignored, Incoming, Message, Owner, PutOptions, Refusal, Scheduler, Trust, Write};
use mail_model::Address;

/// The start of 1 March 2026.
const NOW: i64 = 1_772_323_200;
const ONCE: &str = "DTSTART:20260302T090000Z DURATION:PT1H SUMMARY:Plan";
/// On 2, 9 and 16 March.
const WEEKLY: &str = "DTSTART:20260302T090000Z DURATION:PT1H SUMMARY:Plan RRULE:FREQ=WEEKLY;COUNT=3";
/// The second instance of [`WEEKLY`], two hours later.
const MOVED: &str = "RECURRENCE-ID:20260309T090000Z DTSTART:20260309T110000Z DURATION:PT1H SUMMARY:Plan";
const ALARM: &str = "BEGIN:VALARM ACTION:DISPLAY TRIGGER:-PT5M END:VALARM";
const MERGING: PutOptions = PutOptions {
    merges_answers: true,
    is_unconditional: false,
    is_silent: false,
};

fn expander() -> Expander {
    Expander::new(jiff::tz::db())
}

fn address(name: &str) -> Address {
    Address::new(&format!("{name}@a.test")).unwrap()
}

fn time(text: &str) -> Time {
    Time::parse(text, None).unwrap()
}

/// Items of Ann's meeting. White space separates lines, `|` separates items, and `@bob` or `@bob=ACCEPTED` is an attendee.
fn items(lines: &str) -> String {
    let line = |word: &str| match word
        .strip_prefix('@')
        .map(|rest| rest.split_once('=').unwrap_or((rest, "")))
    {
        Some((name, "")) => format!("ATTENDEE:mailto:{name}@a.test\r\n"),
        Some((name, answer)) => format!("ATTENDEE;PARTSTAT={answer}:mailto:{name}@a.test\r\n"),
        None => format!("{word}\r\n"),
    };
    let item = |lines: &str| {
        let lines = String::from_iter(lines.split_whitespace().map(line));
        format!("BEGIN:VEVENT\r\nUID:m\r\nORGANIZER;CN=Ann:mailto:ann@a.test\r\n{lines}END:VEVENT\r\n")
    };
    lines.split('|').map(item).collect()
}

fn meeting_text(lines: &str) -> String {
    format!("BEGIN:VCALENDAR\r\nVERSION:2.0\r\n{}END:VCALENDAR\r\n", items(lines))
}

fn meeting(lines: &str) -> Calendar {
    Calendar::parse(&meeting_text(lines)).unwrap()
}

/// A message as another program may write it.
fn foreign(method: &str, lines: &str) -> Incoming {
    Incoming::parse(&meeting_text(lines), Some(method)).unwrap()
}

fn unfolded(text: &str) -> String {
    text.replace("\r\n ", "")
}

/// A message for one recipient.
#[derive(Clone, Debug)]
struct Post {
    to: String,
    message: Message,
}

/// Each as `bob Invitation`, or as `bob Update 0309` if it is about one instance. They are sorted.
fn topics(posts: &[Post]) -> String {
    let describe = |Post { to, message }: &Post| {
        let id = message
            .calendar
            .split_once("RECURRENCE-ID:2026")
            .filter(|_| message.is_instance);
        let day = id.map_or(String::new(), |(_, rest)| format!(" {}", &rest[..4]));
        format!("{to} {:?}{day}", message.topic)
    };
    let mut topics = Vec::from_iter(posts.iter().map(describe));
    topics.sort();
    topics.join(", ")
}

/// An account with at most one copy.
#[derive(Clone)]
struct User {
    name: String,
    copy: Option<Calendar>,
    is_room: bool,
}

impl User {
    fn new(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            copy: None,
            is_room: false,
        }
    }

    fn scheduler(&self) -> Scheduler {
        let (addresses, is_room) = (vec![address(&self.name)], self.is_room);
        Scheduler::new(expander(), Owner { addresses, is_room }, NOW)
    }

    fn calendar(&self) -> Calendar {
        self.copy.clone().unwrap()
    }

    fn text(&self) -> String {
        unfolded(&self.calendar().to_string())
    }

    /// What the worker sends for a change from `before` to the present copy.
    fn posts(&self, before: Option<&Calendar>, resend_to: &[String]) -> Vec<Post> {
        let mut scheduler = self.scheduler();
        let outgoing = scheduler.messages(before, self.copy.as_ref(), resend_to).unwrap();
        let (mut posts, mut cursor) = (Vec::new(), 0);
        while let Some(batch) = scheduler.batch(&outgoing, cursor, 3) {
            for recipient in &batch.recipients {
                posts.extend(batch.messages.iter().map(|message| Post {
                    to: recipient.local().to_owned(),
                    message: message.clone(),
                }));
            }
            cursor = batch.next_cursor;
        }
        assert_eq!(posts.len(), outgoing.len());
        posts
    }

    fn store(&mut self, write: &Write) -> Vec<Post> {
        let before = self.copy.replace(Calendar::parse(&write.text).unwrap());
        if !write.announces {
            return Vec::new();
        }
        let posts = self.posts(before.as_ref(), &write.resend_to);
        assert!(!posts.is_empty());
        posts
    }

    fn try_put(&mut self, sent: &Calendar, options: PutOptions) -> Result<Vec<Post>, Refusal> {
        let write = self.scheduler().put(self.copy.as_ref(), sent, options)?;
        Ok(self.store(&write))
    }

    fn put(&mut self, lines: &str) -> Vec<Post> {
        self.try_put(&meeting(lines), PutOptions::default()).unwrap()
    }

    /// Stores the copy with the first `old` replaced.
    fn try_edit(&mut self, old: &str, new: &str) -> Result<Vec<Post>, Refusal> {
        assert!(self.text().contains(old), "{old} is not in {}", self.text());
        let sent = Calendar::parse(&self.text().replacen(old, new, 1)).unwrap();
        self.try_put(&sent, PutOptions::default())
    }

    fn edit(&mut self, old: &str, new: &str) -> Vec<Post> {
        self.try_edit(old, new).unwrap()
    }

    /// Adds lines to the first item.
    fn add_lines(&mut self, lines: &str) -> Vec<Post> {
        self.edit("END:VEVENT", &format!("{}\r\nEND:VEVENT", lines.replace(' ', "\r\n")))
    }

    fn add_override(&mut self, lines: &str) -> Vec<Post> {
        self.edit("END:VCALENDAR", &format!("{}END:VCALENDAR", items(lines)))
    }

    fn delete(&mut self) -> Vec<Post> {
        let before = self.copy.take().unwrap();
        let posts = self.posts(Some(&before), &[]);
        assert_eq!(self.scheduler().announces_deletion(&before), Ok(!posts.is_empty()));
        posts
    }

    fn answer(&mut self, id: Option<&Time>, answer: Answer) -> Vec<Post> {
        let write = self.scheduler().answer(&self.calendar(), id, answer, "").unwrap();
        self.store(&write)
    }

    fn receive(&mut self, incoming: &Incoming, from: &str, trust: Trust) -> Result<Write, Ignored> {
        let author = Author {
            addresses: &[address(from)],
            teams: &[],
            trust,
        };
        let write = self.scheduler().receive(incoming, self.copy.as_ref(), author)?;
        assert!(self.store(&write).is_empty());
        Ok(write)
    }

    fn read(&mut self, post: &Post) -> Result<Write, Ignored> {
        let incoming = Incoming::parse(&post.message.calendar, None).unwrap();
        self.receive(&incoming, post.message.from.address.local(), Trust::Known)
    }

    /// Applies the messages that are for this user, each of which has to change the copy.
    fn read_all(&mut self, posts: &[Post]) {
        for post in posts {
            if post.to == self.name {
                self.read(post).unwrap();
            }
        }
    }

    /// The instances in the copy that take place with this attendee, each as `0302T09 Plan ACCEPTED`.
    fn instances_of(&self, name: &str) -> Vec<String> {
        let Some(copy) = &self.copy else {
            return Vec::new();
        };
        let mut described = Vec::new();
        for instance in expander().instances(copy, Window::ALL).unwrap() {
            let item = instance.component;
            let line = item
                .all("ATTENDEE")
                .find(|line| address_of(line) == Some(address(name).to_string()));
            if let Some(line) = line.filter(|_| !item.has("STATUS", "CANCELLED")) {
                let (start, title) = (Time::utc(instance.utc.start).to_string(), item.text("SUMMARY").unwrap());
                described.push(format!("{} {title} {}", &start[4..11], Answer::of(line).name()));
            }
        }
        described
    }

    fn agenda(&self, name: &str) -> String {
        self.instances_of(name).join(", ")
    }
}

/// Ann and Bob, after Bob has accepted her meeting. Eve is invited too.
fn accepted(lines: &str) -> (User, User) {
    let (mut ann, mut bob) = (User::new("ann"), User::new("bob"));
    bob.read_all(&ann.put(&format!("{lines} @bob @eve")));
    ann.read_all(&bob.answer(None, Answer::Accepted));
    (ann, bob)
}
