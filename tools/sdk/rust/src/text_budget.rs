//! Cuts a batch of texts into requests that the model finishes well within the deadline.

const LEVELS: usize = 7;
const FIRST_LEVEL: usize = 1;
const MIN_TEXT_WORK: usize = 512;
const WANTED_SHARE: f64 = 1.0 / 3.0;

fn budget_at(level: usize) -> usize {
    4096 << (2 * level)
}

/// In bytes. A short text costs the model more than its length suggests.
pub(crate) fn work_of_text(encoded: &[u8]) -> usize {
    encoded.len().max(MIN_TEXT_WORK)
}

/// The first `count` items, which have so much `work`.
#[derive(Clone, Copy)]
pub(crate) struct Cut {
    pub count: usize,
    level: usize,
    work: usize,
}

fn cut_at(level: usize, works: &[usize]) -> Cut {
    let mut cut = Cut { count: 0, level, work: 0 };
    for &work in works {
        if cut.work > 0 && work > 0 && cut.work + work > budget_at(level) {
            break;
        }
        cut.count += 1;
        cut.work += work;
    }
    cut
}

/// The work that one request may have, in one call.
///
/// A repeated call must cut its requests as the first did, whatever their times were. So there are only a few budgets,
/// and if the node knows a request id with another body, the others are tried until it replays the request.
pub(crate) struct TextBudget {
    level: usize,
    is_repeat: bool,
}

impl TextBudget {
    pub fn new() -> Self {
        Self { level: FIRST_LEVEL, is_repeat: false }
    }

    /// The different ways to cut the next request. The current budget's comes first.
    pub fn cuts(&self, works: &[usize]) -> Vec<Cut> {
        let mut levels: Vec<usize> = (0..LEVELS).collect();
        levels.sort_by_key(|level| level.abs_diff(self.level));
        let mut found: Vec<Cut> = Vec::new();
        for cut in levels.into_iter().map(|level| cut_at(level, works)) {
            if found.iter().all(|other| other.count != cut.count) {
                found.push(cut);
            }
        }
        found
    }

    /// The request with this cut has been answered.
    pub fn record(&mut self, Cut { level, work, .. }: Cut, deadline_share: f64) {
        self.is_repeat |= level != self.level;
        let fits = |level: usize| budget_at(level) as f64 * deadline_share <= work as f64 * WANTED_SHARE;
        // The time of a replay, or of a request that is far from full, says little about the model.
        let may_grow = !self.is_repeat && 2 * work > budget_at(level) && level + 1 < LEVELS;
        self.level = if work > 0 && deadline_share > WANTED_SHARE {
            (0..=level).rfind(|&lower| fits(lower)).unwrap_or(0)
        } else if may_grow && fits(level + 1) {
            level + 1
        } else {
            level
        };
    }
}
