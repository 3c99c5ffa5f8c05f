apiVersion: hearth.dev/v1
kind: HostUnit
metadata: { name: hearth-agent.service }
spec: { enabled: false }
