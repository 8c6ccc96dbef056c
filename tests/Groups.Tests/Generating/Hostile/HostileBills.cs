using System.Globalization;
using System.Text;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Groups.Tests;

/// <summary>Writes the operations of format 2 on the <see cref="TrueBills"/>: fitting, stale, forbidden and malformed ones.</summary>
internal sealed class HostileBills(World world)
{
    /// <summary>Returns the JSON of some transactions. Each builds on those before it, and the first on the state of an honest device.</summary>
    public List<byte[]> Write(ChapterPlace place, KeyId person, int count)
    {
        var known = world.Devices.Select(device => device.Replica.Parts.Reader.Final?.Place).OfType<ChapterPlace>().ToList();
        var seen = Dice.Pick<ChapterPlace?>(known.Contains(place) ? [place] : known, null);
        var bills = seen is null ? TrueBills.Empty : world.Truth.At(seen).Bills;
        return [.. Enumerable.Range(0, count).Select(_ => Dice.Chance(15) ? Malformed() : Transaction())];

        byte[] Transaction()
        {
            Literal.Map[] operations = [.. Enumerable.Range(0, Dice.Of(1, 1, 1, 2)).Select(_ => Operation(bills, $"{person}"))];
            bills = bills.Judge(operations, new($"{person}", IsOwner: false, world.Network.UtcNow.ToUnixTimeSeconds(), default)).After;
            return world.Truth.AddBills(Transact(operations), operations);
        }
    }

    /// <summary>Returns the maps of a false base. The hidden items may be malformed, or not fit their bill.</summary>
    public static IEnumerable<(string Name, ItemMap Items)> Invent(Dice dice, KeyId person)
    {
        string runs = dice.Of("[7,3,0]", "[7,2,0]", "[7,2,0,8,1,0]", "[7,3,0,10,999999999999990,999999999999999]", "[7,3]", "1");
        string entry = $$"""{"at":0,"by":"{{person}}","did":"{{dice.Of("add", "edit", "remove", "erase")}}","was":{},"write":"{{dice.Hash()}}"}""";
        return
        [
            (TrueBills.Map, Only($$"""{"by":"{{person}}","amount":{{dice.Of("1", "1e300", "[]")}},"notes":{{dice.Of("\"abc\"", "\"abc\"", "5")}}}""")),
            ($"{TrueBills.Map}/history", Only($$"""{"entries":[{{entry}}]}""")),
            ($"{TrueBills.Map}/runs", Only($$"""{"notes":{{runs}}}""")),
        ];

        static ItemMap Only(string item) => ItemMap.Empty.With(Keys[0], Parse(item));
    }

    private Dice Dice => world.Dice;

    private Literal.Map Operation(TrueBills bills, string person)
    {
        string key = Dice.Of(Keys);
        if (!bills.Items.TryGetValue(key, out var item) && Dice.Chance(85)) return Put(key, person);
        return Dice.Below(20) switch
        {
            < 7 => Edit(bills.NotesOf(key)).ToPayload(key, Dice.Chance(95) ? "notes" : "by"),
            < 12 => Update(key, item, person),
            < 15 => GroupPayloads.Increment(key, Literal.Map.Of(("amount", Dice.Of(1, 0.1, 0.2, -0.3, 30.25, 0.005, 99_999_999_999.99)))),
            < 17 => Put(key, person),
            < 19 => GroupPayloads.EraseHistory(key),
            _ => GroupPayloads.Delete(key),
        };
    }

    private Literal.Map Put(string key, string person)
    {
        var item = Literal.Map.Of([.. TrueBills.Fields.Select(name => (name, ValueOf(name, person, isFitting: Dice.Chance(97))))]);
        return GroupPayloads.Put(key, item).WithIf("was", Dice.Chance(60) ? Literal.Map.Empty : null);
    }

    private Literal.Map Update(string key, Literal.Map? item, string person)
    {
        string[] names = [.. new[] { Dice.Of("place", "amount"), Dice.Of(TrueBills.Fields) }.Distinct()];
        var value = Literal.Map.Of([.. names.Select(name => (name, ValueOf(name, person, isFitting: Dice.Chance(85))))]);
        var was = Literal.Map.Of([.. names.Select(name => (name, Dice.Chance(80) ? item?[name] ?? ItemMap.Null : ValueOf(name, person, isFitting: true)))]);
        return GroupPayloads.Update(key, value).WithIf("was", Dice.Chance(80) ? was : null);
    }

