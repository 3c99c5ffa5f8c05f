apiVersion: hearth.dev/v1
kind: RemoteAccess
metadata: { name: home }
spec:
  wireguard: { endpoint: 192.168.1.5, network: 8.8.8.0/24, stunServers: [stun.example.org] }
  tailscale: { loginServer: "http://headscale.example.org" }
