package io.ashlar.conventions.cyclic;

import io.ashlar.conventions.cyclic.part.Part;

/** Depends on a package that depends on this one. */
public record Root(Part part) {}
