//! An in-memory zone that replaces the DNS. The fuzz target also uses it.

use std::net::IpAddr;
use std::pin::pin;
use std::task::{Context, Poll, Waker};

use parking_lot::Mutex;
use spf::{Dns, Error, Qualifier, Sender};

/// Lines of name, type and data. The name of a PTR record is its address. A lookup of a name with the type `FAIL` fails.
pub(crate) struct Zone<'a> {
    lines: &'a str,
    asked: Mutex<Vec<String>>,
}

/// `ann@bank.test`, from a client that calls itself `out.far.test`.
pub(crate) fn ann(client: &str) -> Sender<'static> {
    Sender {
        client: client.parse().unwrap(),
        hello: "out.far.test",
        local: "ann",
        domain: "bank.test",
    }
}

/// The result as RFC 7208 names it, and the names that were looked up.
pub(crate) fn check(lines: &str, sender: Sender<'_>) -> (&'static str, Vec<String>) {
    let asked = Mutex::default();
    let zone = Zone { lines, asked };
    let Poll::Ready(result) = pin!(spf::check(&zone, sender)).poll(&mut Context::from_waker(Waker::noop())) else {
        unreachable!("the zone answers at once")
    };
    let name = match result.map(|decision| decision.map(|it| it.qualifier)) {
        Ok(None) => "none",
        Ok(Some(Qualifier::Pass)) => "pass",
        Ok(Some(Qualifier::Fail)) => "fail",
        Ok(Some(Qualifier::SoftFail)) => "softfail",
        Ok(Some(Qualifier::Neutral)) => "neutral",
        Err(Error::Temporary(())) => "temperror",
        Err(Error::Permanent { .. }) => "permerror",
    };
    (name, zone.asked.into_inner())
}

impl Zone<'_> {
    fn records(&self, name: &str, kind: &str) -> Result<Vec<String>, ()> {
        self.asked.lock().push(name.to_owned());
        let mut records = Vec::new();
        for line in self.lines.split('\n') {
            let mut fields = line.trim_start().splitn(3, ' ');
            match (fields.next() == Some(name), fields.next()) {
                (true, Some("FAIL")) => return Err(()),
                (true, Some(found)) if found == kind => records.push(fields.next().unwrap_or_default().to_owned()),
                _ => {}
            }
        }
        Ok(records)
    }
}

impl Dns for Zone<'_> {
    type Error = ();

    async fn txt_records(&self, name: &str) -> Result<Vec<String>, ()> {
        self.records(name, "TXT")
    }

    async fn addresses(&self, name: &str, is_ipv6: bool) -> Result<Vec<IpAddr>, ()> {
        let records = self.records(name, if is_ipv6 { "AAAA" } else { "A" })?;
        Ok(records.iter().filter_map(|address| address.parse().ok()).collect())
    }

    async fn mx_hosts(&self, name: &str) -> Result<Vec<String>, ()> {
        self.records(name, "MX")
    }

    async fn ptr_names(&self, address: IpAddr) -> Result<Vec<String>, ()> {
        self.records(&address.to_string(), "PTR")
    }
}
