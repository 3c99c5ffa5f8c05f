apiVersion: hearth.dev/v1
kind: SwarmMember
metadata: { name: main }
spec:
  peers: [192.168.1.5, 192.168.1.6]
