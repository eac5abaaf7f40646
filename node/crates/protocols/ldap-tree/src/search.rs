//! Search and Compare (RFC 4511 sections 4.5 and 4.10), with size limits, paging, sorting and list views.

use std::ops::Range;

use ldap_wire::{Code, Compare, Comparison, ListView, Outcome, ResponseControl, Scope, Search};

use crate::budget::{Budget, Exhausted, Work};
use crate::filter_kind::asks_for_posix_groups;
use crate::id_set::IdSet;
use crate::limits::{APPLICATION_ENTRIES_MAX, ENTRIES_MAX, FIRST_BATCH_ENTRIES};
use crate::order::{Cookie, Order};
use crate::plan::Plan;
use crate::planner::{Item, Planner};
use crate::section::Kind;
use crate::tree::bind_first;
use crate::{Effort, EntryId, Tree, Viewer};

/// The answer to a search.
#[derive(Debug)]
pub struct Found {
    /// The entries to send, in order.
    pub entries: Vec<EntryId>,
    /// The result that follows them.
    pub outcome: Outcome,
    /// The controls of the result.
    pub controls: Vec<ResponseControl>,
}

impl Tree {
    /// Searches the entries that `viewer` may see.
    #[must_use]
    pub fn search(&self, search: &Search, viewer: Viewer, effort: Effort) -> Found {
        let mut controls = Vec::new();
        let result = Run::new(self, search, viewer, effort).and_then(|mut run| {
            let result = run.answer();
            controls = run.controls;
            result
        });
        let (ids, outcome) = result.unwrap_or_else(|outcome| (Vec::new(), outcome));
        Found {
            entries: ids.into_iter().map(EntryId).collect(),
            outcome,
            controls,
        }
    }

    /// Tests whether an entry has a value.
    #[must_use]
    pub fn compare(&self, compare: &Compare, viewer: Viewer, effort: Effort) -> Outcome {
        self.try_compare(compare, viewer, effort)
            .map_or_else(|outcome| outcome, Outcome::from)
    }

    fn try_compare(&self, compare: &Compare, viewer: Viewer, effort: Effort) -> Result<Code, Outcome> {
        let entry = IdSet::List(vec![self.target(&compare.entry, viewer)?]);
        let budget = &mut Budget::new(effort, self.ids().len());
        budget.spend(Work::FoldByte, compare.assertion.value.len())?;
        let present = Item::present(&compare.assertion.attribute).ok_or(Code::UndefinedAttributeType)?;
        let equal = Item::comparison(Comparison::Equal, &compare.assertion).ok_or(Code::InvalidAttributeSyntax)?;
        for (item, code) in [(equal, Code::CompareTrue), (present, Code::CompareFalse)] {
            let plan = Planner {
                tree: self,
                viewer,
                budget,
            }
            .matches(&item)?;
            if !plan.select(&entry, budget)?.is_empty() {
                return Ok(code);
            }
        }
        Ok(Code::NoSuchAttribute)
    }

    fn scope(&self, base: u32, scope: Scope) -> IdSet {
        let kind = self.section_of(base).kind;
        let end = match Kind::BRANCHES.iter().find(|(ou, _)| *ou == kind) {
            Some((_, Kind::Teams)) => self.section(Kind::PrivateGroups).ids.end,
            Some((_, children)) => self.section(*children).ids.end,
            None if matches!(kind, Kind::Root | Kind::Base) => self.ids().end,
            None => base + 1,
        };
        // Address books search from the root if they are given no base. The root DSE is not part of such a search.
        let top = self.section(Kind::Base).ids.start;
        match (scope, kind) {
            (Scope::Base, _) => IdSet::Range(base..base + 1),
            (Scope::OneLevel, Kind::Root) => IdSet::Range(top..top + 1),
            (_, Kind::Root) => IdSet::Range(top..end),
            (Scope::OneLevel, Kind::Base) => {
                IdSet::List(Kind::BRANCHES.map(|(ou, _)| self.section(ou).ids.start).into())
            }
            (Scope::Subtree, _) => IdSet::Range(base..end),
            (Scope::OneLevel | Scope::Descendants, _) => IdSet::Range(base + 1..end),
        }
    }
}

