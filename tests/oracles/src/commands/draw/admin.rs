//! Commands that move no stock: heartbeats, subscriptions, dead letters, API keys, enrolments and settings.

use holdfast_model::{
    Action, Actor, AgentReport, ApiKeyAction, Command, ConfigChange, DeadLetterId, Direction,
    EnrolmentAction, Heartbeat, LetterAction, LetterBody, Roles, SecretHash, Seq, Setting, Signal,
    SubscriptionAction, SubscriptionId, TillDifference, WriteBackMode,
};
use uuid::Uuid;

use super::{Draw, Drawn, Kind, parsed};

impl Draw<'_> {
    pub fn heartbeat(&mut self) -> Command {
        let mut heartbeat = Heartbeat::new(self.store(), self.past(), self.number(8000));
        (heartbeat.backlog, heartbeat.agent) = (self.number(1), self.maybe(2, Self::text));
        Command::Heartbeat(Box::new(heartbeat))
    }

    pub fn agent_report(&mut self) -> AgentReport {
        let mut report = AgentReport::default();
        report.version = self.maybe(2, Self::text);
        report.pause_reason = self.maybe(2, Self::text);
        report.settings_hash = self.maybe(2, Self::text);
        report.mode = self.maybe(2, |draw| {
            draw.one_of(&[WriteBackMode::Shadow, WriteBackMode::Live, WriteBackMode::Paused])
        });
        report.compared_rows = self.maybe(2, |draw| draw.number(20));
        report.differing_rows = self.number(1);
        report.ready_after_ms = self.number(8000);
        report.largest = self.several(|draw| {
            let mut difference = TillDifference::default();
            difference.item = draw.maybe(2, Self::text);
            difference.till = draw.maybe(2, Self::text);
            difference.holdfast = draw.maybe(2, Self::text);
            difference
        });
        report
    }

    pub fn pause_write_back(&mut self) -> Command {
        Action::PauseWriteBack { store: self.store(), paused: self.rng.bool() }.into()
    }

    pub fn subscription(&mut self, action: SubscriptionAction) -> Command {
        Command::Subscription {
            subscription: SubscriptionId::from_uuid(Uuid::from_u128(self.rng.u128(1..3))),
            action,
        }
    }

    pub fn subscribe(&mut self, has_signals: bool) -> Command {
        let (store, url, description) = (self.store(), self.name("https://shop.example/", 2), self.note());
        let secret = parsed(&format!("whsec_{}", self.one_of(&["A", "B", "C"]).repeat(32)));
        let signals = self.several(|draw| draw.one_of(Signal::ALL)).into_iter().collect();
        self.subscription(if has_signals {
            SubscriptionAction::SubscribeToSignals { store, url, secret, description, signals }
        } else {
            SubscriptionAction::Subscribe { store, url, secret, description }
        })
    }

    pub fn letter(&mut self, action: LetterAction) -> Command {
        Command::DeadLetter { letter: self.letter_id(), action }
    }

    pub fn letter_id(&mut self) -> DeadLetterId {
        DeadLetterId::from_uuid(Uuid::from_u128(self.rng.u128(1..3)))
    }

    pub fn keep_letter(&mut self) -> Command {
        let direction = self.one_of(&[Direction::ToStore, Direction::FromStore]);
        // Deleting the letter of an event uses up its id.
        let event = self.maybe(2, |draw| format!(r#"{{"eventId":"{}"}}"#, draw.event().id).into_bytes());
        let body = LetterBody::new(event.unwrap_or_else(|| vec![0xff; self.one_of(&[0, 600])]));
        let action = LetterAction::Keep { store: self.store(), direction, reason: self.text(), body };
        self.letter(action)
    }

    fn secret(&mut self) -> SecretHash {
        let hash = SecretHash::new([self.rng.u8(..2); 32]);
        if self.is_careless() { hash.of_enrolment() } else { hash }
    }

    pub fn api_key(&mut self, action: ApiKeyAction) -> Command {
        Command::ApiKey { name: self.name("user", 3), action }
    }

    fn roles(&mut self) -> Roles {
        Roles::try_from(self.rng.u8(1..128)).expect("the bits are those of roles")
    }

    pub fn create_api_key(&mut self) -> Command {
        let roles = self.roles();
        let action =
            ApiKeyAction::Create { secret: self.secret(), roles, stores: self.maybe(2, Self::stores) };
        self.api_key(action)
    }

    fn known_key(&mut self) -> Result<Actor, Kind> {
        Ok(self.rng.choice(self.state.api_keys()).ok_or(Kind::CreateApiKey)?.name)
    }

    pub fn rotate_key(&mut self) -> Drawn {
        let name = self.known_key()?;
        let secret = self.maybe(4, Self::secret).unwrap_or_else(|| SecretHash::new([self.rng.u8(..32); 32]));
        Ok(Action::RotateKey { name, secret, overlap_ms: self.one_of(&[0, 1000, 86_400_000, u64::MAX]) }
            .into())
    }

    pub fn expire_secrets(&mut self) -> Drawn {
        let name = self.known_key()?;
        Ok(Action::ExpireSecrets { name, number: self.maybe(2, |draw| draw.number(3)) }.into())
    }

    pub fn enrol(&mut self) -> Command {
        let (code, store) = (self.secret(), self.store());
        let action = Box::new(if self.rng.bool() {
            EnrolmentAction::CreateWithRoles { code, store, roles: self.roles() }
        } else {
            EnrolmentAction::Create { code, store }
        });
        Command::Enrolment { name: self.name("user", 3), action }
    }

    pub fn redeem(&mut self) -> Drawn {
        let name = self.rng.choice(self.state.enrolments()).ok_or(Kind::Enrol)?.name;
        let action = Box::new(EnrolmentAction::Redeem { code: self.secret(), secret: self.secret() });
        Ok(Command::Enrolment { name, action })
    }

    pub fn configure(&mut self) -> Command {
        let settings = Vec::from_iter(Setting::all());
        let changes = self.several(|draw| {
            let setting = draw.one_of(&settings);
            let (min, max) = setting.range();
            let values =
                if draw.is_careless() { [min.wrapping_sub(1), max + 1, 0] } else { [min, 2 * min + 1, max] };
            ConfigChange { setting, value: draw.one_of(&values) }
        });
        Command::Configure { changes }
    }

    pub fn trim_archive(&mut self) -> Command {
        Command::TrimArchive { before: Seq(self.number(self.state.archive_bounds().last.0 + 2)) }
    }
}
