apiVersion: hearth.dev/v1
kind: Shortcut
metadata: { name: nas, namespace: household }
spec: { url: "https://nas.home.arpa", slug: nas }
