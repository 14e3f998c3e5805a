/** The users of the SQL servers, and their grants. */
package io.arrowraft.catalog.user;
