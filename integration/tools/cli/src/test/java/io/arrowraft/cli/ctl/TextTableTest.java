package io.arrowraft.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.NullNode;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class TextTableTest {
  @Test
  void printsADashForAJsonNull() {
    StringWriter out = new StringWriter();

    new TextTable("PEER", "HASH").row(6, NullNode.getInstance()).print(new PrintWriter(out, true));

    assertThat(out.toString().lines()).containsExactly("PEER  HASH", "6     -");
  }
}
