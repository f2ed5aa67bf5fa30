---
# For harness/stored.py. Name and namespace default to `stored`. No controller changes or collects these objects, and they select nothing.
- {apiVersion: v1, kind: Namespace, metadata: {name: stored, labels: {team: platform}}}
- {apiVersion: v1, kind: ServiceAccount, automountServiceAccountToken: false}
- {apiVersion: v1, kind: ConfigMap, data: {written: on trial}}
- {apiVersion: v1, kind: Secret, stringData: {written: on trial}}
- apiVersion: v1
  kind: PodTemplate
  template: &template
    metadata: {labels: {app: absent}}
    spec:
      nodeSelector: {absent: absent}
      containers: &containers [{name: stored, image: "registry.k8s.io/e2e-test-images/agnhost:2.66.1", args: [pause]}]
- {apiVersion: v1, kind: ReplicationController, spec: {replicas: 0, template: *template}}
- {apiVersion: apps/v1, kind: DaemonSet, spec: {selector: &selector {matchLabels: {app: absent}}, template: *template}}
- {apiVersion: apps/v1, kind: Deployment, spec: &scaled {replicas: 0, selector: *selector, template: *template}}
- {apiVersion: apps/v1, kind: ReplicaSet, spec: *scaled}
- {apiVersion: apps/v1, kind: StatefulSet, spec: *scaled}
- {apiVersion: apps/v1, kind: ControllerRevision, revision: 1, data: {written: on trial}}
- {apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: stored}}}
- {apiVersion: batch/v1, kind: Job, spec: &job {suspend: true, template: {spec: {restartPolicy: Never, containers: *containers}}}}
- {apiVersion: batch/v1, kind: CronJob, spec: {suspend: true, schedule: 0 0 1 1 *, jobTemplate: {spec: *job}}}
- {apiVersion: policy/v1, kind: PodDisruptionBudget, spec: {maxUnavailable: 1, selector: *selector}}
- {apiVersion: v1, kind: Pod, spec: {nodeName: w1, serviceAccountName: stored, terminationGracePeriodSeconds: 1, containers: *containers}}
- {apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, value: 1}
- {apiVersion: node.k8s.io/v1, kind: RuntimeClass, handler: absent}
- {apiVersion: coordination.k8s.io/v1, kind: Lease, spec: {holderIdentity: nobody, leaseDurationSeconds: 5}}
- {apiVersion: v1, kind: Event, involvedObject: &pod {kind: Pod, name: stored, namespace: stored}, message: on trial}
- apiVersion: events.k8s.io/v1
  kind: Event
  metadata: {name: stored-too}
  regarding: *pod
  eventTime: "2026-01-01T00:00:00.000000Z"
  reportingController: example.org/stored
  reportingInstance: stored
  action: Write
  reason: Trial
  type: Normal

# A controller manager that starts deletes Endpoints without a Service.
- {apiVersion: v1, kind: Service, spec: {clusterIP: None, ports: [{port: 80}]}}
- {apiVersion: v1, kind: Endpoints, subsets: [{notReadyAddresses: [{ip: 192.0.2.1}], ports: [{port: 80}]}]}
- {apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, addressType: IPv4, endpoints: [{addresses: [192.0.2.1]}], ports: [{port: 80}]}
- {apiVersion: networking.k8s.io/v1, kind: IngressClass, spec: {controller: example.org/absent}}
- {apiVersion: networking.k8s.io/v1, kind: Ingress, spec: {defaultBackend: {service: {name: stored, port: {number: 80}}}}}
- {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, spec: {podSelector: *selector}}
- {apiVersion: networking.k8s.io/v1, kind: IPAddress, metadata: {name: 192.0.2.1}, spec: {parentRef: {group: example.org, resource: others, name: absent}}}
# Within the cluster's own range, so that no Service comes to depend on it.
- {apiVersion: networking.k8s.io/v1, kind: ServiceCIDR, spec: {cidrs: [10.96.255.0/24]}}

