//! Replaces `getrandom` of the C library in a test program. Hash maps of the standard library, Tokio's `select!` and
//! the crates `getrandom` and `rand` all take their seeds from there. `ring`, which makes the keys of TLS and QUIC, calls
//! `syscall` instead, so that is replaced too.
//!
//! This is a crate of its own, because all others forbid unsafe code.

use std::cell::Cell;
use std::ffi::c_uint;
use std::fs::File;
use std::io::Read;

thread_local! {
    static STATE: Cell<Option<u64>> = const { Cell::new(None) };
}

/// Makes all random bytes that this thread asks for follow from `seed`. Call this first in a new thread.
pub fn seed_thread(seed: u64) {
    STATE.set(Some(seed));
}

/// Fills a buffer with random bytes.
///
/// # Safety
/// `buffer` must be valid for writes of `length` bytes.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn getrandom(buffer: *mut u8, length: usize, _flags: c_uint) -> isize {
    let mut bytes = vec![0; length];
    match STATE.get() {
        Some(mut state) => {
            // The high bits of a linear congruential generator (Knuth's MMIX).
            bytes.fill_with(|| {
                state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
                (state >> 56) as u8
            });
            STATE.set(Some(state));
        }
        None if File::open("/dev/urandom").and_then(|mut file| file.read_exact(&mut bytes)).is_ok() => {}
        None => return -1,
    }
    if length > 0 {
        // SAFETY: The caller promises room for `length` bytes, and `bytes` is another allocation.
        unsafe { buffer.copy_from_nonoverlapping(bytes.as_ptr(), length) };
    }
    length as isize
}

/// Answers the system call `getrandom` as [`getrandom`] does, and passes all others to the C library.
///
/// # Safety
/// The arguments must be valid for the system call. Linux passes variadic integers like named ones.
#[cfg(target_os = "linux")]
#[unsafe(no_mangle)]
pub unsafe extern "C" fn syscall(
    number: libc::c_long,
    a: usize,
    b: usize,
    c: usize,
    d: usize,
    e: usize,
    f: usize,
) -> isize {
    type Syscall = unsafe extern "C" fn(libc::c_long, ...) -> isize;
    // SAFETY: The caller's arguments go on unchanged, and the C library has this function with this type.
    unsafe {
        if number == libc::SYS_getrandom {
            return getrandom(a as *mut u8, b, c as c_uint);
        }
        let next = libc::dlsym(libc::RTLD_NEXT, c"syscall".as_ptr());
        std::mem::transmute::<*mut libc::c_void, Syscall>(next)(number, a, b, c, d, e, f)
    }
}
