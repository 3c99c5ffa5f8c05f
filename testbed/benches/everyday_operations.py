"""The operations that everyday.py times on an installed server. Each is a shell script, in which $N is the size."""

from dataclasses import dataclass

from everyday_table import CONSTANT, LINEAR

FOLDERS = "/var/lib/hearth/folders/household"
MEDIA = f"{FOLDERS}/media"
IMAGE = "bench/web:1"
PASSWORD = "chosen-by-anna-4711"
# A script with this prefix runs on a second machine, and any other on the server.
LAPTOP = "laptop:"
SMB = f"{LAPTOP} smbclient //hearth.local/media -U anna%{PASSWORD} -c"
CURL = f"{LAPTOP} curl --fail --no-progress-meter --config /root/token"
API = "http://hearth.local/hearth/v1/files/media"
RESTIC = "/usr/lib/hearth/restic --repo /srv/plain --password-file /root/password --quiet"
CLEAN = f"rm -rf {MEDIA}/new /root/new; mkdir --mode 777 {MEDIA}/new; sync"

ENTRIES = (5_000, 50_000)
FILES = (200, 2_000)
MEGABYTES = (50, 500)
ITEMS = (1, 10)

CREATE_INPUTS = f"""cd /root
for N in {FILES[0]} {FILES[1]}; do
    mkdir files$N; head -c $((N * 4096)) /dev/urandom | split --bytes 4096 --suffix-length 4 - files$N/
done
for N in {MEGABYTES[0]} {MEGABYTES[1]}; do head -c ${{N}}000000 /dev/urandom >film$N; done"""

PREPARE_SERVER = f"""{CREATE_INPUTS}
cp --recursive files* film* {MEDIA}
for N in {ENTRIES[0]} {ENTRIES[1]}; do mkdir {MEDIA}/entries$N; seq -f {MEDIA}/entries$N/IMG_%g.jpg $N | xargs touch; done
printf '%s\\n' 'services: {{ web: {{ image: "{IMAGE}", expose: [8080], volumes: ["./data:/data"] }} }}' >compose.yaml
hearth install compose.yaml --name notes --yes
docker run --detach --name plain {IMAGE}
for N in $(seq {ITEMS[1]}); do
    echo "{{ apiVersion: hearth.dev/v1, kind: Folder, metadata: {{ name: item$N }}, spec: {{}} }}" | hearth apply -f - --wait
    echo $N >{FOLDERS}/item$N/note
done
hearth backup add local --folder /srv/backups || hearth agent approve backuptarget/local --yes
hearth set backuptarget/local suspend=true 'exclude=["folder/media"]'
until hearth backup now; do sleep 2; done
echo {PASSWORD} >password; {RESTIC} init
for N in $(seq {ITEMS[1]}); do {RESTIC} backup {FOLDERS}/item$N; done"""

# The dashboard sends 100 small files with each request, three requests at a time.
PREPARE_LAPTOP = f"""{CREATE_INPUTS}
for N in {FILES[0]} {FILES[1]}; do
    for name in $(ls files$N); do
        echo "upload-file = /root/files$N/$name"
        echo "url = {API}/upload?path=new/$name&bytes=4096&modified=1700000000"
    done >uploads$N
    ls files$N | split --lines 100 - names$N-
    for names in names$N-*; do
        sed 's|.*|{{"path":"new/&","bytes":4096,"modified":1700000000}}|' $names | paste -sd, | sed 's/.*/[&]/' >batch-$names
        (cd files$N; xargs cat <../$names) >>batch-$names
        echo "upload-file = /root/batch-$names"
        echo "url = {API}/upload-batch"
    done >batches$N
done"""

OPEN_LINK = f"""{LAPTOP} secret=$(sed 's/.*#//' /root/link$N)
curl --fail --silent --cookie-jar /root/cookies --header Origin:http://hearth.local --json "{{\\"secret\\":\\"$secret\\"}}" \\
    http://hearth.local/hearth/v1/visits | grep --only-matching '/hearth/v1/visits/[0-9a-f-]*' >/root/visit"""


@dataclass(frozen=True)
class Operation:
    name: str
    script: str
    sizes: tuple[int, ...] = (1,)
    baseline: str = ""
    ratio_goal: float | None = None
    growth_goal: float = LINEAR
    # It runs before the script and before the baseline, and is not timed.
    reset: str = ""


PUT_FILES = f'{SMB} "recurse; prompt; lcd /root; cd new; mput files$N"'
GET_FILES = f'{SMB} "recurse; prompt; lcd /tmp; mget files$N"'
PUT_FILM = f'{SMB} "put /root/film$N new/film"'
GET_FILM = f'{SMB} "get film$N /dev/null"'
LIST = f'{SMB} "ls entries$N/*"'

