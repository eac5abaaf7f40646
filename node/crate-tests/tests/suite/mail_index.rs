//! Compares segments with the scan, on generated texts.

use mail_index::limits::{MESSAGE_WORD_BYTES_MAX, RECORD_BYTES_MAX, SEGMENT_MESSAGES_MAX};
use mail_index::{Builder, Column, Error, Query, Scope, Segment};
use mail_message::{Accents, TextMatch, TextPlace, TextSink, fold_ignoring_accents};
use rand::rngs::SmallRng;
use rand::{RngExt, SeedableRng};

const LABEL: &str = "test";
const LETTERS: &str = "aaabbbcAB1  \n.-@\0éÉe\u{301}ßẞİςΣж—\u{ad}\u{200b}日日本語がか\u{3099}한글ภาษ€😀";
const ACCENTED_LETTERS: &str =
    "eeé\u{301}\u{323}a'\u{2bc}æøoßẞs \u{301}日\u{306}иййи ёеіїかか\u{3099}がき하한\u{11ab}שׁ\u{5b8}ا\u{640}أ-";

fn random_text(rng: &mut SmallRng, letters: &str) -> String {
    let letters = Vec::from_iter(letters.chars());
    let mut text = String::new();
    for _ in 0..rng.random_range(0..12) {
        // A narrow choice of letters makes long words.
        let start = rng.random_range(0..letters.len());
        let choice = &letters[start..letters.len().min(start + rng.random_range(1..8))];
        let len = [3, 8, 250][rng.random_range(0..3)];
        text.extend((0..rng.random_range(0..len)).map(|_| choice[rng.random_range(0..choice.len())]));
    }
    text
}

fn random_part(rng: &mut SmallRng, text: &str) -> String {
    let start = rng.random_range(0..=text.chars().count());
    let len = [1, 2, 3, 6, 31, 32, 33, 120][rng.random_range(0..8)];
    text.chars().skip(start).take(len).collect()
}

/// Builds a segment of one body and one record for each UID.
fn build<'a>(rng: &mut SmallRng, messages: impl IntoIterator<Item = &'a (u32, String)>) -> Vec<u8> {
    let mut builder = Builder::default();
    for (uid, text) in messages {
        builder.begin_message(*uid);
        builder.begin(TextPlace::Body);
        for chunk in Vec::from_iter(text.chars()).chunks(rng.random_range(1..300)) {
            builder.push(&String::from_iter(chunk));
        }
        if uid % 7 == 0 {
            builder.mark_incomplete(Scope::To);
        } else {
            builder.set_record(Column::Header, text.as_bytes());
        }
    }
    builder.finish(LABEL)
}

fn random_messages(rng: &mut SmallRng, count: usize) -> Vec<(u32, String)> {
    let mut uid = 0;
    let message = |_| {
        uid += rng.random_range(1..3);
        (uid, random_text(rng, LETTERS))
    };
    (0..count).map(message).collect()
}

fn find(bytes: &[u8], scope: Scope, key: &str) -> Result<Vec<Option<bool>>, Error> {
    look_up(&Segment::open(bytes, LABEL)?, scope, key, Accents::Significant)
}

fn look_up(segment: &Segment<&[u8]>, scope: Scope, key: &str, accents: Accents) -> Result<Vec<Option<bool>>, Error> {
    let matches = Query::new(key, accents)
        .map(|query| segment.find(&[scope], &query))
        .transpose()?;
    Ok((0..segment.uids().len())
        .map(|message| matches.as_ref()?.get(message))
        .collect())
}

#[test]
fn a_lookup_never_contradicts_the_scan_and_mostly_decides() {
    let rng = &mut SmallRng::seed_from_u64(1);
    let messages = random_messages(rng, 400);
    let bytes = build(rng, &messages);
    let (mut hits, mut undecided) = (0, 0);
    for _ in 0..600 {
        let source = rng.random_range(0..messages.len());
        let key = random_part(rng, &messages[source].1);
        for (verdict, (_, text)) in find(&bytes, Scope::Body, &key).unwrap().into_iter().zip(&messages) {
            let expected = TextMatch::new(&key, Accents::Significant).push(text);
            assert!(verdict.is_none_or(|found| found == expected), "{key:?} in {text:?}");
            hits += usize::from(verdict == Some(true));
            undecided += usize::from(verdict.is_none());
        }
    }
    assert!(
        hits > 5_000 && undecided < 600 * 400 / 3,
        "{hits} hits, {undecided} undecided"
    );
}

