//! Tests that run the command: single nodes and clusters, as real processes.

mod abuse;
mod cluster;
mod command;
mod operator;
mod restart;
