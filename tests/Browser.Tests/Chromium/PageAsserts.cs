namespace Hhs.Browser.Tests.Chromium;

/// <summary>Asserts for scripts that run in a page: <c>same(actual, expected)</c> compares JSON, and <c>await until(condition)</c> waits.</summary>
internal static class PageAsserts
{
    /// <summary>The function that defines them. It takes the milliseconds after which a wait hangs.</summary>
    public const string Define = """
        hang => {
          window.same = (actual, expected) => {
            if (JSON.stringify(actual) !== JSON.stringify(expected)) throw new Error(`expected ${JSON.stringify(expected)}, not ${JSON.stringify(actual)}`);
          };
          window.until = async holds => {
            const end = Date.now() + hang;
            // Less and less often: each look is a call, which takes the peer's time from what is waited for.
            for (let pause = 5; !await holds(); pause = Math.min(pause * 1.3, 250)) {
              if (Date.now() > end) throw new Error(`not in time: ${holds}`);
              await new Promise(next => setTimeout(next, pause));
            }
          };
        }
        """;
}
