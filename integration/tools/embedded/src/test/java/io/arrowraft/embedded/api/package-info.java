/** Tests of the supported Java API, on one shared embedded cluster. */
package io.arrowraft.embedded.api;
