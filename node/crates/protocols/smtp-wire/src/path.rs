//! Reads the paths of MAIL and RCPT (RFC 5321 4.1.2), with UTF-8 (RFC 6531 3.3).
//!
//! Lenient where other servers are. Dots may appear anywhere in an unquoted local part, because some providers once issued such
//! addresses. Brackets or the domain may be missing, as old devices send them. Source routes are parsed and dropped (RFC 5321
//! appendix C).

use std::net::IpAddr;

use mail_model::{Domain, Host, LOCAL_BYTES_MAX, Mailbox, is_atom_byte};

/// A path, written in angle brackets or terminated by a space.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Path {
    Null,
    Postmaster,
    /// A local part without a domain.
    Name,
    Mailbox(Mailbox),
}

/// The input is not a valid path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct BadPath;

/// Reads a path at the start of `input`, and returns what follows it.
pub(crate) fn read_path(input: &[u8]) -> Result<(Path, &[u8]), BadPath> {
    let Some(inside) = input.strip_prefix(b"<") else {
        let end = input.iter().position(|byte| *byte == b' ').unwrap_or(input.len());
        let (bare, rest) = input.split_at(end);
        return match read_inside(bare)? {
            (path @ Path::Mailbox(_), []) => Ok((path, rest)),
            _ => Err(BadPath),
        };
    };
    if let Some(rest) = inside.strip_prefix(b">") {
        return Ok((Path::Null, rest));
    }
    match read_inside(inside)? {
        (path, [b'>', rest @ ..]) => Ok((path, rest)),
        _ => Err(BadPath),
    }
}

/// Parses the content of the brackets, and returns the remaining input.
fn read_inside(input: &[u8]) -> Result<(Path, &[u8]), BadPath> {
    let (local, rest) = read_local(skip_source_route(input)?)?;
    let Some(rest) = rest.strip_prefix(b"@") else {
        let is_postmaster = local.eq_ignore_ascii_case("postmaster");
        return Ok((if is_postmaster { Path::Postmaster } else { Path::Name }, rest));
    };
    let end = rest.iter().position(|byte| *byte == b'>').unwrap_or(rest.len());
    let (host, rest) = rest.split_at(end);
    let mailbox = Mailbox::new(local, read_host(host)?).ok_or(BadPath)?;
    Ok((Path::Mailbox(mailbox), rest))
}

/// Skips a source route, `@a,@b:`, in front of the mailbox.
fn skip_source_route(input: &[u8]) -> Result<&[u8], BadPath> {
    if !input.starts_with(b"@") {
        return Ok(input);
    }
    let end = input.iter().position(|byte| *byte == b':').ok_or(BadPath)?;
    for hop in input[..end].split(|byte| *byte == b',') {
        read_domain(hop.strip_prefix(b"@").ok_or(BadPath)?)?;
    }
    Ok(&input[end + 1..])
}

fn read_local(input: &[u8]) -> Result<(String, &[u8]), BadPath> {
    let (local, rest) = match input.strip_prefix(b"\"") {
        Some(quoted) => read_quoted(quoted)?,
        None => {
            let end = input
                .iter()
                .position(|byte| !is_atom_byte(*byte) && *byte != b'.')
                .unwrap_or(input.len());
            (input[..end].to_vec(), &input[end..])
        }
    };
    if local.is_empty() || local.len() > LOCAL_BYTES_MAX {
        return Err(BadPath);
    }
    Ok((String::from_utf8(local).map_err(|_| BadPath)?, rest))
}

/// Reads the text after an opening quote, up to the closing quote.
fn read_quoted(input: &[u8]) -> Result<(Vec<u8>, &[u8]), BadPath> {
    let mut local = Vec::new();
    let mut bytes = input.iter().enumerate();
    while let Some((at, byte)) = bytes.next() {
        let byte = match byte {
            b'"' => return Ok((local, &input[at + 1..])),
            b'\\' => bytes.next().map_or(0, |(_, escaped)| *escaped),
            byte => *byte,
        };
        if byte.is_ascii_control() {
            return Err(BadPath);
        }
        local.push(byte);
    }
    Err(BadPath)
}

