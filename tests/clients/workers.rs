//! A queue with default settings, and workers with Paho. The cases are in `workers.py`.

use crate::access::{Directory, has_paho, run_script};
use crate::processes::Launch;

fn run(case: &str) {
    if !has_paho() {
        return;
    }
    let directory = Directory::new(case);
    let settings = directory.file("rumormq.toml");
    std::fs::write(&settings, "[[queue]]\nname = 'jobs'\nfilter = 'jobs/#'\n").expect("written");
    let node = Launch::new("n1").flag("--config", &settings.to_string_lossy()).start();
    run_script(
        "workers.py",
        &[case, &node.mqtt_addr().port().to_string(), &node.http_addr().port().to_string()],
    );
}

#[test]
fn exactly_the_jobs_that_crash_their_workers_are_dead_letters() {
    run("crashes");
}

#[test]
fn fifty_restarts_make_no_dead_letter() {
    run("restarts");
}

#[test]
fn the_batch_of_a_killed_worker_with_qos_2_returns() {
    run("batches");
}

#[test]
fn a_slow_worker_leaves_the_jobs_to_new_ones() {
    run("latecomers");
}
