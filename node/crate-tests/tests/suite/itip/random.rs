//! Seeded histories of a meeting whose mail is delayed, reordered and repeated, and seeded damage to messages.

use calendar::{Calendar, Component, Time, Window, address_of, raw_property, set_parameter};
use itip::{Answer, Ignored, PutOptions};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use super::{MERGING, Post, User, address, any_message, expander, time};

const ATTENDEES: usize = 8;
const ANSWERS: [Answer; 4] = [
    Answer::Accepted,
    Answer::Tentative,
    Answer::Declined,
    Answer::NeedsAction,
];

struct World {
    random: StdRng,
    ann: User,
    /// What Ann's client has read after its last change. It lacks the answers since then.
    seen_by_client: Calendar,
    attendees: Vec<User>,
    in_transit: Vec<Post>,
}

fn is_series(item: &Component) -> bool {
    item.first("RECURRENCE-ID").is_none()
}

fn has_id(item: &Component, id: &Time) -> bool {
    item.first("RECURRENCE-ID")
        .is_some_and(|other| Time::of(other).unwrap() == *id)
}

fn series(calendar: &mut Calendar) -> &mut Component {
    calendar.items_mut().find(|item| is_series(item)).unwrap()
}

/// Creates the override if there is none.
fn instance<'c>(calendar: &'c mut Calendar, id: &Time) -> &'c mut Component {
    if !calendar.items().any(|item| has_id(item, id)) {
        let found = expander().instance(calendar, id).unwrap().unwrap();
        let detached = expander().detach(calendar, &found).unwrap();
        calendar.push_component(detached);
    }
    calendar.items_mut().find(|item| has_id(item, id)).unwrap()
}

fn exclude(calendar: &mut Calendar, id: &Time) {
    calendar.retain_components(|item| !has_id(item, id));
    series(calendar).push(id.to_property("EXDATE"));
}

/// The ids of the instances for whose items `is_wanted` is true.
fn ids(calendar: &Calendar, is_wanted: impl Fn(&Component) -> bool) -> Vec<Time> {
    let instances = expander().instances(calendar, Window::ALL).unwrap();
    let wanted = instances.into_iter().filter(|instance| is_wanted(instance.component));
    wanted.filter_map(|instance| instance.recurrence_id).collect()
}

impl World {
    fn new(seed: u64) -> Self {
        let mut ann = User::new("ann");
        let lines = "DTSTART:20260302T090000Z DURATION:PT1H SUMMARY:Plan RRULE:FREQ=WEEKLY;COUNT=5 @u0 @u1 @u2 @u3 @u4";
        let in_transit = ann.put(lines);
        Self {
            random: StdRng::seed_from_u64(seed),
            seen_by_client: ann.calendar(),
            ann,
            attendees: Vec::from_iter((0..ATTENDEES).map(|number| User::new(&format!("u{number}")))),
            in_transit,
        }
    }

    fn below(&mut self, limit: usize) -> usize {
        self.random.random_range(0..limit)
    }

    fn change_item(&mut self, item: &mut Component) {
        match self.below(8) {
            0 | 1 => item.set(raw_property("SUMMARY", &format!("Plan{}", self.below(3)))),
            2 => item.set(raw_property("DURATION", &format!("PT{}H", 1 + self.below(2)))),
            3 if item.has("STATUS", "CANCELLED") => item.remove("STATUS"),
            3 => item.set(raw_property("STATUS", "CANCELLED")),
            _ => {
                let attendee = address(&format!("u{}", self.below(ATTENDEES))).to_string();
                let count = item.all("ATTENDEE").count();
                item.retain(|line| line.name != "ATTENDEE" || address_of(line).as_ref() != Some(&attendee));
                if item.all("ATTENDEE").count() == count {
                    item.push(raw_property("ATTENDEE", &format!("mailto:{attendee}")));
                }
            }
        }
    }

    fn organize(&mut self) {
        let mut options = if self.below(2) == 0 {
            MERGING
        } else {
            PutOptions::default()
        };
        let mut calendar = if options.merges_answers {
            self.seen_by_client.clone()
        } else {
            self.ann.calendar()
        };
        let ids = ids(&calendar, |_| true);
        let id = ids.choose(&mut self.random).unwrap();
        match self.below(16) {
            0 => {
                calendar.retain_components(is_series);
                let start = time(&format!("20260302T1{}0000Z", self.below(2)));
                if series(&mut calendar).first("DTSTART") == Some(&start.to_property("DTSTART")) {
                    return;
                }
                series(&mut calendar).remove("EXDATE");
                series(&mut calendar).set(start.to_property("DTSTART"));
            }
            1 => series(&mut calendar).set(raw_property(
                "RRULE",
                &format!("FREQ=WEEKLY;COUNT={}", 4 + self.below(3)),
            )),
            2 if series(&mut calendar).all("EXDATE").count() < 2 => exclude(&mut calendar, id),
            2 => series(&mut calendar).remove("EXDATE"),
            3 => {
                calendar.retain_components(|item| !has_id(item, id));
                options = MERGING;
            }
            4 | 5 => {
                let start = Time::utc(id.wall + 3_600 * self.below(3) as i64);
                instance(&mut calendar, id).set(start.to_property("DTSTART"));
            }
            6..=10 => self.change_item(instance(&mut calendar, id)),
            // A series that stays cancelled would hide most faults.
            _ if series(&mut calendar).has("STATUS", "CANCELLED") => series(&mut calendar).remove("STATUS"),
            _ => self.change_item(series(&mut calendar)),
        }
        self.in_transit.extend(self.ann.try_put(&calendar, options).unwrap());
        self.seen_by_client = self.ann.calendar();
    }

