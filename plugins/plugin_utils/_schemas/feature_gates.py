# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The feature gates of Kubernetes: no component starts with one that it does not know, or with another value of one that is locked.

They are those of test/compatibility_lifecycle/reference/versioned_feature_list.yaml of k8s.io/kubernetes v1.37.2, and of features/known_features.go of
k8s.io/client-go v0.37.2.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import Fault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._schemas.kubeadm_fields import slips

NEWEST = 37
# cmd/kubeadm/app/features/features.go
OF_KUBEADM = ("RootlessControlPlane",)
GATES = (
    "APIResponseCompression APIServerIdentity APIServerWebhookAuthenticationToken APIServingWithRoutine AggregatedDiscoveryRemoveBetaType AllAlpha "
    "AllBeta AllowDNSOnlyNodeCSR AllowInsecureKubeletCertificateSigningRequests AllowOverwriteTerminationGracePeriodSeconds "
    "AllowParsingUserUIDFromCertAuth AllowServiceExternalIPs AllowUnsafeMalformedObjectDeletion AtomicFIFO AtomicWriteVolumeUserFields "
    "AuthorizePodWebsocketUpgradeCreatePermission CBORServingAndStorage CPUManagerPolicyAlphaOptions CPUManagerPolicyBetaOptions CPUManagerPolicyOptions "
    "CRDObservedGenerationTracking CRDValidationRatcheting CRIListStreaming CSIServiceAccountTokenSecrets CSIVolumeHealth "
    "ChangeContainerStatusOnKubeletRestart ClearingNominatedNodeNameAfterBinding ClientsAllowCARotation ClientsAllowCBOR ClientsAllowTLSCacheGC "
    "ClientsPreferCBOR CloudControllerManagerWatchBasedRoutesReconciliation CloudControllerManagerWebhook ClusterTrustBundle ClusterTrustBundleProjection "
    "ComponentFlagz ComponentStatusz CompositePodGroup ConcurrentWatchObjectDecode ConsistentListFromCacheSkipTimeoutFallback ConstrainedImpersonation "
    "ContainerCheckpoint ContainerRestartRules ContainerStopSignals ContextualLogging ControllerManagerReleaseLeaderElectionLockOnExit "
    "CoordinatedLeaderElection CrossNamespaceVolumeDataSource CustomCPUCFSQuotaPeriod CustomResourceFieldSelectors DRAAdminAccess DRAConsumableCapacity "
    "DRADerivedAttributes DRADeviceBindingConditions DRADeviceCompatibilityGroups DRADeviceTaintRules DRADeviceTaints DRAExtendedResource "
    "DRAFractionalCapacityRange DRAListTypeAttributes DRANodeAllocatableResources DRAOptionalNodeOperations DRAPartitionableDevices "
    "DRAPartitionableDevicesType DRAPrioritizedList DRAResourceClaimDeviceStatus DRAResourceClaimGranularStatusAuthorization DRAResourcePoolStatus "
    "DRASchedulerFilterTimeout DRAWorkloadResourceClaims DeclarativeValidation DeclarativeValidationBeta DeclarativeValidationTakeover DefaultPodSysctls "
    "DeploymentReplicaSetTerminatingReplicas DetectCacheInconsistency DisableAllocatorDualWrite DisableCPUQuotaWithExclusiveCPUs "
    "DisableNodeKubeProxyVersion DynamicResourceAllocation EmptyDirVolumeMode EnvFiles EtcdRangeStream EventedPLEG EvictionRequestAPI "
    "ExcludeAdmissionWebhookVirtualResources ExecProbeTimeout ExtendWebSocketsToKubelet ExternalServiceAccountTokenSigner GRPCContainerProbeTLS "
    "GenericWorkload GitRepoVolumeDriver GracefulNodeShutdown GracefulNodeShutdownBasedOnPodPriority H2CContainerProbe HPAConfigurableTolerance "
    "HPAGeneration HPAOptimizedSelectorStore HPAScaleToZero HostnameOverride HugepageAwareEviction ImageMaximumGCAge ImageVolume ImageVolumeWithDigest "
    "InOrderInformers InOrderInformersBatchProcess InPlacePodLevelResourcesVerticalScaling InPlacePodVerticalScaling "
    "InPlacePodVerticalScalingExclusiveCPUs InPlacePodVerticalScalingExclusiveMemory InPlacePodVerticalScalingInitContainers "
    "InPlacePodVerticalScalingMemoryBackedVolumes InPlacePodVerticalScalingSchedulerPreemption InformerResourceVersion InterPodAffinityHostnameFastPath "
    "JobManagedBy KMSv1 KubeProxyIPVS KubeProxyNFTablesLocalhostNodePorts KubeletAllocatedPodsEndpoint KubeletCgroupDriverFromCRI "
    "KubeletCrashLoopBackOffMax KubeletEnsureSecretPulledImages KubeletFineGrainedAuthz KubeletInUserNamespace KubeletPSI "
    "KubeletPodResourcesDynamicResources KubeletPodResourcesGet KubeletPodResourcesListUseActivePods KubeletRegistrationGetOnExistsOnly "
    "KubeletSeparateDiskGC KubeletServiceAccountTokenForCredentialProviders KubeletTracing ListFromCacheSnapshot "
    "LocalStorageCapacityIsolationFSQuotaMonitoring LoggingAlphaOptions LoggingBetaOptions ManifestBasedAdmissionControlConfig "
    "MatchLabelKeysInPodAffinity MatchLabelKeysInPodTopologySpread MatchLabelKeysInPodTopologySpreadSelectorMerge MaxUnavailableStatefulSet MemoryQoS "
    "MultiCIDRServiceAllocator MutableCSINodeAllocatableCount MutablePVNodeAffinity MutablePodResourcesForSuspendedJobs "
    "MutableSchedulingDirectivesForSuspendedJobs MutatingAdmissionPolicy NFTablesNetlink NFTablesProxyMode NativeHistograms "
    "NodeControllerLeaseCircuitBreaker NodeDeclaredFeatures NodeInclusionPolicyInPodTopologySpread NodeLifecycleConditions NodeLogQuery NodeSwap "
    "NominatedNodeNameForExpectation OpenAPIEnums OpportunisticBatching PLEGOnDemandRelist PersistentVolumeClaimUnusedSinceTime "
    "PodAndContainerStatsFromCRI PodCertificateRequest PodDeletionCost PodGroupPreemptionPolicy PodLevelResourceManagers PodLevelResources "
    "PodLevelResourcesFixDefaulting PodLevelResourcesFixKubeletQOSClass PodLogsQuerySplitStreams PodObservedGenerationTracking "
    "PodReadyToStartContainersCondition PodSchedulingReadiness PodTopologyLabelsAdmission PodsAPI PortForwardWebsockets PreferSameTrafficDistribution "
    "ProcMountType QOSReserved RecoverVolumeExpansionFailure RecursiveReadOnlyMounts ReduceDefaultCrashLoopBackOffDecay "
    "RelaxedEnvironmentVariableValidation RelaxedServiceNameValidation ReloadKubeletClientCAFile ReloadKubeletServerCertificateFile "
    "RemoteRequestHeaderUID ResourceHealthStatus ResourceHealthStatusMessage RestartAllContainersOnContainerExits RotateKubeletServerCertificate "
    "RuntimeClassInImageCriApi SELinuxChangePolicy SELinuxMount SELinuxMountReadWriteOncePod SchedulerAsyncAPICalls SchedulerAsyncPreemption "
    "SchedulerPopFromBackoffQ SchedulerPreQueueingHints SeparateCacheWatchRPC SeparateTaintEvictionController ServiceAccountNodeAudienceRestriction "
    "ServiceAccountTokenJTI ServiceAccountTokenNodeBinding ServiceAccountTokenNodeBindingValidation ServiceAccountTokenPodNodeInfo "
    "ServiceCIDRStatusFieldWiping ShardedListAndWatch SizeBasedListCostEstimate StaleControllerConsistencyDaemonSet StaleControllerConsistencyHPA "
    "StaleControllerConsistencyJob StaleControllerConsistencyReplicaSet StaleControllerConsistencyStatefulSet StatefulSetRecreateStrategy "
    "StatefulSetSemanticRevisionComparison StorageCapacityScoring StorageNamespaceIndex StorageVersionAPI StorageVersionHash StorageVersionMigrator "
    "StrictIPCIDRValidation StructuredAuthenticationConfigurationEgressSelector StructuredAuthenticationConfigurationJWKSMetrics SupplementalGroupsPolicy "
    "SystemdWatchdog TaintTolerationComparisonOperators TokenRequestServiceAccountUIDValidation TopologyAwareWorkloadScheduling "
    "TopologyManagerPolicyAlphaOptions TopologyManagerPolicyBetaOptions TopologyManagerPolicyOptions TranslateStreamCloseWebsocketRequests "
    "UnauthenticatedHTTP2DOSMitigation UnknownVersionInteroperabilityProxy UnlockWhileProcessingFIFO UserNamespacesHostNetworkSupport "
    "UserNamespacesSupport VolumeAttributesClass VolumeBindMountOptions VolumeLimitScaling WatchCacheInitializationPostStartHook WatchList "
    "WatchListClient WatchListCompression WebhookRoundTripLoadBalancing WinDSR WinOverlay WindowsCPUAndMemoryAffinity WindowsGracefulNodeShutdown "
    "WindowsHostNetwork WorkloadWithJob"
).split()
# By the minor version that has them first, of 1.35 and later.
SINCE: dict[int, list[str]] = {
    36: (
        "CRIListStreaming ControllerManagerReleaseLeaderElectionLockOnExit DRAListTypeAttributes DRANodeAllocatableResources "
        "DRAResourceClaimGranularStatusAuthorization DRAResourcePoolStatus DRAWorkloadResourceClaims DeclarativeValidationBeta ExtendWebSocketsToKubelet "
        "InPlacePodVerticalScalingInitContainers ManifestBasedAdmissionControlConfig NativeHistograms PLEGOnDemandRelist "
        "PersistentVolumeClaimUnusedSinceTime PodLevelResourceManagers PodsAPI ReloadKubeletClientCAFile ResourceHealthStatusMessage ShardedListAndWatch "
        "StaleControllerConsistencyDaemonSet StaleControllerConsistencyJob StaleControllerConsistencyReplicaSet StaleControllerConsistencyStatefulSet "
        "TopologyAwareWorkloadScheduling WorkloadWithJob"
    ).split(),
    37: (
        "APIServerWebhookAuthenticationToken AtomicWriteVolumeUserFields CompositePodGroup ConsistentListFromCacheSkipTimeoutFallback "
        "DRADerivedAttributes DRADeviceCompatibilityGroups DRAFractionalCapacityRange DRAOptionalNodeOperations DRAPartitionableDevicesType "
        "DefaultPodSysctls EmptyDirVolumeMode EtcdRangeStream EvictionRequestAPI ExcludeAdmissionWebhookVirtualResources GRPCContainerProbeTLS "
        "H2CContainerProbe HPAGeneration HPAOptimizedSelectorStore HugepageAwareEviction InPlacePodVerticalScalingMemoryBackedVolumes "
        "InPlacePodVerticalScalingSchedulerPreemption InterPodAffinityHostnameFastPath KubeProxyNFTablesLocalhostNodePorts KubeletAllocatedPodsEndpoint "
        "NFTablesNetlink NodeControllerLeaseCircuitBreaker NodeLifecycleConditions PodGroupPreemptionPolicy PodLevelResourcesFixDefaulting "
        "PodLevelResourcesFixKubeletQOSClass SchedulerPreQueueingHints StaleControllerConsistencyHPA StatefulSetRecreateStrategy VolumeBindMountOptions "
        "WatchListCompression WebhookRoundTripLoadBalancing"
    ).split(),
}
# By the minor version from which they are always on, or always off.
ALWAYS_ON: dict[int, list[str]] = {
    35: (
        "AggregatedDiscoveryRemoveBetaType CPUManagerPolicyOptions CRDValidationRatcheting CustomResourceFieldSelectors DisableAllocatorDualWrite "
        "DynamicResourceAllocation ExecProbeTimeout ImageMaximumGCAge InPlacePodVerticalScaling JobManagedBy KubeletCgroupDriverFromCRI KubeletTracing "
        "MatchLabelKeysInPodAffinity MultiCIDRServiceAllocator NFTablesProxyMode NodeInclusionPolicyInPodTopologySpread NodeSwap "
        "PodObservedGenerationTracking PodSchedulingReadiness PreferSameTrafficDistribution RecoverVolumeExpansionFailure RecursiveReadOnlyMounts "
        "RelaxedEnvironmentVariableValidation SeparateTaintEvictionController ServiceAccountTokenJTI ServiceAccountTokenNodeBinding "
        "ServiceAccountTokenNodeBindingValidation ServiceAccountTokenPodNodeInfo SupplementalGroupsPolicy SystemdWatchdog TopologyManagerPolicyOptions "
        "WinDSR WinOverlay"
    ).split(),
    36: (
        "CSIServiceAccountTokenSecrets DRAAdminAccess DeclarativeValidation DisableNodeKubeProxyVersion ExternalServiceAccountTokenSigner ImageVolume "
        "KubeletFineGrainedAuthz KubeletPSI KubeletPodResourcesDynamicResources KubeletPodResourcesGet MutableCSINodeAllocatableCount NodeLogQuery "
        "ProcMountType SELinuxChangePolicy SELinuxMountReadWriteOncePod UserNamespacesSupport VolumeAttributesClass"
    ).split(),
    37: (
        "DRAExtendedResource DRAPrioritizedList DRAResourceClaimDeviceStatus DisableCPUQuotaWithExclusiveCPUs HPAConfigurableTolerance HostnameOverride "
        "InPlacePodVerticalScalingInitContainers NodeDeclaredFeatures PLEGOnDemandRelist PodReadyToStartContainersCondition RelaxedServiceNameValidation "
        "WatchCacheInitializationPostStartHook"
    ).split(),
}
ALWAYS_OFF: dict[int, list[str]] = {
    35: ["AllowOverwriteTerminationGracePeriodSeconds"],
    36: ["GitRepoVolumeDriver", "SeparateCacheWatchRPC"],
    37: ["DeclarativeValidationTakeover"],
}


