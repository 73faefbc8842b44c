package io.ashlar.storage.btree.picture;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Records the changes to a tree's structure, as an HTML page with an image for each step.
 *
 * <pre>{@code
 * TreeFilm film = new TreeFilm(map::shape);
 * map.onStep(film);
 * film.take("before 9 is added");
 * map.put(9, "nine");
 * Files.writeString(path, film.toHtml());
 * }</pre>
 *
 * <p>Every image shows the whole tree, so this is intended for small trees. Not thread-safe.
 */
public final class TreeFilm implements StepListener {
  private record Frame(String caption, TreeShape shape, Set<Integer> marked) {}

  private final Supplier<TreeShape> tree;
  private final List<Frame> frames = new ArrayList<>();

  /**
   * Creates an empty film.
   *
   * @param tree returns the current shape of the tree
   */
  public TreeFilm(Supplier<TreeShape> tree) {
    this.tree = tree;
  }

  /**
   * Adds an image of the current tree.
   *
   * @param caption the text above the image
   */
  public void take(String caption) {
    frames.add(new Frame(caption, tree.get(), Set.of()));
  }

  @Override
  public void onStep(TreeStep step) {
    Set<Integer> marked = Set.copyOf(List.of(step.node(), step.other()));
    frames.add(new Frame(describe(step), tree.get(), marked));
  }

  private static String describe(TreeStep step) {
    return switch (step.kind()) {
      case SPLIT -> "SPLIT: the upper part of a full node went to a new one on its right";
      case BORROW -> "BORROW: a node with too little took from its neighbour";
      case MERGE -> "MERGE: a node took all that its right neighbour had";
      case ROOT_GROW -> "ROOT_GROW: a new root above the old one; the tree is a level higher";
      case ROOT_SHRINK -> "ROOT_SHRINK: the root had one child, which is the root now";
    };
  }

  /** {@return the number of images} */
  public int size() {
    return frames.size();
  }

  /**
   * Creates a page with all images and buttons, arrow keys and a slider to navigate them. Without
   * JavaScript the images are shown one below the other.
   *
   * @return a self-contained HTML document
   */
  public String toHtml() {
    StringBuilder page = new StringBuilder(HEAD.replace("/*tree*/", SvgDrawing.STYLE));
    for (int i = 0; i < frames.size(); i++) {
      Frame frame = frames.get(i);
      page.append("<figure><figcaption><b>").append(i + 1).append(" / ").append(frames.size());
      page.append("</b> ").append(MarkupText.escaped(frame.caption)).append("</figcaption>\n");
      page.append(SvgDrawing.within(frame.shape, frame.marked)).append("</figure>\n");
    }
    return page.append(FOOT).toString();
  }

  private static final String HEAD =
      """
      <!DOCTYPE html>
      <html lang="en">
      <head>
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width">
      <title>A B+tree, step by step</title>
      <style>
      /*tree*/
      :root { color-scheme: light dark; }
      body { margin: 0; padding: 20px; font: 16px/1.4 system-ui, sans-serif; }
      figure { margin: 0 0 32px; overflow-x: auto; }
      .tree .paper { fill: none; }
      figcaption { padding: 0 16px 8px; }
      nav { display: flex; gap: 8px; align-items: center; padding: 0 16px 16px; max-width: 640px; }
      nav input { flex: 1; }
      button { font: inherit; padding: 4px 14px; }
      </style>
      </head>
      <body>
      <nav hidden>
      <button id="back" aria-label="previous step">&#8592;</button>
      <input id="step" type="range" min="0" value="0" aria-label="step">
      <button id="on" aria-label="next step">&#8594;</button>
      </nav>
      """;

  private static final String FOOT =
      """
      <script>
      const frames = [...document.querySelectorAll("figure")];
      const step = document.getElementById("step");
      const show = i => {
        step.value = Math.max(0, Math.min(frames.length - 1, i));
        frames.forEach((frame, j) => frame.hidden = j !== +step.value);
      };
      step.max = frames.length - 1;
      step.oninput = () => show(+step.value);
      document.getElementById("back").onclick = () => show(+step.value - 1);
      document.getElementById("on").onclick = () => show(+step.value + 1);
      document.addEventListener("keydown", event => {
        if (event.target === step) return;
        if (event.key === "ArrowLeft") show(+step.value - 1);
        if (event.key === "ArrowRight") show(+step.value + 1);
      });
      document.querySelector("nav").hidden = false;
      show(+location.hash.slice(1) || 0);
      </script>
      </body>
      </html>
      """;
}
