using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Peer;
using Hhs.Replicas;

namespace Hhs.Fuzz.Tests;

internal static partial class Parsers
{
    private static IEnumerable<Parser> OfPages() =>
    [
        new("page-calls", [], () => Texts(
            "peer.named {\"name\":\"a\",\"type\":\"record\"}\nmap.put {\"key\":\"1\",\"item\":{\"n\":1}}\nmap.all {}\nmap.remove {\"key\":\"1\"}\nobject.log {}",
            "peer.named {\"name\":\"a\",\"type\":\"text\"}\ntext.insert {\"index\":0,\"text\":\"word\"}\ntext.delete {\"index\":1,\"count\":2}\ntext.all {}\nobject.status {}",
            "peer.named {\"name\":\"a\",\"type\":\"list\"}\nlist.insert {\"index\":0,\"items\":[1,2]}\nlist.move {\"from\":0,\"before\":2}\nlist.all {}",
            "peer.named {\"name\":\"a\",\"type\":\"space\"}\nspace.add {\"name\":\"stock\",\"type\":\"counter\",\"seed\":\"s\"}\nspace.transact {\"require\":[[\"stock\",\"atLeast\",\"0\"]],\"do\":[[\"stock\",\"add\",5]]}",
            "peer.named {\"name\":\"a\",\"type\":\"capabilities\"}\ncapabilities.define {\"capability\":\"c\"}\ncapabilities.all {}",
            string.Join('\n', CallTable.All.Select(call => call.Name).Order(StringComparer.Ordinal).Select(name => name + " {}"))), Call) { BytesPerByte = 20_000, BytesFree = 8 << 20, Pace = 500, LengthMax = 4 << 10 },
    ];

    // A call a line, each about the object that the last one has answered.
    private static Reading Call(byte[] bytes)
    {
        var peer = new LoopPeer(new MemoryJournal(), _ => throw new IOException("nobody is there"), environment: new(new StoppedTime(), new Same(), IsStepped: true));
        Literal? id = null;
        int done = 0, refused = 0, waiting = 0;
        foreach (string line in Text(bytes).Split('\n'))
        {
            string[] parts = line.Split(' ', 2);
            if (!LiteralReader.TryRead(Utf8(parts[^1]), out var read, out _) || read is not Literal.Map arguments) continue;
            if (id is not null && !arguments.Has("id")) arguments = arguments.With("id", id);
            try
            {
                var answer = CallTable.InvokeAsync(peer, parts[0], arguments);
                while (!answer.IsCompleted && peer.Loop.Step()) { }
                if (!answer.IsCompleted)
                {
                    waiting++;
                    continue;
                }
                if (answer.GetAwaiter().GetResult() is Literal.Map told && told["id"] is { } object1) id = object1;
                done++;
            }
            catch (Exception no) when (no is HhsException or JournalException)
            {
                refused++;
            }
        }
        return Reading.Taken(null, $"{done} {refused} {waiting}");
    }

    /// <summary>Clock that stands still: what waits for a time is not done.</summary>
    private sealed class StoppedTime : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch;

        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) => new Never();

        private sealed class Never : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period) => true;

            public void Dispose() { }

            public ValueTask DisposeAsync() => default;
        }
    }
}
