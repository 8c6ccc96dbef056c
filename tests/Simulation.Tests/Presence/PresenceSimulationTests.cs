using System.Text;
using Hhs.Protocols;
using Hhs.Protocols.Tests.Presence;

namespace Hhs.Simulation.Tests.Presence;

/// <summary>People come, speak and go on a few relays, while links are lost and one peer lies.</summary>
public sealed class PresenceSimulationTests
{
    [Fact, Trait("Category", "Long")]
    public void Each_peer_eventually_sees_exactly_the_peers_that_are_present() => Run(first: 1, count: 8);

    [Fact, Trait("Category", "Long"), Trait("Category", "Release")]
    public void Each_peer_eventually_sees_exactly_the_present_peers_for_many_seeds() => Run(first: 1000, count: Edition.Of(500, small: 100));

    private static void Run(int first, int count)
    {
        for (int seed = first; seed < first + count; seed++)
        {
            var crowd = new Crowd(seed, hasLiar: seed % 2 == 1);
            for (int step = 0; step < 200; step++) crowd.Step();
            crowd.Heal();
            // The liar's made-up people end by their age. Without a liar it takes the 5 seconds of a doubt, unless a link has not noticed its end.
            crowd.Net.Pass(seed % 2 == 1 ? 50 : 8 + Crowd.NoticedAfterMax);
            int[] told = [.. crowd.People.Select(person => person.Shown.Count)];
            Assert.All(crowd.People, person => Assert.Equal($"seed {seed}: {crowd.There}", $"seed {seed}: {person.Sees}"));
            crowd.Net.Pass(60);
            Assert.True(told.SequenceEqual(crowd.People.Select(person => person.Shown.Count)), $"seed {seed}: somebody flickers");
            Assert.True(crowd.Wires.All(wire => wire.Charges + wire.Far.Charges == 0), $"seed {seed}: an honest peer is charged");
        }
    }

    private sealed class Crowd
    {
        public const int NoticedAfterMax = 10;

        private readonly PresenceNode[] _relays;
        private readonly Dictionary<PresenceNode, string> _names = [];
        private readonly PresenceWire? _liar;
        private int _said;

        public Crowd(int seed, bool hasLiar)
        {
            Net = new(seed);
            _relays = [new(Net), new(Net), new(Net)];
            for (int i = 0; i < 12; i++) Come();
            Heal();
            if (hasLiar) _liar = Net.Connect(new(Net), _relays[0]);
        }

        public PresenceNet Net { get; }

        public List<PresenceNode> People { get; } = [];

        public List<PresenceWire> Wires { get; } = [];

        public string There => string.Join(' ', _names.Values.Order(StringComparer.Ordinal));

        private Random Random => Net.Random;

        public void Step()
        {
            var person = Any(People);
            switch (Random.Next(12))
            {
                case 0: Connect(Come(), Any(_relays)); break;
                case 1 when People.Count > 5: Kill(person); break;
                case 2:
                    person.Leave();
                    _names.Remove(person);
                    break;
                case 3 or 4 when Wires.Where(wire => !wire.IsCut).ToArray() is [_, ..] open: Any(open).Cut(Random.Next(NoticedAfterMax)); break;
                case 5: Connect(person, Any(_relays)); break;
                case 6: Connect(person, Any(People)); break;
                case 7: Connect(Any(_relays), Any(_relays)); break;
                default: person.Say(_names[person] = $"p{++_said}"); break;
            }
            if (_liar is not null && Random.Next(3) == 0) Lie(_liar);
            Net.Pass(Random.NextDouble());
        }

        /// <summary>Everybody has a relay again, and the relays are a ring.</summary>
        public void Heal()
        {
            for (int i = 0; i < _relays.Length; i++) Connect(_relays[i], _relays[(i + 1) % _relays.Length]);
            foreach (var person in People.Where(one => !one.Wires.Exists(wire => !wire.IsCut && _relays.Contains(wire.Far.Owner))))
                Connect(person, Any(_relays));
        }

        private PresenceNode Come()
        {
            var person = new PresenceNode(Net, clockOffSeconds: Random.Next(-100_000, 100_000));
            person.Ask(new PresenceRequest.Watch(PresenceNet.Notes, person, null));
            person.Say(_names[person] = $"p{++_said}");
            People.Add(person);
            return person;
        }

        private void Kill(PresenceNode person)
        {
            foreach (var wire in person.Wires.Where(wire => !wire.IsCut).ToArray()) wire.Cut(Random.Next(NoticedAfterMax));
            People.Remove(person);
            _names.Remove(person);
        }

        private void Connect(PresenceNode one, PresenceNode other)
        {
            bool isConnected = one == other || one.Wires.Exists(wire => !wire.IsCut && wire.Far.Owner == other);
            if (!isConnected) Wires.Add(Net.Connect(one, other, Random.Next(1, 200)));
        }

        // Repeats what it has heard long ago, doubts it, says "gone" for others, speaks in their sessions, and makes people up.
        private void Lie(PresenceWire liar)
        {
            if (liar.Far.Sent.Count == 0) return;
            var heard = Any(Any(Random.Next(2) == 0 ? liar.Far.Sent : liar.Far.Sent[^1..]).Frame.States);
            byte[] lie = Encoding.UTF8.GetBytes("""{"name":"lie"}""");
            liar.Send(new(PresenceNet.Notes, [Random.Next(7) switch
            {
                0 => heard with { Age = 0 },
                1 => heard with { Age = (byte)Random.Next(256) },
                2 => heard with { Age = 0, Value = lie },
                3 => heard with { When = heard.When + 1, Age = 0, Value = default },
                4 => heard with { When = heard.When + Random.Next(1, 100_000), Age = (byte)Random.Next(41), Value = lie },
                5 => heard with { When = (1L << 48) - 1, Age = (byte)Random.Next(41), Value = lie },
                _ => new(PresenceSession.Make(Net), 1, 0, lie),
            }]));
        }

        private T Any<T>(IReadOnlyList<T> all) => all[Random.Next(all.Count)];
    }
}
