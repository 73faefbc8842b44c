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
    return Traffic.peak(dailyUsers, 50, 3);
  }

  /** Returns the outgoing bandwidth at the peak. */
  public DataRate peakBandwidth() {
    return peakViews().times(PHOTO);
  }

  /**
   * Returns the number of servers for the views, divided equally among three zones. A server can
   * handle 1,000 views a second, and must stay within 70% of that even while one zone is down.
   */
  public long servers() {
    long needed = Fleet.servers(peakViews(), Rate.perSecond(1_000), Percent.of(70));
    return Fleet.withSpareZone(needed, 3);
  }

  /** Returns the disk space for three replicas of all photos that are uploaded in this time. */
  public DataSize storage(Duration retention) {
    DataRate uploads = Traffic.average(dailyUsers, 0.2).times(PHOTO);
    return Storage.needed(uploads, retention, 3);
  }
}
