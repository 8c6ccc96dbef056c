using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Hhs.Bench.Peers;
using Hhs.Bench.Runner;

namespace Hhs.Bench.Company;

/// <summary>One process of bench/CompanyApp. It keeps its address and its settings when it restarts.</summary>
internal sealed class ServerInstance(CompanyOptions options, string[] settings) : IDisposable
{
    private readonly HttpClient _http = new() { BaseAddress = new($"http://127.0.0.1:{FreePort()}"), Timeout = Timeout.InfiniteTimeSpan };
    private Process? _process;

    public static string Describe(string folder)
    {
        bool isCompiled = Conditions.IsReadyToRun(Path.Combine(folder, "Hhs.Hosting.dll"));
        return $"{folder}, {(isCompiled ? "ReadyToRun" : "NOT compiled ahead")}";
    }

    public HttpClient Http => _http;

    public Process Process => _process ?? throw new InvalidOperationException("the server is not running");

    public static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    /// <summary>Starts the process, and waits until its health check passes.</summary>
    public async Task StartAsync()
    {
        var start = OwnProcess.Of(Path.Combine(options.ServerFolder, "Hhs.CompanyApp"), [$"--urls={_http.BaseAddress}", .. settings]);
        start.RedirectStandardInput = true;
        start.WorkingDirectory = options.ServerFolder;
        foreach (string name in Conditions.RuntimeVariables) start.Environment.Remove(name);
        foreach (string name in VariablesSetToZero()) start.Environment[$"DOTNET_{name}"] = "0";
        _process = Process.Start(Cores.ForServer(start))!;
        await WhenListeningAsync(_process);
        while (!await IsReadyAsync()) await Task.Delay(20);
    }

    /// <summary>Lets the app shut down, and kills it if that takes longer than <paramref name="grace"/>.</summary>
    public async Task StopAsync(TimeSpan grace)
    {
        Process.StandardInput.Close();
        await Task.WhenAny(Process.WaitForExitAsync(), Task.Delay(grace));
        Kill();
    }

    public void Dispose()
    {
        Kill();
        _http.Dispose();
    }

    private List<string> VariablesSetToZero()
    {
        List<string> names = [];
        if (options.Optimizing == Optimizing.AtOnce) names.AddRange("TieredCompilation", "ReadyToRun");
        if (options.Optimizing == Optimizing.Never) names.Add("TC_CallCounting");
        if (options.ComparesBuilds) names.Add("ThreadPool_UnfairSemaphoreSpinLimit");
        return names;
    }

    // Akka.NET logs to the standard output, which is for the figures.
    private static Task WhenListeningAsync(Process process)
    {
        var listening = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        process.OutputDataReceived += (_, line) =>
        {
            if (line.Data is null) listening.TrySetException(new InvalidOperationException("the server ended during its start"));
            else if (line.Data == "listening") listening.TrySetResult();
            else Console.Error.WriteLine(line.Data);
        };
        process.BeginOutputReadLine();
        return listening.Task;
    }

    private async Task<bool> IsReadyAsync()
    {
        using var health = await _http.GetAsync("ready");
        return health.IsSuccessStatusCode;
    }

    private void Kill()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
        _process = null;
    }
}
