apiVersion: hearth.dev/v1
kind: Disk
metadata: { name: tank }
spec: { uuid: 9b2e61d4-30c7-4f58-a1e9-6d04c8b7f253 }