    private Literal ValueOf(string field, string person, bool isFitting) => (field, isFitting) switch
    {
        ("by", true) => Dice.Chance(85) ? person : new string('x', 256),
        ("by", false) => new string('x', 257),
        ("amount", true) => Dice.Of(0, 0.1, 0.2, 12, 30.25, 30.3),
        ("amount", false) => Dice.Of<Literal>(0.005, 0.00001, 0.1 + 0.2, 99_999_999_999.99, 1e11, "much"),
        ("place", true) => Dice.Of("i", "0i", "zz9", new string('z', 256)),
        ("place", false) => Dice.Of<Literal>("", "i0", "I", "é", new string('z', 257), 1, ItemMap.Null),
        ("due", true) => Dice.Of(ItemMap.Null, ItemMap.Null, TimeIn(9_000_000), TimeIn(9_000_000), TimeIn(Dice.Of(-1, 0, 1, 30))),
        ("due", false) => Dice.Of("2030-03-01T18:00:00Z", "2030-02-30T18:00:00.000Z", "0000-01-01T00:00:00.000Z"),
        ("notes", true) => Dice.Of<Literal>(world.NextNote(), world.NextNote(), "a🙂", "", ItemMap.Null),
        ("tags", true) => Dice.Of(ItemMap.Null, Nest(world.NextNote(), 1), Nest(world.NextNote(), DeepestList)),
        _ => 5,
    };

    private Literal TimeIn(int seconds) => world.Network.UtcNow.AddSeconds(seconds).ToString(TrueBills.TimeFormat, CultureInfo.InvariantCulture);

    private TextOperation Edit(TrueText text)
    {
        long id = Dice.Chance(92) ? 1_000L * world.Next() : Pick();
        TextRun[] deletions = text.Letters.Length > 0 && Dice.Chance(50) ? [new(Pick(), Dice.Of(1, 1, 1, 2, 3, TextRun.IdMax / 2))] : [];
        if (Dice.Chance(20)) return new(id, [new(Anchor(), "ab", [new(id + 1, 2), new(id, 1, Age: 1)])], deletions);
        var anchors = Enumerable.Range(0, Dice.Of(deletions.Length > 0 ? 0 : 1, 1, 2)).Select(_ => Anchor()).Distinct().Order();
        return new(id, [.. anchors.Select(anchor => new TextInsert(anchor, Dice.Of(world.NextNote(), "x", "🙂")))], deletions);

        long Anchor() => text.Letters.Length == 0 || Dice.Chance(25) ? 0 : Pick();

        long Pick() => Dice.Pick(text.Letters.Select(letter => letter.Id), 7);
    }

    private byte[] Malformed()
    {
        var (feature, json) = Dice.Of(MalformedParts);
        var transaction = feature switch
        {
            "where" => GroupPayloads.Rules(TrueBills.Rules.Replace("debt <= decimal('60.55')", json, StringComparison.Ordinal)),
            "depth" => Transact([GroupPayloads.Update(Keys[0], Literal.Map.Of(("tags", Nest("", DeepestList + 1))))]),
            _ => Transact([Parse(json).With("key", Dice.Of(Keys))]),
        };
        return world.Truth.AddMalformed(transaction, feature);
    }

    private static Literal.Map Transact(Literal.Map[] operations) =>
        SpacePayloads.Transact([], operations.Select(operation => (TrueBills.Map, operation)), isReviewed: true);

    private static Literal Nest(Literal value, int depth) => depth == 0 ? value : new Literal.Array(Nest(value, depth - 1));

    private static Literal.Map Parse(string json) => (Literal.Map)LiteralReader.ReadTrusted(Encoding.UTF8.GetBytes(json));

    // A property is five levels below the top of its transaction.
    private const int DeepestList = Limits.JsonDepthMax - 5;

    private static readonly string[] Keys = ["a", "b", "c"];

    private static readonly (string Feature, string Json)[] MalformedParts =
    [
        ("was", """{"action":"put","value":{"place":"i"},"was":{"place":"i"}}"""),
        ("was", """{"action":"update","value":{"place":"i"},"was":{"amount":12}}"""),
        ("was", """{"action":"delete","was":{}}"""),
        ("order", """{"action":"move","before":"a"}"""),
        ("text", """{"action":"text","field":"notes","id":9,"insert":[],"delete":[]}"""),
        ("text", """{"action":"text","field":"notes","id":9,"insert":[[0,"a"],[0,"b"]],"delete":[]}"""),
        ("text", """{"action":"text","field":"notes","id":9,"insert":[],"delete":[[1,2],[2,1]]}"""),
        ("text", """{"action":"text","field":"notes","id":999999999999999,"insert":[[0,"ab"]],"delete":[]}"""),
        ("text", """{"action":"text","field":"notes","id":9,"insert":[[0,"ab",[9,1,0,9,1,0]]],"delete":[]}"""),
        ("erase", """{"action":"erase","value":{}}"""),
        ("decimal", """{"action":"increment","value":{"amount":0.00001}}"""),
        ("decimal", """{"action":"increment","value":{"amount":100000000000.5}}"""),
        ("where", "[after].where('by', author) == []"),
        ("where", "old.Bills.where('a', 1) + old.Bills.where('b', 1) == old.Bills.where('c', 1) + old.Bills.where('d', 1)"),
        ("depth", ""),
    ];
}
