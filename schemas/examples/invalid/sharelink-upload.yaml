apiVersion: hearth.dev/v1
kind: ShareLink
metadata: { name: link-3f2a9c1e, namespace: anna }
spec:
  share: photos
  path: 2026/Italy
  access: Upload
  expiresAt: "2031-01-01T00:00:00Z"
  binding: 486ea46224d1bb4fb680f34f7c9ad96a8f24ec88be73ea8e5a6c65260e9cb8a7
  sha256: 2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824
