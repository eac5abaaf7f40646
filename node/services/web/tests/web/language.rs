//! The choice of a page's language.

use axum::Router;
use axum::body::Body;
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;
use localization::Language;
use web::ErrorPage;
use web::language::apply_to;

use crate::site::Answer;

#[tokio::test]
async fn error_page_has_the_language_of_the_cookie_the_browser_or_the_site() {
    let routes = apply_to(Router::new().fallback(async || ErrorPage::not_found()), Language::Dutch);
    for (cookie, accepted, language) in [
        ("__Host-language=ar", "de", Language::Arabic),
        ("__Host-language=xx", "sv, de;q=0.5", Language::German),
        ("language=fr", "sv", Language::Dutch),
    ] {
        let request = axum::http::Request::get("/").header("cookie", cookie);
        let request = request.header("accept-language", accepted).body(Body::empty());
        let response = TowerToHyperService::new(routes.clone()).call(request.unwrap()).await;
        let answer = Answer::read(response.unwrap()).await;
        let page = String::from_utf8_lossy(&answer.body);
        let root = format!("<html lang=\"{}\" dir=\"{}\">", language.tag(), language.direction());
        assert!(page.contains(&root), "{page}");
        assert!(page.contains(&language.text("common-error-back")), "{page}");
        assert_eq!(answer.status, 404);
        assert_eq!(answer.header("vary"), "Accept-Language, Cookie");
    }
}
