using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Node;

/// <summary>The context of a command that a running node executes for another process: the caller's streams, and the node.</summary>
/// <remarks>
/// Commands read and write the console. <see cref="Install"/> redirects the console to the streams of the current command,
/// so that the same code works for local and forwarded commands.
/// </remarks>
/// <param name="In">The caller's standard input.</param>
/// <param name="Out">The caller's standard output.</param>
/// <param name="Error">The caller's standard error.</param>
/// <param name="Node">The node that runs in this process.</param>
/// <param name="Settings">The node's settings.</param>
internal sealed record CommandIo(TextReader In, TextWriter Out, TextWriter Error, HhsNode Node, HhsSettings Settings)
{
    private static readonly AsyncLocal<CommandIo?> Ambient = new();
    private static bool _isInstalled;

    private readonly ConcurrentQueue<Action> _cleanups = new();

    /// <summary>A token that is cancelled when the node stops.</summary>
    public CancellationToken Stopping { get; init; }

    /// <summary>Reads a line that the caller's terminal does not echo.</summary>
    public Func<string?> ReadSecret { get; init; } = In.ReadLine;

    /// <summary>The context of the current command, or null if the command was not forwarded by another process.</summary>
    public static CommandIo? Current => Ambient.Value;

    /// <summary>
    /// The standard output, for writing long results.
    /// Unlike <c>Console.Out</c>, it takes no process-wide lock when a running node executes the command.
    /// So a calling process that stops reading cannot block the node's other commands.
    /// </summary>
    public static TextWriter Output => Current?.Out ?? Console.Out;

    /// <summary>
    /// The standard input of the current command. Unlike <c>Console.In</c>, it takes no process-wide lock when a running node executes the
    /// command. So a command that waits for typed input cannot block the node's other commands.
    /// </summary>
    public static TextReader Input => Current?.In ?? Console.In;

    /// <summary>Runs a forwarded command with this context as <see cref="Current"/>, and then runs the registered cleanups.</summary>
    public Task<int> RunAsync(Func<Task<int>> command) => Task.Run(async () =>
    {
        Ambient.Value = this;
        try
        {
            return await command();
        }
        finally
        {
            while (_cleanups.TryDequeue(out var cleanup)) cleanup();
        }
    });

    /// <summary>
    /// Registers a cleanup that runs when the command ends, even after an error. Cleanups are needed because the node outlives the command.
    /// </summary>
    public void AtEnd(Action cleanup) => _cleanups.Enqueue(cleanup);

    /// <summary>Redirects the console, so that each forwarded command reads and writes its own caller's streams.</summary>
    /// <remarks>
    /// Call this before starting a node, or anything else that writes in the background. Only the first call has an effect.
    /// On Unix, each console write locks <see cref="Console.Out"/> twice. If it is replaced in between, two writing threads can deadlock.
    /// </remarks>
    public static void Install()
    {
        if (Interlocked.Exchange(ref _isInstalled, true)) return;
        Console.SetIn(new AmbientReader(Console.In));
        Console.SetOut(new AmbientWriter(Console.Out, io => io.Out));
        Console.SetError(new AmbientWriter(Console.Error, io => io.Error));
    }

    private sealed class AmbientReader(TextReader console) : TextReader
    {
        public override string? ReadLine() => (Current?.In ?? console).ReadLine();

        public override int Read() => (Current?.In ?? console).Read();
    }

    private sealed class AmbientWriter(TextWriter console, Func<CommandIo, TextWriter> selectWriter) : TextWriter
    {
        private TextWriter To => Current is { } io ? selectWriter(io) : console;

        public override System.Text.Encoding Encoding => console.Encoding;

        public override void Write(char value) => To.Write(value);

        public override void Write(string? value) => To.Write(value);

        public override void WriteLine(string? value) => To.WriteLine(value);

        public override void Flush() => To.Flush();
    }
}
