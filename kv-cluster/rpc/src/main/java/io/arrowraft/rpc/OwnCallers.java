package io.arrowraft.rpc;

/** The name by which Arrowraft's clients and stores identify themselves to servers. */
public final class OwnCallers {
  /**
   * The {@code caller_component} of requests to the placement driver. Callers with this name
   * receive region boundaries exactly as stored, whether they work with raw or transactional data.
   */
  public static final String COMPONENT = "arrowraft";

  private OwnCallers() {}
}
