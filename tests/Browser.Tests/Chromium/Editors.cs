using PuppeteerSharp;

namespace Hhs.Browser.Tests.Chromium;

/// <summary>Keys, input methods and scripts that tests of editors share.</summary>
internal static class Editors
{
    /// <summary>
    /// Gives a page that has <c>shown()</c>, the text of its editor: <c>until(holds)</c>; <c>watched(text)</c>, whose calls of <c>edit</c> are noted in
    /// <c>edits</c>; <c>hold(which)</c> and <c>release()</c> for their answers; and <c>flush()</c>, which is done when one more has been answered.
    /// </summary>
    public static readonly string Helpers = $$"""
        () => {
          let gate = null, holds, open, asked, answered = 0;
          Object.assign(window, { edits: [], isHeld: false });
          window.until = async isSo => {
            for (const began = Date.now(); !await isSo(); await new Promise(next => setTimeout(next, 5))) {
              if (Date.now() - began <= {{Hang.Wait.TotalMilliseconds}}) continue;
              throw new Error(`not in time: ${isSo}, with ${JSON.stringify([shown(), asked, await navigator.locks.query()])}`);
            }
          };
          window.hold = (which = () => true) => {
            holds = which;
            gate ??= new Promise(opened => { open = opened; });
          };
          window.release = () => {
            [gate, isHeld] = [null, false];
            open?.();
          };
          window.leave = () => { document.activeElement.dispatchEvent(new FocusEvent('blur')); };
          window.flush = () => {
            const before = answered;
            leave();
            return until(() => answered > before || troubles.length > 0);
          };
          window.watched = text => {
            const edit = text.edit.bind(text);
            text.edit = async call => {
              const again = asked && asked.stamp === call.stamp ? asked.again + 1 : 0;
              asked = { ...call, again };
              const then = shown(), answer = await edit(call);
              asked = null;
              if (call.at.length > 0) edits.push({ shown: then, written: answer.written });
              isHeld = gate !== null && holds(answer);
              if (isHeld) await gate;
              answered++;
              return answer;
            };
            return text;
          };
        }
        """;

    /// <summary>Gives a page <c>rest(ms)</c>, which puts its clock forward; and <c>stopClock()</c> and <c>startClock()</c>.</summary>
    public const string Clock = """
        () => {
          const real = performance.now.bind(performance);
          let ahead = 0, stoppedAt = null;
          performance.now = () => (stoppedAt ?? real()) + ahead;
          Object.assign(window, { rest: ms => { ahead += ms; }, stopClock: () => { stoppedAt = real(); }, startClock: () => { stoppedAt = null; } });
        }
        """;

    /// <summary>Lets the page have the focus, whichever other pages are open.</summary>
    public static Task KeepFocusAsync(this IPage page) => page.Client.SendAsync("Emulation.setFocusEmulationEnabled", new { enabled = true });

    /// <summary>Presses a key together with Ctrl.</summary>
    public static async Task ControlAsync(this IPage page, string key)
    {
        await page.Keyboard.DownAsync("Control");
        await page.Keyboard.PressAsync(key);
        await page.Keyboard.UpAsync("Control");
    }

    /// <summary>An input method shows this text. <see cref="PuppeteerSharp.Input.IKeyboard.SendCharacterAsync"/> ends it.</summary>
    public static Task ComposeAsync(this IPage page, string text) =>
        page.Client.SendAsync("Input.imeSetComposition", new { text, selectionStart = text.Length, selectionEnd = text.Length });
}
