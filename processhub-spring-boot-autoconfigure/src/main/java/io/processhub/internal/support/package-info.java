/**
 * Utilities that know nothing about hubs: time, threads, logging and JSON. Every other
 * package may use them, and they use only the API.
 */
@NullMarked
package io.processhub.internal.support;

import org.jspecify.annotations.NullMarked;
