//! `rumormq top`: shows the cluster in the terminal, updated every second.
//!
//! [`model`] has the data and the position on the screen, and `view` draws them. This file has the clock, the keys and
//! the requests. One node is asked, and asks the others.

mod model;
mod view;

use std::io::{self, IsTerminal};
use std::sync::mpsc::{self, Receiver};
use std::thread;
use std::time::{Duration, Instant};

use clap::Args;
use ratatui::DefaultTerminal;
use ratatui::crossterm::event::{self, Event, KeyCode, KeyEventKind, KeyModifiers};
use rumormq::admin::view::{OverviewView, StatsView};

use super::client::{NodeApiEndpoint, parse_api_response};
use super::failure::CommandFailure;
use super::run::{StopSignals, runtime_with};
use model::{KeyPress, TopScreenModel};

/// Arguments of `rumormq top`.
#[derive(Debug, Args)]
pub(super) struct TopCommandArgs {
    /// Seconds between two updates
    #[arg(long, value_name = "SECONDS", default_value_t = 1.0)]
    interval: f64,
    #[command(flatten)]
    target: NodeApiEndpoint,
}

/// Time between two checks for keys.
const KEYBOARD_POLL_EVERY: Duration = Duration::from_millis(100);
/// Least and greatest number of seconds between two requests.
const REFRESH_INTERVAL_SECS_RANGE: std::ops::RangeInclusive<f64> = 0.1..=3600.0;

/// The overview is missing if its request fails.
type RefreshResult = Result<(StatsView, Option<OverviewView>), CommandFailure>;

impl TopCommandArgs {
    pub(super) fn execute(self) -> Result<(), CommandFailure> {
        if !REFRESH_INTERVAL_SECS_RANGE.contains(&self.interval) {
            let (least, most) = (REFRESH_INTERVAL_SECS_RANGE.start(), REFRESH_INTERVAL_SECS_RANGE.end());
            return Err(CommandFailure::Usage(format!("--interval is from {least} to {most} seconds")));
        }
        if !(io::stdout().is_terminal() && io::stdin().is_terminal()) {
            return Err(CommandFailure::Usage(
                "top is for a terminal; programs ask rumormq status --json, or /api/v1/stats?scope=cluster"
                    .to_owned(),
            ));
        }
        let model = TopScreenModel::new(self.target.base());
        let answers = ask(self.target, Duration::from_secs_f64(self.interval));
        let end = watch_stop_signals()?;
        let terminal =
            ratatui::try_init().map_err(|error| CommandFailure::System("cannot use the terminal", error))?;
        let result = run(terminal, model, &answers, &end);
        ratatui::restore();
        result.map_err(|error| CommandFailure::System("cannot use the terminal", error))
    }
}

/// Sends requests regularly until the receiver is dropped. It runs on its own thread, because an answer may take some
/// time.
fn ask(target: NodeApiEndpoint, interval: Duration) -> Receiver<RefreshResult> {
    let (answers, coming) = mpsc::sync_channel(1);
    thread::spawn(move || {
        loop {
            let begun = Instant::now();
            let answer = target
                .ask("/api/v1/stats", &[("scope", "cluster")])
                .and_then(|body| parse_api_response(&body));
            let overview =
                || parse_api_response(&target.ask("/api/v1/overview", &[("wait_ms", "300")]).ok()?).ok();
            if answers.send(answer.map(|stats| (stats, overview()))).is_err() {
                return;
            }
            thread::sleep(interval.saturating_sub(begun.elapsed()));
        }
    });
    coming
}

/// Returns a receiver that gets a value on SIGTERM or SIGINT, so that the terminal can be restored first.
fn watch_stop_signals() -> Result<Receiver<()>, CommandFailure> {
    let runtime = runtime_with(Some(1))?;
    let mut stop = runtime.block_on(async { StopSignals::new(false) })?;
    let (came, end) = mpsc::channel();
    thread::spawn(move || {
        runtime.block_on(stop.wait());
        let _ = came.send(());
    });
    Ok(end)
}

/// Runs until a key or a signal ends it.
fn run(
    mut terminal: DefaultTerminal,
    mut model: TopScreenModel,
    answers: &Receiver<RefreshResult>,
    end: &Receiver<()>,
) -> io::Result<()> {
    while end.try_recv().is_err() {
        let now = Instant::now();
        for answer in answers.try_iter() {
            match answer {
                Ok((stats, overview)) => {
                    model.handle_stats(stats);
                    model.overview = overview;
                }
                Err(failure) => model.handle_failure(failure.to_string(), now),
            }
        }
        terminal.draw(|frame| view::draw(frame, &mut model, now))?;
        if event::poll(KEYBOARD_POLL_EVERY)?
            && let Event::Key(key) = event::read()?
            && key.kind == KeyEventKind::Press
        {
            let control = key.modifiers.contains(KeyModifiers::CONTROL);
            let key = match key.code {
                KeyCode::Char('q') | KeyCode::Esc => return Ok(()),
                KeyCode::Char('c' | 'd') if control => return Ok(()),
                KeyCode::Char(digit @ '1'..='4') => KeyPress::Pane(digit as usize - '1' as usize),
                KeyCode::Tab => KeyPress::Next,
                KeyCode::BackTab => KeyPress::Previous,
                KeyCode::Up | KeyCode::Char('k') => KeyPress::Up(1),
                KeyCode::Down | KeyCode::Char('j') => KeyPress::Down(1),
                KeyCode::PageUp => KeyPress::Up(10),
                KeyCode::PageDown => KeyPress::Down(10),
                KeyCode::Left => KeyPress::Left,
                KeyCode::Right => KeyPress::Right,
                _ => continue,
            };
            model.handle_key(key);
        }
    }
    Ok(())
}
