apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: speaker
  namespace: metallb-system
spec:
  minReadySeconds: 2 # The new speaker takes its addresses back before its stand-in is replaced.
  template:
    spec:
      containers:
        - name: speaker
          env:
            - {name: CLARION_STAND_IN_DURING_UPDATES, value: 'true'}
