//! Counts the Received fields of a streamed message (RFC 5321 6.3).

/// Counts Received fields up to the empty line that ends the header.
#[derive(Clone, Debug)]
pub(crate) struct HopCounter {
    /// How much of `RECEIVED_PREFIX` the current line has matched. `None` once the line can no longer match.
    matched: Option<usize>,
    is_line_empty: bool,
    has_header_ended: bool,
    count: u32,
}

const RECEIVED_PREFIX: &[u8] = b"received:";

impl HopCounter {
    pub(crate) fn new() -> Self {
        Self {
            matched: Some(0),
            is_line_empty: true,
            has_header_ended: false,
            count: 0,
        }
    }

    /// Takes the next bytes of a message whose lines end with CR LF.
    pub(crate) fn push(&mut self, bytes: &[u8]) {
        for byte in bytes {
            if self.has_header_ended {
                return;
            }
            match byte {
                b'\n' if self.is_line_empty => self.has_header_ended = true,
                b'\n' => (self.matched, self.is_line_empty) = (Some(0), true),
                b'\r' => {}
                byte => self.step(*byte),
            }
        }
    }

    fn step(&mut self, byte: u8) {
        self.is_line_empty = false;
        self.matched = match self.matched {
            Some(at) if RECEIVED_PREFIX[at].eq_ignore_ascii_case(&byte) => Some(at + 1),
            _ => None,
        };
        if self.matched == Some(RECEIVED_PREFIX.len()) {
            self.count += 1;
            self.matched = None;
        }
    }

    pub(crate) fn count(&self) -> u32 {
        self.count
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_received_fields_in_the_header_are_counted() {
        let message =
            b"Received: a\r\n\tReceived: folded\r\nX-Received: b\r\nRECEIVED: c\r\nReceive\r\n\r\nReceived: d\r\n";
        for step in 1..20 {
            let mut hops = HopCounter::new();
            message.chunks(step).for_each(|piece| hops.push(piece));
            assert_eq!(hops.count(), 2);
        }
    }
}
