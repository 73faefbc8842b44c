/**
 * Starts, monitors and kills child JVMs.
 *
 * <p>Acknowledged writes must survive {@code kill -9}, and the most direct test is to kill a real
 * process. A {@link io.ashlar.testkit.process.ChildJvm} runs a main class of the test's own class
 * path; the lines it prints are its acknowledgements. {@link io.ashlar.testkit.process.KillCycles}
 * repeatedly starts the child, kills it while it writes, and checks the acknowledged writes. A kill
 * does not lose data that has reached the operating system. To test power loss as well, use {@link
 * io.ashlar.testkit.files.CrashFileSystem}.
 */
@NullMarked
package io.ashlar.testkit.process;

import org.jspecify.annotations.NullMarked;
