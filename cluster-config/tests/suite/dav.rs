//! Tests of the keys `carddav`, `calendars` and `people_book`, and of `[calendar_subscriptions]`.

use cluster_config::compare::{differing_tables, table_digests};
use cluster_config::demo::CALENDARS_LINE;
use cluster_config::limits::PEOPLE_BOOK_TITLE_CHARS_MAX;

use crate::cluster_file::{TWO_NODES, parse, problems};

fn file_with(lines: &str) -> String {
    TWO_NODES.replace("[service]", &format!("[service]\n{lines}"))
}

fn problem_keys(lines: &str) -> Vec<String> {
    Vec::from_iter(problems(&file_with(lines)).into_iter().map(|problem| problem.key))
}

#[test]
fn carddav_has_a_setting_a_url_and_an_srv_record_only_if_it_is_on() {
    for (line, is_on) in [("", false), ("carddav = false", false), ("carddav = true", true)] {
        let config = parse(&file_with(&format!("web = true\n{line}"))).unwrap();
        assert_eq!(config.settings.iter().any(|row| row.key == "service: carddav"), is_on);
        assert!(config.settings.iter().all(|row| row.key != "service: people_book"));
        let mut services = config.service.srv_services();
        assert_eq!(services.any(|(name, ..)| name == "_carddavs._tcp"), is_on);
        assert_eq!(config.carddav_url(&config.nodes[0]).is_some(), is_on);
    }
}

#[test]
fn calendars_are_on_by_their_key_or_the_line_of_a_demo_and_only_the_key_is_a_setting() {
    let overridden = format!("{CALENDARS_LINE}calendars = false");
    for (lines, is_on, is_setting) in [
        ("carddav = true\njmap = true", false, false),
        ("calendars = true", true, true),
        (CALENDARS_LINE, true, false),
        (overridden.as_str(), false, false),
    ] {
        let config = parse(&file_with(&format!("web = true\n{lines}"))).unwrap();
        assert_eq!(
            config.settings.iter().any(|row| row.key == "service: calendars"),
            is_setting
        );
        let mut services = config.service.srv_services();
        assert_eq!(services.any(|(name, ..)| name == "_caldavs._tcp"), is_on, "{lines}");
        assert_eq!(config.caldav_url(&config.nodes[0]).is_some(), is_on);
        assert_eq!(config.calendar_subscriptions, None);
    }
}

#[test]
fn subscriptions_need_calendars_and_allow_no_private_network_by_default() {
    let file = |lines: &str| file_with(lines) + "\n[calendar_subscriptions]\n";
    assert_eq!(problems(&file("web = true"))[0].key, "calendar_subscriptions");
    let on = "web = true\ncalendars = true";
    let [with, without] = [file(on), file_with(on)].map(|text| parse(&text).unwrap());
    assert_eq!(with.calendar_subscriptions, Some(Default::default()));
    assert_ne!(table_digests(&with.settings), table_digests(&without.settings));
}

#[test]
fn carddav_and_calendars_need_https() {
    assert_eq!(problem_keys("carddav = true"), ["service: carddav"]);
    assert_eq!(problem_keys("calendars = true"), ["service: calendars"]);
}

#[test]
fn people_book_needs_carddav_or_jmap() {
    let lines = "web = true\npeople_book = 'Staff'";
    assert_eq!(problem_keys(lines), ["service: people_book"]);
    for protocol in ["carddav", "jmap"] {
        let config = parse(&file_with(&format!("{lines}\n{protocol} = true"))).unwrap();
        assert_eq!(config.service.people_book.as_deref(), Some("Staff"));
    }
}

#[test]
fn title_of_people_book_is_one_short_line() {
    let lines = |title: &str| format!("web = true\ncarddav = true\npeople_book = \"{title}\"");
    let longest = "ä".repeat(PEOPLE_BOOK_TITLE_CHARS_MAX);
    assert!(parse(&file_with(&lines(&longest))).is_ok());
    for title in ["", " ", "a\\nb", "\\uFFFF", &format!("{longest}a")] {
        assert_eq!(problem_keys(&lines(title)), ["service: people_book"], "{title}");
    }
}

#[test]
fn nodes_notice_files_that_differ_in_these_keys() {
    let digests = |lines: &str| table_digests(&parse(&file_with(&format!("web = true\n{lines}"))).unwrap().settings);
    let files = ["", "carddav = true", "carddav = true\npeople_book = 'Staff'"].map(digests);
    for pair in files.windows(2) {
        assert_eq!(differing_tables(&[&pair[0], &pair[1]]), ["service"].into());
    }
}
