package io.ashlar.capacity.planner.output;

import io.ashlar.capacity.planner.expression.Dimension;
import io.ashlar.capacity.planner.plan.DiagramComponent;
import io.ashlar.capacity.planner.plan.Plan;
import io.ashlar.capacity.planner.plan.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Draws the architecture: boxes with their numbers, and arrows from callers to callees.
 *
 * <p>The layout is a layered drawing, following Sugiyama (1981). Each box stands one column to the
 * right of its last caller; an arrow that passes a column gets a dummy node there; the order within
 * a column follows the mean position of the neighbors, which keeps most arrows from crossing. All
 * lengths and offsets are in pixels.
 */
public final class Diagram {

  private static final double LINE_HEIGHT = 18;
  private static final double PADDING = 14;
  private static final double VERTICAL_GAP = 26;
  private static final double MARGIN = 12;
  private static final double LANE_HEIGHT = 22;
  private static final int SWEEPS = 8;

  private final Plan plan;
  private final Map<String, Integer> ranks = new HashMap<>();
  private final List<List<Node>> columns = new ArrayList<>();
  private final List<Edge> edges = new ArrayList<>();

  /** Calls to an earlier column. They are routed below all boxes. */
  private final List<Edge> backEdges = new ArrayList<>();

  /** A box, or a dummy node (without a box) at which an arrow passes a column. */
  private static final class Node {
    private final @Nullable DiagramComponent box;
    private final List<String> lines;
    private final List<Node> before = new ArrayList<>();
    private final List<Node> after = new ArrayList<>();
    private double width;
    private double height;
    private double x;
    private double y;

    /** The mean vertical position of the neighbors, by which a column is sorted. */
    private double barycenter;

    Node(@Nullable DiagramComponent box, List<String> lines) {
      this.box = box;
      this.lines = lines;
    }

    double middle() {
      return y + height / 2;
    }
  }

  private record Edge(List<Node> path, List<String> label) {}

  private Diagram(Plan plan) {
    this.plan = plan;
  }

  /** {@return the picture, or null if the model has no architecture} */
  static @Nullable Svg draw(Plan plan) {
    return plan.heading().boxes().isEmpty() ? null : new Diagram(plan).draw();
  }

  /** {@return the picture as a file} Throws if the model has no architecture. */
  public static String file(Plan plan) {
    Svg drawn = draw(plan);
    if (drawn == null) {
      throw new IllegalArgumentException(
          plan.heading().file() + " has no `architecture` to draw; see docs/guide.md");
    }
    return drawn.file();
  }

  private Svg draw() {
    layOut();
    double side = MARGIN + (backEdges.isEmpty() ? 0 : LANE_HEIGHT);
    double width = side;
    double height = 0;
    for (int i = 0; i < columns.size(); i++) {
      double widest = 0;
      for (Node node : columns.get(i)) {
        node.x = width;
        widest = Math.max(widest, node.width);
        height = Math.max(height, node.y + node.height);
      }
      for (Node node : columns.get(i)) {
        node.width = widest;
      }
      width += widest + (i + 1 < columns.size() ? gapAfter(i) : side);
    }
    double bottom = height + LANE_HEIGHT * backEdges.size();
    Svg svg = new Svg(width, bottom + MARGIN, "Architecture of " + plan.heading().title());
    for (int i = 0; i < backEdges.size(); i++) {
      drawBackEdge(svg, backEdges.get(i), height + LANE_HEIGHT * (i + 1));
    }
    edges.forEach(edge -> drawEdge(svg, edge));
    columns.forEach(column -> column.forEach(node -> drawBox(svg, node)));
    edges.forEach(edge -> drawLabel(svg, edge));
    return svg;
  }

  private void layOut() {
    List<DiagramComponent> boxes = plan.heading().boxes();
    Map<String, DiagramComponent> byName = new HashMap<>();
    boxes.forEach(box -> byName.put(box.name(), box));
    for (DiagramComponent box : boxes) {
      rank(box, 0, byName, new HashSet<>());
    }
    Map<String, Node> nodes = new HashMap<>();
    for (DiagramComponent box : boxes) {
      Node node = new Node(box, box.shows().stream().flatMap(this::lines).toList());
      nodes.put(box.name(), node);
      column(rankOf(box.name())).add(node);
    }
    for (DiagramComponent box : boxes) {
      box.targets().forEach((target, label) -> connect(nodes, box.name(), target, label));
    }
    measure();
    for (int sweep = 0; sweep < SWEEPS; sweep++) {
      boolean forward = sweep % 2 == 0;
      for (int i = 0; i < columns.size(); i++) {
        order(columns.get(forward ? i : columns.size() - 1 - i), forward);
      }
    }
    placeVertically();
  }