#[test]
fn a_lookup_without_accents_never_contradicts_the_scan() {
    let rng = &mut SmallRng::seed_from_u64(5);
    let (mut hits, mut misses) = (0, 0);
    // A chunk that has a very long word has no filter, so only small segments test the filters.
    for count in [1, 2, 3, 20].repeat(40) {
        let messages = Vec::from_iter((1..=count).map(|uid| (uid, random_text(rng, ACCENTED_LETTERS))));
        let bytes = build(rng, &messages);
        let segment = Segment::open(&bytes[..], LABEL).unwrap();
        for _ in 0..30 {
            let source = &messages[rng.random_range(0..messages.len())].1;
            let key = if rng.random() {
                random_part(rng, source)
            } else {
                random_part(rng, &fold_ignoring_accents(source))
            };
            let verdicts = look_up(&segment, Scope::Body, &key, Accents::Ignored).unwrap();
            for (verdict, (_, text)) in verdicts.into_iter().zip(&messages) {
                let expected = TextMatch::new(&key, Accents::Ignored).push(text);
                assert!(verdict.is_none_or(|found| found == expected), "{key:?} in {text:?}");
                hits += usize::from(verdict == Some(true));
                misses += usize::from(verdict == Some(false));
            }
        }
    }
    assert!(hits > 200 && misses > 2_000, "{hits} hits, {misses} misses");
}

#[test]
fn words_are_decided_with_and_without_accents() {
    let texts = ["Jérôme Łódź мой かぎ", "jerome Lodz мои かき", "Jeremy"];
    let messages = Vec::from_iter((1..).zip(texts.map(str::to_owned)));
    let bytes = build(&mut SmallRng::seed_from_u64(1), &messages);
    let segment = Segment::open(&bytes[..], LABEL).unwrap();
    let (yes, no) = (Some(true), Some(false));
    for (key, with_accents, without_accents) in [
        ("jerome", [no, yes, no], [yes, yes, no]),
        ("JÉRÔME", [yes, no, no], [yes, yes, no]),
        ("łodź", [no, no, no], [yes, yes, no]),
        ("мой", [yes, no, no], [yes, no, no]),
        ("мои", [yes, yes, no], [no, yes, no]),
        ("かき", [yes, yes, no], [None, None, no]),
    ] {
        let verdicts = |accents| look_up(&segment, Scope::Body, key, accents).unwrap();
        assert_eq!(verdicts(Accents::Significant), with_accents, "{key}");
        assert_eq!(verdicts(Accents::Ignored), without_accents, "{key}");
    }
}

#[test]
fn a_file_with_an_older_text_version_is_outdated() {
    let bytes = &include_bytes!("mail_index/release_0_24.bin")[..];
    let opened = Segment::open(bytes, "content 1; 2-2/1-1798738749");
    assert!(matches!(opened, Err(Error::Outdated)));
}

#[test]
fn a_match_without_accents_across_the_cut_of_a_long_word_is_left_to_the_scan() {
    let key = format!("x{}y", "e".repeat(30));
    let text = format!("{}x{}y", "a".repeat(50), "é".repeat(30));
    let bytes = build(&mut SmallRng::seed_from_u64(1), &[(1, text), (2, "other".to_owned())]);
    let segment = Segment::open(&bytes[..], LABEL).unwrap();
    let verdicts = look_up(&segment, Scope::Body, &key, Accents::Ignored).unwrap();
    assert_eq!(verdicts, [None, Some(false)]);
}