def of_flags(flags: Mapping[str, str] | Iterable[Mapping[str, str]] | None) -> dict[str, bool]:
    """The gates that the flags of a component set; until v1beta3 these were a mapping."""
    named = flags.items() if isinstance(flags, Mapping) else [(flag["name"], flag["value"]) for flag in flags or ()]
    said = [gate.partition("=") for name, value in named if name == "feature-gates" for gate in value.split(",")]
    return {name: value == "true" for name, equals, value in said if equals}


def of_control_planes(configuration: Mapping[str, Any]) -> dict[str, bool]:
    """The gates that a ClusterConfiguration sets."""
    components = [configuration.get(name) or {} for name in ("apiServer", "controllerManager", "scheduler")]
    return {name: value for component in components for name, value in of_flags(component.get("extraArgs")).items()}


def _first(table: Mapping[int, list[str]], name: str) -> int:
    """The minor version under which a table has a name; none that there is where it has not."""
    return next((minor for minor, names in table.items() if name in names), 1000)


def faults(gates: Mapping[str, bool], minor: int) -> Iterator[Fault]:
    """What keeps a component of Kubernetes 1.`minor` from starting with these."""
    for name, value in gates.items():
        meant = next((near for _name, near in slips([name], GATES)), None) or next((gate for gate in GATES if gate.lower() == name.lower()), None)
        since = _first(SINCE, name)
        if name not in GATES:
            # An older version may have gates that were taken away since.
            if meant or minor >= NEWEST:
                yield f"has the feature gate {name}, which Kubernetes 1.{minor} does not have", f"did you mean {meant}?" if meant else "leave it out"
        elif minor < since < 1000:
            yield f"has the feature gate {name}, which Kubernetes has since 1.{since}, and 1.{minor} is wanted", "leave it out"
        elif minor >= _first(ALWAYS_OFF if value else ALWAYS_ON, name):
            yield f"has the feature gate {name}, which is always {'off' if value else 'on'} in Kubernetes 1.{minor}", "leave it out"
