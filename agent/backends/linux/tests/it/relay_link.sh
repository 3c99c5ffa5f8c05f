# A relay, a visitor and a phone around this network, which is the home. Each function is one step of real_relay_link.rs.
on() { ip netns exec "$@"; }

wireguard() { on "$1" ip link add "$2" type wireguard 2>/dev/null || on "$1" wireguard-go "$2" >/dev/null 2>&1; }

# The home reaches only the relay by itself, so an answer that does not take the link is lost. Prints the relay's key.
start_internet() {
    ip netns add relay; ip netns add visitor; ip link set lo up
    ip link add lan type veth peer name home netns relay
    ip -n relay link add outside type veth peer name eth0 netns visitor
    ip address add 192.168.1.5/24 dev lan; ip link set lan up
    ip -n relay address add 192.168.1.1/24 dev home; ip -n relay address add 203.0.113.5/24 dev outside
    ip -n visitor address add 203.0.113.9/24 dev eth0; ip -n visitor address add 192.168.7.7/32 dev eth0
    ip -n relay link set home up; ip -n relay link set outside up; ip -n visitor link set eth0 up
    ip route add default via 192.168.1.1; ip -n relay route add 192.168.7.7 dev outside
    on relay iptables -A FORWARD -i home -j DROP
    on relay sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
    echo 1 >/proc/sys/net/ipv4/conf/all/rp_filter
    # As ufw does.
    iptables -A INPUT -m conntrack --ctstate ESTABLISHED -j ACCEPT; iptables -P INPUT DROP
    wireguard relay wg-relay
    wg genkey | on relay wg set wg-relay listen-port 51821 private-key /dev/stdin
    on relay wg show wg-relay public-key
}

# Unlike a real relay, this one passes on every port, and also packets for the home's own address.
join() {
    on relay wg set wg-relay peer "$1" allowed-ips 0.0.0.0/0
    ip -n relay link set wg-relay up; ip -n relay route add 198.18.57.2 dev wg-relay
    on relay iptables -t nat -A PREROUTING -i outside -d 203.0.113.5 -j DNAT --to-destination 198.18.57.2
    ip -n relay rule add iif outside to 192.168.1.5 table 9; ip -n relay route add default dev wg-relay table 9
    ip -n visitor route add default via 203.0.113.5
}

# Takes the visitor's address, and the address and the port to visit.
visit() {
    on visitor python3 -c 'import socket, sys
socket.create_connection((sys.argv[2], int(sys.argv[3])), 2, (sys.argv[1], 0))' "$@" 2>/dev/null
}

# The phone's tunnel ends at port 51000 of the home.
ping_through_tunnel() {
    ip link add wg-home type wireguard 2>/dev/null || wireguard-go wg-home >/dev/null 2>&1
    wireguard visitor wg-phone
    wg genkey | wg set wg-home listen-port 51000 private-key /dev/stdin
    wg genkey | on visitor wg set wg-phone private-key /dev/stdin \
        peer "$(wg show wg-home public-key)" endpoint 203.0.113.5:51820 allowed-ips 10.213.57.1
    wg set wg-home peer "$(on visitor wg show wg-phone public-key)" allowed-ips 10.213.57.2
    ip address add 10.213.57.1/24 dev wg-home; ip link set wg-home mtu 1280 up; iptables -A INPUT -i wg-home -j ACCEPT
    ip -n visitor address add 10.213.57.2/24 dev wg-phone; ip -n visitor link set wg-phone mtu 1280 up
    on visitor busybox ping -c 1 -s 1252 -W 20 10.213.57.1
}
