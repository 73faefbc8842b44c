package io.ashlar.capacity.planner.plan;

import java.util.List;
import java.util.Map;

/**
 * A component of the architecture, which the diagram shows as a box.
 *
 * @param name the component's name in the model
 * @param title the component's display name
 * @param shows the names of the model entries whose values are shown in the box
 * @param targets the components that this component calls. Each key is the name of a called
 *     component, and its value is the name of the model entry that labels the arrow, or an empty
 *     string if the arrow has no label
 * @param line the number of the line in the model file that declares the component
 */
public record DiagramComponent(
    String name, String title, List<String> shows, Map<String, String> targets, int line) {}
