apiVersion: hearth.dev/v1
kind: Backup
metadata:
  name: repair
spec:
  target: usb
  repair: true
  items: [folder/photos]
