//! Reads the pickles of Python 2, protocols 0 to 2. It imports and calls nothing: an instance of a class is opaque.
//!
//! `machine` builds a flat table of values that refer to each other by index, so sharing and cycles cost nothing there. This
//! file expands the table into a tree, within limits on depth and size.

mod machine;

use serde_json::{Map, Value};

use crate::limits::{EXPANDED_BYTES_MAX, PICKLE_DEPTH_MAX};
use crate::{Error, text};
use machine::Node;

/// Reads a pickle as a tree. Tuples become arrays, and keys become text. An instance, a number beyond 64 bits and the reference
/// that closes a cycle become null. Byte strings are in UTF-8, or in the charset of the top dictionary's `preferred_language`.
///
/// # Errors
/// Fails if the pickle is damaged or exceeds a limit.
pub fn read(pickle: &[u8]) -> Result<Value, Error> {
    let (nodes, root) = machine::run(pickle)?;
    let charset = text::charset_of(language(&nodes, root).unwrap_or_default());
    let mut tree = Tree {
        nodes: &nodes,
        charset,
        path: Vec::new(),
        bytes_left: EXPANDED_BYTES_MAX,
    };
    tree.expand(root).map_err(|problem| Error::Pickle {
        offset: pickle.len(),
        problem,
    })
}

fn language<'a>(nodes: &'a [Node<'_>], root: usize) -> Option<&'a [u8]> {
    let bytes = |id: usize| match &nodes[id] {
        Node::Bytes(bytes) => Some(&**bytes),
        _ => None,
    };
    let Node::Dict(items) = &nodes[root] else { return None };
    let (pairs, _) = items.as_chunks::<2>();
    bytes(
        pairs
            .iter()
            .rfind(|pair| bytes(pair[0]) == Some(b"preferred_language"))?[1],
    )
}

struct Tree<'a> {
    nodes: &'a [Node<'a>],
    charset: &'static str,
    /// The containers around the present value.
    path: Vec<usize>,
    bytes_left: usize,
}

impl Tree<'_> {
    fn expand(&mut self, id: usize) -> Result<Value, &'static str> {
        self.spend(2 * size_of::<Value>())?;
        if self.path.contains(&id) {
            return Ok(Value::Null);
        }
        if self.path.len() == PICKLE_DEPTH_MAX {
            return Err("values are nested too deeply");
        }
        self.path.push(id);
        let value = match &self.nodes[id] {
            Node::Opaque => Value::Null,
            Node::Integer(number) => (*number).into(),
            Node::Float(number) => (*number).into(),
            Node::Bytes(bytes) => {
                let text = text::decode(self.charset, bytes);
                self.spend(text.len())?;
                text.into()
            }
            Node::List(items) => items.iter().map(|&item| self.expand(item)).collect::<Result<_, _>>()?,
            Node::Dict(items) => self.dictionary(items)?,
        };
        self.path.pop();
        Ok(value)
    }

    fn dictionary(&mut self, items: &[usize]) -> Result<Value, &'static str> {
        // A map allocates room for about a dozen entries at once.
        self.spend(24 * size_of::<Value>())?;
        let mut map = Map::new();
        for pair in items.as_chunks::<2>().0 {
            let key = match self.expand(pair[0])? {
                Value::String(key) => key,
                Value::Number(key) => key.to_string(),
                _ => continue,
            };
            map.insert(key, self.expand(pair[1])?);
        }
        Ok(map.into())
    }

    fn spend(&mut self, bytes: usize) -> Result<(), &'static str> {
        self.bytes_left = self
            .bytes_left
            .checked_sub(bytes)
            .ok_or("values take too much memory")?;
        Ok(())
    }
}
