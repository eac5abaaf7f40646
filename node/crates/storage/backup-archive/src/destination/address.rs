//! Parses and formats the address of a backup destination.
//!
//! Invariant: no part of a valid address can become an option of `ssh`, shell code, or another part of a URL.

use std::fmt;
use std::net::Ipv6Addr;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use jiff::Timestamp;

use crate::limits::DESTINATION_ADDRESS_BYTES_MAX;

const ACCEPTED_FORMS: &str =
    "write a destination as /DIRECTORY, USER@HOST:DIRECTORY, ssh://USER@HOST:PORT/DIRECTORY or s3://BUCKET/PREFIX";

/// The location of an archive. An address contains no secret, and its text form parses back to the same address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Address {
    /// A local directory, given by its absolute path.
    Dir(PathBuf),
    /// A directory on another machine, reached over SSH.
    Ssh(SshAddress),
    /// An S3 bucket, or a prefix within a bucket.
    S3(S3Address),
}

/// A directory on a host that is reached over SSH.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SshAddress {
    pub(super) user: Option<String>,
    /// A name, or an IP address without brackets.
    pub(super) host: String,
    pub(super) port: Option<u16>,
    /// An absolute path, or a path relative to the user's home directory. Contains no quote and no backslash.
    pub(super) dir: String,
}

/// An S3 bucket and a key prefix.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct S3Address {
    pub(super) bucket: String,
    /// The key prefix, without a slash at either end. May be empty.
    pub(super) prefix: String,
    /// Selects the original versions of overwritten files, and of the files that were deleted since this time. It is written as
    /// `@TIME`, or as `@versions` for the start of 1970.
    pub(super) versions_since: Option<Timestamp>,
}

impl Address {
    /// The address of the current files at this location.
    #[must_use]
    pub fn without_versions(&self) -> Self {
        let mut current = self.clone();
        if let Self::S3(address) = &mut current {
            address.versions_since = None;
        }
        current
    }

    /// Whether the address selects older versions in a bucket, which can only be read.
    #[must_use]
    pub fn reads_versions(&self) -> bool {
        matches!(self, Self::S3(address) if address.versions_since.is_some())
    }
}

/// The error of parsing an address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct InvalidAddress(&'static str);

fn require(condition: bool, rule: &'static str) -> Result<(), InvalidAddress> {
    condition.then_some(()).ok_or(InvalidAddress(rule))
}

/// Whether a text has only letters, digits, dots, dashes and underscores, and begins with neither dot nor dash.
pub(super) fn is_safe_name(text: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    !text.is_empty() && !text.starts_with(['-', '.']) && text.bytes().all(is_plain)
}

impl FromStr for Address {
    type Err = InvalidAddress;

    fn from_str(text: &str) -> Result<Self, InvalidAddress> {
        require(
            text.len() <= DESTINATION_ADDRESS_BYTES_MAX,
            "the address of the destination is too long",
        )?;
        require(
            !text.contains(char::is_control),
            "the address of a destination must not contain control characters",
        )?;
        if text.starts_with('/') {
            return Ok(Self::Dir(Path::new(text).components().collect()));
        }
        match text.split_once("://") {
            Some((scheme, rest)) if scheme.eq_ignore_ascii_case("ssh") => SshAddress::from_url(rest).map(Self::Ssh),
            Some((scheme, rest)) if scheme.eq_ignore_ascii_case("s3") => S3Address::from_url(rest).map(Self::S3),
            Some(_) => Err(InvalidAddress(ACCEPTED_FORMS)),
            None => {
                let (login, dir) = split_login(text).ok_or(InvalidAddress(ACCEPTED_FORMS))?;
                // These are mistyped URLs, not host names.
                require(!["s3", "ssh"].contains(&login) && !login.contains('/'), ACCEPTED_FORMS)?;
                SshAddress::new(login, None, dir).map(Self::Ssh)
            }
        }
    }
}

/// Splits at the first colon that is not within the brackets of an IPv6 address.
fn split_login(text: &str) -> Option<(&str, &str)> {
    let colon = text.find(':')?;
    let colon = if text[..colon].contains('[') {
        text.find("]:")? + 1
    } else {
        colon
    };
    Some((&text[..colon], &text[colon + 1..]))
}

impl SshAddress {
    fn from_url(after_scheme: &str) -> Result<Self, InvalidAddress> {
        let (authority, dir) = after_scheme.split_at(after_scheme.find('/').ok_or(InvalidAddress(ACCEPTED_FORMS))?);
        let Some((login, port)) = split_login(authority) else {
            return Self::new(authority, None, dir);
        };
        require(
            !port.contains('@'),
            "the address must not contain a password: SSH uses a key",
        )?;
        let port = port.parse().ok().filter(|port| *port > 0);
        require(port.is_some(), "the port must be a number from 1 to 65535")?;
        Self::new(login, port, dir)
    }

