using System.Collections.Concurrent;
using System.Text.Json;
using Hhs.Actors.Settings;
using Hhs.Model.Hashing;
using Hhs.Node.Commands.Files;
using Hhs.Node.Control;

namespace Hhs.Node.Demo.Nodes;

/// <summary>A node of a demo over all its restarts, and the command lines that are typed for it.</summary>
/// <remarks>A line goes to the running node over its control socket, as with <c>hhs --data FOLDER --json LINE</c>. That saves a process for each.</remarks>
/// <param name="name">Its name on the screen.</param>
/// <param name="folder">Its data folder.</param>
/// <param name="start">The command that runs it, such as <see cref="Serve"/>.</param>
/// <param name="cancel">Ends every wait for it.</param>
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

    /// <summary>Shows its commands.</summary>
    public DemoScreen? Screen { get; init; }

    /// <summary>The words that start <c>hhs</c>.</summary>
    public IReadOnlyList<string> Launcher { get; init; } = NodeProcess.OwnProgram;

    public string? ConfigFile { get; set; }

    /// <summary>Whether it works hard for long.</summary>
    public bool IsLong { get; set; }

    /// <summary>The name of the object that <see cref="State"/> follows.</summary>
    public string? Watched { get; set; }

    public ObjectState State { get; private set; } = new(0, 0, "");

    /// <summary>Whether it takes commands.</summary>
    public bool IsRunning { get; private set; }

    /// <summary>Its address since the last start.</summary>
    public string Address { get; private set; } = "";

    public string KeyId => Address[..ContentHash.TextLength];

    /// <summary>Its public key, as <c>hhs id</c> shows it.</summary>
    public string PublicKey => IdentityFile.PublicKeyOf(Path.Combine(folder, IdentityFile.Name))!.ToBase64();

    /// <summary>The entries that <see cref="TryWriteAsync"/> has reported as stored.</summary>
    public ICollection<string> Acknowledged => _acknowledged.Keys;

    public int AcknowledgedCount => _acknowledged.Count;

    /// <summary>Starts a process on its store; answers when that listens.</summary>
    /// <param name="options">More options of its command, for this time.</param>
    public async Task StartAsync(string options = "")
    {
        string command = $"{start} {options}".TrimEnd();
        Directory.CreateDirectory(folder);
        string[] config = ConfigFile is null ? [] : ["--config", ConfigFile];
        Screen?.Typed(name, ConfigFile is null ? $"hhs {command} &" : $"hhs {command} --config {Path.GetFileName(ConfigFile)} &");
        string[] words = [.. Launcher, DemoNodeCommand.Name, "--", .. TypedLine.Words(command), .. config, "--data", folder, "--json"];
        _process = new(words, Path.Combine(folder, "log"), IsLong);
        string listening = await _process.FirstLine.WaitAsync(cancel) ?? throw DemoTeam.Failed($"{name} did not start: {_process.Errors}");
        Address = JsonElement.Parse(listening).Texts("addresses")[0];
        (IsRunning, State) = (true, new(0, 0, ""));
        if (Watched is not null) _watching = RunAsync($"{DemoOrders.Name} watch {Watched}", heard: line => State = ObjectState.Of(line));
    }

    /// <summary>Ends the process with SIGKILL.</summary>
    public async Task KillAsync()
    {
        Screen?.Typed(name, $"kill -KILL {_process!.Id}");
        await DisposeAsync();
        await _watching;
        (_sentBefore, _sentNow, State) = (_sentBefore + _sentNow, 0, State with { Peers = 0 });
    }

    /// <summary>Asks the process to end, with SIGTERM; answers its exit code and last errors.</summary>
    public async Task<(int Code, string Errors)> TerminateAsync()
    {
        IsRunning = false;
        Screen?.Typed(name, $"kill -TERM {_process!.Id}");
        var ended = (await _process!.TerminateAsync().WaitAsync(cancel), _process.Errors);
        await DisposeAsync();
        return ended;
    }

    /// <summary>Shows and runs a command that may fail.</summary>
    /// <param name="command">The line after <c>hhs</c>. Single quotes keep words together.</param>
    /// <param name="input">Its standard input.</param>
    /// <param name="heard">Gets each line of output at once. The reply then keeps only the last.</param>
    /// <param name="patience">Time after which it gets a Ctrl-C.</param>
    public Task<CommandReply> TryAsync(string command, string? input = null, Action<JsonElement>? heard = null, TimeSpan? patience = null)
    {
        Screen?.Typed(name, input is null ? $"hhs {command}" : $"hhs {command} < input.txt");
        return RunAsync(command, input, heard, patience);
    }

    /// <summary>Shows and runs a command that must succeed.</summary>
    public async Task<CommandReply> DoAsync(string command, string? input = null) => (await TryAsync(command, input)).Required();

    /// <summary>The same for a command whose paths are meant in the node's folder.</summary>
    public async Task<CommandReply> DoInFolderAsync(string command)
    {
        Screen?.Typed(name, $"hhs {command}");
        return (await RunAsync(command, more: [Caller.In(folder)])).Required();
    }

    /// <summary>Runs a command that must succeed, without showing it: one that is repeated until something has happened.</summary>
    public async Task<CommandReply> LookAsync(string command) => (await RunAsync(command)).Required();

    /// <summary>Shows and runs a command that writes. Each entry counts as acknowledged once it is printed, also if the node is killed then.</summary>
    public Task<CommandReply> TryWriteAsync(string command, string? input = null) => TryAsync(command, input, line => _acknowledged[line.Text("entry")] = true);

    /// <summary>The same where it must succeed; answers the last entry.</summary>
    public async Task<string> WriteAsync(string command, string? input = null) => (await TryWriteAsync(command, input)).Required().Last.Text("entry");

    /// <summary>Shows and starts a command that runs until the node ends.</summary>
    public void Begin(string command)
    {
        Screen?.Typed(name, $"hhs {command} &");
        _ = RunAsync(command, heard: _ => { });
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

    /// <summary>Bytes that it has sent to peers. A process that was killed counts with what it had sent when it was last asked.</summary>
    public async Task<long> BytesSentAsync()
    {
        if (IsRunning) _sentNow = (await LookAsync($"{DemoOrders.Name} bytes")).Last.GetProperty("sent").GetInt64();
        return _sentBefore + _sentNow;
    }

    /// <summary>Runs a command as <see cref="TryAsync"/> does, without showing it.</summary>
    public async Task<CommandReply> RunAsync(
        string command, string? input = null, Action<JsonElement>? heard = null, TimeSpan? patience = null, string[]? more = null)
    {
        var (output, errors) = (new JsonLines(heard), new StringWriter());
        using var interrupt = new CancellationTokenSource(patience ?? Timeout.InfiniteTimeSpan);
        try
        {
            string[] words = [.. TypedLine.Words(command), .. more ?? [], "--json"];
            int? code = await ControlClient.TryRunAsync(folder, words, output, errors, interrupt.Token, new StringReader(input ?? "")).WaitAsync(cancel);
            return new($"{name}: hhs {command}", code, output.Lines, code is null ? "the node does not run" : errors.ToString());
        }
        catch (Exception gone) when (gone is CommandException or IOException or OperationCanceledException)
        {
            cancel.ThrowIfCancellationRequested();
            return new($"{name}: hhs {command}", null, [], gone.Message);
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

/// <summary>State of a node's watched object.</summary>
/// <param name="Entries">Entries that are stored.</param>
/// <param name="Peers">Peers that are connected.</param>
/// <param name="Frontier">Hash of the heads: equal where the logs are equal.</param>
internal sealed record ObjectState(int Entries, int Peers, string Frontier)
{
    public static ObjectState Of(JsonElement line) => new(line.Number("entries"), line.Number("peers"), line.FrontierHash());
}
