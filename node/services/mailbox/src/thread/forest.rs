//! Threads as trees, and their order: steps 2 to 6 of REFERENCES, and what the other algorithms do instead (RFC 5256, section 3).
//!
//! Invariants
//! - A node without a message is a root, and has at least two children.
//! - Between calls, the children of each node ascend by date.

use foldhash::HashMap;
use mail_model::ThreadToken;
use mailstore::ThreadKey;

/// The data that threading needs about a message.
#[derive(Clone, Copy, Debug, Default)]
pub struct Mail {
    /// When the message was sent, in seconds since 1970.
    pub date: i64,
    /// The message's INTERNALDATE.
    pub received: i64,
    /// The message's position in the view, which breaks ties between equal dates.
    pub position: u32,
    /// The hash of its base subject, unless that is empty.
    pub subject: Option<ThreadKey>,
    /// Whether the subject marks a reply or a forward.
    pub is_reply: bool,
}

/// The threads of one response. A node is an index into `mails` and `children`.
pub(super) struct Forest {
    mails: Vec<Option<Mail>>,
    children: Vec<Vec<usize>>,
    roots: Vec<usize>,
}

impl Forest {
    /// Builds the forest from the result of [`super::links::Links::into_parents`]. The threads ascend by date.
    pub(super) fn new(nodes: Vec<(Option<Mail>, Option<usize>)>) -> Self {
        let mut children = vec![Vec::new(); nodes.len()];
        for (node, (_, parent)) in nodes.iter().enumerate() {
            if let Some(parent) = parent {
                children[*parent].push(node);
            }
        }
        let parentless = nodes.iter().enumerate().filter(|(_, (_, parent))| parent.is_none());
        let roots = parentless.filter_map(|(node, (mail, _))| match (mail, &children[node][..]) {
            (None, []) => None,
            (None, [only]) => Some(*only),
            _ => Some(node),
        });
        let roots = roots.collect();
        let mails = nodes.into_iter().map(|(mail, _)| mail).collect();
        let mut forest = Self { mails, children, roots };
        forest.sort();
        forest
    }

    /// The message of a node, or else that of its first child.
    fn first_mail(&self, node: usize) -> Mail {
        let first_child_mail = || self.mails[*self.children[node].first()?];
        self.mails[node].or_else(first_child_mail).unwrap_or_default()
    }

    fn rank(&self, node: usize) -> (i64, u32) {
        let mail = self.first_mail(node);
        (mail.date, mail.position)
    }

    fn sorted(&self, mut nodes: Vec<usize>) -> Vec<usize> {
        nodes.sort_unstable_by_key(|node| self.rank(*node));
        nodes
    }

    fn sort(&mut self) {
        for node in 0..self.children.len() {
            let children = std::mem::take(&mut self.children[node]);
            self.children[node] = self.sorted(children);
        }
        let roots = std::mem::take(&mut self.roots);
        self.roots = self.sorted(roots);
    }

    /// ORDEREDSUBJECT, for messages without links: the first message of a subject gets all others as its children.
    pub(super) fn group_under_first_message(&mut self) {
        let mut first_by_subject = HashMap::default();
        for node in std::mem::take(&mut self.roots) {
            match *first_by_subject.entry(self.first_mail(node).subject).or_insert(node) {
                first if first == node => self.roots.push(node),
                first => self.children[first].push(node),
            }
        }
    }

    /// Step 5: threads with the same subject become one.
    pub(super) fn merge_by_subject(&mut self) {
        let subjects: Vec<_> = self.roots.iter().map(|root| self.first_mail(*root).subject).collect();
        // As the root of a merge, prefer a missing message, and choose a reply last.
        let root_rank = |index: usize| self.mails[self.roots[index]].map(|mail| mail.is_reply);
        let mut merge_targets = HashMap::default();
        for (index, subject) in subjects.iter().enumerate() {
            if let Some(subject) = subject {
                let target = merge_targets.entry(*subject).or_insert(index);
                if root_rank(index) < root_rank(*target) {
                    *target = index;
                }
            }
        }
        let mut remaining = Vec::new();
        for (index, subject) in subjects.iter().enumerate() {
            match subject.map(|subject| merge_targets[&subject]) {
                Some(target) if target != index => {
                    self.roots[target] = self.merge(self.roots[target], self.roots[index])
                }
                _ => remaining.push(index),
            }
        }
        self.roots = remaining.into_iter().map(|index| self.roots[index]).collect();
        self.sort();
    }

    /// Merges two threads and returns the resulting root.
    fn merge(&mut self, target: usize, other: usize) -> usize {
        let adopted = match (self.mails[target], self.mails[other]) {
            (_, None) => std::mem::take(&mut self.children[other]),
            (None, Some(_)) => vec![other],
            (Some(first), Some(second)) if second.is_reply && !first.is_reply => vec![other],
            (Some(_), Some(_)) => {
                self.mails.push(None);
                self.children.push(vec![target, other]);
                return self.mails.len() - 1;
            }
        };
        self.children[target].extend(adopted);
        target
    }

    /// REFS: threads ascend by the INTERNALDATE of their newest message.
    pub(super) fn sort_by_newest(&mut self) {
        let mut roots = std::mem::take(&mut self.roots);
        roots.sort_by_cached_key(|root| {
            let (mut newest, mut pending) = (i64::MIN, vec![*root]);
            while let Some(node) = pending.pop() {
                newest = newest.max(self.first_mail(node).received);
                pending.extend(&self.children[node]);
            }
            (newest, self.first_mail(*root).position)
        });
        self.roots = roots;
    }

    /// The threads as THREAD writes them, with positions in place of numbers.
    pub(super) fn tokens(&self) -> Vec<ThreadToken> {
        let mut tokens = Vec::new();
        // For each open parenthesis, the branches that remain to be written in it.
        let mut open = vec![self.roots.iter()];
        while let Some(branches) = open.last_mut() {
            let Some(mut node) = branches.next().copied() else {
                open.pop();
                tokens.extend((!open.is_empty()).then_some(ThreadToken::Close));
                continue;
            };
            tokens.push(ThreadToken::Open);
            loop {
                tokens.extend(self.mails[node].map(|mail| ThreadToken::Message(mail.position)));
                let [only] = self.children[node][..] else { break };
                node = only;
            }
            open.push(self.children[node].iter());
        }
        tokens
    }
}
