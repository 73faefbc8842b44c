package io.ashlar.capacity.planner.plan;

import java.util.List;
import java.util.Map;

/**
 * A part of the architecture, as a box of its diagram.
 *
 * @param name its name in the model
 * @param title its display name
 * @param shows entries whose values stand in the box
 * @param targets the boxes that it calls, each with the entry that labels the arrow or an empty
 *     text
 * @param line its line in the file
 */
public record DiagramComponent(
    String name, String title, List<String> shows, Map<String, String> targets, int line) {}
