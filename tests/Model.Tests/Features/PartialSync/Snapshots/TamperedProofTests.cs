using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.States;

/// <summary>Answers about states with every lie in every place, over random collections: none is taken for the truth.</summary>
public sealed class TamperedProofTests
{
    private static readonly ContentHash Id = ContentHash.Of("an object"u8), OtherId = ContentHash.Of("another object"u8);

    // Each changes one piece of a proof; the number says which.
    private static readonly (string Name, Action<ProofParts, int, Random> Tell)[] Lies =
    [
        ("an item is left out", (proof, at, _) => proof.Items.RemoveAt(Of(proof.Items, at))),
        ("an item is there twice", (proof, at, _) => proof.Items.Insert(Of(proof.Items, at), proof.Items[Of(proof.Items, at)])),
        ("an item is somewhere else", (proof, at, random) => Move(proof.Items, Of(proof.Items, at), random)),
        ("an item has another value", (proof, at, random) => Change(proof.Items, at, item => item with { Value = Changed(item.Value, random) })),
        ("an item has another key", (proof, at, random) => Change(proof.Items, at, item => item with { Key = Changed(item.Key ?? new byte[32], random) })),
        ("an item counts as more", (proof, at, _) => Change(proof.Items, at, item => item with { Size = item.Size + 1 })),
        ("an item is made up",
            (proof, at, _) => proof.Items.Insert(Of(proof.Items, at), new("00000000x"u8.ToArray(), Size: 1, Length: 3, Mark: 2, "\"x\""u8.ToArray()))),
        ("a neighbour is left out", (proof, at, _) => Nodes(proof, at).RemoveAt(at % Nodes(proof, at).Count)),
        ("a neighbour is there twice", (proof, at, _) => Nodes(proof, at).Insert(0, Nodes(proof, at)[at % Nodes(proof, at).Count])),
        ("a neighbour has another last key", (proof, at, random) => Change(Nodes(proof, at), at, node => node with { LastKey = Changed(node.LastKey, random) })),
        ("a neighbour has another hash", (proof, at, random) => Change(Nodes(proof, at), at, node => node with { Hash = Changed(node.Hash, random) })),
        ("a neighbour has more elements", (proof, at, _) => Change(Nodes(proof, at), at, node => node with { Size = node.Size + 1 })),
        ("neighbours are on the other side", (proof, at, _) =>
        {
            int level = proof.Beside.IndexOf(Nodes(proof, at)) & ~1;
            (proof.Beside[level], proof.Beside[level + 1]) = (proof.Beside[level + 1], proof.Beside[level]);
        }),
        ("a level is left out", (proof, at, _) => proof.Beside.RemoveRange(proof.Beside.IndexOf(Nodes(proof, at)) & ~1, 2)),
        ("there is one more level", (proof, at, _) => proof.Beside.InsertRange(at % 2 == 0 ? 0 : proof.Beside.Count, [[], []])),
        ("what is at the edge is said to be beside it", (proof, _, _) => proof.Items.RemoveRange(0, Math.Max(1, proof.Items.Count / 2))),
    ];

    public static TheoryData<string> Names => [.. Lies.Select(lie => lie.Name)];

