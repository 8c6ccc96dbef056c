using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Actor.Internal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Node;

namespace Hhs.Bench.Soak;

/// <summary>The node of the soak, in a process of its own, with the control socket of <c>hhs serve</c>. It answers lines on its standard input.</summary>
internal static class SoakNode
{
    /// <summary>Asks for the seconds of processor time used so far.</summary>
    public const string Processor = "processor";

    /// <summary>Asks for <see cref="SoakFigures"/>, once every peer has gone and every object sleeps.</summary>
    public const string AtRest = "at rest";

    public static async Task RunAsync(string folder)
    {
        var settings = new HhsSettings
        {
            DataDirectory = folder, Listen = [new("ws://127.0.0.1:0")], Objects = new() { PassivateAfter = TimeSpan.FromMilliseconds(200) },
        };
        Hhs.Node.CommandIo.Install();
        await using var node = await HhsNode.StartAsync(settings);
        await using var control = ControlServer.Start(node, settings, Hhs.Node.Program.ResolveForwarded)
            ?? throw new InvalidOperationException($"no control socket can be in {folder}");
        Console.WriteLine($"{node.KeyId} {node.Peers.Listening[0]}");
        while (await Console.In.ReadLineAsync() is { } question)
        {
            if (question == AtRest) Console.WriteLine((await MeasureAsync(node)).ToLine());
            else Console.WriteLine(ProcessorSeconds().ToString("R", CultureInfo.InvariantCulture));
        }
    }

    private static double ProcessorSeconds()
    {
        using var self = Process.GetCurrentProcess();
        return self.TotalProcessorTime.TotalSeconds;
    }

    private static async Task<SoakFigures> MeasureAsync(HhsNode node)
    {
        var system = (ActorSystemImpl)node.System;
        var objects = (ActorRefWithCell)await system.ActorSelection("/user/hhs/objects").ResolveOne(TimeSpan.FromMinutes(1));
        // One child is the channel of all that sleep.
        while (((ActorCell)objects.Underlying).GetChildren().Count() > 1 || (await node.Peers.ListAsync()).Count > 0) await Task.Delay(50);
        GC.Collect();
        GC.WaitForPendingFinalizers();
        long heap = GC.GetTotalMemory(forceFullCollection: true);
        using var self = Process.GetCurrentProcess();
        return new(heap, self.WorkingSet64, self.Threads.Count, self.HandleCount, Count(system.Guardian) + Count(system.SystemGuardian));
    }

    private static int Count(IActorRef actor) => 1 + (actor is ActorRefWithCell { Underlying: ActorCell cell } ? cell.GetChildren().Sum(Count) : 0);
}

/// <summary>What the node holds when it has nothing to do.</summary>
/// <param name="Heap">Bytes of managed heap after a full collection.</param>
/// <param name="Resident">Bytes of the working set.</param>
/// <param name="Threads">Threads.</param>
/// <param name="Files">Open files and sockets.</param>
/// <param name="Actors">Actors, Akka's own included.</param>
internal sealed record SoakFigures(long Heap, long Resident, int Threads, int Files, int Actors)
{
    public string ToLine() => $"{Heap} {Resident} {Threads} {Files} {Actors}";

    public static SoakFigures FromLine(string line)
    {
        long[] said = [.. line.Split(' ').Select(word => long.Parse(word, CultureInfo.InvariantCulture))];
        return new(said[0], said[1], (int)said[2], (int)said[3], (int)said[4]);
    }
}
