//! The check of the Sieve scripts in the cluster file.

use admin::internals::config::site_script_errors;
use cluster_config::SieveConfig;
use mail_model::Level;

#[test]
fn a_site_script_is_refused_until_the_cluster_can_run_it() {
    let config = |script: &str, editheader| SieveConfig {
        after: Some(script.to_owned()),
        editheader,
        ..SieveConfig::default()
    };
    let (old, new) = (Level::ACCOUNT_ITEMS, Level::SIEVE_EXTENSIONS);
    for (config, level, is_refused) in [
        (config("require \"mime\";", false), old, true),
        (config("require \"mime\";", false), new, false),
        (config("require \"editheader\";", false), new, true),
        (config("require \"editheader\";", true), new, false),
        (config("require \"fileinto\"; fileinto \"\";", false), new, true),
        (config("redirect \"Cy cy@c.test\";", false), new, true),
    ] {
        let errors = site_script_errors(&config, &SieveConfig::default(), level);
        assert_eq!(errors.len(), usize::from(is_refused), "{config:?}");
        assert_eq!(site_script_errors(&config, &config, level), [""; 0]);
    }
}
