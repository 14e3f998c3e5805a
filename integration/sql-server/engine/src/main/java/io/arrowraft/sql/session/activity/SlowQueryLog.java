package io.arrowraft.sql.session.activity;

import io.arrowraft.runtime.LogLineRateLimiter;
import io.arrowraft.runtime.TimeSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes one line to the server's log for each slow statement, at a limited rate. */
final class SlowQueryLog {
  private static final Logger LOG = LoggerFactory.getLogger(SlowQueryLog.class);
  private static final int LINES_PER_SECOND_MAX = 100;
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}]");

  private final LogLineRateLimiter lines;

  SlowQueryLog(TimeSource time) {
    this.lines = new LogLineRateLimiter(LINES_PER_SECOND_MAX, time);
  }

  void write(long session, StatementTrace trace, String text) {
    Optional<Long> omitted = lines.take();
    if (omitted.isEmpty()) {
      return;
    }
    LOG.atWarn()
        .addKeyValue("time_ms", trace.micros / 1e3)
        .addKeyValue("lock_wait_ms", trace.lockMicros() / 1e3)
        .addKeyValue("rows_sent", trace.rowsSent)
        .addKeyValue("rows_affected", trace.rowsAffected)
        .addKeyValue("rows_read", trace.rowsRead)
        .addKeyValue("retries", trace.retries)
        .addKeyValue("error", trace.error == null ? 0 : trace.error.number())
        .addKeyValue("route", trace.route)
        .addKeyValue("session", session)
        .addKeyValue("user", printable(trace.user))
        .addKeyValue("db", printable(trace.database))
        .addKeyValue("digest", HexFormat.of().toHexDigits(trace.digest.hash()))
        .addKeyValue("omitted", omitted.get())
        .addKeyValue("plan", printable(trace.plan()))
        .addKeyValue("statement", printable(text))
        .log("Slow query");
  }

  /** A name may contain a line break, with which a user could forge a line. */
  private static String printable(String text) {
    return CONTROL.matcher(text).replaceAll("?");
  }
}
