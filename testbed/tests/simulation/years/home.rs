//! The days of the simulated server: when it runs, what fails, and what is published.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use hearth_backends::{BackendError, Backends, Op};
use hearth_contracts::disks::{disk, erasure};
use hearth_engine::Clock;
use hearth_meta::{SignedDuration, Timestamp};
use hearth_simulation::random::Random;
use hearth_simulation::{Fault, Operation, Simulation};
use serde_json::json;

use super::evidence::{Evidence, MIRROR, find_app_image};
use super::inbox::Inbox;
use super::scenario::{Episode, Scenario, choose};
use crate::manifests::object;
use crate::seeds::number;

const APP_IMAGE: &str = "registry.home/web:1";
const DAY_MINUTES: u64 = 24 * 60;
/// A day of the test lasts from one evening to the next.
const EVENING: u64 = 20 * 60;
/// The end of a night in which the server is off.
const MORNING: u64 = 7 * 60;
const BOOT_TIME: Duration = Duration::from_mins(1);
/// About as many as the backup of one night takes.
const MAX_STEPS_BEFORE_POWER_CUT: usize = 400;
/// The last days of a recovery have no releases, so that everything can be up to date at its end.
const DAYS_WITHOUT_RELEASES: u64 = 2;

pub(super) struct Home<'a> {
    pub(super) scenario: &'a Scenario,
    pub(super) simulation: Simulation,
    pub(super) inbox: Inbox,
    pub(super) evidence: Evidence,
    /// For how many evenings each job has been late, by its evidence.
    pub(super) late_days: BTreeMap<String, u64>,
    /// The texts of the owner's note, by the time at which they were written.
    pub(super) notes: BTreeMap<Duration, String>,
    pub(super) violations: Vec<String>,
    random: Random,
    calls: Rc<Calls>,
}

/// What the server has requested of the machine.
#[derive(Default)]
struct Calls {
    outside_window: RefCell<Vec<String>>,
    has_requested_restart: Cell<bool>,
}

fn minute_of_day(time: Timestamp) -> u64 {
    (time.as_second() / 60).rem_euclid(24 * 60).unsigned_abs()
}

impl<'a> Home<'a> {
    /// A server with a mirror and the scenario's objects, on its first evening.
    pub(super) fn install(seed: u64, scenario: &'a Scenario) -> Self {
        let (mut simulation, (inbox, outbox)) = (Simulation::new(seed).unwrap(), Inbox::new());
        (simulation.outbox, simulation.has_unscheduled_reads) = (Some(outbox), true);
        simulation.power_on().unwrap();
        let backends = Backends::of(simulation.machine.clone());
        let spec = simulation.block_on(erasure(&backends, &disk(MIRROR), &["/dev/sdc", "/dev/sdd"]));
        let mirror =
            [object("Disk", MIRROR, &json!({ "uuid": spec.uuid })), object("Erasure", MIRROR, &json!(spec))];
        let mut home = Self {
            scenario,
            simulation,
            inbox,
            evidence: Evidence::default(),
            late_days: BTreeMap::new(),
            notes: BTreeMap::new(),
            violations: Vec::new(),
            random: Random::new(!seed),
            calls: Rc::default(),
        };
        let (targets, others): (Vec<_>, Vec<_>) =
            scenario.objects.iter().cloned().partition(|object| object["kind"] == "BackupTarget");
        for objects in [mirror.to_vec(), others, targets] {
            objects.iter().for_each(|object| home.simulation.apply(object).unwrap());
            home.simulation.skip(BOOT_TIME);
            home.run_until_quiet();
        }
        home.copy_database();
        home.watch_calls();
        home.wake_at(EVENING, false);
        home.write_note();
        home
    }

    fn watch_calls(&mut self) {
        let (calls, disruptive) = (self.calls.clone(), self.scenario.disruptive_calls.clone());
        let [start, end] = self.scenario.window_minutes;
        let traced_from = number("HEARTH_YEARS_TRACE").map(|day| Duration::from_hours(24 * day));
        self.simulation.recorder = Some(Box::new(move |observation| {
            let now = observation.store.clock().now();
            if traced_from.is_some_and(|from| observation.now >= from) {
                println!("    {now:.3} {}", observation.operation);
            }
            let Operation::Call(op, target) = observation.operation else { return };
            if *op == Op::ShutDown {
                calls.has_requested_restart.set(true);
            }
            let call = format!("{op:?} {target}");
            if disruptive.0.is_match(&call) && !(start..end).contains(&minute_of_day(now)) {
                calls.outside_window.borrow_mut().push(format!("{call} at {now:.0}, outside its window"));
            }
        }));
    }

    pub(super) fn live_through(&mut self, episode: &Episode, days: u64) {
        self.inbox.of_episode = self.inbox.open.values().cloned().collect();
        self.begin(episode, days);
        let evenings = if episode.is_off { 1 } else { days };
        for day in 1..=evenings {
            if !episode.is_off {
                if !episode.is_recovery || day + DAYS_WITHOUT_RELEASES <= days {
                    self.publish(episode, day == 1 && episode.starts_with_releases);
                }
                self.pass_night(episode);
            }
            self.wake_at(EVENING, false);
            self.inspect_jobs();
            if episode.is_recovery {
                self.follow_advice();
                if day == 1 {
                    self.check_restore();
                }
            }
            self.write_note();
            if !episode.has_nights_off {
                self.copy_database();
            }
        }
        self.inspect_episode(episode);
    }

