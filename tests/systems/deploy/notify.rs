//! A node reports its state to the service manager.

use std::os::unix::net::UnixDatagram;
use std::time::Duration;

use support::processes::{Launch, PATIENCE};

/// Returns the next message to the service manager, except for signs of life and requests for more time.
fn told(manager: &UnixDatagram) -> String {
    loop {
        let mut buffer = [0; 4096];
        let count = manager.recv(&mut buffer).expect("a message");
        let text = String::from_utf8_lossy(&buffer[..count]).into_owned();
        if text != "WATCHDOG=1" && !text.starts_with("EXTEND_TIMEOUT_USEC=") {
            return text;
        }
    }
}

#[test]
fn the_service_manager_gets_the_state_of_a_node() {
    let path = std::env::temp_dir().join(format!("rumormq-notify-{}", std::process::id()));
    let _ = std::fs::remove_file(&path);
    let manager = UnixDatagram::bind(&path).expect("a socket");
    manager.set_read_timeout(Some(PATIENCE)).expect("above zero");
    let launch = Launch::new("n1")
        .environment("NOTIFY_SOCKET", path.to_str().expect("a readable path"))
        .environment("WATCHDOG_USEC", "100000");
    let mut node = launch.start();
    assert_eq!(told(&manager), "READY=1\nSTATUS=serving clients as n1@127.0.0.1");
    let mut buffer = [0; 64];
    for _ in 0..3 {
        let count = manager.recv(&mut buffer).expect("a sign of life");
        assert_eq!(&buffer[..count], b"WATCHDOG=1");
    }
    // A paused node gives no sign of life.
    node.freeze();
    manager.set_read_timeout(Some(Duration::from_millis(500))).expect("above zero");
    let mut last = 0;
    while manager.recv(&mut buffer).is_ok() {
        last += 1;
        assert!(last < 100, "it goes on");
    }
    node.thaw();
    manager.set_read_timeout(Some(PATIENCE)).expect("above zero");
    let clock = || rustix::time::clock_gettime(rustix::time::ClockId::Monotonic).tv_sec;
    let before = clock();
    node.hang_up();
    let reloading = told(&manager);
    let micros = reloading.strip_prefix("RELOADING=1\nMONOTONIC_USEC=").expect("it reloads, and says when");
    let at = micros.parse::<i64>().expect("a number") / 1_000_000;
    assert!((before..=clock()).contains(&at), "{at}");
    assert_eq!(told(&manager), "READY=1\nSTATUS=serving clients as n1@127.0.0.1");
    node.terminate();
    assert_eq!(told(&manager), "STOPPING=1\nSTATUS=stopping");
    assert!(node.wait().success());
    std::fs::remove_file(&path).expect("it is there");
}

#[test]
fn a_long_start_asks_the_service_manager_for_more_time() {
    let path = std::env::temp_dir().join(format!("rumormq-notify-long-{}", std::process::id()));
    let _ = std::fs::remove_file(&path);
    let manager = UnixDatagram::bind(&path).expect("a socket");
    manager.set_read_timeout(Some(PATIENCE)).expect("above zero");
    // The node waits for a seed that starts late.
    let seed = support::processes::free_address();
    let _node = Launch::new("n1")
        .environment("NOTIFY_SOCKET", path.to_str().expect("a readable path"))
        .join(seed)
        .start_waiting();
    let mut buffer = [0; 64];
    let count = manager.recv(&mut buffer).expect("a message");
    assert_eq!(String::from_utf8_lossy(&buffer[..count]), "EXTEND_TIMEOUT_USEC=30000000");
    let _seed = Launch::new("n2").cluster_addr(seed).start();
    assert!(told(&manager).starts_with("READY=1"));
    std::fs::remove_file(&path).expect("it is there");
}
