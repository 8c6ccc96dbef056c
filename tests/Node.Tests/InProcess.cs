using System.Text;
using System.Threading.Channels;

[assembly: AssemblyFixture(typeof(Hhs.Node.Tests.InProcess.ConsoleRedirection))]

namespace Hhs.Node.Tests;

/// <summary>Commands run in the test's own process: the same code behind the same entry point, without the half second, or two for a node, that a process takes to start.</summary>
/// <remarks>That the executable itself does the same is tested by ExecutableTests, and wherever a test starts a process.</remarks>
internal static class InProcess
{
    private static readonly AsyncLocal<Streams?> Current = new();

    /// <summary>Redirects the console before any test can write to it. <see cref="CommandIo.Install"/> gives the reason.</summary>
    internal sealed class ConsoleRedirection
    {
        public ConsoleRedirection()
        {
            Console.SetIn(new Input(Console.In));
            Console.SetOut(new Output(Console.Out, streams => streams.Output));
            Console.SetError(new Output(Console.Error, streams => streams.Errors));
            CommandIo.Install();
        }
    }

    public static Task<HhsProcess.Outcome> RunAsync(params string[] arguments) => RunAsync(arguments, Hang.Wait, TestContext.Current.CancellationToken);

    /// <summary>Runs a command until it ends, or Ctrl-C; it waits so long for whoever has the store.</summary>
    public static Task<HhsProcess.Outcome> RunAsync(string[] arguments, TimeSpan patience, CancellationToken interrupt) => RunAsync(arguments, patience, new StringWriter(), interrupt);

    private static Task<HhsProcess.Outcome> RunAsync(string[] arguments, TimeSpan patience, TextWriter output, CancellationToken interrupt) => Task.Run(async () =>
    {
        var errors = new StringWriter();
        Current.Value = new(TextWriter.Synchronized(output), TextWriter.Synchronized(errors));
        int code = await Program.ExecuteAsync(arguments, patience, interrupt);
        return new HhsProcess.Outcome(code, output.ToString()!, errors.ToString());
    });

    /// <summary>A command that goes on until it is stopped, such as a node: for tests that are about whoever talks to it.</summary>
    /// <remarks>What it writes to the standard error, its signals and its metrics are those of a process: tests of these start one.</remarks>
    internal sealed class Ongoing : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly Lines _lines = new();
        private readonly Task<HhsProcess.Outcome> _running;

        public Ongoing(params string[] arguments) => _running = RunToEndAsync(arguments);

        /// <summary>Reads lines up to the first that has a text.</summary>
        public async Task<string> LineWithAsync(string text)
        {
            await foreach (string line in _lines.Written.Reader.ReadAllAsync(TestContext.Current.CancellationToken))
            {
                if (line.Contains(text, StringComparison.Ordinal)) return line;
            }
            throw new InvalidOperationException($"no line with '{text}': {(await _running).Errors}");
        }

        /// <summary>Does what Ctrl-C does; answers the exit code.</summary>
        public async Task<int> StopAsync()
        {
            await _stop.CancelAsync();
            return (await _running).Code;
        }

        public async ValueTask DisposeAsync()
        {
            await StopAsync();
            _stop.Dispose();
        }

        private async Task<HhsProcess.Outcome> RunToEndAsync(string[] arguments)
        {
            try
            {
                return await RunAsync(arguments, Hang.Wait, _lines, _stop.Token);
            }
            finally
            {
                _lines.Written.Writer.Complete();
            }
        }
    }

    private sealed class Lines : TextWriter
    {
        private readonly StringBuilder _line = new();

        public Channel<string> Written { get; } = Channel.CreateUnbounded<string>();

        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value)
        {
            if (value != '\n')
            {
                _line.Append(value);
                return;
            }
            Written.Writer.TryWrite(_line.ToString().TrimEnd('\r'));
            _line.Clear();
        }
    }

    private sealed record Streams(TextWriter Output, TextWriter Errors);

    private sealed class Input(TextReader own) : TextReader
    {
        public override string? ReadLine() => Current.Value is null ? own.ReadLine() : null;

        public override int Read() => Current.Value is null ? own.Read() : -1;
    }

    private sealed class Output(TextWriter own, Func<Streams, TextWriter> theirs) : TextWriter
    {
        private TextWriter To => Current.Value is { } streams ? theirs(streams) : own;

        public override Encoding Encoding => own.Encoding;

        public override void Write(char value) => To.Write(value);

        public override void Write(string? value) => To.Write(value);

        public override void WriteLine(string? value) => To.WriteLine(value);

        public override void Flush() => To.Flush();
    }
}
