package io.ashlar.sharding.replica;

import static java.util.Objects.requireNonNull;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.concurrent.Waits;
import io.ashlar.sharding.jdbc.Command;
import io.ashlar.sharding.jdbc.Errors;
import io.ashlar.sharding.jdbc.Execution;
import io.ashlar.sharding.jdbc.Jdbc;
import io.ashlar.sharding.jdbc.LogicalConnection;
import io.ashlar.sharding.jdbc.Result;
import io.ashlar.sharding.jdbc.SqlWaits;
import io.ashlar.sharding.sql.Lexer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Wrapper;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a node at its first statement, and notes the position of each commit.
 *
 * <p>It then stays on that one physical connection. Any statement can leave state in the server's
 * session, such as a role or a cursor, and no other connection would have it.
 */
final class ReplicatedConnection extends LogicalConnection {
  private static final String NODE = "node";
  private static final Pattern QUERY = Pattern.compile("(?i)\\s*select\\b");
  private static final Pattern USES_CURSOR = Pattern.compile("(?i)\\s*(fetch|move|close)\\b[^;]*");

  /** A quick filter, so that most statements do not have to be lexed. */
  private static final Pattern MAY_COMMIT = Pattern.compile("(?im)(^|[;/])\\s*(commit|end)\\b");

  private final Router router;
  private final Session session;

  /** False if the session is the thread's own, which the caller does not know of. */
  private final boolean explicit;

  private Router.@Nullable Loan loan;

  /** Whether the caller has used the loan for more than metadata, so that it cannot be replaced. */
  private boolean isPinned;

  private boolean needsPrimary;
  private boolean isInTransaction;
  private boolean writing;

  private interface Work {
    Result run(Connection connection) throws SQLException;
  }

  ReplicatedConnection(Router router, Session session, boolean explicit) {
    this.router = router;
    this.session = session;
    this.explicit = explicit;
  }

  @Override
  protected Result run(Execution execution, Command command) throws SQLException {
    check(command.sql());
    if (isAutoCommit() && execution.concurrency() != ResultSet.CONCUR_READ_ONLY) {
      throw Errors.rejected(
          "Later reads could miss what an updatable result set writes in auto-commit mode",
          "Use it inside a transaction");
    }
    Work work = connection -> execution.run(connection, command);
    if (isOnReplica() && isAutoCommit() && USES_CURSOR.matcher(command.sql()).matches()) {
      return work.run(open()); // Its rows are fixed, so it need not wait for later commits.
    }
    if (isReadOnly() && !isPinned) {
      return runFirstRead(work);
    }
    boolean isQuery = isAutoCommit() && QUERY.matcher(command.sql()).lookingAt();
    return run(isQuery ? Router.Check.UNLESS_KNOWN : Router.Check.ALWAYS, work);
  }

  private void check(String sql) throws SQLException {
    if (!isAutoCommit()
        && MAY_COMMIT.matcher(sql).find()
        && Lexer.lex(sql).split(";").stream()
            .anyMatch(each -> each.at(0).is("commit") || each.at(0).is("end"))) {
      throw Errors.rejected("Later reads could miss a commit that is made in SQL", "Call commit()");
    }
    if (isReadOnly() && router.topology.usesAdvisoryLock(sql)) {
      if (isOnReplica()) {
        throw Errors.rejected(
            "An advisory lock on a replica does not exclude the primary's sessions",
            "Take it on a connection that is not read-only");
      }
      needsPrimary = true;
    }
  }

  private boolean isOnReplica() {
    return isPinned && !requireNonNull(loan).status().primary();
  }

  /** Saves the check of a pooled connection. If it turns out to be dead, the read is repeated. */
  private Result runFirstRead(Work work) throws SQLException {
    try {
      return run(Router.Check.UNLESS_KNOWN, work);
    } catch (SQLException e) {
      // In auto-commit mode, the driver does not keep a statement on the primary from writing.
      if (!(isOnReplica() || isInTransaction) || !Errors.isConnectionLost(e)) {
        throw e;
      }
      isPinned = false;
      transactionEnded();
      return run(Router.Check.ALWAYS, work);
    }
  }

  @Override
  protected Result runBatch(Execution execution, List<Command> commands, long[] counts)
      throws SQLException {
    for (Command command : commands) {
      check(command.sql());
    }
    return run(Router.Check.ALWAYS, connection -> execution.runBatch(connection, commands, counts));
  }

  private Result run(Router.Check check, Work work) throws SQLException {
    try {
      Connection connection = begin(check);
      if (!isAutoCommit() || !writing) {
        return work.run(connection);
      }
      Result result;
      try {
        result = work.run(connection);
      } catch (SQLException e) {
        if (!Errors.isConnectionLost(e)) {
          // A procedure or a long batch can commit a part of its work before it fails.
          Jdbc.closeQuietly(() -> notePosition(connection));
        }
        throw Errors.ofCommit("the primary", e);
      }
      notePosition(connection);
      return result;
    } finally {
      if (isAutoCommit() || !isInTransaction) {
        transactionEnded();
      }
    }
  }

