"""Adapts the pages, which are written to be read in the repository, to the site."""

import html
import json
import posixpath
import re
from collections.abc import Iterator
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.exceptions import PluginError
from mkdocs.structure.files import Files

INDEX = "docs/README.md"
ADDRESSES = {INDEX: "index.html", "README.md": "overview.html"}
PAGE_ENTRY = re.compile(r"^- \[(.+?)]\(([^)#]+\.md)\)", re.MULTILINE)
SOURCE_LINK = re.compile(r"processhub-spring-boot-autoconfigure/src/main/java/([\w/]+)\.java\)")
CLASS_DESCRIPTION = re.compile(r'<section class="class-description".*?</section>', re.DOTALL)
MEMBER = re.compile(r'<section class="detail" id="([^"]+)">\s*<h3>(.*?)</h3>(.*?)</section>', re.DOTALL)
TAG = re.compile(r"</?(\w+)[^>]*>")
INLINE_TAGS = {"a", "b", "code", "em", "i", "span", "strong"}
# The weight of the Javadoc in the ranking of search results. The manual has the weight 1.
JAVADOC_BOOST = 0.2


def on_config(config: MkDocsConfig) -> None:
    """Create a section of the navigation for each list of pages in the index."""
    navigation: list[dict[str, object]] = [{"Home": INDEX}]
    for section in Path(config.docs_dir, INDEX).read_text(encoding="utf-8").split("\n## ")[1:]:
        pages = [{title: posixpath.normpath("docs/" + link)} for title, link in PAGE_ENTRY.findall(section)]
        if pages:
            navigation.append({section.splitlines()[0]: pages})
    config.nav = [*navigation, {"Javadoc": "api/index.html"}]


def on_files(files: Files, **_: object) -> None:
    """Make the index the first page."""
    for source, address in ADDRESSES.items():
        file = files.src_uris[source]
        file.dest_uri = file.url = address


def on_page_markdown(markdown: str, **_: object) -> str:
    """Point each link to a class's source at its Javadoc."""
    return SOURCE_LINK.sub(r"api/\1.html)", markdown)


def on_post_build(config: MkDocsConfig) -> None:
    """Add the Javadoc to the search index, which has only the Markdown pages."""
    site = Path(config.site_dir)
    entries = [entry for page in sorted(site.glob("api/io/**/[A-Z]*.html")) for entry in search_entries(site, page)]
    if not any("(" in entry["location"] for entry in entries):
        raise PluginError("Found no methods in the Javadoc. Its HTML format may have changed.")
    file = site / "search" / "search_index.json"
    index = json.loads(file.read_text(encoding="utf-8"))
    index["docs"] += [{"boost": JAVADOC_BOOST} | entry for entry in entries]
    file.write_text(json.dumps(index, separators=(",", ":")), encoding="utf-8")


def search_entries(site: Path, page: Path) -> Iterator[dict[str, str]]:
    """Yield an entry for a class, and for each member that has a comment."""
    content = page.read_text(encoding="utf-8")
    description = CLASS_DESCRIPTION.search(content)
    if not description:    # a list of a class's uses
        return
    address = page.relative_to(site).as_posix()
    yield {"location": address, "title": f"{page.stem} (Javadoc)", "text": plain_text(comment(description.group()))}
    for anchor, name, detail in MEMBER.findall(content):
        if text := plain_text(comment(detail)):
            yield {"location": f"{address}#{html.unescape(anchor)}", "title": plain_text(name), "text": text}


def comment(section: str) -> str:
    """Return the part of a section that follows the signature."""
    return section.partition('<div class="block">')[2]


def plain_text(markup: str) -> str:
    """Remove the tags. Entities remain escaped, because the search displays the text as HTML."""
    return " ".join(TAG.sub(lambda tag: "" if tag.group(1) in INLINE_TAGS else " ", markup).split())
