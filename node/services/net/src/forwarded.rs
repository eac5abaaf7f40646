//! Reads the headers in which an HTTP reverse proxy names its client: `X-Forwarded-For`, and `Forwarded` (RFC 7239).
//!
//! Invariants
//! - Only the header that the cluster file gives for a proxy is read. The proxy passes on the other one as its client wrote it.
//! - A proxy appends its entry to whatever the client has sent. So a header is read from the right, and only as far as the first
//!   address that is no proxy with the same header. Nothing to the left of that entry changes the result.
//!
//! Must not know: routes, and the limits of a client.

use std::net::{IpAddr, Ipv4Addr};

use cluster_config::{ForwardingHeader, ReverseProxies};
use hyper::HeaderMap;

/// Where a request comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RequestOrigin {
    /// The client's address, or the proxy's own if it names no client, as in a health check.
    pub client: IpAddr,
    /// Whether the client has used HTTPS; `None` if the proxy does not say.
    pub is_https: Option<bool>,
}

/// The entry of a proxy has no usable address. The request must not count as the proxy's own, which may have more rights.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the header {0} of the reverse proxy does not end with the IP address of a client")]
pub struct InvalidHeader(&'static str);

/// Returns the origin of a request that has arrived from `peer`.
///
/// # Errors
/// When `peer` is a reverse proxy, and its header is malformed or hides the client.
pub fn request_origin(
    proxies: &ReverseProxies,
    peer: IpAddr,
    headers: &HeaderMap,
) -> Result<RequestOrigin, InvalidHeader> {
    let mut origin = RequestOrigin {
        client: peer.to_canonical(),
        is_https: None,
    };
    let Some(header) = proxies.header_of(peer) else {
        return Ok(origin);
    };
    let name = match header {
        ForwardingHeader::XForwardedFor => {
            origin.is_https = entries_from_right(headers, "X-Forwarded-Proto").next().map(is_https);
            "X-Forwarded-For"
        }
        ForwardingHeader::Forwarded => "Forwarded",
    };
    for entry in entries_from_right(headers, name) {
        let hop = match header {
            ForwardingHeader::XForwardedFor => parse_plain_entry(entry),
            ForwardingHeader::Forwarded => parse_forwarded_entry(entry),
        };
        let hop = hop.ok_or(InvalidHeader(name))?;
        origin.is_https = hop.is_https.or(origin.is_https);
        // A loopback address refers to the proxy's machine, and must not get the rights of this one.
        if hop.client.is_loopback() {
            break;
        }
        origin.client = hop.client;
        if proxies.header_of(hop.client) != Some(header) {
            break;
        }
    }
    Ok(origin)
}

/// The entries of all lines of a header, last first.
fn entries_from_right<'h>(headers: &'h HeaderMap, name: &str) -> impl Iterator<Item = &'h [u8]> + use<'h> {
    let lines = headers.get_all(name).into_iter().rev();
    lines.flat_map(|line| split_from_right(line.as_bytes(), b','))
}

/// Splits at each `separator` outside quoted strings, and trims the parts. Read from the left, a quote that the client has left
/// open would hide the entry of the proxy.
fn split_from_right(text: &[u8], separator: u8) -> impl Iterator<Item = &[u8]> {
    let mut rest = Some(text);
    std::iter::from_fn(move || {
        let (text, mut is_quoted) = (rest.take()?, false);
        for index in (0..text.len()).rev() {
            match text[index] {
                b'"' if is_quoted && text[..index].ends_with(b"\\") => {}
                b'"' => is_quoted = !is_quoted,
                byte if byte == separator && !is_quoted => {
                    rest = Some(&text[..index]);
                    return Some(text[index + 1..].trim_ascii());
                }
                _ => {}
            }
        }
        Some(text.trim_ascii())
    })
}

fn parse_plain_entry(entry: &[u8]) -> Option<RequestOrigin> {
    let client = parse_address(entry)?;
    Some(RequestOrigin { client, is_https: None })
}

/// Reads an entry such as `for="[2001:db8::1]:4711";proto=https`. It needs exactly one `for`.
fn parse_forwarded_entry(entry: &[u8]) -> Option<RequestOrigin> {
    let (mut client, mut scheme) = (None, None);
    for pair in split_from_right(entry, b';').filter(|pair| !pair.is_empty()) {
        let (name, value) = pair.split_at(pair.iter().position(|byte| *byte == b'=')?);
        let value = match &value[1..] {
            [b'"', inner @ .., b'"'] => inner,
            token => token,
        };
        let is_repeated = match &name.to_ascii_lowercase()[..] {
            b"for" => client.replace(value).is_some(),
            b"proto" => scheme.replace(value).is_some(),
            _ => false,
        };
        if is_repeated {
            return None;
        }
    }
    Some(RequestOrigin {
        client: parse_address(client?)?,
        is_https: scheme.map(is_https),
    })
}

/// Reads an address, with or without brackets and a port.
fn parse_address(text: &[u8]) -> Option<IpAddr> {
    let text = std::str::from_utf8(text).ok()?;
    let address: IpAddr = match text.strip_prefix('[') {
        Some(rest) => rest.split_once(']')?.0.parse().ok()?,
        None => match text.parse() {
            Ok(address) => address,
            Err(_) => text.split_once(':')?.0.parse::<Ipv4Addr>().ok()?.into(),
        },
    };
    Some(address.to_canonical()).filter(|address| !address.is_unspecified() && !address.is_multicast())
}

