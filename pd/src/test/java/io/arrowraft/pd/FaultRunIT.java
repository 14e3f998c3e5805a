package io.arrowraft.pd;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FaultRunIT {
  @Test
  void groupLosesNoDataUnderFaultsAndRecovers() {
    new FaultRun(1).run();
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(longs = {2, 3, 4, 5, 6})
  void groupLosesNoDataWithFurtherSeeds(long seed) {
    new FaultRun(seed).run();
  }
}
