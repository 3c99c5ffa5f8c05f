apiVersion: hearth.dev/v1
kind: HomeNetwork
metadata: { name: home }
spec:
  reach: Home
  networks: [203.0.113.0/24]
  hostNames: [attic.example.org]
