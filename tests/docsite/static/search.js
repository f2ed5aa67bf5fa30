// Pagefind returns only the pages that have every word of a query, which a question in plain words rarely meets.
// This asks it for each word and its synonym, and adds up the scores.
import * as pagefind from "../pagefind/pagefind.js";

const SHOWN = 10;
// The kinds are those of templates/page.html.
const WEIGHTS = {task: 1, background: 0.6, other: 0.3};
const RANKING = {metaWeights: {title: 3, keywords: 3, headings: 1.5}, termSimilarity: 5, pageLength: 0.5};
const FILLERS = new Set(
  `a about after am an and any are as at be been but by can can't cannot could did do does doesn't don't for from get got has have how i i'm if in into is isn't it
  its make me much my need of on one or our please should so some that the their there this to use using want was way we what what's when where which who why will
  with won't would you your`.split(/\s+/),
);

// For each word of the query that matters, the terms that stand for it.
function terms(query, synonyms) {
  const words = [...new Set(query.toLowerCase().replaceAll("’", "'").match(/[\p{L}\p{N}]+(?:[_.'-][\p{L}\p{N}]+)*/gu))];
  const telling = words.filter((word) => !FILLERS.has(word));
  return (telling.length ? telling : words).map((word) => [
    word,
    ...(Object.hasOwn(synonyms, word) ? [synonyms[word]] : []),
    ...(word.includes("-") ? [word.replaceAll("-", " ")] : []),
  ]);
}

// The best hit of any of these terms on each page, by the page's ID.
async function hits(alternatives, kind) {
  const searches = await Promise.all(alternatives.map((term) => pagefind.search(term, {filters: {kind}})));
  const found = searches.flatMap(({results}, index) => results.map((hit) => ({...hit, score: hit.score / alternatives[index].split(" ").length})));
  return new Map(found.sort((one, other) => one.score - other.score).map((hit) => [hit.id, hit]));
}

async function rank(words) {
  const pages = [];
  for (const [kind, weight] of Object.entries(WEIGHTS)) {
    const ofWords = await Promise.all(words.map((alternatives) => hits(alternatives, kind)));
    for (const found of Map.groupBy(ofWords.flatMap((ofWord) => [...ofWord.values()]), (hit) => hit.id).values()) {
      const sum = found.reduce((total, hit) => total + hit.score, 0);
      pages.push({found, score: weight * sum * Math.sqrt(found.length / words.length)});
    }
  }
  return pages.sort((one, other) => other.score - one.score).slice(0, SHOWN);
}

async function item({found}) {
  const page = await found.reduce((best, hit) => (hit.score > best.score ? hit : best)).data();
  const element = document.createElement("li");
  element.append(
    Object.assign(document.createElement("a"), {href: page.url, textContent: page.meta.title}),
    // Pagefind escapes an excerpt, and marks the word in it.
    Object.assign(document.createElement("p"), {innerHTML: page.excerpt}),
  );
  return element;
}

export async function show(query, synonyms) {
  const [field, message, list] = ["query", "message", "results"].map((id) => document.getElementById(id));
  field.value = query;
  message.textContent = "Searching…";
  await pagefind.options({ranking: RANKING});
  const items = await Promise.all((await rank(terms(query, synonyms))).map(item));
  list.replaceChildren(...items);
  message.textContent = items.length ? "The best matches:" : query.trim() ? "No page has any of these words." : "Type some words or a question.";
  list.dataset.done = "";
}
