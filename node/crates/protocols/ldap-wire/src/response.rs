//! Encodes responses. Each function appends one whole message to a buffer.

use bytes::BytesMut;

use crate::ber::{ENUMERATED, INTEGER, OCTETS, SEQUENCE, SET, put_bytes, put_nested, put_number};
use crate::{Code, Operation, Outcome, ResponseControl, oid};

const ENTRY: u8 = 0x64;
const RESPONSE_NAME: u8 = 0x8a;
const RESPONSE_VALUE: u8 = 0x8b;

/// The response that ends an operation.
pub fn done(out: &mut BytesMut, id: u32, operation: Operation, outcome: &Outcome, controls: &[ResponseControl]) {
    put_message(out, id, |out| {
        put_nested(out, operation as u8, |out| put_outcome(out, outcome));
        if !controls.is_empty() {
            put_nested(out, 0xa0, |out| controls.iter().for_each(|control| control.put(out)));
        }
    });
}

/// The response to StartTLS.
pub fn start_tls(out: &mut BytesMut, id: u32, outcome: &Outcome) {
    put_extended(out, id, outcome, RESPONSE_NAME, oid::START_TLS);
}

/// The response to Who am I. `identity` is `dn:` and a DN, `u:` and a name, or empty for an anonymous client.
pub fn who_am_i(out: &mut BytesMut, id: u32, identity: &str) {
    put_extended(out, id, &Code::Success.into(), RESPONSE_VALUE, identity);
}

/// The notice that the server closes the connection.
pub fn disconnection(out: &mut BytesMut, outcome: &Outcome) {
    put_extended(out, 0, outcome, RESPONSE_NAME, oid::DISCONNECTION);
}

/// One entry of a search result, with the attributes that `fill` adds.
pub fn entry(out: &mut BytesMut, id: u32, dn: &[u8], fill: impl FnOnce(&mut Attributes<'_>)) {
    put_message(out, id, |out| {
        put_nested(out, ENTRY, |out| {
            put_bytes(out, OCTETS, dn);
            put_nested(out, SEQUENCE, |out| fill(&mut Attributes(out)));
        });
    });
}

/// The attributes of an entry that is being encoded.
pub struct Attributes<'a>(&'a mut BytesMut);

impl Attributes<'_> {
    /// Adds an attribute, unless it has no values. `fill` passes each value to the function that it is given.
    pub fn add(&mut self, name: &str, types_only: bool, fill: impl FnOnce(&mut dyn FnMut(&[u8]))) {
        let (start, mut has_values) = (self.0.len(), false);
        put_nested(self.0, SEQUENCE, |out| {
            put_bytes(out, OCTETS, name);
            put_nested(out, SET, |out| {
                fill(&mut |value| {
                    has_values = true;
                    if !types_only {
                        put_bytes(out, OCTETS, value);
                    }
                });
            });
        });
        if !has_values {
            self.0.truncate(start);
        }
    }
}

pub(crate) fn put_message(out: &mut BytesMut, id: u32, fill: impl FnOnce(&mut BytesMut)) {
    put_nested(out, SEQUENCE, |out| {
        put_number(out, INTEGER, id);
        fill(out);
    });
}

fn put_extended(out: &mut BytesMut, id: u32, outcome: &Outcome, tag: u8, field: &str) {
    put_message(out, id, |out| {
        put_nested(out, Operation::Extended as u8, |out| {
            put_outcome(out, outcome);
            put_bytes(out, tag, field);
        });
    });
}

fn put_outcome(out: &mut BytesMut, outcome: &Outcome) {
    put_number(out, ENUMERATED, outcome.code as u32);
    put_bytes(out, OCTETS, &outcome.matched_dn);
    put_bytes(out, OCTETS, outcome.message.as_bytes());
}