    /// Replaces the faults and the clock's error of the previous episode.
    fn begin(&mut self, episode: &Episode, days: u64) {
        let (machine, failing) = (self.simulation.machine.clone(), episode.failing_calls.clone());
        machine.set_backup_targets_away(episode.are_targets_away);
        machine.set_failing_transfers(&episode.failing_transfers);
        machine.set_registry_down(episode.is_registry_down);
        machine.change_releases(|releases| {
            releases.is_unreachable = episode.is_update_source_down;
            releases.security_failure.clone_from(&episode.security_failure);
        });
        self.simulation.faults = Box::new(move |operation| match operation {
            Operation::Call(op, _) if failing.contains(&format!("{op:?}")) => {
                Fault::Error(BackendError::Failed("a simulated failure".into()))
            }
            _ => Fault::None,
        });
        if episode.is_off {
            self.publish(episode, true);
            let morning = self.time_until(MORNING);
            self.simulation.power_off(Duration::from_hours(24 * (days - 1)) + morning);
        } else if episode.starts_with_boot {
            self.simulation.power_off(BOOT_TIME);
        }
        let time = self.simulation.true_time() + SignedDuration::from_hours(episode.clock_error_hours);
        if time != self.simulation.clock.now() {
            self.simulation.clock.set_wall(time);
        }
        if self.simulation.is_running() {
            self.copy_database();
            self.simulation.skip(BOOT_TIME);
            self.run_until_quiet();
        } else {
            self.power_on();
        }
    }

    /// Publishes each kind of release on a random share of the days, or all of them now.
    fn publish(&mut self, episode: &Episode, is_certain: bool) {
        let (machine, days) = (self.simulation.machine.clone(), &self.scenario.days_between);
        let [app, security, hearth] = [days.app_versions, days.security_updates, days.hearth_versions]
            .map(|days| self.random.below(days) == 0 || is_certain);
        if app {
            machine.publish(APP_IMAGE).unwrap();
            self.evidence.outdated_image = find_app_image(&self.simulation);
        }
        if security && !episode.has_no_system_updates {
            machine.change_releases(|releases| releases.vulnerable_packages = vec!["openssl".into()]);
        }
        if hearth && !episode.has_no_system_updates {
            machine.publish_release(&format!("1.{}.0", self.day()));
        }
    }

    fn pass_night(&mut self, episode: &Episode) {
        if episode.has_nights_off {
            let night = self.time_until(MORNING);
            self.simulation.power_off(night);
            self.power_on();
        }
        let scenario = self.scenario;
        for minutes in &scenario.wake_minutes {
            let minute = choose(&mut self.random, *minutes);
            if self.time_until(minute) < self.time_until(EVENING) || self.is_evening() {
                self.wake_at(minute, episode.has_power_cuts);
            }
        }
    }

    /// Whether the day's last run has only just begun.
    fn is_evening(&self) -> bool {
        minute_of_day(self.simulation.clock.now()) == EVENING
    }

    /// The time until the machine's clock shows this minute of the day.
    fn time_until(&self, minute: u64) -> Duration {
        let now = minute_of_day(self.simulation.clock.now());
        Duration::from_mins((minute + DAY_MINUTES - now) % DAY_MINUTES)
    }

    fn wake_at(&mut self, minute: u64, cuts_power: bool) {
        let idle = self.time_until(minute);
        self.simulation.skip(idle);
        if cuts_power {
            for _ in 0..self.random.below(MAX_STEPS_BEFORE_POWER_CUT) {
                self.simulation.run_ready_tasks();
                if self.simulation.has_pending_operations() {
                    self.simulation.step().unwrap();
                }
            }
            self.simulation.power_off(BOOT_TIME);
            self.power_on();
        } else {
            self.run_until_quiet();
        }
    }

    fn power_on(&mut self) {
        self.calls.has_requested_restart.set(false);
        self.simulation.power_on().unwrap();
        self.copy_database();
        self.run_until_quiet();
    }

    /// Stands in for the server's task, which uses other threads. It runs only after a start and once a day.
    fn copy_database(&self) {
        self.simulation.block_on(self.simulation.store().copy_if_due());
    }

    /// Also reads the notifications, and reboots the machine if the server has requested that.
    pub(super) fn run_until_quiet(&mut self) {
        let quiet = Duration::from_secs(self.scenario.quiet_seconds);
        self.simulation.run_until_quiet(quiet).unwrap_or_else(|error| panic!("{error}"));
        for line in self.inbox.read() {
            self.log(&line);
        }
        for call in self.calls.outside_window.take() {
            self.report(&call);
        }
        if self.calls.has_requested_restart.get() {
            self.simulation.power_off(BOOT_TIME);
            self.power_on();
        }
    }

    pub(super) fn day(&self) -> u64 {
        self.simulation.clock.elapsed().as_secs() / (DAY_MINUTES * 60)
    }

    pub(super) fn log(&self, line: &str) {
        println!("day {:4} {} {line}", self.day(), self.simulation.clock.now().strftime("%F %R"));
    }

    /// Records a violation. The test continues, so that one run shows all of them.
    pub(super) fn report(&mut self, violation: &str) {
        self.log(&format!("VIOLATION: {violation}"));
        self.violations.push(format!("day {}: {violation}", self.day()));
    }
}
