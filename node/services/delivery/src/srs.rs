//! The Sender Rewriting Scheme (SRS). Forwarded mail leaves with a sender in one of our domains, so that it passes SPF at the
//! remote server. That address encodes the original sender, and a bounce to it is routed back there.
//!
//! | sender | becomes |
//! |---|---|
//! | `ann@a.org` | `SRS0=HASH=DAY=a.org=ann@ours` |
//! | `SRS0=rest@b.org` | `SRS1=HASHDAY=b.org==rest@ours`, which leads back to `b.org` |
//! | `SRS1=hash=b.org==rest@c.org` | the same |
//! | any for which that has over 64 octets before the `@` | `SRS0=HASH=DAY=short=TOKEN@ours`; the token names the mail group that stores the sender |
//!
//! Invariants
//! - Only an address that this cluster created in the last [`SRS_DAYS`] days can be reversed. The hash covers the whole address,
//!   including our domain.
//! - Letter case is ignored, because servers change it.
//!
//! Must not know: the clock, where keys come from.

use aws_lc_rs::constant_time::verify_slices_are_equal;
use mail_model::{Domain, GroupId, Host, Mailbox};
use mailstore::SenderToken;
use mailstore::record::StoredSender;

use super::limits::{SRS_DAYS, SRS_LOCAL_BYTES_MAX};

const DAY_MS: u64 = 86_400_000;
const KEY_LEN: usize = 32;
const BASE32: &[u8; 32] = b"abcdefghijklmnopqrstuvwxyz234567";
/// Characters of a hash: 40 bits, enough against an attacker who gets one guess per RCPT.
const HASH_LEN: usize = 8;
/// Takes the place of the sender's domain in a short address. No other site has a name without a dot.
const SHORT_DOMAIN: &str = "short";

/// The SRS keys of the cluster: the current key first, then former keys.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct SrsKeys {
    keys: Vec<[u8; KEY_LEN]>,
    /// When the current key was created.
    created_ms: u64,
}

/// Whether a local part looks like a rewritten one.
pub(super) fn is_rewritten(local: &str) -> bool {
    strip_tag("SRS0", local).or(strip_tag("SRS1", local)).is_some()
}

/// Whether the local part of this address, quoted if necessary, is short enough for every server.
pub(super) fn is_short_enough(address: &Mailbox) -> bool {
    address
        .to_string()
        .rfind('@')
        .is_some_and(|len| len <= SRS_LOCAL_BYTES_MAX)
}

/// The token, if `original` was decoded from a short address.
pub(super) fn token_in(original: &Mailbox) -> Option<SenderToken> {
    let is_short = matches!(original.host(), Host::Domain(domain) if domain.as_str() == SHORT_DOMAIN);
    let number = u128::from_str_radix(original.local(), 16).ok().filter(|_| is_short)?;
    Some(SenderToken(number.to_be_bytes()))
}

/// Returns the text after a tag, including its separator.
fn strip_tag<'a>(tag: &str, local: &'a str) -> Option<&'a str> {
    let (found, rest) = local.split_at_checked(tag.len())?;
    (found.eq_ignore_ascii_case(tag) && rest.starts_with(['=', '+', '-'])).then_some(rest)
}

impl SrsKeys {
    /// Reads the content of the secret. `None` if it has no key.
    pub(super) fn new(secret: &[u8], made_ms: u64) -> Option<Self> {
        let keys = secret.as_chunks::<KEY_LEN>().0.to_vec();
        (!keys.is_empty()).then_some(Self {
            keys,
            created_ms: made_ms,
        })
    }

