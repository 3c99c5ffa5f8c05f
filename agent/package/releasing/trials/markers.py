"""Random values in an app's data. They are deleted after the backup, so only a restore can bring them back."""

from dataclasses import dataclass

from .box import Box


@dataclass
class Marker:
    box: Box
    place: str
    # Scripts for the box, which get `arguments`. `write` also gets the value, and `read` prints it if it is there.
    scripts: dict[str, str]
    arguments: list[str]

    def write(self, value: str) -> None:
        self.box.shell(self.scripts["write"], *self.arguments, value)

    def read(self) -> str:
        return self.box.shell(self.scripts["read"], *self.arguments)

    def delete(self) -> None:
        self.box.shell(self.scripts["delete"], *self.arguments)


# It has the owner of its directory, since start scripts that take over their data may fail on a file of root.
FILE = {
    "write": 'echo "$2" >"$1/hearth-trial"; chown --reference "$1" "$1/hearth-trial"',
    "read": '[ ! -e "$1/hearth-trial" ] || cat "$1/hearth-trial"',
    "delete": 'rm "$1/hearth-trial"',
}

# The table belongs to the app's user, who dumps the database.
PSQL = 'docker exec "$1" psql -XqAt --host /data/run --username postgres --dbname "$2" -c "SET ROLE $2" -c'
ROW = {
    "write": f"{PSQL} \"CREATE TABLE hearth_trial AS SELECT '$3' AS value\"",
    "read": f'{PSQL} "TABLE hearth_trial"',
    "delete": f'{PSQL} "DELETE FROM hearth_trial"',
}


def in_directory(box: Box, name: str, host_path: str) -> Marker:
    return Marker(box, f"a file in {name}", FILE, [host_path])


def in_postgresql(box: Box, server: str, account: str) -> Marker:
    container = box.read("get", f"container/{server}", "--namespace", "system")["status"]["containerId"]
    return Marker(box, f"a row in {server}", ROW, [container, account])
