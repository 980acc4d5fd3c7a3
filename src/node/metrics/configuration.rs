//! Metrics of the configuration.

use std::collections::BTreeMap;

use super::page::MetricsPage;

impl MetricsPage {
    pub fn configuration(
        &mut self,
        site: &str,
        agreed: &BTreeMap<String, String>,
        faults: usize,
        lost: usize,
    ) {
        let checksums = agreed
            .iter()
            .map(|(setting, value)| (vec![site, setting], crc32fast::hash(value.as_bytes()).into()));
        let help = "Checksum of the setting's value. It should be the same on all nodes of a site.";
        self.gauges("setting_checksum", help, &["site", "setting"], checksums);
        self.gauge(
            "config_faults",
            "Parts of the cluster's configuration that do not work on this node.",
            faults as f64,
        );
        self.gauge(
            "config_lost_revisions",
            "Changes of the cluster's configuration that a later change has overridden.",
            lost as f64,
        );
    }
}
