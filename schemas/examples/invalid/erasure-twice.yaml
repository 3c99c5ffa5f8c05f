apiVersion: hearth.dev/v1
kind: Erasure
metadata: { name: safe }
spec:
  disk: safe
  uuid: 5c0d7e3a-41b6-4c92-8f07-2ab9e6d1c584
  drives:
    - { device: /dev/sdb, fingerprint: 6f1d0c9a4be27783, serialEnd: 7F2K }
    - { device: /dev/sdb, fingerprint: 6f1d0c9a4be27783, serialEnd: 7F2K }
