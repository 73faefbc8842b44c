package io.ashlar.raft;

/**
 * A {@link TypedStateMachine} that also responds to {@link RaftClient#query(QueryTypes, Object)},
 * which is how a client outside the group reads the state.
 *
 * <p>Queries have a type of their own, so the compiler rejects a query that is passed to {@link
 * RaftClient#call(CommandTypes, Object)}. Otherwise it would be written to the log, and an
 * exception from {@link #execute} would stop every member, again after every restart.
 *
 * @param <C> the type of commands
 * @param <R> the type of the results of commands
 * @param <Q> the type of queries
 * @param <A> the type of the responses to queries
 */
public abstract class QueryableStateMachine<C, R, Q, A> extends TypedStateMachine<C, R> {
  private final QueryTypes<Q, A> types;

  /**
   * Creates a state machine.
   *
   * @param commands the command and result types, which clients must use too
   * @param queries the query and response types, which clients must use too
   * @throws IllegalArgumentException if the class of queries is the class of commands, or a subtype
   *     of it
   */
  protected QueryableStateMachine(CommandTypes<C, R> commands, QueryTypes<Q, A> queries) {
    super(commands);
    Class<C> commandClass = commands.commandClass;
    Class<Q> queryClass = queries.queryClass;
    if (commandClass != null && queryClass != null && commandClass.isAssignableFrom(queryClass)) {
      throw new IllegalArgumentException(
          ("every query (%s) is also a command (%s), so call() would accept it;"
                  + " give queries a type of their own")
              .formatted(queryClass.getName(), commandClass.getName()));
    }
    this.types = queries;
  }

  /**
   * Responds to a query, without changing the state. An exception fails only this query.
   *
   * @param query the query, which is not written to the log
   * @return the response
   */
  protected abstract A read(Q query);

  @Override
  public final byte[] query(byte[] query) {
    return types.responses.encode(read(types.queries.decode(query)));
  }
}