  /** Moves a box to the right of its callers; a call back to a caller moves nothing. */
  private void rank(
      DiagramComponent box,
      int minRank,
      Map<String, DiagramComponent> byName,
      Set<String> callers) {
    if (!callers.add(box.name())) {
      return;
    }
    int before = ranks.getOrDefault(box.name(), -1);
    if (minRank > before) {
      ranks.put(box.name(), minRank);
      for (String target : box.targets().keySet()) {
        DiagramComponent called = byName.get(target);
        if (called != null) {
          rank(called, minRank + 1, byName, callers);
        }
      }
    }
    callers.remove(box.name());
  }

  private int rankOf(String name) {
    return ranks.getOrDefault(name, 0);
  }

  private List<Node> column(int rank) {
    while (columns.size() <= rank) {
      columns.add(new ArrayList<>());
    }
    return columns.get(rank);
  }

  /** {@return the value of an entry and, below it, its interval} */
  private Stream<String> lines(String entry) {
    Value value = plan.inFirstMonth(entry);
    String text = value.shown().text();
    // The unit of a percentage, a time or a plain number does not say what it is, so add the name.
    Dimension dimension = value.quantity().dimension();
    if (dimension.sameMeasures(Dimension.TIME)
        || (dimension.isPlain() && dimension.thing().isEmpty())) {
      text = Charts.words(entry) + " " + value.shown().text();
    }
    String interval = RangeFormatter.interval(plan, value);
    return interval.isEmpty() ? Stream.of(text) : Stream.of(text, "(" + interval + ")");
  }

  private void connect(Map<String, Node> nodes, String from, String to, String label) {
    Node source = nodes.get(from);
    Node target = nodes.get(to);
    if (source == null || target == null) {
      throw new IllegalStateException("from=" + from + ", to=" + to + ", have no box");
    }
    List<String> labels = List.of();
    if (!label.isEmpty()) {
      Value value = plan.inFirstMonth(label);
      String interval = RangeFormatter.interval(plan, value);
      labels =
          interval.isEmpty()
              ? List.of(value.shown().text())
              : List.of(value.shown().text(), "(" + interval + ")");
    }
    if (rankOf(to) <= rankOf(from)) {
      backEdges.add(new Edge(List.of(source, target), labels));
      return;
    }
    List<Node> path = new ArrayList<>(List.of(source));
    for (int rank = rankOf(from) + 1; rank < rankOf(to); rank++) {
      Node dummy = new Node(null, List.of());
      column(rank).add(dummy);
      path.add(dummy);
    }
    path.add(target);
    for (int i = 1; i < path.size(); i++) {
      path.get(i - 1).after.add(path.get(i));
      path.get(i).before.add(path.get(i - 1));
    }
    edges.add(new Edge(path, labels));
  }

  private void measure() {
    for (List<Node> column : columns) {
      for (Node node : column) {
        DiagramComponent box = node.box;
        if (box == null) {
          node.height = LINE_HEIGHT;
          continue;
        }
        node.width =
            Math.max(Math.max(88, 1.1 * Svg.width(box.title())), widthOf(node.lines)) + 2 * PADDING;
        node.height = (node.lines.size() + 1) * LINE_HEIGHT + 2 * PADDING;
      }
    }
  }

  private static void order(List<Node> column, boolean forward) {
    for (int i = 0; i < column.size(); i++) {
      Node node = column.get(i);
      List<Node> neighbors = forward ? node.before : node.after;
      node.barycenter =
          neighbors.stream().mapToDouble(Node::middle).average().orElse(node.middle());
    }
    column.sort(Comparator.comparingDouble(node -> node.barycenter));
    double y = 0;
    for (Node node : column) {
      node.y = y;
      y += node.height + VERTICAL_GAP;
    }
  }

