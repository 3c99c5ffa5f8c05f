//! Chooses the actions of a seed.
//!
//! Independent choices would rarely combine features, so a script consists of phrases, such as an update with its rollback.
//! A phrase that begins a lasting state, such as a fault or a pause, contains further phrases before it ends that state.

use hearth_simulation::random::Random;

use super::action::{Accident, Action, App, AppAction as A, Commit, Fault, FileAction, Permission, Version};

/// A script ends with the phrase that reaches this length.
const MIN_LENGTH: usize = 30;
const MAX_DEPTH: usize = 2;

pub(super) const SETUP: [Action; 5] = [
    Action::App(App::Notes, A::Install),
    Action::App(App::Wiki, A::Install),
    Action::Settle,
    Action::BackUp,
    Action::Settle,
];

/// Combinations in which Hearth's reports have been false before.
pub(super) fn known_combinations() -> Vec<Action> {
    let notes = |action| Action::App(App::Notes, action);
    let actions = [
        notes(A::Pause),
        Action::Accident(Accident::DockerStop(App::Notes)),
        notes(A::Resume),
        notes(A::Update(Version(4))),
        notes(A::Uninstall),
        notes(A::RestoreRemoved),
        notes(A::Update(Version(6))),
        notes(A::RollBack),
        notes(A::Configure(1)),
        notes(A::Uninstall),
        notes(A::RestoreBackup),
    ];
    actions.into_iter().flat_map(|action| [action, Action::Settle]).collect()
}

/// Operations that begin before another one has ended.
pub(super) fn known_overlaps() -> Vec<Action> {
    let (notes, wiki) = (|action| Action::App(App::Notes, action), |action| Action::App(App::Wiki, action));
    let phrases: [&[Action]; 9] = [
        &[notes(A::Update(Version(4))), Action::Run(16), notes(A::Uninstall)],
        &[notes(A::RestoreBackup)],
        &[wiki(A::Uninstall), Action::Run(2), wiki(A::RestoreBackup)],
        &[wiki(A::MoveToDisk), Action::Files(FileAction::Permit(Permission::Read))],
        &[Action::Files(FileAction::RemoveDisk)],
        &[wiki(A::MoveBack), Action::Files(FileAction::Permit(Permission::Write))],
        &[Action::Files(FileAction::MountDisk)],
        &[Action::Begin(Fault::AppHangs(App::Notes)), Action::Begin(Fault::RegistryDown)],
        &[notes(A::Update(Version(8)))],
    ];
    phrases.into_iter().flat_map(|phrase| phrase.iter().copied().chain([Action::Settle])).collect()
}

pub(super) fn choose(seed: u64) -> Vec<Action> {
    let mut script = Script { random: Random::new(seed), actions: Vec::new(), last_number: 1 };
    while script.actions.len() < MIN_LENGTH {
        // Half of the phrases concern one app, so that they meet.
        let app = script.pick(&[App::Notes, App::Notes, App::Wiki]);
        script.add_phrase(app, 0);
    }
    script.settle();
    script.actions
}

struct Script {
    random: Random,
    actions: Vec<Action>,
    last_number: u32,
}

