apiVersion: hearth.dev/v1
kind: Backup
metadata:
  name: before-the-move
spec:
  target: usb
