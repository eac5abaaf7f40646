//! Size limits, the work budget, paging, sorting and list views.

use ldap_tree::limits::ENTRIES_MAX;
use ldap_tree::{Contents, Effort, Tree, Viewer};
use ldap_wire::{Code, ListTarget, ListView, Paging, ResponseControl, Scope, Search, Sort, SortKey};

use crate::ldap_tree::site::{BASE, PEOPLE, build, find, names, person, request, run, team};

/// The persons `u00000` and so on. Their surnames are `s0` to `s6`, in turn.
fn site(numbers: impl Iterator<Item = u64>) -> Contents {
    let persons = numbers.map(|number| person(number, &format!("u{number:05}"), &format!("Jo s{}", number % 7)));
    Contents {
        persons: persons.collect(),
        ..Contents::default()
    }
}

fn persons_by(keys: &[&str]) -> Search {
    let key = |key: &&str| SortKey {
        attribute: key.trim_start_matches('-').to_owned(),
        rule: None,
        is_reversed: key.starts_with('-'),
    };
    let mut search = request(PEOPLE, Scope::OneLevel, "(objectClass=person)", &["1.1"]);
    search.controls.sort = (!keys.is_empty()).then(|| Sort {
        keys: keys.iter().map(key).collect(),
        is_critical: true,
    });
    search
}

fn numbers(names: Vec<String>) -> Vec<u64> {
    names.iter().map(|name| name[1..].parse().unwrap()).collect()
}

/// Reads all pages, each from the next of `trees`. Returns the numbers of the persons, and the last result code.
fn read_pages(trees: &[&Tree], mut search: Search, size: u32) -> (Vec<u64>, u32) {
    let (mut all, mut cookie, mut trees) = (Vec::new(), Vec::new(), trees.iter().cycle());
    loop {
        search.controls.paging = Some(Paging { size, cookie });
        let (reply, mut controls) = run(trees.next().unwrap(), &search, Viewer::Anonymous);
        all.extend(numbers(names(&reply)));
        match controls.pop() {
            Some(ResponseControl::Paging(next)) if next.is_empty() => return (all, reply.code),
            Some(ResponseControl::Paging(next)) => cookie = next,
            other => panic!("{other:?}"),
        }
    }
}

#[test]
fn size_limits_cut_a_result_and_paging_reaches_the_rest() {
    let tree = build(&site(0..5_000));
    let mut search = persons_by(&[]);
    let sizes = |search: &Search, viewer| {
        let (reply, _) = run(&tree, search, viewer);
        (reply.entries.len(), reply.code)
    };
    assert_eq!(sizes(&search, Viewer::Anonymous), (ENTRIES_MAX, 4));
    assert_eq!(sizes(&search, Viewer::Application), (5_000, 0));
    assert_eq!(
        read_pages(&[&tree], search.clone(), 1_000_000),
        (Vec::from_iter(0..5_000), 0)
    );
    assert_eq!(read_pages(&[&tree], search.clone(), 0), (Vec::new(), 0));
    search.size_limit = 5_000;
    assert_eq!(sizes(&search, Viewer::Application), (5_000, 0));
    search.size_limit = 7;
    assert_eq!(sizes(&search, Viewer::Application), (7, 4));
    assert_eq!(read_pages(&[&tree], search, 3), (Vec::from_iter(0..7), 4));
}

#[test]
fn paging_continues_in_a_tree_with_other_entries() {
    let (full, even) = (build(&site(0..100)), build(&site((0..100).step_by(2))));
    for keys in [&[][..], &["sn"], &["-sn", "-uid"], &["givenName"]] {
        let (whole, _) = read_pages(&[&full], persons_by(keys), 100);
        assert_eq!(read_pages(&[&full], persons_by(keys), 3).0, whole);
        let (mixed, _) = read_pages(&[&full, &even], persons_by(keys), 3);
        let expected = whole.iter().filter(|number| *number % 2 == 0 || mixed.contains(number));
        assert_eq!(mixed, Vec::from_iter(expected.copied()), "{keys:?}");
    }
    let mut search = persons_by(&[]);
    search.controls.paging = Some(Paging {
        size: 1,
        cookie: b"other".to_vec(),
    });
    assert_eq!(run(&full, &search, Viewer::Anonymous).0.code, 53);
}

