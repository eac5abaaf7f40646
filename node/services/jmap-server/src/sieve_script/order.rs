//! Orders the changes of one `SieveScript/set`, so that a script can take a name that another one gives up (RFC 8620 5.3).

use std::collections::BTreeMap;

use jmap_wire::{Object, SetArguments};

use super::ScriptsCall;
use crate::call::Call;

/// What the client wants done to one script.
pub(super) enum Change {
    Create(Object),
    Update(Object),
    Destroy,
}

/// A change under its id or creation id.
pub(super) type Item = (String, Change);

/// The changes that have not been tried yet: creates, updates, destroys.
pub(super) struct Pending(Vec<Item>);

/// Changes that can run now, in order.
pub(super) enum Step {
    Run(Vec<Item>),
    /// Renames in a cycle. The last of them has to give up its name before the first.
    Cycle(Vec<Item>),
}

impl Change {
    fn new_name(&self) -> Option<&str> {
        match self {
            Self::Create(object) | Self::Update(object) => object.get("name")?.as_str(),
            Self::Destroy => None,
        }
    }
}

impl Pending {
    pub(super) fn new(set: SetArguments) -> Self {
        let creates = set.create.into_iter().map(|(id, object)| (id, Change::Create(object)));
        let updates = set.update.into_iter().map(|(id, patch)| (id, Change::Update(patch)));
        let destroys = set.destroy.into_iter().map(|id| (id, Change::Destroy));
        Self(creates.chain(updates).chain(destroys).collect())
    }

    /// What waits for nothing. If there is none, a cycle, or else all the rest, which then fails.
    pub(super) fn next(&mut self, call: &Call<'_>, run: &ScriptsCall) -> Option<Step> {
        let creations = self
            .0
            .iter()
            .take_while(|(_, change)| matches!(change, Change::Create(_)));
        let creations = Vec::from_iter(creations.map(|(id, _)| format!("#{id}")));
        let waits = |(id, change): &mut Item| {
            let holder = change.new_name().and_then(|name| run.id_of(name));
            match change {
                Change::Create(_) => holder.is_some(),
                _ if creations.binary_search(id).is_ok() => true,
                _ => holder.is_some_and(|holder| holder != call.resolve(id.clone())),
            }
        };
        let ready = Vec::from_iter(self.0.extract_if(.., |item| !waits(item)));
        if !ready.is_empty() {
            return Some(Step::Run(ready));
        }
        match self.cycle(call, run) {
            Some(indices) => {
                let mut items = Vec::from_iter(self.0.drain(..).map(Some));
                let cycle = indices
                    .into_iter()
                    .rev()
                    .filter_map(|index| items[index].take())
                    .collect();
                self.0 = items.into_iter().flatten().collect();
                Some(Step::Cycle(cycle))
            }
            None => (!self.0.is_empty()).then(|| Step::Run(std::mem::take(&mut self.0))),
        }
    }

    /// The indices of renames that each want the name of the next. They change nothing else, so none of them fails.
    fn cycle(&self, call: &Call<'_>, run: &ScriptsCall) -> Option<Vec<usize>> {
        let rename = |(index, (id, change)): (usize, &Item)| match change {
            Change::Update(patch) if patch.len() == 1 => {
                Some((call.resolve(id.clone()), (index, run.id_of(change.new_name()?)?)))
            }
            _ => None,
        };
        let renames = BTreeMap::from_iter(self.0.iter().enumerate().filter_map(rename));
        renames.keys().find_map(|first| {
            let (mut indices, mut id) = (Vec::new(), first);
            while indices.len() < renames.len().min(run.scripts.scripts.len()) {
                let (index, holder) = renames.get(id)?;
                indices.push(*index);
                if holder == first {
                    return (indices.len() > 1).then_some(indices);
                }
                id = holder;
            }
            None
        })
    }
}
