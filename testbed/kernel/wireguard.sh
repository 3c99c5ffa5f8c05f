# shellcheck shell=bash
# The tunnel and the link to a relay, with the kernel's WireGuard.
# shellcheck disable=SC2016 # the guest expands its commands

RELAY_ADDRESS=203.0.113.5
RELAY_AGENT='ip netns exec relay hearth agent --config /root/relay.toml --data-dir /var/lib/relay --run-dir /run/relay'

story_wireguard() {
    prints 'must approve' guest hearth remote on --endpoint home.example
    quietly kernel-remote guest 'hearth agent approve remoteaccess/home --yes && hearth wait remoteaccess/home &&
        hearth remote add phone --namespace anna --no-wait >/root/phone.conf'
    prints wg-hearth guest ip link show type wireguard
    expect_tunnel
}

# expect_tunnel [ENDPOINT NAMESPACE]: the phone is a network namespace whose only interface is the tunnel. Its encrypted
# packets leave from NAMESPACE, or else from the guest itself.
expect_tunnel() {
    local home
    guest "endpoint=${1:-10.0.2.15} outside='${2:+ip netns exec $2}'"'; set -e; ip netns add phone
        $outside ip link add home type wireguard
        grep -v -e ^Address -e ^DNS -e ^MTU /root/phone.conf | sed s/home.example/$endpoint/ | $outside wg setconf home /dev/stdin
        $outside ip link set home netns phone
        ip -netns phone address add $(sed -n "s/^Address = \([^,]*\).*/\1/p" /root/phone.conf) dev home
        ip -netns phone link set home up; ip -netns phone route add default dev home'
    home=$(guest 'sed -n "s/^DNS = \([^,]*\).*/\1/p" /root/phone.conf')
    eventually prints "Address: $home" guest ip netns exec phone busybox nslookup -type=a diary.local "$home"
    eventually prints 'Hello from' guest ip netns exec phone curl --silent --max-time 60 --header Host:diary.local "$home"
    guest "timeout 5 bash -c ': </dev/tcp/$home/22'" || fail "SSH does not listen on $home, so the next check would prove nothing"
    ! guest "ip netns exec phone timeout 5 bash -c ': </dev/tcp/$home/22'" || fail "the phone reaches SSH"
    guest ip netns delete phone
}

# The relay is a second agent in a namespace. The home has no route to the visitor, so only the link can carry its answers.
start_relay() {
    guest "set -e; ip netns add relay; ip netns add visitor
        ip link add veth-relay up type veth peer name home netns relay
        ip -netns relay link add outside up type veth peer name wan netns visitor
        ip address add 192.168.77.2/24 dev veth-relay; ip route add $RELAY_ADDRESS via 192.168.77.1
        ip -netns relay address add 192.168.77.1/24 dev home; ip -netns relay link set home up
        ip -netns relay address add $RELAY_ADDRESS/24 dev outside
        ip -netns visitor address add 203.0.113.9/24 dev wan; ip -netns visitor link set wan up
        ip netns exec relay sysctl --quiet net.ipv4.ip_forward=1
        echo 'profile = \"relay\"' >/root/relay.toml; mkdir -p /var/lib/relay /run/relay
        systemd-run --quiet --unit relay $RELAY_AGENT"
    eventually guest "$RELAY_AGENT status"
}

story_relay() {
    local code
    start_relay
    prints 'must approve' guest hearth remote relay $RELAY_ADDRESS
    quietly kernel-relay guest hearth agent approve remoteaccess/home --yes
    eventually prints = guest "hearth get remoteaccess/home -o 'jsonpath={.status.relay.publicKey}'"
    code=$(guest "hearth remote relay $RELAY_ADDRESS -o json 2>/dev/null" | jq --raw-output --exit-status .code)
    quietly kernel-relay guest "$RELAY_AGENT join $code"
    eventually prints 'Relay: connected' guest hearth remote
    prints wgl-hearth guest ip link show type wireguard
    prints wgr-hearth guest ip -netns relay link show type wireguard
    expect_tunnel $RELAY_ADDRESS visitor
    prints 203.0.113.9: guest wg show wg-hearth endpoints
    expect_forged_source_dropped

    quietly kernel-relay guest "hearth remote relay --off && $RELAY_AGENT leave --yes && systemctl stop relay"
    eventually guest '! ip link show wgl-hearth'
    guest 'ip netns delete relay && ip netns delete visitor'
    expect_working
}

# The kernel counts the packets that a peer may not send as errors of the frame.
expect_forged_source_dropped() {
    local before errors=/sys/class/net/wgl-hearth/statistics/rx_frame_errors
    before=$(guest cat $errors)
    guest "ip netns exec relay iptables -t nat -A POSTROUTING -o wgr-hearth -j SNAT --to-source 10.0.2.7
        ip netns exec visitor bash -c 'echo hello >/dev/udp/$RELAY_ADDRESS/51820'"
    eventually guest "[ \$(cat $errors) -gt $before ]"
}