  /** Begins a transaction unless one is open, and returns its connection. */
  private Connection begin(Router.Check check) throws SQLException {
    if (isInTransaction) {
      return open();
    }
    if (!isReadOnly() && !writing) {
      router.beginWrite();
      writing = true;
    }
    if (isPinned) {
      requireSuitable(requireNonNull(loan));
    } else if (!writing
        || loan == null
        || !router.topology.isPrimary(loan.node(), loan.status())
        || neededPosition().timeline() > loan.status().timeline()) {
      borrow(check);
    }
    requireOwnCommit(); // Only now, because borrowing may have waited for a failover.
    isPinned = true;
    isInTransaction = true;
    if (isReadOnly()) {
      (isOnReplica() ? router.replicaReads : router.primaryReads).increment();
    }
    return open();
  }

  private WalPosition neededPosition() {
    return explicit ? session.position() : router.lastCommit();
  }

  private boolean mayUseReplica() {
    return isReadOnly() && !needsPrimary && !isSerializable();
  }

  private void borrow(Router.Check check) throws SQLException {
    if (loan != null) {
      Router.giveBack(loan);
      physical().clear();
      loan = null;
    }
    Router.Loan replica = mayUseReplica() ? router.replica(neededPosition(), check) : null;
    loan = replica != null ? replica : router.primary(neededPosition(), check);
    adopt(NODE, loan.connection());
  }

  private void requireSuitable(Router.Loan held) throws SQLException {
    WalPosition needed = neededPosition();
    if (held.status().primary()) {
      if (needed.timeline() > held.status().timeline()
          || !router.topology.isPrimary(held.node(), held.status())) {
        throw formerPrimary(held);
      }
      return;
    }
    if (!mayUseReplica()) {
      throw Errors.rejected(
          "This connection has read from a replica, so it cannot write or be serializable",
          "Get a new connection for each transaction");
    }
    Deadline deadline = Waits.within(router.maxWait);
    while (!router.hasReplayed(held.node(), held.status(), needed)
        && !router.hasReplayed(held.node(), status(held.connection()), needed)) {
      if (deadline.hasPassed() || !router.topology.isHealthyReplica(held.node())) {
        throw Errors.conflict(
            "The replica " + held.node().name + " is behind. Retry on a new connection.");
      }
      SqlWaits.sleep(Router.POLL);
    }
  }

  private void requireOwnCommit() throws SQLException {
    WalPosition own = session.position();
    if (router.isLost(own)) {
      router.lostCommits.increment();
      if (!explicit) {
        session.set(WalPosition.NONE);
      }
      throw Errors.invalid(
          "The caller's last commit, at %s, may have been lost in a failover: timeline %s is not known to contain it. Check that write, and begin a new session."
              .formatted(own, router.topology.timeline()),
          "08007");
    }
  }

  private Connection open() throws SQLException {
    Router.Loan held = requireNonNull(loan);
    if (writing && !router.topology.isPrimary(held.node(), held.status())) {
      throw formerPrimary(held);
    }
    return held.connection();
  }

  private static SQLException formerPrimary(Router.Loan held) {
    return Errors.conflict(
        held.node().name + " is no longer the only primary. Retry on a new connection.");
  }

  /** Asks between two transactions, without beginning one. */
  private Status status(Connection connection) throws SQLException {
    connection.setAutoCommit(true);
    Status status = Status.of(connection);
    connection.setAutoCommit(isAutoCommit());
    return status;
  }

  private void notePosition(Connection connection) throws SQLException {
    try {
      session.set(router.committed(status(connection)));
    } catch (SQLException e) {
      throw Errors.uncertain(
          "The primary has committed, but was lost right afterwards. The commit may not survive a failover.",
          e);
    }
  }

  @Override
  protected Connection anyConnection() throws SQLException {
    if (loan == null) {
      borrow(Router.Check.ALWAYS);
    }
    return open();
  }

  @Override
  public Savepoint setSavepoint(@Nullable String name) throws SQLException {
    requireTransaction("set a savepoint");
    begin(Router.Check.ALWAYS);
    return super.setSavepoint(name);
  }

  @Override
  public boolean isWrapperFor(Class<?> type) throws SQLException {
    return type.isInstance(this) || delegate().isWrapperFor(type);
  }

  @Override
  public Wrapper wrapped() throws SQLException {
    if (getAutoCommit()) {
      throw Errors.rejected(
          "Later reads could miss what the driver's connection writes in auto-commit mode",
          "Use it inside a transaction");
    }
    return begin(Router.Check.ALWAYS);
  }

  @Override
  protected void commitTransaction() throws SQLException {
    if (loan == null) {
      return;
    }
    try {
      open().commit();
    } catch (SQLException e) {
      SQLException failure = writing ? Errors.ofCommit("the primary", e) : e;
      rollBackAll();
      throw failure;
    }
    if (writing) {
      notePosition(loan.connection());
    }
  }

  @Override
  protected void transactionEnded() {
    isInTransaction = false;
    if (writing) {
      writing = false;
      router.endWrite();
    }
  }

  @Override
  protected void released() {
    if (loan != null) {
      loan.forget();
      loan = null;
      isPinned = false;
    }
  }

  @Override
  public String toString() {
    return "ReplicatedConnection[" + (loan == null ? "" : loan.node().name) + "]";
  }
}