- {apiVersion: v1, kind: PersistentVolume, spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Mi}, storageClassName: absent, hostPath: {path: /absent}}}
- {apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: absent.example.org, volumeBindingMode: WaitForFirstConsumer}
- {apiVersion: v1, kind: PersistentVolumeClaim, spec: {accessModes: [ReadWriteOnce], storageClassName: stored, resources: {requests: {storage: 1Mi}}}}
- {apiVersion: storage.k8s.io/v1, kind: CSIDriver, spec: {attachRequired: false}}
- {apiVersion: storage.k8s.io/v1, kind: CSINode, spec: {drivers: [{name: stored, nodeID: absent}]}}
- {apiVersion: storage.k8s.io/v1, kind: CSIStorageCapacity, storageClassName: stored, capacity: 1Mi}
- {apiVersion: storage.k8s.io/v1, kind: VolumeAttachment, spec: {attacher: stored, nodeName: absent, source: {persistentVolumeName: absent}}}
- {apiVersion: storage.k8s.io/v1, kind: VolumeAttributesClass, driverName: stored, parameters: {speed: low}}
- {apiVersion: resource.k8s.io/v1, kind: DeviceClass, spec: {selectors: [{cel: {expression: "device.driver == 'absent.example.org'"}}]}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceClaim, spec: &claim {devices: {requests: [{name: one, exactly: {deviceClassName: stored}}]}}}
- {apiVersion: resource.k8s.io/v1, kind: ResourceClaimTemplate, spec: {spec: *claim}}
- apiVersion: resource.k8s.io/v1
  kind: ResourceSlice
  spec: {allNodes: true, driver: absent.example.org, pool: {name: stored, generation: 1, resourceSliceCount: 1}}

- {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, rules: &rights [{apiGroups: [stored.example.org], resources: [widgets], verbs: [get]}]}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, rules: *rights}
- apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  roleRef: &role {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: stored}
  subjects: &subjects [{kind: ServiceAccount, name: stored, namespace: stored}]
- {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRoleBinding, roleRef: *role, subjects: *subjects}
- {apiVersion: certificates.k8s.io/v1, kind: CertificateSigningRequest, spec: {signerName: example.org/absent, usages: [digital signature]}}
- apiVersion: flowcontrol.apiserver.k8s.io/v1
  kind: PriorityLevelConfiguration
  spec: {type: Limited, limited: {nominalConcurrencyShares: 1, limitResponse: {type: Reject}}}
- {apiVersion: flowcontrol.apiserver.k8s.io/v1, kind: FlowSchema, spec: {priorityLevelConfiguration: {name: stored}}}

- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingWebhookConfiguration
  webhooks: &webhooks
    - name: stored.example.org
      admissionReviewVersions: [v1]
      sideEffects: None
      failurePolicy: Ignore
      clientConfig: {service: {name: guard, namespace: guard}}
      rules: &rules [{apiGroups: [absent.example.org], apiVersions: [v1], operations: [CREATE], resources: [others]}]
- {apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, webhooks: *webhooks}
- apiVersion: admissionregistration.k8s.io/v1
  kind: ValidatingAdmissionPolicy
  spec: {failurePolicy: Ignore, matchConstraints: {resourceRules: *rules}, validations: [{expression: "true"}]}
- {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, spec: {policyName: stored, validationActions: [Audit]}}
- apiVersion: admissionregistration.k8s.io/v1
  kind: MutatingAdmissionPolicy
  spec:
    failurePolicy: Ignore
    reinvocationPolicy: Never
    matchConstraints: {resourceRules: *rules}
    mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: "Object{metadata: Object.metadata{labels: {'stored': 'yes'}}}"}}]
- {apiVersion: admissionregistration.k8s.io/v1, kind: MutatingAdmissionPolicyBinding, spec: {policyName: stored}}

# That of the CRD's group, since one that nothing serves breaks discovery. It goes first, or the API server would create it.
- apiVersion: apiregistration.k8s.io/v1
  kind: APIService
  metadata: {name: v1.stored.example.org}
  spec: {group: stored.example.org, version: v1, groupPriorityMinimum: 1000, versionPriority: 100}
- apiVersion: apiextensions.k8s.io/v1
  kind: CustomResourceDefinition
  metadata: {name: widgets.stored.example.org}
  spec:
    group: stored.example.org
    scope: Namespaced
    names: {kind: Widget, plural: widgets}
    versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}]

# Last, since they take part in the admission of others.
- {apiVersion: v1, kind: LimitRange, spec: {limits: [{type: PersistentVolumeClaim, max: {storage: 1Gi}}]}}
- {apiVersion: v1, kind: ResourceQuota, spec: {hard: {replicationcontrollers: "5"}}}
