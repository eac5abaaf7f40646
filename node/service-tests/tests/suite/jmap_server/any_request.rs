//! What holds for any bytes as a request, without a node. The fuzz target `jmap` shares this file.

use std::collections::HashMap;

use jmap_email::Draft;
use jmap_wire::limits::JMAP_FILTER_NODES_MAX;
use jmap_wire::{
    Arguments, Comparator, FilterTree, Invocation, JsonBudget, Object, Request, SetArguments, Window,
    changed_properties, into_object, patch_paths, resolve_references,
};
use serde_json::{Value, json};

/// Treats each call as an echo, as a query and as a set. Returns the number of messages that it has written.
pub(crate) fn check(bytes: &[u8]) -> usize {
    let Ok(request) = Request::parse(bytes, &["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"]) else {
        return 0;
    };
    assert!(serde_json::from_slice::<Value>(bytes).is_ok());
    let (mut responses, mut budget, mut messages) = (Vec::new(), JsonBudget::default(), 0);
    for call in request.calls {
        let Ok(arguments) = resolve_references(into_object(call.arguments), &responses, &mut budget) else {
            continue;
        };
        let arguments = Value::Object(arguments.into_rest());
        // The budget of a real request would let the copies below exceed the fuzzer's memory.
        if arguments.to_string().len() > 1 << 16 {
            break;
        }
        check_query(Arguments::new(into_object(arguments.clone())));
        if let Ok(set) = SetArguments::take(&mut Arguments::new(into_object(arguments.clone()))) {
            let current = set.create.values().next().cloned().unwrap_or_default();
            set.update.into_values().for_each(|patch| check_patch(&current, patch));
            messages += set.create.values().filter(|email| check_draft(email)).count();
        }
        responses.push(Invocation { arguments, ..call });
    }
    messages
}

fn check_query(mut arguments: Arguments) {
    if let Ok(filter) = FilterTree::take(&mut arguments) {
        let count = filter.fold(&mut |_, _| Ok(Some(1)), &|_, counts: Vec<usize>| counts.iter().sum());
        assert!(count.unwrap() <= JMAP_FILTER_NODES_MAX);
    }
    for mut comparator in Comparator::take_all(&mut arguments).unwrap_or_default() {
        let _ = comparator.check_collation();
    }
    let Ok(window) = Window::take(&mut arguments, |id| id) else {
        return;
    };
    let results = ["a", "b", "c", "d"].map(str::to_owned);
    let respond = |results| window.respond((results, Some(4)), |id| Some(id.to_owned()), ("state", true));
    assert_eq!(
        respond(&results[..]),
        respond(&results[..window.results_needed(true).min(4)])
    );
}

/// A patch changes nothing the second time.
fn check_patch(current: &Object, patch: Object) {
    let Ok(paths) = patch_paths(patch) else { return };
    let Ok(changed) = changed_properties(current, paths.clone()) else {
        return;
    };
    let patched = Object::from_iter(current.clone().into_iter().chain(changed));
    assert_eq!(json!(changed_properties(&patched, paths).unwrap()), json!({}));
}

/// Every line of a message ends with CRLF. Returns whether the object is a valid Email.
fn check_draft(email: &Object) -> bool {
    let Ok(draft) = Draft::parse(email) else { return false };
    let blobs = HashMap::from_iter(
        draft
            .blob_ids()
            .into_iter()
            .map(|id| (id.to_owned(), b"a: b\r\n\r\nc".to_vec())),
    );
    let message = draft.write(&blobs, jiff::Timestamp::UNIX_EPOCH, "1@a.test");
    assert!(message.windows(2).all(|pair| (pair[0] == b'\r') == (pair[1] == b'\n')));
    true
}
