# Three instances and a gateway, on an existing PostgreSQL and Kafka. README.md has the steps.
# Replace the hosts in example.com, the password and the image.
apiVersion: v1
kind: ConfigMap
metadata: {name: microblog}
data:
  EXAMPLE_MEMBERS: microblog-0=microblog-0.microblog:7000,microblog-1=microblog-1.microblog:7000,microblog-2=microblog-2.microblog:7000
  EXAMPLE_KAFKA: kafka.example.com:9092
  EXAMPLE_TLS_DIRECTORY: /etc/microblog/tls
---
# The file servers.crt has the authorities of your PostgreSQL and Kafka.
apiVersion: v1
kind: Secret
metadata: {name: microblog-servers}
stringData:
  EXAMPLE_DATABASES: >-
    jdbc:postgresql://db1.example.com/microblog?user=microblog&password=change-me&sslmode=verify-full&sslrootcert=/etc/microblog/tls/servers.crt
    jdbc:postgresql://db2.example.com/microblog?user=microblog&password=change-me&sslmode=verify-full&sslrootcert=/etc/microblog/tls/servers.crt
  EXAMPLE_KAFKA_PROPERTIES: |
    security.protocol=SSL
    ssl.truststore.type=PEM
    ssl.truststore.location=/etc/microblog/tls/servers.crt
---
apiVersion: v1
kind: Service
metadata: {name: microblog}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # The members must find each other before they are ready.
  selector: {app: microblog}
  ports: [{name: peers, port: 7000}, {name: https, port: 8080}, {name: rpc, port: 8081}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: microblog}
spec:
  serviceName: microblog
  replicas: 3 # This must match EXAMPLE_MEMBERS. Scaling alone does not change the membership.
  podManagementPolicy: Parallel # The first election needs all members.
  selector: {matchLabels: {app: microblog}}
  template:
    metadata: {labels: {app: microblog}}
    spec:
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      volumes: [{name: tls, secret: {secretName: microblog-tls}}]
      terminationGracePeriodSeconds: 45
      # Without Honor, a tainted control plane counts as an empty node, and two workers are too few.
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor, labelSelector: {matchLabels: {app: microblog}}}
      containers:
        - name: instance
          args: [instance]
          image: microblog:1.0.0 # built from the Dockerfile
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}
          env:
            - {name: EXAMPLE_NODE, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
          envFrom: [{configMapRef: {name: microblog}}, {secretRef: {name: microblog-servers}}]
          volumeMounts: [{name: data, mountPath: /data}, {name: tls, mountPath: /etc/microblog/tls, readOnly: true}]
          # An instance listens only after it has reached its servers and a leader.
          startupProbe: {httpGet: {scheme: HTTPS, port: 8080, path: /alive}, timeoutSeconds: 5, periodSeconds: 5, failureThreshold: 120}
          # A missing leader is no reason for a restart.
          livenessProbe: {httpGet: {scheme: HTTPS, port: 8080, path: /alive}, timeoutSeconds: 5}
          # A rolling update waits until the pod votes and its replicas have caught up.
          # The delay lets the DNS caches learn its new address first; see docs/deployments.md.
          readinessProbe: {httpGet: {scheme: HTTPS, port: 8080, path: /ready}, initialDelaySeconds: 45, timeoutSeconds: 5, periodSeconds: 5}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
---
# A drain must leave a majority.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: microblog}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: microblog}}
---
# The gateway has no data, but the instances need a stable name to purge its cache.
apiVersion: v1
kind: Service
metadata: {name: gateway}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: gateway}
  ports: [{name: purges, port: 8082}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: gateway}
spec:
  serviceName: gateway
  replicas: 1
  selector: {matchLabels: {app: gateway}}
  template:
    metadata: {labels: {app: gateway}}
    spec:
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      volumes: [{name: tls, secret: {secretName: microblog-tls}}]
      containers:
        - name: gateway
          args: [gateway]
          image: microblog:1.0.0 # built from the Dockerfile
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}
          env:
            - {name: EXAMPLE_NODE, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: EXAMPLE_HOST, value: $(EXAMPLE_NODE).gateway}
            - {name: EXAMPLE_LISTEN, value: 0.0.0.0}
          envFrom: [{configMapRef: {name: microblog}}]
          volumeMounts: [{name: tls, mountPath: /etc/microblog/tls, readOnly: true}]
          # With several gateways, add the same initialDelaySeconds. One alone would only be down longer.
          readinessProbe: {tcpSocket: {port: 8080}}
---
apiVersion: v1
kind: Service
metadata: {name: site}
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local # The rate limits need the client's address.
  selector: {app: gateway}
  ports: [{name: https, port: 443, targetPort: 8080}]