    /// Returns the SRS address for mail that `local_domain` forwards. `None` if `sender` cannot be encoded: it is too long, or
    /// has no domain.
    pub(super) fn rewrite(&self, sender: &Mailbox, local_domain: &Domain, now_ms: u64) -> Option<Mailbox> {
        let Host::Domain(sender_domain) = sender.host() else {
            return None;
        };
        let (day, local) = (day_stamp(now_ms / DAY_MS), sender.local());
        let hash = |tag, original: &str| hash(&self.keys[0], tag, &day, original, local_domain);
        let to_first_hop = match (strip_tag("SRS0", local), strip_tag("SRS1", local)) {
            (Some(rest), _) => Some(format!("{sender_domain}={rest}")),
            (_, Some(rest)) => rest[1..].split_once('=').map(|(_, original)| original.to_owned()),
            _ => None,
        };
        let local = match to_first_hop.filter(|original| target("SRS0", original).is_some()) {
            Some(original) => format!("SRS1={}{day}={original}", hash("SRS1", &original)),
            None => {
                let original = format!("{sender_domain}={local}");
                format!("SRS0={}={day}={original}", hash("SRS0", &original))
            }
        };
        Mailbox::new(local, Host::Domain(local_domain.clone()))
    }

    /// A short address for `sender`, and what `group` has to store for it. `None` if the sender has no domain.
    pub(super) fn shorten(
        &self,
        sender: &Mailbox,
        local_domain: &Domain,
        group: GroupId,
        now_ms: u64,
    ) -> Option<(Mailbox, StoredSender)> {
        let Host::Domain(_) = sender.host() else {
            return None;
        };
        let hash = blake3::keyed_hash(&self.keys[0], format!("token\0{sender}").as_bytes());
        let token = SenderToken::new(*hash.as_bytes().first_chunk()?, group);
        let short = Mailbox::parse(&format!("{:032x}@{SHORT_DOMAIN}", u128::from_be_bytes(token.0)))?;
        let sender = sender.clone();
        Some((
            self.rewrite(&short, local_domain, now_ms)?,
            StoredSender { token, sender },
        ))
    }

    /// Returns the address that a bounce to `address` goes to. `None` unless this cluster created `address` recently.
    pub(super) fn reverse(&self, address: &Mailbox, now_ms: u64) -> Option<Mailbox> {
        let Host::Domain(local_domain) = address.host() else {
            return None;
        };
        let (tag, signature, day, original, prefix) = match strip_tag("SRS0", address.local()) {
            Some(rest) => {
                let (signature, rest) = rest[1..].split_once('=')?;
                let (day, original) = rest.split_once('=')?;
                ("SRS0", signature, day, original, "")
            }
            None => {
                let (hash_and_day, original) = strip_tag("SRS1", address.local())?[1..].split_once('=')?;
                let (signature, day) = hash_and_day.split_at_checked(HASH_LEN)?;
                ("SRS1", signature, day, original, "SRS0")
            }
        };
        let today = now_ms / DAY_MS;
        // The clock of another node may be past midnight already.
        let creation_day = (today.saturating_sub(SRS_DAYS)..=today + 1)
            .find(|candidate| day_stamp(*candidate).eq_ignore_ascii_case(day))?;
        // A removed node knows the former keys, so they are valid only for addresses created before the rotation.
        let usable_keys = if creation_day <= self.created_ms / DAY_MS {
            self.keys.len()
        } else {
            1
        };
        let signature = signature.to_ascii_lowercase();
        let is_signed_by = |key| {
            verify_slices_are_equal(
                hash(key, tag, day, original, local_domain).as_bytes(),
                signature.as_bytes(),
            )
            .is_ok()
        };
        self.keys[..usable_keys]
            .iter()
            .any(is_signed_by)
            .then(|| target(prefix, original))?
    }
}

/// The mailbox that `domain=local` stands for, with a prefix before its local part.
fn target(prefix: &str, original: &str) -> Option<Mailbox> {
    let (domain, local) = original.split_once('=')?;
    Mailbox::new(format!("{prefix}{local}"), Host::Domain(Domain::new(domain).ok()?))
}

/// A day since 1970 as two letters. They repeat after 1,024 days.
fn day_stamp(day: u64) -> String {
    [day >> 5, day].map(letter).iter().collect()
}

fn letter(bits: u64) -> char {
    char::from(BASE32[(bits % 32) as usize])
}

