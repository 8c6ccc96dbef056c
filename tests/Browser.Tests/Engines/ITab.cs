namespace Hhs.Browser.Tests.Engines;

/// <summary>A tab of any browser.</summary>
internal interface ITab
{
    /// <summary>Calls a JavaScript function in the page, and awaits its string.</summary>
    Task<string> RunAsync(string function, params string[] arguments);

    /// <summary>Presses a key for each letter.</summary>
    Task TypeAsync(string letters);
}
