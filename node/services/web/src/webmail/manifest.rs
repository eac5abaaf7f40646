//! The Web Application Manifest, with which a browser installs webmail as an app and makes it the handler of `mailto:` links.

use serde_json::{Value, json};

use super::files::ICONS;

/// Its name in the URL.
pub(super) const MANIFEST: &str = "manifest.webmanifest";

/// `--page` of `tokens.css` and `--frame` of webmail's `shell.css`, in the light theme. The page sets a colour for each scheme.
const BACKGROUND_COLOR: &str = "#ffffff";
const THEME_COLOR: &str = "#12294d";

/// The manifest of the site with this name.
pub(super) fn manifest(name: &str) -> Value {
    let icons = ICONS.map(|icon| {
        json!({"src": format!("/{}", icon.name), "sizes": icon.sizes, "type": "image/png", "purpose": icon.purpose})
    });
    json!({
        "id": "/",
        "name": name,
        "start_url": "/",
        "scope": "/",
        "display": "standalone",
        "background_color": BACKGROUND_COLOR,
        "theme_color": THEME_COLOR,
        "icons": icons,
        "protocol_handlers": [{"protocol": "mailto", "url": "/compose/%s"}],
    })
}
