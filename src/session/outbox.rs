//! The output of one connection.
//!
//! Small frames are stored in one buffer. Large payloads are not copied, but stored as shared segments between the
//! frames. A task that writes takes the whole outbox, writes it without holding a lock, and puts back what the socket
//! did not accept.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::io::IoSlice;

use bytes::Bytes;

/// Most slices in one vectored write.
pub const VECTORED_WRITE_SLICES_MAX: usize = 64;

/// Bytes to be written to one connection, in order.
#[derive(Debug, Default)]
pub struct Outbox {
    buffer: Vec<u8>,
    /// Number of bytes in `buffer` that are written already.
    written: usize,
    /// Shared payloads, each with its position in `buffer`.
    shared: VecDeque<(usize, Bytes)>,
    shared_len: usize,
}

impl Outbox {
    /// Returns the number of bytes that are not written yet.
    pub fn len(&self) -> usize {
        self.buffer.len() - self.written + self.shared_len
    }

    /// Returns whether there is nothing to write.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the buffer to which encoders append. Bytes that it has already must not be changed.
    #[inline]
    pub fn buffer(&mut self) -> &mut Vec<u8> {
        if self.buffer.capacity() == 0 {
            self.buffer = spare_buffer();
        }
        &mut self.buffer
    }

    /// Appends a payload without copying it.
    pub fn push_shared(&mut self, payload: Bytes) {
        if !payload.is_empty() {
            self.shared_len += payload.len();
            self.shared.push_back((self.buffer.len(), payload));
        }
    }

    /// Takes everything out. The outbox is then empty and uses no memory.
    pub fn take(&mut self) -> Outbox {
        std::mem::take(self)
    }

    /// Puts back `rest`, which was taken before, in front of the bytes that were appended since.
    pub fn put_back(&mut self, mut rest: Outbox) {
        if !self.is_empty() {
            let offset = rest.buffer.len();
            rest.buffer.extend_from_slice(&self.buffer[self.written..]);
            let written = self.written;
            rest.shared.extend(self.shared.drain(..).map(|(at, payload)| (at - written + offset, payload)));
            rest.shared_len += self.shared_len;
        }
        self.recycle();
        *self = rest;
        self.compact();
    }

    /// Frees the memory of written bytes. Otherwise a client that is always slow would use ever more memory.
    fn compact(&mut self) {
        if self.written > self.buffer.len() / 2 {
            self.buffer.drain(..self.written);
            for (at, _) in &mut self.shared {
                *at -= self.written;
            }
            self.written = 0;
        }
    }

    /// Fills `slices` with the next bytes to write. Returns the number of slices.
    pub fn slices<'a>(&'a self, slices: &mut [IoSlice<'a>; VECTORED_WRITE_SLICES_MAX]) -> usize {
        let mut from = self.written;
        let mut count = 0;
        for (at, payload) in &self.shared {
            if count + 2 > VECTORED_WRITE_SLICES_MAX {
                return count;
            }
            if *at > from {
                slices[count] = IoSlice::new(&self.buffer[from..*at]);
                count += 1;
            }
            slices[count] = IoSlice::new(payload);
            count += 1;
            from = *at;
        }
        if count < VECTORED_WRITE_SLICES_MAX && from < self.buffer.len() {
            slices[count] = IoSlice::new(&self.buffer[from..]);
            count += 1;
        }
        count
    }

    /// Returns the first contiguous bytes, and whether there are no others.
    pub fn first(&self) -> (&[u8], bool) {
        match self.shared.front() {
            None => (&self.buffer[self.written..], true),
            Some((at, _)) if *at > self.written => (&self.buffer[self.written..*at], false),
            Some((_, payload)) => (payload, false),
        }
    }

    /// Returns a copy of all bytes that are not written yet.
    pub fn to_vec(&self) -> Vec<u8> {
        let (mut copy, mut from) = (Vec::with_capacity(self.len()), self.written);
        for (at, payload) in &self.shared {
            copy.extend_from_slice(&self.buffer[from..*at]);
            copy.extend_from_slice(payload);
            from = *at;
        }
        copy.extend_from_slice(&self.buffer[from..]);
        copy
    }

    /// Notes that the first `count` bytes were written.
    pub fn advance(&mut self, mut count: usize) {
        while let Some((at, payload)) = self.shared.front_mut() {
            let before = (*at - self.written).min(count);
            self.written += before;
            count -= before;
            if *at > self.written {
                return;
            }
            if count < payload.len() {
                bytes::Buf::advance(payload, count);
                self.shared_len -= count;
                return;
            }
            count -= payload.len();
            self.shared_len -= payload.len();
            self.shared.pop_front();
        }
        self.written += count;
        debug_assert!(self.written <= self.buffer.len());
        if self.is_empty() {
            self.recycle();
        }
    }