fn hash(key: &[u8; KEY_LEN], tag: &str, day: &str, original: &str, local_domain: &Domain) -> String {
    // NUL is a safe separator, because no part contains a control character.
    let text = [tag, day, original, local_domain.as_str()]
        .join("\0")
        .to_ascii_lowercase();
    let hash = blake3::keyed_hash(key, text.as_bytes());
    hash.as_bytes()[..HASH_LEN]
        .iter()
        .map(|byte| letter((*byte).into()))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: u64 = 20_000 * DAY_MS;

    fn mailbox(text: &str) -> Mailbox {
        let (local, domain) = text.rsplit_once('@').unwrap();
        Mailbox::new(local.to_owned(), Host::Domain(Domain::new(domain).unwrap())).unwrap()
    }

    fn keys(secret: &[u8], made_ms: u64) -> SrsKeys {
        let secret: Vec<_> = secret.iter().flat_map(|byte| [*byte; KEY_LEN]).collect();
        SrsKeys::new(&secret, made_ms).unwrap()
    }

    fn rewritten(keys: &SrsKeys, sender: &str, now_ms: u64) -> String {
        let local_domain = Domain::new("ours.org").unwrap();
        keys.rewrite(&mailbox(sender), &local_domain, now_ms)
            .unwrap()
            .to_string()
    }

    fn reversed(keys: &SrsKeys, address: &str, now_ms: u64) -> Option<String> {
        keys.reverse(&mailbox(address), now_ms).map(|to| to.to_string())
    }

    #[test]
    fn a_bounce_finds_the_sender_or_the_first_forwarder() {
        let keys = keys(&[1], 0);
        for (sender, tag, end, bounce_target) in [
            ("Ann=x+y@a.org", "SRS0=", "=ra=a.org=Ann=x+y", "Ann=x+y@a.org"),
            (
                "SRS0=h=t=a.org=ann@b.org",
                "SRS1=",
                "ra=b.org==h=t=a.org=ann",
                "SRS0=h=t=a.org=ann@b.org",
            ),
            (
                "srs1=x=b.org=+h=t=a.org=ann@c.org",
                "SRS1=",
                "ra=b.org=+h=t=a.org=ann",
                "SRS0+h=t=a.org=ann@b.org",
            ),
            ("SRS1=odd@c.org", "SRS0=", "=ra=c.org=SRS1=odd", "SRS1=odd@c.org"),
        ] {
            let address = rewritten(&keys, sender, NOW);
            assert_eq!(address, format!("{tag}{}{end}@ours.org", &address[5..][..HASH_LEN]));
            assert_eq!(reversed(&keys, &address, NOW).as_deref(), Some(bounce_target));
            for changed in [address.to_lowercase(), address.to_uppercase()] {
                assert!(
                    reversed(&keys, &changed, NOW)
                        .unwrap()
                        .eq_ignore_ascii_case(bounce_target)
                );
            }
        }
        let long = mailbox(&format!("{}@a.org", "x".repeat(mail_model::LOCAL_BYTES_MAX)));
        assert_eq!(keys.rewrite(&long, &Domain::new("ours.org").unwrap(), NOW), None);
    }

    #[test]
    fn modified_or_expired_address_is_rejected() {
        let keys = keys(&[1], 0);
        for sender in ["ann@a.org", "SRS0=h=t=a.org=ann@b.org"] {
            let address = rewritten(&keys, sender, NOW);
            assert!(reversed(&keys, &address, NOW + SRS_DAYS * DAY_MS).is_some());
            assert_eq!(reversed(&keys, &address, NOW + (SRS_DAYS + 1) * DAY_MS), None);
            let hash = &address[5..][..HASH_LEN];
            for (part, other) in [
                ("ann", "eve"),
                (".org=", ".net="),
                ("ra=", "rb="),
                ("@ours", "@also"),
                (hash, ""),
            ] {
                assert_eq!(reversed(&keys, &address.replace(part, other), NOW), None, "{part}");
            }
        }
    }

    #[test]
    fn former_key_is_valid_only_for_addresses_made_before_rotation() {
        let (former, current) = (keys(&[1], 0), keys(&[2, 1], NOW));
        let later = NOW + 2 * DAY_MS;
        assert!(reversed(&current, &rewritten(&former, "ann@a.org", NOW), later).is_some());
        assert_eq!(reversed(&current, &rewritten(&former, "ann@a.org", later), later), None);
    }
}
