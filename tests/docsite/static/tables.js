// Name the cells of the manual's wide tables after their columns, for manual.css.
for (const table of document.querySelectorAll("table.docutils:not(.ansible-option-table):has(th:nth-child(3))")) {
  const columns = [...table.querySelectorAll("th")].map((heading) => heading.textContent.trim());
  table.classList.add("stacked");
  for (const cell of table.querySelectorAll("td")) {
    cell.classList.toggle("empty", !cell.textContent.trim());
    if (columns[cell.cellIndex]) cell.dataset.column = columns[cell.cellIndex];
  }
}
