//! The stack machine of the pickle format. Python's `pickletools` describes the operations.

use std::borrow::Cow;
use std::collections::HashMap;

use crate::Error;
use crate::limits::{PICKLE_BYTES_MAX, PICKLE_OPERATIONS_MAX};
use crate::text::code;

/// A value. Containers hold indexes into the table of values.
pub(super) enum Node<'a> {
    /// `None`, a class or an instance.
    Opaque,
    /// Also a boolean.
    Integer(i64),
    Float(f64),
    /// A byte string, or a Unicode string as UTF-8.
    Bytes(Cow<'a, [u8]>),
    /// Also a tuple.
    List(Vec<usize>),
    /// Keys and values in turn.
    Dict(Vec<usize>),
}

type Step<T> = Result<T, &'static str>;

const TRUNCATED: &str = "the file ends too early";
const EMPTY: &str = "an operation lacks its operands";
const ESCAPE: &str = "a string has an invalid escape";

/// Returns the table of values, and the index of the top one.
pub(super) fn run(pickle: &[u8]) -> Result<(Vec<Node<'_>>, usize), Error> {
    if pickle.len() > PICKLE_BYTES_MAX {
        return Err(Error::Pickle {
            offset: PICKLE_BYTES_MAX,
            problem: "the file is too large",
        });
    }
    let mut machine = Machine {
        rest: pickle,
        ..Machine::default()
    };
    for _ in 0..PICKLE_OPERATIONS_MAX {
        let offset = pickle.len() - machine.rest.len();
        if let Some(root) = machine.step().map_err(|problem| Error::Pickle { offset, problem })? {
            return Ok((machine.nodes, root));
        }
    }
    Err(Error::Pickle {
        offset: pickle.len() - machine.rest.len(),
        problem: "the file has too many values",
    })
}

#[derive(Default)]
struct Machine<'a> {
    rest: &'a [u8],
    nodes: Vec<Node<'a>>,
    stack: Vec<usize>,
    /// The height of the stack at each open MARK.
    marks: Vec<usize>,
    memo: HashMap<usize, usize>,
}

impl<'a> Machine<'a> {
    /// Runs one operation. Returns the top value at STOP.
    fn step(&mut self) -> Step<Option<usize>> {
        let [operation] = self.array()?;
        match operation {
            b'.' => return self.top().map(Some),
            0x80 if self.array::<1>()?[0] > 2 => return Err("the protocol is newer than Python 2"),
            0x80 => {}
            b'(' => self.marks.push(self.stack.len()),
            b'0' if self.marks.last() == Some(&self.stack.len()) => _ = self.marks.pop(),
            // POP, and BUILD, whose state an opaque instance does not keep.
            b'0' | b'b' => _ = self.pop(1)?,
            b'1' => _ = self.pop_to_mark()?,
            b'2' => self.stack.push(self.top()?),
            b'p' | b'q' | b'r' => {
                let key = self.memo_key(operation == b'p', operation == b'q')?;
                self.memo.insert(key, self.top()?);
            }
            b'g' | b'h' | b'j' => {
                let key = self.memo_key(operation == b'g', operation == b'h')?;
                self.stack
                    .push(*self.memo.get(&key).ok_or("a reference leads to no value")?);
            }
            b'a' | b'e' | b's' | b'u' => self.extend(operation)?,
            _ => {
                let node = self.value(operation)?;
                self.stack.push(self.nodes.len());
                self.nodes.push(node);
            }
        }
        Ok(None)
    }