fn read_host(input: &[u8]) -> Result<Host, BadPath> {
    match input.strip_prefix(b"[") {
        None => read_domain(input).map(Host::Domain),
        Some(rest) => rest
            .strip_suffix(b"]")
            .and_then(read_literal)
            .map(Host::Literal)
            .ok_or(BadPath),
    }
}

fn read_literal(input: &[u8]) -> Option<IpAddr> {
    let text = std::str::from_utf8(input).ok()?;
    match text.split_at_checked(5) {
        Some((tag, address)) if tag.eq_ignore_ascii_case("IPv6:") => Some(IpAddr::V6(address.parse().ok()?)),
        _ => Some(IpAddr::V4(text.parse().ok()?)),
    }
}

fn read_domain(input: &[u8]) -> Result<Domain, BadPath> {
    let is_legal = |byte: &u8| !byte.is_ascii() || byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_');
    if !input.iter().all(is_legal) {
        return Err(BadPath);
    }
    let text = std::str::from_utf8(input).map_err(|_| BadPath)?;
    Domain::new(text).map_err(|_| BadPath)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_and_format(text: &str) -> String {
        match read_path(text.as_bytes()) {
            Ok((Path::Null, rest)) => format!("null|{}", String::from_utf8_lossy(rest)),
            Ok((Path::Postmaster, rest)) => format!("postmaster|{}", String::from_utf8_lossy(rest)),
            Ok((Path::Name, rest)) => format!("name|{}", String::from_utf8_lossy(rest)),
            Ok((Path::Mailbox(mailbox), rest)) => format!("{mailbox}|{}", String::from_utf8_lossy(rest)),
            Err(fault) => format!("{fault:?}"),
        }
    }

    #[test]
    fn valid_paths_are_parsed() {
        for (text, expected) in [
            ("<>", "null|"),
            ("<> SIZE=1", "null| SIZE=1"),
            ("<PostMaster>", "postmaster|"),
            ("<Ann@Example.ORG> X", "Ann@example.org| X"),
            ("<@a.example,@b.example:user@c.example>", "user@c.example|"),
            ("<\"a b>c\"@d.example>", "\"a b>c\"@d.example|"),
            ("<\"plain\"@d.example>", "plain@d.example|"),
            ("<\"a\\\"b\"@d.example>", "\"a\\\"b\"@d.example|"),
            ("<a..b.@d.example>", "\"a..b.\"@d.example|"),
            ("<Jörg@Bücher.example>", "Jörg@xn--bcher-kva.example|"),
            ("<\"ä ö\"@b>", "\"ä ö\"@b|"),
            ("<root> X", "name| X"),
            ("scanner@lab.example", "scanner@lab.example|"),
            ("scanner@lab.example SIZE=1", "scanner@lab.example| SIZE=1"),
            ("<a@[192.0.2.1]>", "a@[192.0.2.1]|"),
            ("<a@[IPv6:2001:DB8::1]>", "a@[IPv6:2001:db8::1]|"),
        ] {
            assert_eq!(parse_and_format(text), expected, "{text}");
        }
    }

    #[test]
    fn invalid_paths_are_refused() {
        for text in [
            "",
            "a",
            "postmaster",
            "a@b>",
            "a@b,c@d",
            "<a@b",
            "<a@>",
            "<@b>",
            "<@a,b:c@d>",
            "<a b@c>",
            "<\"a@b>",
            "<\"\"@b>",
            "<\"a\\",
            "<a@[192.0.2]>",
            "<a@[x]>",
            "<a@[IPv6:1]>",
            "<a@b@c>",
            "<a@-b>",
            "<a@b..c>",
            "<a\u{9b}@b>",
        ] {
            assert_eq!(parse_and_format(text), "BadPath", "{text}");
        }
        assert_eq!(read_path(b"<\xe4@b>"), Err(BadPath));
        let long = format!("<{}@b>", "x".repeat(LOCAL_BYTES_MAX + 1));
        assert_eq!(parse_and_format(&long), "BadPath");
    }
}
