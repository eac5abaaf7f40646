//! Classifies real messages. The files have only numbers as names, so their kinds are taken from their fields.

#[path = "../suite/bounce_reader/any_bytes.rs"]
mod any_bytes;

use std::fs;
use std::path::PathBuf;

use bounce_reader::Bounce;

use crate::bounce_reader::any_bytes::checked;

/// The path, the text in lower case and the verdict of each message.
fn classified(folder: &str) -> Vec<(PathBuf, String, Bounce)> {
    let paths = test_data::message_files(&format!("corpus/{folder}")).into_iter();
    Vec::from_iter(paths.map(|path| {
        let bytes = fs::read(&path).unwrap();
        (
            path,
            String::from_utf8_lossy(&bytes).to_ascii_lowercase(),
            checked(&bytes),
        )
    }))
}

fn is_no_failure(text: &str) -> bool {
    let has_line = |start: &str| text.lines().any(|line| line.starts_with(start));
    let mut header = text.lines().take_while(|line| !line.is_empty());
    let vacation = ["subject: automatic reply", "subject: auto reply", "subject: away"];
    header.any(|line| vacation.iter().any(|start| line.starts_with(start)))
        || has_line("feedback-type:")
        || has_line("action: delayed") && !has_line("action: failed")
}

#[test]
fn real_bounces_are_recognised_and_no_delay_vacation_reply_or_feedback_counts() {
    let (mut others, mut recognised) = (0, 0);
    for (path, text, bounce) in classified("sisimai") {
        println!("{}\t{bounce:?}", path.display());
        if is_no_failure(&text) {
            assert!(
                !matches!(bounce, Bounce::Failed { .. }),
                "{}: {bounce:?}",
                path.display()
            );
        } else {
            others += 1;
            recognised += usize::from(matches!(bounce, Bounce::Failed { .. } | Bounce::Rejected { .. }));
        }
    }
    assert!(recognised * 100 >= others * 90, "{recognised} of {others}");
}

#[test]
fn no_ordinary_post_counts() {
    for (path, _, bounce) in classified("mlarchive") {
        assert!(
            !matches!(bounce, Bounce::Failed { .. }),
            "{}: {bounce:?}",
            path.display()
        );
    }
}
