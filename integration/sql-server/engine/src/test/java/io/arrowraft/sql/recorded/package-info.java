/**
 * Replays statements whose results were recorded on MySQL 8.4, in the manner of CockroachDB's logic
 * tests. {@code src/test/resources/recorded/README.md} describes the files and how to record them.
 */
package io.arrowraft.sql.recorded;
