package io.arrowraft.pd.client;

import io.arrowraft.keys.Timestamp;
import java.time.Duration;

/**
 * The lowest service safe point and the service that holds it.
 *
 * @param remaining time until the service safe point expires
 */
public record MinServiceSafePoint(String service, Duration remaining, Timestamp safePoint) {}
