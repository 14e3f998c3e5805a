package io.arrowraft.sql.binlog.event;

/** The type codes of events. They are not an enum, because a source can send further types. */
public final class EventType {
  public static final int QUERY = 2;
  public static final int ROTATE = 4;
  public static final int FORMAT_DESCRIPTION = 15;
  public static final int XID = 16;
  public static final int EXECUTE_LOAD_QUERY = 18;
  public static final int TABLE_MAP = 19;
  public static final int WRITE_ROWS_V1 = 23;
  public static final int UPDATE_ROWS_V1 = 24;
  public static final int DELETE_ROWS_V1 = 25;

  /** Reports lost changes. The stored binlog marks a gap with it, and never sends it. */
  public static final int INCIDENT = 26;

  public static final int HEARTBEAT = 27;
  public static final int WRITE_ROWS = 30;
  public static final int UPDATE_ROWS = 31;
  public static final int DELETE_ROWS = 32;
  public static final int GTID = 33;
  public static final int ANONYMOUS_GTID = 34;
  public static final int PREVIOUS_GTIDS = 35;
  public static final int XA_PREPARE = 38;
  public static final int PARTIAL_UPDATE_ROWS = 39;
  public static final int TRANSACTION_PAYLOAD = 40;
  public static final int TAGGED_GTID = 42;
  public static final int MARIADB_GTID = 162;

  private EventType() {}
}