    [Theory, MemberData(nameof(Names))]
    [Trait("Category", "Long")]
    public void A_snapshot_proof_is_refused_after_any_kind_of_tampering(string name)
    {
        var tell = Lies.Single(lie => lie.Name == name).Tell;
        int told = 0;
        for (int seed = 0; seed < 12; seed++)
        {
            var random = new Random(seed);
            var state = new Collections(random, Id);
            foreach (string collection in state.Trees.Keys)
            {
                ReadOnlyMemory<byte> answer = state.Answer(collection, random), rest = answer;
                ProofParts names = ProofParts.Take(ref rest), items = ProofParts.Take(ref rest);
                Assert.True(state.Reads(collection, answer, out _), $"seed {seed}: the truth about {collection} is refused");
                for (int at = 0; at < 24; at++)
                {
                    foreach (bool isAboutName in (bool[])[false, true])
                    {
                        ProofParts first = names.Copy(), second = items.Copy();
                        try
                        {
                            tell(isAboutName ? first : second, at, random);
                        }
                        catch (NothingThereException)
                        {
                            continue;
                        }
                        var bytes = new JsonBuffer();
                        first.WriteTo(bytes);
                        second.WriteTo(bytes);
                        if (bytes.Written.SequenceEqual(answer.Span)) continue;
                        told++;
                        Assert.False(state.Reads(collection, bytes.Written.ToArray(), out var shown), $"seed {seed}, {collection}, place {at}: {name}, and {shown?.Items.Count} items of {shown?.Size} are believed");
                    }
                }
            }
        }
        Assert.True(told > 100, $"only {told} lies");
    }

    [Fact]
    public void A_valid_snapshot_proof_for_another_collection_version_or_object_is_refused()
    {
        for (int seed = 0; seed < 30; seed++)
        {
            var random = new Random(seed);
            Collections state = new(random, Id), later = state.Later(random), other = new(new Random(seed + 1_000), OtherId);
            string[] names = [.. state.Trees.Keys];
            foreach (string name in names)
            {
                byte[] answer = state.Answer(name, random);
                foreach (string another in names.Where(another => another != name)) Assert.False(state.Reads(another, answer, out _), $"seed {seed}: {name} passes for {another}");
                Assert.False(later.Reads(name, answer, out _), $"seed {seed}: an earlier {name} passes for the one now");
                Assert.False(other.Reads(name, answer, out _), $"seed {seed}: {name} passes for that of another object");
                // The name's proof is true, and the items are those of another collection, version or object.
                foreach (byte[] items in (byte[][])[later.Items(name, random), other.Items(other.Trees.Keys.First(), random), .. names.Where(another => another != name).Select(another => state.Items(another, random))])
                    Assert.False(state.Reads(name, (byte[])[.. state.NameOf(name), .. items], out _), $"seed {seed}: other items pass for {name}");
                Assert.False(state.Reads(name, state.NameOf(name), out _), $"seed {seed}: {name} is said to hold nothing");
            }
            Assert.True(state.Reads("zz", state.NameOf("zz"), out var nothing) && nothing!.Size == 0, $"seed {seed}: what is not there");
            Assert.False(state.Reads("zz", state.Answer(names[0], random), out _) && names[0] != "zz", $"seed {seed}: a collection is made up");
        }
    }

    [Fact]
    public void A_fuzzed_snapshot_proof_is_either_refused_or_shows_only_true_data() => Fuzz(0, 6_000);

    [Fact, Trait("Category", "Long"), Trait("Category", "Release")]
    public void A_fuzzed_snapshot_proof_is_either_refused_or_shows_only_true_data_in_a_long_run() => Fuzz(1_000, Edition.Of(1_000_000, small: 100_000));

    private static void Fuzz(int first, int count)
    {
        int refused = 0;
        for (int seed = first, left = count; left > 0; seed++)
        {
            var random = new Random(seed);
            var state = new Collections(random, Id);
            string[] names = [.. state.Trees.Keys];
            byte[][] honest = [.. names.Select(name => state.Answer(name, random))];
            for (int i = 0; i < 500 && left > 0; i++, left--)
            {
                int of = random.Next(names.Length);
                byte[] bytes = Mutated(honest[of], honest[random.Next(names.Length)], random);
                long before = GC.GetAllocatedBytesForCurrentThread();
                bool isRead = state.Reads(names[of], bytes, out var shown);
                long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
                string what = $"seed {seed}, case {i}, {names[of]}: {Convert.ToHexString(bytes.AsSpan(0, Math.Min(bytes.Length, 200)))}";
                Assert.True(allocated < (1 << 20) + (500L * bytes.Length), $"{allocated:N0} bytes are taken for {bytes.Length}; {what}");
                if (isRead) Assert.True(state.IsTrue(names[of], shown!), what);
                else refused++;
            }
        }
        Assert.InRange(refused, count / 2, count);
    }

