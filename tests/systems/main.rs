//! Tests with other systems: Mosquitto, client libraries, proxies, Prometheus, a browser, and the kernel's networks.
//!
//! `tests/run` installs those systems. The folders that are no modules here have the tests in Python.

mod bridge;
mod clients;
mod deploy;
mod faults;
mod monitoring;
