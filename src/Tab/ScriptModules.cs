namespace Hhs.Tab;

/// <summary>The names under which worker.js registers the functions of the classes that Hhs.Blazor compiles too. That package has names of its own.</summary>
internal static class ScriptModules
{
    public const string Crypto = "crypto", Files = "file";
}
