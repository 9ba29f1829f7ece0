// Translates finished English messages by matching them against templates such as "Node {0} is unreachable: {1}".
// Messages quote what clients have sent, so the work is bounded, and no regular expression is built from a template.
const MAX_LENGTH = 2000;
const MAX_LOOKUPS = 40;
const SEPARATORS = ["\n", ": ", "; "];

function compile([english, translation]) {
  const pieces = english.split(/\{(\d)}/);
  const literals = pieces.filter((piece, i) => i % 2 === 0);
  return { literals, places: pieces.filter((piece, i) => i % 2 === 1), translation, weight: literals.join("").length };
}

// The values of the placeholders, or null. Each but the last ends at the first occurrence of the literal after it.
function match({ literals, places }, text) {
  if (!places.length) return text === literals[0] ? [] : null;
  if (!text.startsWith(literals[0]) || !text.endsWith(literals.at(-1))) return null;
  const end = text.length - literals.at(-1).length;
  const values = [];
  let from = literals[0].length;
  for (const [i, place] of places.entries()) {
    const to = i === places.length - 1 ? end : text.indexOf(literals[i + 1], from);
    if (to < from) return null;
    values[place] = text.slice(from, to);
    from = to + literals[i + 1].length;
  }
  return values;
}

// Of several templates that match, the one with the most literal text wins. What matches none stays English.
export function matcher(entries, format) {
  const templates = Object.entries(entries).map(compile).sort((a, b) => b.weight - a.weight);
  function translate(text, budget) {
    if (budget.left-- <= 0) return text;
    for (const template of templates) {
      const values = match(template, text);
      if (values) return format(template.translation, values.map((value) => inner(value, budget)));
    }
    const separator = SEPARATORS.find((each) => text.includes(each));
    if (!separator) return text;
    const at = text.indexOf(separator);
    return inner(text.slice(0, at), budget) + separator + inner(text.slice(at + separator.length), budget);
  }
  // a single word is a name, not a cause
  const inner = (text, budget) => (text.includes(" ") ? translate(text, budget) : text);
  return (text) => (typeof text === "string" && text.length <= MAX_LENGTH ? translate(text, { left: MAX_LOOKUPS }) : text);
}
