using System.Collections.Concurrent;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;

namespace Hhs.Node.Output;

/// <summary>Streams of a command that another process asked for, and the running node that it works on.</summary>
/// <remarks>
/// Commands use the console; <see cref="Install"/> makes the console's streams those of the command that is running, so that
/// one command serves both ways of calling it.
/// </remarks>
/// <param name="In">What the caller's standard input supplies.</param>
/// <param name="Out">The caller's standard output.</param>
/// <param name="Error">The caller's standard error.</param>
/// <param name="Node">The node that is running here.</param>
/// <param name="Settings">How it runs.</param>
internal sealed record CommandIo(TextReader In, TextWriter Out, TextWriter Error, HhsNode Node, HhsSettings Settings)
{
    private static readonly AsyncLocal<CommandIo?> Ambient = new();

    private readonly ConcurrentQueue<Action> _cleanups = new();

    /// <summary>Cancelled when the node stops.</summary>
    public CancellationToken Ending { get; init; }

    /// <summary>Reads a line that the caller's terminal does not show.</summary>
    public Func<string?> ReadSecret { get; init; } = In.ReadLine;

    /// <summary>Of the command that is running, if another process asked for it.</summary>
    public static CommandIo? Current => Ambient.Value;

    /// <summary>Standard output for long results. All commands share the console's lock, so a caller that stops reading would hold up the others.</summary>
    public static TextWriter Output => Current?.Out ?? Console.Out;

    /// <summary>Standard input. All commands share the console's lock, so a caller that types nothing would keep the others from reading.</summary>
    public static TextReader Input => Current?.In ?? Console.In;

    /// <summary>Runs a command for another process.</summary>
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

    /// <summary>Undoes something when the command ends, however it ends: the node outlives it.</summary>
    public void AtEnd(Action cleanup) => _cleanups.Enqueue(cleanup);

    /// <summary>From now on the console's streams are those of whoever asked.</summary>
    public static void Install()
    {
        Console.SetIn(new AmbientReader(Console.In));
        Console.SetOut(new AmbientWriter(Console.Out, io => io.Out));
        Console.SetError(new AmbientWriter(Console.Error, io => io.Error));
    }

    private sealed class AmbientReader(TextReader own) : TextReader
    {
        public override string? ReadLine() => (Current?.In ?? own).ReadLine();

        public override int Read() => (Current?.In ?? own).Read();
    }

    private sealed class AmbientWriter(TextWriter own, Func<CommandIo, TextWriter> theirs) : TextWriter
    {
        private TextWriter To => Current is { } io ? theirs(io) : own;

        public override System.Text.Encoding Encoding => own.Encoding;

        public override void Write(char value) => To.Write(value);

        public override void Write(string? value) => To.Write(value);

        public override void WriteLine(string? value) => To.WriteLine(value);

        public override void Flush() => To.Flush();
    }
}
