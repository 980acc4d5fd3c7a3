//! Tests the view of a monitoring system: the metrics of real nodes, Grafana's dashboards and Prometheus' alerts. Also
//! tests the console in a browser.

mod browser;
mod compose;
mod console;
mod dashboards;
mod exposition;
mod load;
mod metrics;
mod panels;
mod partition;
mod prometheus;
mod rules;
mod tool;

/// Gives a node a listener with TLS, so that it has the metrics of certificates.
fn with_tls(
    launch: support::processes::Launch,
    identity: &support::certificates::Identity,
) -> support::processes::Launch {
    let [certificate, key] = [&identity.certificate, &identity.key].map(|path| path.to_str().expect("text"));
    launch
        .flag("--mqtts", "127.0.0.1:0")
        .flag("--tls-certificate-file", certificate)
        .flag("--tls-key-file", key)
}
