import type { HhsError, ReplicatedObject, ReplicatedText } from './hhs.js';

export interface BindOptions {
  /** Whether others' cursors are drawn, and this page shows itself and its cursor. Default: true. */
  presence?: boolean;
  /** Told once why the textarea has become read-only for good. It keeps what was typed. Default: `console.error`. */
  onTrouble?: (trouble: HhsError) => void;
}

/**
 * Shows a text in a textarea, and writes what is typed there. The textarea is read-only until the text is here, and while this device may only read.
 * A script's change counts only with an `input` event. After any other, such as a form's reset, the text shows again.
 * While letters are not stored yet, the browser asks before it leaves the page.
 * Answers a function that ends it: that is done when the last letters are stored, so await it before `close()`.
 */
export function bindText(text: ReplicatedText | ReplicatedObject, area: HTMLTextAreaElement, options?: BindOptions): () => Promise<void>;
