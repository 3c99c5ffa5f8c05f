apiVersion: hearth.dev/v1
kind: NetworkChange
metadata: { name: fixed }
spec:
  interface: enp1s0
  fixed: { address: 192.168.1.20/24, gateway: 192.168.2.1 }
