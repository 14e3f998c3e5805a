package io.arrowraft.runtime;

/** Defaults on which servers, clients and tools must agree. */
public final class SharedDefaults {
  /** The version of the product, as opposed to that of the protocol. */
  public static final String RELEASE = "0.1.0";

  public static final String HOST = "127.0.0.1";
  public static final int PD_PORT = 2379;
  public static final int STORE_PORT = 20160;
  public static final int STATUS_PORT = 20180;
  public static final String PD_ADDRESS = HOST + ":" + PD_PORT;

  /** The target region size in bytes, used by stores and by clients that pre-split regions. */
  public static final long REGION_SPLIT_BYTES = 96L << 20;

  /** The maximum key length in bytes, before encoding. */
  public static final int KEY_BYTES_MAX = 8 << 10;

  private SharedDefaults() {}
}
