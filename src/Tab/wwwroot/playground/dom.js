// Elements in one expression. What people have written only ever comes in as text.

export function h(tag, properties = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(properties)) {
    if (name.startsWith('on')) element.addEventListener(name.slice(2), value);
    else if (name === 'style') setStyle(element, value);
    else if (typeof value === 'boolean') element.toggleAttribute(name, value);
    else if (value !== null && value !== undefined) element.setAttribute(name, value);
  }
  element.append(...children.flat().filter(child => child !== null && child !== undefined));
  return element;
}

export function svg(tag, properties = {}, ...children) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(properties)) {
    if (name === 'style') setStyle(element, value);
    else element.setAttribute(name, value);
  }
  element.append(...children);
  return element;
}

/** Property by property: a content security policy refuses the attribute. */
export function setStyle(element, style) { for (const [name, value] of Object.entries(style)) element.style.setProperty(name, value); }

export const byId = id => document.getElementById(id);

/** What stands in a field as a value: `12`, `true`, `["a"]` as in JSON, and anything else as text. */
export function valueOf(text) {
  if (!/^\s*(-?\d|true\b|false\b|[[{"])/.test(text)) return text;
  try { return JSON.parse(text); } catch { return text; }
}

/** A value for people: text as it is, all else as JSON. */
export const textOf = value => typeof value === 'string' ? value : JSON.stringify(value, (_, part) => typeof part === 'bigint' ? `${part}` : part) ?? '';

export const short = (text, most = 60) => text.length > most ? `${text.slice(0, most - 1)}…` : text;
