/**
 * <b>Uptime monitor:</b> one supervised child for each monitored URL, on whichever member
 * of the cluster it belongs to. Here are the member and the monitor. The routes for
 * monitors are in {@code sample.api}, what callers send is read in {@code sample.input},
 * and {@code sample.cluster} shows the members. Nothing here uses those three.
 *
 * <p>
 * <b>A member</b>
 * <ul>
 * <li>{@link SampleApplication}, {@link SampleProperties}: its start and its
 * settings</li>
 * <li>{@link FreePort}, {@link Announcement}: where it listens</li>
 * <li>{@link WebServer}, {@link StaleLookups}: what is let in, and which answers may be
 * out of date</li>
 * <li>{@link DemoController}: something to monitor</li>
 * </ul>
 *
 * <p>
 * <b>A monitor</b>
 * <ul>
 * <li>{@link UptimeMonitor}, {@link Pausable}: the child, and what it can be told</li>
 * <li>{@link TargetUrl}: what it can call</li>
 * <li>{@link Probe}, {@link CallLimit}: its calls, so many at a time</li>
 * </ul>
 *
 * <p>
 * <b>What it found</b>
 * <ul>
 * <li>{@link CallResult}, {@link History}, {@link CallLog}: the state that moves with
 * it</li>
 * <li>{@link RunningMonitors}: of those that run on this member</li>
 * <li>{@link Database}, {@link FencedResults}: the last result, in a shared database</li>
 * </ul>
 */
@NullMarked
package io.processhub.sample;

import org.jspecify.annotations.NullMarked;
