apiVersion: hearth.dev/v1
kind: Domain
metadata: { name: home }
spec:
  name: home.example.org
  dns: { provider: cloudflare, credentials: dns-token }
