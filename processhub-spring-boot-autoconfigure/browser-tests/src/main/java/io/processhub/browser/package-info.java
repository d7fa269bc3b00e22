/** Drives a headless Chromium, for the tests of the dashboard and of the sample. */
@NullMarked
package io.processhub.browser;

import org.jspecify.annotations.NullMarked;
