//! The commands that the user of a development cluster can type.

use std::io::{self, IsTerminal};

use rumormq::emulation::NetworkProfile;
use rumormq_machine::text_file::{TextFileKind, TextLines};
use tokio::sync::mpsc;

/// The help text for these commands.
pub(super) const DEV_CONSOLE_HELP: &str = "cut N disconnects node N from all others, cut N M disconnects two nodes from each other; lose PERCENT drops packets; network NAME changes the network; heal repairs all links; \
     kill N stops a node like a power failure, start N starts it again; for the WAN link between sites: cut line disconnects it, slow MS sets its round trip, thin KBITS limits its rate";

/// A command.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum DevConsoleCommand {
    /// Cuts a node, given by its index, off from all others.
    CutOff(u16),
    /// Cuts the cable between two nodes.
    Cut(u16, u16),
    /// Cuts the cables between all sites.
    CutWanLink,
    /// Sets their round trip, in milliseconds.
    Slow(u16),
    /// Sets their rate in kbit/s, or 0 for no limit.
    Thin(u16),
    /// Drops this percentage of the packets on all cables.
    Lose(u8),
    /// Changes the network of all cables.
    Network(NetworkProfile),
    /// Repairs all cables.
    Heal,
    /// Kills the process of a node.
    Kill(u16),
    /// Starts a node again, with the data that it had.
    Start(u16),
}

impl DevConsoleCommand {
    /// Parses a line. `nodes` is the number of nodes. Returns `None` for an empty line.
    pub(super) fn parse(line: &str, nodes: u16) -> Option<Result<DevConsoleCommand, String>> {
        let line = line.to_lowercase();
        let words: Vec<&str> = line.split_whitespace().collect();
        let index = |word: &str| match word.trim_start_matches("node").parse::<u16>() {
            Ok(number) if (1..=nodes).contains(&number) => Ok(number - 1),
            _ => Err(format!("there is no node {word}: they are 1 to {nodes}")),
        };
        let number =
            |word: &str| word.parse().map_err(|_| format!("{word} is not a number from 0 to {}", u16::MAX));
        match words[..] {
            [] => None,
            ["cut", "line"] => Some(Ok(DevConsoleCommand::CutWanLink)),
            ["slow", time] => Some(number(time).map(DevConsoleCommand::Slow)),
            ["thin", rate] => Some(number(rate).map(DevConsoleCommand::Thin)),
            ["cut", node] => Some(index(node).map(DevConsoleCommand::CutOff)),
            ["cut", one, other] if one == other => Some(Err("a node has no cable to itself".to_owned())),
            ["cut", one, other] => {
                Some(index(one).and_then(|one| index(other).map(|other| DevConsoleCommand::Cut(one, other))))
            }
            ["lose", share] => Some(match share.trim_end_matches('%').parse() {
                Ok(percent @ 0..=100) => Ok(DevConsoleCommand::Lose(percent)),
                _ => Err(format!("{share} is not a percentage from 0 to 100")),
            }),
            ["network", name] => {
                Some(NetworkProfile::named(name).map(DevConsoleCommand::Network).ok_or_else(|| {
                    format!(
                        "there is no network {name}: they are {}",
                        Vec::from_iter(NetworkProfile::names()).join(", ")
                    )
                }))
            }
            ["heal"] => Some(Ok(DevConsoleCommand::Heal)),
            ["kill", node] => Some(index(node).map(DevConsoleCommand::Kill)),
            ["start", node] => Some(index(node).map(DevConsoleCommand::Start)),
            ["help"] => Some(Err(DEV_CONSOLE_HELP.to_owned())),
            _ => Some(Err(format!("\"{}\" is not a command: {DEV_CONSOLE_HELP}", words.join(" ")))),
        }
    }
}

/// Returns the lines of standard input. A background job does not read them, because its terminal would stop it.
pub(super) fn lines() -> Option<mpsc::Receiver<String>> {
    let stdin = io::stdin();
    if stdin.is_terminal() && rustix::termios::tcgetpgrp(&stdin).ok() != Some(rustix::process::getpgrp()) {
        return None;
    }
    let (sender, lines) = mpsc::channel(1);
    // Reading standard input blocks. On its own thread it cannot delay the end of the runtime.
    std::thread::spawn(move || {
        let mut typed = TextLines::new(stdin);
        while let Ok(Some(line)) = typed.next_line(TextFileKind::LINE) {
            if sender.blocking_send(line).is_err() {
                return;
            }
        }
    });
    Some(lines)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_are_parsed_and_mistakes_are_explained() {
        assert_eq!(DevConsoleCommand::parse("cut 3", 3), Some(Ok(DevConsoleCommand::CutOff(2))));
        assert_eq!(DevConsoleCommand::parse(" cut  node1 2 ", 3), Some(Ok(DevConsoleCommand::Cut(0, 1))));
        assert_eq!(DevConsoleCommand::parse("CUT Node3", 3), Some(Ok(DevConsoleCommand::CutOff(2))));
        assert_eq!(DevConsoleCommand::parse("lose 20", 3), Some(Ok(DevConsoleCommand::Lose(20))));
        assert_eq!(DevConsoleCommand::parse("heal", 3), Some(Ok(DevConsoleCommand::Heal)));
        assert_eq!(DevConsoleCommand::parse("kill 2", 3), Some(Ok(DevConsoleCommand::Kill(1))));
        assert_eq!(DevConsoleCommand::parse("start 2", 3), Some(Ok(DevConsoleCommand::Start(1))));
        assert_eq!(DevConsoleCommand::parse("  ", 3), None);
        for (line, words) in [
            ("cut 4", "1 to 3"),
            ("cut 0", "1 to 3"),
            ("cut x", "1 to 3"),
            ("kill 4", "1 to 3"),
            ("cut 1 1", "itself"),
            ("lose 101", "0 to 100"),
            ("network dsl", "radio, satellite"),
            ("slow 1s", "0 to 65535"),
            ("cut", "heal repairs all links"),
            ("help", "heal repairs all links"),
        ] {
            let Some(Err(said)) = DevConsoleCommand::parse(line, 3) else { panic!("{line} is no order") };
            assert!(said.contains(words), "{line}: {said}");
        }
    }
}
