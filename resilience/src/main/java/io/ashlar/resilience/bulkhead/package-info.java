/**
 * A {@link io.ashlar.resilience.bulkhead.Bulkhead} limits how many calls run concurrently.
 *
 * <p>The name comes from the walls in a ship's hull: a leak fills one compartment, not the ship. In
 * a client, a bulkhead keeps one slow service from occupying all threads. In a server, it sheds
 * load: it rejects some requests, so that the others are served in time.
 *
 * <h2>Why a plain queue does not help</h2>
 *
 * A queue absorbs a burst. During an overload it fills, and from then on every request waits for as
 * long as it takes to serve the whole queue. If callers time out sooner, the service works at full
 * speed and every response comes too late: at five times its capacity, a first-in-first-out queue
 * of ten thousand requests delivers <em>nothing</em> in time. Four ideas restore the full goodput:
 *
 * <ul>
 *   <li><b>Time, not length, shows an overload.</b> CoDel (Nichols and Jacobson, Controlling Queue
 *       Delay, ACM Queue 2012; RFC 8289, section 3): a burst ends within an interval, an overload
 *       does not. The form for servers (Maurer, Fail at Scale, ACM Queue 2015): if the queue was
 *       empty within the last 100 ms, a request may wait 100 ms, otherwise 5 ms.
 *   <li><b>Adaptive LIFO</b> (Maurer 2015): during an overload the newest request is served first.
 *       Its caller still waits; the caller of the oldest is about to give up.
 *   <li><b>Criticality</b> (Beyer et al., Site Reliability Engineering, 2016, chapter 21): requests
 *       of waiting users go before those of batch jobs.
 *   <li><b>Deadlines</b>: requests whose callers have given up are not started.
 * </ul>
 */
@NullMarked
package io.ashlar.resilience.bulkhead;

import org.jspecify.annotations.NullMarked;