#[test]
fn words_and_their_parts_are_decided_and_phrases_are_narrowed() {
    let texts = ["Die Straße in 東京都", "Strasse: die京都", "diese Straßen"];
    let messages = Vec::from_iter((1..).zip(texts.map(str::to_owned)));
    let bytes = build(&mut SmallRng::seed_from_u64(1), &messages);
    let (yes, no) = (Some(true), Some(false));
    for (key, expected) in [
        ("TRASS", [yes, yes, yes]),
        ("n", [yes, no, yes]),
        ("京都", [yes, yes, no]),
        ("東", [yes, no, no]),
        ("東京都", [None, no, no]),
        ("die straße", [None, None, no]),
        (":", [None, None, None]),
    ] {
        assert_eq!(find(&bytes, Scope::Body, key).unwrap(), expected, "{key}");
    }
    assert_eq!(find(&bytes, Scope::Header, "n").unwrap(), [no, no, no]);
}

#[test]
fn a_copy_equals_a_segment_of_the_remaining_messages() {
    let rng = &mut SmallRng::seed_from_u64(2);
    let mut messages = random_messages(rng, 3_000);
    let parts = Vec::from_iter(messages.chunks(1_300).map(|part| build(rng, part)));
    messages.retain(|_| rng.random_range(0..4) > 0);
    let (uids, mut builder) = (Vec::from_iter(messages.iter().map(|(uid, _)| *uid)), Builder::default());
    for part in &parts {
        builder.copy(&Segment::open(&part[..], LABEL).unwrap(), &uids).unwrap();
    }
    assert!(builder.finish(LABEL) == build(rng, &messages));
}

#[test]
fn a_full_segment_returns_any_choice_of_records_and_postings() {
    let rng = &mut SmallRng::seed_from_u64(3);
    let text = |uid: u32| match uid {
        100 => "x ".repeat(RECORD_BYTES_MAX),
        _ => format!("all n{uid}e m{}e k{}e", uid % 1_000, uid / 1_000),
    };
    let messages = Vec::from_iter((1..=SEGMENT_MESSAGES_MAX as u32).map(|uid| (uid, text(uid))));
    let bytes = build(rng, &messages);
    for key in ["all", "n16384e", "n1e", "99e", "m7e", "k16e", "x"] {
        let expected = Vec::from_iter(messages.iter().map(|(_, text)| Some(text.contains(key))));
        assert!(find(&bytes, Scope::Body, key).unwrap() == expected, "{key}");
    }
    let segment = Segment::open(&bytes[..], LABEL).unwrap();
    for step in [1, 3, 5_000] {
        let uids = Vec::from_iter((0..20_000).step_by(step));
        let records = segment.records(Column::Header, &uids).unwrap();
        for (index, uid) in uids.iter().enumerate() {
            let is_stored = uid % 7 != 0 && *uid != 100 && *uid <= SEGMENT_MESSAGES_MAX as u32;
            assert_eq!(
                records.get(index),
                is_stored.then(|| text(*uid)).as_ref().map(String::as_bytes)
            );
        }
    }
}

#[test]
fn a_message_with_too_many_words_is_never_ruled_out() {
    let words = String::from_iter((0..MESSAGE_WORD_BYTES_MAX / 64).map(|number| format!("w{number} ")));
    let messages = [(1, words + "last"), (2, "other".to_owned())];
    let bytes = build(&mut SmallRng::seed_from_u64(1), &messages);
    assert_eq!(find(&bytes, Scope::Body, "last").unwrap(), [None, Some(false)]);
    assert_eq!(find(&bytes, Scope::Body, "other").unwrap(), [None, Some(true)]);
}

#[test]
fn each_changed_or_missing_byte_is_detected() {
    let rng = &mut SmallRng::seed_from_u64(4);
    let messages = random_messages(rng, 3);
    let bytes = build(rng, &messages);
    let read_all = |bytes: &[u8], label| {
        let segment = Segment::open(bytes, label)?;
        segment.find(&Scope::ALL, &Query::new("a", Accents::Significant).unwrap())?;
        Builder::default().copy(&segment, segment.uids())
    };
    assert!(read_all(&bytes, LABEL).is_ok());
    assert!(matches!(read_all(&bytes, "another"), Err(Error::Outdated)));
    for offset in 0..bytes.len() {
        let mut changed = bytes.clone();
        changed[offset] ^= 1 << (offset % 8);
        assert!(read_all(&changed, LABEL).is_err(), "{offset}");
        assert!(
            matches!(read_all(&bytes[..offset], LABEL), Err(Error::Damaged)),
            "{offset}"
        );
    }
}
