//! The headers of the generated mail: people, dates, subjects and threads. A few people write much, and many write once.

use rand::RngExt;
use rand::rngs::SmallRng;

use super::draw::{self, Aspect};
use super::text::Text;

const PEOPLE: usize = 50_000;
const DOMAINS: u64 = 5_000;
/// Threads that go on at the same time.
const CONCURRENT_THREADS: u64 = 50;
/// Most messages of one thread.
const THREAD_MESSAGES: u64 = 10;

const FIRST_NAMES: &[&str] = &[
    "Ahmed", "Akira", "Ann", "Bob", "Carla", "Chen", "David", "Elena", "Fatima", "Greg", "Hana", "Ingrid", "Ivan",
    "Jose", "Kofi", "Lena", "Maria", "Nils", "Olga", "Priya", "Rosa", "Sam", "Tomas", "Yusuf",
];
const SYLLABLES: &[&str] = &[
    "al", "ber", "bo", "cas", "da", "del", "en", "fer", "gan", "hol", "is", "jo", "ka", "kin", "lam", "lo", "man",
    "mi", "nor", "os", "pa", "quin", "ra", "ros", "sen", "sky", "ta", "ton", "ul", "van", "wes", "zu",
];
const LISTS: &[&str] = &["announce", "devel", "docs", "users", "words"];
const MAILERS: &[&str] = &[
    "Mozilla Thunderbird",
    "Evolution",
    "Mutt",
    "Apple Mail",
    "Roundcube Webmail",
];
/// Offsets from UTC, in hours.
const ZONES: [i64; 6] = [-8, -5, 0, 1, 2, 9];

pub(super) struct Person {
    pub(super) name: String,
    address: String,
    domain: String,
}

impl Person {
    pub(super) fn sender_of(message: u64) -> Self {
        Self::choose(&mut draw::rng(Aspect::Sender, message))
    }

    fn choose(rng: &mut SmallRng) -> Self {
        let number = draw::skewed(rng, 1..PEOPLE) as u64;
        let first_name = FIRST_NAMES[number as usize % FIRST_NAMES.len()];
        let mut surname = invented_word(draw::rng(Aspect::Person, number));
        let domain = invented_word(draw::rng(Aspect::Domain, number % DOMAINS)) + ".test";
        let address = format!("{}.{surname}@{domain}", first_name.to_ascii_lowercase());
        surname[..1].make_ascii_uppercase();
        Self {
            name: format!("{first_name} {surname}"),
            address,
            domain,
        }
    }

    pub(super) fn mailbox(&self) -> String {
        format!("{} <{}>", self.name, self.address)
    }
}

fn invented_word(mut rng: SmallRng) -> String {
    let syllables: usize = rng.random_range(2..=4);
    (0..syllables).map(|_| draw::one_of(&mut rng, SYLLABLES)).collect()
}

/// Returns the earlier message that a message replies to. More than half of all messages are replies.
pub(super) fn parent(message: u64) -> Option<u64> {
    let mut rng = draw::rng(Aspect::Parent, message);
    let earlier_count = message / CONCURRENT_THREADS % THREAD_MESSAGES;
    if earlier_count == 0 || rng.random_ratio(2, 5) {
        return None;
    }
    let steps: u64 = rng.random_range(1..=earlier_count.min(3));
    Some(message - steps * CONCURRENT_THREADS)
}

