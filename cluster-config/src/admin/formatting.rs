//! Message formatting shared by the nodes and the tool.

/// Names groups in a sentence: "group 3", "groups 3, 7".
pub fn group_list(groups: impl IntoIterator<Item = u32>) -> String {
    let numbers: Vec<String> = groups.into_iter().map(|group| group.to_string()).collect();
    let noun = if numbers.len() == 1 { "group" } else { "groups" };
    format!("{noun} {}", numbers.join(", "))
}
