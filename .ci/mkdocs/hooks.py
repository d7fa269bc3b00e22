"""Adapts the pages, which are written to be read in the repository, to the site."""

import posixpath
import re
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import Files

INDEX = "docs/README.md"
ADDRESSES = {INDEX: "index.html", "README.md": "overview.html"}
PAGE_ENTRY = re.compile(r"^- \[(.+?)]\(([^)#]+\.md)\)", re.MULTILINE)
SOURCE_LINK = re.compile(r"processhub-spring-boot-autoconfigure/src/main/java/([\w/]+)\.java\)")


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
