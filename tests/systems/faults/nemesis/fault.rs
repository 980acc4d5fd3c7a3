//! The faults of a cluster, as data.

use std::fmt;

use crate::faults::history::{FaultKind, Node};

/// A fault, which is undone later.
#[derive(Clone, Debug, PartialEq)]
pub enum Fault {
    /// Each packet between two hosts is lost with this probability in percent.
    Loss { percent: u8 },
    /// No packet passes between these nodes and all others.
    Split { side: Vec<Node> },
    /// No packet passes between these two nodes.
    Cut { one: Node, other: Node },
    /// No packet passes from one node to the other. The other direction works.
    OneWay { from: Node, to: Node },
    /// The process is paused with SIGSTOP, until SIGCONT.
    Pause { node: Node },
    /// `kill -9`. The node is started again later, with the same addresses.
    Kill { node: Node },
    /// A clean stop. The node is started again later.
    Stop { node: Node },
    /// The machine is gone with its disk. Later another one gets the node's name and addresses.
    LoseMachine { node: Node },
    /// The machine is gone with its disk. Later another one gets its place, with the data directory as it was when the
    /// node went down the last time before.
    RestoreBackup { node: Node },
    /// These nodes lose power together. Other nodes do not even see that their connections have ended.
    PowerOff { nodes: Vec<Node> },
    /// The node's wall clock is moved at once, and back at the end.
    Clock { node: Node, by_secs: i64 },
}

impl Fault {
    /// Returns the names of the fault in the history of a cluster with `size` nodes.
    pub fn kinds(&self, size: usize, data_dir: bool) -> Vec<FaultKind> {
        match self {
            Fault::Loss { percent } => {
                let share = f64::from(*percent) / 100.0;
                (0..size).map(|node| FaultKind::Loss { node, share }).collect()
            }
            Fault::Split { .. } | Fault::Cut { .. } | Fault::OneWay { .. } => {
                vec![FaultKind::Cut { pairs: self.deaf_pairs(size) }]
            }
            Fault::Pause { node } => vec![FaultKind::Pause { node: *node }],
            Fault::Kill { node } => vec![FaultKind::Kill { node: *node, data_dir }],
            Fault::Stop { node } => vec![FaultKind::Stop { node: *node, data_dir }],
            Fault::LoseMachine { node } => vec![FaultKind::Kill { node: *node, data_dir: false }],
            Fault::RestoreBackup { node } => {
                vec![FaultKind::Kill { node: *node, data_dir: false }, FaultKind::Restore { node: *node }]
            }
            Fault::PowerOff { nodes } => {
                let kills = nodes.iter().map(|&node| FaultKind::Kill { node, data_dir });
                [FaultKind::Cut { pairs: self.deaf_pairs(size) }].into_iter().chain(kills).collect()
            }
            Fault::Clock { node, by_secs } => {
                vec![FaultKind::ClockStep { node: *node, by_ms: by_secs * 1000 }]
            }
        }
    }

    /// Returns the pairs whose packets are lost: the sender and the receiver.
    pub fn deaf_pairs(&self, size: usize) -> Vec<(Node, Node)> {
        let all = || (0..size).flat_map(|from| (0..size).map(move |to| (from, to)));
        let is_lost = |from: Node, to: Node| match self {
            Fault::Split { side } => side.contains(&from) != side.contains(&to),
            Fault::Cut { one, other } => (from, to) == (*one, *other) || (to, from) == (*one, *other),
            Fault::OneWay { from: sender, to: receiver } => (from, to) == (*sender, *receiver),
            Fault::PowerOff { nodes } => from != to && (nodes.contains(&from) || nodes.contains(&to)),
            _ => false,
        };
        all().filter(|&(from, to)| is_lost(from, to)).collect()
    }

    /// Returns the nodes whose process is affected. Two such faults of a node must not overlap.
    pub fn processes(&self) -> &[Node] {
        match self {
            Fault::Pause { node }
            | Fault::Kill { node }
            | Fault::Stop { node }
            | Fault::LoseMachine { node }
            | Fault::RestoreBackup { node }
            | Fault::Clock { node, .. } => std::slice::from_ref(node),
            Fault::PowerOff { nodes } => nodes,
            _ => &[],
        }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = |nodes: &[Node]| {
            let names: Vec<String> = nodes.iter().map(|node| format!("n{}", node + 1)).collect();
            names.join(",")
        };
        match self {
            Fault::Loss { percent } => write!(f, "loss of {percent} % everywhere"),
            Fault::Split { side } => write!(f, "split {} | the others", names(side)),
            Fault::Cut { one, other } => write!(f, "cut {} -x- {}", names(&[*one]), names(&[*other])),
            Fault::OneWay { from, to } => write!(f, "cut {} -x> {}", names(&[*from]), names(&[*to])),
            Fault::Pause { node } => write!(f, "pause {}", names(&[*node])),
            Fault::Kill { node } => write!(f, "kill -9 {}", names(&[*node])),
            Fault::Stop { node } => write!(f, "stop {}", names(&[*node])),
            Fault::LoseMachine { node } => write!(f, "lose the machine of {}", names(&[*node])),
            Fault::RestoreBackup { node } => write!(f, "restore an old backup of {}", names(&[*node])),
            Fault::PowerOff { nodes } => write!(f, "power off {}", names(nodes)),
            Fault::Clock { node, by_secs } => write!(f, "clock of {} by {by_secs:+} s", names(&[*node])),
        }
    }
}