impl Script {
    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.random.below(choices.len())]
    }

    fn next_number(&mut self) -> u32 {
        self.last_number += 1;
        self.last_number
    }

    fn next_version(&mut self) -> Version {
        Version(2 * self.next_number() + self.pick(&[0, 0, 1]))
    }

    fn settle(&mut self) {
        if self.actions.last() != Some(&Action::Settle) {
            self.actions.push(Action::Settle);
        }
    }

    fn interrupt(&mut self, action: Action) {
        let changes = self.random.next() % 25;
        self.actions.extend([action, Action::Run(changes)]);
    }

    fn complete(&mut self, action: Action) {
        self.actions.extend([action, Action::Settle]);
    }

    fn add(&mut self, action: Action) {
        if self.random.below(5) == 0 { self.interrupt(action) } else { self.complete(action) }
    }

    fn add_phrase(&mut self, app: App, depth: usize) {
        match self.random.below(if depth < MAX_DEPTH { 12 } else { 7 }) {
            0 | 1 => self.add_update(app),
            2 => self.add_removal(app),
            3 => self.add_commit(),
            4 => self.add_accident(app),
            5 | 6 => self.add_change(app),
            7 => self.add_pause(app, depth),
            8 | 9 => self.add_fault(app, depth),
            _ => self.add_state(app, depth),
        }
    }

    fn add_update(&mut self, app: App) {
        let update = Action::App(app, A::Update(self.next_version()));
        match self.random.below(4) {
            0 => self.add(update),
            1 => {
                self.interrupt(update);
                self.add(Action::App(app, A::RollBack));
            }
            _ => {
                self.complete(update);
                self.add(Action::App(app, A::RollBack));
            }
        }
        let color = self.next_number();
        match self.random.below(4) {
            0 | 1 => self.add(Action::App(app, A::Configure(color))),
            2 => self.add_removal(app),
            _ => {}
        }
    }

    fn add_removal(&mut self, app: App) {
        let (removal, way_back) = self.pick(&[
            (A::Uninstall, A::RestoreRemoved),
            (A::Uninstall, A::RestoreRemoved),
            (A::Uninstall, A::RestoreBackup),
            (A::Uninstall, A::Install),
            (A::UninstallWithData, A::RestoreBackup),
            (A::UninstallWithData, A::Install),
        ]);
        self.add(Action::App(app, removal));
        self.complete(Action::App(app, way_back));
    }

    fn add_commit(&mut self) {
        let (version, color) = (self.next_version(), self.next_number());
        let commit = self.pick(&[Commit::Update(version), Commit::Update(version), Commit::Invalid]);
        self.add(Action::Push(commit));
        if self.random.below(4) == 0 {
            self.add(Action::App(App::Blog, A::RollBack));
        }
        self.add(Action::Push(Commit::Configure(color)));
    }

    fn add_accident(&mut self, app: App) {
        let app = self.pick(&[app, app, App::Blog]);
        let accident = self.pick(&[
            Accident::DockerStop(app),
            Accident::DockerRemove(app),
            Accident::Kill(app),
            Accident::ProxyCleared,
            Accident::ShareDeleted,
            Accident::ServerCrash,
            Accident::PowerCut,
        ]);
        self.add(Action::Accident(accident));
    }

    fn add_change(&mut self, app: App) {
        let color = self.next_number();
        let changes = [A::Configure(color), A::Restart, A::MoveToDisk, A::MoveToDisk, A::MoveBack];
        match self.random.below(8) {
            0 => self.complete(Action::BackUp),
            1 => self.complete(Action::App(app, A::RestoreBackup)),
            2 => {
                let grant = self.pick(&[A::GrantFolder, A::GrantFolder, A::RevokeFolder]);
                self.add(Action::App(app, grant));
            }
            _ => {
                let change = self.pick(&changes);
                self.add(Action::App(app, change));
            }
        }
    }

    fn add_pause(&mut self, app: App, depth: usize) {
        self.add(Action::App(app, A::Pause));
        if self.random.below(3) == 0 {
            self.add_phrase(app, depth + 1);
        } else {
            let accident = self.pick(&[Accident::DockerStop(app), Accident::DockerRemove(app)]);
            self.complete(Action::Accident(accident));
        }
        self.add(Action::App(app, A::Resume));
    }

    fn add_fault(&mut self, app: App, depth: usize) {
        let fault = self.pick(&[
            Fault::DockerDown,
            Fault::RegistryDown,
            Fault::SambaStopped,
            Fault::DriveUnplugged,
            Fault::ChannelDown,
            Fault::GitDown,
            Fault::TargetAway,
            Fault::AppHangs(app),
        ]);
        self.add(Action::Begin(fault));
        match fault {
            Fault::ChannelDown => self.add(Action::TestChannel),
            Fault::TargetAway => self.complete(Action::BackUp),
            Fault::RegistryDown => self.add_update(app),
            _ => self.add_phrase(app, depth + 1),
        }
        self.add(Action::End(fault));
    }

    fn add_state(&mut self, app: App, depth: usize) {
        let files = |begin, end| (Action::Files(begin), Action::Files(end));
        let (begin, end) = self.pick(&[
            (Action::App(app, A::Stop), Action::App(app, A::Start)),
            files(FileAction::EjectDisk, FileAction::MountDisk),
            files(FileAction::EjectDisk, FileAction::MountDisk),
            files(FileAction::RemoveDisk, FileAction::MountDisk),
            files(FileAction::Permit(Permission::Read), FileAction::Permit(Permission::Write)),
            files(FileAction::Permit(Permission::None), FileAction::Permit(Permission::Write)),
            files(FileAction::RenameFolder, FileAction::RenameFolder),
        ]);
        if end == Action::Files(FileAction::MountDisk) && self.random.below(2) == 0 {
            let dependency = self.pick(&[A::MoveToDisk, A::GrantFolder]);
            self.add(Action::App(app, dependency));
        }
        self.add(begin);
        if self.random.below(2) == 0 {
            self.add_phrase(app, depth + 1);
        }
        self.add(end);
    }
}