    private static byte[] Mutated(byte[] honest, byte[] other, Random random)
    {
        byte[] bytes = [.. honest];
        for (int changes = random.Next(1, 4); changes > 0; changes--)
        {
            int at = random.Next(bytes.Length + 1), length = random.Next(Math.Min(40, bytes.Length - at + 1));
            switch (random.Next(8))
            {
                case 0: bytes = bytes[..at]; break;
                case 1: bytes = [.. bytes[..at], .. bytes[(at + length)..]]; break;
                case 2: bytes = [.. bytes[..at], .. other[..Math.Min(other.Length, length)], .. bytes[at..]]; break;
                case 3: bytes = [.. bytes[..at], 0xff, 0xff, 0xff, 0xff, 0x07, .. bytes[at..]]; break;
                default: if (at < bytes.Length) bytes[at] = random.Next(3) == 0 ? (byte)random.Next(256) : (byte)(bytes[at] ^ (1 << random.Next(8))); break;
            }
        }
        return bytes;
    }

    private static int Of<T>(List<T> pieces, int at) => pieces.Count > 0 ? (at * 7) % pieces.Count : throw new NothingThereException();

    private static List<ProofNode> Nodes(ProofParts proof, int at) => proof.Beside.Where(nodes => nodes.Count > 0).ToList() is { Count: > 0 } some ? some[at % some.Count] : throw new NothingThereException();

    private static void Change<T>(List<T> pieces, int at, Func<T, T> to) => pieces[Of(pieces, at)] = to(pieces[Of(pieces, at)]);

    private static void Move<T>(List<T> pieces, int from, Random random)
    {
        var piece = pieces[from];
        pieces.RemoveAt(from);
        pieces.Insert(random.Next(pieces.Count + 1), piece);
    }

    private static byte[] Changed(byte[] bytes, Random random)
    {
        if (bytes.Length == 0) throw new NothingThereException();
        byte[] changed = [.. bytes];
        changed[random.Next(changed.Length)] ^= (byte)(1 << random.Next(8));
        return changed;
    }

    private sealed class NothingThereException : Exception;

    /// <summary>A state with random collections: some with keys, some whose keys are hashes of the values, some without.</summary>
    private sealed class Collections
    {
        private readonly ContentHash _id;
        private readonly Dictionary<string, StateItem[]> _items = [];
        private readonly StateTree _names;
        private readonly StateHead _head;

        public Collections(Random random, ContentHash id) : this(id, Enumerable.Range(0, random.Next(1, 5)).ToDictionary(
            number => $"{(char)('a' + number)}{(random.Next(3) == 0 ? "row" : "")}", number => (StateItem[])[.. Enumerable.Range(0, random.Next(8) == 0 ? random.Next(1, 2_000) : random.Next(1, 200)).Select(n => Item(n, random.Next(3), random))]))
        {
        }

        private Collections(ContentHash id, Dictionary<string, StateItem[]> items)
        {
            _id = id;
            foreach (var (name, some) in items)
            {
                _items[name] = IsKeyed(name) ? [.. some.DistinctBy(item => Convert.ToHexString(item.Key.Span)).OrderBy(item => Convert.ToHexString(item.Key.Span), StringComparer.Ordinal)] : [.. some.Select(item => item with { Key = default })];
                Trees[name] = StateTree.Build(id, IsKeyed(name), _items[name]);
            }
            // More names than one leaf has, of collections that nobody asks for.
            var named = Trees.Select(tree => (tree.Key, tree.Value.Root, tree.Value.Size)).Concat(Enumerable.Range(0, items.Count * 40).Select(n => ($"n{n:D4}", id, 1)));
            _names = StateTree.Build(id, isKeyed: true,
                named.OrderBy(one => one.Item1, StringComparer.Ordinal).Select(one => new StateItem(Encoding.UTF8.GetBytes(one.Item1),
                    CanonicalJson.Write(new Literal.Array(one.Item2.ToString(), one.Item3)))));
            _head = new(id, "tests/type_v1", Position.Of(id), 1, _names.Root);
        }

