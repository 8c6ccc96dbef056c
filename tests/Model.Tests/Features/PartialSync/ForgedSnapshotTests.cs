using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Tests.Types;

namespace Hhs.Model.Tests.Parts;

/// <summary>Somebody who is believed claims a state that no object has. It is refused, or it is a state like any other.</summary>
public sealed class ForgedSnapshotTests
{
    public static TheoryData<string> Types => [.. RandomOperations.Types];

    [Theory, MemberData(nameof(Types))]
    public void A_forged_snapshot_is_either_refused_or_can_be_used_and_later_replaced_without_errors(string typeId)
    {
        int refused = 0;
        for (int seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            var whole = MemoryReplica.Of(RandomOperations.Create(typeId, random));
            var obj = whole.Replica.Object!;
            StateHistories.Write(whole, random.Next(2, 16), random, at => RandomOperations.Next(obj, at, random));
            var now = whole.Log.FrontierVersion;
            var (name, isKeyed, _) = PartFollowTests.Wishes(obj, random)[1];
            var honest = PartCopy.Take(obj, now, name, isKeyed, StateRange.All);
            StateItem[] items = [.. honest.Items];
            for (int lies = random.Next(1, 3); lies > 0; lies--) items = Lie(items, random);
            var told = honest with { Items = items, Size = items.Sum(item => item.Size) };
            string what = $"{typeId}, seed {seed}: {string.Join(", ", items.Select(item => $"{Convert.ToHexString(item.Key.Span)} ({item.Size}): {Encoding.UTF8.GetString(item.Value.Span)}"))}";
            try
            {
                if (Use(told) is { } part)
                {
                    var next = Use(honest) ?? throw new InvalidOperationException("the truth is refused");
                    var change = PartialCopyDiff.Between(part.Object, part.Now, next.Object);
                    change.Object.Delta(change.Before, change.After);
                }
                else refused++;
            }
            catch (Exception e) when (e is not OperationCanceledException)
            {
                throw new InvalidOperationException(what, e);
            }

            PartCopy? Use(SnapshotRange range)
            {
                PartCopy part;
                try
                {
                    part = new PartCopy(whole, now, [range]);
                }
                catch (InvalidDataException)
                {
                    return null;
                }
                PartCopy.Contents(part.Object, part.Now, range);
                for (int i = 0; i < 3; i++)
                {
                    var operation = RandomOperations.Blind(typeId == "hhs-actors/sequence_v1" || typeId == "hhs-actors/text_v1" ? "hhs-actors/log_v1" : typeId, random);
                    if (typeId != "hhs/set_v1") operation = operation.With("nonce", StateHistories.Nonce(random));
                    part.Admit(Entry.Make(operation, part.Replica.Log.Frontier));
                }
                PartCopy.Contents(part.Object, part.Now, range);
                return part;
            }
        }
        Assert.InRange(refused, 1, 60);
    }

    private static StateItem[] Lie(StateItem[] items, Random random)
    {
        StateItem[] told = items.Length == 0 ? [new(new byte[random.Next(60)], "1"u8.ToArray())] : [.. items];
        int at = random.Next(told.Length);
        var item = told[at];
        told[at] = random.Next(6) switch
        {
            0 => item with { Key = new byte[random.Next(60)] },
            1 => item with { Size = random.Next(1, 9) },
            2 => item with { Value = "no JSON"u8.ToArray() },
            3 => item with { Value = CanonicalJson.Write(Nonsense(random, 0)) },
            _ => item with { Value = CanonicalJson.Write(LiteralReader.TryRead(item.Value.Span, out var value, out _) ? Bent(value, random) : 1) },
        };
        // A tree has its items in order, each key once: what is not so proves nothing.
        return told[0].Key.Length == 0 && told.Length > 1 && told.All(one => one.Key.Length == 0) ? told
            : [.. told.DistinctBy(one => Convert.ToHexString(one.Key.Span)).OrderBy(one => Convert.ToHexString(one.Key.Span), StringComparer.Ordinal)];
    }

    // The same with one piece of it being something else.
    private static Literal Bent(Literal value, Random random)
    {
        if (value is not Literal.Array { Items.Length: > 0 } array || random.Next(4) == 0) return Nonsense(random, 0);
        Literal[] parts = [.. array.Items];
        int at = random.Next(parts.Length);
        switch (random.Next(4))
        {
            case 0: parts = [.. parts[..at], .. parts[(at + 1)..]]; break;
            case 1: parts = [.. parts, Nonsense(random, 0)]; break;
            default: parts[at] = Bent(parts[at], random); break;
        }
        return new Literal.Array(parts);
    }

    private static Literal Nonsense(Random random, int depth) => random.Next(depth > 2 ? 6 : 8) switch
    {
        0 => true,
        1 => random.Next(-5, 5),
        2 => "",
        3 => "word",
        4 => ContentHash.Of([(byte)random.Next(9)]).ToString(),
        5 => "99999999999999999999999999999999999999999999999999999999999999",
        6 => new Literal.Array([.. Enumerable.Range(0, random.Next(4)).Select(_ => Nonsense(random, depth + 1))]),
        _ => Literal.Map.Of(("k", Nonsense(random, depth + 1))),
    };
}
