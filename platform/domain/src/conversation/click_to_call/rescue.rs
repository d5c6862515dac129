//! Reconnects two parties after their node has died.

use super::{ClickToCall, RecordMode};
use crate::Micros;
use crate::conversation::core::Core;
use crate::conversation::{ByeType, EndedBy, HangUpReason, Party, RescueFailure, Restore};

impl ClickToCall {
    /// A third party is kept only if the caller has left.
    pub(in crate::conversation) fn parties_to_resume(
        &self,
        restore: &Restore,
        now: Micros,
    ) -> Result<Vec<Party>, RescueFailure> {
        let parties: Vec<_> = restore.interrupted_parties().take(2).collect();
        let is_pair = parties.len() == 2 && parties.contains(&Party::CALLEE);
        let bridged_at = restore.checkpoint.bridged_at.filter(|_| is_pair);
        match self.time_left_ms(bridged_at.ok_or(RescueFailure::NotResumable)?, now) {
            Some(0) => Err(RescueFailure::TooLate),
            _ => Ok(parties),
        }
    }

    pub(in crate::conversation) fn restore(&mut self, restore: &Restore, core: &mut Core) {
        if core.up_parties().len() < 2 {
            let answered = restore.legs.iter().take_while(|leg| leg.outcome.answered_at.is_some());
            let bye_type = ByeType::of_stopped_call(answered.count());
            return self.end(bye_type, EndedBy::Platform, HangUpReason::PlatformFault, core);
        }
        if restore.checkpoint.is_recording || self.plan.record != RecordMode::Off {
            core.start_recording();
        }
        self.bridge(core);
        self.arm_time_limit(core);
    }
}

#[cfg(test)]
mod tests {
    use super::super::scripts::default_plan;
    use super::*;
    use crate::conversation::centre::tests::rescue::interrupted_outcome;
    use crate::conversation::click_to_call::Plan;
    use crate::conversation::{
        Checkpoint, Conversation, Input, Output, RestoredLeg, RestoredState, Timer,
    };
    use RestoredState::{Ended, Interrupted, Up};

    fn second(seconds: i64) -> Micros {
        Micros(0).plus_ms(seconds * 1_000)
    }

    /// A recorded call with a limit of 100 s, which was bridged at 0 s and interrupted at 20 s.
    fn interrupted(states: &[RestoredState]) -> (Conversation, Restore) {
        let legs = states.iter().zip(0..).map(|(state, party)| RestoredLeg {
            state: *state,
            outcome: interrupted_outcome(Party(party), true, second(20)),
            info: None,
        });
        let checkpoint =
            Checkpoint { bridged_at: Some(second(0)), is_recording: true, centre: None };
        let machine =
            Conversation::click_to_call(Plan { max_duration_s: Some(100), ..default_plan() });
        (machine, Restore { checkpoint, legs: legs.collect(), interrupted_at: second(20) })
    }

    #[test]
    fn callee_and_one_other_party_are_resumed_within_the_limit() {
        for (states, now, expected) in [
            (&[Interrupted; 3][..], 30, Ok(vec![Party(0), Party(1)])),
            (&[Ended, Interrupted, Interrupted], 30, Ok(vec![Party(1), Party(2)])),
            (&[Interrupted, Ended, Interrupted], 30, Err(RescueFailure::NotResumable)),
            (&[Interrupted], 30, Err(RescueFailure::NotResumable)),
            (&[Interrupted; 2], 100, Err(RescueFailure::TooLate)),
        ] {
            let (machine, restore) = interrupted(states);
            assert_eq!(machine.parties_to_resume(&restore, second(now)), expected, "{states:?}");
        }
    }

    #[test]
    fn answer_after_the_checkpoint_counts_as_the_bridge() {
        let (machine, restore) = interrupted(&[Interrupted; 2]);
        let mut restore = Restore { checkpoint: Checkpoint::default(), ..restore };
        restore.catch_up(None);
        assert!(machine.parties_to_resume(&restore, second(119)).is_ok());
        assert_eq!(machine.parties_to_resume(&restore, second(120)), Err(RescueFailure::TooLate));
    }

    #[test]
    fn time_limit_counts_from_the_original_bridge() {
        let (mut machine, restore) = interrupted(&[Up, Up]);
        let outputs = machine.handle(second(30), Input::Restore(restore.into()));
        for expected in [
            Output::StartRecording,
            Output::SetAudioSources { party: Party::CALLER, sources: vec![Party::CALLEE] },
            Output::SetAudioSources { party: Party::CALLEE, sources: vec![Party::CALLER] },
            Output::Arm { timer: Timer::MaxDuration, after_ms: 70_000 },
            Output::Arm { timer: Timer::LastMinute, after_ms: 10_000 },
        ] {
            assert!(outputs.contains(&expected), "{expected:?} in {outputs:?}");
        }
    }
}