/// A search in progress.
struct Run<'a> {
    tree: &'a Tree,
    search: &'a Search,
    viewer: Viewer,
    scope: IdSet,
    /// The private groups, unless the search is for them.
    skipped: Range<u32>,
    plan: Plan<'a>,
    budget: Budget,
    controls: Vec<ResponseControl>,
}

type Answer = Result<(Vec<u32>, Outcome), Outcome>;

impl<'a> Run<'a> {
    fn new(tree: &'a Tree, search: &'a Search, viewer: Viewer, effort: Effort) -> Result<Self, Outcome> {
        let base = tree.target(&search.base, viewer)?;
        if viewer == Viewer::Stranger && search.scope != Scope::Base && tree.section_of(base).kind == Kind::Root {
            return Err(bind_first());
        }
        let mut budget = Budget::new(
            effort,
            if viewer == Viewer::Stranger {
                0
            } else {
                tree.ids().len()
            },
        );
        let plan = Planner {
            tree,
            viewer,
            budget: &mut budget,
        }
        .plan(&search.filter, true)?;
        let scope = tree.scope(base, search.scope);
        let groups = tree.section(Kind::PrivateGroups).ids.clone();
        let skipped = if groups.is_empty() || groups.contains(&base) || asks_for_posix_groups(&search.filter) {
            0..0
        } else {
            groups
        };
        Ok(Self {
            tree,
            search,
            viewer,
            scope,
            skipped,
            plan,
            budget,
            controls: Vec::new(),
        })
    }

    fn answer(&mut self) -> Answer {
        let (order, search) = (self.order()?, self.search);
        match &search.controls.list_view {
            Some(_) if search.controls.paging.is_some() => {
                Err(Code::UnwillingToPerform.because("paging and a virtual list view cannot be combined"))
            }
            Some(view) => self.list_view(&order, view),
            None => self.page(&order),
        }
    }

