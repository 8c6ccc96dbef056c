using System.Diagnostics.Metrics;
using Hhs.Actors.Telemetry;

namespace Hhs.Node;

/// <summary>The hidden command <c>hhs demo-node -- serve ...</c>, which runs a command such as <c>serve</c> or <c>tracker</c> for a demo.</summary>
/// <remarks>The process exits when its standard input closes, so a killed demo leaves no processes behind. It also counts the bytes sent to peers.</remarks>
internal static class DemoNodeCommand
{
    private static long _bytesSent;

    /// <summary>Whether this process is a node of a demo.</summary>
    public static bool IsRunning { get; private set; }

    public static long BytesSent => Interlocked.Read(ref _bytesSent);

    /// <summary>Builds the command.</summary>
    /// <param name="execute">Runs a command line of <c>hhs</c>.</param>
    public static Command Make(Func<string[], CancellationToken, Task<int>> execute)
    {
        var words = new Argument<string[]>("COMMAND") { Arity = ArgumentArity.OneOrMore };
        var command = new Command(Name, "Run a node for 'hhs demo'") { words };
        command.Hidden = true;
        command.SetAction(async (parsed, cancel) =>
        {
            IsRunning = true;
            new Thread(ExitWithInput) { IsBackground = true }.Start();
            using var meter = new MeterListener { InstrumentPublished = ListenToBytes };
            meter.SetMeasurementEventCallback<long>((_, bytes, _, _) => Interlocked.Add(ref _bytesSent, bytes));
            meter.Start();
            return await execute(parsed.GetValue(words)!, cancel);
        });
        return command;
    }

    private static void ExitWithInput()
    {
        Console.OpenStandardInput().CopyTo(Stream.Null);
        Environment.Exit(ExitCode.Interrupted);
    }

    private static void ListenToBytes(Instrument instrument, MeterListener listener)
    {
        if (instrument is { Meter.Name: HhsMeter.Name, Name: "hhs.transport.bytes_sent" }) listener.EnableMeasurementEvents(instrument);
    }

    public const string Name = "demo-node";
}