        public Dictionary<string, StateTree> Trees { get; } = [];

        /// <summary>The same with a little changed in each collection.</summary>
        public Collections Later(Random random) => new(_id, _items.ToDictionary(each => each.Key, each => (StateItem[])[.. each.Value.Select((item, n) => n == each.Value.Length / 2 ? item with { Value = CanonicalJson.Write($"later {random.Next()}") } : item)]));

        public byte[] Answer(string name, Random random) => [.. NameOf(name), .. Items(name, random)];

        public byte[] NameOf(string name)
        {
            int leaf = _names.LeafOf(Encoding.UTF8.GetBytes(name));
            return Proof(_names, leaf, leaf);
        }

        public byte[] Items(string name, Random random)
        {
            int first = random.Next(Trees[name].Leaves.Length), last = Math.Min(Trees[name].Leaves.Length - 1, first + random.Next(3));
            return Proof(Trees[name], first, last, _items[name]);
        }

        public bool Reads(string name, ReadOnlyMemory<byte> answer, out ProvenRange? shown)
        {
            bool isRead = StateAnswer.TryRead(_head, name, IsKeyed(name), answer, out shown, out var why);
            Assert.True(isRead == (why == default), "a refusal has a reason");
            return isRead;
        }

        /// <summary>Whether all that a range says is so.</summary>
        public bool IsTrue(string name, ProvenRange shown)
        {
            var all = _items[name];
            int first = 0;
            for (int place = 0; first < all.Length && place < shown.Before; first++) place += all[first].Size;
            if (shown.Size != all.Sum(item => item.Size) || shown.Before != all.Take(first).Sum(item => item.Size) || first + shown.Items.Count > all.Length) return false;
            if (shown.IsAtEnd != (first + shown.Items.Count == all.Length)) return false;
            if (IsKeyed(name) && !(shown.KeyBefore?.ToArray() ?? []).SequenceEqual(first == 0 ? [] : all[first - 1].Key.ToArray())) return false;
            return shown.Items.Select((item, n) => (item, Is: all[first + n])).All(pair => pair.item.Key.Span.SequenceEqual(pair.Is.Key.Span) && pair.item.Size == pair.Is.Size && (pair.item.Value is not { } value || value.Span.SequenceEqual(pair.Is.Value.Span)));
        }

        private static bool IsKeyed(string name) => !name.EndsWith("row", StringComparison.Ordinal);

        private static byte[] Proof(StateTree tree, int first, int last, StateItem[]? items = null)
        {
            var values = items?.Where(item => item.Value.Length > TreeItem.ShortMax).DistinctBy(item => ContentHash.Of(item.Value.Span)).ToDictionary(item => ContentHash.Of(item.Value.Span), item => item.Value) ?? [];
            var bytes = new JsonBuffer();
            int count = 0;
            RangeProof.Write(tree, first, last, item => ++count % 4 > 0 && values.TryGetValue(ContentHash.FromDigest(item.ValueOrDigest.Span), out var value) ? value : default(ReadOnlyMemory<byte>?), bytes);
            return bytes.Written.ToArray();
        }

        private static StateItem Item(int number, int kind, Random random)
        {
            byte[] value = CanonicalJson.Write(random.Next(4) == 0 ? $"{number} {new string('v', random.Next(50, 150))}" : $"{number}");
            return new(kind == 0 ? ContentHash.Of(value).ToBytes() : Encoding.UTF8.GetBytes($"{number:D8}"), value, random.Next(5) == 0 ? random.Next(1, 9) : 1);
        }
    }
}