    /// Empties the outbox, and keeps its buffer for the next outbox on this thread that needs one.
    pub fn recycle(&mut self) {
        recycle_buffer(std::mem::take(&mut self.buffer));
        *self = Outbox::default();
    }
}

/// Most bytes in unused buffers that a thread keeps.
const THREAD_BUFFER_POOL_BYTES_MAX: usize = 4 << 20;
/// Larger buffers are freed. A buffer doubles when it is full, so one read of 64 KiB from a publisher can lead to this size.
const POOLED_BUFFER_BYTES_MAX: usize = 128 << 10;
/// The bytes up to which a backlog fills an outbox at a time. Larger buffers are not used again, and fragment the heap.
pub(super) const OUTBOX_REFILL_BYTES_MAX: usize = POOLED_BUFFER_BYTES_MAX / 2;

thread_local! {
    static SPARE: RefCell<(usize, Vec<Vec<u8>>)> = const { RefCell::new((0, Vec::new())) };
}

/// Returns an empty buffer, if possible one that this thread has used before.
#[inline(never)]
pub(super) fn spare_buffer() -> Vec<u8> {
    SPARE.with_borrow_mut(|(total, buffers)| match buffers.pop() {
        Some(buffer) => {
            *total -= buffer.capacity();
            buffer
        }
        None => Vec::with_capacity(512),
    })
}

/// Keeps a buffer for [`spare_buffer`], if there is room.
pub(super) fn recycle_buffer(mut buffer: Vec<u8>) {
    let capacity = buffer.capacity();
    if capacity == 0 || capacity > POOLED_BUFFER_BYTES_MAX {
        return;
    }
    buffer.clear();
    SPARE.with_borrow_mut(|(total, buffers)| {
        if *total + capacity <= THREAD_BUFFER_POOL_BYTES_MAX {
            *total += capacity;
            buffers.push(buffer);
        }
    });
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn contents(outbox: &Outbox) -> Vec<u8> {
        let mut slices = [IoSlice::new(&[]); VECTORED_WRITE_SLICES_MAX];
        let count = outbox.slices(&mut slices);
        slices[..count].iter().flat_map(|slice| slice.to_vec()).collect()
    }

    #[derive(Clone, Debug)]
    enum Step {
        Append(Vec<u8>),
        Share(Vec<u8>),
        Write(usize),
        TakeAppendPutBack(usize, Vec<u8>),
    }

    fn steps() -> impl Strategy<Value = Vec<Step>> {
        let bytes = || proptest::collection::vec(any::<u8>(), 0..20);
        let step = prop_oneof![
            bytes().prop_map(Step::Append),
            bytes().prop_map(Step::Share),
            (0..60usize).prop_map(Step::Write),
            ((0..60usize), bytes()).prop_map(|(n, b)| Step::TakeAppendPutBack(n, b)),
        ];
        proptest::collection::vec(step, 0..20)
    }

    proptest! {
        #[test]
        fn an_outbox_behaves_like_a_queue_of_bytes(steps in steps()) {
            let mut outbox = Outbox::default();
            let mut model: Vec<u8> = Vec::new();
            for step in steps {
                let put_back = matches!(step, Step::TakeAppendPutBack(..));
                match step {
                    Step::Append(bytes) => {
                        outbox.buffer().extend_from_slice(&bytes);
                        model.extend(bytes);
                    }
                    Step::Share(bytes) => {
                        outbox.push_shared(Bytes::from(bytes.clone()));
                        model.extend(bytes);
                    }
                    Step::Write(count) => {
                        let count = count.min(model.len());
                        outbox.advance(count);
                        model.drain(..count);
                    }
                    Step::TakeAppendPutBack(count, bytes) => {
                        let mut taken = outbox.take();
                        outbox.buffer().extend_from_slice(&bytes);
                        outbox.push_shared(Bytes::from(bytes.clone()));
                        let count = count.min(model.len());
                        taken.advance(count);
                        model.drain(..count);
                        outbox.put_back(taken);
                        model.extend(&bytes);
                        model.extend(&bytes);
                    }
                }
                prop_assert_eq!(outbox.len(), model.len());
                if put_back {
                    prop_assert!(outbox.buffer.len() <= 2 * outbox.len() + 1, "what is written takes no memory");
                }
                prop_assert_eq!(contents(&outbox), model.clone());
            }
        }
    }
}