#[test]
fn sort_puts_absent_values_last_and_reports_bad_keys() {
    let mut contents = site(0..9);
    (contents.persons[5].room, contents.persons[3].room) = ("a".to_owned(), "B".to_owned());
    let tree = build(&contents);
    let sorted = |keys| numbers(names(&run(&tree, &persons_by(keys), Viewer::Anonymous).0));
    assert_eq!(sorted(&["sn", "-uid"]), [7, 0, 8, 1, 2, 3, 4, 5, 6]);
    assert_eq!(sorted(&["roomNumber"]), [5, 3, 0, 1, 2, 4, 6, 7, 8]);
    assert_eq!(sorted(&["-roomNumber"]), [0, 1, 2, 4, 6, 7, 8, 3, 5]);
    let mut search = persons_by(&["shoeSize"]);
    for (is_critical, expected) in [(true, (0, 12)), (false, (9, 0))] {
        search.controls.sort.as_mut().unwrap().is_critical = is_critical;
        let (reply, controls) = run(&tree, &search, Viewer::Anonymous);
        assert_eq!((reply.entries.len(), reply.code), expected);
        assert_eq!(controls, [ResponseControl::Sort(Code::NoSuchAttribute)]);
    }
}

#[test]
fn list_view_returns_the_window_around_its_target() {
    let tree = build(&site(0..100));
    let view = |keys, target| {
        let mut search = persons_by(keys);
        search.controls.list_view = Some(ListView {
            before: 1,
            after: 2,
            target,
        });
        let (reply, mut controls) = run(&tree, &search, Viewer::Anonymous);
        (numbers(names(&reply)), controls.pop().unwrap())
    };
    let at = |position| ResponseControl::ListView {
        position,
        count: 100,
        code: Code::Success,
    };
    let failed = |code| {
        (
            Vec::new(),
            ResponseControl::ListView {
                position: 0,
                count: 0,
                code,
            },
        )
    };
    let offset = |offset, count| ListTarget::Offset { offset, count };
    assert_eq!(view(&["uid"], offset(1, 0)), (vec![0, 1, 2], at(1)));
    assert_eq!(view(&["uid"], offset(10, 100)), (vec![8, 9, 10, 11], at(10)));
    assert_eq!(view(&["uid"], offset(5, 10)), (vec![48, 49, 50, 51], at(50)));
    assert_eq!(view(&["uid"], offset(10, 10)), (vec![98, 99], at(100)));
    assert_eq!(
        view(&["uid"], ListTarget::Value(b"U0002".to_vec())),
        (vec![19, 20, 21, 22], at(21))
    );
    assert_eq!(
        view(&["-uid"], ListTarget::Value(b"u00020".to_vec())),
        (vec![21, 20, 19, 18], at(80))
    );
    assert_eq!(view(&["uid"], ListTarget::Value(b"z".to_vec())), (vec![99], at(101)));
    assert_eq!(view(&["uid"], offset(11, 10)), failed(Code::OffsetRangeError));
    assert_eq!(view(&[], offset(1, 0)), failed(Code::SortControlMissing));
}

#[test]
fn lookups_are_quick_and_hostile_filters_exceed_the_budget() {
    let mut contents = site(0..20_000);
    contents.teams = vec![
        team("most", &Vec::from_iter(1..20_000), &[]),
        team("top", &[], &["most"]),
    ];
    let tree = build(&contents);
    let code = |filter: &str, effort| {
        tree.search(&request(BASE, Scope::Subtree, filter, &[]), Viewer::Anonymous, effort)
            .outcome
            .code
    };
    let in_team =
        |uid| format!("(&(objectClass=*)(memberOf=cn=top,ou=teams,{BASE})(!(sn=x))(|(uid={uid})(mail={uid})))");
    assert_eq!(code(&in_team("u19999"), Effort::Quick), Code::Success);
    assert_eq!(find(&tree, &in_team("u19999"), Viewer::Anonymous), ["u19999"]);
    assert_eq!(find(&tree, &in_team("u00000"), Viewer::Anonymous), [""; 0]);
    assert_eq!(
        find(&tree, "(|(cn=*02045*)(mail=*02045*)(mail=*6141@*))", Viewer::Anonymous),
        ["u02045", "u06141", "u16141"]
    );
    assert_eq!(
        [Effort::Quick, Effort::Full].map(|effort| code("(cn~=x)", effort)),
        [Code::AdminLimitExceeded, Code::Success]
    );
    for item in ["(cn~=x)", "(mail=*lab*lab*)"] {
        assert_eq!(
            code(&format!("(|{})", item.repeat(600)), Effort::Full),
            Code::AdminLimitExceeded
        );
    }
}
