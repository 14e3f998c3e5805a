/** The pages about SQL servers, and about their statements, sessions and lock waits. */
package io.arrowraft.dashboard.sql;
