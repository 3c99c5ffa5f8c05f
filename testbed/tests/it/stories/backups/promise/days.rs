//! What happens on one day: to the files, to the targets, and then the backups.

use std::time::Duration;

use serde_json::json;

use super::Story;
use super::home::{FOLDERS, TARGETS, USB};

impl Story<'_> {
    pub(super) async fn live_one_day(&mut self) {
        for _ in 0..=self.random.below(2) {
            self.change_files().await;
        }
        if self.day > 0 && self.random.below(3) == 0 {
            self.disturb_target();
        }
        for target in 0..TARGETS.len() {
            if self.random.below(if target == USB { 8 } else { 2 }) > 0 || self.day == 0 {
                self.back_up(target, false).await;
            }
            match self.random.below(6) {
                0 => self.test(target, 100).await,
                1 => self.test(target, 2).await,
                2 | 3 => self.answer(target).await,
                _ => {}
            }
        }
    }

    #[expect(clippy::print_stdout, reason = "a failure shows what has led to it")]
    fn log(&self, what: &str) {
        println!("day {}: {what}", self.day);
    }

    /// On some days the clock is wrong: by a year, or by so little that the story later passes that date.
    pub(super) fn set_clock(&mut self, date: i64) {
        let error = if self.random.below(4) == 0 { *self.random.choose(&[400, -400, 3, -3]) } else { 0 };
        // Whether today and tomorrow count as the future depends on the time of day.
        self.date = if (0..2).contains(&(date + error)) { 2 } else { date + error };
        self.log(&format!("the clock is off by {} days", self.date - date));
        self.home.set_date(self.date);
    }

    async fn change_files(&mut self) {
        let (item, number) = (*self.random.choose(&FOLDERS), self.random.below(1_000_000));
        let script = match self.random.below(14) {
            0..=3 => {
                format!("for n in 1 2 3; do seq {number} $(({number} + 900 * n)) > {number}-$n.txt; done")
            }
            4 => "ls *.txt | head -1 | xargs -r rm".into(),
            5 => format!("seq {number} $(({number} + 50)) >> $(ls *.txt | tail -1)"),
            6 => {
                self.known.iter_mut().for_each(|known| known.scrambled.push(item.to_owned()));
                let rename = if number % 2 == 0 { "true" } else { "mv $f x$f" };
                format!(
                    "for f in *.txt; do head -c $(stat -c %s $f) /dev/urandom > ../new; mv ../new $f; {rename}; done"
                )
            }
            // restic runs without the right to read that.
            7 | 8 => "if [ -e locked ]; then rm locked; else echo secret > locked; chmod 0 locked; fi".into(),
            9 => "if [ -e film ]; then rm film; else head -c 30000000 /dev/urandom > film; fi".into(),
            10 | 11 => {
                self.known.iter_mut().for_each(|known| known.scrambled.retain(|it| it != item));
                self.home.change_path(item, number).await;
                format!("for n in $(seq 12); do seq {number} $(({number} + 90 * n)) > $n.txt; done")
            }
            _ => {
                self.log(&format!("move {item}"));
                if !self.home.own_path(item).is_empty() {
                    self.known.iter_mut().for_each(|known| known.scrambled.retain(|it| it != item));
                }
                return self.home.move_folder(item).await;
            }
        };
        self.log(&format!("{item}: {script}"));
        self.home.in_folder(item, &script);
    }

    fn disturb_target(&mut self) {
        let (target, number) = (usize::from(self.random.below(3) == 0), self.random.below(1000));
        let fault = self.random.below(7);
        if fault < 2 {
            self.log(if fault == 0 { "pull or plug in the USB disk" } else { "fill or free the USB disk" });
            return match fault {
                0 => self.home.toggle_usb(),
                _ => drop(self.home.in_repository(USB, "rm ../filler || cat /dev/zero > ../filler || true")),
            };
        }
        let directory = *self.random.choose(&[
            "data",
            "data",
            "data",
            "index",
            "snapshots",
            "snapshots",
            "keys",
            "config",
        ]);
        let files = self
            .home
            .in_repository(
                target,
                &format!("find {directory} -type f ! -name '*-tmp-*' | xargs -r ls -tr || true"),
            )
            .unwrap();
        let Some(file) = files.lines().cycle().nth(number as usize) else { return };
        let known = &mut self.known[target];
        let script = if fault < 5 {
            let is_backup = |(_, id): &(i64, String)| file.ends_with(id);
            known.has_deleted_snapshot |= known.complete.values().flatten().any(is_backup);
            known.has_deleted_file = true;
            format!("rm {file}")
        } else {
            // Every backup reads the key and the configuration.
            *if directory.starts_with(['k', 'c']) {
                &mut known.has_deleted_file
            } else {
                &mut known.has_unread_damage
            } = true;
            format!(
                "printf damage | dd of={file} bs=1 seek=$(($(stat -c %s {file}) / 2)) conv=notrunc status=none"
            )
        };
        known.complete.clear();
        self.log(&format!("{}: {script}", TARGETS[target]));
        self.home.in_repository(target, &script).unwrap();
    }

    async fn back_up(&mut self, target: usize, repair: bool) {
        let name = format!("{}-{}{}", TARGETS[target], self.day, if repair { "-repair" } else { "" });
        let kill_after =
            (self.random.below(5) == 0).then(|| self.random.duration_below(Duration::from_millis(1500)));
        let run = self
            .home
            .run("Backup", &name, json!({ "target": TARGETS[target], "repair": repair }), kill_after)
            .await;
        self.log(&format!(
            "{name}, killed after {kill_after:?}: {} {} {}",
            run["phase"], run["message"], run["warning"]
        ));
        self.note_backup(target, &name, &run);
    }

    async fn test(&mut self, target: usize, percent: u64) {
        let name = format!("{}-test-{}", TARGETS[target], self.day);
        self.home.declare_target(target, percent, "").await;
        let run = self
            .home
            .run("Restore", &name, json!({ "target": TARGETS[target], "item": "home", "test": true }), None)
            .await;
        self.log(&format!("{name} of {percent} %: {} {}", run["phase"], run["message"]));
        let has_read = run["items"].is_array() && run["targetFailed"].is_null();
        // A damaged index ends the check before the data.
        let has_read_all = has_read && percent == 100 && !run["message"].to_string().contains("index");
        self.known[target].has_unread_damage &= !has_read_all;
    }

    /// Does what an admin would about the findings of a target.
    async fn answer(&mut self, target: usize) {
        let status = self.home.status("backuptargets", TARGETS[target]);
        if status["unusable"].is_string() {
            self.log("put back the key and the configuration");
            self.home.put_back_keys(target);
        }
        let findings = status["massChanges"]
            .as_array()
            .into_iter()
            .flatten()
            .chain([&status["vanished"], &status["futureDated"]]);
        let ids = Vec::from_iter(findings.filter_map(|finding| finding["id"].as_str()));
        if !ids.is_empty() {
            self.log(&format!("accept {ids:?}"));
            self.home.declare_target(target, 2, &ids.join(",")).await;
        }
        if status["damage"].is_object() {
            self.known[target].complete.clear();
            self.back_up(target, true).await;
        }
    }
}
