package io.arrowraft.rpc;

/** The name by which Arrowraft's clients and stores identify themselves to servers. */
public final class OwnCallers {
  /**
   * The value of the {@code caller_component} field in requests to the placement driver. The
   * placement driver returns region boundaries to such callers exactly as stored, for both raw and
   * transactional data.
   */
  public static final String COMPONENT = "arrowraft";

  private OwnCallers() {}
}
