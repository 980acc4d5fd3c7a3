//! Metrics of the certificates in use.

use std::time::SystemTime;

use super::page::MetricsPage;
use crate::node::tls_files::TlsFilesInUse;

impl MetricsPage {
    /// Adds the time until each certificate ends.
    pub(super) fn certificates(&mut self, files: &TlsFilesInUse, now: SystemTime) {
        let values = files.expiries().map(|(setting, expiry)| {
            let left = expiry.at.duration_since(now);
            let seconds = left.map_or_else(|over| -over.duration().as_secs_f64(), |left| left.as_secs_f64());
            (vec![setting, &expiry.subject, &expiry.serial], seconds.floor())
        });
        let help = "Time until a certificate in use expires. It is negative after the expiry.";
        self.gauges("certificate_expiry_seconds", help, &["setting", "subject", "serial"], values);
    }
}
