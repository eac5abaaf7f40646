//! The path of the secret link by which anybody can read a calendar.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use mail_model::AccountId;

/// How the path of each link begins.
pub const CALENDAR_LINKS_PATH: &str = "/calendar/";

/// What a link says. It has no address, so it survives the renaming of its account.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct CalendarLink {
    /// The account that has the calendar.
    pub account: AccountId,
    /// Random bytes. The calendar stores only their hash.
    pub secret: [u8; 24],
}

impl CalendarLink {
    /// The path of its URL.
    #[must_use]
    pub fn path(&self) -> String {
        let secret = URL_SAFE_NO_PAD.encode(self.secret);
        format!("{CALENDAR_LINKS_PATH}{}/{secret}.ics", self.account.0)
    }

    /// The inverse of [`Self::path`].
    #[must_use]
    pub fn parse(path: &str) -> Option<Self> {
        let (account, file) = path.strip_prefix(CALENDAR_LINKS_PATH)?.split_once('/')?;
        let secret = URL_SAFE_NO_PAD.decode(file.strip_suffix(".ics")?).ok()?;
        Some(Self {
            account: AccountId(account.parse().ok()?),
            secret: secret.try_into().ok()?,
        })
    }
}
