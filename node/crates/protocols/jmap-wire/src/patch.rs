//! `PatchObject` (RFC 8620 5.3).

use serde_json::Value;

use crate::limits::JMAP_PATCH_PARTS_MAX;
use crate::reference::pointer_tokens;
use crate::{Object, SetError};

/// Splits each key of a patch into its parts. No path is empty.
///
/// # Errors
/// `invalidPatch` if a key is not a pointer, or is a prefix of another one.
pub fn patch_paths(patch: Object) -> Result<Vec<(Vec<String>, Value)>, SetError> {
    let mut paths = Vec::new();
    for (key, value) in patch {
        let invalid = || SetError::invalid_patch(format!("{key:.200} is not the path of a property"));
        let path = pointer_tokens(&key, JMAP_PATCH_PARTS_MAX).ok_or_else(invalid)?;
        paths.push((path, value));
    }
    paths.sort_by(|(one, _), (other, _)| one.cmp(other));
    match paths.windows(2).find(|pair| pair[1].0.starts_with(&pair[0].0)) {
        Some(pair) => Err(SetError::invalid_patch(format!(
            "{:.200} is patched twice",
            pair[0].0.join("/")
        ))),
        None => Ok(paths),
    }
}

/// The properties that a patch would change in `current`, with their new values. `null` stands for the default. A client may send
/// a whole object as a patch, so what stays the same is left out, even if it is immutable.
///
/// # Errors
/// `invalidPatch`.
pub fn changed_properties(current: &Object, patch: Vec<(Vec<String>, Value)>) -> Result<Object, SetError> {
    let mut changed = Object::new();
    for (path, value) in patch {
        let Some((last, [property, middle @ ..])) = path.split_last() else {
            changed.insert(path.concat(), value);
            continue;
        };
        let old = || current.get(property).cloned().unwrap_or_default();
        let root = changed.entry(property).or_insert_with(old);
        let parent = middle
            .iter()
            .try_fold(root, |value, name| value.as_object_mut()?.get_mut(name));
        let not_object = || SetError::invalid_patch(format!("{:.200} is not inside an object", path.join("/")));
        let parent = parent.and_then(Value::as_object_mut).ok_or_else(not_object)?;
        match value {
            Value::Null => parent.remove(last),
            value => parent.insert(last.clone(), value),
        };
    }
    changed.retain(|name, value| current.get(name).unwrap_or(&Value::Null) != &*value);
    Ok(changed)
}