    fn attend(&mut self) {
        let (number, action) = (self.below(ATTENDEES), self.below(6));
        let answer = ANSWERS[self.below(ANSWERS.len())];
        let user = &mut self.attendees[number];
        let Some(mut calendar) = user.copy.clone() else {
            return;
        };
        let ids = ids(&calendar, |item| !item.has("STATUS", "CANCELLED"));
        let Some(id) = ids.choose(&mut self.random) else {
            return;
        };
        let has_series = calendar.items().any(is_series);
        let own = Some(address(&user.name).to_string());
        let give = |item: &mut Component| {
            item.set(Time::utc(super::NOW + 9_999).to_property("DTSTAMP"));
            item.edit(|line| {
                if line.name == "ATTENDEE" && address_of(line) == own {
                    set_parameter(line, "PARTSTAT", Some(answer.name()));
                }
            });
        };
        match action {
            0 if has_series => exclude(&mut calendar, id),
            1 if has_series => give(series(&mut calendar)),
            2 => give(instance(&mut calendar, id)),
            3 => return self.in_transit.extend(user.answer(Some(id), answer)),
            _ => {
                // Each instance that takes place may have an answer of its own, which this one leaves alone.
                let write = user.scheduler().answer(&calendar, None, answer, "");
                return self
                    .in_transit
                    .extend(write.into_iter().flat_map(|write| user.store(&write)));
            }
        }
        self.in_transit
            .extend(user.try_put(&calendar, PutOptions::default()).unwrap());
    }

    /// Every fourth message stays in transit, and arrives again.
    fn deliver(&mut self) {
        let index = self.below(self.in_transit.len());
        let post = if self.below(4) == 0 {
            self.in_transit[index].clone()
        } else {
            self.in_transit.swap_remove(index)
        };
        let attendee = self.attendees.iter_mut().find(|user| user.name == post.to);
        let result = attendee.unwrap_or(&mut self.ann).read(&post);
        let is_expected = |reason: &Ignored| {
            matches!(
                reason,
                Ignored::Outdated | Ignored::Repeated | Ignored::UnknownInstance | Ignored::NotFromAttendee
            )
        };
        assert!(result.as_ref().err().is_none_or(is_expected), "{result:?} {post:?}");
    }

    /// Returns the number of instances that were answered.
    fn assert_agreement(&self, seed: u64) -> usize {
        let is_cancelled = self.ann.calendar().main().unwrap().has("STATUS", "CANCELLED");
        let mut answered = 0;
        for user in &self.attendees {
            let own = user.instances_of(&user.name);
            let mut expected = self.ann.instances_of(&user.name);
            // An instance that the attendee has deleted is declined.
            expected.retain(|instance| !is_cancelled && (own.contains(instance) || !instance.ends_with("DECLINED")));
            assert_eq!(
                own,
                expected,
                "seed {seed}, {}:\n{}\n{:?}",
                user.name,
                self.ann.text(),
                user.copy.as_ref().map(|_| user.text())
            );
            answered += own
                .iter()
                .filter(|instance| !instance.ends_with("NEEDS-ACTION"))
                .count();
        }
        answered
    }
}

#[test]
fn all_copies_agree_when_all_mail_has_arrived() {
    let mut answered = 0;
    for seed in 0..30 {
        let mut world = World::new(seed);
        for _ in 0..3 {
            for _ in 0..50 {
                match world.below(10) {
                    0 => world.organize(),
                    1..=3 => world.attend(),
                    _ if world.in_transit.is_empty() => {}
                    _ => world.deliver(),
                }
            }
            let late = world.in_transit.clone();
            while !world.in_transit.is_empty() {
                world.deliver();
            }
            answered += world.assert_agreement(seed);
            world.in_transit.extend(late.into_iter().take(5));
        }
    }
    assert!(answered > 100, "{answered}");
}

#[test]
fn no_damage_to_a_message_breaks_an_invariant() {
    let insertions = Vec::from_iter(" 0 9 - , ; : = \" \\ \n \0 é Z @ \nEND:VEVENT\nBEGIN:VEVENT\nUID:a\n".split(' '));
    let mut changed = 0;
    for seed in 0..300_u64 {
        let mut random = StdRng::seed_from_u64(seed);
        let method = ["REQUEST", "CANCEL", "REPLY"].choose(&mut random).unwrap();
        let id = ["", "RECURRENCE-ID:20260329T013000Z\r\n"].choose(&mut random).unwrap();
        let text = any_message::STORED.replace("VERSION:2.0", &format!("METHOD:{method}"));
        let mut bytes = text
            .replace("DURATION", &format!("{id}SEQUENCE:1\r\nDURATION"))
            .into_bytes();
        for _ in 0..random.random_range(0..3) {
            let at = random.random_range(0..bytes.len());
            let end = bytes.len().min(at + random.random_range(0..3_usize));
            bytes = [
                &bytes[..at],
                insertions.choose(&mut random).unwrap().as_bytes(),
                &bytes[end..],
            ]
            .concat();
        }
        changed += any_message::check(&bytes);
    }
    assert!(changed > 100, "{changed}");
}