    /// Runs an operation that makes a value.
    fn value(&mut self, operation: u8) -> Step<Node<'a>> {
        Ok(match operation {
            b'N' => Node::Opaque,
            0x88 | 0x89 => Node::Integer((operation == 0x88).into()),
            b'I' | b'L' => self
                .decimal()
                .map(|digits| digits.trim_end_matches('L').parse().map_or(Node::Opaque, Node::Integer))?,
            b'J' => Node::Integer(i32::from_le_bytes(self.array()?).into()),
            b'K' => Node::Integer(self.array::<1>()?[0].into()),
            b'M' => Node::Integer(u16::from_le_bytes(self.array()?).into()),
            0x8a | 0x8b => long(self.counted(operation == 0x8a)?),
            b'F' => Node::Float(self.decimal()?.parse().map_err(|_| "a number is invalid")?),
            b'G' => Node::Float(f64::from_be_bytes(self.array()?)),
            b'S' => Node::Bytes(quoted(self.line()?)?.into()),
            b'V' => Node::Bytes(raw_unicode(self.line()?)?.into_bytes().into()),
            b'U' | b'T' | b'X' => Node::Bytes(self.counted(operation == b'U')?.into()),
            b']' | b')' => Node::List(Vec::new()),
            b'l' | b't' => Node::List(self.pop_to_mark()?),
            0x85..=0x87 => Node::List(self.pop(usize::from(operation - 0x84))?),
            b'}' => Node::Dict(Vec::new()),
            b'd' => Node::Dict(pairs(self.pop_to_mark()?)?),
            // GLOBAL, INST, OBJ, then REDUCE and NEWOBJ.
            b'c' => self.line().and_then(|_| self.line()).map(|_| Node::Opaque)?,
            b'i' => self
                .line()
                .and_then(|_| self.line())
                .and_then(|_| self.pop_to_mark())
                .map(|_| Node::Opaque)?,
            b'o' => self.pop_to_mark().map(|_| Node::Opaque)?,
            b'R' | 0x81 => self.pop(2).map(|_| Node::Opaque)?,
            _ => return Err("the operation is unknown"),
        })
    }

    /// APPEND, APPENDS, SETITEM and SETITEMS.
    fn extend(&mut self, operation: u8) -> Step<()> {
        let items = match operation {
            b'a' => self.pop(1)?,
            b's' => self.pop(2)?,
            _ => self.pop_to_mark()?,
        };
        let top = self.top()?;
        match (&mut self.nodes[top], operation) {
            (Node::List(list), b'a' | b'e') => list.extend(items),
            (Node::Dict(dict), b's' | b'u') => dict.extend(pairs(items)?),
            (Node::Opaque, _) => {}
            _ => return Err("items are added to the wrong kind of value"),
        }
        Ok(())
    }

    fn top(&self) -> Step<usize> {
        self.stack.last().copied().ok_or(EMPTY)
    }

    fn pop(&mut self, count: usize) -> Step<Vec<usize>> {
        let floor = self.marks.last().copied().unwrap_or(0);
        let height = self
            .stack
            .len()
            .checked_sub(count)
            .filter(|&height| height >= floor)
            .ok_or(EMPTY)?;
        Ok(self.stack.drain(height..).collect())
    }

    fn pop_to_mark(&mut self) -> Step<Vec<usize>> {
        let height = self.marks.pop().ok_or(EMPTY)?;
        Ok(self.stack.drain(height..).collect())
    }

    fn memo_key(&mut self, is_decimal: bool, is_short: bool) -> Step<usize> {
        if is_decimal {
            self.decimal()?.parse().map_err(|_| "a number is invalid")
        } else {
            self.length(is_short)
        }
    }

    fn length(&mut self, is_short: bool) -> Step<usize> {
        Ok(if is_short {
            self.array::<1>()?[0].into()
        } else {
            u32::from_le_bytes(self.array()?) as usize
        })
    }

    fn counted(&mut self, is_short: bool) -> Step<&'a [u8]> {
        let length = self.length(is_short)?;
        self.rest.split_off(..length).ok_or(TRUNCATED)
    }

    fn array<const N: usize>(&mut self) -> Step<[u8; N]> {
        self.rest
            .split_off(..N)
            .and_then(|bytes| bytes.try_into().ok())
            .ok_or(TRUNCATED)
    }

    fn line(&mut self) -> Step<&'a [u8]> {
        let end = self.rest.iter().position(|&byte| byte == b'\n').ok_or(TRUNCATED)?;
        let line = &self.rest[..end];
        self.rest = &self.rest[end + 1..];
        Ok(line)
    }

    fn decimal(&mut self) -> Step<&'a str> {
        let digits = std::str::from_utf8(self.line()?).ok();
        digits.filter(|digits| !digits.is_empty()).ok_or("a number is invalid")
    }
}

fn pairs(items: Vec<usize>) -> Step<Vec<usize>> {
    if items.len().is_multiple_of(2) {
        Ok(items)
    } else {
        Err("a key has no value")
    }
}

/// A number in two's complement, with the lowest byte first.
fn long<'a>(bytes: &[u8]) -> Node<'a> {
    let mut wide = [if bytes.last().is_some_and(|&byte| byte >= 0x80) {
        0xff
    } else {
        0
    }; 8];
    let Some(low) = wide.get_mut(..bytes.len()) else {
        return Node::Opaque;
    };
    low.copy_from_slice(bytes);
    Node::Integer(i64::from_le_bytes(wide))
}

/// A byte string as Python's `repr` writes it.
fn quoted(line: &[u8]) -> Step<Vec<u8>> {
    let ([b'\'', rest @ .., b'\''] | [b'"', rest @ .., b'"']) = line else {
        return Err("a string lacks its quotes");
    };
    let (mut rest, mut bytes) = (rest, Vec::new());
    while let Some(&byte) = rest.first() {
        let number = |digits, radix| {
            code(digits, radix)
                .and_then(|code| u8::try_from(code).ok())
                .ok_or(ESCAPE)
        };
        let (byte, length) = match rest {
            [b'\\', b'x', _, _, ..] => (number(&rest[2..4], 16)?, 4),
            [b'\\', b'0'..=b'3', _, _, ..] => (number(&rest[1..4], 8)?, 4),
            [b'\\', b'n', ..] => (b'\n', 2),
            [b'\\', b'r', ..] => (b'\r', 2),
            [b'\\', b't', ..] => (b'\t', 2),
            [b'\\', same @ (b'\\' | b'\'' | b'"'), ..] => (*same, 2),
            [b'\\', ..] => return Err(ESCAPE),
            _ => (byte, 1),
        };
        bytes.push(byte);
        rest = &rest[length..];
    }
    Ok(bytes)
}

/// Python's `raw-unicode-escape`: Latin-1 with `\uXXXX` and `\UXXXXXXXX`.
fn raw_unicode(mut rest: &[u8]) -> Step<String> {
    let mut text = String::new();
    while let Some(&byte) = rest.first() {
        let length = match rest {
            [b'\\', b'u', ..] => 6,
            [b'\\', b'U', ..] => 10,
            _ => 1,
        };
        let number = if length == 1 {
            Some(byte.into())
        } else {
            rest.get(2..length).and_then(|digits| code(digits, 16))
        };
        text.push(char::from_u32(number.ok_or(ESCAPE)?).unwrap_or(char::REPLACEMENT_CHARACTER));
        rest = &rest[length..];
    }
    Ok(text)
}
