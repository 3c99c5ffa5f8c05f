apiVersion: hearth.dev/v1
kind: Shortcut
metadata: { name: printer, namespace: household }
spec: { displayName: Printer, url: "http://192.168.1.30", slug: printer }
