using System.Collections.Concurrent;
using System.Text.Json;
using Hhs.Actors;

namespace Hhs.Node;

/// <summary>A node of a demo. It starts, kills and restarts the node's process, and runs commands on the node.</summary>
/// <remarks>
/// Commands are sent over the node's control socket, as with <c>hhs --data FOLDER --json LINE</c>. This avoids starting a process for each command.
/// </remarks>
/// <param name="name">The node's name in the demo's output.</param>
/// <param name="folder">The node's data folder.</param>
/// <param name="start">The command line that starts the node, such as <see cref="Serve"/>.</param>
/// <param name="cancel">Cancels every wait for the node.</param>
internal sealed class DemoNode(string name, string folder, string start, CancellationToken cancel) : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, bool> _acknowledged = [];
    private readonly HashSet<string> _blocked = [];
    private NodeProcess? _process;
    private Task _watching = Task.CompletedTask;
    private long _sentBefore, _sentNow;

    public string Name => name;

    public string Folder => folder;

    public CancellationToken Cancel => cancel;

    /// <summary>The screen that echoes the node's commands, or null for no output.</summary>
    public DemoScreen? Screen { get; init; }

    /// <summary>The executable and the leading arguments that start <c>hhs</c>.</summary>
    public IReadOnlyList<string> Launcher { get; init; } = OwnProgram.Words;

    public string? ConfigFile { get; set; }

    /// <summary>
    /// Whether the node has a long, heavy workload. If false, the node's process postpones JIT optimization, which would cost more
    /// processor time than it saves.
    /// </summary>
    public bool IsLong { get; set; }

    /// <summary>The name of the object whose state <see cref="State"/> tracks, or null for no tracking.</summary>
    public string? Watched { get; set; }

    public ObjectState State { get; private set; } = new(0, 0, "");

    /// <summary>Whether the node's process is running and accepts commands.</summary>
    public bool IsRunning { get; private set; }

    /// <summary>The node's peer address since its last start.</summary>
    public string Address { get; private set; } = "";

    public string KeyId => Address[..ContentHash.TextLength];

    /// <summary>The node's public key, as <c>hhs id</c> shows it.</summary>
    public string PublicKey => IdentityFile.PublicKeyOf(Path.Combine(folder, IdentityFile.Name))!.ToBase64();

    /// <summary>The hashes of the entries that the node has acknowledged to <see cref="TryWriteAsync"/>.</summary>
    public ICollection<string> Acknowledged => _acknowledged.Keys;

    public int AcknowledgedCount => _acknowledged.Count;

    /// <summary>Starts a process on the node's store, and waits until the process listens.</summary>
    /// <param name="options">Additional command-line options for this start only.</param>
    public async Task StartAsync(string options = "")
    {
        string command = $"{start} {options}".TrimEnd();
        Directory.CreateDirectory(folder);
        string[] config = ConfigFile is null ? [] : ["--config", ConfigFile];
        Screen?.EchoCommand(name, ConfigFile is null ? $"hhs {command} &" : $"hhs {command} --config {Path.GetFileName(ConfigFile)} &");
        string[] words = [.. Launcher, DemoNodeCommand.Name, "--", .. CommandLineSplitter.Words(command), .. config, "--data", folder, "--json"];
        _process = new(words, Path.Combine(folder, "log"), IsLong);
        string listening = await _process.FirstLine.WaitAsync(cancel) ?? throw DemoSteps.Failed($"{name} did not start: {_process.Errors}");
        Address = JsonElement.Parse(listening).Texts("addresses")[0];
        (IsRunning, State) = (true, new(0, 0, ""));
        if (Watched is not null) _watching = RunAsync($"{DemoHelperCommand.Name} watch {Watched}", onLine: line => State = ObjectState.Of(line));
    }

    /// <summary>Ends the process with SIGKILL.</summary>
    public async Task KillAsync()
    {
        Screen?.EchoCommand(name, $"kill -KILL {_process!.Id}");
        await DisposeAsync();
        await _watching;
        (_sentBefore, _sentNow, State) = (_sentBefore + _sentNow, 0, State with { Peers = 0 });
    }

    /// <summary>Stops the process gracefully with SIGTERM. Returns its exit code and the last lines of its standard error.</summary>
    public async Task<(int Code, string Errors)> TerminateAsync()
    {
        IsRunning = false;
        Screen?.EchoCommand(name, $"kill -TERM {_process!.Id}");
        var ended = (await _process!.TerminateAsync().WaitAsync(cancel), _process.Errors);
        await DisposeAsync();
        return ended;
    }

    /// <summary>Echoes and runs a command that may fail.</summary>
    /// <param name="command">The command line after <c>hhs</c>. Single quotes keep words together.</param>
    /// <param name="input">The command's standard input.</param>
    /// <param name="onLine">A callback for each line of output as it arrives. With a callback, the reply has only the last line.</param>
    /// <param name="timeout">The time after which the command is cancelled, as with Ctrl-C. Null means no limit.</param>
    public Task<CommandReply> TryAsync(string command, string? input = null, Action<JsonElement>? onLine = null, TimeSpan? timeout = null)
    {
        Screen?.EchoCommand(name, input is null ? $"hhs {command}" : $"hhs {command} < input.txt");
        return RunAsync(command, input, onLine, timeout);
    }

    /// <summary>Echoes and runs a command that must succeed.</summary>
    public async Task<CommandReply> DoAsync(string command, string? input = null) => (await TryAsync(command, input)).EnsureSuccess();

    /// <summary>Echoes and runs a command that must succeed. It gets one more argument, which is neither split nor echoed.</summary>
    public async Task<CommandReply> DoWithArgumentAsync(string command, string argument)
    {
        Screen?.EchoCommand(name, $"hhs {command}");
        return (await RunAsync(command, extraArguments: [argument])).EnsureSuccess();
    }

    /// <summary>Runs a command that must succeed, without echoing it. Use this for polling.</summary>
    public async Task<CommandReply> QueryAsync(string command) => (await RunAsync(command)).EnsureSuccess();

    /// <summary>
    /// Prints and runs a write command that may fail.
    /// Each entry hash that the command outputs is recorded in <c>Acknowledged</c> at once, so it stays recorded even if the node is killed
    /// during the command.
    /// </summary>
    public Task<CommandReply> TryWriteAsync(string command, string? input = null) => TryAsync(command, input, line => _acknowledged[line.Text("entry")] = true);

    /// <summary>Echoes and runs a write command that must succeed. Returns the hash of the last entry.</summary>
    public async Task<string> WriteAsync(string command, string? input = null) => (await TryWriteAsync(command, input)).EnsureSuccess().Last.Text("entry");

    /// <summary>Echoes and starts a background command that runs until the node ends.</summary>
    public void StartInBackground(string command)
    {
        Screen?.EchoCommand(name, $"hhs {command} &");
        _ = RunAsync(command, onLine: _ => { });
    }

    public async Task BlockAsync(IEnumerable<DemoNode> others)
    {
        foreach (var other in others.Where(other => other != this && _blocked.Add(other.KeyId))) await DoAsync($"block {other.KeyId}");
    }

    public async Task UnblockAllAsync()
    {
        foreach (string key in _blocked) await DoAsync($"unblock {key}");
        _blocked.Clear();
    }

    /// <summary>
    /// Returns the total bytes that the node has sent to peers, across restarts.
    /// For a process that was killed, the total includes only what this method had read before the kill.
    /// </summary>
    public async Task<long> BytesSentAsync()
    {
        if (IsRunning) _sentNow = (await QueryAsync($"{DemoHelperCommand.Name} bytes")).Last.GetProperty("sent").GetInt64();
        return _sentBefore + _sentNow;
    }

    /// <summary>Runs a command like <see cref="TryAsync"/>, but without echoing it.</summary>
    public async Task<CommandReply> RunAsync(
        string command, string? input = null, Action<JsonElement>? onLine = null, TimeSpan? timeout = null, string[]? extraArguments = null)
    {
        var (output, errors) = (new JsonLineCollector(onLine), new StringWriter());
        using var interrupt = new CancellationTokenSource(timeout ?? Timeout.InfiniteTimeSpan);
        try
        {
            string[] words = [.. CommandLineSplitter.Words(command), .. extraArguments ?? [], "--json"];
            int? code = await ControlClient.TryRunAsync(folder, words, output, errors, interrupt.Token, new StringReader(input ?? "")).WaitAsync(cancel);
            return new($"{name}: hhs {command}", code, output.Lines, code is null ? "the node does not run" : errors.ToString());
        }
        catch (Exception error) when (error is CommandException or IOException or OperationCanceledException)
        {
            cancel.ThrowIfCancellationRequested();
            return new($"{name}: hhs {command}", null, [], error.Message);
        }
    }

    public async ValueTask DisposeAsync()
    {
        IsRunning = false;
        if (Interlocked.Exchange(ref _process, null) is { } process) await process.DisposeAsync();
    }

    /// <summary>The command that runs a plain node on a free port.</summary>
    public const string Serve = "serve --listen ws://127.0.0.1:0";
}

/// <summary>The state of the object that a demo node watches.</summary>
/// <param name="Entries">The number of stored entries.</param>
/// <param name="Peers">The number of connected peers.</param>
/// <param name="Frontier">The hash of the heads. It is equal on nodes whose logs are equal.</param>
internal sealed record ObjectState(int Entries, int Peers, string Frontier)
{
    public static ObjectState Of(JsonElement line) => new(line.Number("entries"), line.Number("peers"), line.FrontierHash());
}
