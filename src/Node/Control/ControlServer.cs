using System.Collections.Concurrent;
using System.Net.Sockets;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Node.Control;

/// <summary>Commands that a running node carries out on its store for other processes.</summary>
/// <param name="arguments">A command line.</param>
/// <returns>A function that runs the command and answers its exit code; null if it is no such command.</returns>
internal delegate Func<CancellationToken, Task<int>>? StoreCommands(string[] arguments);

/// <summary>Control socket of a running node: other commands of this machine's user work on its store by it.</summary>
/// <remarks>
/// A Unix socket in the data folder, which only its owner may use. Whoever has the store's lock may replace a socket that an
/// earlier process left behind.
/// </remarks>
internal sealed class ControlServer : IAsyncDisposable
{
    private readonly HhsNode _node;
    private readonly HhsSettings _settings;
    private readonly StoreCommands _commands;
    private readonly Socket _listener;
    private readonly string _path;
    private readonly CancellationTokenSource _ending = new();
    private readonly ConcurrentDictionary<Task, bool> _running = [];
    private readonly Task _accepting;
    private volatile bool _closed;

    private ControlServer(HhsNode node, HhsSettings settings, StoreCommands commands, Socket listener, string path)
    {
        (_node, _settings, _commands, _listener, _path) = (node, settings, commands, listener, path);
        _accepting = AcceptAsync();
    }

    /// <summary>The socket of a data folder.</summary>
    public static string PathIn(string dataDirectory) => Path.Combine(dataDirectory, "control.sock");

    /// <summary>Whether a socket can be there: the system bounds the length of its path.</summary>
    public static bool CanBeIn(string dataDirectory) => System.Text.Encoding.UTF8.GetByteCount(PathIn(dataDirectory)) <= PathBytesMax;

    /// <summary>Listens; null where no socket can be. The node then works without it, and <c>warn</c> is told why.</summary>
    public static ControlServer? Start(HhsNode node, HhsSettings settings, StoreCommands commands, Action<string>? warn = null)
    {
        if (settings.DataDirectory is not { } folder) return null;
        string path = PathIn(folder);
        Socket? listener = null;
        try
        {
            if (!CanBeIn(folder)) throw new PathTooLongException($"its path has more than {PathBytesMax} bytes");
            File.Delete(path);
            listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            listener.Bind(new UnixDomainSocketEndPoint(path));
            if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            listener.Listen(WaitingMax);
        }
        catch (Exception failure) when (failure is SocketException or IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            listener?.Dispose();   // some file systems have no sockets, such as Windows' drives under WSL
            warn?.Invoke($"other commands cannot reach this node, since {path} cannot be a socket: {failure.Message.TrimEnd('.')}. "
                + "Stop the node before you write or ask for its peers, or move the data folder to a short path on a local disk");
            return null;
        }
        CommandIo.Install();
        return new(node, settings, commands, listener, path);
    }

    private async Task AcceptAsync()
    {
        while (true)
        {
            Socket caller;
            try
            {
                caller = await _listener.AcceptAsync();
            }
            catch (Exception) when (_closed)
            {
                return;
            }
            catch (SocketException)
            {
                await Task.Delay(AcceptAgain);   // too many files are open, say
                continue;
            }
            var serving = ServeAsync(caller);
            _running.TryAdd(serving, true);
            _ = serving.ContinueWith(done => _running.TryRemove(done, out _), TaskScheduler.Default);
        }
    }

    private async Task ServeAsync(Socket caller)
    {
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(_ending.Token);
        await using var stream = new NetworkStream(caller, ownsSocket: true);
        using var reader = new StreamReader(stream);
        var output = new ControlOutput(stream);
        try
        {
            if (await reader.ReadLineAsync(cancel.Token) is not { } line) return;
            if (ControlMessage.FromLine(line) is not ControlMessage.Run { Arguments: not null } run) return;
            if (_commands(run.Arguments) is not { } command) return;
            cancel.Token.ThrowIfCancellationRequested();
            output.Say(new ControlMessage.Begun(AsksForInput: true));
            using var input = new ControlInput(output);
            var feeding = FeedAsync(reader, input, cancel);
            var results = output.Of(text => new ControlMessage.Output(text));
            var errors = output.Of(text => new ControlMessage.Error(text));
            var io = new CommandIo(input, results, errors, _node, _settings)
            {
                Ending = _ending.Token, ReadSecret = input.ReadSecret,
            };
            int code = await io.RunAsync(() => command(cancel.Token));
            output.Say(new ControlMessage.Exit(code));
            cancel.Cancel();
            await feeding;
        }
        catch (Exception end) when (end is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // The caller has gone; what it had acknowledged is stored.
        }
    }

    private static async Task FeedAsync(StreamReader reader, ControlInput input, CancellationTokenSource cancel)
    {
        try
        {
            while (await reader.ReadLineAsync(cancel.Token) is { } line)
            {
                switch (ControlMessage.FromLine(line))
                {
                    case ControlMessage.Input(var supplied): await Task.Run(() => input.Supply(supplied, cancel.Token)); break;
                    case ControlMessage.Unreadable(var why): input.End(why); break;
                    default: input.End(); break;
                }
            }
            cancel.Cancel();   // the caller hung up: Ctrl-C there
        }
        catch (Exception end) when (end is IOException or OperationCanceledException or ObjectDisposedException)
        {
            cancel.Cancel();
        }
        finally
        {
            input.End();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _closed = true;
        _listener.Dispose();
        await _accepting;
        // Most are done in a moment. One can go on until it is told to stop, or wait a minute for an object of another node, and has acknowledged nothing.
        await Task.WhenAll(_running.Keys).WaitAsync(CommandsEnd).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ending.Cancel();
        // A command that still runs is writing, on a busy machine. Without an answer its caller does not know whether the write is stored.
        await Task.WhenAll(_running.Keys).WaitAsync(WritesEnd).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            File.Delete(_path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The folder has gone, or its disk, and the socket with it.
        }
        _ending.Dispose();
    }

    private static readonly TimeSpan AcceptAgain = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CommandsEnd = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WritesEnd = TimeSpan.FromSeconds(6);   // with the other, less than the ten after which Docker kills
    private const int WaitingMax = 256;   // one more would be told that no node is here
    private const int PathBytesMax = 104;   // the least of the common systems
}
