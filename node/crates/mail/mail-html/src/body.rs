//! Keeps the appearance that the attributes of `<body>` give a message, since the output has no such element.

use std::collections::BTreeMap;

use crate::{markup, urls};

type Attributes = BTreeMap<String, String>;

/// Templates select `body[yahoo]` to hide rules from one webmail.
const COPIED_ATTRIBUTES: [&str; 6] = ["class", "dir", "id", "lang", "style", "yahoo"];

/// Puts `content` into a `<div>` that stands for the body, if the body has an attribute worth keeping.
pub(crate) fn wrap(body: &Attributes, content: String) -> String {
    let mut attributes = String::new();
    for name in COPIED_ATTRIBUTES {
        if let Some(value) = body.get(name).and_then(|value| markup::attribute(name, value)) {
            attributes.extend([" ", name, "=\"", &escape(&value), "\""]);
        }
    }
    if attributes.is_empty() {
        content
    } else {
        format!("<div{attributes}>{content}</div>")
    }
}

/// The rules for the attributes that set colours and the background. As in a browser, any other rule overrides them.
pub(crate) fn rules(body: &Attributes) -> String {
    let image = body.get("background").and_then(|url| urls::css_image(url));
    let of_body = [
        color(body, "bgcolor").map(|color| format!("background-color:{color}")),
        color(body, "text").map(|color| format!("color:{color}")),
        image.map(|image| format!("background-image:{image}")),
    ];
    let of_body = Vec::from_iter(of_body.into_iter().flatten()).join(";");
    let body_rule = (!of_body.is_empty()).then(|| format!(":where(body){{{of_body}}}"));
    let link_rule = color(body, "link").map(|color| format!(":where(a[href]){{color:{color}}}"));
    body_rule.into_iter().chain(link_rule).collect()
}

/// The colour in an attribute, for CSS. HTML allows hexadecimal digits without `#`.
fn color(body: &Attributes, name: &str) -> Option<String> {
    let value = body.get(name)?.trim_ascii().trim_start_matches('#');
    let is_word = !value.is_empty() && value.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let is_hexadecimal = value.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_word.then(|| format!("{}{value}", if is_hexadecimal { "#" } else { "" }))
}

fn escape(value: &str) -> String {
    let value = value.replace('&', "&amp;").replace('"', "&quot;");
    value.replace('<', "&lt;").replace('>', "&gt;")
}
