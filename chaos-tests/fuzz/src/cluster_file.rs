//! Fuzzes the cluster file and the bootstrap plan, from their bytes. Checks for no panic, that a text is the same in UTF-16, and
//! that a refused file has problems, in the order of their lines.

use std::path::Path;

use cluster_config::{BootstrapPlan, ClusterConfig, ConfigError, compare, text};
use config_syntax::SYNTAX;

pub(crate) fn run(input: &[u8]) {
    _ = (text::read_line(input), text::read_nonblank_line(input));
    if let Ok(decoded) = text::decode(input) {
        let units = [0xfeff].into_iter().chain(decoded.encode_utf16());
        let utf16 = Vec::from_iter(units.flat_map(u16::to_le_bytes));
        assert_eq!(text::decode(&utf16).unwrap(), decoded);
    }
    let Ok(content) = text::read(input) else { return };
    _ = BootstrapPlan::from_toml(&content);
    // This opens none of the files that the text names.
    match ClusterConfig::parse(Path::new("/etc/holdfast/cluster.toml"), &content, SYNTAX) {
        Ok(config) => {
            _ = (config.outbound_routes(), compare::table_digests(&config.settings));
        }
        Err(ConfigError::Problems { problems, .. }) => {
            assert!(!problems.is_empty() && problems.is_sorted_by_key(|problem| problem.line));
            let line_count = content.split('\n').count();
            assert!(problems.iter().all(|problem| problem.line <= Some(line_count)));
        }
        Err(error) => panic!("{error}"),
    }
}
