// japicmp runs this script with the changes to one library's API. It fails unless the changelog names each incompatible
// one; see docs/compatibility.md.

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
  'io.ashlar.raft.RaftStats',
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

def root = new File(System.getProperty('maven.multiModuleProjectDirectory'))
def heading = 'Upgrading from ' + new File(root, '.ci/compatibility/released').text.take(9)

// The steps of earlier releases do not count, because their readers have already taken them.
def steps = new File(root, 'CHANGELOG.md').getText('UTF-8').split(/(?m)^## /).find { it.startsWith(heading) } ?: ''
def codeOfEachEntry = steps.split(/(?m)^- /).collect { entry -> entry.findAll(/`[^`]+`/).join(' ') }

def simpleName = { String name -> name.tokenize('.$').last() }
def isBroken = { element -> element.compatibilityChanges.any { !it.binaryCompatible || !it.sourceCompatible } }
// japicmp also reports the removal of a constructor that no user could call.
def wasAccessible = { member -> member.accessModifier.oldModifier.orElse(null)?.name() in ['PUBLIC', 'PROTECTED'] }
// It also takes a public class for API if it is nested in one that is not.
def wasNestedInHiddenClass = { type ->
  def outer = type.oldClass.orElse(null)?.declaringClass
  outer != null && !java.lang.reflect.Modifier.isPublic(outer.modifiers)
}
def word = { String name -> /\b${java.util.regex.Pattern.quote(name)}\b/ }

def unnamed = new TreeSet()
for (type in jApiClasses.findAll { !wasNestedInHiddenClass(it) }) {
  def name = simpleName(type.fullyQualifiedName)
  def expect = { String description, List patterns ->
    if (!codeOfEachEntry.any { code -> patterns.every { code =~ it } }) {
      unnamed << description.toString()
    }
  }

  if (isBroken(type)) {
    // An entry about one member, such as `Tree.size`, does not announce a change to the whole class.
    expect("`$name` ${type.compatibilityChanges*.type}", [word(name) + /(?!\.)/])
  }
  if (type.changeStatus.name() == 'REMOVED') {
    continue
  }
  for (member in (type.methods + type.fields).findAll(isBroken)) {
    expect("`${name}.${member.name}` ${member.compatibilityChanges*.type}", [word(name), word(member.name)])
  }
  if (!(type.fullyQualifiedName.tokenize('$').first() in growing)) {
    for (constructor in type.constructors.findAll(wasAccessible).findAll(isBroken)) {
      expect("`new $name` ${constructor.compatibilityChanges*.type}", [/\bnew (\w+\.)*/ + word(name)])
    }
  }
  def supertypes = type.interfaces.findAll(isBroken)*.fullyQualifiedName
  if (isBroken(type.superclass)) {
    supertypes << type.superclass.oldSuperclassName.orElse('java.lang.Object')
  }
  for (supertype in supertypes.collect(simpleName)) {
    expect("`$name` and its supertype `$supertype`", [word(name), word(supertype)])
  }
}

if (unnamed) {
  throw new IllegalStateException("Undo these incompatible changes, or give each an entry under '$heading' in " +
      "CHANGELOG.md that names it in backticks:\n  ${unnamed.join('\n  ')}\n")
}
return jApiClasses
