//! Links replies to their parents: step 1 of REFERENCES (RFC 5256, section 3), and the first half of step 3.
//!
//! Invariant: parent links form no loop.

use foldhash::HashMap;
use mailstore::ThreadKey;

use super::forest::Mail;
use crate::limits::{THREAD_MISSING_MAX, THREAD_STEPS_MAX};

/// The parent links between messages.
#[derive(Default)]
pub struct Links {
    nodes: Vec<Node>,
    by_id: HashMap<ThreadKey, usize>,
    /// The number of nodes without a message.
    missing_count: usize,
    /// The number of steps spent on loop detection.
    steps: usize,
}

#[derive(Default)]
struct Node {
    /// `None` as long as the message is known only from references.
    mail: Option<Mail>,
    parent: Option<usize>,
    has_had_children: bool,
}

impl Links {
    /// Adds the next message of the mailbox. `references` has the oldest first.
    pub fn add(&mut self, mail: Mail, id: Option<ThreadKey>, references: impl IntoIterator<Item = ThreadKey>) {
        let existing = id.and_then(|id| self.by_id.get(&id).copied());
        let message_node = match existing {
            Some(node) if self.nodes[node].mail.is_none() => {
                self.missing_count -= 1;
                node
            }
            // The first message with an id keeps it.
            Some(_) => self.new_node(None),
            None => self.new_node(id),
        };
        self.nodes[message_node].mail = Some(mail);
        let mut last = None;
        for id in references {
            let Some(node) = self.node_of(id) else { continue };
            if let Some(parent) = last.filter(|_| self.nodes[node].parent.is_none()) {
                self.link(parent, node);
            }
            last = Some(node);
        }
        // A message's own references override those of other messages.
        self.nodes[message_node].parent = None;
        if let Some(parent) = last {
            self.link(parent, message_node);
        }
    }

    fn new_node(&mut self, id: Option<ThreadKey>) -> usize {
        let node = self.nodes.len();
        self.nodes.push(Node::default());
        self.by_id.extend(id.map(|id| (id, node)));
        node
    }

    fn node_of(&mut self, id: ThreadKey) -> Option<usize> {
        self.by_id.get(&id).copied().or_else(|| {
            (self.missing_count < THREAD_MISSING_MAX).then(|| {
                self.missing_count += 1;
                self.new_node(Some(id))
            })
        })
    }

    fn link(&mut self, parent: usize, child: usize) {
        if !self.may_be_ancestor(child, parent) {
            self.nodes[child].parent = Some(parent);
            self.nodes[parent].has_had_children = true;
        }
    }

    fn may_be_ancestor(&mut self, ancestor: usize, mut node: usize) -> bool {
        while node != ancestor {
            // Most messages precede their replies, so the usual link takes no step, however deep its thread is.
            let Some(parent) = self.nodes[node]
                .parent
                .filter(|_| self.nodes[ancestor].has_had_children)
            else {
                return false;
            };
            if self.steps == THREAD_STEPS_MAX {
                break;
            }
            self.steps += 1;
            node = parent;
        }
        true
    }

    /// Returns each node with the index of its parent. A missing message is a parent only at the top of a thread, and has no
    /// parent itself.
    pub(super) fn into_parents(mut self) -> Vec<(Option<Mail>, Option<usize>)> {
        let indexes = 0..self.nodes.len();
        let parent_of = |node: usize| {
            let Node { mail, parent, .. } = self.nodes[node];
            (mail, mail.and(parent).map(|parent| self.effective_parent(parent)))
        };
        indexes.map(parent_of).collect()
    }

    /// Returns `node`, or the ancestor that adopts its children if its message is missing.
    fn effective_parent(&mut self, node: usize) -> usize {
        let mut ancestor = node;
        while let Node {
            mail: None,
            parent: Some(parent),
            ..
        } = self.nodes[ancestor]
        {
            ancestor = parent;
        }
        // Compress the path, so that the next walk takes one step.
        let mut current = node;
        while current != ancestor {
            current = self.nodes[current].parent.replace(ancestor).unwrap_or(ancestor);
        }
        ancestor
    }
}