fn is_https(scheme: &[u8]) -> bool {
    scheme.eq_ignore_ascii_case(b"https")
}

#[cfg(test)]
mod tests {
    use cluster_config::Networks;

    use super::*;

    /// These set `X-Forwarded-For`, and the following ones `Forwarded`.
    const PLAIN: [&str; 2] = ["192.0.2.1", "192.0.2.2"];
    const STANDARD: [&str; 2] = ["192.0.2.3", "192.0.2.4"];

    fn origin(peer: &str, lines: &str) -> Result<RequestOrigin, InvalidHeader> {
        let networks = |list: [&str; 2]| Networks::new(list.map(|text| text.parse().unwrap()).into()).unwrap();
        let proxies = ReverseProxies {
            x_forwarded_for_from: networks(PLAIN),
            forwarded_from: networks(STANDARD),
        };
        let mut headers = HeaderMap::new();
        for (name, value) in lines.lines().map(|line| line.split_once(": ").unwrap()) {
            headers.append(
                name.parse::<hyper::header::HeaderName>().unwrap(),
                value.as_bytes().try_into().unwrap(),
            );
        }
        request_origin(&proxies, peer.parse().unwrap(), &headers)
    }

    fn client(peer: &str, lines: &str) -> String {
        origin(peer, lines).unwrap().client.to_string()
    }

    #[test]
    fn only_the_header_that_a_named_proxy_sets_is_believed() {
        let both = "x-forwarded-for: 198.51.100.1\nx-forwarded-proto: https\nforwarded: for=198.51.100.2;proto=http";
        for (peer, client, is_https) in [
            (PLAIN[0], "198.51.100.1", Some(true)),
            (STANDARD[0], "198.51.100.2", Some(false)),
            ("192.0.2.9", "192.0.2.9", None),
        ] {
            let client = client.parse().unwrap();
            assert_eq!(origin(peer, both), Ok(RequestOrigin { client, is_https }));
        }
        assert_eq!(client(PLAIN[0], "forwarded: for=198.51.100.2"), PLAIN[0]);
        assert_eq!(client(STANDARD[0], "x-forwarded-for: 198.51.100.1"), STANDARD[0]);
    }

    #[test]
    fn entries_to_the_left_of_the_client_are_ignored() {
        for own in [
            "203.0.113.9",
            "192.0.2.2",
            "\"",
            "for=\"",
            "for=203.0.113.9;x=\"\\",
            "é,,",
            "",
        ] {
            for separator in [", ", "\nNAME: "] {
                let lines = format!("NAME: {own}{separator}198.51.100.1").replace("NAME", "x-forwarded-for");
                assert_eq!(client(PLAIN[0], &lines), "198.51.100.1", "{lines}");
                let lines = format!("NAME: {own}{separator}for=\"198.51.100.1\"").replace("NAME", "forwarded");
                assert_eq!(client(STANDARD[0], &lines), "198.51.100.1", "{lines}");
            }
        }
        let forged_host = r#"forwarded: for=198.51.100.1;host="a\",for=203.0.113.9;b=\"\\""#;
        assert_eq!(client(STANDARD[0], forged_host), "198.51.100.1");
    }

    #[test]
    fn chain_is_followed_only_through_proxies_with_the_same_header() {
        let through = |hop| client(PLAIN[0], &format!("x-forwarded-for: 198.51.100.1, {hop}"));
        assert_eq!(through(PLAIN[1]), "198.51.100.1");
        assert_eq!(through(STANDARD[0]), STANDARD[0]);
        assert_eq!(through("127.0.0.1"), PLAIN[0]);
        let lines = "forwarded: for=198.51.100.1;proto=https, for=192.0.2.4;proto=http";
        assert_eq!(origin(STANDARD[0], lines).unwrap().is_https, Some(true));
    }

    #[test]
    fn addresses_are_read_in_the_forms_that_proxies_write() {
        for (text, address) in [
            ("198.51.100.1:4711", "198.51.100.1"),
            ("::ffff:198.51.100.1", "198.51.100.1"),
            ("2001:db8::1", "2001:db8::1"),
            ("[2001:db8::1]", "2001:db8::1"),
            ("[2001:db8::1]:_hidden", "2001:db8::1"),
        ] {
            assert_eq!(client(PLAIN[0], &format!("x-forwarded-for: {text}")), address);
            assert_eq!(
                client(STANDARD[0], &format!("forwarded: by=_a; For=\"{text}\";")),
                address
            );
        }
    }

    #[test]
    fn entry_without_an_address_is_refused() {
        for text in ["unknown", "_hidden", "", "0.0.0.0", "224.0.0.1", "198.51.100.1,"] {
            assert!(origin(PLAIN[0], &format!("x-forwarded-for: {text}")).is_err(), "{text}");
            assert!(
                origin(STANDARD[0], &format!("forwarded: for={text}")).is_err(),
                "{text}"
            );
        }
        for text in [
            "for=203.0.113.9, proto=https",
            "for=198.51.100.1;host=a;for=203.0.113.9",
        ] {
            assert!(origin(STANDARD[0], &format!("forwarded: {text}")).is_err(), "{text}");
        }
    }
}
