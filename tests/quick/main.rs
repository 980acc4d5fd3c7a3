//! Tests that start no node as a process: one broker inside the test program, and checks of the source.

mod broker;
mod conformance;
mod dependencies;
mod layers;
mod listeners;
mod marks;
