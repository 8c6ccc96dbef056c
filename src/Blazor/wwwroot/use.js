/**
 * Reports each sign that the user works in this tab: it becomes visible, or gets the focus, a click, a key, a scroll or a dropped file.
 * @param {() => void} onUse
 * @param {AbortSignal} signal Ends the reports.
 */
export function watchUse(onUse, signal) {
  const report = () => {
    if (!document.hidden) onUse();
  };
  document.addEventListener('visibilitychange', report, { signal });
  addEventListener('focus', report, { signal });   // of the window only, because an app may focus its elements by itself
  for (const input of ['pointerdown', 'keydown', 'wheel', 'drop']) addEventListener(input, report, { signal, capture: true, passive: true });
}
