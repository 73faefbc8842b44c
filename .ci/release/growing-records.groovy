// japicmp runs this script before it judges the changes to the API; see docs/compatibility.md.
//
// These records report statistics, status or events, and may gain components. So may the records that are nested in
// them. Their constructors are therefore not compared, but all their methods still are.
def growing = [
  'io.ashlar.cache.CacheStats',
  'io.ashlar.cache.protection.GuardedCacheStats',
  'io.ashlar.kv.ClusterStatus',
  'io.ashlar.kv.Explanation',
  'io.ashlar.kv.MovePlan',
  'io.ashlar.loadbalancer.CallTotals',
  'io.ashlar.loadbalancer.PickExplanation',
  'io.ashlar.network.peer.PeerStatus',
  'io.ashlar.raft.GroupMember',
  'io.ashlar.raft.NodeStatus',
  'io.ashlar.resilience.breaker.CircuitStats',
  'io.ashlar.resilience.breaker.CircuitTransition',
  'io.ashlar.resilience.retry.RetryEvent',
  'io.ashlar.resilience.retry.RetryStats',
  'io.ashlar.storage.btree.BTreeStats',
  'io.ashlar.storage.btree.VerificationReport',
  'io.ashlar.storage.log.RecoveryResult',
  'io.ashlar.storage.lsm.LsmStats',
  'io.ashlar.storage.lsm.RangeEstimate',
]

jApiClasses
    .findAll { it.fullyQualifiedName.tokenize('$').first() in growing }
    .each { it.constructors.clear() }
return jApiClasses