  /** Centers the columns, then moves each node toward its neighbors as far as its column allows. */
  private void placeVertically() {
    double tallest = 0;
    for (List<Node> column : columns) {
      tallest = Math.max(tallest, heightOf(column));
    }
    for (List<Node> column : columns) {
      double y = MARGIN + (tallest - heightOf(column)) / 2;
      for (Node node : column) {
        node.y = y;
        y += node.height + VERTICAL_GAP;
      }
    }
    for (int sweep = 0; sweep < SWEEPS; sweep++) {
      for (List<Node> column : columns) {
        for (int i = 0; i < column.size(); i++) {
          Node node = column.get(i);
          List<Node> neighbors = new ArrayList<>(node.before);
          neighbors.addAll(node.after);
          double wanted =
              neighbors.stream().mapToDouble(Node::middle).average().orElse(node.middle())
                  - node.height / 2;
          double above =
              i == 0 ? MARGIN : column.get(i - 1).y + column.get(i - 1).height + VERTICAL_GAP;
          double below =
              (i == column.size() - 1 ? tallest + MARGIN : column.get(i + 1).y - VERTICAL_GAP)
                  - node.height;
          node.y = Math.max(above, Math.min(below, wanted));
        }
      }
    }
  }

  private static double heightOf(List<Node> column) {
    return column.stream().mapToDouble(node -> node.height + VERTICAL_GAP).sum() - VERTICAL_GAP;
  }

  /** {@return the space for the longest label between a column and the next} */
  private double gapAfter(int column) {
    double widest = 30;
    for (Edge edge : edges) {
      Node last = edge.path().get(edge.path().size() - 2);
      if (columns.get(column).contains(last)) {
        widest = Math.max(widest, widthOf(edge.label()));
      }
    }
    return widest + 44;
  }

  private static double widthOf(List<String> lines) {
    return 0.95 * lines.stream().mapToDouble(Svg::width).max().orElse(0);
  }

  /** Draws an arrow that leaves to the right, runs back in a lane and enters from the left. */
  private static void drawBackEdge(Svg svg, Edge edge, double lane) {
    Node source = edge.path().get(0);
    Node target = edge.path().get(1);
    double right = source.x + source.width;
    double end = target.y + target.height - 9;
    svg.path(
        "edge",
        "M%s %s h12 V%s H%s V%s h11"
            .formatted(
                Svg.at(right),
                Svg.at(source.y + source.height - 9),
                Svg.at(lane),
                Svg.at(target.x - 18),
                Svg.at(end)));
    svg.path("tip", "M%s %s l-9 -4.5 v9 z".formatted(Svg.at(target.x), Svg.at(end)));
    if (!edge.label().isEmpty()) {
      svg.text("label", "middle", (right + target.x) / 2, lane + 4, String.join(" ", edge.label()));
    }
  }

  private static void drawBox(Svg svg, Node node) {
    DiagramComponent box = node.box;
    if (box == null) {
      return;
    }
    svg.rectangle("box", node.x, node.y, node.width, node.height, 8);
    svg.rectangle("top", node.x, node.y + 10, 4, node.height - 20, 2);
    double y = node.y + PADDING + 12;
    svg.text("strong", "start", node.x + PADDING, y, box.title());
    for (String line : node.lines) {
      y += LINE_HEIGHT;
      svg.text("soft", "start", node.x + PADDING, y, line);
    }
  }

  private static void drawEdge(Svg svg, Edge edge) {
    List<Node> path = edge.path();
    Node first = path.get(0);
    double x = first.x + first.width;
    double y = first.middle();
    StringBuilder line = new StringBuilder("M" + Svg.at(x) + " " + Svg.at(y));
    for (int i = 1; i < path.size(); i++) {
      Node next = path.get(i);
      double end = next.x - (next.box == null ? 0 : 7);
      double half = (end - x) / 2;
      line.append(
          " C%s %s %s %s %s %s"
              .formatted(
                  Svg.at(x + half),
                  Svg.at(y),
                  Svg.at(end - half),
                  Svg.at(next.middle()),
                  Svg.at(end),
                  Svg.at(next.middle())));
      if (next.box == null) {
        line.append(" H").append(Svg.at(next.x + next.width));
      }
      x = next.x + next.width;
      y = next.middle();
    }
    Node last = path.getLast();
    svg.path("edge", line.toString());
    svg.path("tip", "M%s %s l-9 -4.5 v9 z".formatted(Svg.at(last.x), Svg.at(last.middle())));
  }

  private static void drawLabel(Svg svg, Edge edge) {
    if (!edge.label().isEmpty()) {
      Node last = edge.path().getLast();
      Node before = edge.path().get(edge.path().size() - 2);
      double x = (before.x + before.width + last.x) / 2;
      double y = (before.middle() + last.middle()) / 2 + 4;
      double width = widthOf(edge.label()) + 4;
      y -= 7.5 * (edge.label().size() - 1);
      svg.rectangle("paper", x - width / 2, y - 13, width, 3 + 15.0 * edge.label().size(), 3);
      for (String line : edge.label()) {
        svg.text("soft", "middle", x, y, line);
        y += 15;
      }
    }
  }
}
