apiVersion: hearth.dev/v1
kind: DiskCheck
metadata: { name: archive }
spec: { disk: archive, uuid: /dev/sdb1 }
