using System.Globalization;
using System.Text.Json.Nodes;
using Akka.Actor;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Types.Space;

namespace Hhs.Node;

/// <summary>The hidden command <c>hhs demo-order WORD ...</c>, for the few operations that demos need and no regular command offers.</summary>
internal static class DemoHelperCommand
{
    public static Command Make()
    {
        var words = new Argument<string[]>("WORD");
        var command = new Command(Name, "Have a node of 'hhs demo' do what no other command does") { words };
        command.Hidden = true;
        command.SetAction(async (parsed, cancel) =>
        {
            if (CommandIo.Current is not { } io || !DemoNodeCommand.IsRunning) throw CommandException.NotFound("no node of a demo runs here");
            switch (parsed.GetValue(words))
            {
                case ["watch", var name]: await WatchAsync(io, name, cancel); break;
                case ["trace"]: await TraceAsync(io, cancel); break;
                case ["bytes"]: Print(io, new() { ["sent"] = DemoNodeCommand.BytesSent }); break;   // 'hhs top' shows only rates, not this total.
                case ["settled", var name]: await PrintSettledAsync(io, await OpenAsync(io.Node, name)); break;
                case ["unchecked", var name, var json]: await WriteUncheckedAsync(io, await OpenAsync(io.Node, name), json); break;
                case ["fill", var count]: await ArchiveCards.FillAsync(io.Node, Number(count), cancel); break;
                case ["cards", var count]: Print(io, await ArchiveCards.ReadAsync(await OpenAsync(io.Node, ArchiveCards.Name), Number(count))); break;
                default: throw CommandException.BadInput("a node of a demo has no such order");
            }
            return ExitCode.Ok;
        });
        return command;
    }

    // Prints the object's entry count, heads and peer count whenever the counts change.
    // A demo uses this output to pick the moment to kill a node in the middle of a sync.
    // The status line of 'hhs serve' is updated too rarely for that.
    private static async Task WatchAsync(CommandIo io, string name, CancellationToken cancel)
    {
        while (new ObjectNames(io.Node.Journal).Find(name) is null) await Task.Delay(IdlePauseMs, cancel);
        var watched = await OpenAsync(io.Node, name);
        (int Entries, int Peers) printed = default;
        while (true)
        {
            var status = await watched.StatusAsync(cancel);
            var now = (status.Entries, Peers: (await io.Node.Peers.ListAsync(cancel)).Count);
            if (now != printed)
                Print(io, new() { ["entries"] = now.Entries, ["peers"] = now.Peers, ["frontier"] = JsonLine.Array(status.Frontier, head => head.ToString()) });
            await Task.Delay(now == printed ? IdlePauseMs : BusyPauseMs, cancel);
            printed = now;
        }
    }

    // Prints each arrival of entries with the peer that delivered them, which the log does not record.
    // It first prints a line without entries, to tell the demo that tracing has started.
    private static async Task TraceAsync(CommandIo io, CancellationToken cancel)
    {
        var listener = io.Node.System.ActorOf(Props.Create(() => new Arrivals(io)));
        io.AtEnd(() => io.Node.System.Stop(listener));
        io.Node.System.EventStream.Subscribe(listener, typeof(GossipProtocol.Arrived));
        Print(io, new() { ["entries"] = new JsonArray() });
        await Task.Delay(Timeout.InfiniteTimeSpan, cancel);
    }

    // Prints the explanation (as from 'hhs explain') of every entry of a space, in the total order on which all nodes agree.
    // 'hhs log' is not enough, because it uses the local order of arrival.
    private static async Task PrintSettledAsync(CommandIo io, ObjectHandle handle)
    {
        var text = new ExplanationText(await (await SpaceCommand.OpenAsync(handle)).MembersAsync());
        Print(io, new() { ["entries"] = JsonLine.Array(await handle.AskAsync<List<Explanation>>(new Settled()), text.Json) });
    }

    // Writes to a group as a modified app would, without asking the rules first.
    private static async Task WriteUncheckedAsync(CommandIo io, ObjectHandle space, string json) =>
        Print(io, new() { ["entry"] = (await space.ApplyAsync(new Unchecked(Values.ParseJson(json, "the payload")))).ToString() });

    private static Task<ObjectHandle> OpenAsync(HhsNode node, string name) => node.OpenAsync(new ObjectNames(node.Journal).Resolve(name));

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static void Print(CommandIo io, JsonObject line) => io.Out.WriteLine(JsonLine.Of(line));

    private sealed class Arrivals : ReceiveActor
    {
        public Arrivals(CommandIo io) => Receive<GossipProtocol.Arrived>(arrived =>
            Print(io, new() { ["from"] = arrived.From.ToString(), ["entries"] = JsonLine.Array(arrived.Entries, entry => entry.Hash.ToString()) }));
    }

    private sealed record Unchecked(Literal Payload) : IObjectCommand
    {
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            why = default;
            return Payload;
        }
    }

    private sealed record Settled : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at)
        {
            var settled = ((ReplicatedSpace)target).Settle(at);
            return settled.Order.Select(entry => settled.Explain(entry)!).ToList();
        }
    }

    public const string Name = "demo-order";
    private const int BusyPauseMs = 20;
    private const int IdlePauseMs = 100;
}
