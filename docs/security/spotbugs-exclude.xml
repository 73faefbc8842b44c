<?xml version="1.0" encoding="UTF-8"?>
<!-- What the audit passes over, and why. A new entry needs a reason; "too many findings" is none. -->
<FindBugsFilter>
  <Match>
    <!-- Written by JMH's processor: racing, padded fields are its purpose. -->
    <Package name="~.*\.jmh_generated"/>
  </Match>
  <Match>
    <!--
      The detector cannot tell an immutable copy (List.copyOf in a record) from the original, nor a collaborator that is
      handed out by contract from an internal. Mutable arrays in public types are looked for in review instead.
    -->
    <Bug pattern="EI_EXPOSE_REP,EI_EXPOSE_REP2"/>
  </Match>
  <Match>
    <!-- Written by the thread that runs the load, published to the others by the latch that lands it. -->
    <Class name="io.ashlar.cache.load.Flight"/>
    <Bug pattern="AT_STALE_THREAD_WRITE_OF_PRIMITIVE"/>
  </Match>
  <Match>
    <!-- A simulation belongs to one thread and refuses calls from any other; nothing in it is shared. -->
    <Package name="io.ashlar.testkit.simulation"/>
    <Bug pattern="AT_NONATOMIC_64BIT_PRIMITIVE,AT_NONATOMIC_OPERATIONS_ON_SHARED_VARIABLE,AT_STALE_THREAD_WRITE_OF_PRIMITIVE"/>
  </Match>
  <Match>
    <!-- A task is equal to itself only, and ordered by its due time for queues that ask for Delayed. -->
    <Class name="io.ashlar.testkit.simulation.SimulatedTask"/>
    <Bug pattern="EQ_COMPARETO_USE_OBJECT_EQUALS"/>
  </Match>
  <Match>
    <!-- The JDK's own signature lets a runnable be null as seen from here; AbstractExecutorService has checked it. -->
    <Class name="io.ashlar.testkit.simulation.SimulatedExecutor"/>
    <Bug pattern="NP_PARAMETER_MUST_BE_NONNULL_BUT_MARKED_AS_NULLABLE"/>
  </Match>
  <Match>
    <!-- Gives the lock up while it waits on purpose, and has it again in a finally block. -->
    <Class name="io.ashlar.testkit.files.CrashFileSystem"/>
    <Method name="announce"/>
    <Bug pattern="UL_UNRELEASED_LOCK,UL_UNRELEASED_LOCK_EXCEPTION_PATH"/>
  </Match>
  <Match>
    <!-- Every text that comes from outside goes through escape(); ViolationPictureTest holds it to that. -->
    <Class name="io.ashlar.testkit.history.ViolationPicture"/>
    <Bug pattern="POTENTIAL_XML_INJECTION"/>
  </Match>
  <Match>
    <!-- To start the processes its caller names is what it is for; no shell is involved. -->
    <Package name="~io\.ashlar\.(testkit\.process|benchmarks\..*)"/>
    <Bug pattern="COMMAND_INJECTION"/>
  </Match>
  <Match>
    <!-- The stage is kept by the parent's handle; the variable only tells the compiler that it is ignored on purpose. -->
    <Class name="io.ashlar.testkit.process.ChildMain"/>
    <Bug pattern="DLS_DEAD_LOCAL_STORE"/>
  </Match>
  <Match>
    <!-- The benchmarks run on a developer's machine: loopback sockets, files their user names, seeds that must repeat. -->
    <Package name="~io\.ashlar\.benchmarks(\..*)?"/>
    <Bug pattern="UNENCRYPTED_SOCKET,UNENCRYPTED_SERVER_SOCKET,PATH_TRAVERSAL_IN,PREDICTABLE_RANDOM,DMI_HARDCODED_ABSOLUTE_FILENAME"/>
  </Match>
  <Match>
    <!-- NullAway judges nullness there; this detector takes two calls of a record's accessor for two values. -->
    <Package name="~io\.ashlar\.benchmarks(\..*)?"/>
    <Bug pattern="NP_NULL_ON_SOME_PATH_FROM_RETURN_VALUE"/>
  </Match>
  <Match>
    <!-- One generator thread owns the tally and the client; constructors that refuse bad arguments may throw. -->
    <Package name="io.ashlar.benchmarks.harness.load.generator"/>
    <Bug pattern="AT_NONATOMIC_64BIT_PRIMITIVE,AT_NONATOMIC_OPERATIONS_ON_SHARED_VARIABLE,CT_CONSTRUCTOR_THROW"/>
  </Match>
  <Match>
    <!-- nginx reads line feeds on every system; Netty's futures are ignored on purpose, by name. -->
    <Package name="io.ashlar.benchmarks.suites.echo"/>
    <Bug pattern="VA_FORMAT_STRING_USES_NEWLINE,DLS_DEAD_LOCAL_STORE"/>
  </Match>
  <Match>
    <!-- The peer is a map locked as Collections.synchronizedMap locks it: on an object nobody else has. -->
    <Class name="io.ashlar.benchmarks.suites.cache.LinkedHashMapCache"/>
    <Bug pattern="USO_UNSAFE_ACCESSIBLE_OBJECT_SYNCHRONIZATION"/>
  </Match>
</FindBugsFilter>
