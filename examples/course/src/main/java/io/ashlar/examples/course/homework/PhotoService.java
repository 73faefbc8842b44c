package io.ashlar.examples.course.homework;

import io.ashlar.capacity.DataRate;
import io.ashlar.capacity.DataSize;
import io.ashlar.capacity.DataUnit;
import io.ashlar.capacity.Fleet;
import io.ashlar.capacity.Percent;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.Storage;
import io.ashlar.capacity.Traffic;
import java.time.Duration;

/**
 * Week 1: the capacity model of a service for sharing photos. A photo has 500 kB. Each daily user
 * views 50 photos a day, and uploads one every five days. The peak has three times the average
 * traffic. {@link Traffic}, {@link Fleet} and {@link Storage} have the formulas, and {@link Rate},
 * {@link DataSize} and {@link Percent} keep track of the units.
 */
public final class PhotoService {
  private static final DataSize PHOTO = DataSize.of(500, DataUnit.KILOBYTE);

  private final long dailyUsers;

  public PhotoService(long dailyUsers) {
    this.dailyUsers = dailyUsers;
  }

  /** Returns the rate of views at the peak. */
  public Rate peakViews() {
    throw new Todo("Traffic.peak turns requests a day into a rate.");
  }

  /** Returns the outgoing bandwidth at the peak. */
  public DataRate peakBandwidth() {
    throw new Todo("A rate times a size is a bandwidth.");
  }

  /**
   * Returns the number of servers for the views, divided equally among three zones. A server can
   * handle 1,000 views a second, and must stay within 70% of that even while one zone is down.
   */
  public long servers() {
    throw new Todo("Use Fleet.servers, and then add a spare zone.");
  }

  /** Returns the disk space for three replicas of all photos that are uploaded in this time. */
  public DataSize storage(Duration retention) {
    throw new Todo("Find the average bandwidth of the uploads, and use Storage.needed.");
  }
}
