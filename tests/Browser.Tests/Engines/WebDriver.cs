using System.Diagnostics;
using System.Text.Json;

namespace Hhs.Browser.Tests.Engines;

/// <summary>A browser that takes the commands of W3C WebDriver, one at a time, for its current tab.</summary>
internal abstract class WebDriver : ITab, IAsyncDisposable
{
    private readonly Stack<Process> _started = [];

    /// <summary>The home folder of the browser, which goes with it.</summary>
    protected DirectoryInfo Home { get; } = Directory.CreateTempSubdirectory("hhs-engine-");

    public Task GoToAsync(Uri address) => SendAsync("Navigate", "/url", new { url = address });

    public Task ReloadAsync() => SendAsync("Refresh", "/refresh", new { });

    // By eval, since Firefox runs a driver's script in a sandbox that lacks the page's modules.
    public virtual Task<string> RunAsync(string function, params string[] arguments) =>
        ExecuteAsync("const [source, ...rest] = arguments; return window.eval(source)(...rest);", [function, .. arguments]);

    public Task TypeAsync(string letters) => PressAsync(letters.SelectMany(letter => (object[])[Down($"{letter}"), Up($"{letter}")]));

    /// <summary>Presses a key together with Ctrl.</summary>
    public Task ControlAsync(string key) => PressAsync([Down(Control), Down(key), Up(key), Up(Control)]);

    public virtual async ValueTask DisposeAsync()
    {
        await KillAsync();
        Home.Delete(recursive: true);
    }

    /// <summary>Ends all processes, as a crash does.</summary>
    public async Task KillAsync()
    {
        while (_started.TryPop(out var process))
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
        }
    }

    /// <summary>Sends a command, and returns its value. Marionette knows it by its name, and HTTP by its path.</summary>
    protected abstract Task<JsonElement> SendAsync(string name, string path, object arguments);

    protected async Task<string> ExecuteAsync(string script, string[] args) => $"{await SendAsync("ExecuteScript", "/execute/sync", new { script, args })}";

    /// <summary>Starts a process that has nothing to do with the user's folders and desktop.</summary>
    protected Process Start(ProcessStartInfo how)
    {
        foreach (string name in how.Environment.Keys.Where(name => name.StartsWith("XDG_", StringComparison.Ordinal)).ToList()) how.Environment.Remove(name);
        how.Environment["HOME"] = how.Environment["TMPDIR"] = Home.FullName;
        how.Environment["DBUS_SESSION_BUS_ADDRESS"] = how.Environment["DBUS_SYSTEM_BUS_ADDRESS"] = "disabled:";
        // The test runner reads this process's output, so a browser must not write there.
        bool isRead = how.RedirectStandardOutput;
        how.RedirectStandardOutput = how.RedirectStandardError = true;
        var process = Process.Start(how)!;
        _started.Push(process);
        _ = process.StandardError.BaseStream.CopyToAsync(Stream.Null);
        if (!isRead) _ = process.StandardOutput.BaseStream.CopyToAsync(Stream.Null);
        return process;
    }

    protected static object Timeouts => new { script = Hang.Test, pageLoad = Hang.Test };

    private Task<JsonElement> PressAsync(IEnumerable<object> actions) =>
        SendAsync("PerformActions", "/actions", new { actions = (object[])[new { type = "key", id = "keyboard", actions }] });

    private static object Down(string value) => new { type = "keyDown", value };

    private static object Up(string value) => new { type = "keyUp", value };

    private const string Control = "\uE009";
}
