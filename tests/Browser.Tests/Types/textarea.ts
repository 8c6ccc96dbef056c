// textarea.d.ts, and the calls of editors.
import { open, type Cursor } from '../../../src/Tab/wwwroot/hhs.js';
import { bindText } from '../../../src/Tab/wwwroot/textarea.js';

const notes = await (await open()).text('notes');
const stop = bindText(notes, document.createElement('textarea'), { presence: false, onTrouble: trouble => console.log(trouble.code) });
await stop();
// @ts-expect-error: an input has one line
bindText(notes, document.createElement('input'));

const { version } = await notes.edit({ at: [] });
const { written } = await notes.edit({ at: version, splices: [{ index: 0, removed: 0, inserted: 'Hello' }] });
const cursor: Cursor = await notes.cursor(5, { at: written, stickToNext: true });
const index: number | null = await notes.indexOf(cursor);
