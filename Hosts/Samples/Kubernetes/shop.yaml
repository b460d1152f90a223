# Gives the pods the names shop-0.shop, shop-1.shop and shop-2.shop.
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: shop
  ports:
    - name: akka
      port: 9000
---
# Sends HTTP requests to the pods that are ready.
apiVersion: v1
kind: Service
metadata:
  name: shop-web
spec:
  selector:
    app: shop
  ports:
    - name: http
      port: 80
      targetPort: http
---
# Only the pods themselves reach Akka's port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shop
spec:
  podSelector:
    matchLabels:
      app: shop
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: 8080
    - from:
        - podSelector:
            matchLabels:
              app: shop
      ports:
        - port: 9000
        - port: 9000
          protocol: UDP
---
# While machines are drained, only one pod stops at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: shop
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop
spec:
  serviceName: shop
  podManagementPolicy: Parallel
  minReadySeconds: 30
  replicas: 3
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
    spec:
      terminationGracePeriodSeconds: 90
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654 # The user app of .NET's images.
        fsGroup: 1654
        seccompProfile:
          type: RuntimeDefault
      volumes:
        # Create it first, so that no two clusters have the same one:
        #   actorudp secret | kubectl create secret generic shop --from-file=secret=/dev/stdin
        - name: secret
          secret:
            secretName: shop
            defaultMode: 288 # 0440
        - name: tmp
          emptyDir: {}
      containers:
        - name: shop
          image: registry.example.com/shop:1
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: secret
              mountPath: /etc/actorudp
              readOnly: true
            - name: tmp
              mountPath: /tmp
          ports:
            - name: http
              containerPort: 8080
            - name: akka
              containerPort: 9000
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: ActorUdp__Tls__SecretFile
              value: /etc/actorudp/secret
            - name: Akka__Remote__PublicHostName
              value: $(POD_NAME).shop
            - name: Akka__Remote__Port
              value: "9000"
            - name: Akka__Cluster__SeedNodes__0
              value: akka.tcp://shop@shop-0.shop:9000
            - name: Akka__Cluster__SeedNodes__1
              value: akka.tcp://shop@shop-1.shop:9000
            - name: Akka__Cluster__SeedNodes__2
              value: akka.tcp://shop@shop-2.shop:9000
          readinessProbe:
            httpGet:
              path: /health/ready
              port: http
            periodSeconds: 2
          livenessProbe:
            httpGet:
              path: /health/live
              port: http
            periodSeconds: 10
            failureThreshold: 8
          lifecycle:
            preStop:
              sleep:
                seconds: 5
