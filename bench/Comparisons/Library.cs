using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Hhs.Bench.Peers;

/// <summary>One library from npm in a process of Node: a question a line, and an answer for each.</summary>
internal sealed class Library : IDisposable
{
    private readonly string _name;

    public Library(string name, Func<ProcessStartInfo, ProcessStartInfo>? adjust = null)
    {
        _name = name;
        var start = new ProcessStartInfo("node") { WorkingDirectory = Folder, RedirectStandardInput = true, RedirectStandardOutput = true };
        foreach (string argument in (string[])["--expose-gc", "--max-old-space-size=8192", "peers.mjs", name]) start.ArgumentList.Add(argument);
        Process = Process.Start(adjust?.Invoke(start) ?? start)!;
    }

    public Process Process { get; }

    /// <summary>Installs the libraries beside the benchmark, once; the reason if that cannot be.</summary>
    public static async Task<string?> InstallAsync(TextWriter output)
    {
        string wanted = await File.ReadAllTextAsync(Path.Combine(Folder, "package-lock.json"));
        string installed = Path.Combine(Folder, "node_modules", "installed.json");
        try
        {
            if (await RunAsync("node", "--version") is { } old) return old;
            if (File.Exists(installed) && await File.ReadAllTextAsync(installed) == wanted) return null;
            await output.WriteLineAsync("installing the libraries from npm, once");
            // What they have in native code comes ready in their packages.
            if (await RunAsync(OperatingSystem.IsWindows() ? "npm.cmd" : "npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund") is { } why) return why;
            await File.WriteAllTextAsync(installed, wanted);
            return null;
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            return e.Message;
        }
    }

    public async Task<JsonNode> AskAsync(string what, params (string Name, JsonNode? Value)[] with)
    {
        var question = new JsonObject(with.Select(w => KeyValuePair.Create(w.Name, w.Value?.DeepClone()))) { ["do"] = what };
        await Process.StandardInput.WriteLineAsync(question.ToJsonString());
        while (await Process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (!line.StartsWith("> ", StringComparison.Ordinal)) continue;   // the library says something
            var answer = JsonNode.Parse(line[2..])!;
            return answer["error"] is { } error ? throw new InvalidOperationException($"{_name}: {error}") : answer;
        }
        throw new InvalidOperationException($"{_name}: its process has ended");
    }

    public void Dispose()
    {
        Process.Kill();
        Process.Dispose();
    }

    private static async Task<string?> RunAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = Folder, RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync();
        string error = await process.StandardError.ReadToEndAsync();
        await output;
        await process.WaitForExitAsync();
        return process.ExitCode == 0
            ? null
            : $"{program} {arguments[0]}: {error.Split('\n').FirstOrDefault(l => l.Length > 0) ?? process.ExitCode.ToString(CultureInfo.InvariantCulture)}";
    }

    public static readonly string Folder = Path.Combine(AppContext.BaseDirectory, "Comparisons");
}
