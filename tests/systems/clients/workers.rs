//! A queue with default settings, and workers with Paho. The cases are in `workers.py`.

use support::processes::Launch;

use crate::clients::access::{Directory, has_paho, run_script};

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
#[ignore = "slow"]
fn exactly_the_jobs_that_crash_their_workers_are_dead_letters() {
    run("crashes");
}

#[test]
#[ignore = "needs paho-mqtt for python3"]
fn fifty_restarts_make_no_dead_letter() {
    run("restarts");
}

#[test]
#[ignore = "needs paho-mqtt for python3"]
fn the_batch_of_a_killed_worker_with_qos_2_returns() {
    run("batches");
}

#[test]
#[ignore = "needs paho-mqtt for python3"]
fn a_slow_worker_leaves_the_jobs_to_new_ones() {
    run("latecomers");
}
