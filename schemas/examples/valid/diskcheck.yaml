apiVersion: hearth.dev/v1
kind: DiskCheck
metadata: { name: archive }
spec: { disk: archive, uuid: 3e8a1f60-72c4-4d19-b5a3-0c9f6e21d7b4 }
