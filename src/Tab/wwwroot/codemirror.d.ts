import type { Extension } from '@codemirror/state';
import type { HhsError, ReplicatedText } from './hhs.js';

export interface CodeMirrorOptions {
  /** False: this editor neither sends its cursor nor draws those of others. */
  presence?: boolean;
  /** Called once if a write is refused or the text is gone. The editor is read-only from then on, and keeps what it shows. Default: `console.error`. */
  onTrouble?: (trouble: HhsError) => void;
}

/**
 * Makes a CodeMirror 6 editor show and edit a text: `new EditorView({ parent, extensions: [basicSetup, hhsText(notes)] })`.
 *
 * The editor is read-only until the text has come, which then replaces its `doc`. CodeMirror's own `history()` undoes only what was typed in this editor.
 * Changes of others have the annotation `Transaction.remote`. Destroying the editor, or taking the extension out, writes what is still unwritten.
 * The editor's `doc` lacks the carriage returns of the text.
 * Cursors have the CSS classes `cm-hhs-caret`, `cm-hhs-name` and `cm-hhs-selection`.
 */
export function hhsText(text: ReplicatedText, options?: CodeMirrorOptions): Extension;
