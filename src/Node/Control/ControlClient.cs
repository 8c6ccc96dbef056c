using System.Net.Sockets;

namespace Hhs.Node.Control;

/// <summary>Client of the control socket: has a command run by the node that holds the store.</summary>
internal static class ControlClient
{
    /// <summary>Runs it there, with this process's input and output; null when no node is running on the store.</summary>
    /// <param name="dataDirectory">The folder of the store.</param>
    /// <param name="arguments">The command.</param>
    /// <param name="howToGoOn">What the user is told to do if the node stops meanwhile; a sentence, or nothing.</param>
    /// <param name="cancel">Ends the command, too.</param>
    public static Task<int?> TryRunAsync(string dataDirectory, string[] arguments, string howToGoOn, CancellationToken cancel) =>
        !HasSocket(dataDirectory) ? Task.FromResult<int?>(null)
            : TryRunAsync(dataDirectory, arguments, new(Console.In, IsTerminal: !Console.IsInputRedirected), howToGoOn, Console.Out, Console.Error, cancel);

    /// <summary>Runs a command there for who reads what it says; null when no node is running on the store.</summary>
    public static Task<int?> TryRunAsync(
        string dataDirectory, string[] arguments, TextWriter output, TextWriter errors, CancellationToken cancel, TextReader? input = null) =>
        TryRunAsync(dataDirectory, arguments, new(input ?? TextReader.Null, IsTerminal: false), "", output, errors, cancel);

    private static async Task<int?> TryRunAsync(
        string dataDirectory, string[] arguments, CallerInput.Source input, string howToGoOn, TextWriter output, TextWriter errors, CancellationToken cancel)
    {
        using var socket = Connect(dataDirectory);
        if (socket is null) return null;
        await using var stream = new NetworkStream(socket);
        using var reader = new StreamReader(stream);
        // The node is told of Ctrl-C by the end of what we say, and can still tell what it has done.
        using var patience = new CancellationTokenSource();
        using var interrupted = cancel.Register(() =>
        {
            HangUp(socket);
            patience.CancelAfter(LastWords);
        });
        bool begun = false;
        if (Ask(stream, arguments))
        {
            var supply = new CallerInput(input, new(stream));
            while (await NextAsync(reader, patience.Token) is { } line)
            {
                begun = true;
                switch (ControlMessage.FromLine(line))
                {
                    case ControlMessage.Output(var text): output.Write(text); break;
                    case ControlMessage.Error(var text): errors.Write(text); break;
                    case ControlMessage.Begun(AsksForInput: false): supply.ToOlderRelease(arguments); break;
                    case ControlMessage.Wanted(var isSecret): supply.Answer(isSecret); break;
                    case ControlMessage.Exit(var code): return code;
                }
            }
        }
        cancel.ThrowIfCancellationRequested();
        // A node that was stopping has done nothing then.
        if (!begun) return null;
        throw new CommandException(ExitCode.Store, $"the node that holds the store has stopped: repeat the command. Acknowledged writes are stored{howToGoOn}");
    }

    /// <summary>Whether a node that takes commands runs on the store.</summary>
    public static bool IsServed(string dataDirectory)
    {
        using var socket = Connect(dataDirectory);
        return socket is not null;
    }

    // Asked first: most commands find none, and need load nothing of the network.
    private static bool HasSocket(string dataDirectory) => ControlServer.CanBeIn(dataDirectory) && File.Exists(ControlServer.PathIn(dataDirectory));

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
            socket.Dispose();   // the file was left behind by a process that was killed
            return null;
        }
    }

    private static bool Ask(Stream stream, string[] arguments)
    {
        try
        {
            new ControlOutput(stream).Say(new ControlMessage.Run(arguments));
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    // A node that ends with something of ours unread resets the connection.
    private static async Task<string?> NextAsync(StreamReader reader, CancellationToken cancel)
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

    private static void HangUp(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            // The node has gone.
        }
    }

    private static readonly TimeSpan LastWords = TimeSpan.FromMinutes(1);   // what a busy node has begun to store; a second Ctrl-C does not wait
}
