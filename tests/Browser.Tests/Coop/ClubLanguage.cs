using System.Text.RegularExpressions;

namespace Hhs.Browser.Tests.Coop;

/// <summary>Checks that a page of a group's app speaks a club's language.</summary>
internal static partial class ClubLanguage
{
    /// <summary>Fails if the page has an id, a part of one, or a word of the library. Folded parts count, except the rules and the recovery phrase.</summary>
    public static async Task SpeaksPlainlyAsync(this Neighbour member)
    {
        string text = await member.Page.EvaluateFunctionAsync<string>(TextOfPage);
        string[] ids = await member.Page.EvaluateFunctionAsync<string[]>(IdsOfPage);
        Assert.True(FindJargon(text, ids) is null, $"the page shows '{FindJargon(text, ids)}': {text}");
    }

    /// <summary>Waits until the page is online, and its header counts no change that is unsent or waiting.</summary>
    public static Task SeesAllSavedAsync(this Neighbour member) =>
        member.UntilAsync("() => textOf(document.querySelector('header [role=status]')) === 'Online'");

    /// <summary>Returns the first id or word of the library in a text, or null. It also finds the start of each of the given ids.</summary>
    public static string? FindJargon(string text, params string[] ids) =>
        Jargon().Match(text) is { Success: true } found ? found.Value : ids.Select(id => id[..6]).FirstOrDefault(text.Contains);

    // After the words come an id, a random key, and a shortened id, which mixes digits and both cases.
    [GeneratedRegex("""
        (?i:\b(seal(er|ers|ed|s)?|relays?|final|rollbacks?|rolled\ back|transactions?|peers?|hash|takeover|undefined|null)\b)
        | \[object | [\w+/]{43}= | \b[0-9a-f]{15,}\b | \b(?=\w*\d)(?=\w*[a-z])(?=\w*[A-Z])\w{8,}\b
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Jargon();

    private const string TextOfPage = """
        () => {
          const texts = [], walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
          while (walker.nextNode()) {
            if (!walker.currentNode.parentElement.closest('pre, .phrase, textarea, script, style, [hidden]')) texts.push(walker.currentNode.data);
          }
          return texts.join(' ');
        }
        """;

    // The page uses ids as the keys of its elements.
    private const string IdsOfPage = """
        () => [...document.querySelectorAll('[data-key], [data-drafts]')]
          .flatMap(element => (element.dataset.key ?? element.dataset.drafts).match(/[\w+/]{43}=/g) ?? [])
        """;
}
