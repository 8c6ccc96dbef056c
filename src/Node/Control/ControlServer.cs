using System.Collections.Concurrent;
using System.Net.Sockets;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Node;

/// <summary>Resolves a command line that another process has sent to a running node.</summary>
/// <param name="arguments">The command line.</param>
/// <returns>A function that runs the command and returns its exit code, or null if a running node cannot execute this command.</returns>
internal delegate Func<CancellationToken, Task<int>>? StoreCommands(string[] arguments);

/// <summary>
/// The control socket of a running node. Other <c>hhs</c> processes of the same user send their commands to it, because the node has locked the store.
/// </summary>
/// <remarks>
/// It is a Unix socket in the data folder, and only its owner may use it.
/// The process that holds the store's lock may replace a socket file that an earlier process left behind.
/// </remarks>
internal sealed class ControlServer : IAsyncDisposable
{
    private readonly HhsNode _node;
    private readonly HhsSettings _settings;
    private readonly StoreCommands _commands;
    private readonly Socket _listener;
    private readonly string _path;
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<Task, bool> _running = [];
    private readonly Task _accepting;
    private volatile bool _closed;

    private ControlServer(HhsNode node, HhsSettings settings, StoreCommands commands, Socket listener, string path)
    {
        (_node, _settings, _commands, _listener, _path) = (node, settings, commands, listener, path);
        _accepting = AcceptAsync();
    }

    /// <summary>Returns the path of the control socket in a data folder.</summary>
    public static string PathIn(string dataDirectory) => Path.Combine(dataDirectory, "control.sock");

    /// <summary>Returns whether the socket's path in a data folder is within the operating system's length limit.</summary>
    public static bool PathFitsIn(string dataDirectory) => System.Text.Encoding.UTF8.GetByteCount(PathIn(dataDirectory)) <= PathBytesMax;

    /// <summary>
    /// Starts listening. Returns null if the node has no data folder, or if the socket cannot be created.
    /// In the second case <c>warn</c> gets the reason, and the node runs without the socket.
    /// </summary>
    /// <remarks>Call <see cref="CommandIo.Install"/> before you start the node.</remarks>
    public static ControlServer? Start(HhsNode node, HhsSettings settings, StoreCommands commands, Action<string>? warn = null)
    {
        if (settings.DataDirectory is not { } folder) return null;
        string path = PathIn(folder);
        Socket? listener = null;
        try
        {
            if (!PathFitsIn(folder)) throw new PathTooLongException($"its path has more than {PathBytesMax} bytes");
            File.Delete(path);
            listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            listener.Bind(new UnixDomainSocketEndPoint(path));
            if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            listener.Listen(Backlog);
        }
        catch (Exception failure) when (failure is SocketException or IOException or UnauthorizedAccessException or ArgumentOutOfRangeException)
        {
            listener?.Dispose();   // Run without the socket. Some file systems do not support sockets, such as Windows drives under WSL.
            warn?.Invoke($"other commands cannot reach this node, since {path} cannot be a socket: {failure.Message.TrimEnd('.')}. "
                + "Stop the node before you write or ask for its peers, or move the data folder to a short path on a local disk");
            return null;
        }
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
                await Task.Delay(AcceptRetryDelay);   // The error may be temporary, for example if too many files are open.
                continue;
            }
            var serving = ServeAsync(caller);
            _running.TryAdd(serving, true);
            _ = serving.ContinueWith(done => _running.TryRemove(done, out _), TaskScheduler.Default);
        }
    }

    private async Task ServeAsync(Socket caller)
    {
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        await using var stream = new NetworkStream(caller, ownsSocket: true);
        using var reader = new StreamReader(stream);
        var output = new ControlOutput(stream);
        try
        {
            if (await reader.ReadLineAsync(cancel.Token) is not { } line) return;
            if (ControlMessage.FromLine(line) is not ControlMessage.Run { Arguments: not null } run) return;
            if (_commands(run.Arguments) is not { } command) return;
            cancel.Token.ThrowIfCancellationRequested();
            output.Send(new ControlMessage.Begun());
            using var input = new ControlInput(output);
            var receiving = ReceiveInputAsync(reader, input, cancel);
            var results = output.CreateWriter(text => new ControlMessage.Output(text));
            var errors = output.CreateWriter(text => new ControlMessage.Error(text));
            var io = new CommandIo(input, results, errors, _node, _settings)
            {
                Stopping = _stopping.Token, ReadSecret = input.ReadSecret,
            };
            int code = await io.RunAsync(() => command(cancel.Token));
            output.Send(new ControlMessage.Exit(code));
            cancel.Cancel();
            await receiving;
        }
        catch (Exception end) when (end is IOException or OperationCanceledException or ObjectDisposedException)
        {
            // The caller has disconnected, or the node is stopping. No cleanup is needed, because every write that was acknowledged is already stored.
        }
    }

    private static async Task ReceiveInputAsync(StreamReader reader, ControlInput input, CancellationTokenSource cancel)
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
            cancel.Cancel();   // The caller closed its side of the connection, which signals Ctrl-C.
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
        // Give running commands a moment to finish, then cancel them. Most finish at once, and a longer wait would not help the others.
        // Some run until they are cancelled. Some wait up to a minute for another cluster node, but have acknowledged no write yet.
        await Task.WhenAll(_running.Keys).WaitAsync(CommandsTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Cancel();
        // Wait again, for commands that are in the middle of a write and could not stop at once.
        // Otherwise their callers would never learn whether the write was stored.
        await Task.WhenAll(_running.Keys).WaitAsync(WritesTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            File.Delete(_path);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The folder or its disk no longer exists, so the socket file is gone too.
        }
        _stopping.Dispose();
    }

    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CommandsTimeout = TimeSpan.FromSeconds(2);
    // How long the shutdown waits for writes in progress.
    // Together with CommandsTimeout, it stays below the 10 seconds that Docker allows a container to stop.
    private static readonly TimeSpan WritesTimeout = TimeSpan.FromSeconds(6);
    private const int Backlog = 256;   // It is large, because a caller whose connection is refused assumes that no node is running.
    private const int PathBytesMax = 104;   // The lowest limit for a Unix socket's path among common operating systems.
}