/// Returns all fields of a message except those of MIME.
pub(super) fn fields(text: &Text, message: u64) -> String {
    let mut rng = draw::rng(Aspect::Header, message);
    let sender = Person::sender_of(message);
    // The jitter mixes the order of dates, but no reply is older than its parent.
    let sent_at = 1_600_000_000 + message.cast_signed() * 150 + rng.random_range(0..7_200_i64);
    let mut ancestors: Vec<u64> = std::iter::successors(parent(message), |earlier| parent(*earlier)).collect();
    ancestors.reverse();

    let mut lines = vec![
        format!("Return-Path: <{}>", sender.address),
        received(
            &mut rng,
            &format!("mail.{}", sender.domain),
            "mx.demo.test",
            sent_at + 9,
        ),
        received(&mut rng, "localhost", &format!("mail.{}", sender.domain), sent_at + 2),
        format!("From: {}", sender.mailbox()),
        format!("To: {}", Person::choose(&mut rng).mailbox()),
    ];
    if rng.random_ratio(1, 4) {
        let (one, other) = (Person::choose(&mut rng), Person::choose(&mut rng));
        lines.push(format!("Cc: {},\r\n {}", one.mailbox(), other.mailbox()));
    }
    lines.push(match ancestors.first() {
        Some(first) => format!("Subject: Re: {}", subject(text, *first)),
        None => format!("Subject: {}", subject(text, message)),
    });
    lines.push(format!(
        "Date: {}",
        date(sent_at, ZONES[rng.random_range(0..ZONES.len())])
    ));
    lines.push(format!("Message-ID: {}", message_id(message)));
    let references: Vec<String> = ancestors.into_iter().map(message_id).collect();
    if let Some(last) = references.last() {
        lines.push(format!("In-Reply-To: {last}"));
        lines.push(format!("References: {}", references.join("\r\n ")));
    }
    if rng.random_ratio(1, 2) {
        let list = draw::one_of(&mut rng, LISTS);
        lines.push(format!("List-Id: <{list}.lists.demo.test>"));
        lines.push(format!("List-Unsubscribe: <mailto:{list}-leave@lists.demo.test>"));
    }
    let mailer = draw::one_of(&mut rng, MAILERS);
    lines.push(format!("User-Agent: {mailer}/{}.0", rng.random_range(1..130_u32)));
    lines.join("\r\n") + "\r\n"
}

fn received(rng: &mut SmallRng, from: &str, by: &str, at: i64) -> String {
    let [a, b, c] = rng.random::<[u8; 3]>();
    let queue_id = rng.random::<u64>() >> 24;
    format!(
        "Received: from {from} ({from} [10.{a}.{b}.{c}])\r\n\tby {by} (Postfix) with ESMTPS id {queue_id:010X};\r\n\t{}",
        date(at, 0)
    )
}

fn date(unix_seconds: i64, zone_hours: i64) -> String {
    let local = jiff::Timestamp::from_second(unix_seconds + zone_hours * 3_600).unwrap_or(jiff::Timestamp::UNIX_EPOCH);
    format!("{} {zone_hours:+03}00", local.strftime("%a, %d %b %Y %H:%M:%S"))
}

fn message_id(message: u64) -> String {
    let random = draw::rng(Aspect::Id, message).random::<u64>();
    format!("<{random:016x}.{message}@{}>", Person::sender_of(message).domain)
}

/// Returns a few consecutive words of the text.
fn subject(text: &Text, first_message: u64) -> String {
    let excerpt = text.excerpt(draw::rng(Aspect::Subject, first_message), 300);
    let words = excerpt.split(|letter: char| !letter.is_ascii_alphabetic());
    let count = 3 + first_message as usize % 6;
    let words: Vec<&str> = words.filter(|word| (2..20).contains(&word.len())).take(count).collect();
    if words.is_empty() {
        return format!("Ticket {first_message}");
    }
    words.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_are_in_the_local_time_of_their_zone() {
        assert_eq!(date(1_600_000_000, -8), "Sun, 13 Sep 2020 04:26:40 -0800");
        assert_eq!(date(1_600_000_000, 0), "Sun, 13 Sep 2020 12:26:40 +0000");
    }

    #[test]
    fn a_reply_has_the_id_and_subject_of_its_parent() {
        let mut text = Text::default();
        text.add(&"words of a subject\n".repeat(1_000));
        // In the second row of threads, every parent is the first message of its thread.
        let reply = (CONCURRENT_THREADS..)
            .find(|message| parent(*message).is_some())
            .unwrap();
        let first = parent(reply).unwrap();
        let (id, header) = (message_id(first), fields(&text, reply));
        assert!(fields(&text, first).contains(&format!("\r\nMessage-ID: {id}\r\n")));
        assert!(header.contains(&format!("\r\nReferences: {id}\r\n")), "{header}");
        assert!(header.contains(&format!("\r\nSubject: Re: {}\r\n", subject(&text, first))));
    }
}
