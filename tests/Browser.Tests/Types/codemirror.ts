import { basicSetup, EditorView } from 'codemirror';
import { hhsText } from '../../../src/Tab/wwwroot/codemirror.js';
import { open } from '../../../src/Tab/wwwroot/hhs.js';

const hhs = await open(), notes = await hhs.text('notes');
new EditorView({ extensions: [basicSetup, hhsText(notes), hhsText(notes, { presence: false, onTrouble: ({ code }) => console.log(code) })] });

// @ts-expect-error: a set is no text
hhsText(await hhs.set('tags'));
// @ts-expect-error: the await is missing
hhsText(hhs.text('notes'));