    fn order(&mut self) -> Result<Order<'a>, Outcome> {
        let Some(sort) = &self.search.controls.sort else {
            return Ok(Order::unsorted(self.tree));
        };
        let order = Order::sorted(self.tree, sort);
        self.controls.push(ResponseControl::Sort(
            order.as_ref().err().copied().unwrap_or(Code::Success),
        ));
        match order {
            Err(_) if sort.is_critical => {
                Err(Code::UnavailableCriticalExtension.because("the result cannot be sorted by these keys"))
            }
            order => Ok(order.unwrap_or_else(|_| Order::unsorted(self.tree))),
        }
    }

    /// The most entries in this answer that the server allows, and in all answers that the client allows.
    fn size_limits(&self) -> (usize, usize) {
        let own = if self.viewer == Viewer::Application {
            APPLICATION_ENTRIES_MAX
        } else {
            ENTRIES_MAX
        };
        (
            own,
            if self.search.size_limit == 0 {
                usize::MAX
            } else {
                self.search.size_limit as usize
            },
        )
    }

    /// Answers with one page. Without the paging control, that is the only page.
    fn page(&mut self, order: &Order<'a>) -> Answer {
        let paging = self.search.controls.paging.as_ref();
        let cookie = paging.filter(|paging| !paging.cookie.is_empty()).map(|paging| {
            order
                .parse_cookie(&paging.cookie)
                .ok_or_else(|| Code::UnwillingToPerform.because("the paging cookie is not from this search"))
        });
        let cookie = cookie.transpose()?;
        let (sent, (own_limit, client_limit)) = (cookie.as_ref().map_or(0, |cookie| cookie.sent), self.size_limits());
        let remaining = client_limit.saturating_sub(sent);
        let size = paging
            .map_or(usize::MAX, |paging| paging.size as usize)
            .min(own_limit)
            .min(remaining);
        let mut ids = if size == 0 {
            Vec::new()
        } else {
            self.first(order, cookie.as_ref(), size + 1)?
        };
        let has_more = ids.len() > size;
        ids.truncate(size);
        let continues = has_more && paging.is_some() && size < remaining;
        if paging.is_some() {
            let cookie = ids
                .last()
                .filter(|_| continues)
                .map(|last| order.cookie(sent + size, *last));
            self.controls.push(ResponseControl::Paging(cookie.unwrap_or_default()));
        }
        Ok((ids, outcome(has_more && !continues)))
    }

    /// The first `count` entries after `cookie`, and perhaps more.
    fn first(&mut self, order: &Order<'a>, cookie: Option<&Cookie<'_>>, count: usize) -> Result<Vec<u32>, Exhausted> {
        if !order.is_sorted() {
            return self.matches(cookie.map_or(0, |cookie| cookie.next_id), count);
        }
        let mut rows = order.rows(&self.matches(0, usize::MAX)?, &mut self.budget)?;
        rows.retain(|row| cookie.is_none_or(|cookie| order.follows(*row, cookie)));
        order.window(rows, 0..count, &mut self.budget)
    }

    /// The visible matches from id `start` on. It stops when it has `enough`, so that all pages together take one pass.
    fn matches(&mut self, start: u32, enough: usize) -> Result<Vec<u32>, Exhausted> {
        let mut start = start.max(self.scope.iter().next().unwrap_or(u32::MAX));
        let (mut ids, mut batch) = (Vec::new(), FIRST_BATCH_ENTRIES);
        while start < self.tree.ids().end && ids.len() < enough {
            if self.skipped.contains(&start) {
                start = self.skipped.end;
            }
            let limit = if start < self.skipped.start {
                self.skipped.start
            } else {
                u32::MAX
            };
            let end = start.saturating_add(batch).min(limit);
            let selected = self
                .plan
                .select(&self.scope.intersection(&IdSet::Range(start..end)), &mut self.budget)?;
            self.budget.spend(Work::MoveId, selected.len())?;
            ids.extend(selected.iter().filter(|id| self.tree.is_visible(*id, self.viewer)));
            (start, batch) = (end, batch.saturating_mul(2));
        }
        Ok(ids)
    }

    fn list_view(&mut self, order: &Order<'a>, view: &ListView) -> Answer {
        if !order.is_sorted() {
            return Err(self.fail_list_view(Code::SortControlMissing));
        }
        let rows = order.rows(&self.matches(0, usize::MAX)?, &mut self.budget)?;
        let target = order
            .position(&rows, &view.target)
            .map_err(|code| self.fail_list_view(code))?;
        let count = rows.len();
        let start = target.saturating_sub(view.before as usize);
        let end = count.min(target.saturating_add(view.after as usize + 1));
        let (own_limit, client_limit) = self.size_limits();
        let allowed_end = end.min(start + own_limit.min(client_limit));
        let ids = order.window(rows, start..allowed_end, &mut self.budget)?;
        let position = if count == 0 { 0 } else { target as u32 + 1 };
        self.controls.push(ResponseControl::ListView {
            position,
            count: count as u32,
            code: Code::Success,
        });
        Ok((ids, outcome(allowed_end < end)))
    }

    fn fail_list_view(&mut self, code: Code) -> Outcome {
        self.controls.push(ResponseControl::ListView {
            position: 0,
            count: 0,
            code,
        });
        Code::VirtualListViewError.because("a virtual list view needs a sort control and a target in the list")
    }
}

fn outcome(is_cut_short: bool) -> Outcome {
    if is_cut_short {
        Code::SizeLimitExceeded
    } else {
        Code::Success
    }
    .into()
}
