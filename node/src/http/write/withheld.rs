//! Takes the commands that the node refuses itself out of a submission, and puts their refusals among the state machine's replies.
//! The write path calls it. The idempotency keys of such commands are not stored, so a retry is checked again.

use holdfast_model::Refusal;
use holdfast_replica::Submitted;

use super::idempotency::{Submission, is_atomic};

/// For each command of a submission, its refusal if it was not proposed.
pub struct Withheld(Vec<Option<Refusal>>);

impl Withheld {
    /// Removes the commands at the positions in `refusals` from `submission`, or returns `None` if there are none. An atomic batch is
    /// aborted as a whole.
    pub fn take(submission: &mut Submission, refusals: Vec<(usize, Refusal)>) -> Option<Self> {
        if refusals.is_empty() {
            return None;
        }
        let of_others = is_atomic(&submission.requests).then_some(Refusal::BatchAborted);
        let mut verdicts = vec![of_others; submission.requests.len()];
        for (position, refusal) in refusals {
            verdicts[position] = Some(refusal);
        }
        submission.retain(&verdicts.iter().map(Option::is_none).collect::<Vec<_>>());
        Some(Self(verdicts))
    }

    /// Inserts a refusal for each withheld command among the replies to the other commands.
    pub fn merge(self, submitted: Submitted) -> Submitted {
        submitted.with_refusals(self.0)
    }
}

#[cfg(test)]
mod tests {
    use holdfast_model::{Command, Explanation, Outcome, Reply, Seq};

    use super::*;

    /// The results of `commands` if the last one is withheld and all that are proposed succeed.
    fn results(commands: Vec<Command>) -> Vec<Result<Outcome, Refusal>> {
        let (last, mut submission) = (commands.len() - 1, Submission::with_capacity(commands.len()));
        commands.into_iter().for_each(|command| submission.push(command, "batch", None, None));
        let withheld = Withheld::take(&mut submission, vec![(last, Refusal::NoLines)]).unwrap();
        let done = Reply { result: Ok(Outcome::Ticked), seq: Seq(0), replayed: false };
        let submitted = Submitted::new(vec![done; submission.requests.len()], Seq(0));
        withheld.merge(submitted).replies.into_iter().map(|reply| reply.result).collect()
    }

    #[test]
    fn an_explanation_stays_with_its_reply() {
        let refused = Reply { result: Err(Refusal::NoLines), seq: Seq(0), replayed: false };
        let mut submitted = Submitted::new(vec![refused; 2], Seq(0));
        submitted.explanations.push((1, Explanation::default()));
        let merged = Withheld(vec![None, Some(Refusal::NoLines), None]).merge(submitted);
        assert_eq!([0, 1, 2].map(|position| merged.explanation(position).is_some()), [false, false, true]);
    }

    #[test]
    fn a_withheld_command_aborts_its_batch_only_if_that_is_atomic() {
        assert_eq!(results(vec![Command::Tick, Command::Tick]), [Ok(Outcome::Ticked), Err(Refusal::NoLines)]);
        assert_eq!(
            results(vec![Command::Atomic { commands: 2 }, Command::Tick, Command::Tick]),
            [Err(Refusal::BatchAborted), Err(Refusal::BatchAborted), Err(Refusal::NoLines)]
        );
    }
}
