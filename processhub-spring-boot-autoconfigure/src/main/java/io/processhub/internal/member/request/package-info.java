/**
 * Validates the requests of the application and of operators, submits them, and completes
 * their futures.
 */
@NullMarked
package io.processhub.internal.member.request;

import org.jspecify.annotations.NullMarked;
