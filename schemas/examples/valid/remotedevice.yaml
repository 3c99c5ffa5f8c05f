apiVersion: hearth.dev/v1
kind: RemoteDevice
metadata: { name: television, namespace: household }
spec:
  publicKey: hSDwCYkwp1R0i33ctD73Wg2/Og0mOBr066SpjqqbTmo=
