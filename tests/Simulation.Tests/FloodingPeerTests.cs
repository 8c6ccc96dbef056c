using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Protocols;
using Hhs.Protocols.Sync;

namespace Hhs.Simulation.Tests;

/// <summary>Sixty strangers fill whatever a node keeps of what it cannot use, each kind by itself; what an honest peer writes has to come through.</summary>
public class FloodingPeerTests
{
    [Theory]
    [InlineData(nameof(Trick.Waits))]
    [InlineData(nameof(Trick.LeadsNowhere))]
    [InlineData(nameof(Trick.HeadersWithoutEnd))]
    [InlineData(nameof(Trick.IsRefused))]
    [InlineData(nameof(Trick.SaysNothing))]
    [Trait("Category", "Long")]
    public void An_honest_peers_writes_arrive_promptly_while_sixty_hostile_peers_flood_the_receiver(string trick)
    {
        var world = new World(1) { IsTraced = false };
        // A small part of the usual room, so that they fill it soon.
        var settings = SyncSettings.Default with { PendingEntriesMax = 5_000, PendingEntriesPerPeerMax = 3_000, PendingPayloadBytesMax = 1 << 20, WaitingBytesMax = 100_000 };
        NativeNode ann = new(world, "ann", 1, settings), bob = new(world, "bob", 2, settings);
        ann.Start();
        bob.Start();
        for (int i = 0; i < 60; i++) world.Link(bob, new Stranger(world, i, Enum.Parse<Trick>(trick)));
        world.Link(ann, bob, new(TimeSpan.FromMilliseconds(50)));
        Pass(5);

        Assert.InRange(Arrival("revoke"), 0, 1);
        Pass(20);
        Assert.InRange(Arrival("revoke again"), 0, 1);
        Assert.InRange(Arrival(new string('x', 20_000)), 0, 15);   // too large to be sent unasked
        Assert.DoesNotContain(bob.Charges, c => c.Key.Text.StartsWith("ann", StringComparison.Ordinal));

        void Pass(double seconds) => world.RunUntil(world.Now + TimeSpan.FromSeconds(seconds), () => false);

        double Arrival(string what)
        {
            var written = world.Now;
            var entry = ann.Write(Literal.Map.Of(("action", "add"), ("element", what)));
            world.RunUntil(written + TimeSpan.FromMinutes(2), () => bob.Replica.Contains(entry));
            return (world.Now - written).TotalSeconds;
        }
    }

    private enum Trick
    {
        /// <summary>Entries that wait for another object for ever, and large ones on top.</summary>
        Waits,
        /// <summary>Entries that name hundreds of predecessors that nobody has.</summary>
        LeadsNowhere,
        /// <summary>Answers each question by a history that never meets ours.</summary>
        HeadersWithoutEnd,
        /// <summary>What the type does not take.</summary>
        IsRefused,
        /// <summary>Announces, and answers nothing.</summary>
        SaysNothing,
    }

    private sealed class Stranger(World world, int number, Trick trick) : INode
    {
        private readonly Random _random = new(number);
        private readonly ContentHash _root = Protocols.Tests.Sync.MemoryReplica.CreateHeader.Hash;
        private Action<ReadOnlyMemory<byte>>? _send;

        public string Name => $"stranger{number}";

        public PeerKind Kind => PeerKind.Native;

        public bool TakesEntries => true;

        public void Joined(PeerId peer, INode far, Action<ReadOnlyMemory<byte>> send)
        {
            _send = send;
            Speak();
        }

        public void Left(PeerId peer) => _send = null;

        public void Drained(PeerId peer, int bytes)
        {
        }

        public void Received(PeerId peer, ReadOnlyMemory<byte> message)
        {
            if (trick != Trick.HeadersWithoutEnd || !SyncMessage.TryDecode(message.Span, out var said, out _) || said is not SyncMessage.HeaderRequest ask) return;
            // The last is what was asked for; it stands on what is invented anew, with hundreds beside it.
            var entries = Enumerable.Range(0, 400).Select(i => Make("add", $"{Name} {i}", Position.Of(Invented()))).ToArray();
            var buffer = new JsonBuffer();
            EntriesWriter.WriteResponse(ask.RequestId, 1_000, entries, buffer);
            _send?.Invoke(buffer.Written.ToArray());
        }

        private void Speak()
        {
            if (_send is null) return;
            switch (trick)
            {
                case Trick.Waits:
                    var late = Make("late", $"{_random.Next()}", Position.Of(_root));
                    Say([late.Name], late, Make("add", new string('x', 30_000) + _random.Next(), Position.Of(late.Name)), Make("add", $"{_random.Next()}", Position.Of(late.Name)));
                    break;
                case Trick.LeadsNowhere:
                    var entries = Enumerable.Range(0, 3).Select(i => Make("add", $"{_random.Next()}", Position.Of([.. Enumerable.Range(0, 200).Select(_ => Invented())]))).ToArray();
                    Say([entries[0].Name], entries);
                    break;
                case Trick.IsRefused:
                    Say([_root], [.. Enumerable.Range(0, 50).Select(_ => Make("nonsense", $"{_random.Next()}", Position.Of(_root)))]);
                    break;
                default: Say([Invented()]); break;
            }
            world.After(TimeSpan.FromMilliseconds(1_000 + _random.Next(500)), Speak);
        }

        private void Say(ContentHash[] frontier, params EntryText[] entries)
        {
            var buffer = new JsonBuffer();
            EntriesWriter.WriteAnnouncement(Position.Of(frontier), entries, buffer);
            _send!(buffer.Written.ToArray());
        }

        private static EntryText Make(string action, string text, Position at)
        {
            Literal payload = Literal.Map.Of(("action", action), ("element", text));
            return new(new Header(CanonicalJson.Hash(payload), at), JsonText.Write(payload));
        }

        private ContentHash Invented()
        {
            var digest = new byte[ContentHash.SizeBytes];
            _random.NextBytes(digest);
            return ContentHash.FromDigest(digest);
        }
    }
}
