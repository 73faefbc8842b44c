package io.ashlar.conventions.cyclic.part;

import io.ashlar.conventions.cyclic.Root;
import java.util.List;

/** The other half of the cycle. */
public record Part(List<Root> roots) {}
