<?xml version="1.0" encoding="UTF-8"?>
<!-- The findings that the audit ignores. Each entry needs a reason why its findings are harmless. -->
<FindBugsFilter>

  <!-- Security findings -->
  <Match>
    <!-- This SQL is generated from the parsed parts of a statement, with quoted names and literals, and bound parameters. -->
    <Bug pattern="SQL_INJECTION_JDBC"/>
    <Class name="~io\.ashlar\.sharding\.sql\.Statements\b.*"/>
  </Match>
  <Match>
    <!-- The SQL consists of constants, scripts in the jar, the application's DDL, and quoted names from the catalog or
         the configuration. Keys and payloads are bound as parameters. -->
    <Bug pattern="SQL_INJECTION_JDBC,SQL_NONCONSTANT_STRING_PASSED_TO_EXECUTE,SQL_PREPARED_STATEMENT_GENERATED_FROM_NONCONSTANT_STRING"/>
    <Or>
      <Class name="~io\.ashlar\.messaging\.(engine\.HandlerTransaction|engine\.Sql|schema\.Schema)\b.*"/>
      <Class name="~io\.ashlar\.sharding\.(jdbc\.Jdbc|move\.BucketMove)\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- The detector takes "shard" for the name of a SHA hash. The digests in this module are checksums, not secrets. -->
    <Bug pattern="UNSAFE_HASH_EQUALS"/>
    <Class name="~io\.ashlar\.sharding\.(cluster|sql)\..*"/>
  </Match>
  <Match>
    <!-- These numbers are jitter, sampling, or ids that grant no access. CacheBuilder mixes a secure secret into its
         hash seed. -->
    <Bug pattern="PREDICTABLE_RANDOM"/>
    <Or>
      <Class name="~io\.ashlar\.cache\.(Cache|protection\.GuardedCache|redis\.TieredCache)Builder\b.*"/>
      <Class name="~io\.ashlar\.capacity\.scalability\.BootstrapSampler\b.*"/>
      <Class name="~io\.ashlar\.coordination\.(consul\.SessionLocks|engine\.WorkerLease|engine\.Workers)\b.*"/>
      <Class name="~io\.ashlar\.loadbalancer\.proxy\.(listener\.Engine|relay\.RequestContext|relay\.Router)\b.*"/>
      <Class name="~io\.ashlar\.messaging\.(engine\.Loop|engine\.RetryPolicy)\b.*"/>
      <Class name="~io\.ashlar\.resilience\.(breaker\.CircuitBreaker|retry\.Retry)Builder\b.*"/>
      <Class name="~io\.ashlar\.rpc\.RpcClientBuilder\b.*"/>
      <Class name="~io\.ashlar\.sharding\.transaction\.Saga\b.*"/>
      <Class name="~io\.ashlar\.storage\.btree\.mvcc\.StoreFiles\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- Each nested group is optional or begins with its own delimiter, so these patterns cannot backtrack
         exponentially. BodyDecoder also limits its input to 256 bytes. -->
    <Bug pattern="REDOS"/>
    <Or>
      <Class name="~io\.ashlar\.capacity\.planner\.expression\.ExpressionParser\b.*"/>
      <Class name="~io\.ashlar\.conventions\.ModuleArchitecture\b.*"/>
      <Class name="~io\.ashlar\.coordination\.CoordinationOptions\b.*"/>
      <Class name="~io\.ashlar\.loadbalancer\.(EndpointFile|proxy\.admin\.AdminServer|proxy\.message\.BodyDecoder)\b.*"/>
      <Class name="~io\.ashlar\.loadbalancer\.proxy\.config\.(ConfigSection|RouteParser|Values)\b.*"/>
      <Class name="~io\.ashlar\.messaging\.kafka\.ClientSettings\b.*"/>
      <Class name="~io\.ashlar\.sharding\.sql\.Token\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- Copier reads only the bytes that it has just written. SerializedMap is the serial form of a map, and runs only
         inside the application's own ObjectInputStream. -->
    <Bug pattern="OBJECT_DESERIALIZATION"/>
    <Or>
      <Class name="~io\.ashlar\.cache\.jcache\.Copier\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- Names and texts are escaped before they are appended, by methods that the detector does not know. -->
    <Bug pattern="POTENTIAL_XML_INJECTION"/>
    <Or>
      <Class name="~io\.ashlar\.capacity\.planner\.output\.HtmlReport\b.*"/>
      <Class name="~io\.ashlar\.storage\.btree\.picture\.TreeFilm\b.*"/>
      <Class name="~io\.ashlar\.testkit\.history\.ViolationPicture\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- LdapName only parses a certificate's subject. No directory is queried. -->
    <Bug pattern="LDAP_INJECTION"/>
    <Class name="~io\.ashlar\.network\.peer\.CertificateNames\b.*"/>
  </Match>
  <Match>
    <!-- The Ketama ring is defined by MD5. The hash only places keys. -->
    <Bug pattern="WEAK_MESSAGE_DIGEST_MD5"/>
    <Class name="~io\.ashlar\.loadbalancer\.hash\.Ketama\b.*"/>
  </Match>
  <Match>
    <!-- The proxy warms up by sending itself fixed requests on the loopback interface. -->
    <Bug pattern="UNENCRYPTED_SOCKET,UNENCRYPTED_SERVER_SOCKET"/>
    <Class name="~io\.ashlar\.loadbalancer\.proxy\.WarmUp\b.*"/>
  </Match>
  <Match>
    <!-- The socket only shows that its owner is alive, which a successor under another user must be able to test. -->
    <Bug pattern="OVERLY_PERMISSIVE_FILE_PERMISSION"/>
    <Class name="~io\.ashlar\.storage\.log\.file\.OwnerSocket\b.*"/>
  </Match>
  <Match>
    <!-- These tools run on a developer's machine and trust their caller, as the threat model says. Their purpose is to
         start the programs and open the files that the caller names, with repeatable seeds. -->
    <Bug pattern="COMMAND_INJECTION,PATH_TRAVERSAL_IN,PREDICTABLE_RANDOM,SQL_INJECTION_JDBC,UNENCRYPTED_SOCKET,UNENCRYPTED_SERVER_SOCKET,URLCONNECTION_SSRF_FD,DMI_HARDCODED_ABSOLUTE_FILENAME"/>
    <Class name="~io\.ashlar\.(testkit|conventions|benchmarks)\..*"/>
  </Match>

  <!-- Concurrency -->
  <Match>
    <!-- The detector assumes that all fields are shared once a class has a volatile or concurrent one. These fields
         belong to one thread at a time, usually an event loop. -->
    <Bug pattern="AT_NONATOMIC_64BIT_PRIMITIVE,AT_NONATOMIC_OPERATIONS_ON_SHARED_VARIABLE,AT_STALE_THREAD_WRITE_OF_PRIMITIVE"/>
    <Or>
      <Class name="~io\.ashlar\.kv\.(coordinator|link)\..*"/>
      <Class name="~io\.ashlar\.kv\.node\.(DiskLane|Engine|Server)\b.*"/>
      <Class name="~io\.ashlar\.loadbalancer\.proxy\.(relay\.Exchange|upstream\.IdleConnections|upstream\.ServerPool)\b.*"/>
      <Class name="~io\.ashlar\.messaging\.(inbox\.GroupMember|kafka\.KafkaSubscription|outbox\.TopicRelay)\b.*"/>
      <Class name="~io\.ashlar\.network\.peer\.(ClusterClient|Member)\b.*"/>
      <Class name="~io\.ashlar\.raft\.engine\.(DiskWriter|Polls|ReplicatedState)\b.*"/>
      <Class name="~io\.ashlar\.rpc\.(client\.EndpointLink|server\.CallContext|server\.ServedCall|wire\.FramedConnection)\b.*"/>
      <Class name="~io\.ashlar\.rpc\.stream\.(Duplex|Inbound|InboundIterator)\b.*"/>
      <Class name="~io\.ashlar\.testkit\.simulation\..*"/>
    </Or>
  </Match>
  <Match>
    <!-- These fields are guarded by a lock that a calling method holds, which the detector cannot see. -->
    <Bug pattern="AT_NONATOMIC_64BIT_PRIMITIVE,AT_NONATOMIC_OPERATIONS_ON_SHARED_VARIABLE,AT_STALE_THREAD_WRITE_OF_PRIMITIVE"/>
    <Or>
      <Class name="~io\.ashlar\.cache\.(tinylfu\.TinyLfuClocks|load\.LoadCoordinator|store\.EntryStore|table\.HashTable)\b.*"/>
      <Class name="~io\.ashlar\.coordination\.engine\.LockQueue\b.*"/>
      <Class name="~io\.ashlar\.loadbalancer\.Cluster\b.*"/>
      <Class name="~io\.ashlar\.storage\.log\.segment\.(ControlFile|Segment|SegmentedLog)\b.*"/>
      <Class name="~io\.ashlar\.storage\.lsm\.(CommitPipeline|version\.Manifest)\b.*"/>
      <Class name="~io\.ashlar\.testkit\.files\.OperationInterceptor\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- A lost update only affects an estimate or the choice of a stripe. The array of stripes is replaced as a whole. -->
    <Bug pattern="AT_NONATOMIC_OPERATIONS_ON_SHARED_VARIABLE,VO_VOLATILE_REFERENCE_TO_ARRAY"/>
    <Or>
      <Class name="~io\.ashlar\.loadbalancer\.policy\.LoadMeter\b.*"/>
      <Class name="~io\.ashlar\.resilience\.breaker\.TimeWindow\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- These counters have one writer at a time, and are volatile for their readers. -->
    <Bug pattern="VO_VOLATILE_INCREMENT,AT_NONATOMIC_OPERATIONS_ON_SHARED_VARIABLE"/>
    <Or>
      <Class name="~io\.ashlar\.raft\.(client\.Caller|engine\.Applier)\b.*"/>
      <Class name="~io\.ashlar\.storage\.btree\.(mvcc\.Versions|page\.FreeSpace)\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- The fields of Engine and Inbound are confined to one thread, which sometimes holds the monitor for other
         fields. Outbound's lambda runs under the monitor. -->
    <Bug pattern="IS2_INCONSISTENT_SYNC"/>
    <Or>
      <Class name="~io\.ashlar\.kv\.node\.Engine\b.*"/>
      <Class name="~io\.ashlar\.rpc\.stream\.(Inbound|Outbound)\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- The monitor of this private collection makes compound steps atomic. -->
    <Bug pattern="JLM_JSR166_UTILCONCURRENT_MONITORENTER"/>
    <Class name="~io\.ashlar\.raft\.engine\.LeaderListeners\b.*"/>
  </Match>
  <Match>
    <!-- It releases its caller's lock while it waits, and takes it back in a finally block. -->
    <Bug pattern="UL_UNRELEASED_LOCK,UL_UNRELEASED_LOCK_EXCEPTION_PATH"/>
    <Class name="~io\.ashlar\.testkit\.files\.OperationInterceptor\b.*"/>
  </Match>

  <!-- Detectors that do not apply to this project -->
  <Match>
    <!-- These guard against hostile code in the same JVM, such as a finalizer attack or a stolen monitor. The threat
         model trusts that code. -->
    <Bug pattern="CT_CONSTRUCTOR_THROW,USO_UNSAFE_METHOD_SYNCHRONIZATION,USO_UNSAFE_STATIC_METHOD_SYNCHRONIZATION,USO_UNSAFE_OBJECT_SYNCHRONIZATION,USO_UNSAFE_ACCESSIBLE_OBJECT_SYNCHRONIZATION"/>
  </Match>
  <Match>
    <!-- The detector cannot tell an immutable copy from its original, or a collaborator from internal state. -->
    <Bug pattern="EI_EXPOSE_REP,EI_EXPOSE_REP2,MS_EXPOSE_REP"/>
  </Match>
  <Match>
    <!-- Error Prone requires a variable named "unused" for a result that is ignored on purpose, and rejects other
         unused variables. -->
    <Bug pattern="DLS_DEAD_LOCAL_STORE"/>
  </Match>
  <Match>
    <!-- NullAway checks nullness. These detectors take two calls of a record's accessor for different values, and
         every path for a possible root directory. -->
    <Bug pattern="NP_NULL_ON_SOME_PATH_FROM_RETURN_VALUE,NP_PARAMETER_MUST_BE_NONNULL_BUT_MARKED_AS_NULLABLE"/>
  </Match>
  <Match>
    <!-- SQL, file formats and reports use a line feed on every platform. -->
    <Bug pattern="VA_FORMAT_STRING_USES_NEWLINE"/>
  </Match>
  <Match>
    <!-- JMH generates these classes. -->
    <Class name="~io\.ashlar\..*\.jmh_generated\..*"/>
  </Match>

  <!-- Other findings -->
  <Match>
    <!-- These data structures are shared between packages that their module does not export. -->
    <Bug pattern="PA_PUBLIC_PRIMITIVE_ATTRIBUTE,PA_PUBLIC_ARRAY_ATTRIBUTE,MS_MUTABLE_ARRAY"/>
    <Or>
      <Class name="~io\.ashlar\.cache\.table\.Entry\b.*"/>
      <Class name="~io\.ashlar\.kv\.protocol\.Message\b.*"/>
      <Class name="~io\.ashlar\.storage\.btree\.map\.counted\..*"/>
      <Class name="~io\.ashlar\.storage\.btree\.cow\.Keys\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- A SecureRandom supplies one secret or seed at the start. -->
    <Bug pattern="DMI_RANDOM_USED_ONLY_ONCE"/>
    <Or>
      <Class name="~io\.ashlar\.cache\.CacheBuilder\b.*"/>
      <Class name="~io\.ashlar\.loadbalancer\.proxy\.cluster\.Affinity\b.*"/>
      <Class name="~io\.ashlar\.network\.peer\.PeersBuilder\b.*"/>
      <Class name="~io\.ashlar\.raft\.RaftNodeBuilder\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- Exact equality is intended, for example with infinity or a whole number. -->
    <Bug pattern="FE_FLOATING_POINT_EQUALITY"/>
    <Or>
      <Class name="~io\.ashlar\.capacity\.planner\.(output\.TornadoChart|plan\.PlanReader)\b.*"/>
      <Class name="~io\.ashlar\.loadbalancer\.policy\.PrequalPolicy\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- Comparing a key with itself checks its type, as in TreeMap. -->
    <Bug pattern="RV_RETURN_VALUE_IGNORED_NO_SIDE_EFFECT"/>
    <Class name="~io\.ashlar\.storage\.btree\.map\.(BPlusTreeMap|RangeView)\b.*"/>
  </Match>
  <Match>
    <!-- The operator &= accumulates a flag, and its right side is always safe to evaluate. -->
    <Bug pattern="NS_DANGEROUS_NON_SHORT_CIRCUIT"/>
    <Class name="~io\.ashlar\.testkit\.simulation\.SimulatedConnection\b.*"/>
  </Match>
  <Match>
    <!-- A weak key equals its referent, so that lookups allocate nothing. -->
    <Bug pattern="EQ_UNUSUAL"/>
    <Class name="~io\.ashlar\.cache\.table\.WeakKey\b.*"/>
  </Match>
  <Match>
    <!-- A task equals only itself, but queues order it by its due time. -->
    <Bug pattern="EQ_COMPARETO_USE_OBJECT_EQUALS"/>
    <Class name="~io\.ashlar\.testkit\.simulation\.SimulatedTask\b.*"/>
  </Match>
  <Match>
    <!-- The byte array is one Redis key. -->
    <Bug pattern="VA_PRIMITIVE_ARRAY_PASSED_TO_OBJECT_VARARG"/>
    <Class name="~io\.ashlar\.cache\.redis\.RedisStore\b.*"/>
  </Match>
  <Match>
    <!-- Picocli replaces the empty array with exactly three paths. -->
    <Bug pattern="RANGE_ARRAY_INDEX"/>
    <Class name="~io\.ashlar\.kv\.tool\.ClientOptions\b.*"/>
  </Match>
  <Match>
    <!-- The constant holds the default options; the class is not a singleton. -->
    <Bug pattern="SING_SINGLETON_HAS_NONPRIVATE_CONSTRUCTOR"/>
    <Class name="~io\.ashlar\.messaging\.task\.TaskOptions\b.*"/>
  </Match>
  <Match>
    <!-- The cast extracts one byte of an integer. -->
    <Bug pattern="ICAST_QUESTIONABLE_UNSIGNED_RIGHT_SHIFT"/>
    <Class name="~io\.ashlar\.loadbalancer\.hash\.HashRing\b.*"/>
  </Match>
  <Match>
    <!-- An invalid digit gives -1, which must mean "not sampled". -->
    <Bug pattern="IM_BAD_CHECK_FOR_ODD"/>
    <Class name="~io\.ashlar\.loadbalancer\.proxy\.relay\.RequestContext\b.*"/>
  </Match>
  <Match>
    <!-- The class describes an exception that a remote method declares. -->
    <Bug pattern="NM_CLASS_NOT_EXCEPTION"/>
    <Class name="~io\.ashlar\.rpc\.call\.DeclaredException\b.*"/>
  </Match>
  <Match>
    <!-- These loops are short or rarely run, so the clearer form stays. -->
    <Bug pattern="BX_UNBOXING_IMMEDIATELY_REBOXED,SBSC_USE_STRINGBUFFER_CONCATENATION,WMI_WRONG_MAP_ITERATOR"/>
    <Or>
      <Class name="~io\.ashlar\.capacity\.planner\.output\.WorkbookWriter\b.*"/>
      <Class name="~io\.ashlar\.loadbalancer\.WeightAdjuster\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- Leak detection and memory measurements need a garbage collection. -->
    <Bug pattern="DM_GC"/>
    <Class name="~io\.ashlar\.(testkit|conventions|benchmarks)\..*"/>
  </Match>
  <Match>
    <!-- A temporary file that cannot be deleted must not fail a test. -->
    <Bug pattern="RV_RETURN_VALUE_IGNORED_BAD_PRACTICE"/>
    <Class name="~io\.ashlar\.testkit\.server\.ServerProcess\b.*"/>
  </Match>

  <!-- Logging -->

  <!-- Examples and benchmarks -->
  <Match>
    <!-- These numbers generate load, faults and placements. None of them grants access. -->
    <Bug pattern="PREDICTABLE_RANDOM"/>
    <Or>
      <Class name="~io\.ashlar\.jmh\..*"/>
      <Class name="~io\.ashlar\.examples\.microblog\.lab\..*"/>
      <Class name="~io\.ashlar\.examples\.(clusters\.KvLoad|microblog\.feed\.Timelines|redis\.SkipList|shortener\.BreakIt|tuning\.Threads)\b.*"/>
      <Class name="~io\.ashlar\.examples\.filesystem\.(BreakIt|Repair)\b.*"/>
      <Class name="~io\.ashlar\.examples\.rides\.(Fleet|Riders)\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- One key, seed or port is drawn at the start. -->
    <Bug pattern="DMI_RANDOM_USED_ONLY_ONCE"/>
    <Or>
      <Class name="~io\.ashlar\.examples\.(microblog\.lab\.Lab|redis\.Dict|shop\.standin\.StandIns|shortener\.Instance)\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- The cipher permutes one block to hide the order of ids. It protects no message. -->
    <Bug pattern="CIPHER_INTEGRITY"/>
    <Class name="~io\.ashlar\.examples\.shortener\.Codes\b.*"/>
  </Match>
  <Match>
    <!-- The launchers start local tools with their own arguments. -->
    <Bug pattern="COMMAND_INJECTION"/>
    <Or>
      <Class name="~io\.ashlar\.examples\.shop\.observe\.(Observatory|Server)\b.*"/>
      <Class name="~io\.ashlar\.examples\.(launcher\.ChildProcess|tuning\.Wrk)\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- The nested groups are possessive or occur at most once. -->
    <Bug pattern="REDOS"/>
    <Or>
      <Class name="~io\.ashlar\.examples\.(filesystem\.Client|redis\.Text|shop\.platform\.LocalHostsOnly)\b.*"/>
      <Class name="~io\.ashlar\.examples\.microblog\.(lab\.ControlRoom|lab\.Lab|node\.Gateway)\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- The error page answers every HTTP method, and changes nothing. -->
    <Bug pattern="SPRING_CSRF_UNRESTRICTED_REQUEST_MAPPING"/>
    <Class name="~io\.ashlar\.examples\.shop\.platform\.ErrorPage\b.*"/>
  </Match>
  <Match>
    <!-- These helpers run the example's own statements. Input from users is bound as parameters. -->
    <Bug pattern="SQL_INJECTION_JDBC"/>
    <Class name="~io\.ashlar\.examples\.(microblog\.platform\.Sql|tuning\.Database)\b.*"/>
  </Match>
  <Match>
    <!-- These sockets use the loopback interface. -->
    <Bug pattern="UNENCRYPTED_SOCKET,UNENCRYPTED_SERVER_SOCKET"/>
    <Or>
      <Class name="~io\.ashlar\.examples\.(course\.echo\.ThreadedEchoServer|tuning\.DistantNetwork|redis\.Client)\b.*"/>
      <Class name="~io\.ashlar\.examples\.(launcher\.AdoptedServer|launcher\.Waits)\b.*"/>
    </Or>
  </Match>
  <Match>
    <!-- The example calls its own server. -->
    <Bug pattern="URLCONNECTION_SSRF_FD"/>
    <Class name="~io\.ashlar\.examples\.(microblog\.web\.Site|tuning\.Threads)\b.*"/>
  </Match>
  <Match>
    <!-- The detector takes "shard" for the name of a SHA hash. -->
    <Bug pattern="UNSAFE_HASH_EQUALS"/>
    <Class name="~io\.ashlar\.examples\.microblog\.platform\.Events\b.*"/>
  </Match>
  <Match>
    <!-- The hash of an image is public, because it is the image's address. -->
    <Bug pattern="UNSAFE_HASH_EQUALS"/>
    <Class name="io.ashlar.examples.microblog.image.Images"/>
  </Match>
  <Match>
    <!-- The main class exits with status 2 after an unknown option, before it has started anything. -->
    <Bug pattern="DM_EXIT"/>
    <Class name="io.ashlar.examples.shop.Demo"/>
  </Match>
  <Match>
    <!-- The field belongs to the server's event loop. -->
    <Bug pattern="AT_NONATOMIC_64BIT_PRIMITIVE"/>
    <Class name="~io\.ashlar\.examples\.redis\.Database\b.*"/>
  </Match>
  <Match>
    <!-- A timer equals only itself, but the queue orders it by its due time. -->
    <Bug pattern="EQ_COMPARETO_USE_OBJECT_EQUALS"/>
    <Class name="~io\.ashlar\.examples\.simulators\.overload\.VirtualScheduler\b.*"/>
  </Match>
  <Match>
    <!-- The number of remaining arguments is never negative. -->
    <Bug pattern="IM_BAD_CHECK_FOR_ODD"/>
    <Class name="~io\.ashlar\.examples\.redis\.SortedSetCommands\b.*"/>
  </Match>
  <Match>
    <!-- Javalin closes the stream after sending it. -->
    <Bug pattern="OBL_UNSATISFIED_OBLIGATION"/>
    <Class name="~io\.ashlar\.examples\.(rides\.MapPage|shortener\.Api)\b.*"/>
  </Match>
  <Match>
    <!-- The lesson needs wasteful code to profile. -->
    <Bug pattern="SBSC_USE_STRINGBUFFER_CONCATENATION"/>
    <Class name="~io\.ashlar\.examples\.tuning\.Pages\b.*"/>
  </Match>
  <Match>
    <!-- The student's solution reads the field. -->
    <Bug pattern="URF_UNREAD_FIELD"/>
    <Class name="~io\.ashlar\.examples\.course\.homework\.Voter\b.*"/>
  </Match>
  <Match>
    <!-- The extra lookup is negligible beside storing the count. -->
    <Bug pattern="WMI_WRONG_MAP_ITERATOR"/>
    <Class name="~io\.ashlar\.examples\.shortener\.Clicks\b.*"/>
  </Match>
</FindBugsFilter>
