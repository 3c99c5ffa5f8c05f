apiVersion: hearth.dev/v1
kind: Disk
metadata: { name: tank }
spec: { uuid: /dev/sdb1 }
