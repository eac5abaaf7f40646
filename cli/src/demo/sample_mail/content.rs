//! The list of sample messages and their attachments. Everybody in them is fictional.

use mail_model::SpecialUse;

use self::Age::{DaysAgo, MinutesAgo};

/// The name of the account's owner, as the messages have it.
pub(super) const OWNER: &str = "Robin Hale";

pub(super) const CONTACTS: &str = include_str!("files/contacts.vcf");

/// The events of the week in which the demo starts.
pub(super) const WEEK: &str = include_str!("files/week.ics");

/// When a message was sent.
#[derive(Clone, Copy)]
pub(super) enum Age {
    MinutesAgo(i64),
    /// Days, and the hour and minute on that day.
    DaysAgo(i64, i8, i8),
}

pub(super) struct Sample {
    pub(super) name: &'static str,
    pub(super) folder: &'static str,
    pub(super) age: Age,
    /// IMAP flags and keywords, separated by spaces.
    pub(super) flags: &'static str,
    pub(super) template: &'static str,
}

macro_rules! sample {
    ($name:literal, $folder:literal, $age:expr, $flags:literal) => {
        Sample {
            name: $name,
            folder: $folder,
            age: $age,
            flags: $flags,
            template: include_str!(concat!("messages/", $name, ".eml")),
        }
    };
}

/// A folder and its special use.
pub(super) type Folder = (&'static str, Option<SpecialUse>);

pub(super) const OFFICE_FOLDERS: &[Folder] = &[("INBOX", None), ("Sent", Some(SpecialUse::Sent))];

pub(super) const FOLDERS: &[Folder] = &[
    ("INBOX", None),
    ("Drafts", Some(SpecialUse::Drafts)),
    ("Sent", Some(SpecialUse::Sent)),
    ("Archive", Some(SpecialUse::Archive)),
    ("Junk", Some(SpecialUse::Junk)),
    ("Trash", Some(SpecialUse::Trash)),
    ("Projects", None),
    ("Projects/Spectrograph", None),
    ("Projects/Telescope", None),
];

/// Newest first, at whatever time of day the demo starts.
pub(super) const SAMPLES: &[Sample] = &[
    sample!("welcome", "INBOX", MinutesAgo(1), ""),
    sample!("nights-5", "INBOX", MinutesAgo(18), "work"),
    sample!("light-curve", "INBOX", MinutesAgo(47), r"\Flagged work"),
    sample!("targets", "Drafts", MinutesAgo(65), r"\Seen \Draft"),
    sample!("cake", "INBOX", MinutesAgo(95), r"\Seen"),
    sample!("seminar", "INBOX", MinutesAgo(170), ""),
    sample!("newsletter", "INBOX", MinutesAgo(260), r"\Seen"),
    sample!("hotel", "INBOX", DaysAgo(1, 16, 20), r"\Seen \Flagged travel"),
    sample!("nights-4", "Sent", DaysAgo(1, 13, 5), r"\Seen"),
    sample!("nights-3", "INBOX", DaysAgo(1, 11, 37), r"\Seen \Answered work"),
    sample!("paper", "INBOX", DaysAgo(1, 9, 48), r"\Seen work"),
    sample!("phishing", "Junk", DaysAgo(1, 3, 12), "$Junk $Phishing"),
    sample!("mirror", "INBOX", DaysAgo(2, 14, 31), r"\Seen"),
    sample!("nights-2", "Sent", DaysAgo(2, 10, 2), r"\Seen"),
    sample!("nights-1", "INBOX", DaysAgo(2, 9, 14), r"\Seen \Answered work"),
    sample!("desert", "INBOX", DaysAgo(3, 12, 10), r"\Seen"),
    sample!("dome", "Projects/Telescope", DaysAgo(3, 8, 50), "work"),
    sample!("filters", "Sent", DaysAgo(4, 11, 16), r"\Seen"),
    sample!("visit", "INBOX", DaysAgo(4, 8, 25), r"\Seen travel"),
    sample!("library", "INBOX", DaysAgo(5, 10, 0), r"\Seen"),
    sample!("talk-reply", "Sent", DaysAgo(6, 17, 3), r"\Seen"),
    sample!("talk", "INBOX", DaysAgo(6, 15, 42), r"\Seen \Answered travel"),
    sample!("walk", "INBOX", DaysAgo(8, 17, 55), r"\Seen"),
    sample!("camera", "Projects/Telescope", DaysAgo(10, 14, 5), r"\Seen work"),
    sample!("plan", "Projects", DaysAgo(12, 9, 30), r"\Seen work"),
    sample!("grating", "Projects/Spectrograph", DaysAgo(15, 11, 22), r"\Seen work"),
    sample!("grant", "Archive", DaysAgo(21, 10, 8), r"\Seen \Flagged"),
    sample!("keys", "Archive", DaysAgo(34, 13, 40), r"\Seen"),
];

/// The mail of the shared account, newest first.
pub(super) const OFFICE_SAMPLES: &[Sample] = &[
    sample!("office-parcel", "INBOX", MinutesAgo(25), ""),
    sample!("office-invoice", "INBOX", MinutesAgo(140), r"\Flagged"),
    sample!("office-tour-2", "Sent", DaysAgo(1, 14, 10), r"\Seen"),
    sample!("office-tour-1", "INBOX", DaysAgo(1, 10, 45), r"\Seen \Answered"),
];

pub(super) const ATTACHMENTS: &[(&str, &[u8])] = &[
    ("light-curve.png", include_bytes!("files/light-curve.png")),
    ("observing-notes.pdf", include_bytes!("files/observing-notes.pdf")),
    ("photometry.csv", include_bytes!("files/photometry.csv")),
];
