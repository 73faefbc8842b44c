package io.ashlar.sharding.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.math.BigDecimal;
import java.net.URL;
import java.sql.Array;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.Date;
import java.sql.NClob;
import java.sql.PreparedStatement;
import java.sql.Ref;
import java.sql.RowId;
import java.sql.SQLException;
import java.sql.SQLXML;
import java.sql.Time;
import java.sql.Timestamp;
import java.sql.Types;
import java.util.Calendar;
import org.jspecify.annotations.Nullable;

/** The parameter setters of a prepared statement, which record a copy of each value. */
abstract class ParameterRecorder implements PreparedStatement {
  final Parameters parameters = new Parameters();

  @Override
  public void setBoolean(int index, boolean value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setBoolean);
  }

  @Override
  public void setByte(int index, byte value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setByte);
  }

  @Override
  public void setShort(int index, short value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setShort);
  }

  @Override
  public void setInt(int index, int value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setInt);
  }

  @Override
  public void setLong(int index, long value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setLong);
  }

  @Override
  public void setFloat(int index, float value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setFloat);
  }

  @Override
  public void setDouble(int index, double value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setDouble);
  }

  @Override
  public void setBigDecimal(int index, BigDecimal value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setBigDecimal);
  }

  @Override
  public void setString(int index, @Nullable String value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setString);
  }

  @Override
  public void setBytes(int index, byte @Nullable [] value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setBytes);
  }

  @Override
  public void setDate(int index, Date value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setDate);
  }

  @Override
  public void setTime(int index, Time value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setTime);
  }

  @Override
  public void setTimestamp(int index, Timestamp value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setTimestamp);
  }

  @Override
  public void setObject(int index, Object value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setObject);
  }

  @Override
  public void setArray(int index, Array value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setArray);
  }

  @Override
  public void setRef(int index, Ref value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setRef);
  }

  @Override
  public void setURL(int index, URL value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setURL);
  }

  @Override
  public void setRowId(int index, RowId value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setRowId);
  }

  @Override
  public void setNString(int index, @Nullable String value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setNString);
  }

  @Override
  public void setNClob(int index, NClob value) throws SQLException {
    parameters.set(index, value, PreparedStatement::setNClob);
  }

  @Override
  public void setDate(int index, Date value, Calendar calendar) throws SQLException {
    Calendar zone = (Calendar) ParameterCopies.of(calendar);
    parameters.set(index, value, (s, i, copy) -> s.setDate(i, copy, zone));
  }

  @Override
  public void setTime(int index, Time value, Calendar calendar) throws SQLException {
    Calendar zone = (Calendar) ParameterCopies.of(calendar);
    parameters.set(index, value, (s, i, copy) -> s.setTime(i, copy, zone));
  }

  @Override
  public void setTimestamp(int index, Timestamp value, Calendar calendar) throws SQLException {
    Calendar zone = (Calendar) ParameterCopies.of(calendar);
    parameters.set(index, value, (s, i, copy) -> s.setTimestamp(i, copy, zone));
  }

  @Override
  public void setNull(int index, int type) throws SQLException {
    parameters.setAs(index, null, type, (s, i, none) -> s.setNull(i, type));
  }

  @Override
  public void setNull(int index, int type, String name) throws SQLException {
    parameters.setAs(index, null, type, (s, i, none) -> s.setNull(i, type, name));
  }

  @Override
  public void setObject(int index, @Nullable Object value, int type) throws SQLException {
    parameters.setAs(index, value, type, (s, i, copy) -> s.setObject(i, copy, type));
  }

  @Override
  public void setObject(int index, Object value, int type, int scale) throws SQLException {
    parameters.setAs(index, value, type, (s, i, copy) -> s.setObject(i, copy, type, scale));
  }

  @Override
  public void setSQLXML(int index, @Nullable SQLXML xml) throws SQLException {
    setObject(index, xml == null ? null : xml.getString(), Types.SQLXML);
  }

  @Override
  public void setBlob(int index, @Nullable Blob value) throws SQLException {
    setBlob(index, value == null ? null : value.getBinaryStream(), Long.MAX_VALUE);
  }

  @Override
  public void setClob(int index, @Nullable Clob value) throws SQLException {
    setClob(index, value == null ? null : value.getCharacterStream(), Long.MAX_VALUE);
  }

  @Override
  public void setBinaryStream(int index, InputStream source) throws SQLException {
    setBinaryStream(index, source, Long.MAX_VALUE);
  }

  @Override
  public void setBinaryStream(int index, InputStream source, int length) throws SQLException {
    setBinaryStream(index, source, (long) length);
  }

  @Override
  public void setBinaryStream(int index, @Nullable InputStream source, long length)
      throws SQLException {
    setBytes(index, ParameterCopies.read(source, length));
  }

  @Override
  public void setCharacterStream(int index, Reader source) throws SQLException {
    setCharacterStream(index, source, Long.MAX_VALUE);
  }

  @Override
  public void setCharacterStream(int index, Reader source, int length) throws SQLException {
    setCharacterStream(index, source, (long) length);
  }

  @Override
  public void setCharacterStream(int index, @Nullable Reader source, long length)
      throws SQLException {
    setString(index, ParameterCopies.read(source, length));
  }

  @Override
  public void setAsciiStream(int index, InputStream source) throws SQLException {
    setAsciiStream(index, source, Long.MAX_VALUE);
  }

  @Override
  public void setAsciiStream(int index, InputStream source, int length) throws SQLException {
    setAsciiStream(index, source, (long) length);
  }

  @Override
  public void setAsciiStream(int index, @Nullable InputStream source, long length)
      throws SQLException {
    setCharacterStream(index, source == null ? null : new InputStreamReader(source, UTF_8), length);
  }

  @Override
  public void setNCharacterStream(int index, Reader source) throws SQLException {
    setNCharacterStream(index, source, Long.MAX_VALUE);
  }

  @Override
  public void setNCharacterStream(int index, @Nullable Reader source, long length)
      throws SQLException {
    setNString(index, ParameterCopies.read(source, length));
  }

  @Override
  public void setNClob(int index, Reader source) throws SQLException {
    setNClob(index, source, Long.MAX_VALUE);
  }

  @Override
  public void setNClob(int index, @Nullable Reader source, long length) throws SQLException {
    setClob(index, source, length);
  }

  @Override
  public void setBlob(int index, InputStream source) throws SQLException {
    setBlob(index, source, Long.MAX_VALUE);
  }

  @Override
  public void setBlob(int index, @Nullable InputStream source, long length) throws SQLException {
    parameters.set(
        index,
        ParameterCopies.read(source, length),
        (s, i, bytes) -> s.setBlob(i, bytes == null ? null : new ByteArrayInputStream(bytes)));
  }

  @Override
  public void setClob(int index, Reader source) throws SQLException {
    setClob(index, source, Long.MAX_VALUE);
  }

  @Override
  public void setClob(int index, @Nullable Reader source, long length) throws SQLException {
    // The driver stores both kinds of large object alike, and accepts only bytes as a stream.
    String text = ParameterCopies.read(source, length);
    setBlob(
        index,
        text == null ? null : new ByteArrayInputStream(text.getBytes(UTF_8)),
        Long.MAX_VALUE);
  }

  @SuppressWarnings("deprecation") // The interface still requires it.
  @Override
  public void setUnicodeStream(int index, InputStream source, int length) throws SQLException {
    setAsciiStream(index, source, length);
  }

  @Override
  public void clearParameters() {
    parameters.clear();
  }
}
