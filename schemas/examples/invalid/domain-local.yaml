apiVersion: hearth.dev/v1
kind: Domain
metadata: { name: home }
spec:
  name: attic.local
  dns: { provider: rfc2136, credentials: dns-token }
