"""An MkDocs hook that builds the site from the pages where they are in the repository.

The pages link to source files and folders. Each such target gets a generated page, so that the
site is complete without the address of a hosted repository.
"""

import posixpath
import re
import subprocess
from pathlib import Path

from mkdocs.structure.files import File, InclusionLevel

ROOT = Path(__file__).resolve().parents[2]
JAVADOC = ROOT / "target/reports/apidocs"
MERMAID = max(ROOT.glob("target/mermaid/**/mermaid.min.js"))
TRACKED = subprocess.check_output(["git", "ls-files"], cwd=ROOT, text=True).splitlines()
PUBLISHED_UNCHANGED = (".md", ".svg", ".png", ".gif", ".html", ".zip")
RELATIVE_LINK = re.compile(r"(?<=]\()(?![a-z]+:)[^)\s#]+")
FILM_PARAGRAPH = re.compile(r"(?m)^\[This film]\((\S+)\).*$")


def on_config(config):
    config.nav = expand_navigation(config.nav)


def expand_navigation(entry):
    """Returns the entries that replace one entry. A folder stands for all pages below it."""
    if isinstance(entry, list):
        return [expanded for child in entry for expanded in expand_navigation(child)]
    if isinstance(entry, dict):
        [(title, content)] = entry.items()
        children = expand_navigation(content)
        return [{title: children[0] if len(children) == 1 else children}]
    return folder_navigation(entry) if entry.endswith("/") else [entry]


def folder_navigation(folder):
    """Lists a folder's pages in reading order, followed by a section for each nested module."""
    pages = [path for path in TRACKED if path.startswith(folder) and path.endswith(".md")]
    readmes = sorted((ROOT / folder).glob("*/README.md"))
    nested = {readme.parent.name: f"{folder}{readme.parent.name}/" for readme in readmes}
    own = [page for page in pages if not page.startswith(tuple(nested.values()))]
    order = {"README": 0, "guide": 1, "operations": 2, "design": 3}
    own.sort(key=lambda page: order.get(Path(page).stem, len(order)))
    return own + expand_navigation([{name: path} for name, path in nested.items()])


def on_files(files, config):
    sources = set()
    for path in TRACKED:
        if path.endswith(PUBLISHED_UNCHANGED):
            files.append(File.generated(config, path, abs_src_path=str(ROOT / path)))
        if path.endswith(".md"):
            links = RELATIVE_LINK.findall((ROOT / path).read_text("utf-8"))
            sources.update(filter(is_source, (resolve(path, link) for link in links)))
    sources.update([path for path in TRACKED if posixpath.dirname(path) in sources and is_source(path)])
    for path in sorted(sources):
        content = source_page(path)
        files.append(File.generated(config, page_of(path), content=content, inclusion=InclusionLevel.NOT_IN_NAV))
    files.append(File.generated(config, MERMAID.name, abs_src_path=str(MERMAID)))
    for file in JAVADOC.rglob("*"):
        if file.is_file():
            # Javadoc's license notices are Markdown files, but they are not pages of this site.
            name = re.sub(r"\.md$", ".txt", file.relative_to(JAVADOC).as_posix())
            files.append(File.generated(config, f"javadoc/{name}", abs_src_path=str(file)))


def on_page_markdown(markdown, page, **_):
    def redirect(link):
        target = resolve(page.file.src_uri, link[0])
        return link_from(page.file.src_uri, target) if is_source(target) else link[0]

    # GitHub allows no frames, so the pages only link to a film. The site shows it in place.
    markdown = FILM_PARAGRAPH.sub(r'\g<0>\n\n<iframe class="film" src="\1" title="A film, step by step"></iframe>', markdown)
    return RELATIVE_LINK.sub(redirect, markdown)


def on_page_content(html, page, **_):
    """Loads the site's own copy of Mermaid where it is needed. The theme would fetch it from the internet."""
    if 'class="mermaid"' not in html:
        return html
    return f'{html}<script src="{link_from(page.file.src_uri, MERMAID.name)}"></script>'


def source_page(path):
    """Returns a page that shows a source file, or lists the files of a folder."""
    file = ROOT / path
    if file.is_dir():
        children = [child for child in TRACKED if posixpath.dirname(child) == path]
        body = "".join(f"- [{Path(child).name}]({link_from(page_of(path), child)})\n" for child in children)
    else:
        body = f"``````{file.suffix[1:] or 'text'}\n{file.read_text('utf-8')}\n``````"
    return f"---\nsearch: {{exclude: true}}\nhide: [navigation, toc]\n---\n# {file.name}\n\n`{path}`\n\n{body}\n"


def is_source(path):
    return not path.endswith(PUBLISHED_UNCHANGED) and (ROOT / path).exists()


def page_of(path):
    # MkDocs leaves out folders whose names begin with a dot.
    return f"source/{path.lstrip('.')}.md" if is_source(path) else path


def resolve(page, link):
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), link))


def link_from(page, target):
    return posixpath.relpath(page_of(target), posixpath.dirname(page) or ".")
