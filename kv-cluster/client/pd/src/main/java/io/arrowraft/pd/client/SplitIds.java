package io.arrowraft.pd.client;

import java.util.List;

/**
 * The ids allocated for one region that a split will create.
 *
 * @param peerIds one id per peer of the region being split, in the same order as its peers
 */
public record SplitIds(long regionId, List<Long> peerIds) {
  public SplitIds {
    peerIds = List.copyOf(peerIds);
  }
}
