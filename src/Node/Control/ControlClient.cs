using System.Net.Sockets;

namespace Hhs.Node;

/// <summary>The client of the control socket. It forwards a command to the running node that has the store open.</summary>
internal static class ControlClient
{
    /// <summary>
    /// Runs a command in the running node, with this process's input and output. Returns the exit code, or null if no node serves the store.
    /// </summary>
    /// <param name="dataDirectory">The folder of the store.</param>
    /// <param name="arguments">The command line.</param>
    /// <param name="resumeAdvice">Advice that is appended to the error if the node stops during the command. It may be empty.</param>
    /// <param name="cancel">Cancels the wait, and the command in the node.</param>
    public static Task<int?> TryRunAsync(string dataDirectory, string[] arguments, string resumeAdvice, CancellationToken cancel) =>
        !HasSocket(dataDirectory) ? Task.FromResult<int?>(null)
            : TryRunAsync(dataDirectory, arguments, new(Console.In, IsTerminal: !Console.IsInputRedirected), resumeAdvice, Console.Out, Console.Error, cancel);

    /// <summary>
    /// Runs a command in the running node, and writes its output to the given writers. Returns the exit code, or null if no node serves the store.
    /// </summary>
    public static Task<int?> TryRunAsync(
        string dataDirectory, string[] arguments, TextWriter output, TextWriter errors, CancellationToken cancel, TextReader? input = null) =>
        TryRunAsync(dataDirectory, arguments, new(input ?? TextReader.Null, IsTerminal: false), "", output, errors, cancel);

    private static async Task<int?> TryRunAsync(
        string dataDirectory, string[] arguments, CallerInput.Source input, string resumeAdvice, TextWriter output, TextWriter errors, CancellationToken cancel)
    {
        using var socket = Connect(dataDirectory);
        if (socket is null) return null;
        await using var stream = new NetworkStream(socket);
        using var reader = new StreamReader(stream);
        // Ctrl-C closes only the sending side of the socket. The node then cancels the command, and can still report the work that it finished.
        using var gracePeriod = new CancellationTokenSource();
        using var interrupted = cancel.Register(() =>
        {
            CloseSendSide(socket);
            gracePeriod.CancelAfter(CancelGracePeriod);
        });
        bool hasStarted = false;
        if (TrySendCommand(stream, arguments))
        {
            var forwarder = new CallerInput(input, new(stream));
            while (await ReadLineAsync(reader, gracePeriod.Token) is { } line)
            {
                hasStarted = true;
                switch (ControlMessage.FromLine(line))
                {
                    case ControlMessage.Output(var text): output.Write(text); break;
                    case ControlMessage.Error(var text): errors.Write(text); break;
                    case ControlMessage.Wanted(var isSecret): forwarder.SupplyLine(isSecret); break;
                    case ControlMessage.Exit(var code): return code;
                }
            }
        }
        cancel.ThrowIfCancellationRequested();
        // A node that sent no message has not started the command, usually because the node was stopping.
        if (!hasStarted) return null;
        throw new CommandException(ExitCode.Store,
            $"the node that holds the store has stopped: repeat the command. Acknowledged writes are stored{resumeAdvice}");
    }

    /// <summary>Returns whether a running node accepts commands for the store.</summary>
    public static bool IsServed(string dataDirectory)
    {
        using var socket = Connect(dataDirectory);
        return socket is not null;
    }

    // Returns whether the control socket's file exists. Usually it does not, and checking first then saves the time to load the networking assemblies.
    private static bool HasSocket(string dataDirectory) => ControlServer.PathFitsIn(dataDirectory) && File.Exists(ControlServer.PathIn(dataDirectory));

    private static Socket? Connect(string dataDirectory)
    {
        if (!HasSocket(dataDirectory)) return null;
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(ControlServer.PathIn(dataDirectory)));
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();   // Nobody listens: a killed node has left the socket file behind.
            return null;
        }
    }

    private static bool TrySendCommand(Stream stream, string[] arguments)
    {
        try
        {
            new ControlOutput(stream).Send(new ControlMessage.Run(arguments));
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    // Returns null when the connection ends. A node that exits without reading all input resets the connection, which counts as an end too.
    private static async Task<string?> ReadLineAsync(StreamReader reader, CancellationToken cancel)
    {
        try
        {
            return await reader.ReadLineAsync(cancel);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static void CloseSendSide(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            // The node has already closed the connection.
        }
    }

    // The time that a busy node gets after Ctrl-C to finish the writes that it has begun. A second Ctrl-C ends the process at once.
    private static readonly TimeSpan CancelGracePeriod = TimeSpan.FromMinutes(1);
}