    fn new(login: &str, port: Option<u16>, dir: &str) -> Result<Self, InvalidAddress> {
        let (user, host) = login
            .split_once('@')
            .map_or((None, login), |(user, host)| (Some(user), host));
        let ip = host.strip_prefix('[').and_then(|host| host.strip_suffix(']'));
        let ip = ip.filter(|ip| ip.parse::<Ipv6Addr>().is_ok());
        require(
            user.is_none_or(is_safe_name) && (ip.is_some() || is_safe_name(host)),
            "user and host may contain only letters, digits, '.', '-' and '_', and must not begin with '.' or '-'",
        )?;
        let in_home = dir.strip_prefix("~/").or_else(|| dir.strip_prefix("/~/"));
        let dir = in_home.map_or(dir, |dir| dir.trim_start_matches('/'));
        let dir = dir.trim_end_matches('/');
        require(
            !dir.is_empty() && !dir.starts_with('~'),
            "the address must name a directory on the host",
        )?;
        require(
            !dir.contains(['\'', '\\']),
            "a remote directory must not contain a quote or a backslash",
        )?;
        Ok(Self {
            user: user.map(str::to_owned),
            host: ip.unwrap_or(host).to_ascii_lowercase(),
            port,
            dir: dir.to_owned(),
        })
    }

    /// Whether the address includes a user name.
    #[must_use]
    pub fn has_user(&self) -> bool {
        self.user.is_some()
    }

    /// The names under which `ssh` looks up the host in `known_hosts`, in lookup order.
    #[must_use]
    pub fn known_hosts_names(&self) -> Vec<String> {
        let with_port = self.port.filter(|port| *port != 22);
        let with_port = with_port.map(|port| format!("[{}]:{port}", self.host));
        with_port.into_iter().chain([self.host.clone()]).collect()
    }
}

impl S3Address {
    fn from_url(after_scheme: &str) -> Result<Self, InvalidAddress> {
        let (path, versions_since) = match after_scheme.split_once('@') {
            None => (after_scheme, None),
            Some((path, "versions")) => (path, Some(Timestamp::UNIX_EPOCH)),
            Some((path, time)) => {
                let rule = "write the older versions of a bucket as s3://BUCKET/PREFIX@versions, or with a time such as \
                            @2026-03-01T14:30:00Z";
                (path, Some(time.parse().map_err(|_| InvalidAddress(rule))?))
            }
        };
        let (bucket, prefix) = path.split_once('/').unwrap_or((path, ""));
        let prefix = prefix.trim_matches('/');
        require(
            is_safe_name(bucket) && (prefix.is_empty() || prefix.split('/').all(is_safe_name)),
            "a bucket and the parts of a prefix may contain only letters, digits, '.', '-' and '_'; the server is named by --s3-endpoint",
        )?;
        let (bucket, prefix) = (bucket.to_owned(), prefix.to_owned());
        Ok(Self {
            bucket,
            prefix,
            versions_since,
        })
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Dir(dir) => dir.display().fmt(f),
            Self::Ssh(address) => address.fmt(f),
            Self::S3(address) => address.fmt(f),
        }
    }
}

impl fmt::Display for SshAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let user = self.user.as_ref().map(|user| format!("{user}@")).unwrap_or_default();
        let (open, close) = if self.host.contains(':') { ("[", "]") } else { ("", "") };
        let port = self.port.map(|port| format!(":{port}")).unwrap_or_default();
        let home = if self.dir.starts_with('/') { "" } else { "/~/" };
        write!(f, "ssh://{user}{open}{}{close}{port}{home}{}", self.host, self.dir)
    }
}

impl fmt::Display for S3Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let slash = if self.prefix.is_empty() { "" } else { "/" };
        write!(f, "s3://{}{slash}{}", self.bucket, self.prefix)?;
        match self.versions_since {
            None => Ok(()),
            Some(since) if since == Timestamp::UNIX_EPOCH => f.write_str("@versions"),
            Some(since) => write!(f, "@{since}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn address_round_trips_through_text() {
        for (input, canonical) in [
            ("/mnt//my backup/", "/mnt/my backup"),
            ("ann@Vault.example:mail", "ssh://ann@vault.example/~/mail"),
            ("ann@vault:~/mail/", "ssh://ann@vault/~/mail"),
            ("ann@vault:/~/mail", "ssh://ann@vault/~/mail"),
            ("vault:/srv/a b;$(c)", "ssh://vault/srv/a b;$(c)"),
            ("ann@[2001:db8::1]:/srv", "ssh://ann@[2001:db8::1]/srv"),
            ("SSH://ann@[::1]:2222/srv/a:b", "ssh://ann@[::1]:2222/srv/a:b"),
            ("s3://bucket/mail/@versions", "s3://bucket/mail@versions"),
            (
                "s3://bucket@2026-03-01T14:30:00+01:00",
                "s3://bucket@2026-03-01T13:30:00Z",
            ),
            ("s3://bucket/", "s3://bucket"),
            ("s3://bucket/site/mail/", "s3://bucket/site/mail"),
        ] {
            let address: Address = input.parse().unwrap();
            assert_eq!(
                (address.to_string().as_str(), canonical.parse()),
                (canonical, Ok(address))
            );
        }
    }

    #[test]
    fn ambiguous_addresses_are_rejected() {
        let texts = "|backup|./a:b|/a\nb|https://a/b|s3:bucket|ssh:/a/b|vault:|vault:~|vault:a'b|-oX=y:a|-l@vault:a|a b@vault:a|\
            a@b@c:d|a@$(b):c|a@[b]:c|ssh://vault|ssh://a:secret@vault/b|ssh://vault:0/a|ssh://vault:70000/a|s3://|s3://a:9000/b|\
            s3://a/../b|s3://a/b?c|s3://a/b@|s3://key@a/b";
        for text in texts.split('|') {
            assert!(text.parse::<Address>().is_err(), "{text}");
        }
    }
}
