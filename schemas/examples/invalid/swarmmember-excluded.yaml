apiVersion: hearth.dev/v1
kind: SwarmMember
metadata: { name: main }
spec:
  excluded: true
