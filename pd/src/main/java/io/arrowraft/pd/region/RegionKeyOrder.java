package io.arrowraft.pd.region;

import com.google.protobuf.ByteString;
import java.util.Comparator;

/** Compares region keys as unsigned bytes. An empty end key denotes the end of the key space. */
public final class RegionKeyOrder {
  public static final Comparator<ByteString> ORDER = RegionKeyOrder::compare;

  private RegionKeyOrder() {}

  public static int compare(ByteString a, ByteString b) {
    // Protobuf's comparator creates two iterators for each comparison.
    int common = Math.min(a.size(), b.size());
    for (int i = 0; i < common; i++) {
      int order = Byte.compareUnsigned(a.byteAt(i), b.byteAt(i));
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(a.size(), b.size());
  }

  /** Returns whether a range with the exclusive end key {@code end} extends beyond {@code key}. */
  public static boolean endsAfter(ByteString end, ByteString key) {
    return end.isEmpty() || compare(end, key) > 0;
  }
}
