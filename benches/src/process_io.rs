//! Disk I/O of processes, from `/proc/PID/io` (proc_pid_io(5)).

use std::fs;

use anyhow::Context;

/// Octets of disk I/O since a process started.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Io {
    pub(crate) read_bytes: u64,
    /// A page counts each time it becomes dirty, even if only part of it is written.
    pub(crate) write_bytes: u64,
    /// The bytes of all read calls, also of those that the page cache has served.
    pub(crate) rchar: u64,
    /// The bytes of all write calls.
    pub(crate) wchar: u64,
}

/// Returns the I/O counters of one process.
///
/// # Errors
/// When the process does not exist or belongs to another user.
pub(crate) fn of(pid: u32) -> anyhow::Result<Io> {
    let file = format!("/proc/{pid}/io");
    let text = fs::read_to_string(&file).with_context(|| format!("read {file}"))?;
    parse(&text).with_context(|| format!("parse {file}"))
}

fn parse(text: &str) -> Option<Io> {
    let number = |name: &str| {
        let line = text.lines().find_map(|line| line.strip_prefix(name))?;
        line.strip_prefix(": ")?.parse().ok()
    };
    Some(Io {
        read_bytes: number("read_bytes")?,
        write_bytes: number("write_bytes")?,
        rchar: number("rchar")?,
        wchar: number("wchar")?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parser_does_not_confuse_cancelled_write_bytes_with_write_bytes() {
        let text = "rchar: 1\nwchar: 2\nread_bytes: 4096\nwrite_bytes: 8192\ncancelled_write_bytes: 5\n";
        let expected = Io {
            read_bytes: 4_096,
            write_bytes: 8_192,
            rchar: 1,
            wchar: 2,
        };
        assert_eq!(parse(text), Some(expected));
        assert_eq!(parse("rchar: 1\n"), None);
        assert!(of(std::process::id()).is_ok());
    }
}
