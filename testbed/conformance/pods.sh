# shellcheck shell=bash
# shellcheck disable=SC2154 # "kubectl" is set by run
# Read-only views for Kubernetes programs: Pods with logs and events, the Node, and resource usage.

test_pods() {
    expect 0 '^pods +po +v1 +true +Pod' api-resources
    expect 0 'metrics.k8s.io/v1beta1' api-versions
    expect 0 '^photos-web +1/1 +Running +0 ' get pods
    expect 0 '^household +photos-web +1/1' get pods -A
    expect 0 'photos-web.*IP|NODE' get pods -o wide
    expect_output 'pod/photos-web' get pod photos-web -o name
    expect 0 'photos-web' get pods -l hearth.dev/app=photos
    expect_without 0 'notes' get pods -l hearth.dev/app=photos
    expect 0 'photos-web' get pods --field-selector status.phase=Running
    expect 0 'No resources found' get pods --field-selector status.phase=Failed
    expect 0 'photos-web' get pods --field-selector "spec.nodeName=$("$kubectl" get nodes -o 'jsonpath={.items[0].metadata.name}')"
    expect 1 'NotFound.*"nobody" not found' get pod nobody
    expect 0 'Ready +True' describe pod photos-web
    expect 0 'Started container' describe pod photos-web
    expect 0 'condition met' wait pod/photos-web --for=condition=Ready --timeout=20s
    expect 0 'Started container' get events
    expect 0 'Started container' events
    test_logs
    test_usage
    test_watch_pods
    expect 1 'read-only' delete pod photos-web
    expect 1 'read-only' label pod photos-web a=b
    expect 1 '' run x --image=x
    expect 0 '^hello$' exec photos-web -- echo hello
    expect 3 'exit code 3' exec photos-web -- sh -c 'exit 3'
    expect 0 '^yes' auth can-i list pods
}

test_logs() {
    expect 0 '^ready$' logs photos-web
    expect 0 '^ready$' logs photos-web -c web --tail=1
    expect 0 '^20[0-9-]+T.* ready$' logs pod/photos-web --timestamps
    expect 0 'ready' logs -l hearth.dev/app=photos --prefix
    expect 0 '^ready$' logs photos-web --since=1h
    expect 0 '^rea$' logs photos-web --limit-bytes=3
    expect 1 'container other is not valid' logs photos-web -c other
    expect 1 'previous terminated container' logs photos-web --previous
    test_previous_logs
    start_kubectl followed.txt logs photos-web -f --tail=1
    check 'logs -f --tail=1 prints the last line' wait_until 20 has_lines 1 '^ready$' followed.txt
    stop_kubectl
}

# The logs of a container before its last restart.
test_previous_logs() {
    "$kubectl" apply -f - >/dev/null <<EOF
apiVersion: hearth.dev/v1
kind: App
metadata: { name: crashing }
spec:
  slug: crashing
  compose: |
    services:
      web: { image: "sample/web:1", command: [sh, -c, "echo it crashed; exit 1"] }
EOF
    check 'the container is restarted' wait_until 40 has_restarted crashing-web
    expect 0 '^it crashed$' logs crashing-web --previous
    expect_output 'it crashed' logs crashing-web --previous --tail=1
    expect_output 'it' logs crashing-web --previous --tail=1 --limit-bytes=2
    "$kubectl" delete app crashing --wait=false >/dev/null
}

has_restarted() {
    local count
    count=$("$kubectl" get pod "$1" -o 'jsonpath={.status.containerStatuses[0].restartCount}')
    [ "${count:-0}" -ge 2 ]
}

test_usage() {
    expect 0 '^photos-web +[0-9]+m +[1-9][0-9]*Mi' top pods
    expect 0 'photos-web +web +[0-9]+m' top pods --containers
    expect 0 '^household +photos-web' top pods -A --sort-by=memory
    expect 0 ' Ready ' get nodes
    expect 0 'docker://' get nodes -o wide
    expect 0 'DockerResponding' describe nodes
    expect 0 'photos-web' describe nodes
    expect 0 '%' top nodes
}

test_watch_pods() {
    start_kubectl pods.txt get pods -w
    check 'get pods -w prints the running pod' wait_until 20 has_lines 1 '^notes-web +1/1 +Running' pods.txt
    "$kubectl" patch app notes --type=merge -p '{"spec":{"state":"Stopped"}}' >/dev/null
    check 'get pods -w prints the stopped pod' wait_until 20 has_lines 2 '^notes-web' pods.txt
    stop_kubectl
    "$kubectl" patch app notes --type=merge -p '{"spec":{"state":"Running"}}' >/dev/null
    expect 0 'condition met' wait app/notes --for=condition=Ready --timeout=50s
}
