apiVersion: hearth.dev/v1
kind: RemoteAccess
metadata: { name: home }
spec:
  wireguard: { endpoint: hearth-remote.home.example.org, openPort: true }
  tailscale: { loginServer: "https://headscale.example.org" }
