package io.ashlar.network.codec;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/**
 * A parameter of a method, as a codec needs to know it.
 *
 * @param name the name by which the versions of a method are matched
 * @param type its type, with the type variables of the interface replaced
 * @param declaration the parameter or field with its annotations, or null
 */
public record NamedType(String name, Type type, @Nullable AnnotatedElement declaration) {}