OPERATIONS = [
    Operation("CLI: list a folder", "hearth files list media/entries$N", ENTRIES, LIST),
    Operation("API: first page of a folder", f'{CURL} "{API}/entries?path=entries$N"', ENTRIES, LIST),
    Operation(
        "CLI: search", "hearth files list media/entries$N --search G_77", ENTRIES, f"find {MEDIA}/entries$N -iname *G_77*"
    ),
    Operation(
        "CLI: download one file of many",
        "hearth files download media/entries$N/IMG_7.jpg /root/new",
        ENTRIES,
        f'{SMB} "get entries$N/IMG_7.jpg /dev/null"',
        growth_goal=CONSTANT,
        reset=CLEAN,
    ),
    Operation("CLI: upload small files", "hearth files upload /root/files$N media/new", FILES, PUT_FILES, 1, reset=CLEAN),
    Operation(
        "API: upload small files",
        f"""{CURL} --parallel --parallel-max 3 --config /root/batches$N >/root/results
        [ $(grep --only-matching '"code":200' /root/results | wc --lines) = $N ]""",
        FILES,
        PUT_FILES,
        1,
        reset=CLEAN,
    ),
    Operation(
        "API: upload small files one by one",
        f"{CURL} --parallel --parallel-max 3 --retry 9 --config /root/uploads$N",
        FILES,
        PUT_FILES,
        reset=CLEAN,
    ),
    Operation("CLI: upload a large file", "hearth files upload /root/film$N media/new", MEGABYTES, PUT_FILM, reset=CLEAN),
    Operation(
        "API: upload a large file",
        f'{CURL} --upload-file /root/film$N "{API}/upload?path=new/film&bytes=${{N}}000000&modified=1700000000"',
        MEGABYTES,
        PUT_FILM,
        reset=CLEAN,
    ),
    Operation("CLI: download small files", "mkdir /root/new; hearth files download media/files$N /root/new", FILES, GET_FILES, reset=CLEAN),
    Operation("API: download small files as a zip", f'{CURL} "{API}/archive?path=files$N"', FILES, GET_FILES),
    Operation(
        "CLI: download a large file",
        "hearth files download media/film$N /root/new",
        MEGABYTES,
        f'{SMB} "get film$N /tmp/film"',
        reset=CLEAN,
    ),
    Operation("API: download a large file", f'{CURL} "{API}/content?path=film$N"', MEGABYTES, GET_FILM, 1.3),
    Operation(
        "Share link: download a large file",
        f'{LAPTOP} curl --fail --silent --cookie /root/cookies "http://hearth.local$(cat /root/visit)/content?path=film$N"',
        MEGABYTES,
        GET_FILM,
        1.3,
        reset=OPEN_LINK,
    ),
    Operation(
        "CLI: copy small files",
        "hearth files copy media/files$N media/new/copy",
        FILES,
        f"cp --recursive {MEDIA}/files$N {MEDIA}/new; sync --file-system {MEDIA}",
        reset=CLEAN,
    ),
    Operation(
        "CLI: delete small files permanently",
        "hearth files delete media/new --permanently",
        FILES,
        f"rm --recursive {MEDIA}/new; sync --file-system {MEDIA}",
        reset=f"{CLEAN}; cp --recursive {MEDIA}/files$N {MEDIA}/new; sync",
    ),
    Operation(
        "CLI: back up unchanged items",
        "hearth backup now $(seq -f folder/item%g $N)",
        ITEMS,
        f"for item in $(seq $N); do {RESTIC} backup {FOLDERS}/item$item; done",
        1.2,
    ),
    Operation("CLI: list backups", "hearth backup show", baseline=f"{RESTIC} snapshots"),
    Operation(
        "CLI: restore one file",
        "hearth backup restore folder/item10 note --yes",
        baseline=f"{RESTIC} restore latest:{FOLDERS}/item10 --target {FOLDERS}/item10 --include /note",
        ratio_goal=2,
        reset=f"rm {FOLDERS}/item10/note",
    ),
    Operation("CLI: restart an app", "hearth restart notes --wait", baseline="docker restart plain"),
    Operation("CLI: exec", "hearth exec notes -- true", baseline="docker exec plain true"),
    Operation("CLI: one-off container", "hearth run notes -- true", baseline=f"docker run --rm --entrypoint true {IMAGE}"),
    Operation(
        "CLI: run a schedule now",
        "hearth schedule run notes job",
        baseline=f"docker run --rm --entrypoint true {IMAGE}",
        reset="hearth schedule list notes | grep job || hearth schedule add notes job '0 2 * * *' -- true",
    ),
    Operation(
        "CLI: rename an app and rename it back",
        "hearth rename notes diary; hearth rename diary notes",
        baseline="docker restart plain; docker restart plain",
    ),
]
