//! One system call, as strace writes it.

use std::path::Path;

/// A completed system call.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The name of the system call.
    pub name: String,
    /// What the call's descriptor refers to: a path, or `TCP:[local->remote]`.
    pub target: String,
    /// The other arguments, with strings as strace escapes them.
    pub arguments: String,
    /// When strace saw the call begin, in microseconds.
    pub began_us: u64,
    /// When strace saw the call end, in microseconds.
    pub ended_us: u64,
    /// The call's return value.
    pub return_value: i64,
}

impl Call {
    /// Parses a line of `strace -ff -ttt -T -yy`. Returns `None` unless it is a completed call with a descriptor.
    #[must_use]
    pub fn parse(line: &str) -> Option<Self> {
        let (began, rest) = line.split_once(' ')?;
        let (name, rest) = rest.split_once('(')?;
        let (_, rest) = rest.split_once('<')?;
        // A TCP descriptor has an arrow in it.
        let end = if rest.starts_with("TCP") { "]>" } else { ">" };
        let target_end = rest.find(end)? + end.len();
        let target = rest[..target_end - 1].to_owned();
        let (arguments, result) = rest[target_end..].rsplit_once(" = ")?;
        let (returned, took) = result.rsplit_once(" <")?;
        let returned = returned.split(' ').next()?.parse().ok()?;
        let began_us = microseconds(began)?;
        let took_us = microseconds(took.strip_suffix('>')?)?;
        Some(Self {
            name: name.to_owned(),
            target,
            arguments: arguments.to_owned(),
            began_us,
            ended_us: began_us + took_us,
            return_value: returned,
        })
    }

    /// Whether the call wrote to a file or a connection.
    #[must_use]
    pub fn is_write(&self) -> bool {
        ["write", "writev", "pwrite64", "sendto"].contains(&self.name.as_str())
    }

    /// Whether the call read from a file or a connection.
    #[must_use]
    pub fn is_read(&self) -> bool {
        ["read", "readv", "recvfrom"].contains(&self.name.as_str())
    }

    /// Whether the call made a file's bytes durable.
    #[must_use]
    pub fn is_sync(&self) -> bool {
        ["fdatasync", "fsync"].contains(&self.name.as_str()) && self.return_value == 0
    }

    /// Whether the call was on a client's connection to this port.
    #[must_use]
    pub fn is_at_port(&self, port: u16) -> bool {
        let local = self.target.split_once("->").map(|(local, _)| local);
        self.target.starts_with("TCP") && local.is_some_and(|local| local.ends_with(&format!(":{port}")))
    }

    /// Whether the call was on a write-ahead log below the directory `shelf`.
    #[must_use]
    pub fn is_on_log_of(&self, shelf: &Path) -> bool {
        let path = Path::new(&self.target);
        path.starts_with(shelf) && path.extension().is_some_and(|extension| extension == "log")
    }
}

/// Parses seconds with six decimals.
fn microseconds(seconds: &str) -> Option<u64> {
    let (whole, decimals) = seconds.split_once('.')?;
    if decimals.len() != 6 {
        return None;
    }
    Some(whole.parse::<u64>().ok()? * 1_000_000 + decimals.parse::<u64>().ok()?)
}
